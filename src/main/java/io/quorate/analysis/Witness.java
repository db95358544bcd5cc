package io.quorate.analysis;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** One replica and its {@link Testimony}. */
public record Witness(Member replica, Testimony testimony) {

    /** How long a replica that received something is believed to be still connected. */
    private static final Duration RECEIVED_LATELY = Duration.ofSeconds(2);

    /** A forced reconnect that takes longer does not hold up the verdict. */
    private static final Duration RECONNECT_AWAITED = Duration.ofSeconds(3);

    /**
     * @param isValid whether the replica answers
     * @param failure of its source; empty when that answers, then any observation of this process
     *     is young enough
     */
    static Witness of(
            Member replica,
            boolean isValid,
            Optional<SourceFailure> failure,
            AnalysisSettings settings,
            AnalysisMemory memory) {
        return new Witness(replica, testimony(replica, isValid, failure, settings, memory));
    }

    private static Testimony testimony(
            Member replica,
            boolean isValid,
            Optional<SourceFailure> failure,
            AnalysisSettings settings,
            AnalysisMemory memory) {
        Optional<Instant> seen = replica.observation().lastSeen();
        if (!isValid || seen.isEmpty() || replica.instance().isEmpty()) {
            return Testimony.UNREACHABLE;
        }
        Instant youngEnough = failure.map(SourceFailure::since)
                .filter(since -> since.isAfter(memory.startedAt()))
                .orElse(memory.startedAt());
        if (seen.get().isBefore(youngEnough)) {
            return Testimony.STALE;
        }
        Optional<Testimony> dated = failure.flatMap(current -> duringFailure(replica, seen.get(), current, memory));
        if (dated.isPresent()) {
            return dated.get();
        }
        return switch (IoState.of(replica.instance().get())) {
            case RUNNING ->
                memory.hasReceived(replica.key(), youngEnough, RECEIVED_LATELY)
                        ? Testimony.RECEIVING
                        : Testimony.CONNECTED;
            case LOST_CONNECTION -> Testimony.LOST_CONNECTION;
            case CONNECTING ->
                isStuck(replica.key(), seen.get(), failure, settings, memory)
                        ? Testimony.CANNOT_CONNECT
                        : Testimony.CONNECTING;
            case OTHER_ERROR -> Testimony.OTHER_ERROR;
            case STOPPED, NONE -> Testimony.STOPPED;
        };
    }

    /** Empty when the state of the I/O thread decides. */
    private static Optional<Testimony> duringFailure(
            Member replica, Instant seen, SourceFailure failure, AnalysisMemory memory) {
        Optional<ForcedReconnect> forced = memory.sources().reconnectOf(replica.key());
        if (forced.filter(attempt -> attempt.result() == ForcedReconnect.Result.PENDING
                        && seen.isBefore(attempt.began().plus(RECONNECT_AWAITED)))
                .isPresent()) {
            return Optional.of(Testimony.CONNECTING);
        }
        if (forced.filter(attempt -> seen.isBefore(attempt.ended())).isPresent()) {
            return Optional.of(Testimony.STALE);
        }
        return replica.instance()
                .flatMap(Instance::channel)
                .filter(channel ->
                        !channel.ioThread().isRunning() && channel.ioError().isLostConnection())
                .map(channel -> failure.isConfirmedBy(replica.key(), channel)
                        ? Testimony.LOST_CONNECTION
                        : unconfirmed(channel));
    }

    private static Testimony unconfirmed(ReplicationChannel channel) {
        return switch (StoppedReceiver.of(channel)) {
            case NOT_APPLICABLE -> Testimony.UNCONFIRMED_ERROR;
            case GAVE_UP, MAY_HAVE_GIVEN_UP -> Testimony.GAVE_UP;
            case BY_OPERATOR -> Testimony.STOPPED;
        };
    }

    private static boolean isStuck(
            InstanceKey replica,
            Instant seen,
            Optional<SourceFailure> failure,
            AnalysisSettings settings,
            AnalysisMemory memory) {
        return memory.stateSince(replica)
                .map(since -> failure.map(SourceFailure::lastAlive)
                        .filter(since::isBefore)
                        .orElse(since))
                .map(since -> !since.plus(settings.reconnectPatience()).isAfter(seen))
                .orElse(false);
    }

    public InstanceKey key() {
        return replica.key();
    }

    /** Whether restarting its I/O thread, and nothing else, can turn an undecided case into a decided one. */
    boolean canBeAskedToReconnect() {
        return testimony == Testimony.CONNECTED
                && replica.instance()
                        .flatMap(i -> i.channel())
                        .map(Witness::losesNothing)
                        .orElse(false);
    }

    /** Whether the replica waits out its connect retry or has given up, and restarting its I/O thread keeps its relay logs. */
    static boolean canRetryNow(Member replica) {
        return replica.instance()
                .flatMap(Instance::channel)
                .filter(channel -> channel.ioThread() == ThreadState.CONNECTING
                        ? channel.ioError().isLostConnection()
                        : StoppedReceiver.of(channel).mayBeRestarted())
                .filter(Witness::losesNothing)
                .isPresent();
    }

    /** With GTIDs, MariaDB purges its relay logs when a thread starts while both are stopped. */
    private static boolean losesNothing(ReplicationChannel channel) {
        return channel.gtidMode() != ReplicationChannel.Positioning.MARIADB_GTID
                || channel.sqlThread().isRunning();
    }

    Evidence evidence(InstanceKey source) {
        Instant at = replica.observation().lastSeen().orElse(Instant.EPOCH);
        return new Evidence(key(), at, sentence(source));
    }

    private String sentence(InstanceKey source) {
        return switch (testimony) {
            case LOST_CONNECTION -> "lost its connection to " + source + " (" + ioError() + ")";
            case CANNOT_CONNECT -> "has been trying to connect to " + source + " without an answer";
            case RECEIVING -> "still receives from " + source;
            case CONNECTED -> "its I/O thread is running and reports a connection to " + source;
            case CONNECTING -> "is connecting to " + source + " and has not failed yet: no evidence";
            case STALE -> "was not probed since the failure began: no evidence";
            case UNCONFIRMED_ERROR ->
                "has an error that may not belong to this failure (" + ioError() + "): no evidence";
            case GAVE_UP ->
                "its I/O thread has stopped with an error that may not belong to this failure (" + ioError()
                        + "): no evidence until the thread is started";
            case STOPPED -> "its I/O thread was stopped manually: no evidence";
            case OTHER_ERROR -> "its I/O thread has an unrelated error (" + ioError() + "): no evidence";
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
