package io.quorate.control.act.recovery.plan.gate;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.ClusterFilter;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Verdict;
import java.util.Optional;

/**
 * The settings that allow one kind of recovery to start.
 *
 * @param filter the clusters in which the recovery starts automatically; empty if this kind needs no cluster filter
 * @param settingName the configuration key or cluster policy setting that enables the recovery; empty if there is none
 * @param mayStart refuses if the recovery never starts, not even on an operator's command
 * @param isObserveOnly whether this node starts no recovery of any kind
 * @param failoversPerHour for the {@link FailoverAllowance}
 */
public record RecoveryKindRule(
        RecoveryKind kind,
        Optional<ClusterFilter> filter,
        String settingName,
        Verdict mayStart,
        boolean isObserveOnly,
        int failoversPerHour) {

    /** The cluster policy setting for {@link RecoveryPolicy.Scope#primaryFilter()}. */
    public static final String RECOVER_PRIMARY = "recoverPrimary";

    /** The cluster policy setting for {@link RecoveryPolicy.Scope#intermediateSourceFilter()}. */
    public static final String RECOVER_INTERMEDIATE = "recoverIntermediate";

    public static RecoveryKindRule of(RecoveryKind kind, RecoveryPolicy policy) {
        RecoveryKindRule rule = switch (kind) {
            case PRIMARY, CO_PRIMARY ->
                withClusterFilter(kind, policy.scope().primaryFilter(), "RecoverMasterClusterFilters", RECOVER_PRIMARY);
            case INTERMEDIATE_SOURCE, GROUP_MEMBER ->
                withClusterFilter(
                        kind,
                        policy.scope().intermediateSourceFilter(),
                        "RecoverIntermediateMasterClusterFilters",
                        RECOVER_INTERMEDIATE);
            case SEMI_SYNC ->
                withoutClusterFilter(
                        kind,
                        policy.constraints().settingName(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER),
                        policy.otherFailures().operationPolicy().semiSync() != SemiSyncRule.ALL,
                        policy.durability().isManaged()
                                ? "the durability policy manages semi-sync; onTooFewReplicas decides whether commits wait"
                                : "semi-sync adjustment is disabled; " + describeSemiSyncSetting(policy.constraints())
                                        + " enables it");
            case TAKEOVER -> withoutClusterFilter(kind, "", false, "a takeover starts only on request");
            case WRITABILITY ->
                withoutClusterFilter(
                        kind,
                        policy.constraints()
                                .settingName(
                                        policy.reopensOnlyAfterRestart()
                                                ? DurabilityKeys.DURABILITY
                                                : RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER),
                        policy.otherFailures().makesPrimaryWritable()
                                || policy.durability().reopensPrimary(),
                        "recovery of a read-only primary is disabled; "
                                + policy.constraints().describeSetting(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER)
                                + " enables it");
        };
        return new RecoveryKindRule(
                kind,
                rule.filter,
                rule.settingName,
                rule.mayStart,
                policy.scope().isObserveOnly(),
                policy.durability().failoversPerHour());
    }

    private static String describeSemiSyncSetting(RecoveryPolicy.Constraints constraints) {
        String settingDescription = constraints.describeSetting(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER);
        return constraints.overrides().containsKey(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER.name())
                ? settingDescription
                : settingDescription + " or EnforceExactSemiSyncReplicas";
    }

    private static RecoveryKindRule withClusterFilter(
            RecoveryKind kind, ClusterFilter filter, String settingName, String policySettingName) {
        return new RecoveryKindRule(
                kind,
                Optional.of(filter),
                filter.isOverride() ? policySettingName : settingName,
                Verdict.allowed(),
                false,
                0);
    }

    private static RecoveryKindRule withoutClusterFilter(
            RecoveryKind kind, String settingName, boolean isEnabled, String rejectionReason) {
        return new RecoveryKindRule(
                kind, Optional.empty(), settingName, Verdict.refusedIf(!isEnabled, rejectionReason), false, 0);
    }

    public RecoveryKindRule withVerdict(Verdict verdict) {
        return new RecoveryKindRule(kind, filter, settingName, verdict, isObserveOnly, failoversPerHour);
    }

    /** The first filter entry that matches the cluster; empty if none does, or there is no filter. */
    Optional<String> matchingFilterEntry(String clusterName, String clusterAlias) {
        return filter.flatMap(f -> f.matchingEntry(clusterName, clusterAlias));
    }

    /** The name of the cluster policy setting that overrides this kind's filter. */
    String policySettingName() {
        return kind == RecoveryKind.PRIMARY || kind == RecoveryKind.CO_PRIMARY ? RECOVER_PRIMARY : RECOVER_INTERMEDIATE;
    }

    boolean isSetByClusterPolicy() {
        return filter.filter(ClusterFilter::isOverride).isPresent();
    }
}
