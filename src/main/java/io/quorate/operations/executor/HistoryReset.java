package io.quorate.operations.executor;

import io.quorate.model.InstanceKey;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.TransactionHistory;
import io.quorate.mysql.sql.ServerException;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes a server count as executed another set than it did. Between deleting its history and telling it the new one it
 * counts nothing; so what it shall count is written down first, and stands in every failure from then on.
 */
final class HistoryReset {

    private static final int ATTEMPTS = 5;
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofSeconds(1);

    private final InstanceKey key;
    private final StatusSource status;
    private final TransactionHistory history;
    private final Pause pause;
    private final StepStateStore diary;

    /** Reads the server's present state. */
    interface StatusSource {
        ReplicationStatus read() throws ServerException;
    }

    HistoryReset(InstanceKey key, StatusSource status, TransactionHistory history, Pause pause, StepStateStore diary) {
        this.key = key;
        this.status = status;
        this.history = history;
        this.pause = pause;
        this.diary = diary;
    }

    /** All that was executed stays executed but for these. */
    Optional<String> forget(GtidSet errant) throws ServerException {
        ReplicationStatus now = status.read();
        Optional<GtidSet> executed = now.executed();
        if (executed.isEmpty()) {
            return Optional.of("its gtid_executed is unknown");
        }
        if (runs(now)) {
            return Optional.of("replication is running");
        }
        GtidSet kept = executed.get().subtract(errant);
        if (kept.equals(executed.get())) {
            return Optional.empty();
        }
        Optional<String> unwritten = diary.keep(key, kept);
        return unwritten.isPresent()
                ? unwritten.map(why -> "failed to store the GTID set to restore: " + why)
                : replace(kept);
    }

    private static boolean runs(ReplicationStatus status) {
        return status.channels().stream()
                .anyMatch(c -> c.ioThread() != ThreadState.STOPPED || c.sqlThread() != ThreadState.STOPPED);
    }

    private Optional<String> replace(GtidSet kept) {
        return attempt(() -> history.reset())
                .map(why -> "its binary logs could not be reset: " + why + "; if they were, then " + byHand(kept))
                .or(() -> restoreOrTell(kept));
    }

    private Optional<String> restoreOrTell(GtidSet kept) {
        try {
            return restore(kept).map(why -> why + "; " + byHand(kept));
        } catch (ServerException e) {
            return Optional.of(e.getMessage() + "; " + byHand(kept));
        }
    }

    /** Of a server that counts nothing as executed. */
    Optional<String> restore(GtidSet kept) throws ServerException {
        GtidSet present = status.read().executed().orElse(kept);
        if (!present.isEmpty()) {
            return Optional.of("its gtid_executed is " + present.toLine());
        }
        Optional<String> failure = attempt(() -> history.setPurged(kept));
        if (failure.isPresent()) {
            return failure;
        }
        GtidSet result = status.read().executed().orElse(present);
        if (result.contains(kept)) {
            diary.finished(key);
            return Optional.empty();
        }
        return Optional.of("its gtid_executed is " + result.toLine() + " instead of " + kept.toLine());
    }

    private static String byHand(GtidSet kept) {
        return "restore its GTID set before starting replication: repeat the operation, or SET GLOBAL"
                + " gtid_purged = '" + kept.toLine() + "'";
    }

    private interface Statement {
        void run() throws ServerException;
    }

    /** The last failure; empty when it succeeded. */
    private Optional<String> attempt(Statement statement) {
        Optional<String> failure = Optional.empty();
        for (int i = 0; i < ATTEMPTS; i++) {
            if (i > 0) {
                pause.take(BETWEEN_ATTEMPTS);
            }
            try {
                statement.run();
                return Optional.empty();
            } catch (ServerException e) {
                failure = Optional.of(String.valueOf(e.getMessage()));
            }
        }
        return failure;
    }
}
