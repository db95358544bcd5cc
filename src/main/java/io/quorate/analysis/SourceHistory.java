package io.quorate.analysis;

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

    SourceHistory after(Topology topology, ClusterContext context) {
        Map<InstanceKey, Outages> failed = new HashMap<>();
        for (Member member : topology.members()) {
            Outages.after(outagesOf(member.key()), member.observation())
                    .ifPresent(memberOutages -> failed.put(member.key(), memberOutages));
        }
        Map<InstanceKey, ForcedReconnect> activeReconnects = new HashMap<>(reconnects);
        activeReconnects.values().removeIf(reconnect -> isObsolete(reconnect, topology));
        LostTransactionTracker lost = lostTransactionTracker.after(topology);
        return new SourceHistory(
                writablePrimaries.after(topology, context.detachedMembers()),
                identities.after(topology, context.storedIdentity(), lost.primaries()),
                lost,
                failed,
                activeReconnects);
    }

    SourceHistory after(ForcedReconnect reconnect) {
        Map<InstanceKey, ForcedReconnect> next = new HashMap<>(reconnects);
        next.put(reconnect.replica(), reconnect);
        return new SourceHistory(writablePrimaries, identities, lostTransactionTracker, outages, next);
    }

    private static boolean isObsolete(ForcedReconnect reconnect, Topology topology) {
        Optional<Member> source = topology.sourceOf(reconnect.replica())
                .filter(member -> member.key().equals(reconnect.source()));
        return source.isEmpty()
                || (source.get().isLastCheckValid()
                        && topology.member(reconnect.replica())
                                .filter(Member::isReplicating)
                                .flatMap(replica -> replica.observation().lastSeen())
                                .filter(reconnect.ended()::isBefore)
                                .isPresent());
    }

    Optional<Outages> outagesOf(InstanceKey source) {
        return Optional.ofNullable(outages.get(source));
    }

    Optional<ForcedReconnect> reconnectOf(InstanceKey replica) {
        return Optional.ofNullable(reconnects.get(replica));
    }
}
