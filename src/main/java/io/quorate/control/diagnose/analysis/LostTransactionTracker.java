package io.quorate.control.diagnose.analysis;

import static io.quorate.model.BinlogStart.RESTART_MEMORY;

import io.quorate.model.BinlogStart;
import io.quorate.model.IncompleteData;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.LostTransactions.ReceivedTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SettingRule;
import io.quorate.model.Topology;
import io.quorate.model.copy.LastCopy;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Tracks the replicas that hold transactions which their primary lost in a restart ({@link LostTransactions}). The loss
 * must be remembered: once the primary has assigned the same GTIDs to new transactions, the GTID sets no longer reveal
 * it. Immutable.
 *
 * @param receivedAtDisconnect what each replica had received when it lost the connection to its source; kept until the
 *     source is probed again
 * @param survivedRestarts for a replica whose source has restarted without losing any of its transactions, that restart
 * @param lastStops the last probe of a replica whose I/O thread was not running. It is kept for a while, because the replica may
 *     resume before its source is probed
 */
record LostTransactionTracker(
        Map<InstanceKey, ReceivedTransactions> receivedAtDisconnect,
        Map<InstanceKey, AffectedReplica> affectedReplicas,
        Map<InstanceKey, BinlogStart> survivedRestarts,
        Map<InstanceKey, Observation> lastStops) {

    static final LostTransactionTracker NONE = new LostTransactionTracker(Map.of(), Map.of(), Map.of(), Map.of());

    /**
     * A replica that holds transactions which its primary lost.
     *
     * @param reusedGtids the GTIDs of lost transactions that the primary has assigned to new transactions
     * @param hasDiverged whether replication has resumed since the primary reused the GTIDs. The replica then no
     *     longer shares the cluster's history. Until then the replica is a consistent copy, and a forced failover can
     *     promote it
     */
    record AffectedReplica(
            InstanceKey primary,
            GtidSet lostGtids,
            Instant detectedAt,
            Optional<GtidSet> reusedGtids,
            boolean hasDiverged) {}

    LostTransactionTracker updatedWith(Topology topology) {
        Map<InstanceKey, ReceivedTransactions> retainedSnapshots = new HashMap<>();
        Map<InstanceKey, AffectedReplica> updatedReplicas = new HashMap<>();
        Map<InstanceKey, BinlogStart> survived = new HashMap<>();
        Map<InstanceKey, Observation> stops = new HashMap<>();
        Map<InstanceKey, AffectedReplica> belowReadOnlyPrimaries = detectLossesOfReadOnlyPrimaries(topology);
        for (Member replica : topology.members()) {
            InstanceKey key = replica.key();
            AffectedReplica known = affectedReplicas.getOrDefault(key, belowReadOnlyPrimaries.get(key));
            Optional<Observation> stop = lastStop(replica);
            stop.ifPresent(observation -> stops.put(key, observation));
            if (known == null) {
                known = stop.flatMap(Observation::channel)
                        .flatMap(channel -> detectLossFromCoordinates(replica, channel, topology))
                        .or(() -> replica.channel()
                                .flatMap(channel -> detectLossFromCoordinates(replica, channel, topology)))
                        .or(() -> recordedLoss(replica, topology))
                        .orElse(null);
            }
            Optional<ReceivedTransactions> receivedTransactions = receivedTransactions(replica);
            if (receivedTransactions.isPresent() || survivedRestarts.containsKey(key) || !replica.isReplicating()) {
                survivedRestart(replica, receivedTransactions, topology).ifPresent(start -> survived.put(key, start));
            }
            if ((receivedTransactions.isEmpty() && known == null)
                    || IncompleteData.recordedGap(replica).isPresent()) {
                continue;
            }
            Optional.ofNullable(known)
                    .or(() -> receivedTransactions.flatMap(snapshot -> detectLoss(snapshot, topology)))
                    .flatMap(affected -> refresh(affected, replica, topology))
                    .ifPresent(affected -> updatedReplicas.put(key, affected));
            receivedTransactions
                    .filter(snapshot -> isStillNeeded(snapshot, replica, topology))
                    .ifPresent(snapshot -> retainedSnapshots.put(key, snapshot));
        }
        return retainedSnapshots.isEmpty() && updatedReplicas.isEmpty() && survived.isEmpty() && stops.isEmpty()
                ? NONE
                : new LostTransactionTracker(retainedSnapshots, updatedReplicas, survived, stops);
    }

    /** Empty once the replica has another source, or other data. */
    private Optional<Observation> lastStop(Member replica) {
        ReplicationChannel channel = replica.channel().orElse(null);
        if (channel == null
                || (channel.ioThread().isRunning() && !lastStops.containsKey(replica.key()))
                || replica.record().has(PendingCopy.class)
                || replica.record().has(IncompleteData.class)) {
            return Optional.empty();
        }
        Observation current = replica.observation();
        return !channel.ioThread().isRunning()
                ? Optional.of(current)
                : Optional.ofNullable(lastStops.get(replica.key()))
                        .filter(stop -> stop.channel().orElseThrow().source().equals(channel.source()))
                        .filter(stop -> stop.lastSeen()
                                .flatMap(
                                        stoppedAt -> current.lastSeen().filter(stoppedAt.plus(RESTART_MEMORY)::isAfter))
                                .isPresent());
    }

    /**
     * Whether the primary's latest restart is known to have lost nothing that one of these replicas had received. A primary
     * that syncs every commit sends none before it is durable. An unreachable replica then need not confirm that, and a
     * stopped one needs no probe after the restart.
     */
    boolean isIntact(Instance primary, List<Member> replicas) {
        BinlogStart start = primary.gtid().binlogStart().orElse(null);
        if (start == null || survivedRestarts.isEmpty()) {
            return false;
        }
        Predicate<Member> confirms = replica -> start.equals(survivedRestarts.get(replica.key()));
        Predicate<Member> isAway = replica ->
                !replica.isLastCheckValid() || LostTransactions.wasStoppedWithoutLoss(replica.observation(), primary);
        boolean syncs = SettingRule.syncsEveryCommit(primary.settings());
        return replicas.stream().anyMatch(confirms)
                && replicas.stream().allMatch(confirms.or(replica -> syncs && isAway.test(replica)))
                && replicas.stream().noneMatch(replica -> affectedReplicas.containsKey(replica.key()));
    }

    private Optional<BinlogStart> survivedRestart(
            Member replica, Optional<ReceivedTransactions> snapshot, Topology topology) {
        Member source = topology.sourceOf(replica.key()).orElse(null);
        Instance primary = source == null ? null : source.instance().orElse(null);
        if (source == null || primary == null || primary.uptime().compareTo(RESTART_MEMORY) > 0) {
            return Optional.empty();
        }
        Optional<Instant> probedAt = source.observation().lastChecked().filter(time -> source.isLastCheckValid());
        return primary.gtid()
                .binlogStart()
                .filter(start -> start.equals(survivedRestarts.get(replica.key()))
                        || probedAt.filter(time ->
                                        LostTransactions.isUnaffectedByRestart(replica.observation(), primary, time)
                                                || snapshot.filter(received -> received.source()
                                                                        .equals(source.key())
                                                                && received.haveSurvivedOn(primary, time))
                                                        .isPresent())
                                .isPresent());
    }

    /** The primaries that lost transactions which one of their replicas still holds. */
    Set<InstanceKey> primariesWithLostTransactions() {
        return affectedReplicas.isEmpty()
                ? Set.of()
                : affectedReplicas.values().stream()
                        .map(AffectedReplica::primary)
                        .collect(Collectors.toSet());
    }

    Optional<GtidSet> lostGtidsOn(InstanceKey replica) {
        return Optional.ofNullable(affectedReplicas.get(replica)).map(AffectedReplica::lostGtids);
    }

    boolean hasDiverged(InstanceKey replica) {
        AffectedReplica affected = affectedReplicas.get(replica);
        return affected != null && affected.hasDiverged();
    }

    /**
     * The GTIDs that the primary lost and then assigned to new transactions. Present only until replication resumes,
     * that is, while a failover to a replica could still restore the lost transactions.
     */
    Optional<GtidSet> gtidsReusedBy(InstanceKey primary) {
        return affectedReplicas.values().stream()
                .filter(affected -> affected.primary().equals(primary) && !affected.hasDiverged())
                .flatMap(affected -> affected.reusedGtids().stream())
                .reduce(GtidSet::union);
    }

    SortedMap<InstanceKey, GtidSet> lostByHolder(InstanceKey primary) {
        SortedMap<InstanceKey, GtidSet> lost = new TreeMap<>();
        affectedReplicas.forEach((replica, affected) -> {
            if (affected.primary().equals(primary)) {
                lost.put(replica, affected.lostGtids());
            }
        });
        return lost;
    }

    /**
     * What the replica had received when it lost its source. If several probes show the same transactions, the earliest
     * is kept, because that probe is the most likely to predate the source's restart.
     */
    private Optional<ReceivedTransactions> receivedTransactions(Member replica) {
        Optional<ReceivedTransactions> snapshot = Optional.ofNullable(receivedAtDisconnect.get(replica.key()));
        return ReceivedTransactions.of(replica.observation())
                .map(current -> snapshot.filter(previous -> previous.source().equals(current.source())
                                && previous.transactions().equals(current.transactions()))
                        .orElse(current))
                .or(() -> snapshot);
    }

    private static boolean isStillNeeded(ReceivedTransactions snapshot, Member replica, Topology topology) {
        return topology.sourceOf(replica.key())
                .filter(source -> source.key().equals(snapshot.source()))
                .filter(source -> !source.isLastCheckValid()
                        || ReceivedTransactions.of(replica.observation()).isPresent())
                .isPresent();
    }

    private static Optional<AffectedReplica> detectLoss(ReceivedTransactions snapshot, Topology topology) {
        Optional<Member> primary = topology.member(snapshot.source()).filter(Member::isLastCheckValid);
        Optional<Instant> probedAt =
                primary.flatMap(member -> member.observation().lastChecked());
        return primary.flatMap(Member::instance)
                .flatMap(server -> snapshot.lostBy(server, probedAt.orElseThrow()))
                .map(lostGtids -> new AffectedReplica(
                        snapshot.source(), lostGtids, probedAt.orElseThrow(), Optional.empty(), false));
    }

    /** What another node has found, or this one before its restart. A copy may have replaced the replica's data since. */
    private static Optional<AffectedReplica> recordedLoss(Member replica, Topology topology) {
        if (replica.record().has(PendingCopy.class) || replica.record().has(LastCopy.class)) {
            return Optional.empty();
        }
        return topology.sourceOf(replica.key())
                .flatMap(source -> source.record()
                        .get(ReusedGtids.class)
                        .flatMap(entry -> Optional.ofNullable(
                                        entry.lostByHolder().get(replica.key()))
                                .flatMap(lost -> source.observation()
                                        .lastChecked()
                                        .map(probedAt -> new AffectedReplica(
                                                source.key(),
                                                lost,
                                                probedAt,
                                                entry.gtids(),
                                                /* hasDiverged= */ false)))));
    }

    private static Optional<AffectedReplica> detectLossFromCoordinates(
            Member replica, ReplicationChannel channel, Topology topology) {
        Member source = topology.sourceOf(replica.key()).orElse(null);
        Instance primary = source == null ? null : source.instance().orElse(null);
        if (source == null
                || primary == null
                || primary.uptime().compareTo(RESTART_MEMORY) > 0
                || !source.isLastCheckValid()
                || !replica.isLastCheckValid()) {
            return Optional.empty();
        }
        Instant probedAt = source.observation().lastChecked().orElseThrow();
        return LostTransactions.lostByCoordinates(primary, channel)
                .map(lost -> new AffectedReplica(
                        source.key(),
                        lost,
                        probedAt,
                        LostTransactions.reusedGtidsAfter(channel.readCoordinates(), primary, lost),
                        /* hasDiverged= */ false));
    }

    /** Covers the replicas that have no connection to the primary to lose: stopped and indirect ones. */
    private static Map<InstanceKey, AffectedReplica> detectLossesOfReadOnlyPrimaries(Topology topology) {
        Map<InstanceKey, AffectedReplica> affected = new HashMap<>();
        for (Member primary : topology.roots()) {
            if (!primary.isLastCheckValid()
                    || primary.instance().filter(Instance::isReadOnly).isEmpty()) {
                continue;
            }
            Instant probedAt = primary.observation().lastChecked().orElseThrow();
            for (Member replica : topology.serversBelow(primary.key())) {
                LostTransactions.lostByReadOnlyPrimary(primary.observation(), replica.observation())
                        .map(lost -> new AffectedReplica(
                                primary.key(), lost, probedAt, Optional.empty(), /* hasDiverged= */ false))
                        .ifPresent(entry -> affected.put(replica.key(), entry));
            }
        }
        return affected;
    }

    /**
     * Updates the entry from the latest probes. Returns empty if the entry no longer applies: the primary has been
     * replaced, or the data of the primary or of the replica has been restored.
     */
    private static Optional<AffectedReplica> refresh(AffectedReplica affected, Member replica, Topology topology) {
        Instance primary = topology.member(affected.primary())
                .filter(member -> member.depth() == 0 || member.isCoPrimary())
                .flatMap(Member::instance)
                .orElse(null);
        boolean replicaStillHoldsTheGtids = replica.instance()
                .flatMap(LostTransactions::receivedGtids)
                .filter(receivedGtids -> receivedGtids.contains(affected.lostGtids()))
                .isPresent();
        if (primary == null || !replicaStillHoldsTheGtids) {
            return Optional.empty();
        }
        Optional<GtidSet> reusedGtids =
                LostTransactions.reusedGtids(primary, affected.lostGtids()).or(affected::reusedGtids);
        if (reusedGtids.isEmpty()
                && primary.gtid().binlogStart().isPresent()
                && LostTransactions.missingAtStart(primary, affected.lostGtids())
                        .isEmpty()) {
            return Optional.empty();
        }
        boolean hasDiverged =
                affected.hasDiverged() || (reusedGtids.isPresent() && hasReplicationResumed(affected, topology));
        return Optional.of(new AffectedReplica(
                affected.primary(), affected.lostGtids(), affected.detectedAt(), reusedGtids, hasDiverged));
    }

    private static boolean hasReplicationResumed(AffectedReplica affected, Topology topology) {
        return topology.replicasOf(affected.primary()).stream()
                .filter(replica -> replica.observation()
                        .lastSeen()
                        .filter(affected.detectedAt()::isBefore)
                        .isPresent())
                .flatMap(replica -> replica.channel().stream())
                .anyMatch(channel ->
                        channel.ioThread().isRunning() || channel.sqlError().isPresent());
    }
}
