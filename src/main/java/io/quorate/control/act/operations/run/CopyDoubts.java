package io.quorate.control.act.operations.run;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.provision.CopySource;
import io.quorate.control.act.operations.plan.provision.PendingCopy;
import io.quorate.model.DataErrors;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.ReplicationGap;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the doubts about a donor's data that have arisen during a copy, and so apply to the copy too. */
record CopyDoubts(OperationServices services) {

    /** The value for the recipient's tag {@code incomplete-data}; empty if there is no doubt. Blocks. */
    Optional<String> of(PendingCopy copy, InstanceKey source) {
        return copy.request()
                .source()
                .filter(recorded -> holdsReplacedHistory(copy)
                        || hasPrimaryRestarted(recorded, copy.request().startedAt(), source))
                .map(recorded -> ReplicationGap.diverged().tagValue())
                .or(() -> Optional.ofNullable(
                                services.log().state().metadata().tags().get(copy.donor()))
                        .map(tags -> tags.get(IncompleteData.TAG)));
    }

    /** Replaces the recipient's data error with the donor's. A copy of the primary cannot differ from the primary. */
    Optional<MetadataChange> dataErrorChange(InstanceKey donor, InstanceKey recipient) {
        Optional<InstanceKey> primary =
                services.view().clusterOf(donor).flatMap(Topology::primary).map(Member::key);
        return dataErrorOf(donor)
                .filter(error -> !primary.equals(Optional.of(donor)))
                .<MetadataChange>map(error -> new MetadataChange.PutTag(recipient, DataErrors.TAG, error))
                .or(() -> dataErrorOf(recipient).map(error -> new MetadataChange.DeleteTag(recipient, DataErrors.TAG)));
    }

    private Optional<String> dataErrorOf(InstanceKey server) {
        return Optional.ofNullable(services.log().state().metadata().tags().get(server))
                .map(tags -> tags.get(DataErrors.TAG));
    }

    /** If the primary had reused GTIDs before it was replaced, they may name other transactions on its successor. */
    private boolean holdsReplacedHistory(PendingCopy copy) {
        ReplicatedState state = services.log().state();
        return Stream.of(copy.donor(), copy.request().below())
                .filter(state.recoveries().serverStatuses()::isFenced)
                .map(server -> state.metadata().tags().get(server))
                .anyMatch(tags -> tags != null && tags.containsKey(LostTransactions.REUSED_TAG));
    }

    /**
     * A primary that restarts can lose transactions and reuse their GTIDs. Probes find that on a running replica, but
     * not on a server that was being copied at the time.
     */
    private boolean hasPrimaryRestarted(CopySource recorded, Instant requestedAt, InstanceKey source) {
        Topology cluster = services.view().clusterOf(source).orElse(null);
        if (cluster == null) {
            return false;
        }
        InstanceKey primary = cluster.primary().map(Member::key).orElse(source);
        try (ServerConnections connections = new ServerConnections(services.gateways())) {
            return new TopologyProbe(connections, services.tasks())
                    .refresh(cluster, List.of(primary))
                    .member(primary)
                    .filter(server -> recorded.mayHaveRestarted(server, requestedAt))
                    .isPresent();
        }
    }
}
