package io.quorate.control.act.recovery.plan;

import io.quorate.base.regex.UserPattern;
import io.quorate.model.ClusterFilter;
import io.quorate.model.DurabilityPolicy;
import java.util.List;

/** Test shorthands for {@link RecoveryPolicy}. */
public final class RecoveryPolicyFixtures {

    private RecoveryPolicyFixtures() {}

    public static RecoveryPolicy withScope(RecoveryPolicy base, RecoveryPolicy.Scope newScope) {
        return new RecoveryPolicy(
                newScope,
                base.constraints(),
                base.promotion(),
                base.lostServers(),
                base.compatibility(),
                base.otherFailures(),
                base.failsOnHookFailure());
    }

    public static RecoveryPolicy withLostServers(RecoveryPolicy base, RecoveryPolicy.LostServers newLostServers) {
        return new RecoveryPolicy(
                base.scope(),
                base.constraints(),
                base.promotion(),
                newLostServers,
                base.compatibility(),
                base.otherFailures(),
                base.failsOnHookFailure(),
                base.durability());
    }

    public static RecoveryPolicy withOtherFailuresPolicy(
            RecoveryPolicy base, RecoveryPolicy.OtherFailures newOtherFailures) {
        return new RecoveryPolicy(
                base.scope(),
                base.constraints(),
                base.promotion(),
                base.lostServers(),
                base.compatibility(),
                newOtherFailures,
                base.failsOnHookFailure());
    }

    public static RecoveryPolicy withDurability(RecoveryPolicy base, DurabilityPolicy durability) {
        return new RecoveryPolicy(
                base.scope(),
                base.constraints(),
                base.promotion(),
                base.lostServers(),
                base.compatibility(),
                base.otherFailures(),
                base.failsOnHookFailure(),
                durability);
    }

    public static RecoveryPolicy withFailOnHookFailure(RecoveryPolicy base, boolean isEnabled) {
        return new RecoveryPolicy(
                base.scope(),
                base.constraints(),
                base.promotion(),
                base.lostServers(),
                base.compatibility(),
                base.otherFailures(),
                isEnabled);
    }

    public static RecoveryPolicy.Scope withPrimaryFilter(RecoveryPolicy.Scope base, ClusterFilter filter) {
        return new RecoveryPolicy.Scope(
                filter,
                base.intermediateSourceFilter(),
                base.recoveryBlockPeriod(),
                base.detectionBlockPeriod(),
                base.isObserveOnly());
    }

    public static RecoveryPolicy.Scope withIntermediateSourceFilter(RecoveryPolicy.Scope base, ClusterFilter filter) {
        return new RecoveryPolicy.Scope(
                base.primaryFilter(),
                filter,
                base.recoveryBlockPeriod(),
                base.detectionBlockPeriod(),
                base.isObserveOnly());
    }

    public static RecoveryPolicy.Constraints withIgnoredHosts(
            RecoveryPolicy.Constraints base, List<UserPattern> patterns) {
        return new RecoveryPolicy.Constraints(
                base.requiresSameDataCenter(),
                base.requiresSameRegion(),
                base.lagLimit(),
                base.relayLogPolicy(),
                patterns,
                base.knownLoss(),
                base.lastResort(),
                base.overrides());
    }

    public static RecoveryPolicy.Constraints withRefuseKnownDataLoss(
            RecoveryPolicy.Constraints base, boolean isEnabled) {
        return new RecoveryPolicy.Constraints(
                base.requiresSameDataCenter(),
                base.requiresSameRegion(),
                base.lagLimit(),
                base.relayLogPolicy(),
                base.ignoredHosts(),
                isEnabled ? KnownLossPolicy.REFUSE : KnownLossPolicy.ACCEPT,
                base.lastResort(),
                base.overrides());
    }

    /** With a stated {@code FailMasterPromotionOnKnownLoss=false}. */
    public static RecoveryPolicy acceptingLoss(RecoveryPolicy base) {
        return base.with(withRefuseKnownDataLoss(base.constraints(), false));
    }

    public static RecoveryPolicy.LostServers withRejoinMode(
            RecoveryPolicy.LostServers base, RecoveryPolicy.RejoinMode newRejoinMode) {
        return new RecoveryPolicy.LostServers(
                base.detachesLostReplicas(),
                base.downtime(),
                base.owner(),
                base.repointTimeout(),
                base.postponeLagThreshold(),
                newRejoinMode);
    }

    public static RecoveryPolicy.OtherFailures withWritableReplicaRecovery(
            RecoveryPolicy.OtherFailures base, boolean isEnabled) {
        return new RecoveryPolicy.OtherFailures(
                base.mustPromoteOtherCoPrimary(),
                base.makesPrimaryWritable(),
                base.reconnectsStuckReplicas(),
                isEnabled,
                base.operationPolicy());
    }
}
