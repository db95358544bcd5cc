package io.quorate.policy;

import io.quorate.model.ClusterFilter;
import io.quorate.operations.plan.SemiSyncRule;
import io.quorate.recovery.plan.KindRule;
import io.quorate.recovery.plan.RecoveryPolicy.OnReturn;
import io.quorate.recovery.plan.RecoveryPolicy.RelayLogs;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * What can be set for one cluster alone. In the replicated state a value is a text, so that a node keeps what only a newer
 * one understands.
 */
@SuppressWarnings("ImmutableEnumChecker") // lists and functions that never change
public enum Setting {
    RECOVER_PRIMARY(
            KindRule.OF_PRIMARIES,
            "Fail over a dead primary automatically.",
            List.of("RecoverMasterClusterFilters"),
            Form.FLAG,
            (policy, cluster) -> cluster.isCoveredBy(policy.recovery().scope().primaries()),
            (policy, isOn) -> policy.with(policy.recovery().scope().withPrimaries(ClusterFilter.decided(isOn)))),

    RECOVER_INTERMEDIATE(
            KindRule.OF_INTERMEDIATE_SOURCES,
            "Repoint the replicas of a dead intermediate source automatically.",
            List.of("RecoverIntermediateMasterClusterFilters"),
            Form.FLAG,
            (policy, cluster) -> cluster.isCoveredBy(policy.recovery().scope().intermediateSources()),
            (policy, isOn) ->
                    policy.with(policy.recovery().scope().withIntermediateSources(ClusterFilter.decided(isOn)))),

    OPEN_READ_ONLY(
            "openReadOnlyPrimary",
            "Make a read-only primary writable.",
            List.of("RecoverNonWriteableMaster"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().others().opensPrimary(),
            (policy, isOn) -> policy.with(
                            policy.recovery().with(policy.recovery().others().openingPrimary(isOn)))
                    .with(policy.analysis().recoveringNonWritable(isOn))),

    SEMI_SYNC(
            "semiSync",
            "Which replicas acknowledge commits. all: every eligible replica, with no recovery; enough:"
                    + " enable more when the primary is blocked; exact: exactly as many as the primary waits for.",
            List.of("RecoverLockedSemiSyncMaster", "EnforceExactSemiSyncReplicas"),
            Form.word(SemiSyncRule.class),
            (policy, cluster) -> policy.recovery().others().moves().semiSync(),
            (policy, rule) -> policy.with(
                            policy.recovery().with(policy.recovery().others().with(rule)))
                    .with(policy.analysis().enforcingExactSemiSync(rule == SemiSyncRule.EXACT))),

    MOVE_EVENTS(
            "moveScheduledEvents",
            "Move running scheduled events to the new primary in a takeover or failover, and disable them in a rejoin.",
            List.of("MoveScheduledEvents"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().promotion().movesEvents(),
            (policy, isOn) -> policy.with(
                    policy.recovery().with(policy.recovery().promotion().movingEvents(isOn)))),

    RECOVERY_BLOCK(
            "recoveryBlockSeconds",
            "How long a recovery blocks the next one, unless it is acknowledged.",
            List.of("RecoveryPeriodBlockSeconds"),
            Form.SECONDS,
            (policy, cluster) -> policy.recovery().scope().recoveryBlock(),
            (policy, span) -> policy.with(policy.recovery().scope().withRecoveryBlock(span))),

    DETECTION_BLOCK(
            "detectionBlockMinutes",
            "How long repeated detections of the same failure are suppressed.",
            List.of("FailureDetectionPeriodBlockMinutes"),
            Form.MINUTES,
            (policy, cluster) -> policy.recovery().scope().detectionBlock(),
            (policy, span) -> policy.with(policy.recovery().scope().withDetectionBlock(span))),

    SAME_DATA_CENTER(
            "sameDataCenter",
            "Promote only in the data center of the dead primary.",
            List.of("PreventCrossDataCenterMasterFailover"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().constraints().sameDataCenter(),
            (policy, isOn) -> policy.with(policy.recovery().constraints().withSameDataCenter(isOn))),

    SAME_REGION(
            "sameRegion",
            "Promote only in the region of the dead primary.",
            List.of("PreventCrossRegionMasterFailover"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().constraints().sameRegion(),
            (policy, isOn) -> policy.with(policy.recovery().constraints().withSameRegion(isOn))),

    LAG_LIMIT(
            "promotionLagLimitMinutes",
            "Do not promote a replica with this much lag or more; 0 for no limit. Needs" + " ReplicationLagQuery.",
            List.of("FailMasterPromotionOnLagMinutes"),
            Form.MINUTES,
            (policy, cluster) -> policy.recovery().constraints().lagLimit().orElse(Duration.ZERO),
            (policy, limit) -> policy.with(policy.recovery()
                    .constraints()
                    .withLagLimit(Optional.of(limit).filter(span -> !span.isZero())))),

    RELAY_LOGS(
            "relayLogs",
            "What to do if the best candidate has unapplied relay logs: wait up to ten minutes, refuse, or"
                    + " wait up to a day.",
            List.of("FailMasterPromotionIfSQLThreadNotUpToDate", "DelayMasterPromotionIfSQLThreadNotUpToDate"),
            Form.word(RelayLogs.class),
            (policy, cluster) -> policy.recovery().constraints().relayLogs(),
            (policy, rule) -> policy.with(policy.recovery().constraints().withRelayLogs(rule))),

    NEVER_PROMOTE(
            "neverPromote",
            "Servers that are never promoted.",
            List.of("PromotionIgnoreHostnameFilters"),
            Form.PATTERN,
            (policy, cluster) -> policy.recovery().constraints().ignoredHosts(),
            (policy, patterns) -> policy.with(policy.recovery().constraints().withIgnoredHosts(patterns))),

    REFUSE_KNOWN_LOSS(
            "refuseKnownLoss",
            "Refuse a failover that is known to lose transactions. Otherwise the best candidate is promoted"
                    + " and the loss is reported.",
            List.of("FailMasterPromotionOnKnownLoss"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().constraints().refusesKnownLoss(),
            (policy, isOn) -> policy.with(policy.recovery().constraints().withRefusalOfKnownLoss(isOn))),

    PREVENT_LAST_RESORT(
            "preventLastResort",
            "Do not promote a replica with errant GTIDs, a minority version or a minority binlog format"
                    + " unless an operator names it. Otherwise such a replica ranks last.",
            List.of("PreventLastResortPromotion"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().constraints().lastResort().isPrevented(),
            (policy, isOn) -> policy.with(policy.recovery()
                    .constraints()
                    .with(policy.recovery().constraints().lastResort().preventing(isOn)))),

    ALLOW_FILTERED(
            "allowFiltered",
            "Promote a filtered replica when no unfiltered one can be promoted without loss. Set this"
                    + " only if the filters exclude no data that a primary needs.",
            List.of("AllowFilteredPromotion"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().constraints().lastResort().allowsFiltered(),
            (policy, isOn) -> policy.with(policy.recovery()
                    .constraints()
                    .with(policy.recovery().constraints().lastResort().allowingFiltered(isOn)))),

    REPLACE_UNWRITABLE(
            "replaceUnwritablePrimary",
            "Fail over a reachable primary that cannot write. Otherwise it is only reported.",
            List.of("ReplacePrimaryThatCannotWrite"),
            Form.FLAG,
            (policy, cluster) -> policy.analysis().replacesUnableToWrite(),
            (policy, isOn) -> policy.with(policy.analysis().replacingUnableToWrite(isOn))),

    REPLACE_REFUSING(
            "replaceRefusingPrimarySeconds",
            "How long a primary may refuse clients at its connection limit before it is failed over; 0 only"
                    + " reports it.",
            List.of("ReplacePrimaryRefusingClientsSeconds"),
            Form.SECONDS,
            (policy, cluster) -> policy.analysis().refusalPatience(),
            (policy, patience) -> policy.with(policy.analysis().bearingRefusalsFor(patience))),

    RECONNECT_STUCK(
            "reconnectStuckReplicas",
            "Reconnect a replica that receives nothing while its source writes. Otherwise it is only" + " reported.",
            List.of("ReconnectStuckReplicas"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().others().reconnectsStuck(),
            (policy, isOn) -> policy.with(
                    policy.recovery().with(policy.recovery().others().reconnectingStuck(isOn)))),

    RECOVER_WRITABLE_REPLICAS(
            "recoverWritableReplicas",
            "Whether a writable replica is set read-only; otherwise it is only reported.",
            List.of("RecoverWritableReplicas"),
            Form.FLAG,
            (policy, cluster) -> policy.recovery().others().repairsWritableReplicas(),
            (policy, isOn) -> policy.with(
                    policy.recovery().with(policy.recovery().others().repairingWritableReplicas(isOn)))),

    CONFIRMATION_ATTEMPTS(
            "confirmationAttempts",
            "How many consecutive probes or pings must fail before a recovery starts.",
            List.of("FailureConfirmationAttempts"),
            Form.COUNT,
            (policy, cluster) -> policy.analysis().confirmation().attempts(),
            (policy, attempts) -> policy.with(policy.analysis().confirmation().withAttempts(attempts))),

    CONFIRMATION_WINDOW(
            "confirmationSeconds",
            "How long a failure must last before a recovery starts.",
            List.of("FailureConfirmationSeconds"),
            Form.SECONDS,
            (policy, cluster) -> policy.analysis().confirmation().window(),
            (policy, window) -> policy.with(policy.analysis().confirmation().withWindow(window))),

    CONFIRMATION_REPLICAS(
            "confirmationReplicas",
            "How many replicas must lose their connection to a server before a recovery starts.",
            List.of("FailureConfirmationReplicas"),
            Form.COUNT,
            (policy, cluster) -> policy.analysis().confirmation().witnesses(),
            (policy, witnesses) -> policy.with(policy.analysis().confirmation().withWitnesses(witnesses))),

    STALL(
            "stallSeconds",
            "How long to wait before failing over a hung primary that may still acknowledge commits.",
            List.of("PrimaryStallSeconds"),
            Form.SECONDS,
            (policy, cluster) -> policy.analysis().confirmation().stall(),
            (policy, stall) -> policy.with(policy.analysis().confirmation().withStall(stall))),

    ON_RETURN(
            "onReturn",
            "Whether and how an old primary or a lost replica rejoins automatically when it returns.",
            List.of("AutomaticRejoin"),
            Form.word(OnReturn.class),
            (policy, cluster) -> policy.recovery().lost().onReturn(),
            (policy, wanted) ->
                    policy.with(policy.recovery().with(policy.recovery().lost().with(wanted)))),

    HOOK_SET(
            "hookSet",
            "The hooks for this cluster; empty for the top-level hooks.",
            List.of("HookSets"),
            Form.NAME,
            (policy, cluster) -> policy.hookSet(),
            ClusterPolicy::withHookSet),

    CREDENTIAL_SET(
            "credentialSet",
            "The account for this cluster's servers. If a server rejects it, MySQLTopologyUser is used.",
            List.of("CredentialSets"),
            Form.NAME,
            (policy, cluster) -> policy.credentialSet(),
            ClusterPolicy::withCredentialSet);

    /** What filters go by. */
    public record Cluster(String name, String alias) {

        boolean isCoveredBy(ClusterFilter filter) {
            return filter.covers(name, alias);
        }
    }

    /** A setting with its type, so that what is read can be written. */
    private record Field<T>(
            Form<T> form, BiFunction<ClusterPolicy, Cluster, T> get, BiFunction<ClusterPolicy, T, ClusterPolicy> set) {

        String read(ClusterPolicy policy, Cluster cluster) {
            return form.writer().apply(get.apply(policy, cluster));
        }

        Optional<ClusterPolicy> write(ClusterPolicy policy, String text) {
            return form.reader().apply(text).map(value -> set.apply(policy, value));
        }
    }

    private final String label;
    private final String description;
    private final List<String> keys;
    private final Field<?> field;

    <T> Setting(
            String label,
            String description,
            List<String> keys,
            Form<T> form,
            BiFunction<ClusterPolicy, Cluster, T> get,
            BiFunction<ClusterPolicy, T, ClusterPolicy> set) {
        this.label = label;
        this.description = description;
        this.keys = keys;
        this.field = new Field<>(form, get, set);
    }

    /** Its name for people and on the wire; never changes. */
    public String label() {
        return label;
    }

    public String description() {
        return description;
    }

    /** The keys of the configuration that decide where nothing is set for a cluster. */
    public List<String> keys() {
        return keys;
    }

    /** The end of the sentence "expected …". */
    public String expectation() {
        return field.form().expectation();
    }

    public static Optional<Setting> labelled(String label) {
        return Arrays.stream(values())
                .filter(setting -> setting.label.equals(label))
                .findFirst();
    }

    /** Its value as a text. */
    public String in(ClusterPolicy policy, Cluster cluster) {
        return field.read(policy, cluster);
    }

    /** The policy with this value of it; empty for a text that is no value of it. */
    public Optional<ClusterPolicy> set(ClusterPolicy policy, String text) {
        return field.write(policy, text);
    }
}
