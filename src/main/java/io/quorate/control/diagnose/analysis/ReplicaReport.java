package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** One replica and the evidence that it gives about its source. */
public record ReplicaReport(Member replica, ReplicaEvidence replicaEvidence) {

    /** How long after its last received event a replica counts as still receiving. */
    private static final Duration RECENT_EVENT_WINDOW = Duration.ofSeconds(2);

    /** How long the diagnosis waits for the result of a forced reconnect. */
    private static final Duration MAX_RECONNECT_WAIT = Duration.ofSeconds(3);

    /**
     * Classifies the replica's state.
     *
     * @param isReachable whether the replica is reachable
     * @param failure the source's failure; empty if the source is reachable, in which case any probe by this process is
     *     recent enough
     */
    static ReplicaReport of(
            Member replica,
            boolean isReachable,
            Optional<SourceFailure> failure,
            AnalysisSettings settings,
            AnalysisMemory memory) {
        return new ReplicaReport(replica, classify(replica, isReachable, failure, settings, memory));
    }

    private static ReplicaEvidence classify(
            Member replica,
            boolean isReachable,
            Optional<SourceFailure> failure,
            AnalysisSettings settings,
            AnalysisMemory memory) {
        Optional<Instant> lastSeen = replica.observation().lastSeen();
        if (!isReachable || lastSeen.isEmpty() || replica.instance().isEmpty()) {
            return ReplicaEvidence.UNREACHABLE;
        }
        if (ReplicaStall.stopsReceiverOf(replica)
                && failure.filter(found -> lastSeen.get().isBefore(found.since()))
                        .isEmpty()) {
            return ReplicaEvidence.STALLED;
        }
        Instant notBefore = failure.map(SourceFailure::since)
                .filter(since -> since.isAfter(memory.startedAt()))
                .orElse(memory.startedAt());
        if (lastSeen.get().isBefore(notBefore)) {
            return ReplicaEvidence.STALE;
        }
        Optional<ReplicaEvidence> failureEvidence =
                failure.flatMap(sourceFailure -> classifyDuringFailure(replica, lastSeen.get(), sourceFailure, memory));
        if (failureEvidence.isPresent()) {
            return failureEvidence.get();
        }
        return switch (IoState.of(replica.instance().get())) {
            case RUNNING ->
                memory.hasReceivedEvents(replica.key(), notBefore, RECENT_EVENT_WINDOW)
                        ? ReplicaEvidence.RECEIVING
                        : ReplicaEvidence.CONNECTED;
            case LOST_CONNECTION -> ReplicaEvidence.LOST_CONNECTION;
            case CONNECTING ->
                hasConnectTimedOut(replica.key(), lastSeen.get(), failure, settings, memory)
                        ? ReplicaEvidence.CANNOT_CONNECT
                        : ReplicaEvidence.CONNECTING;
            case OTHER_ERROR -> ReplicaEvidence.OTHER_ERROR;
            case STOPPED, NONE -> ReplicaEvidence.STOPPED;
        };
    }

    /**
     * Classifies a replica while its source is failing. Considers whether Quorate has forced the replica to reconnect,
     * and when its connection error occurred. Returns empty if there is no such reconnect or error to go by; the caller
     * then uses the state of the I/O thread.
     */
    private static Optional<ReplicaEvidence> classifyDuringFailure(
            Member replica, Instant lastSeen, SourceFailure failure, AnalysisMemory memory) {
        Optional<ForcedReconnect> forcedReconnect = memory.sourceHistory().reconnectOf(replica.key());
        if (forcedReconnect
                .filter(attempt -> attempt.result() == ForcedReconnect.Result.PENDING
                        && lastSeen.isBefore(attempt.startedAt().plus(MAX_RECONNECT_WAIT)))
                .isPresent()) {
            return Optional.of(ReplicaEvidence.CONNECTING);
        }
        if (forcedReconnect
                .filter(attempt -> lastSeen.isBefore(attempt.endedAt()))
                .isPresent()) {
            return Optional.of(ReplicaEvidence.STALE);
        }
        if (replica.instance().map(IoState::of).equals(Optional.of(IoState.STOPPED))
                && failure.isConfirmedBy(replica.key(), ForcedReconnect.Result.TIMED_OUT_WHILE_STOPPING)) {
            return Optional.of(ReplicaEvidence.CANNOT_CONNECT);
        }
        return replica.channel()
                .filter(channel ->
                        !channel.ioThread().isRunning() && channel.ioError().isLostConnection())
                .map(channel -> failure.isConfirmedBy(replica.key(), channel)
                                || (!canRetryNow(replica) && failure.hasOutlastedRetry(channel, lastSeen))
                        ? ReplicaEvidence.LOST_CONNECTION
                        : classifyUnconfirmedError(channel));
    }

    private static ReplicaEvidence classifyUnconfirmedError(ReplicationChannel channel) {
        return switch (IoThreadStopReason.of(channel)) {
            case NOT_APPLICABLE -> ReplicaEvidence.UNCONFIRMED_ERROR;
            case RETRIES_EXHAUSTED, RETRIES_PROBABLY_EXHAUSTED -> ReplicaEvidence.RETRIES_EXHAUSTED;
            case STOPPED_BY_OPERATOR -> ReplicaEvidence.STOPPED;
        };
    }

    private static boolean hasConnectTimedOut(
            InstanceKey replica,
            Instant lastSeen,
            Optional<SourceFailure> failure,
            AnalysisSettings settings,
            AnalysisMemory memory) {
        return memory.ioStateSince(replica)
                .map(since -> failure.map(SourceFailure::lastAlive)
                        .filter(since::isBefore)
                        .orElse(since))
                .map(since -> !since.plus(settings.reconnectTimeout()).isAfter(lastSeen))
                .orElse(false);
    }

    public InstanceKey key() {
        return replica.key();
    }

    /**
     * Whether the replica reports that it is connected, and its I/O thread can be restarted to test that connection
     * without losing the relay logs.
     */
    boolean canForceReconnect() {
        return replicaEvidence == ReplicaEvidence.CONNECTED
                && replica.instance()
                        .flatMap(i -> i.channel())
                        .map(ReplicaReport::keepsRelayLogsOnRestart)
                        .orElse(false);
    }

    /**
     * Whether the replica is waiting for its next connection retry or has given up, and restarting its I/O thread keeps
     * its relay logs.
     */
    static boolean canRetryNow(Member replica) {
        return replica.channel()
                .filter(channel -> channel.ioThread() == ThreadState.CONNECTING
                        ? channel.ioError().isLostConnection()
                        : IoThreadStopReason.of(channel).mayBeRestarted())
                .filter(ReplicaReport::keepsRelayLogsOnRestart)
                .isPresent();
    }

    /**
     * Whether the I/O thread can be restarted without losing the relay logs. With GTIDs, MariaDB purges the relay logs
     * when a replication thread starts while both threads are stopped.
     */
    private static boolean keepsRelayLogsOnRestart(ReplicationChannel channel) {
        return channel.gtidMode() != ReplicationChannel.Positioning.MARIADB_GTID
                || channel.sqlThread().isRunning();
    }

    Evidence evidence(InstanceKey source) {
        Instant at = replica.observation().lastSeen().orElse(Instant.EPOCH);
        return new Evidence(key(), at, describe(source));
    }

    private String describe(InstanceKey source) {
        return switch (replicaEvidence) {
            case LOST_CONNECTION -> "lost its connection to " + source + " (" + ioError() + ")";
            case CANNOT_CONNECT -> "has been trying to connect to " + source + " without an answer";
            case RECEIVING -> "still receives from " + source;
            case CONNECTED -> "has a running I/O thread that reports a connection to " + source;
            case CONNECTING -> "is connecting to " + source + " and has not failed yet: no evidence";
            case STALE -> "was not probed since the failure began: no evidence";
            case UNCONFIRMED_ERROR ->
                "has an error that may be unrelated to this failure (" + ioError() + "): no evidence";
            case RETRIES_EXHAUSTED ->
                "has a stopped I/O thread with an error that may be unrelated to this failure (" + ioError()
                        + "): no evidence until the thread is started";
            case STOPPED -> "has a manually stopped I/O thread: no evidence";
            case OTHER_ERROR -> "has an unrelated I/O thread error (" + ioError() + "): no evidence";
            case STALLED -> "has an I/O thread that cannot write to the relay log: no evidence";
            case UNREACHABLE -> "is unreachable: no evidence";
        };
    }

    private String ioError() {
        return replica.instance()
                .flatMap(i -> i.channel())
                .map(c -> c.ioError().toString())
                .orElse("");
    }
}
