package io.quorate.control.act.reconcile.plan;

import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Discard;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Uses up discarded GTIDs on the primary, from where they reach the server that would otherwise issue them again. It runs only once
 * that server has lost the original transactions, which would otherwise look replicated.
 */
record RetireGtids(InstanceKey key, Discard discard) implements SingleServerOperation {

    /** Limits how long one run holds the primary's lock. */
    private static final int MAX_COMMITS = 500;

    @Override
    public String name() {
        return "retire-gtids";
    }

    @Override
    public String describe() {
        return "retire the discarded GTIDs of " + discard.server() + " on " + key;
    }

    @Override
    public boolean isAllowedInMaintenance() {
        return true;
    }

    /** A commit that waits for missing replicas would hold the lock that their return needs. */
    static boolean canCommit(Instance primary) {
        return !primary.isReadOnly() && !primary.semiSync().hasTooFewReplicas();
    }

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planContext
                .requireReachable(key)
                .check(primary -> canCommit(primary) && primary.executedGtids().isPresent()
                        ? Optional.empty()
                        : Optional.of(Refusal.of(RefusalCode.TOPOLOGY_CHANGED, key + " cannot commit now")))
                .plan(primary -> plan(primary.executedGtids().orElseThrow()));
    }

    private PlanningResult plan(GtidSet executed) {
        List<Step> steps = discard.freeIn(executed)
                .fold(this::emptyTransactions, free -> statements(free, executed))
                .limit(MAX_COMMITS)
                .toList();
        return steps.isEmpty()
                ? SingleServerPlans.noChange()
                : SingleServerPlans.ready("Retire discarded GTIDs on " + key, key, steps, List.of());
    }

    private Stream<Step> emptyTransactions(OracleGtidSet free) {
        return free.toGtidList(Discard.MAX_GTIDS_TO_RETIRE).orElse(List.of()).stream()
                .map(gtid -> new BinlogStep.InjectEmpty(key, gtid));
    }

    /** Setting {@code gtid_seq_no} would be faster, but a concurrent commit could take the same number. */
    private Stream<Step> statements(MariaDbGtidSet free, GtidSet executed) {
        return free.lastGtids().stream()
                .flatMap(gtid -> Stream.<Step>generate(() -> new BinlogStep.AdvanceSequence(key, gtid.domain()))
                        .limit(gtid.sequence() - Discard.lastSequence(executed, gtid.domain())));
    }
}
