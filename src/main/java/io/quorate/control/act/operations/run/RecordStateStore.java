package io.quorate.control.act.operations.run;

import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.operations.executor.StepStateStore;
import io.quorate.control.act.operations.plan.EquivalentCoordinates.ServerCoordinates;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.DataErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecordEntry.RetainedGtids;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the state that plan steps need to keep. GTID sets to restore are stored in the servers' records, which
 * operators and the planner can see. Equivalent binlog coordinates are kept only in this node's memory.
 *
 * @param topology the servers as probed before the operation
 */
record RecordStateStore(OperationServices services, Topology topology) implements StepStateStore {

    private static final Logger LOG = LoggerFactory.getLogger(RecordStateStore.class);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public Optional<String> storeGtidsToRestore(InstanceKey key, GtidSet retainedGtids) {
        LOG.info("resetting the GTID history [instance={}]; gtid_purged will be [{}]", key, retainedGtids.toLine());
        return commit(records().put(key, new RetainedGtids(retainedGtids)));
    }

    @Override
    public void markGtidsRestored(InstanceKey key) {
        commit(records().remove(key, RetainedGtids.class))
                .ifPresent(reason -> LOG.info("failed to remove an obsolete tag [instance={}] {}", key, reason));
    }

    @Override
    public Optional<String> storeSkippedError(InstanceKey replica, int errorNumber) {
        return DataErrors.serversToMark(replica, topology).stream()
                .map(key -> commit(records().put(key, new DataError(errorNumber))))
                .flatMap(Optional::stream)
                .findFirst()
                .map(reason -> "nothing was skipped, because the tag " + DataError.TAG + " was not stored: " + reason);
    }

    @Override
    public Optional<String> storeReconnect(InstanceKey replica, InstanceKey source, long netTimeoutSeconds) {
        return commit(records()
                .put(replica, new ReconnectIntent(source, netTimeoutSeconds, /* wasSqlThreadStopped= */ false)));
    }

    /** If this fails, the reconciler removes the tag. */
    @Override
    public void markReconnected(InstanceKey replica) {
        commit(records().remove(replica, ReconnectIntent.class))
                .ifPresent(reason -> LOG.info("failed to remove an obsolete tag [instance={}] {}", replica, reason));
    }

    /** Records nothing if either server was never probed, because its UUID is then unknown. */
    @Override
    public void recordEquivalence(
            InstanceKey firstServer,
            BinlogCoordinates firstPosition,
            InstanceKey secondServer,
            BinlogCoordinates secondPosition) {
        Optional<ServerCoordinates> first = coordinates(firstServer, firstPosition);
        Optional<ServerCoordinates> second = coordinates(secondServer, secondPosition);
        if (first.isPresent() && second.isPresent()) {
            services.equivalences()
                    .add(first.get(), second.get(), services.tasks().instant());
        }
    }

    private Optional<ServerCoordinates> coordinates(InstanceKey server, BinlogCoordinates position) {
        return topology.member(server)
                .flatMap(Member::instance)
                .map(i -> new ServerCoordinates(server, i.serverUuid(), position));
    }

    private RecordWriter records() {
        return new RecordWriter(services.log());
    }

    /** Blocks, because the step must not continue before the commit. Returns the reason for a failure. */
    private Optional<String> commit(CompletionStage<Outcome> proposal) {
        try {
            Optional<Outcome> outcome = services.tasks().await(proposal, COMMIT_TIMEOUT);
            return outcome.isEmpty()
                    ? Optional.of("the change was not committed within " + COMMIT_TIMEOUT.toSeconds() + " s")
                    : outcome.get().fold(id -> Optional.empty(), Optional::of);
        } catch (RuntimeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
