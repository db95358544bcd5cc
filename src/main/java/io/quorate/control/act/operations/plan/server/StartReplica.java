package io.quorate.control.act.operations.plan.server;

import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.act.operations.plan.move.RelayLogLossCheck;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Enables or disables semi-sync according to the replica's semi-sync priority, starts both threads and verifies that
 * they run.
 *
 * @param isRestart whether to stop the threads first
 */
public record StartReplica(InstanceKey key, boolean isRestart) implements SingleServerOperation {

    @Override
    public String name() {
        return isRestart ? "restart-replica" : "start-replica";
    }

    @Override
    public String describe() {
        return (isRestart ? "restart" : "start") + " replication on " + key;
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(namedServers()).alsoProbing(SemiSyncAtStart.serversToProbe(knownTopology, key));
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext.requireReplica(key).plan(replica -> start(replica, planContext));
    }

    private PlanningResult start(Replica replica, PlanContext planContext) {
        SemiSyncAtStart semiSync = SemiSyncAtStart.of(replica, planContext);
        String channel = replica.channel().name();
        List<Step> steps = new ArrayList<>();
        boolean isIoRunning = replica.channel().ioThread() != ThreadState.STOPPED;
        if (isRestart) {
            steps.add(replica.stopStep());
        } else if (isIoRunning && !semiSync.steps().isEmpty()) {
            steps.add(new Step.StopReplication(key, channel, Threads.IO));
        }
        steps.addAll(semiSync.steps());
        steps.add(new Step.StartReplication(key, channel, Threads.BOTH));
        steps.add(Step.AwaitReplicating.withSettleTime(
                key, channel, planContext.policy().replicaTimeout()));
        List<Step> rollback = isRestart || isIoRunning ? replica.restartSteps() : List.of();
        PlanningResult plan = SingleServerPlans.withRisks(
                SingleServerPlans.ready(
                        (isRestart ? "Restart" : "Start") + " replication on " + key, key, steps, rollback),
                Stream.concat(semiSync.risks().stream(), unreachableSource(replica, planContext).stream())
                        .toList());
        return RelayLogLossCheck.refuseIfDataLoss(planContext.topology(), replica, steps, plan);
    }

    /** No reason to refuse, because a replica that tries to connect confirms its source's failure. */
    private Optional<String> unreachableSource(Replica replica, PlanContext planContext) {
        return Optional.of(replica.source())
                .filter(source -> planContext
                        .topology()
                        .member(source)
                        .filter(Member::isLastCheckValid)
                        .isEmpty())
                .map(source -> "Quorate cannot reach the source " + source + ". If " + key
                        + " cannot either, its threads start, but the operation reports a failure");
    }
}
