package io.quorate.control.act.recovery.plan.adjustment;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.gate.RecoveryKindRule;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncPlanner;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Instant;
import java.util.List;

/** Makes a read-only primary writable. Pure: the same input gives the same plan. */
public sealed interface Adjustment permits Reopening, WritabilityAdjustment {

    /** Returns a refusal if no setting needs to change, or none can be changed. */
    PlanningResult plan(PlanContext planContext);

    /** The servers whose current state determines the plan. */
    List<InstanceKey> serversToProbe(Topology knownTopology);

    static Adjustment of(InstanceKey primary, RecoveryPolicy policy) {
        return policy.reopensOnlyAfterRestart() ? new Reopening(primary) : new WritabilityAdjustment(primary);
    }

    /**
     * The rule for starting a recovery of this kind. If the recovery only changes settings and would change none, the
     * rule has a rejection reason, so that the recovery does not start.
     */
    static RecoveryKindRule startRule(
            RecoveryKind kind, FailureSummary failure, Topology topology, RecoveryPolicy policy, Instant now) {
        RecoveryKindRule rule = RecoveryKindRule.of(kind, policy);
        if (!rule.mayStart().isAllowed()) {
            return rule;
        }
        OperationPolicy operations = policy.otherFailures().operationPolicy();
        Verdict verdict = switch (kind) {
            case SEMI_SYNC -> SemiSyncPlanner.checkRecovery(topology, failure.key(), operations.semiSync(), now);
            case WRITABILITY ->
                of(failure.key(), policy)
                        .plan(new PlanContext(topology, operations, now))
                        .fold(_ -> Verdict.allowed(), refusal -> Verdict.refused(refusal.message()));
            case PRIMARY, CO_PRIMARY, INTERMEDIATE_SOURCE, GROUP_MEMBER, TAKEOVER -> Verdict.allowed();
        };
        return rule.withVerdict(verdict);
    }
}
