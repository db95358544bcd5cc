package io.quorate.control.act.operations.run;

import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.executor.StepFailure;
import io.quorate.control.act.operations.executor.StepStateStore;
import io.quorate.control.act.operations.executor.SuperReadOnlyJournal;
import io.quorate.control.act.operations.plan.EquivalentCoordinates.ServerCoordinates;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.DataErrors;
import io.quorate.model.GtidsOff;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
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
    public void storeGtidsOff(InstanceKey replica, GtidsOff entry) {
        new SuperReadOnlyJournal(services.log(), services.tasks()).storeGtidsOff(replica, entry);
    }

    @Override
    public void storeGtidsToRestore(InstanceKey key, GtidSet retainedGtids) throws StepFailure {
        LOG.info("resetting the GTID history [instance={}]; gtid_purged will be [{}]", key, retainedGtids.toLine());
        Commits.require(
                commit(records().put(key, new RetainedGtids(retainedGtids))),
                "failed to store the GTID set to restore: ");
    }

    @Override
    public WriteGate.Journal superReadOnlyJournal() {
        return new SuperReadOnlyJournal(services.log(), services.tasks());
    }

    @Override
    public void markGtidsRestored(InstanceKey key) {
        remove(key, RetainedGtids.class);
    }

    @Override
    public void storeSkippedError(InstanceKey replica, int errorNumber) throws StepFailure {
        for (InstanceKey key : DataErrors.serversToMark(replica, topology)) {
            Commits.require(
                    commit(records().put(key, new DataError(errorNumber))),
                    "nothing was skipped, because the tag " + DataError.TAG + " was not stored: ");
        }
    }

    @Override
    public void storeReconnect(InstanceKey replica, InstanceKey source, long netTimeoutSeconds) throws StepFailure {
        ReconnectIntent intent = new ReconnectIntent(source, netTimeoutSeconds, /* wasSqlThreadStopped= */ false);
        Commits.require(commit(records().put(replica, intent)), "");
    }

    /** If this fails, the reconciler removes the tag. */
    @Override
    public void markReconnected(InstanceKey replica) {
        remove(replica, ReconnectIntent.class);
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
        return topology.instance(server).map(i -> new ServerCoordinates(server, i.serverUuid(), position));
    }

    private RecordWriter records() {
        return new RecordWriter(services.log());
    }

    private void remove(InstanceKey key, Class<? extends RecordEntry> type) {
        if (commit(records().remove(key, type)) instanceof Outcome.Refused(String reason)) {
            LOG.info("failed to remove an obsolete tag [instance={}] {}", key, reason);
        }
    }

    private Outcome commit(CompletionStage<Outcome> proposal) {
        return Commits.await(services.tasks(), proposal, COMMIT_TIMEOUT);
    }
}
