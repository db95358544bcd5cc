package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.WriteProbeConnection;
import io.quorate.adapters.mysql.WriteProbeTable;
import io.quorate.adapters.mysql.connection.ConnectionGuard;
import io.quorate.adapters.mysql.connection.ServerConnection;
import io.quorate.adapters.mysql.probe.BinaryLogSpace;
import io.quorate.adapters.mysql.probe.GrowthTestSchedule;
import io.quorate.adapters.mysql.probe.StorageActivity;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.WriteCheckResult;
import io.quorate.model.WriteCheckResult.Result;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Runs the statements of {@link WriteProbeTable}. Only the growth test can prove that tables are full: its table is
 * new, so no trigger or lock of a client can make it fail with a storage error.
 */
final class JdbcWriteProbeConnection implements WriteProbeConnection {

    private static final int OUT_OF_RANGE = 1690;
    private static final int LOCK_WAIT_TIMEOUT = 1205;
    private static final int DEADLOCK = 1213;
    /** The server has become read-only or is shutting down, or a takeover has killed the statement. */
    private static final Set<Integer> INTERRUPTIONS = Set.of(1053, 1290, 1317, 1836, 1927);

    private static final Set<Integer> DISK_FULL_ERRORS = Set.of(1021, 1114, 3675);
    /** These errors quote the cause, which can also be a lack of memory or of file descriptors. */
    private static final Set<Integer> FILE_ERRORS = Set.of(1, 3, 1004, 1005, 1026, 1030);
    /** EIO, ENOSPC, EROFS, EDQUOT and the handler's "no more room in record file". */
    private static final Pattern STORAGE_CAUSE =
            Pattern.compile("(?i)(?:errno|errcode|error):? (?:5|28|30|122|135)\\b");

    private final GrowthTestSchedule growthTests = new GrowthTestSchedule();
    private final ConnectionGuard guard;
    private final Duration timeout;
    private final WriteProbeTable table;
    /** Whether a write from another connection may still hang in the server. */
    private boolean mayHavePendingWrite = true;

    /** Present if the previous attempt found the commit of a probe hanging. */
    private Optional<StorageActivity> lastActivity = Optional.empty();

    /** @param timeout for one attempt, including connecting; a slower commit counts as failed */
    JdbcWriteProbeConnection(ConnectionGuard guard, Duration timeout, WriteProbeTable table) {
        this.guard = guard;
        this.timeout = timeout;
        this.table = table;
    }

    @Override
    public WriteCheckResult attempt(Instant startedAt, boolean isSuspected) {
        Attempt attempt = new Attempt(startedAt, isSuspected);
        try {
            return guard.call(timeout, attempt);
        } catch (ServerException e) {
            // Only a new connection sees a global privilege that is granted later.
            guard.close();
            return attempt.result(attempt.isWriting ? classify(e) : Result.NOT_TRIED, String.valueOf(e.getMessage()));
        }
    }

    private static Result classify(ServerException error) {
        int number = error.errorNumber();
        if (error.failure().kind() == ProbeFailure.Kind.TIMEOUT || isLockError(number)) {
            return Result.FAILED;
        }
        return number == 0 || error.failure().isUnreachable() || INTERRUPTIONS.contains(number)
                ? Result.NOT_TRIED
                : Result.UNAVAILABLE;
    }

    private static boolean isLockError(int number) {
        return number == LOCK_WAIT_TIMEOUT || number == DEADLOCK;
    }

    private static boolean isStorageError(SQLException error) {
        String message = String.valueOf(error.getMessage());
        // The name of an internal temporary table, whose volume any client can fill.
        if (message.contains("#sql")) {
            return false;
        }
        return DISK_FULL_ERRORS.contains(error.getErrorCode())
                || (FILE_ERRORS.contains(error.getErrorCode())
                        && STORAGE_CAUSE.matcher(message).find());
    }

    private InstanceKey key() {
        return guard.key();
    }

    @Override
    public void close() {
        guard.close();
    }

    private final class Attempt implements ConnectionGuard.Call<WriteCheckResult> {

        private final Instant startedAt;
        private final boolean isSuspected;
        private boolean isWriting;

        Attempt(Instant startedAt, boolean isSuspected) {
            this.startedAt = startedAt;
            this.isSuspected = isSuspected;
        }

        @Override
        public void onReconnect() {
            mayHavePendingWrite = true;
            isWriting = false;
        }

        @Override
        public WriteCheckResult run(ServerConnection connection, CallDeadline deadline) throws SQLException {
            Optional<StorageActivity> earlierActivity = lastActivity;
            lastActivity = Optional.empty();
            Row session = connection
                    .queryAll(List.of(
                            WriteProbeTable.RESET_SQL,
                            "SELECT @@global.read_only AS read_only, SUBSTRING_INDEX(USER(), '@', 1) AS user"))
                    .get(1)
                    .get(0);
            if (session.isReadOnly()) {
                return result(Result.NOT_TRIED, key() + " is read-only");
            }
            // Unlike information_schema.processlist, this statement needs no disk.
            List<Row> threads =
                    isSuspected || mayHavePendingWrite ? connection.query("SHOW FULL PROCESSLIST") : List.of();
            BinaryLogSpace logSpace =
                    isSuspected ? BinaryLogSpace.read(connection, threads) : BinaryLogSpace.NO_EVIDENCE;
            if (logSpace == BinaryLogSpace.FULL) {
                return result(Result.BINARY_LOG_FULL, "A commit waits for space on the volume of the binary log");
            }
            Optional<WriteCheckResult> pendingWrite = pendingWrite(threads, session.textOrEmpty("user"));
            mayHavePendingWrite = pendingWrite.isPresent();
            if (pendingWrite.isPresent()) {
                return StorageActivity.isProbeCommitting(threads, session.textOrEmpty("user"))
                                && hasStoodStill(connection, earlierActivity)
                        ? result(
                                Result.STALLED,
                                pendingWrite.get().message() + ", and neither logs nor data files advance")
                        : pendingWrite.get();
            }
            List<Row> counters = GrowthTestSchedule.readCounters(connection);
            isWriting = true;
            return write(connection, counters)
                    .map(error -> result(
                            logSpace == BinaryLogSpace.MAY_BE_FULL ? Result.BINARY_LOG_FULL : Result.CANNOT_WRITE,
                            "Tables cannot grow: " + error.getMessage()))
                    .orElseGet(() -> WriteCheckResult.written(key(), startedAt));
        }

        private boolean hasStoodStill(ServerConnection connection, Optional<StorageActivity> earlier)
                throws SQLException {
            StorageActivity activity = StorageActivity.read(connection);
            lastActivity = Optional.of(activity);
            return earlier.filter(activity::hasStoodStillSince).isPresent();
        }

        /** Reports an earlier probe write that still hangs in the server; empty if there is none. */
        private Optional<WriteCheckResult> pendingWrite(List<Row> threads, String user) {
            return threads.stream()
                    .filter(row ->
                            row.textOrEmpty("user").equals(user) && WriteProbeTable.isProbe(row.textOrEmpty("info")))
                    .max(Comparator.comparingLong(row -> row.numberOrZero("time")))
                    .map(row -> result(
                            Result.FAILED,
                            "A write has not been committed for " + row.numberOrZero("time")
                                    + " s; its process list state is '" + row.textOrEmpty("state") + "'"));
        }

        /** Returns the storage error of the growth test, and throws any other error. */
        private Optional<SQLException> write(ServerConnection connection, List<Row> counters) throws SQLException {
            try {
                connection.queryAll(table.commitSql(timeout.toSeconds() + 1));
            } catch (SQLException e) {
                if (!isStorageError(e) || !SqlErrors.leavesConnectionUsable(e)) {
                    throw e;
                }
                connection.query("ROLLBACK");
                return Optional.of(testGrowthIfDue(connection, counters, /* hasEvidence= */ true)
                        .orElseThrow(() -> e));
            }
            return testGrowthIfDue(connection, counters, isSuspected);
        }

        private Optional<SQLException> testGrowthIfDue(
                ServerConnection connection, List<Row> counters, boolean hasEvidence) throws SQLException {
            if (!growthTests.isDue(counters, hasEvidence, startedAt)) {
                return Optional.empty();
            }
            try {
                connection.queryAll(table.growthSql());
            } catch (SQLException e) {
                if (isStorageError(e)) {
                    return Optional.of(e);
                }
                // A backup lock blocks DDL, and no client's write. After a timeout, the next attempt tests only the
                // commit.
                if (e.getErrorCode() == 0) {
                    growthTests.recordNoFault(startedAt);
                }
                if (e.getErrorCode() != OUT_OF_RANGE && !isLockError(e.getErrorCode())) {
                    throw e;
                }
            }
            growthTests.recordNoFault(startedAt);
            return Optional.empty();
        }

        private WriteCheckResult result(Result result, String message) {
            return new WriteCheckResult(key(), startedAt, result, message);
        }
    }
}
