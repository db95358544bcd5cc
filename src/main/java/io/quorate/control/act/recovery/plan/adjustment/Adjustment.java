package io.quorate.control.act.recovery.plan.adjustment;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.gate.RecoveryKindRule;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Corrects the settings of a primary or of its replicas. Pure: the same input gives the same plan. */
public sealed interface Adjustment permits Reopening, SemiSyncAdjustment, WritabilityAdjustment {

    /** Returns a refusal if no setting needs to change, or none can be changed. */
    PlanningResult plan(PlanContext planContext);

    /** The servers whose current state determines the plan. */
    List<InstanceKey> serversToProbe(Topology knownTopology);

    /** Empty for kinds of recovery that are not adjustments. */
    static Optional<Adjustment> of(RecoveryKind kind, FailureSummary failure, RecoveryPolicy policy) {
        return switch (kind) {
            case SEMI_SYNC ->
                Optional.of(new SemiSyncAdjustment(
                        failure.key(), policy.otherFailures().operationPolicy().semiSync()));
            case WRITABILITY ->
                Optional.of(
                        policy.reopensOnlyAfterRestart()
                                ? new Reopening(failure.key())
                                : new WritabilityAdjustment(failure.key()));
            case PRIMARY, CO_PRIMARY, INTERMEDIATE_SOURCE, GROUP_MEMBER, TAKEOVER -> Optional.empty();
        };
    }

    /**
     * The rule for starting a recovery of this kind. If the recovery is an adjustment that would change nothing, the
     * rule has a rejection reason, so that the recovery does not start.
     */
    static RecoveryKindRule startRule(
            RecoveryKind kind, FailureSummary failure, Topology topology, RecoveryPolicy policy, Instant now) {
        RecoveryKindRule rule = RecoveryKindRule.of(kind, policy);
        PlanContext planContext =
                new PlanContext(topology, policy.otherFailures().operationPolicy(), now);
        return rule.rejectionReason().isPresent()
                ? rule
                : of(kind, failure, policy)
                        .flatMap(adjustment -> adjustment
                                .plan(planContext)
                                .fold(ready -> Optional.<String>empty(), refusal -> Optional.of(refusal.message())))
                        .map(rule::withRejectionReason)
                        .orElse(rule);
    }
}
