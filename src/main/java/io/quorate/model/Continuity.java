package io.quorate.model;

import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What only this node's own consecutive probes of a server can show.
 *
 * @param knownRunningAt the end of the earliest probe since which the server has certainly not restarted; empty if only the
 *     last successful probe shows that
 * @param refusedSince the start of the current series of failures, if a closed or refused connection began it. Empty after a
 *     timeout or a gap between two calls, because the server may have been cut off and kept running meanwhile
 * @param sourceLostAt the start of the first probe that found the I/O thread disconnected; empty unless the thread was connected
 *     at the probe before, and after an attempt to connect has timed out
 * @param previousPosition what the server had written at the successful probe before the last one
 */
public record Continuity(
        Optional<Instant> knownRunningAt,
        Optional<Instant> refusedSince,
        Optional<Instant> sourceLostAt,
        Optional<Position> previousPosition) {

    static final Continuity NONE =
            new Continuity(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Far longer than the interval between two pings of a primary, unless this node was paused or has very many to ping. */
    private static final Duration MAX_GAP = Duration.ofSeconds(2);

    /** @param executed empty without GTIDs */
    public record Position(Optional<GtidSet> executed, BinlogCoordinates binlogEnd, Instant readAt) {}

    static Continuity afterSuccess(Observation before, Instance server, Instant startedAt) {
        boolean isSameProcess = before.observer().isEmpty()
                && before.instance()
                        .filter(earlier -> Restarts.isSameProcess(earlier, server))
                        .isPresent();
        Optional<Instant> runningAt = isSameProcess
                ? before.continuity().knownRunningAt.or(() -> before.lastSeen().map(at -> at.plus(before.latency())))
                : Optional.empty();
        return new Continuity(runningAt, Optional.empty(), sourceLostAt(before, server, startedAt), positionOf(before));
    }

    static Continuity afterFailure(
            Observation before, ProbeFailure cause, Instant startedAt, Instant endedAt, Instant lastPingAt) {
        Instant answeredAt = before.lastSeen().filter(lastPingAt::isBefore).orElse(lastPingAt);
        boolean hasJustAnswered = answeredAt.plus(MAX_GAP).isAfter(endedAt);
        Continuity known = before.continuity();
        Optional<Instant> refusedSince = before.isLastCheckValid()
                ? Optional.of(startedAt).filter(at -> hasJustAnswered && cause.kind() == ProbeFailure.Kind.REFUSED)
                : known.refusedSince;
        return new Continuity(known.knownRunningAt, refusedSince, known.sourceLostAt, known.previousPosition);
    }

    private static Optional<Position> positionOf(Observation observation) {
        return observation
                .instance()
                .flatMap(server -> observation
                        .lastSeen()
                        .map(at -> new Position(
                                server.executedGtids(), server.binaryLog().coordinates(), at)));
    }

    private static Optional<Instant> sourceLostAt(Observation before, Instance server, Instant startedAt) {
        if (server.channel()
                .filter(now -> isDisconnected(now) && !now.ioError().isConnectTimeout())
                .isEmpty()) {
            return Optional.empty();
        }
        return before.channel()
                .flatMap(earlier ->
                        earlier.ioThread().isRunning() ? Optional.of(startedAt) : before.continuity().sourceLostAt);
    }

    private static boolean isDisconnected(ReplicationChannel channel) {
        return channel.ioThread() == ThreadState.CONNECTING
                || (channel.ioThread() == ThreadState.STOPPED
                        && channel.ioError().isLostConnection());
    }
}
