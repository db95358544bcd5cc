package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Concludes from one server's {@link StatusCounters} in successive probes whether its clients get errors. */
final class ClientErrors {

    /** A server at its connection limit need not refuse a client between every two probes. */
    private static final Duration REFUSAL_MEMORY = Duration.ofSeconds(4);

    /** Together, these keep one burst of errors, or an occasional duplicate key on an idle server, from being an outage. */
    private static final int MIN_FAILED_INSERTS = 10;

    private static final Duration MIN_FAILURE_DURATION = Duration.ofSeconds(3);
    private static final Duration FAILURE_MEMORY = Duration.ofSeconds(12);

    private record Failures(long seenAt, long count) {}

    /** The probes with failed inserts, since the last one that saw a commit, and including that one. */
    private final Deque<Failures> failures = new ArrayDeque<>(0);

    private @Nullable StatusCounters previousCounters;
    private long previousProbeAt;
    private List<Row> previousPosition = List.of();
    private boolean refusesClients;
    private long lastRefusalSeenAt;
    private boolean mayHaveLoggedFailure;

    /**
     * Adds the readings of a probe.
     *
     * @param position the position of the binary log; empty if it is unknown, or if commits come from a source
     * @param now as from {@link System#nanoTime}
     */
    void update(StatusCounters counters, List<Row> position, long now) {
        StatusCounters increase = counters.since(previousCounters == null ? counters : previousCounters);
        boolean hasRefused = increase.refusedConnections() > 0;
        lastRefusalSeenAt = hasRefused ? now : lastRefusalSeenAt;
        refusesClients = hasRefused || (refusesClients && now - lastRefusalSeenAt < REFUSAL_MEMORY.toNanos());
        mayHaveLoggedFailure = increase.rollbacks() > 0 && increase.lastLoggedAt() > 0;

        if (position.isEmpty() || !position.equals(previousPosition)) {
            failures.clear();
            previousPosition = position;
        }
        // The previous probe always counts, however long the poll interval is.
        failures.removeIf(old -> old.seenAt() != previousProbeAt && now - old.seenAt() > FAILURE_MEMORY.toNanos());
        if (increase.failedInserts() > 0) {
            failures.add(new Failures(now, increase.failedInserts()));
        }
        previousCounters = counters;
        previousProbeAt = now;
    }

    boolean refusesClients() {
        return refusesClients;
    }

    /** Whether the error log, which is slow to read, may explain a rollback since the previous probe. */
    boolean mayHaveLoggedFailure() {
        return mayHaveLoggedFailure;
    }

    /** Whether inserts keep failing while nothing is committed. */
    boolean areInsertsFailing() {
        return !failures.isEmpty()
                && failures.getLast().seenAt() - failures.getFirst().seenAt() >= MIN_FAILURE_DURATION.toNanos()
                && failures.stream().mapToLong(Failures::count).sum() >= MIN_FAILED_INSERTS;
    }
}
