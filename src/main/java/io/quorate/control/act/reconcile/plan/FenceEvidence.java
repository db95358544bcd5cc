package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Role;
import io.quorate.model.gtid.OracleGtidSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Decides from the state of the servers whether a fenced server no longer needs its fence.
 *
 * @param serverLookup looks up a server's current state; returns empty for a server that is unreachable
 */
public record FenceEvidence(ServerStatus status, Function<InstanceKey, Optional<Instance>> serverLookup) {

    /** Whether the server replicates from the current primary, or from another primary that is not fenced. */
    boolean hasRejoined(Instance server, ServerStatuses statuses) {
        boolean replicatesFromOldPrimary =
                server.upstream().filter(status.failed()::equals).isPresent()
                        && !status.failed().equals(status.primary());
        if (!server.isReplicating() || replicatesFromOldPrimary) {
            return false;
        }
        SourceChain chain = SourceChain.of(server, status.primary(), serverLookup);
        return chain.contains(status.primary())
                || (chain.isComplete() && chain.sources().stream().noneMatch(statuses::isFenced));
    }

    /**
     * Whether an operator has made the fenced server the primary again, by making the successor replicate from it.
     *
     * @param failoverResetsReplication whether a failover resets replication on the successor. Without that reset, or
     *     if the servers are co-primaries, the successor keeps its old channel to this server. That channel alone then
     *     does not prove that an operator has acted
     */
    public boolean isPrimaryAgain(ReplicatedState state, boolean failoverResetsReplication) {
        if (status.primary().equals(status.key())) {
            return true;
        }
        // The target of an unfinished takeover still has this server as its source. The convergence tells that from a
        // change by hand.
        if (isTargetStillToBeDisconnected(state)) {
            return false;
        }
        boolean successorKeepsChannel = !failoverResetsReplication || status.role() == Role.CO_PRIMARY;
        return serverLookup
                .apply(status.primary())
                .filter(successor ->
                        SourceChain.of(successor, status.key(), serverLookup).contains(status.key()))
                .filter(successor -> !successorKeepsChannel || (successor.isReadOnly() && hasTakenOverFrom(successor)))
                .isPresent();
    }

    private boolean isTargetStillToBeDisconnected(ReplicatedState state) {
        return state.clusterIntents()
                .entryOf(status.primary())
                .filter(entry -> !entry.isOfFailover() && entry.wantedSource().isEmpty())
                .isPresent();
    }

    private boolean hasTakenOverFrom(Instance successor) {
        return serverLookup
                .apply(status.key())
                .filter(server -> !server.isReplica())
                .flatMap(Instance::executedGtids)
                .flatMap(executedGtids -> successor.executedGtids().map(executedGtids::contains))
                .orElse(false);
    }

    /**
     * Whether the address now belongs to the primary of another cluster: it has replicas and an unrelated GTID history.
     */
    public boolean isAddressReused(Instance server) {
        List<UUID> serverUuids = gtidSourceUuids(server);
        List<UUID> clusterUuids = serverLookup
                .apply(status.primary())
                .map(FenceEvidence::gtidSourceUuids)
                .orElse(List.of());
        return !server.replicas().isEmpty()
                && !serverUuids.isEmpty()
                && !clusterUuids.isEmpty()
                && Collections.disjoint(serverUuids, clusterUuids)
                // A single UUID in the successor's GTID set proves nothing: the old primary may simply never have
                // written a replicated transaction, in which case the two servers share no GTID either.
                && clusterUuids.size() > 1;
    }

    private static List<UUID> gtidSourceUuids(Instance server) {
        return server.executedGtids()
                .map(set -> set.<List<UUID>>fold(OracleGtidSet::sourceUuids, mariaDb -> List.of()))
                .orElse(List.of());
    }

    public boolean isPrimaryReadOnly() {
        return serverLookup.apply(status.primary()).filter(Instance::isReadOnly).isPresent();
    }

    /** Whether the candidate is writable and has no source, although its recovery ended without a successor. */
    public boolean isCandidatePromoted() {
        return !status.primary().equals(status.key())
                && serverLookup
                        .apply(status.primary())
                        .filter(candidate -> !candidate.isReadOnly() && !candidate.isReplica())
                        .isPresent();
    }
}
