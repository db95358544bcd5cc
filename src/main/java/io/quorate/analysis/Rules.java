package io.quorate.analysis;

import static io.quorate.analysis.DiagnosisCode.*;
import static io.quorate.analysis.DiagnosisCode.MULTIPLE_WRITABLE_PRIMARIES;
import static io.quorate.analysis.DiagnosisCode.PRIMARY_IDENTITY_CHANGED;
import static io.quorate.analysis.DiagnosisCode.PRIMARY_ROLE_NOT_RESTORED;
import static io.quorate.analysis.DiagnosisCode.REPLICA_AWAITS_SEMI_SYNC;
import static io.quorate.analysis.DiagnosisCode.WRITABLE_REPLICA;
import static io.quorate.analysis.Rule.rule;

import io.quorate.model.Plurals;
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

    private static final Set<DiagnosisCode> SEMI_SYNC = EnumSet.of(
            LOCKED_SEMI_SYNC_PRIMARY, LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS, PRIMARY_WITH_TOO_MANY_SEMI_SYNC_REPLICAS);

    private static final Set<DiagnosisCode> REACHABLE_PRIMARY =
            EnumSet.range(NO_WRITABLE_PRIMARY, ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD);

    private static final Set<DiagnosisCode> REPLICAS_OF_PRIMARY =
            EnumSet.range(PRIMARY_SINGLE_REPLICA_NOT_REPLICATING, ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD);

    private static final Set<DiagnosisCode> CO_PRIMARY =
            EnumSet.range(DEAD_CO_PRIMARY, ALL_CO_PRIMARY_REPLICAS_NOT_REPLICATING);

    private static final Set<DiagnosisCode> INTERMEDIATE = EnumSet.range(
            DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA_FAILING_TO_CONNECT,
            ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING);

    /**
     * Codes for problems of a server as a replica. If the server also has a problem as a source, that code takes
     * precedence.
     */
    private static final Set<DiagnosisCode> OWN_CHANNEL = EnumSet.of(
            BINLOG_SERVER_FAILING_TO_CONNECT_TO_SOURCE,
            FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY,
            INCOMPLETE_REPLICA,
            REPLICA_AWAITS_SEMI_SYNC,
            STUCK_REPLICA);

    static final RuleTable TABLE = RuleTable.of(all());

    private Rules() {}

    static List<Rule> all() {
        return Stream.of(
                        tooManyConnections(),
                        roles(),
                        deadPrimary(),
                        unreachablePrimary(),
                        semiSync(),
                        reachablePrimary(),
                        coPrimary(),
                        unreachableIntermediate(),
                        reachableIntermediate(),
                        ownChannel(),
                        group())
                .flatMap(List::stream)
                .toList();
    }

    // ---- too many connections: comes first, because it explains failed probes and disconnected replicas

    private static List<Rule> tooManyConnections() {
        return List.of(rule(TOO_MANY_CONNECTIONS)
                .before(EnumSet.complementOf(EnumSet.of(TOO_MANY_CONNECTIONS)))
                .when(f -> !f.isValid() && f.isOutOfConnections())
                .describe("The server is running but refuses connections: too many connections"));
    }

    // ---- a server whose state does not fit its role

    private static List<Rule> roles() {
        Set<DiagnosisCode> replicationCodes = union(union(REPLICAS_OF_PRIMARY, CO_PRIMARY), INTERMEDIATE, OWN_CHANNEL);
        return List.of(
                rule(PRIMARY_IDENTITY_CHANGED)
                        .before(MULTIPLE_WRITABLE_PRIMARIES)
                        .before(SEMI_SYNC)
                        .when(primary(Facts::hasChangedIdentity))
                        .describe(
                                "The server at the primary's address lacks history that its replicas received from it; restore its"
                                        + " data, or replace it with force-master-failover"),
                rule(MULTIPLE_WRITABLE_PRIMARIES)
                        .before(replicationCodes)
                        .before(PRIMARY_ROLE_NOT_RESTORED)
                        .when(Rules::isReportedAsOneOfSeveralWriters)
                        .describe(f -> "The cluster has other writable primaries: " + f.otherWriters()
                                + "; set all but one read-only"),
                rule(WRITABLE_REPLICA)
                        .when(Facts::isWritableReplica)
                        .describe("A replica accepts writes: read_only is off"));
    }

    /**
     * Whether {@code MultipleWriteableMasters} applies. Not reported for a server that is out of connections, because
     * the code would hide that failure, for which a recovery exists.
     */
    private static boolean isReportedAsOneOfSeveralWriters(Facts f) {
        return f.isOneOfSeveralWriters() && !f.isOutOfConnections();
    }

    // ---- unreachable primaries

    private static List<Rule> deadPrimary() {
        Set<DiagnosisCode> others = union(SEMI_SYNC, CO_PRIMARY, OWN_CHANNEL);
        return List.of(
                rule(DEAD_PRIMARY_WITHOUT_REPLICAS)
                        .before(others)
                        .when(primary(f -> !f.isValid() && f.replicas().count() == 0))
                        .describe("The primary is unreachable; it has no replicas"),
                rule(DEAD_PRIMARY)
                        .before(others)
                        .when(primary(
                                f -> !f.isValid() && hasReplicas(f) && allReplicasReachable(f) && noneReplicates(f)))
                        .describe(f -> hasOneReplica(f)
                                ? "The primary is unreachable; its only replica is reachable but" + " not replicating"
                                : "The primary is unreachable; all its replicas ("
                                        + f.replicas().count() + ") are reachable, and none replicates"),
                rule(DEAD_PRIMARY_AND_REPLICAS)
                        .before(others)
                        .when(primary(f -> !f.isValid() && hasReplicas(f) && noReplicaReachable(f)))
                        .describe(f -> hasOneReplica(f)
                                ? "The primary and its only replica are unreachable"
                                : "The primary and all its replicas ("
                                        + f.replicas().count() + ") are unreachable"),
                rule(DEAD_PRIMARY_AND_SOME_REPLICAS)
                        .before(others)
                        .when(primary(f -> !f.isValid() && someReplicasReachable(f) && noneReplicates(f)))
                        .describe(f -> "The primary is unreachable, " + describeAlsoUnreachable(f)
                                + "; no reachable replica is replicating"));
    }

    private static List<Rule> unreachablePrimary() {
        Set<DiagnosisCode> others = union(SEMI_SYNC, CO_PRIMARY, OWN_CHANNEL);
        return List.of(
                rule(UNREACHABLE_PRIMARY_WITH_LAGGING_REPLICAS)
                        .before(UNREACHABLE_PRIMARY)
                        .before(others)
                        .when(primary(f -> !f.isValid() && someReplicate(f) && allLag(f)))
                        .describe(f -> "The primary is unreachable; " + describeLaggingReplicas(f)),
                rule(UNREACHABLE_PRIMARY)
                        .before(others)
                        .when(primary(f -> !f.isValid() && someReplicate(f) && isWorthReporting(f)))
                        .describe(f -> hasOneReplica(f)
                                ? "The primary is unreachable from Quorate; its only replica replicates"
                                : "The primary is unreachable from Quorate; "
                                        + (f.replicas().replicating() == 1
                                                ? "one"
                                                : f.replicas().replicating()) + " of its replicas ("
                                        + f.replicas().count()
                                        + (f.replicas().replicating() == 1 ? ") replicates" : ") replicate")));
    }

    // ---- semi-sync, and reachable primaries

    private static List<Rule> semiSync() {
        Set<DiagnosisCode> others = union(REACHABLE_PRIMARY, CO_PRIMARY, OWN_CHANNEL);
        return List.of(
                rule(LOCKED_SEMI_SYNC_PRIMARY)
                        .before(others)
                        .when(primary(Facts::isBinlogFrozen))
                        .describe(f -> "The primary's writes are locked: " + describeSemiSync(f)
                                + ", and its binary log does not advance"),
                rule(LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS)
                        .before(others)
                        .when(primary(
                                f -> !f.isBinlogFrozen() && (f.isShortOfSemiSyncReplicas() || f.areCommitsBlocked())))
                        .describe(f -> "The primary's writes may be locked: " + describeSemiSync(f)),
                rule(PRIMARY_WITH_TOO_MANY_SEMI_SYNC_REPLICAS)
                        .before(others)
                        .when(primary(Rules::hasTooManySemiSyncReplicas))
                        .describe(f -> "More semi-sync replicas than required: " + describeSemiSync(f)));
    }

    private static List<Rule> reachablePrimary() {
        Set<DiagnosisCode> others = union(CO_PRIMARY, OWN_CHANNEL);
        return List.of(
                rule(PRIMARY_CANNOT_WRITE)
                        .before(MULTIPLE_WRITABLE_PRIMARIES)
                        .before(REPLICAS_OF_PRIMARY)
                        .before(others)
                        .when(primary(f -> f.isValid() && f.isUnableToWrite()))
                        .describe("The primary is reachable, but does not commit writes"),
                rule(NO_WRITABLE_PRIMARY)
                        .before(PRIMARY_CANNOT_WRITE)
                        .before(others)
                        .when(primary(f -> f.settings().recoversNonWritable()
                                && f.isValid()
                                && f.isReadOnly()
                                && someReplicate(f)))
                        .describe("The primary is read-only"),
                rule(PRIMARY_ROLE_NOT_RESTORED)
                        .before(others)
                        .when(primary(f -> f.isValid()
                                && !f.isReadOnly()
                                && someReplicate(f)
                                && !f.missingPrimarySettings().isEmpty()))
                        .describe(f -> "The primary has restarted and accepts writes, but "
                                + String.join(" and ", f.missingPrimarySettings())
                                + "; run set-writeable to restore these settings, or remove the tag " + PrimaryRole.TAG
                                + " to accept the current ones"),
                rule(PRIMARY_SINGLE_REPLICA_NOT_REPLICATING)
                        .before(others)
                        .when(primary(
                                f -> f.isValid() && hasOneReplica(f) && allReplicasReachable(f) && noneReplicates(f)))
                        .describe("The primary's only replica does not replicate"),
                rule(PRIMARY_SINGLE_REPLICA_DEAD)
                        .before(others)
                        .when(primary(f -> f.isValid() && hasOneReplica(f) && noReplicaReachable(f)))
                        .describe("The primary's only replica is unreachable"),
                rule(ALL_PRIMARY_REPLICAS_NOT_REPLICATING)
                        .before(others)
                        .when(primary(f ->
                                f.isValid() && hasSeveralReplicas(f) && allReplicasReachable(f) && noneReplicates(f)))
                        .describe(f -> "The primary is reachable; none of its replicas ("
                                + f.replicas().count() + ") replicates"),
                rule(ALL_PRIMARY_REPLICAS_NOT_REPLICATING_OR_DEAD)
                        .before(others)
                        .when(primary(f ->
                                f.isValid() && hasSeveralReplicas(f) && someReplicasReachable(f) && noneReplicates(f)))
                        .describe(f -> "The primary is reachable; " + describeUnreachableReplicas(f)
                                + " unreachable, and no reachable replica is replicating"));
    }

    // ---- co-primaries: if none of these rules matches, those for intermediate sources apply

    private static List<Rule> coPrimary() {
        Set<DiagnosisCode> others = union(INTERMEDIATE, OWN_CHANNEL);
        return List.of(
                rule(DEAD_CO_PRIMARY)
                        .before(others)
                        .when(outsideGroup(f -> f.isCoPrimary()
                                && !f.isValid()
                                && hasReplicas(f)
                                && allReplicasReachable(f)
                                && noneReplicates(f)))
                        .describe("A co-primary is unreachable; all its replicas are reachable, and none replicates"),
                rule(DEAD_CO_PRIMARY_AND_SOME_REPLICAS)
                        .before(others)
                        .when(outsideGroup(
                                f -> f.isCoPrimary() && !f.isValid() && someReplicasReachable(f) && noneReplicates(f)))
                        .describe(f -> "A co-primary is unreachable, " + describeAlsoUnreachable(f)
                                + "; no reachable replica is replicating"),
                rule(UNREACHABLE_CO_PRIMARY)
                        .before(others)
                        .when(outsideGroup(
                                f -> f.isCoPrimary() && !f.isValid() && !f.isPartialSuccess() && someReplicate(f)))
                        .describe("A co-primary is unreachable from Quorate; replicas replicate from it"),
                rule(ALL_CO_PRIMARY_REPLICAS_NOT_REPLICATING)
                        .before(others)
                        .when(outsideGroup(f -> f.isCoPrimary() && f.isValid() && hasReplicas(f) && noneReplicates(f)))
                        .describe(f -> "A co-primary is reachable; " + describeIdleReplicas(f)));
    }

    // ---- intermediate sources

    private static List<Rule> unreachableIntermediate() {
        return List.of(
                rule(DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA_FAILING_TO_CONNECT)
                        .before(DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA)
                        .before(OWN_CHANNEL)
                        .when(intermediate(f -> isDeadWithSingleReplica(f)
                                && f.replicas().failingToConnect()
                                        == f.replicas().count()))
                        .describe("An intermediate source is unreachable; its only replica cannot connect to it"),
                rule(DEAD_INTERMEDIATE_SOURCE_WITH_SINGLE_REPLICA)
                        .before(OWN_CHANNEL)
                        .when(intermediate(Rules::isDeadWithSingleReplica))
                        .describe("An intermediate source is unreachable; its only replica does not replicate"),
                rule(DEAD_INTERMEDIATE_SOURCE)
                        .before(OWN_CHANNEL)
                        .when(intermediate(f ->
                                !f.isValid() && hasSeveralReplicas(f) && allReplicasReachable(f) && noneReplicates(f)))
                        .describe("An intermediate source is unreachable; all its replicas are reachable, and"
                                + " none replicates"),
                rule(DEAD_INTERMEDIATE_SOURCE_AND_SOME_REPLICAS)
                        .before(OWN_CHANNEL)
                        .when(intermediate(f -> !f.isValid() && someReplicasReachable(f) && noneReplicates(f)))
                        .describe(f -> "An intermediate source is unreachable, " + describeAlsoUnreachable(f)
                                + "; no reachable replica is replicating"),
                rule(DEAD_INTERMEDIATE_SOURCE_AND_REPLICAS)
                        .before(OWN_CHANNEL)
                        .when(intermediate(f -> !f.isValid() && hasReplicas(f) && noReplicaReachable(f)))
                        .describe("An intermediate source and all its replicas are unreachable"),
                rule(UNREACHABLE_INTERMEDIATE_SOURCE_WITH_LAGGING_REPLICAS)
                        .before(UNREACHABLE_INTERMEDIATE_SOURCE)
                        .before(OWN_CHANNEL)
                        .when(intermediate(f -> !f.isValid() && someReplicate(f) && allLag(f)))
                        .describe(f -> "An intermediate source is unreachable; " + describeLaggingReplicas(f)),
                rule(UNREACHABLE_INTERMEDIATE_SOURCE)
                        .before(OWN_CHANNEL)
                        .when(f -> (f.isGroupMember() || !f.isPrimary())
                                && !f.isValid()
                                && !f.isPartialSuccess()
                                && someReplicate(f))
                        .describe("An intermediate source is unreachable from Quorate; replicas replicate from it"));
    }

    private static List<Rule> reachableIntermediate() {
        return List.of(
                rule(ALL_INTERMEDIATE_SOURCE_REPLICAS_FAILING_TO_CONNECT_OR_DEAD)
                        .before(ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING)
                        .before(OWN_CHANNEL)
                        .when(intermediate(f -> f.isValid()
                                && hasSeveralReplicas(f)
                                && noneReplicates(f)
                                && f.replicas().failingToConnect() > 0
                                && f.replicas().failingToConnect()
                                        == f.replicas().valid()))
                        .describe("An intermediate source is reachable; each of its replicas is unreachable"
                                + " or cannot connect to it"),
                rule(ALL_INTERMEDIATE_SOURCE_REPLICAS_NOT_REPLICATING)
                        .before(OWN_CHANNEL)
                        .when(intermediate(f -> f.isValid() && hasReplicas(f) && noneReplicates(f)))
                        .describe(f -> "An intermediate source is reachable; " + describeIdleReplicas(f)));
    }

    // ---- problems of a server as a replica, and replication groups

    private static List<Rule> ownChannel() {
        return List.of(
                rule(BINLOG_SERVER_FAILING_TO_CONNECT_TO_SOURCE)
                        .before(
                                FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY,
                                INCOMPLETE_REPLICA,
                                STUCK_REPLICA,
                                REFUSES_CLIENTS)
                        .when(outsideGroup(f -> f.isBinlogServer() && f.isFailingToConnect()))
                        .describe("A binlog server cannot connect to its source"),
                rule(INCOMPLETE_REPLICA)
                        .before(REPLICA_AWAITS_SEMI_SYNC, STUCK_REPLICA, REFUSES_CLIENTS, WRITABLE_REPLICA)
                        .when(outsideGroup(f -> f.gap().isPresent()))
                        .describe(f -> "A replica is incomplete: "
                                + f.gap().orElseThrow().describe()),
                rule(REFUSES_CLIENTS)
                        .before(WRITABLE_REPLICA)
                        .when(outsideGroup(f -> f.isValid() && f.isOutOfConnections()))
                        .describe("The server is reachable but has refused clients: too many connections"),
                rule(STUCK_REPLICA)
                        .before(REFUSES_CLIENTS)
                        .when(outsideGroup(f -> f.stall().isPresent() && !(f.isPaused() && f.isWritableReplica())))
                        .describe(f -> f.isPaused()
                                ? "A replica makes no progress: a replication thread was stopped"
                                : "A replica makes no progress"),
                rule(REPLICA_AWAITS_SEMI_SYNC)
                        .before(STUCK_REPLICA)
                        .when(outsideGroup(Facts::awaitsSemiSyncAsReplica))
                        .describe(f -> "A replica's applier waits for semi-sync acknowledgements: "
                                + describeSemiSync(f) + "; run disable-semi-sync-master to unblock the applier"),
                rule(FIRST_TIER_REPLICA_FAILING_TO_CONNECT_TO_PRIMARY)
                        .before(INCOMPLETE_REPLICA, REPLICA_AWAITS_SEMI_SYNC, STUCK_REPLICA, REFUSES_CLIENTS)
                        .when(outsideGroup(f -> f.depth() == 1 && f.isFailingToConnect()))
                        .describe("A replica of the primary cannot connect to it"));
    }

    private static List<Rule> group() {
        return List.of(rule(DEAD_GROUP_MEMBER_WITH_REPLICAS)
                .when(f -> f.isGroupMember() && !f.isValid() && hasReplicas(f) && noneReplicates(f))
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
        return f.replicas().count() > 0;
    }

    private static boolean hasOneReplica(Facts f) {
        return f.replicas().count() == 1;
    }

    private static boolean hasSeveralReplicas(Facts f) {
        return f.replicas().count() > 1;
    }

    private static boolean allReplicasReachable(Facts f) {
        return f.replicas().valid() == f.replicas().count();
    }

    private static boolean noReplicaReachable(Facts f) {
        return f.replicas().valid() == 0;
    }

    private static boolean someReplicasReachable(Facts f) {
        return f.replicas().valid() > 0 && f.replicas().valid() < f.replicas().count();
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
     * Describes the replicas when none is replicating. Unreachable replicas are described only as unreachable, because the
     * state of their threads is unknown.
     */
    private static String describeIdleReplicas(Facts f) {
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
        return f.replicas().count() - f.replicas().valid();
    }

    private static boolean noneReplicates(Facts f) {
        return f.replicas().replicating() == 0;
    }

    private static boolean someReplicate(Facts f) {
        return f.replicas().replicating() > 0;
    }

    /** Whether all replicas lag, and at least one has no configured delay. */
    private static boolean allLag(Facts f) {
        return f.replicas().lagging() == f.replicas().count()
                && f.replicas().delayed() < f.replicas().count();
    }

    /**
     * Whether a failed probe is reported. If the probe failed only after it had read the server's variables, the
     * failure is reported only when a replica also cannot connect to the server.
     */
    private static boolean isWorthReporting(Facts f) {
        return !f.isPartialSuccess() || f.replicas().failingToConnect() > 0;
    }

    private static boolean isDeadWithSingleReplica(Facts f) {
        return !f.isValid() && hasOneReplica(f) && allReplicasReachable(f) && noneReplicates(f);
    }

    private static boolean hasTooManySemiSyncReplicas(Facts f) {
        return f.settings().enforcesExactSemiSync()
                && f.semiSync().sourceEnabled()
                && f.semiSync().sourceActive()
                && f.semiSync().waitForReplicas() > 0
                && f.semiSync().sourceClients() > f.semiSync().waitForReplicas();
    }

    private static String describeSemiSync(Facts f) {
        int waiting = f.semiSync().waitingCommits();
        return Plurals.of(f.semiSync().sourceClients(), "semi-synchronous replica") + ", "
                + Plurals.of(f.semiSync().waitForReplicas(), "acknowledgement") + " required"
                + (waiting > 0 ? ", " + waiting + (waiting == 1 ? " commit waits" : " commits wait") : "");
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
