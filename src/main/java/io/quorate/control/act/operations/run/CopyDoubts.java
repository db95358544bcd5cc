package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.RecordEntry.ReusedGtids;
import io.quorate.model.ServerRecord;
import io.quorate.model.Topology;
import io.quorate.model.copy.CopySource;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the doubts about a donor's data that have arisen during a copy, and so apply to the copy too. */
record CopyDoubts(OperationServices services) {

    /** The recipient's entry; empty if there is no doubt. Blocks. */
    Optional<IncompleteData> of(PendingCopy copy, InstanceKey source) {
        return copy.request()
                .source()
                .filter(recorded -> holdsReplacedHistory(copy)
                        || hasPrimaryRestarted(recorded, copy.request().startedAt(), source))
                .map(recorded -> IncompleteData.of(IncompleteData.Cause.DIVERGED))
                .or(() -> recordOf(copy.donor()).get(IncompleteData.class));
    }

    /** Removes the record of a gap in the data that the copy has replaced. A filter and an operator's mark still apply. Blocks. */
    Optional<RecordChange> endOfGap(PendingCopy copy, InstanceKey recipient) {
        return recordOf(recipient)
                .get(IncompleteData.class)
                .flatMap(IncompleteData::gap)
                .filter(_ -> hasRestartedSince(recipient, copy.request().startedAt()))
                .flatMap(_ -> RecordChange.remove(recipient, recordOf(recipient), IncompleteData.class));
    }

    /** A diverged server already has the donor's GTIDs, so they do not prove that a hook has replaced its data. */
    private boolean hasRestartedSince(InstanceKey server, Instant time) {
        try (ServerGateway gateway = services.gateways().forOperations(server)) {
            Duration uptime = gateway.probe().uptime();
            return uptime.compareTo(Duration.between(time, services.tasks().instant())) <= 0;
        } catch (ServerException e) {
            return false;
        }
    }

    /** Replaces the recipient's data error with the donor's. A copy of the primary cannot differ from the primary. */
    Optional<RecordChange> dataErrorChange(InstanceKey donor, InstanceKey recipient) {
        Optional<InstanceKey> primary =
                services.view().clusterOf(donor).flatMap(Topology::primary).map(Member::key);
        return recordOf(donor)
                .get(DataError.class)
                .filter(error -> !primary.equals(Optional.of(donor)))
                .<RecordChange>map(error -> RecordChange.put(recipient, recordOf(recipient), error))
                .or(() -> RecordChange.remove(recipient, recordOf(recipient), DataError.class));
    }

    private ServerRecord recordOf(InstanceKey server) {
        return services.log().state().recordOf(server);
    }

    /** If the primary had reused GTIDs before it was replaced, they may name other transactions on its successor. */
    private boolean holdsReplacedHistory(PendingCopy copy) {
        ReplicatedState state = services.log().state();
        return Stream.of(copy.donor(), copy.request().below())
                .filter(state.serverStatuses()::isFenced)
                .anyMatch(server -> state.recordOf(server).has(ReusedGtids.class));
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
