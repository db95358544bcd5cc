package io.quorate.control.act.jobs.rejoin;

import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.model.DataErrors;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The servers of a cluster that a recovery has left behind, and its replicas that are stopped or whose data differs from the primary's. */
final class StrayServers {

    /** With {@code gtid_strict_mode}, a MariaDB replica stops with this error after a write of its own. */
    private static final int GTID_OUT_OF_ORDER = 1950;

    private final FleetView view;
    private final ClusterView cluster;
    private final Instant now;
    private final Map<InstanceKey, LeftBehindServers.Server> leftBehind = new TreeMap<>();

    StrayServers(FleetView view, ClusterView cluster, Instant now) {
        this.view = view;
        this.cluster = cluster;
        this.now = now;
        LeftBehindServers.of(view, view.state().serverStatuses(), cluster, now)
                .forEach(server -> leftBehind.put(server.member().key(), server));
    }

    Optional<Member> primary() {
        return cluster.topology().primary();
    }

    /** Whether the primary's data is the cluster's. Otherwise the other servers may have the only copy. */
    Verdict checkPrimary() {
        Member primary = primary().orElse(null);
        if (primary == null || !primary.isLastCheckValid()) {
            return Verdict.unknown("the primary is unreachable; bring it back, or fail over first");
        }
        if (isLeftBehind(primary.key()) || primary.instance().orElseThrow().isReadOnly()) {
            return Verdict.refused(primary.key() + " is read-only; give the cluster a writable primary first");
        }
        List<DiagnosisCode> codes =
                cluster.diagnoses().stream().map(Diagnosis::code).toList();
        return Verdict.refusedIf(
                        codes.contains(DiagnosisCode.MULTIPLE_WRITABLE_PRIMARIES),
                        "several primaries are writable; set all but one read-only first")
                .and(() -> Verdict.refusedIf(
                        codes.contains(DiagnosisCode.PRIMARY_IDENTITY_CHANGED),
                        primary.key() + " lacks transactions that its replicas received from it; fail over to keep"
                                + " them, or rebuild those replicas one by one"));
    }

    /**
     * Whether the primary's data may replace the server's. A server from elsewhere can take over the address of a primary that
     * has no replica to give it away.
     */
    Verdict checkSharedHistory(InstanceKey server) {
        InstanceKey primary = primary().orElseThrow().key();
        Optional<GtidSet> held = cluster.topology().instance(primary).flatMap(Instance::executedGtids);
        GtidSet own = cluster.member(server)
                .or(() -> view.member(server))
                .flatMap(Member::instance)
                .flatMap(Instance::executedGtids)
                .orElse(null);
        if (own == null) {
            return Verdict.unknown(server + " reports no GTIDs, so nothing shows that " + primary + " has its data");
        }
        return Verdict.refusedIf(
                !own.isEmpty() && held.filter(own::overlaps).isEmpty(),
                primary + " has none of the transactions of " + server
                        + ", which may be the only copy of the cluster's data");
    }

    /** What to do if {@link #checkSharedHistory} objects. */
    static String remedyForUnsharedHistory(InstanceKey server) {
        return "check that the primary is the right server; if it is, rebuild " + server + " by itself";
    }

    /** The servers to examine first: the primary's replicas, and the top server of each topology that is left behind. */
    List<Member> tops() {
        Stream<Member> outside = leftBehind.values().stream()
                .map(LeftBehindServers.Server::member)
                .filter(server ->
                        server.depth() == 0 && cluster.member(server.key()).isEmpty());
        return Stream.concat(primary().stream().flatMap(primary -> replicasOf(primary).stream()), outside)
                .sorted(Comparator.comparing(this::hasIssuerBelow))
                .toList();
    }

    List<Member> replicasOf(Member source) {
        return topologyOf(source).replicasOf(source.key()).stream()
                .filter(replica -> replica.depth() > source.depth())
                .sorted(Comparator.comparing(this::hasIssuerBelow))
                .toList();
    }

    /**
     * Whether the server, or one below it, has written errant transactions. It comes last: once it is erased, their GTIDs are
     * retired, and the other servers that have them could no longer be rewound.
     */
    private boolean hasIssuerBelow(Member top) {
        Optional<GtidSet> ofPrimary = primary().flatMap(Member::instance).flatMap(Instance::executedGtids);
        return Stream.concat(Stream.of(top), topologyOf(top).serversBelow(top.key()).stream())
                .flatMap(member -> member.instance().stream())
                .anyMatch(server -> server.executedGtids()
                        .map(all -> UnreplicatedTransactions.writtenBy(all, server.serverUuid(), server.serverId()))
                        .flatMap(own -> ofPrimary.map(held -> UnreplicatedTransactions.of(own, held)))
                        .filter(errant -> !errant.isEmpty())
                        .isPresent());
    }

    boolean isLeftBehind(InstanceKey server) {
        return leftBehind.containsKey(server);
    }

    /** A sound replica without a status of its own returns together with its source. */
    boolean needsRejoin(Member server) {
        LeftBehindServers.Server left = leftBehind.get(server.key());
        return (left != null && (left.status().isPresent() || !server.isReplicating()))
                || hasWrongData(server)
                || hasErrantTransactions(server)
                || server.record().has(PendingCopy.class);
    }

    /** Whether only a copy can give the server the primary's data. */
    boolean hasWrongData(Member server) {
        return server.record().has(DataError.class)
                || server.instance().flatMap(DataErrors::reportedBy).isPresent()
                || ReplicationGaps.of(server, topologyOf(server))
                        .filter(gap -> gap.isPermanent() || !isLeftBehind(server.key()))
                        .isPresent()
                || server.record()
                        .get(PendingCopy.class)
                        .filter(copy -> !copy.isRewind())
                        .isPresent();
    }

    /** Whether a thread of the replica was stopped without an error. */
    boolean isStopped(Member server) {
        return server.isLastCheckValid()
                && server.channel()
                        .filter(channel -> (channel.ioThread() == ThreadState.STOPPED
                                        || channel.sqlThread() == ThreadState.STOPPED)
                                && !channel.ioError().isPresent()
                                && !channel.sqlError().isPresent())
                        .isPresent();
    }

    private boolean hasErrantTransactions(Member server) {
        return server.instance().filter(found -> found.gtid().hasErrant()).isPresent()
                || server.channel()
                        .filter(channel -> channel.sqlError().number() == GTID_OUT_OF_ORDER)
                        .isPresent();
    }

    /** Whether the job may change the server at all. */
    Verdict checkAvailable(Member server) {
        InstanceKey key = server.key();
        if (!server.isLastCheckValid()) {
            return Verdict.unknown(key + " is unreachable; start it, or forget it if it is retired");
        }
        LeftBehindServers.Server left = leftBehind.get(key);
        boolean isReplaced = left != null && left.isReplaced();
        boolean isDowntimed = server.annotations()
                .ownDowntimeAt(now)
                .filter(downtime -> !downtime.isLostInRecovery())
                .isPresent();
        return Verdict.refusedIf(isCopyUnderWay(server), "a copy or a rewind of " + key + " is under way")
                .and(() -> Verdict.refusedIf(
                        isReplaced,
                        "another server now answers at " + key + "; rebuild it if it is meant for this cluster"))
                .and(() -> Verdict.refusedIf(isDowntimed, key + " is downtimed; end its downtime"))
                .and(() -> Verdict.refusedIf(
                        server.annotations().isInMaintenanceAt(now),
                        key + " is in maintenance, or an operation is changing it; wait until that has ended"))
                .and(() -> Verdict.refusedIf(
                        server.isCoPrimary()
                                || server.instance().flatMap(Instance::group).isPresent(),
                        key + " is a co-primary or a member of a replication group"));
    }

    static boolean isCopyUnderWay(Member server) {
        return server.record()
                .get(PendingCopy.class)
                .filter(copy -> copy.phase() != PendingCopy.Phase.FAILED)
                .isPresent();
    }

    private Topology topologyOf(Member server) {
        return cluster.member(server.key()).isPresent()
                ? cluster.topology()
                : view.clusterOf(server.key()).orElse(cluster).topology();
    }
}
