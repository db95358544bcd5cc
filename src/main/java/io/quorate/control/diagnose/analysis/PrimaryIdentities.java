package io.quorate.control.diagnose.analysis;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.ServerIdentity;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Tracks the identity of the server at each primary's address, to detect a primary that was reinitialized, restored or
 * replaced. Immutable. The new identity is accepted once no replica holds transactions that the new server lacks.
 *
 * @param changedPrimaries the addresses at which a server with a different identity answers
 */
record PrimaryIdentities(Map<InstanceKey, ServerIdentity> identities, Set<InstanceKey> changedPrimaries) {

    static final PrimaryIdentities NONE = new PrimaryIdentities(Map.of(), Set.of());

    /**
     * Adds the topology's observations.
     *
     * @param storedIdentity identities recorded before this node started
     * @param primariesWithLostTransactions primaries that are known to have lost transactions, even if their GTID sets
     *     no longer show the loss
     */
    PrimaryIdentities updatedWith(
            Topology topology,
            Function<InstanceKey, Optional<ServerIdentity>> storedIdentity,
            Set<InstanceKey> primariesWithLostTransactions) {
        Map<InstanceKey, ServerIdentity> updatedIdentities = new HashMap<>();
        Set<InstanceKey> updatedChangedPrimaries = new HashSet<>(primariesWithLostTransactions);
        for (Member member : topology.members()) {
            InstanceKey key = member.key();
            if (member.depth() > 0 || member.instance().isEmpty()) {
                continue;
            }
            Instance currentServer = member.instance().get();
            ServerIdentity previousIdentity = Optional.ofNullable(identities.get(key))
                    .or(() -> storedIdentity.apply(key))
                    .orElseGet(() -> ServerIdentity.of(currentServer));
            updatedIdentities.put(key, previousIdentity);
            if (!member.isLastCheckValid()) {
                continue;
            }
            List<Instance> replicas = topology.replicasOf(key).stream()
                    .flatMap(replica -> replica.instance().stream())
                    .toList();
            if (previousIdentity.matches(currentServer)) {
                updatedIdentities.put(key, ServerIdentity.of(currentServer));
                if (replicas.stream().noneMatch(Instance::isReplicating)
                        && replicas.stream().anyMatch(replica -> isRejectedForBeingAhead(replica, currentServer))) {
                    updatedChangedPrimaries.add(key);
                }
                continue;
            }
            if (replicas.stream()
                    .anyMatch(replica -> holdsLostTransactions(replica, previousIdentity, currentServer))) {
                updatedChangedPrimaries.add(key);
            } else if (replicas.stream().anyMatch(Instance::isReplicating)) {
                updatedIdentities.put(key, ServerIdentity.of(currentServer));
            }
        }
        return new PrimaryIdentities(
                Map.copyOf(updatedIdentities), updatedChangedPrimaries.isEmpty() ? Set.of() : updatedChangedPrimaries);
    }

    /**
     * The known history ends at the last probe, so another server's GTIDs can cover it by chance. A replica has the rest,
     * and the server turns it away for having more of the server's own transactions.
     */
    private static boolean isRejectedForBeingAhead(Instance replica, Instance source) {
        return replica.channel()
                        .filter(channel -> channel.ioError().isPositionRejected())
                        .isPresent()
                && LostTransactions.receivedGtids(replica)
                        .map(received ->
                                UnreplicatedTransactions.writtenBy(received, source.serverUuid(), source.serverId()))
                        .flatMap(written -> source.executedGtids().map(written::subtract))
                        .filter(missing -> !missing.isEmpty())
                        .isPresent();
    }

    private static boolean holdsLostTransactions(
            Instance replica, ServerIdentity previousIdentity, Instance currentServer) {
        Optional<GtidSet> lostGtids = previousIdentity.missingFrom(currentServer);
        if (lostGtids.isEmpty()) {
            // Without GTIDs, only an I/O thread error shows that the replica's position does not fit the new server.
            return IoState.of(replica) == IoState.OTHER_ERROR || IoState.of(replica) == IoState.LOST_CONNECTION;
        }
        return ServerIdentity.of(replica)
                .missingFrom(currentServer)
                .filter(replicaOnlyGtids -> replicaOnlyGtids.countNotIn(lostGtids.get()) < replicaOnlyGtids.count())
                .isPresent();
    }
}
