package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What the analysis remembers about sources from earlier probes. Immutable.
 *
 * @param reconnects the latest forced reconnect of each replica, kept until the replica and its source are healthy
 *     again
 */
record SourceHistory(
        WritablePrimaries writablePrimaries,
        PrimaryIdentities identities,
        LostTransactionTracker lostTransactionTracker,
        Map<InstanceKey, Outages> outages,
        Map<InstanceKey, ForcedReconnect> reconnects) {

    static final SourceHistory NONE = new SourceHistory(
            WritablePrimaries.NONE, PrimaryIdentities.NONE, LostTransactionTracker.NONE, Map.of(), Map.of());

    SourceHistory updatedWith(Topology topology, ClusterContext context) {
        Map<InstanceKey, Outages> updatedOutages = new HashMap<>();
        for (Member member : topology.members()) {
            Outages memberOutages = Outages.update(outagesOf(member.key()), member.observation())
                    .orElse(null);
            if (memberOutages != null) {
                updatedOutages.put(member.key(), memberOutages);
            }
        }
        Map<InstanceKey, ForcedReconnect> activeReconnects = new HashMap<>(reconnects);
        activeReconnects.values().removeIf(reconnect -> isObsolete(reconnect, topology));
        LostTransactionTracker updatedTracker = lostTransactionTracker.updatedWith(topology);
        return new SourceHistory(
                writablePrimaries.updatedWith(topology, context.detachedMembers()),
                identities.updatedWith(
                        topology, context.storedIdentity(), updatedTracker.primariesWithLostTransactions()),
                updatedTracker,
                updatedOutages,
                activeReconnects);
    }

    SourceHistory updatedWith(ForcedReconnect reconnect) {
        Map<InstanceKey, ForcedReconnect> updatedReconnects = new HashMap<>(reconnects);
        updatedReconnects.put(reconnect.replica(), reconnect);
        return new SourceHistory(writablePrimaries, identities, lostTransactionTracker, outages, updatedReconnects);
    }

    private static boolean isObsolete(ForcedReconnect reconnect, Topology topology) {
        Optional<Member> source = topology.sourceOf(reconnect.replica())
                .filter(member -> member.key().equals(reconnect.source()));
        return source.isEmpty()
                || (source.get().isLastCheckValid()
                        && topology.member(reconnect.replica())
                                .filter(Member::isReplicating)
                                .flatMap(replica -> replica.observation().lastSeen())
                                .filter(reconnect.endedAt()::isBefore)
                                .isPresent());
    }

    Optional<Outages> outagesOf(InstanceKey source) {
        return Optional.ofNullable(outages.get(source));
    }

    Optional<ForcedReconnect> reconnectOf(InstanceKey replica) {
        return Optional.ofNullable(reconnects.get(replica));
    }
}
