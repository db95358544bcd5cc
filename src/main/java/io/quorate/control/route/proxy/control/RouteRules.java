package io.quorate.control.route.proxy.control;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.route.proxy.ClusterServers;
import io.quorate.control.route.proxy.ProxyCheck;
import io.quorate.control.route.proxy.ProxyCheck.Verdict;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.proxies.ProxyRoute;
import io.quorate.model.proxies.ProxyState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides where a proxy should send a cluster's connections, without I/O. The topology may be older than the latest
 * promotion, so a proxy's writer changes only on better evidence: a fence, a recorded promotion, a new writer that was just
 * seen writable, or the replicas of a primary that this node cannot reach.
 */
record RouteRules(Topology cluster, RecoveryHistory recoveries, Duration maxLag, Instant now) {

    /** The server that should get the writes, according to the topology and the fences. */
    Optional<InstanceKey> primary() {
        return cluster.primary()
                .map(Member::key)
                .map(root -> recoveries
                        .serverStatuses()
                        .fenceOf(root)
                        .map(ServerStatus::primary)
                        .filter(successor -> cluster.member(successor).isPresent())
                        .orElse(root))
                .filter(server -> !isFenced(server));
    }

    Optional<Member> primaryMember() {
        return primary().flatMap(cluster::member);
    }

    /** {@link #primary}, if the probes alone show that it may get writes. */
    Optional<InstanceKey> presumedPrimary(boolean hasQuorum) {
        ProxyCheck check = new ProxyCheck(cluster, recoveries.serverStatuses(), hasQuorum, now);
        return primary()
                .filter(server -> !mayBeReplaced(server, recoveries) && check.checkPrimary(server) == Verdict.OK);
    }

    /** The replicas that may get reads according to the probes alone. */
    List<InstanceKey> usableReplicas(boolean hasQuorum) {
        ProxyCheck check = new ProxyCheck(cluster, recoveries.serverStatuses(), hasQuorum, now);
        return cluster.members().stream()
                .filter(member -> !check.isWithdrawn(member) && check.checkReplica(member.key(), maxLag) == Verdict.OK)
                .map(Member::key)
                .toList();
    }

    ClusterServers servers(Predicate<InstanceKey> hasLeft) {
        return new ClusterServers(cluster.members().stream().map(Member::key).toList(), hasLeft);
    }

    /** The cluster's fenced servers, including those that now form a topology of their own. */
    List<InstanceKey> fencedServers() {
        return recoveries.serverStatuses().byKey().entrySet().stream()
                .filter(entry -> entry.getValue().isFenced())
                .filter(entry -> cluster.member(entry.getKey()).isPresent()
                        || cluster.member(entry.getValue().primary()).isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the server is fenced, or a recovery may already have promoted another server in its place. */
    static boolean mayBeReplaced(InstanceKey server, RecoveryHistory recoveries) {
        return recoveries
                        .serverStatuses()
                        .of(server)
                        .filter(status -> status.isFenced() || status.state() == ServerStatus.State.REPLACING)
                        .isPresent()
                || recoveries.running().stream()
                        .anyMatch(recovery -> recovery.kind().replacesPrimary()
                                && recovery.failure().key().equals(server)
                                && recovery.intent().isPresent());
    }

    /**
     * @param confirmedPrimary {@link #primary}, if it has just been seen writable and is not being replaced
     * @param followsReadOnly see {@link io.quorate.control.route.proxy.Proxy#followsReadOnly}
     */
    ProxyRoute route(ProxyState current, Optional<InstanceKey> confirmedPrimary, boolean followsReadOnly) {
        Optional<InstanceKey> writer = confirmedPrimary.or(() -> unconfirmedWriter(current));
        List<InstanceKey> readers = new ArrayList<>(readers(current, writer));
        if (followsReadOnly) {
            readers.removeIf(this::isWritable);
            // The monitor makes a primary the writer again only if it is an enabled reader. It then needs no Quorate.
            primary()
                    .filter(server -> writer.isEmpty() && !mayBeReplaced(server, recoveries))
                    .ifPresent(readers::add);
        }
        return withFallback(writer, readers);
    }

    private boolean isWritable(InstanceKey server) {
        return cluster.instance(server)
                .filter(instance -> !instance.isReadOnly())
                .isPresent();
    }

    /** The replicas that the route avoids because their data is outdated or wrong. An operator's downtime closes no connection. */
    List<InstanceKey> unfitReplicas(ProxyRoute route) {
        ProxyCheck check = new ProxyCheck(cluster, recoveries.serverStatuses(), /* hasQuorum= */ true, now);
        return cluster.members().stream()
                .filter(member -> member.isReplica()
                        && wasProbed(member)
                        && (!route.readers().isEmpty() || check.isWithdrawn(member)))
                .map(Member::key)
                .filter(key ->
                        !route.readers().contains(key) && !route.primary().equals(Optional.of(key)))
                .filter(key -> !EnumSet.of(Verdict.OK, Verdict.DOWNTIMED).contains(check.checkReplica(key, maxLag)))
                .toList();
    }

    /** The route right after a promotion, which the topology does not show yet. */
    static ProxyRoute afterPromotion(ProxyState current, InstanceKey formerPrimary, InstanceKey successor) {
        return withFallback(
                Optional.of(successor),
                current.readers().stream()
                        .filter(reader -> !reader.equals(formerPrimary) && !reader.equals(successor))
                        .toList());
    }

    private static ProxyRoute withFallback(Optional<InstanceKey> writer, List<InstanceKey> replicas) {
        return new ProxyRoute(writer, replicas.isEmpty() ? writer.stream().toList() : replicas);
    }

    private Optional<InstanceKey> unconfirmedWriter(ProxyState current) {
        List<InstanceKey> writers = current.writers();
        return unreachablePrimaryInPlaceOf(writers)
                .or(() -> writers.size() == 1
                        ? Optional.of(writers.getFirst()).filter(writer -> !isFenced(writer))
                        : primary().filter(writers::contains));
    }

    /**
     * The proxy has missed a switch or lost its route, and may reach the primary although this node cannot. A proxy without
     * a route gets the one that it would otherwise have kept. Another writer is replaced only on the evidence of the primary's
     * promotion, or of a replica that still replicates from it.
     */
    private Optional<InstanceKey> unreachablePrimaryInPlaceOf(List<InstanceKey> writers) {
        return primaryMember()
                .filter(primary -> primary.observation().failure().isPresent())
                .map(Member::key)
                .filter(primary -> !mayBeReplaced(primary, recoveries))
                .filter(primary -> writers.stream()
                        .allMatch(writer ->
                                isFenced(writer) || (cluster.isAncestor(primary, writer) && !isWritable(writer))))
                .filter(primary -> wasPromotedLast(primary)
                        || (isWritable(primary) && (writers.isEmpty() || hasConnectedReplica(primary))));
    }

    private boolean wasPromotedLast(InstanceKey server) {
        return recoveries.involving(server).stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .flatMap(recovery -> recovery.successor().stream())
                .reduce((earlier, later) -> later)
                .equals(Optional.of(server));
    }

    private boolean hasConnectedReplica(InstanceKey server) {
        return cluster.replicasOf(server).stream()
                .anyMatch(replica -> replica.isLastCheckValid() && replica.isReplicating());
    }

    /**
     * While the primary is down or being replaced, no replica replicates, yet no server has newer data. The proxy then
     * keeps the readers that are reachable.
     */
    private List<InstanceKey> readers(ProxyState current, Optional<InstanceKey> writer) {
        ProxyCheck check = new ProxyCheck(cluster, recoveries.serverStatuses(), /* hasQuorum= */ true, now);
        boolean isSettled = writer.filter(server -> !mayBeReplaced(server, recoveries))
                .filter(server -> check.checkPrimary(server) == Verdict.OK)
                .isPresent();
        return cluster.members().stream()
                .filter(member -> !writer.equals(Optional.of(member.key())))
                .filter(member -> !check.isWithdrawn(member))
                .filter(member -> check.checkReplica(member.key(), maxLag) == Verdict.OK
                        || (current.readers().contains(member.key())
                                && (!wasProbed(member) || (!isSettled && member.isLastCheckValid()))))
                .map(Member::key)
                .toList();
    }

    /** Whether an operator or a job keeps the reads off the server, so that a drain would last. */
    static boolean isOutOfService(Member server, Instant now) {
        return server.hasOwnDowntimeAt(now) || server.annotations().isInMaintenanceAt(now);
    }

    private static boolean wasProbed(Member server) {
        return server.observation().lastChecked().isPresent();
    }

    /** Whether the proxy sends writes only to servers that have nothing to do with the cluster. */
    boolean hasOnlyForeignWriters(ProxyState current) {
        return !current.writers().isEmpty()
                && current.writers().stream()
                        .noneMatch(writer -> cluster.member(writer).isPresent() || isFenced(writer));
    }

    boolean isFenced(InstanceKey server) {
        return recoveries.serverStatuses().isFenced(server);
    }

    /** Whether a takeover that may have stopped the cluster's writes has not ended yet. */
    boolean isTakeoverRunning() {
        return recoveries.running().stream()
                .filter(RecoveryRecord::isPlanned)
                .anyMatch(takeover -> cluster.member(takeover.failure().key()).isPresent());
    }
}
