package io.quorate.control.act.recovery.plan.failover;

import io.quorate.model.Annotations;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationGaps;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;

/**
 * Compensates for servers being probed at different moments: under load, the replica probed last always looks most
 * advanced. Applies to replicas that are connected to a live source and use GTIDs.
 */
public final class ProbeSkew {

    /**
     * How long a transaction may take to reach a replica. A replica that was probed more than this long after its
     * source, and still lacks some of the source's transactions, is really behind.
     */
    private static final Duration MAX_IN_FLIGHT_TIME = Duration.ofSeconds(1);

    private ProbeSkew() {}

    /**
     * Returns the topology as if the source and its connected replicas had been probed at the same moment. Replicas
     * with a gap stay unchanged.
     */
    public static Topology compensate(Topology topology, InstanceKey source) {
        return topology.member(source)
                .filter(Member::isLastCheckValid)
                .flatMap(liveSource -> newestGtids(liveSource, topology)
                        .map(newestGtids -> Topology.of(
                                topology.name(),
                                topology.members().stream()
                                        .map(member -> ReplicationGaps.of(member, topology)
                                                        .isPresent()
                                                ? member.observation()
                                                : compensatedObservation(member, liveSource, newestGtids))
                                        .toList(),
                                key -> topology.member(key)
                                        .map(Member::annotations)
                                        .orElse(Annotations.NONE))))
                .orElse(topology);
    }

    /**
     * The source's executed transactions, plus those that its connected replicas have received since the source's
     * probe.
     */
    private static Optional<GtidSet> newestGtids(Member source, Topology topology) {
        return executedGtids(source)
                .filter(sourceExecuted -> !sourceExecuted.isEmpty())
                .map(sourceExecuted -> topology.replicasOf(source.key()).stream()
                        .filter(replica -> isConnected(replica, source))
                        .flatMap(replica -> replica.channel().flatMap(ReplicationChannel::retrievedGtids).stream())
                        .filter(sourceExecuted.getClass()::isInstance)
                        .reduce(sourceExecuted, GtidSet::union));
    }

    private static Observation compensatedObservation(Member member, Member source, GtidSet newestGtids) {
        Optional<GtidSet> executedGtids = executedGtids(member).filter(newestGtids.getClass()::isInstance);
        if (executedGtids.isEmpty() || !isConnected(member, source)) {
            return member.observation();
        }
        Instance replica = member.instance().orElseThrow();
        GtidSet received = replica.channel()
                .flatMap(ReplicationChannel::retrievedGtids)
                .map(executedGtids.get()::union)
                .orElse(executedGtids.get());
        if (isBehind(member, received, source)) {
            return member.observation();
        }
        // MariaDB positions name only the last GTID, so advancing the executed position would hide unapplied relay
        // logs.
        boolean wouldHideBacklog = replica.version().isMariaDb()
                && (!replica.isReplicating()
                        || received.countNotIn(executedGtids.get()) >= CandidateOrder.LARGE_BACKLOG);
        if (wouldHideBacklog) {
            return member.observation().withInstance(withRetrieved(replica, newestGtids));
        }
        GtidState gtid = replica.gtid();
        GtidSet advancedGtids = executedGtids.get().union(newestGtids.subtract(received));
        return member.observation()
                .withInstance(replica.withGtid(new GtidState(
                        gtid.mode(),
                        Optional.of(advancedGtids),
                        gtid.purged(),
                        gtid.errant(),
                        gtid.binlogStart(),
                        gtid.binlogState())));
    }

    private static Instance withRetrieved(Instance replica, GtidSet newestGtids) {
        return replica.withChannels(replica.channels().stream()
                .map(channel -> replica.channel().equals(Optional.of(channel))
                        ? channel.retrievedGtids()
                                .map(retrieved -> channel.withRetrievedGtids(retrieved.union(newestGtids)))
                                .orElse(channel)
                        : channel)
                .toList());
    }

    private static boolean isBehind(Member replica, GtidSet received, Member source) {
        boolean wasProbedLater = replica.observation()
                .lastSeen()
                .flatMap(replicaSeenAt -> source.observation()
                        .lastSeen()
                        .map(sourceSeenAt -> replicaSeenAt.isAfter(sourceSeenAt.plus(MAX_IN_FLIGHT_TIME))))
                .orElse(false);
        return wasProbedLater && !executedGtids(source).map(received::contains).orElse(true);
    }

    private static boolean isConnected(Member replica, Member source) {
        return replica.isLastCheckValid()
                && replica.channel()
                        .filter(channel -> channel.source().equals(source.key())
                                && channel.ioThread().isRunning())
                        .isPresent();
    }

    private static Optional<GtidSet> executedGtids(Member member) {
        return member.instance().flatMap(Instance::executedGtids);
    }
}
