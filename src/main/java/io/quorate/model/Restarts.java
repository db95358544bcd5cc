package io.quorate.model;

import java.time.Duration;
import java.time.Instant;

/**
 * Estimates a server's start time from its uptime, which needs neither the server's clock nor an earlier probe by this
 * node. Only {@link #wasRunningAt} is exact.
 */
public final class Restarts {

    private Restarts() {}

    /**
     * Whether the server may have started after the given time, according to the last successful probe. Uptime has a
     * resolution of one second, so this can also be true of a process that started up to three seconds earlier.
     */
    public static boolean mayHaveStartedAfter(Observation observation, Instant moment) {
        return observation
                .instance()
                .flatMap(server -> observation
                        .lastSeen()
                        .map(probeStartedAt ->
                                probeStartedAt.plus(observation.latency()).minus(server.uptime())))
                .filter(start -> start.plusSeconds(1).isAfter(moment))
                .isPresent();
    }

    /** Whether two probes prove that the server has been running since before the given time. */
    public static boolean wasRunningAt(Observation observation, Instant moment) {
        return observation
                .continuity()
                .knownRunningAt()
                .filter(time -> !time.isAfter(moment))
                .isPresent();
    }

    /** Every start opens a new binary log file. False if that is unknown, or if the log was rotated. */
    static boolean isSameProcess(Instance earlier, Instance later) {
        BinlogCoordinates before = earlier.binaryLog().coordinates();
        return !before.isEmpty()
                && before.file().equals(later.binaryLog().coordinates().file())
                && earlier.uptime().compareTo(later.uptime()) <= 0;
    }

    /** Whether a server that has just been probed is read-only, and has started within the given time. */
    public static boolean isReadOnlyAfterRestart(Instance server, Duration period) {
        return server.isReadOnly() && server.uptime().compareTo(period) < 0;
    }
}
