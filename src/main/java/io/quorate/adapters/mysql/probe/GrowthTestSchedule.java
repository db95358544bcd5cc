package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the write probe tests whether one server's tables can grow. That test is DDL and writes 4 MB, so
 * it runs once to show that it works, and then only on a suspicion.
 */
public final class GrowthTestSchedule {

    private static final Duration INTERVAL_IN_STALL = Duration.ofSeconds(10);
    /** Longer, because the counters of a healthy application can be suspicious all day. */
    private static final Duration INTERVAL_FOR_COUNTERS = Duration.ofSeconds(30);

    private @Nullable StatusCounters previousCounters;
    private Instant lastTestAt = Instant.MIN;
    private boolean mayInsertsHaveFailed;
    private boolean hasPassed;

    /** Empty after an error, because the query can need a temporary table on the disk that is full. */
    public static List<Row> readCounters(Session session) throws SQLException {
        return BlockageReader.queryIfAllowed(session, StatusCounters.QUERY);
    }

    /**
     * Adds a reading of the counters, and tells whether to test now.
     *
     * @param isSuspected whether other evidence suggests a storage fault
     */
    public boolean isDue(List<Row> counterRows, boolean isSuspected, Instant now) {
        StatusCounters counters = StatusCounters.of(counterRows);
        StatusCounters increase = counters.since(previousCounters == null ? counters : previousCounters);
        previousCounters = counters;
        // A full table is always logged, but only MySQL 8.0.22 and later show the time of the last entry.
        boolean isLogSilent = counters.lastLoggedAt() > 0 && increase.lastLoggedAt() == 0;
        mayInsertsHaveFailed |=
                counterRows.isEmpty() || (!isLogSilent && increase.failedInserts() * 2 > increase.inserts());
        Duration pause = isSuspected ? INTERVAL_IN_STALL : INTERVAL_FOR_COUNTERS;
        boolean isDue = !hasPassed || ((isSuspected || mayInsertsHaveFailed) && !now.isBefore(lastTestAt.plus(pause)));
        hasPassed = !isDue;
        return isDue;
    }

    /** Records a test that found no fault. Until then, a test that was due stays due. */
    public void recordNoFault(Instant now) {
        hasPassed = true;
        lastTestAt = now;
        mayInsertsHaveFailed = false;
        // The test's own rollback must not cause the next test.
        previousCounters = null;
    }
}
