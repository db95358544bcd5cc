package io.quorate.analysis;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.LostTransactions.Received;
import io.quorate.model.Member;
import io.quorate.model.ReplicationGap;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the replicas that hold transactions which their primary lost in a restart ({@link LostTransactions}). The loss
 * must be remembered: once the primary has assigned the same GTIDs to new transactions, the GTID sets no longer reveal
 * it. Immutable.
 *
 * @param disconnected what each replica had received when it lost the connection to its source; kept until the source
 *     is probed again
 */
record LostTransactionTracker(Map<InstanceKey, Received> disconnected, Map<InstanceKey, Holder> holders) {

    static final LostTransactionTracker NONE = new LostTransactionTracker(Map.of(), Map.of());

    /**
     * A replica that holds transactions which its primary lost.
     *
     * @param reused the GTIDs of lost transactions that the primary has assigned to new transactions
     * @param hasDiverged whether replication has resumed with the reused GTIDs, so that the replica no longer shares
     *     the cluster's history. Until then the replica is a consistent copy, and a forced failover can promote it
     */
    record Holder(InstanceKey primary, GtidSet lost, Instant foundAt, Optional<GtidSet> reused, boolean hasDiverged) {}

    LostTransactionTracker after(Topology topology) {
        Map<InstanceKey, Received> waiting = new HashMap<>();
        Map<InstanceKey, Holder> found = new HashMap<>();
        for (Member replica : topology.members()) {
            InstanceKey key = replica.key();
            Optional<Received> received = received(replica);
            if ((received.isEmpty() && !holders.containsKey(key))
                    || ReplicationGap.tagged(replica.annotations()).isPresent()) {
                continue;
            }
            Optional.ofNullable(holders.get(key))
                    .or(() -> received.flatMap(before -> discover(before, topology)))
                    .flatMap(holder -> refresh(holder, replica, topology))
                    .ifPresent(holder -> found.put(key, holder));
            received.filter(before -> isStillNeeded(before, replica, topology))
                    .ifPresent(before -> waiting.put(key, before));
        }
        return waiting.isEmpty() && found.isEmpty() ? NONE : new LostTransactionTracker(waiting, found);
    }

    /** The primaries that lost transactions which one of their replicas still holds. */
    Set<InstanceKey> primaries() {
        return holders.isEmpty()
                ? Set.of()
                : holders.values().stream().map(Holder::primary).collect(Collectors.toSet());
    }

    boolean hasDiverged(InstanceKey replica) {
        Holder holder = holders.get(replica);
        return holder != null && holder.hasDiverged();
    }

    /**
     * The GTIDs that the primary lost and then assigned to new transactions. Present only until replication resumes,
     * that is, while a failover to a replica could still restore the lost transactions.
     */
    Optional<GtidSet> reusedBy(InstanceKey primary) {
        return holders.values().stream()
                .filter(holder -> holder.primary().equals(primary) && !holder.hasDiverged())
                .flatMap(holder -> holder.reused().stream())
                .reduce(GtidSet::union);
    }

    /**
     * What the replica had received when it lost its source. If several probes show the same transactions, the earliest
     * is kept, because that probe is the most likely to predate the source's restart.
     */
    private Optional<Received> received(Member replica) {
        Optional<Received> before = Optional.ofNullable(disconnected.get(replica.key()));
        return Received.of(replica.observation())
                .map(now -> before.filter(old -> old.source().equals(now.source())
                                && old.transactions().equals(now.transactions()))
                        .orElse(now))
                .or(() -> before);
    }

    private static boolean isStillNeeded(Received before, Member replica, Topology topology) {
        return topology.sourceOf(replica.key())
                .filter(source -> source.key().equals(before.source()))
                .filter(source -> !source.isLastCheckValid()
                        || Received.of(replica.observation()).isPresent())
                .isPresent();
    }

    private static Optional<Holder> discover(Received before, Topology topology) {
        Optional<Member> primary = topology.member(before.source()).filter(Member::isLastCheckValid);
        Optional<Instant> probedAt =
                primary.flatMap(member -> member.observation().lastChecked());
        return primary.flatMap(Member::instance)
                .flatMap(server -> before.lostBy(server, probedAt.orElseThrow()))
                .map(lost -> new Holder(before.source(), lost, probedAt.orElseThrow(), Optional.empty(), false));
    }

    /**
     * Updates the entry from the latest probes. Returns empty if the entry no longer applies: the primary has been
     * replaced, or the data of the primary or of the replica has been restored.
     */
    private static Optional<Holder> refresh(Holder holder, Member replica, Topology topology) {
        Instance primary = topology.member(holder.primary())
                .filter(member -> member.depth() == 0 || member.isCoPrimary())
                .flatMap(Member::instance)
                .orElse(null);
        boolean isHeld = replica.instance()
                .flatMap(LostTransactions::received)
                .filter(all -> all.contains(holder.lost()))
                .isPresent();
        if (primary == null || !isHeld) {
            return Optional.empty();
        }
        Optional<GtidSet> reused =
                LostTransactions.reused(primary, holder.lost()).or(holder::reused);
        if (reused.isEmpty()
                && primary.gtid().logStart().isPresent()
                && LostTransactions.missingAtStart(primary, holder.lost()).isEmpty()) {
            return Optional.empty();
        }
        boolean hasDiverged = holder.hasDiverged() || (reused.isPresent() && hasResumed(holder, topology));
        return Optional.of(new Holder(holder.primary(), holder.lost(), holder.foundAt(), reused, hasDiverged));
    }

    private static boolean hasResumed(Holder holder, Topology topology) {
        return topology.replicasOf(holder.primary()).stream()
                .filter(replica -> replica.observation()
                        .lastSeen()
                        .filter(holder.foundAt()::isBefore)
                        .isPresent())
                .flatMap(replica -> replica.instance().flatMap(Instance::channel).stream())
                .anyMatch(channel ->
                        channel.ioThread().isRunning() || channel.sqlError().isPresent());
    }
}
