package io.quorate.control.diagnose.analysis;

import static io.quorate.control.diagnose.analysis.DiagnosisCode.*;
import static io.quorate.control.diagnose.analysis.DiagnosisCode.MULTIPLE_WRITABLE_PRIMARIES;
import static io.quorate.control.diagnose.analysis.DiagnosisCode.PRIMARY_IDENTITY_CHANGED;
import static io.quorate.control.diagnose.analysis.DiagnosisCode.PRIMARY_ROLE_NOT_RESTORED;
import static io.quorate.control.diagnose.analysis.DiagnosisCode.REPLICA_AWAITS_SEMI_SYNC;
import static io.quorate.control.diagnose.analysis.DiagnosisCode.WRITABLE_REPLICA;
import static io.quorate.control.diagnose.analysis.Rule.rule;

import io.quorate.base.text.Plurals;
import io.quorate.model.PrimaryRole;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The condition of each diagnosis code. The conditions match orchestrator's, so that operators see familiar codes.
 * {@link ActionabilityRules} decides what is done about a diagnosis.
 *
 * <p>Members of replication groups have a rule of their own.
 */
final class Rules {

    private static final Set<DiagnosisCode> SEMI_SYNC_CODES = EnumSet.of(
            LOCKED_SEMI_SYNC_PRIMARY, LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS, PRIMARY_WITH_TOO_MANY_SEMI_SYNC_REPLICAS);

    private static final Set<DiagnosisCode> REACHABLE_PRIMARY_CODES =
            EnumSet.range(NO_WRITABLE_PRIMARY, ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD);

    private static final Set<DiagnosisCode> REPLICAS_OF_PRIMARY_CODES =
            EnumSet.range(PRIMARY_SINGLE_REPLICA_NOT_REPLICATING, ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD);

    private static final Set<DiagnosisCode> CO_PRIMARY_CODES =
            EnumSet.range(DEAD_CO_PRIMARY, ALL_CO_PRIMARY_REPLICAS_NOT_REPLICATING);

    private static final Set<DiagnosisCode> INTERMEDIATE_SOURCE_CODES = EnumSet.range(
            DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA_FAILING_TO_CONNECT,
            ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING);

    /**
     * Codes for problems of a server as a replica. If the server also has a problem as a source, that code takes
     * precedence.
     */
    private static final Set<DiagnosisCode> REPLICA_SIDE_CODES = EnumSet.of(
            BINLOG_SERVER_FAILING_TO_CONNECT_TO_SOURCE,
            FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY,
            INCOMPLETE_REPLICA,
            REPLICA_AWAITS_SEMI_SYNC,
            STUCK_REPLICA);

    static final RuleTable TABLE = RuleTable.of(all());

    private Rules() {}

    static List<Rule> all() {
        return Stream.of(
                        tooManyConnectionsRules(),
                        roleMismatchRules(),
                        deadPrimaryRules(),
                        unreachablePrimaryRules(),
                        semiSyncRules(),
                        reachablePrimaryRules(),
                        coPrimaryRules(),
                        unreachableIntermediateRules(),
                        reachableIntermediateRules(),
                        replicaSideRules(),
                        groupReplicationRules())
                .flatMap(List::stream)
                .toList();
    }

    // ---- too many connections: comes first, because it explains failed probes and disconnected replicas

    private static List<Rule> tooManyConnectionsRules() {
        return List.of(rule(TOO_MANY_CONNECTIONS)
                .precedes(EnumSet.complementOf(EnumSet.of(TOO_MANY_CONNECTIONS)))
                .when(f -> !f.isReachable() && f.writes().isOutOfConnections())
                .describe("The server is running but refuses connections: too many connections"));
    }

    // ---- a server whose state does not fit its role

    private static List<Rule> roleMismatchRules() {
        Set<DiagnosisCode> replicationCodes = union(
                union(REPLICAS_OF_PRIMARY_CODES, CO_PRIMARY_CODES), INTERMEDIATE_SOURCE_CODES, REPLICA_SIDE_CODES);
        return List.of(
                rule(PRIMARY_IDENTITY_CHANGED)
                        .precedes(MULTIPLE_WRITABLE_PRIMARIES)
                        .precedes(SEMI_SYNC_CODES)
                        .when(primary(f -> f.history().hasChangedIdentity()))
                        .describe(
                                "The server at the primary's address lacks history that its replicas received from it; restore its"
                                        + " data, or replace it with force-master-failover"),
                rule(MULTIPLE_WRITABLE_PRIMARIES)
                        .precedes(replicationCodes)
                        .precedes(PRIMARY_ROLE_NOT_RESTORED)
                        .when(Rules::shouldReportMultipleWritablePrimaries)
                        .describe(f -> "The cluster has other writable primaries: "
                                + f.history().otherWritablePrimaries() + "; set all but one read-only"),
                rule(WRITABLE_REPLICA)
                        .when(Facts::isWritableReplica)
                        .describe("A replica accepts writes: read_only is off"));
    }

    /**
     * Whether {@code MultipleWriteableMasters} applies. This code is not reported for a server that has reached its
     * connection limit, because it would hide the {@code RefusesClients} code, which can start a recovery.
     */
    private static boolean shouldReportMultipleWritablePrimaries(Facts f) {
        return f.history().isOneOfSeveralWritablePrimaries() && !f.writes().isOutOfConnections();
    }

    // ---- unreachable primaries

    private static List<Rule> deadPrimaryRules() {
        Set<DiagnosisCode> lowerPriorityCodes = union(SEMI_SYNC_CODES, CO_PRIMARY_CODES, REPLICA_SIDE_CODES);
        return List.of(
                rule(DEAD_PRIMARY_WITHOUT_REPLICAS)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> !f.isReachable() && f.replicaCounts().count() == 0))
                        .describe("The primary is unreachable; it has no replicas"),
                rule(DEAD_PRIMARY)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> !f.isReachable()
                                && hasReplicas(f)
                                && allReplicasReachable(f)
                                && noReplicaReplicating(f)))
                        .describe(f -> hasOneReplica(f)
                                ? "The primary is unreachable; its only replica is reachable but" + " not replicating"
                                : "The primary is unreachable; all its replicas ("
                                        + f.replicaCounts().count() + ") are reachable, and none replicates"),
                rule(DEAD_PRIMARY_AND_REPLICAS)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> !f.isReachable() && hasReplicas(f) && noReplicaReachable(f)))
                        .describe(f -> hasOneReplica(f)
                                ? "The primary and its only replica are unreachable"
                                : "The primary and all its replicas ("
                                        + f.replicaCounts().count() + ") are unreachable"),
                rule(DEAD_PRIMARY_AND_SOME_REPLICAS)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> !f.isReachable() && onlySomeReplicasReachable(f) && noReplicaReplicating(f)))
                        .describe(f -> "The primary is unreachable, " + describeAlsoUnreachable(f)
                                + "; no reachable replica is replicating"));
    }

    private static List<Rule> unreachablePrimaryRules() {
        Set<DiagnosisCode> lowerPriorityCodes = union(SEMI_SYNC_CODES, CO_PRIMARY_CODES, REPLICA_SIDE_CODES);
        return List.of(
                rule(UNREACHABLE_PRIMARY_WITH_LAGGING_REPLICAS)
                        .precedes(UNREACHABLE_PRIMARY)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> !f.isReachable() && anyReplicaReplicating(f) && allReplicasLagging(f)))
                        .describe(f -> "The primary is unreachable; " + describeLaggingReplicas(f)),
                rule(UNREACHABLE_PRIMARY)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> !f.isReachable() && anyReplicaReplicating(f) && shouldReportFailedProbe(f)))
                        .describe(f -> hasOneReplica(f)
                                ? "The primary is unreachable from Quorate; its only replica replicates"
                                : "The primary is unreachable from Quorate; "
                                        + (f.replicaCounts().replicating() == 1
                                                ? "one"
                                                : f.replicaCounts().replicating())
                                        + " of its replicas ("
                                        + f.replicaCounts().count()
                                        + (f.replicaCounts().replicating() == 1 ? ") replicates" : ") replicate")));
    }

    // ---- semi-sync, and reachable primaries

    private static List<Rule> semiSyncRules() {
        Set<DiagnosisCode> lowerPriorityCodes = union(REACHABLE_PRIMARY_CODES, CO_PRIMARY_CODES, REPLICA_SIDE_CODES);
        return List.of(
                rule(LOCKED_SEMI_SYNC_PRIMARY)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> f.writes().areCommitsLocked() && !isOnlyReadOnly(f)))
                        .describe(f ->
                                "The primary's writes are locked: " + describeSemiSync(f) + ", and none completes"),
                rule(LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> !f.writes().areCommitsLocked()
                                && (f.writes().isShortOfSemiSyncReplicas()
                                        || f.writes().areCommitsBlocked())
                                && !isOnlyReadOnly(f)))
                        .describe(f -> "The primary's writes may be locked: " + describeSemiSync(f)),
                rule(PRIMARY_WITH_TOO_MANY_SEMI_SYNC_REPLICAS)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> hasTooManySemiSyncReplicas(f) && !shouldBeOpened(f)))
                        .describe(f -> "More semi-sync replicas than required: " + describeSemiSync(f)));
    }

    private static boolean shouldBeOpened(Facts primary) {
        return primary.isMeantToBeWritable()
                && primary.isReachable()
                && primary.isReadOnly()
                && (anyReplicaReplicating(primary)
                        || (primary.wasWritableBeforeRestart() && allReplicasReachable(primary)));
    }

    /** A lack of semi-sync replicas must not hide that the primary has to be opened, unless commits wait already. */
    private static boolean isOnlyReadOnly(Facts primary) {
        return shouldBeOpened(primary) && primary.semiSync().waitingCommits() == 0;
    }

    private static List<Rule> reachablePrimaryRules() {
        Set<DiagnosisCode> lowerPriorityCodes = union(CO_PRIMARY_CODES, REPLICA_SIDE_CODES);
        return List.of(
                rule(PRIMARY_CANNOT_WRITE)
                        .precedes(MULTIPLE_WRITABLE_PRIMARIES)
                        .precedes(REPLICAS_OF_PRIMARY_CODES)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> f.isReachable() && f.writes().isUnableToWrite()))
                        .describe(f -> "The primary is reachable, but does not commit writes"
                                + f.writes()
                                        .commitStall()
                                        .map(stall -> ": " + stall.describe())
                                        .orElse("")
                                + f.writes()
                                        .tableLockWait()
                                        .map(wait -> "; " + wait.describeHolders())
                                        .orElse("")),
                rule(NO_WRITABLE_PRIMARY)
                        .precedes(PRIMARY_SINGLE_REPLICA_NOT_REPLICATING, ALL_PRIMARY_REPLICAS_NOT_REPLICATING)
                        .precedes(PRIMARY_CANNOT_WRITE)
                        .precedes(lowerPriorityCodes)
                        .when(primary(Rules::shouldBeOpened))
                        .describe("The primary is read-only"),
                rule(PRIMARY_ROLE_NOT_RESTORED)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> f.isReachable()
                                && !f.isReadOnly()
                                && anyReplicaReplicating(f)
                                && !f.missingPrimarySettings().isEmpty()))
                        .describe(f -> "The primary has restarted and accepts writes, but "
                                + String.join(" and ", f.missingPrimarySettings())
                                + "; run set-writeable to restore these settings, or remove the tag " + PrimaryRole.TAG
                                + " to accept the current ones"),
                rule(PRIMARY_SINGLE_REPLICA_NOT_REPLICATING)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> f.isReachable()
                                && hasOneReplica(f)
                                && allReplicasReachable(f)
                                && noReplicaReplicating(f)))
                        .describe("The primary's only replica does not replicate"),
                rule(PRIMARY_SINGLE_REPLICA_DEAD)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> f.isReachable() && hasOneReplica(f) && noReplicaReachable(f)))
                        .describe("The primary's only replica is unreachable"),
                rule(ALL_PRIMARY_REPLICAS_NOT_REPLICATING)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> f.isReachable()
                                && hasSeveralReplicas(f)
                                && allReplicasReachable(f)
                                && noReplicaReplicating(f)))
                        .describe(f -> "The primary is reachable; none of its replicas ("
                                + f.replicaCounts().count() + ") replicates"),
                rule(ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD)
                        .precedes(lowerPriorityCodes)
                        .when(primary(f -> f.isReachable()
                                && hasSeveralReplicas(f)
                                && onlySomeReplicasReachable(f)
                                && noReplicaReplicating(f)))
                        .describe(f -> "The primary is reachable; " + describeUnreachableReplicas(f)
                                + " unreachable, and no reachable replica is replicating"));
    }

    // ---- co-primaries: if none of these rules matches, those for intermediate sources apply

    private static List<Rule> coPrimaryRules() {
        Set<DiagnosisCode> lowerPriorityCodes = union(INTERMEDIATE_SOURCE_CODES, REPLICA_SIDE_CODES);
        return List.of(
                rule(DEAD_CO_PRIMARY)
                        .precedes(lowerPriorityCodes)
                        .when(outsideGroup(f -> f.isCoPrimary()
                                && !f.isReachable()
                                && hasReplicas(f)
                                && allReplicasReachable(f)
                                && noReplicaReplicating(f)))
                        .describe("A co-primary is unreachable; all its replicas are reachable, and none replicates"),
                rule(DEAD_CO_PRIMARY_AND_SOME_REPLICAS)
                        .precedes(lowerPriorityCodes)
                        .when(outsideGroup(f -> f.isCoPrimary()
                                && !f.isReachable()
                                && onlySomeReplicasReachable(f)
                                && noReplicaReplicating(f)))
                        .describe(f -> "A co-primary is unreachable, " + describeAlsoUnreachable(f)
                                + "; no reachable replica is replicating"),
                rule(UNREACHABLE_CO_PRIMARY)
                        .precedes(lowerPriorityCodes)
                        .when(outsideGroup(f -> f.isCoPrimary()
                                && !f.isReachable()
                                && !f.isPartialSuccess()
                                && anyReplicaReplicating(f)))
                        .describe("A co-primary is unreachable from Quorate; replicas replicate from it"),
                rule(ALL_CO_PRIMARY_REPLICAS_NOT_REPLICATING)
                        .precedes(lowerPriorityCodes)
                        .when(outsideGroup(
                                f -> f.isCoPrimary() && f.isReachable() && hasReplicas(f) && noReplicaReplicating(f)))
                        .describe(f -> "A co-primary is reachable; " + describeNonReplicatingReplicas(f)));
    }

    // ---- intermediate sources

    private static List<Rule> unreachableIntermediateRules() {
        return List.of(
                rule(DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA_FAILING_TO_CONNECT)
                        .precedes(DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(f -> isDeadWithSingleReplica(f)
                                && f.replicaCounts().failingToConnect()
                                        == f.replicaCounts().count()))
                        .describe("An intermediate source is unreachable; its only replica cannot connect to it"),
                rule(DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(Rules::isDeadWithSingleReplica))
                        .describe("An intermediate source is unreachable; its only replica does not replicate"),
                rule(DEAD_INTERMEDIATE_SOURCE)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(f -> !f.isReachable()
                                && hasSeveralReplicas(f)
                                && allReplicasReachable(f)
                                && noReplicaReplicating(f)))
                        .describe("An intermediate source is unreachable; all its replicas are reachable, and"
                                + " none replicates"),
                rule(DEAD_INTERMEDIATE_SOURCE_AND_SOME_REPLICAS)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(
                                f -> !f.isReachable() && onlySomeReplicasReachable(f) && noReplicaReplicating(f)))
                        .describe(f -> "An intermediate source is unreachable, " + describeAlsoUnreachable(f)
                                + "; no reachable replica is replicating"),
                rule(DEAD_INTERMEDIATE_SOURCE_AND_REPLICAS)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(f -> !f.isReachable() && hasReplicas(f) && noReplicaReachable(f)))
                        .describe("An intermediate source and all its replicas are unreachable"),
                rule(UNREACHABLE_INTERMEDIATE_SOURCE_WITH_LAGGING_REPLICAS)
                        .precedes(UNREACHABLE_INTERMEDIATE_SOURCE)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(f -> !f.isReachable() && anyReplicaReplicating(f) && allReplicasLagging(f)))
                        .describe(f -> "An intermediate source is unreachable; " + describeLaggingReplicas(f)),
                rule(UNREACHABLE_INTERMEDIATE_SOURCE)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(f -> (f.isGroupMember() || !f.isPrimary())
                                && !f.isReachable()
                                && !f.isPartialSuccess()
                                && anyReplicaReplicating(f))
                        .describe("An intermediate source is unreachable from Quorate; replicas replicate from it"));
    }

    private static List<Rule> reachableIntermediateRules() {
        return List.of(
                rule(ALL_INTERMEDIATE_SOURCE_REPLICAS_FAILING_TO_CONNECT_OR_DEAD)
                        .precedes(ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(f -> f.isReachable()
                                && hasSeveralReplicas(f)
                                && noReplicaReplicating(f)
                                && f.replicaCounts().failingToConnect() > 0
                                && f.replicaCounts().failingToConnect()
                                        == f.replicaCounts().reachable()))
                        .describe("An intermediate source is reachable; each of its replicas is unreachable"
                                + " or cannot connect to it"),
                rule(ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING)
                        .precedes(REPLICA_SIDE_CODES)
                        .when(intermediate(f -> f.isReachable() && hasReplicas(f) && noReplicaReplicating(f)))
                        .describe(f -> "An intermediate source is reachable; " + describeNonReplicatingReplicas(f)));
    }

    // ---- problems of a server as a replica, and replication groups

    private static List<Rule> replicaSideRules() {
        return List.of(
                rule(BINLOG_SERVER_FAILING_TO_CONNECT_TO_SOURCE)
                        .precedes(
                                FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY,
                                INCOMPLETE_REPLICA,
                                STUCK_REPLICA,
                                REFUSES_CLIENTS)
                        .when(outsideGroup(f -> f.isBinlogServer() && f.isFailingToConnect()))
                        .describe("A binlog server cannot connect to its source"),
                rule(INCOMPLETE_REPLICA)
                        .precedes(REPLICA_AWAITS_SEMI_SYNC, STUCK_REPLICA, REFUSES_CLIENTS, WRITABLE_REPLICA)
                        .when(outsideGroup(f -> f.replicationGap().isPresent()))
                        .describe(f -> "A replica is incomplete: "
                                + f.replicationGap().orElseThrow().describe()),
                rule(REFUSES_CLIENTS)
                        .precedes(WRITABLE_REPLICA)
                        .when(outsideGroup(f -> f.isReachable() && f.writes().isOutOfConnections()))
                        .describe("The server is reachable but has refused clients: too many connections"),
                rule(STUCK_REPLICA)
                        .precedes(REFUSES_CLIENTS)
                        .when(outsideGroup(f -> f.threads().stallEvidence().isPresent()
                                && !(f.threads().isReplicationStoppedManually() && f.isWritableReplica())))
                        .describe(f -> f.threads().isReplicationStoppedManually()
                                ? "A replica makes no progress: a replication thread was stopped"
                                : "A replica makes no progress"
                                        + f.threads()
                                                .storageStall()
                                                .map(stall -> ": " + stall.describe())
                                                .orElse("")),
                rule(REPLICA_AWAITS_SEMI_SYNC)
                        .precedes(STUCK_REPLICA)
                        .when(outsideGroup(f -> f.threads().isApplierBlockedBySemiSync()))
                        .describe(f -> "A replica's applier waits for semi-sync acknowledgements: "
                                + describeSemiSync(f) + "; run disable-semi-sync-master to unblock the applier"),
                rule(FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY)
                        .precedes(INCOMPLETE_REPLICA, REPLICA_AWAITS_SEMI_SYNC, STUCK_REPLICA, REFUSES_CLIENTS)
                        .when(outsideGroup(f -> f.depth() == 1 && f.isFailingToConnect()))
                        .describe("A direct replica cannot connect to the primary"));
    }

    private static List<Rule> groupReplicationRules() {
        return List.of(rule(DEAD_GROUP_MEMBER_WITH_REPLICAS)
                .when(f -> f.isGroupMember() && !f.isReachable() && hasReplicas(f) && noReplicaReplicating(f))
                .describe("A member of a replication group is unreachable; none of its asynchronous"
                        + " replicas replicates"));
    }

    // ---- helpers

    private static Predicate<Facts> outsideGroup(Predicate<Facts> condition) {
        return f -> !f.isGroupMember() && condition.test(f);
    }

    private static Predicate<Facts> primary(Predicate<Facts> condition) {
        return outsideGroup(f -> f.isPrimary() && condition.test(f));
    }

    private static Predicate<Facts> intermediate(Predicate<Facts> condition) {
        return outsideGroup(f -> !f.isPrimary() && condition.test(f));
    }

    private static boolean hasReplicas(Facts f) {
        return f.replicaCounts().count() > 0;
    }

    private static boolean hasOneReplica(Facts f) {
        return f.replicaCounts().count() == 1;
    }

    private static boolean hasSeveralReplicas(Facts f) {
        return f.replicaCounts().count() > 1;
    }

    private static boolean allReplicasReachable(Facts f) {
        return f.replicaCounts().reachable() == f.replicaCounts().count();
    }

    private static boolean noReplicaReachable(Facts f) {
        return f.replicaCounts().reachable() == 0;
    }

    private static boolean onlySomeReplicasReachable(Facts f) {
        return f.replicaCounts().reachable() > 0
                && f.replicaCounts().reachable() < f.replicaCounts().count();
    }

    /** For example {@code one of its replicas is} or {@code 3 of its replicas are}. */
    private static String describeUnreachableReplicas(Facts f) {
        int unreachable = unreachableReplicaCount(f);
        return unreachable == 1 ? "one of its replicas is" : unreachable + " of its replicas are";
    }

    private static String describeAlsoUnreachable(Facts f) {
        int unreachable = unreachableReplicaCount(f);
        return unreachable == 1 ? "as is one of its replicas" : "as are " + unreachable + " of its replicas";
    }

    private static String describeLaggingReplicas(Facts f) {
        return hasOneReplica(f)
                ? "its only replica replicates from it, but lags"
                : "replicas replicate from it, but all lag";
    }

    /**
     * Describes the replicas when none is replicating. Unreachable replicas are described only as unreachable, because
     * the state of their threads is unknown.
     */
    private static String describeNonReplicatingReplicas(Facts f) {
        if (noReplicaReachable(f)) {
            return hasOneReplica(f) ? "its only replica is unreachable" : "all its replicas are unreachable";
        }
        if (hasOneReplica(f)) {
            return "its only replica does not replicate";
        }
        return allReplicasReachable(f)
                ? "none of its replicas replicates"
                : describeUnreachableReplicas(f) + " unreachable, and no reachable replica is replicating";
    }

    private static int unreachableReplicaCount(Facts f) {
        return f.replicaCounts().count() - f.replicaCounts().reachable();
    }

    private static boolean noReplicaReplicating(Facts f) {
        return f.replicaCounts().replicating() == 0;
    }

    private static boolean anyReplicaReplicating(Facts f) {
        return f.replicaCounts().replicating() > 0;
    }

    /** Whether all replicas lag, and at least one has no configured delay. */
    private static boolean allReplicasLagging(Facts f) {
        return f.replicaCounts().lagging() == f.replicaCounts().count()
                && f.replicaCounts().delayed() < f.replicaCounts().count();
    }

    /**
     * Whether a failed probe is reported. If the probe failed only after it had read the server's variables, the
     * failure is reported only when a replica also cannot connect to the server.
     */
    private static boolean shouldReportFailedProbe(Facts f) {
        return !f.isPartialSuccess() || f.replicaCounts().failingToConnect() > 0;
    }

    private static boolean isDeadWithSingleReplica(Facts f) {
        return !f.isReachable() && hasOneReplica(f) && allReplicasReachable(f) && noReplicaReplicating(f);
    }

    private static boolean hasTooManySemiSyncReplicas(Facts f) {
        return f.settings().enforcesExactSemiSync()
                && f.semiSync().sourceEnabled()
                && f.semiSync().sourceActive()
                && f.semiSync().waitForReplicas() > 0
                && f.semiSync().sourceClients() > f.semiSync().waitForReplicas();
    }

    private static String describeSemiSync(Facts f) {
        int waitingCommits = f.semiSync().waitingCommits();
        return Plurals.of(f.semiSync().sourceClients(), "semi-synchronous replica") + ", "
                + Plurals.of(f.semiSync().waitForReplicas(), "acknowledgement") + " required"
                + (waitingCommits > 0
                        ? ", " + waitingCommits + (waitingCommits == 1 ? " commit waits" : " commits wait")
                        : "");
    }

    private static Set<DiagnosisCode> union(Set<DiagnosisCode> a, Set<DiagnosisCode> b) {
        Set<DiagnosisCode> union = EnumSet.copyOf(a);
        union.addAll(b);
        return union;
    }

    private static Set<DiagnosisCode> union(Set<DiagnosisCode> a, Set<DiagnosisCode> b, Set<DiagnosisCode> c) {
        return union(union(a, b), c);
    }
}
