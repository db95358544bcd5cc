package io.quorate.model;

import io.quorate.model.ReplicationGap.Kind;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.GtidSource;
import io.quorate.model.gtid.MariaDbGtid;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Detects a {@link ReplicationGap} and tells it apart from ordinary lag. Servers are probed at different times, so a
 * replica that lacks only the newest transactions of an ancestor is never considered to have a gap. All methods are
 * pure.
 */
public final class ReplicationGaps {

    private ReplicationGaps() {}

    /** Returns the gap that the latest probes show, or else the gap that the replica's tag records. */
    public static Optional<ReplicationGap> of(Member replica, Topology topology) {
        return moreSevere(observedGapOf(replica, topology), taggedGap(replica));
    }

    /**
     * Returns the gap that the latest probes show. A replica also has a gap if an ancestor has skipped transactions and
     * the replica lacks them too.
     */
    public static Optional<ReplicationGap> observedGapOf(Member replica, Topology topology) {
        if (!replica.isLastCheckValid() || replica.observation().upstream().isEmpty()) {
            return Optional.empty();
        }
        List<Member> upstream = ancestorsOf(replica, topology);
        if (!upstream.isEmpty() && takesUnloggedWrites(upstream.get(upstream.size() - 1))) {
            return Optional.of(new ReplicationGap(Kind.UNLOGGED, MariaDbGtidSet.empty()));
        }
        Optional<ReplicationGap> gap = relativeToSource(replica, upstream);
        for (int i = 0; i < upstream.size() - 1 && gap.isEmpty(); i++) {
            gap = relativeToSource(upstream.get(i), ancestorsOf(upstream.get(i), topology))
                    .filter(ancestorGap -> ancestorGap.isPermanent() && lacks(replica, ancestorGap.missing()))
                    .map(ancestorGap -> new ReplicationGap(Kind.SKIPPED, ancestorGap.missing()));
        }
        return gap;
    }

    /** Whether the server is a writable primary that has no binary log, so that its writes reach no replica. */
    public static boolean takesUnloggedWrites(Member server) {
        return server.isLastCheckValid()
                && server.instance()
                        .filter(found -> !found.isReplica()
                                && !found.isReadOnly()
                                && !found.binaryLog().isEnabled())
                        .isPresent();
    }

    /**
     * Returns the gap that a MariaDB replica has relative to the GTID set of any other server. MySQL needs no such
     * check, because its GTID sets never include a skipped transaction.
     */
    public static Optional<ReplicationGap> relativeTo(Member replica, GtidSet other, Topology topology) {
        return replica.instance().flatMap(server -> ofMariaDb(server, other, ancestorsOf(replica, topology)));
    }

    /** The transactions of {@code other} that a MariaDB server lacks and would discard because of their server ID. */
    public static Optional<ReplicationGap> ofOwnServerId(Instance server, GtidSet other) {
        if (!(other instanceof MariaDbGtidSet otherSet)
                || !(server.executedGtids().orElse(null) instanceof MariaDbGtidSet executed)) {
            return Optional.empty();
        }
        MariaDbGtidSet loggedGtids = binlogState(server).orElse(executed);
        List<MariaDbGtid> missing = otherSet.lastGtids().stream()
                .filter(gtid -> gtid.server() == server.serverId())
                .filter(gtid -> isBehind(loggedGtids, gtid)
                        || lacksFirstOwnTransactions(server, gtid)
                        || executed.last(gtid.domain())
                                .map(position -> position.sequence() < gtid.sequence())
                                .orElseGet(server::usesMariaDbGtid))
                .toList();
        return gap(Kind.OWN_SERVER_ID, MariaDbGtidSet.of(missing));
    }

    /**
     * Whether the server has logged none of its own transactions in the domain, although its binary log reaches back to before
     * this one. A binary log that began later shows nothing, because it may belong to a restored backup.
     */
    private static boolean lacksFirstOwnTransactions(Instance server, MariaDbGtid own) {
        return binlogState(server)
                .filter(logged -> logged.lastOf(own.domain(), own.server()).isEmpty())
                .filter(logged -> logged.lastGtids().stream()
                        .anyMatch(earlier -> earlier.domain() == own.domain() && earlier.sequence() < own.sequence()))
                .isPresent();
    }

    /** {@code gtid_binlog_state}; unlike the position, it does not advance when events are skipped. */
    static Optional<MariaDbGtidSet> binlogState(Instance server) {
        return server.gtid()
                .binlogState()
                .filter(MariaDbGtidSet.class::isInstance)
                .map(MariaDbGtidSet.class::cast);
    }

    private static Optional<ReplicationGap> taggedGap(Member replica) {
        return IncompleteData.recordedGap(replica)
                .filter(gap -> replica.instance().filter(gap::isFilledOn).isEmpty())
                .or(() -> RelaxedSyncing.of(replica)
                        .filter(relaxed -> relaxed.isInterruptedByRestart(replica.observation()))
                        .map(relaxed -> ReplicationGap.unsynced()));
    }

    private static Optional<ReplicationGap> moreSevere(
            Optional<ReplicationGap> observedGap, Optional<ReplicationGap> taggedGap) {
        return taggedGap.isEmpty()
                        || observedGap.filter(ReplicationGap::isPermanent).isPresent()
                ? observedGap
                : taggedGap;
    }

    private static boolean lacks(Member server, GtidSet transactions) {
        return server.instance()
                .flatMap(Instance::executedGtids)
                .filter(executed -> !executed.contains(transactions))
                .isPresent();
    }

    /** Returns the replica's ancestors, starting with its source. In a ring the list ends with the replica itself. */
    private static List<Member> ancestorsOf(Member replica, Topology topology) {
        List<Member> ancestors = new ArrayList<>();
        Set<InstanceKey> visited = new HashSet<>();
        Optional<Member> nextAncestor = topology.sourceOf(replica.key());
        while (nextAncestor.isPresent() && visited.add(nextAncestor.get().key())) {
            ancestors.add(nextAncestor.get());
            nextAncestor = topology.sourceOf(nextAncestor.get().key());
        }
        return ancestors;
    }

    private static boolean isInRing(InstanceKey replica, List<Member> upstream) {
        for (Member ancestor : upstream) {
            if (ancestor.key().equals(replica)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isProbedAfter(Member replica, Member source) {
        Observation sourceObservation = source.observation();
        return replica.observation()
                .lastSeen()
                .flatMap(replicaProbeStart -> sourceObservation
                        .lastSeen()
                        .map(sourceProbeStart ->
                                replicaProbeStart.isAfter(sourceProbeStart.plus(sourceObservation.latency()))))
                .orElse(false);
    }

    private static Optional<ReplicationGap> relativeToSource(Member replica, List<Member> upstream) {
        Optional<Instance> server = replica.instance().filter(i -> i.group().isEmpty());
        Optional<GtidSet> sourceExecuted = upstream.isEmpty()
                ? Optional.empty()
                : upstream.get(0).instance().flatMap(Instance::executedGtids);
        if (server.isEmpty() || sourceExecuted.isEmpty()) {
            return Optional.empty();
        }
        // A ring may be an artifact of probe timing: during a takeover, the older probe still shows the new primary as
        // a replica of the server that now replicates from it.
        if (isInRing(replica.key(), upstream) && !isProbedAfter(replica, upstream.get(0))) {
            return Optional.empty();
        }
        return sourceExecuted
                .get()
                .fold(
                        oracle -> ofMySql(server.get(), oracle, upstream),
                        mariaDb -> ofMariaDb(server.get(), mariaDb, upstream));
    }

    private static Optional<ReplicationGap> ofMySql(
            Instance replica, OracleGtidSet sourceExecuted, List<Member> upstream) {
        ReplicationChannel channel = replica.channel().orElse(null);
        if (channel == null
                || !(replica.executedGtids().orElse(null) instanceof OracleGtidSet executed)
                || !(channel.retrievedGtids().orElse(null) instanceof OracleGtidSet retrieved)
                || !replica.gtid().mode().equals("ON")
                || executed.contains(sourceExecuted)) {
            return Optional.empty();
        }
        Member source = upstream.get(0);
        Instance sourceServer = source.instance().orElseThrow();
        // Purged transactions count as a gap only for a disconnected replica. A connected replica may have received
        // them after it was probed and before the source purged them.
        boolean isDisconnected = channel.usesGtid() && channel.ioThread() == ThreadState.STOPPED;
        // The position of a reachable source's disconnected replica may belong to a binary log that has since been
        // reset.
        boolean isReading = (channel.ioThread().isRunning() || !source.isLastCheckValid())
                && channel.sourceUuid().equalsIgnoreCase(sourceServer.serverUuid());
        if (!isReading && !isDisconnected) {
            return Optional.empty();
        }
        OracleGtidSet received = executed.union(retrieved);
        OracleGtidSet missingGtids = sourceExecuted.subtract(received);
        GtidSet purged = source.instance().flatMap(i -> i.gtid().purged()).orElse(OracleGtidSet.empty());
        if (isReading) {
            // Ignore purged GTIDs if the replica uses binlog coordinates: it may have been restored from a backup
            // without setting gtid_purged, and so have the data without the GTIDs.
            OracleGtidSet expectedGtids = channel.usesGtid() ? missingGtids : missingGtids.subtract(purged);
            // In a ring, the replica is its own ancestor. Its own transactions cannot be on their way to it.
            List<Member> otherAncestors = upstream.stream()
                    .filter(ancestor -> !ancestor.key().equals(replica.key()))
                    .toList();
            OracleGtidSet skipped =
                    expectedGtids.without(uuids(otherAncestors)).union(expectedGtids.intersect(received.gaps()));
            if (!skipped.isEmpty() && !hasReadToEnd(channel, sourceServer)) {
                skipped = loggedBefore(retrieved.intersect(sourceExecuted), skipped, purged, source);
            }
            Optional<ReplicationGap> skippedGap = gap(Kind.SKIPPED, skipped);
            if (skippedGap.isPresent()) {
                return skippedGap;
            }
        }
        return isDisconnected ? gap(Kind.PURGED, purged.subtract(received)) : Optional.empty();
    }

    /**
     * The missing transactions that the source would have sent before a retrieved one. The replica of a busy source is
     * never seen at the end of the binary log, so only this order shows its gaps. Purged transactions precede all others,
     * and a server logs its own transactions in the order of their numbers.
     */
    private static OracleGtidSet loggedBefore(
            OracleGtidSet retrieved, OracleGtidSet missing, GtidSet purged, Member source) {
        OracleGtidSet stillLogged = retrieved.subtract(purged);
        return stillLogged.isEmpty()
                ? OracleGtidSet.empty()
                : missing.subtract(missing.subtract(purged)
                        .subtract(stillLogged.onlyUuids(uuids(List.of(source))).gaps()));
    }

    private static boolean hasReadToEnd(ReplicationChannel channel, Instance source) {
        BinlogCoordinates binlogEnd = source.binaryLog().coordinates();
        BinlogCoordinates readCoordinates = channel.readCoordinates();
        return !binlogEnd.isEmpty() && !readCoordinates.isEmpty() && readCoordinates.compareTo(binlogEnd) >= 0;
    }

    private static Set<UUID> uuids(List<Member> servers) {
        return servers.stream()
                .flatMap(server -> server.instance().stream())
                .flatMap(server -> Stream.concat(
                        Stream.of(server.serverUuid()), server.group().map(GroupMembership::groupName).stream()))
                .flatMap(name -> GtidSource.parseUuid(name).stream())
                .collect(Collectors.toSet());
    }

    private static Optional<ReplicationGap> ofMariaDb(Instance replica, GtidSet other, List<Member> upstream) {
        // Do not report a gap for a writable server in a replication ring, because the server may have written more
        // transactions since it was probed.
        if (isInRing(replica.key(), upstream) && !replica.isReadOnly()) {
            return Optional.empty();
        }
        return ofOwnServerId(replica, other).or(() -> skippedTransactions(replica, other, upstream));
    }

    /**
     * Finds a gap where the replica's binary log lacks a former primary's last transaction but contains a later
     * transaction of the cluster.
     */
    private static Optional<ReplicationGap> skippedTransactions(
            Instance replica, GtidSet other, List<Member> upstream) {
        if (!(other instanceof MariaDbGtidSet otherSet)
                || !(replica.executedGtids().orElse(null) instanceof MariaDbGtidSet executed)
                || !replica.binaryLog().canBeIntermediateSource()
                || !replica.binaryLog().filter().isEmpty()
                || replica.channel().filter(ReplicationChannel::isFiltered).isPresent()) {
            return Optional.empty();
        }
        MariaDbGtidSet loggedGtids = binlogState(replica).orElse(executed);
        List<MariaDbGtid> missing = otherSet.lastGtids().stream()
                .filter(gtid -> isBehind(loggedGtids, gtid))
                .filter(gtid -> upstream.stream()
                        .flatMap(ancestor -> ancestor.instance().stream())
                        .noneMatch(ancestor -> ancestor.serverId() == gtid.server() && !ancestor.isReadOnly()))
                .filter(gtid -> loggedGtids.lastGtids().stream()
                        .anyMatch(laterGtid -> laterGtid.domain() == gtid.domain()
                                && laterGtid.sequence() > gtid.sequence()
                                && otherSet.lastOf(laterGtid.domain(), laterGtid.server())
                                        .filter(lastOnOtherServer -> lastOnOtherServer.sequence() > gtid.sequence())
                                        .isPresent()))
                .toList();
        return gap(Kind.SKIPPED, MariaDbGtidSet.of(missing));
    }

    /**
     * Whether the binary log state has an earlier GTID with the same domain and server ID. A state that lacks the
     * server ID does not count as behind, because the state is empty after a restore.
     */
    private static boolean isBehind(MariaDbGtidSet loggedGtids, MariaDbGtid gtid) {
        return loggedGtids
                .lastOf(gtid.domain(), gtid.server())
                .filter(last -> last.sequence() < gtid.sequence())
                .isPresent();
    }

    private static Optional<ReplicationGap> gap(Kind kind, GtidSet missing) {
        return missing.isEmpty() ? Optional.empty() : Optional.of(new ReplicationGap(kind, missing));
    }
}
