package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Skips the transaction that stopped a replica's SQL thread, and restarts the thread. The request does not name the
 * transaction; it is read from the server when the step runs.
 */
public record SkipQuery(InstanceKey key) implements SingleServerOperation {

    @Override
    public String name() {
        return "skip-query";
    }

    @Override
    public String describe() {
        return "skip the transaction that fails on " + key;
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReplica(key)
                .check(this::checkSqlThreadFailed)
                .plan(replica -> skip(replica, planContext));
    }

    private Optional<Refusal> checkSqlThreadFailed(Replica replica) {
        if (replica.channel().sqlThread().isRunning()) {
            return Optional.of(Refusal.of(
                            RefusalCode.WRONG_STATE,
                            "The SQL thread of " + key + " is running: there is nothing to skip")
                    .because(Cause.SQL_THREAD_RUNNING.of(key)));
        }
        return replica.channel().sqlError().isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal(
                                RefusalCode.WRONG_STATE,
                                "The SQL thread of " + key + " was stopped without an error: there is nothing to skip",
                                "start it with start-replica")
                        .because(Cause.NO_SQL_ERROR.of(key)));
    }

    /**
     * MariaDB can skip a transaction only while both threads are stopped. The I/O thread is restarted only if it was
     * running.
     */
    private PlanningResult skip(Replica replica, PlanContext planContext) {
        String channel = replica.channel().name();
        boolean isMariaDb = replica.instance().version().isMariaDb();
        boolean wasIoRunning = replica.channel().ioThread() != ThreadState.STOPPED;
        boolean usesGtid = replica.instance().gtid().mode().equals("ON");
        List<Step> steps = new ArrayList<>();
        if (isMariaDb && wasIoRunning) {
            steps.add(replica.stopStep());
        }
        steps.add(new ChannelStep.SkipTransaction(
                key, channel, replica.channel().sqlError().number(), usesGtid));
        steps.add(new Step.StartReplication(key, channel, isMariaDb && wasIoRunning ? Threads.BOTH : Threads.SQL));
        if (wasIoRunning) {
            steps.add(Step.AwaitReplicating.withSettleTime(
                    key, channel, planContext.policy().replicaTimeout()));
        }
        List<Step> rollback =
                isMariaDb && wasIoRunning ? List.of(new Step.StartReplication(key, channel, Threads.IO)) : List.of();
        PlanningResult plan = SingleServerPlans.withRisks(
                SingleServerPlans.ready("Skip the failing transaction on " + key, key, steps, rollback),
                List.of("The changes of the skipped transaction will be missing on " + key + " ("
                        + replica.channel().sqlError() + ")"));
        return RelayLogLossCheck.refuseIfDataLoss(planContext.topology(), replica, steps, plan);
    }
}
