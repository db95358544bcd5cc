package io.quorate.recovery.plan;

import io.quorate.model.ClusterFilter;
import io.quorate.model.RecoveryKind;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.settings.RecoveryKeys;
import java.util.Optional;

/**
 * Which settings let a kind of recovery begin.
 *
 * @param filter the clusters in which it begins by itself; empty for all
 * @param key the key that says so, or the setting of the cluster's own policy; empty where none does
 * @param objection why it is never begun, not even on command; empty when it may be
 * @param isObserveOnly whether this node starts no recovery of any kind
 */
public record KindRule(
        RecoveryKind kind,
        Optional<ClusterFilter> filter,
        String key,
        Optional<String> objection,
        boolean isObserveOnly) {

    /** What the policy of a single cluster calls {@link RecoveryPolicy.Scope#primaries()}. */
    public static final String OF_PRIMARIES = "recoverPrimary";

    /** What it calls {@link RecoveryPolicy.Scope#intermediateSources()}. */
    public static final String OF_INTERMEDIATE_SOURCES = "recoverIntermediate";

    public static KindRule of(RecoveryKind kind, RecoveryPolicy policy) {
        KindRule rule = switch (kind) {
            case PRIMARY, CO_PRIMARY ->
                filtered(kind, policy.scope().primaries(), "RecoverMasterClusterFilters", OF_PRIMARIES);
            case INTERMEDIATE_SOURCE, GROUP_MEMBER ->
                filtered(
                        kind,
                        policy.scope().intermediateSources(),
                        "RecoverIntermediateMasterClusterFilters",
                        OF_INTERMEDIATE_SOURCES);
            case SEMI_SYNC ->
                everywhere(
                        kind,
                        policy.constraints().deciding(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER),
                        policy.others().moves().semiSync() != SemiSyncRule.ALL,
                        "semi-sync adjustment is disabled; " + semiSyncSwitch(policy.constraints()) + " enables it");
            case TAKEOVER -> everywhere(kind, "", false, "a takeover starts only on request");
            case WRITABILITY ->
                everywhere(
                        kind,
                        policy.constraints().deciding(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER),
                        policy.others().opensPrimary(),
                        "recovery of a read-only primary is disabled; "
                                + policy.constraints().decider(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER)
                                + " enables it");
        };
        return new KindRule(
                kind, rule.filter, rule.key, rule.objection, policy.scope().isObserveOnly());
    }

    private static String semiSyncSwitch(RecoveryPolicy.Constraints constraints) {
        String decider = constraints.decider(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER);
        return decider.equals("RecoverLockedSemiSyncMaster") ? decider + " or EnforceExactSemiSyncReplicas" : decider;
    }

    private static KindRule filtered(RecoveryKind kind, ClusterFilter filter, String key, String setting) {
        return new KindRule(kind, Optional.of(filter), filter.isDecided() ? setting : key, Optional.empty(), false);
    }

    private static KindRule everywhere(RecoveryKind kind, String key, boolean isOn, String objection) {
        return new KindRule(kind, Optional.empty(), key, isOn ? Optional.empty() : Optional.of(objection), false);
    }

    /** The same, which is not begun for this reason. */
    public KindRule objecting(String reason) {
        return new KindRule(kind, filter, key, Optional.of(reason), isObserveOnly);
    }

    /** The first entry of the filter that covers the cluster; empty when none does, or there is no filter. */
    Optional<String> coveredBy(String clusterName, String clusterAlias) {
        return filter.flatMap(f -> f.covering(clusterName, clusterAlias));
    }

    /** What the policy of a single cluster calls the filter of this kind. */
    String setting() {
        return kind == RecoveryKind.PRIMARY || kind == RecoveryKind.CO_PRIMARY ? OF_PRIMARIES : OF_INTERMEDIATE_SOURCES;
    }

    /** Whether the cluster's own policy decides, and not a filter. */
    boolean isDecided() {
        return filter.filter(ClusterFilter::isDecided).isPresent();
    }
}
