package io.quorate.control.act.recovery.plan.semisync;

import static io.quorate.control.act.recovery.plan.semisync.SemiSyncTarget.keys;

import io.quorate.model.Acknowledgers;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicaStall;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Keeps a primary's {@link Acknowledgers} true. The record is weakened on suspicion, and strengthened only on evidence.
 *
 * @param chosen the replicas that acknowledge or are about to
 */
record AcknowledgerRecords(
        SemiSyncCluster cluster, List<InstanceKey> chosen, Map<InstanceKey, Instant> disconnectTimes, Instant now) {

    /**
     * How long an unreachable replica stays in the record after it has left the primary. A replica that returns with
     * semi-sync still enabled acknowledges before Quorate can record it again, so short outages must not remove it.
     */
    static final Duration UNREACHABLE_GRACE_PERIOD = Duration.ofSeconds(10);

    /**
     * The record with every replica that may acknowledge, and with no higher count than a writable primary enforces. A
     * primary that has restarted read-only commits nothing, so its earlier commits keep their guarantee.
     */
    Acknowledgers weakened(Optional<Acknowledgers> stored) {
        Instance primary = cluster.primary();
        return stored.orElse(Acknowledgers.NONE)
                .plus(chosen)
                .plus(keys(cluster.mayAcknowledge()))
                .plus(cluster.hasOtherClients() ? keys(cluster.silentReplicas()) : List.of())
                .withCountAtMost(
                        primary.isReadOnly()
                                ? Integer.MAX_VALUE
                                : SemiSyncVerdict.of(primary).guaranteedCount());
    }

    /**
     * Raises the count to what the primary enforces, and removes the replicas that no longer acknowledge. Both must have
     * been true at the earlier probe, which covers the commits since. The commits before that probe are covered once
     * enough of the remaining replicas have received them.
     */
    Optional<SemiSyncStep> strengthen(Acknowledgers record, Optional<SemiSyncCluster> earlier) {
        int count = SemiSyncVerdict.of(cluster.primary()).guaranteedCount();
        SortedSet<InstanceKey> servers = serversToKeep(cluster, record);
        earlier.ifPresent(before -> servers.addAll(serversToKeep(before, record)));
        int requiredCount = Math.min(
                Math.max(record.requiredCount(), count), cluster.policy().countFor(cluster.primary()));
        Acknowledgers stronger = new Acknowledgers(servers, count, requiredCount);
        if (count == 0
                || stronger.equals(record)
                || cluster.hasUnknownClients()
                || cluster.acknowledging().size() < count) {
            return Optional.empty();
        }
        if (earlier.isEmpty()) {
            return Optional.of(new SemiSyncStep.ProbeAgain());
        }
        Instance primaryBefore = earlier.get().primary();
        boolean isProven = SemiSyncVerdict.of(primaryBefore).guaranteedCount() >= count
                && !earlier.get().hasUnknownClients()
                && countReceived(cluster.acknowledging(), primaryBefore) >= count;
        return isProven ? Optional.of(new SemiSyncStep.StoreRecord(stronger)) : Optional.empty();
    }

    /**
     * The primary stays connected to a frozen replica until the socket's buffers are full, which can take hours. That
     * replica may hold the only copy of a commit meanwhile, so no failover would be possible.
     */
    Optional<SemiSyncStep> disconnectSilent(Acknowledgers record) {
        boolean isUseful = record.isGuaranteed()
                && cluster.hasOtherClients()
                && cluster.acknowledging().size() >= cluster.awaitedCount();
        return cluster.silentReplicas().stream()
                .filter(replica -> isUseful && record.servers().contains(replica.key()))
                .filter(replica -> !wasDisconnectedInThisOutage(replica) && isSilentForGood(replica))
                .findFirst()
                .flatMap(replica -> replica.instance()
                        .map(server -> new SemiSyncStep.Disconnect(
                                server,
                                ReplicaStall.of(replica)
                                        .map(ReplicaStall::describe)
                                        .orElse("it is unreachable"))));
    }

    private SortedSet<InstanceKey> serversToKeep(SemiSyncCluster probed, Acknowledgers record) {
        SortedSet<InstanceKey> servers = new TreeSet<>(chosen);
        servers.addAll(keys(probed.mayAcknowledge()));
        probed.silentReplicas().stream()
                .filter(replica -> probed.hasOtherClients() || !isSilentForGood(replica))
                .forEach(replica -> servers.add(replica.key()));
        servers.retainAll(record.servers());
        return servers;
    }

    private boolean wasDisconnectedInThisOutage(Member replica) {
        Instant disconnectedAt = disconnectTimes.getOrDefault(replica.key(), Instant.MIN);
        return replica.observation()
                .failingSince()
                // The probes of a stalled replica can succeed, and then do not show when its outage began.
                .orElse(now.minus(UNREACHABLE_GRACE_PERIOD))
                .isBefore(disconnectedAt);
    }

    /** A stalled I/O thread cannot reconnect, so it needs no grace period. */
    private boolean isSilentForGood(Member replica) {
        return ReplicaStall.stopsReceiverOf(replica) || hasBeenUnreachableForLong(replica);
    }

    /** A disconnect restarts the period, because a replica that only Quorate cannot reach connects again. */
    private boolean hasBeenUnreachableForLong(Member replica) {
        return replica.observation()
                .failingSince()
                .map(since -> Collections.max(List.of(since, disconnectTimes.getOrDefault(replica.key(), since))))
                .filter(since -> now.isAfter(since.plus(UNREACHABLE_GRACE_PERIOD)))
                .isPresent();
    }

    /** How many of these direct replicas have received everything that the primary had written at its probe. */
    static int countReceived(List<Member> replicas, Instance primary) {
        return (int) replicas.stream()
                .flatMap(replica -> replica.instance().stream())
                .filter(replica -> hasReceived(replica, primary))
                .count();
    }

    private static boolean hasReceived(Instance replica, Instance primary) {
        BinlogCoordinates end = primary.binaryLog().coordinates();
        return !end.isEmpty()
                && replica.channel()
                        .map(channel -> channel.readCoordinates())
                        .filter(read -> read.equals(end) || read.isAfter(end))
                        .isPresent();
    }
}
