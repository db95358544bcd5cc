package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import io.quorate.consensus.log.RecordWriter;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.operations.executor.StepStateStore;
import io.quorate.control.act.operations.executor.SuperReadOnlyJournal;
import io.quorate.model.GtidsOff;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Stores a replica's original {@code replica_net_timeout} in a tag while a recovery lowers that variable. If this node
 * crashes, the next leader restores the value from the tag.
 */
public record LoweredTimeouts(ReplicatedLog log, Tasks tasks) implements StepStateStore {

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(2);

    /** Leaves time for the forced reconnect before {@link ServerGateway#SHORT_CONNECT_TIMEOUT_SECONDS} pass. */
    private static final int MAX_WAIT_SECONDS = 10;

    /**
     * The store for plans that start replicas of this cluster. If the cluster waits long for a hung primary, the store declines, so
     * that they start with their own timeout. A shorter one would end during the wait, and the thread would begin a connection
     * attempt that MariaDB cannot stop.
     */
    public static StepStateStore forStartsIn(String cluster, RecoveryServices services) {
        Values values = services.policies().of(cluster).values();
        int waitSeconds = Math.max(
                values.get(RecoveryKeys.PRIMARY_STALL_SECONDS), values.get(RecoveryKeys.FAILURE_CONFIRMATION_SECONDS));
        return waitSeconds > MAX_WAIT_SECONDS
                ? new SuperReadOnlyJournal(services.log(), services.tasks())
                : new LoweredTimeouts(services.log(), services.tasks());
    }

    /** Whether this is one of the values to which Quorate lowers {@code replica_net_timeout}. */
    public static boolean isLoweredValue(long seconds) {
        return seconds == ServerGateway.RECONNECT_TIMEOUT_SECONDS
                || seconds == ServerGateway.TRIAL_CONNECT_TIMEOUT_SECONDS
                || seconds == ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS;
    }

    /** A call that temporarily lowers {@code replica_net_timeout}. If the call fails, the value may stay lowered. */
    public interface LoweringCall<T> {
        T run() throws ServerException;
    }

    /**
     * Saves the server's original timeout in the tag while the call runs. The call is made even if the tag could not
     * be committed in time, because the call's result matters more than restoring the timeout. After a failed call
     * the tag stays, so that the reconciler restores the timeout.
     */
    public <T> T runWithSavedTimeout(ServerGateway server, LoweringCall<T> call) throws ServerException {
        Optional<T> result = runIfTimeoutSaved(server, call);
        if (result.isPresent()) {
            return result.get();
        }
        // The first proposal may have been lost. The call does not wait for the second.
        var _ = new RecordWriter(log).put(server.key(), new OriginalNetTimeout(server.netTimeout()));
        T value = call.run();
        markNetTimeoutRestored(server.key());
        return value;
    }

    /** As {@link #runWithSavedTimeout}, for work that can wait. Empty, without the call, if the tag could not be committed. */
    public <T> Optional<T> runIfTimeoutSaved(ServerGateway server, LoweringCall<T> call) throws ServerException {
        long originalSeconds = server.netTimeout();
        if (isLoweredValue(originalSeconds)) {
            return Optional.of(call.run());
        }
        if (!storeNetTimeout(server.key(), originalSeconds)) {
            return Optional.empty();
        }
        T result = call.run();
        markNetTimeoutRestored(server.key());
        return Optional.of(result);
    }

    @Override
    public void storeGtidsOff(InstanceKey replica, GtidsOff entry) {
        new SuperReadOnlyJournal(log, tasks).storeGtidsOff(replica, entry);
    }

    @Override
    public WriteGate.Journal superReadOnlyJournal() {
        return new SuperReadOnlyJournal(log, tasks);
    }

    @Override
    public boolean storeNetTimeout(InstanceKey replica, long seconds) {
        CompletionStage<Boolean> isCommitted = new RecordWriter(log)
                .put(replica, new OriginalNetTimeout(seconds))
                .handle((outcome, failure) -> failure == null && outcome.isDone());
        return tasks.await(isCommitted, COMMIT_TIMEOUT).orElse(false);
    }

    @Override
    public void markNetTimeoutRestored(InstanceKey replica) {
        var _ = new RecordWriter(log).remove(replica, OriginalNetTimeout.class);
    }
}
