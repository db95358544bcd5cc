package io.quorate.control.act.operations.plan.gtid;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.RetainedGtids;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Removes a replica's errant transactions from {@code gtid_executed} by resetting its binary logs. The data that they
 * changed remains. Repeating the request completes an interrupted reset.
 *
 * @param isExportOptional whether to continue if the errant transactions cannot be exported
 */
public record ForgetErrant(InstanceKey key, boolean isExportOptional) implements SingleServerOperation {

    @Override
    public String name() {
        return "gtid-errant-reset-master";
    }

    @Override
    public String describe() {
        return "reset the errant GTIDs of " + key
                + (isExportOptional ? ", even if their transactions cannot be exported" : "");
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        return OperationScope.changing(namedServers())
                .alsoProbing(ErrantTransactions.serversToProbe(knownTopology, key));
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return retainedGtidsIfInterrupted(planContext)
                .<PlanningResult>map(retainedGtids -> new RestoreHistory(key, retainedGtids).plan(planContext))
                .orElseGet(() -> planReset(planContext));
    }

    /** Returns the saved GTIDs if {@code gtid_executed} is empty, which shows that an earlier reset was interrupted. */
    private Optional<OracleGtidSet> retainedGtidsIfInterrupted(PlanContext planContext) {
        boolean isExecutedSetEmpty = planContext
                .requireReachable(key)
                .value()
                .flatMap(Instance::executedGtids)
                .map(GtidSet::isEmpty)
                .orElse(false);
        return isExecutedSetEmpty
                ? planContext
                        .member(key)
                        .flatMap(member -> member.record().get(RetainedGtids.class))
                        .map(RetainedGtids::gtids)
                        .filter(gtids -> !gtids.isEmpty() && gtids instanceof OracleGtidSet)
                        .map(OracleGtidSet.class::cast)
                : Optional.empty();
    }

    private PlanningResult planReset(PlanContext planContext) {
        return ErrantTransactions.of(planContext, key)
                .check(errantTransactions -> checkNotGroupMember(errantTransactions.instance()))
                .check(errantTransactions -> checkOtherChannelsStopped(errantTransactions.instance()))
                .then(errantTransactions ->
                        Replica.of(errantTransactions.instance()).map(replica -> reset(replica, errantTransactions)))
                .plan(ready -> ready);
    }

    private Optional<Refusal> checkNotGroupMember(Instance instance) {
        return instance.group().isPresent()
                ? Optional.of(Refusal.of(
                        RefusalCode.GROUP_MEMBER,
                        key + " is a member of a replication group, so its GTID history must not be reset"))
                : Optional.empty();
    }

    /**
     * Refuses if another channel is running. The reset needs all replication stopped, and the plan stops only the
     * channel that connects the server to its topology.
     */
    private Optional<Refusal> checkOtherChannelsStopped(Instance instance) {
        return instance.channels().stream()
                .filter(c -> !instance.channel().equals(Optional.of(c)))
                .filter(c -> c.ioThread() != ThreadState.STOPPED || c.sqlThread() != ThreadState.STOPPED)
                .findFirst()
                .map(c -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        key + " also replicates from " + c.source() + " on channel '" + c.name() + "'",
                        "stop that channel first"));
    }

    private PlanningResult reset(Replica replica, ErrantTransactions errantTransactions) {
        Optional<Threads> runningThreads = replica.runningThreads();
        List<Step> steps = new ArrayList<>();
        runningThreads.ifPresent(threads -> steps.add(replica.stopStep()));
        steps.add(new BinlogStep.RemoveErrantGtids(key, errantTransactions.errant()));
        steps.addAll(replica.restartSteps());
        PlanningResult.Ready ready =
                SingleServerPlans.ready("Reset the errant GTIDs of " + key, key, steps, replica.restartSteps());
        return new PlanningResult.Ready(
                ready.plan(),
                ready.prediction()
                        .withRisks(List.of(
                                "All binary logs of " + key + " are deleted",
                                "The changes made by "
                                        + errantTransactions.errant().toLine() + " remain only on " + key)));
    }
}
