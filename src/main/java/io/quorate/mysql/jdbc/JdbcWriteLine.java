package io.quorate.mysql.jdbc;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.WriteTrial;
import io.quorate.mysql.WriteLine;
import io.quorate.mysql.WriteTable;
import io.quorate.mysql.connection.ConnectionGuard;
import io.quorate.mysql.connection.ServerConnection;
import io.quorate.mysql.sql.Deadline;
import io.quorate.mysql.sql.Row;
import io.quorate.mysql.sql.ServerException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Writes by one conditional statement. */
final class JdbcWriteLine implements WriteLine {

    private static final int NO_SUCH_SCHEMA = 1049;
    private static final int NO_SUCH_TABLE = 1146;
    /**
     * The disk is full or cannot be written (3, 20, 1021, 1026, 1030, 1114), the binary log cannot be (1598). Other errors
     * say more about the table than about the server.
     */
    private static final Set<Integer> UNABLE = Set.of(3, 20, 1021, 1026, 1030, 1114, 1598);

    private static final int LOCK_WAIT_TIMEOUT = 1205;
    /** What others can end, and what has a diagnosis of its own. */
    private static final Pattern NOT_TO_BLAME = Pattern.compile("lock|flush|semi-?sync", Pattern.CASE_INSENSITIVE);

    private final ConnectionGuard switchboard;
    private final Duration limit;
    private final WriteTable table;
    /** Whether an earlier write may hang in the server, unknown to this connection. */
    private boolean isOthersPossible = true;

    /** @param limit for an attempt, connecting included; a commit that takes longer has failed */
    JdbcWriteLine(ConnectionGuard switchboard, Duration limit, WriteTable table) {
        this.switchboard = switchboard;
        this.limit = limit;
        this.table = table;
    }

    @Override
    public WriteTrial attempt(Instant began) {
        Attempt attempt = new Attempt(began);
        try {
            return switchboard.call(limit, attempt);
        } catch (ServerException e) {
            String why = "A write was not committed: " + e.getMessage();
            if (attempt.isWriting && UNABLE.contains(e.errorNumber())) {
                return WriteTrial.unable(key(), began, why);
            }
            boolean hasHung = e.failure().kind() == ProbeFailure.Kind.TIMEOUT || e.errorNumber() == LOCK_WAIT_TIMEOUT;
            return attempt.isWriting && hasHung
                    ? WriteTrial.failed(key(), began, why)
                    : WriteTrial.notTried(key(), began, String.valueOf(e.getMessage()));
        }
    }

    private InstanceKey key() {
        return switchboard.key();
    }

    @Override
    public void close() {
        switchboard.close();
    }

    private final class Attempt implements ConnectionGuard.Call<WriteTrial> {

        private final Instant began;
        private boolean isWriting;

        Attempt(Instant began) {
            this.began = began;
        }

        @Override
        public void reconnected() {
            isOthersPossible = true;
            isWriting = false;
        }

        @Override
        public WriteTrial on(ServerConnection line, Deadline deadline) throws SQLException {
            Optional<WriteTrial> unfinished = isOthersPossible ? unfinished(line) : Optional.empty();
            if (unfinished.isPresent()) {
                return unfinished.get();
            }
            isOthersPossible = false;
            return write(line)
                    ? WriteTrial.written(key(), began)
                    : WriteTrial.notTried(key(), began, key() + " is read-only");
        }

        /** Whoever began it has given it up by now; a server that only waits for a lock notices that. */
        private Optional<WriteTrial> unfinished(ServerConnection line) throws SQLException {
            return line.ask(table.unfinished()).stream().findFirst().map(row -> {
                String state = row.textOrEmpty("state");
                String why = "A write has not been committed for " + row.numberOrZero("time") + " s; the server says: "
                        + (state.isBlank() ? "nothing" : state);
                return NOT_TO_BLAME.matcher(state).find()
                        ? WriteTrial.failed(key(), began, why)
                        : WriteTrial.unable(key(), began, why);
            });
        }

        private boolean write(ServerConnection line) throws SQLException {
            try {
                return writeRow(line);
            } catch (SQLException e) {
                if (e.getErrorCode() != NO_SUCH_TABLE && e.getErrorCode() != NO_SUCH_SCHEMA) {
                    throw e;
                }
                return create(line) && writeRow(line);
            }
        }

        private boolean writeRow(ServerConnection line) throws SQLException {
            isWriting = true;
            List<List<Row>> answers = line.askAll(List.of(table.write(), "SELECT ROW_COUNT() AS written"));
            return answers.get(1).get(0).numberOrZero("written") > 0;
        }

        /** Once in the life of a cluster: replicas get the table as they get all others. */
        private boolean create(ServerConnection line) throws SQLException {
            if (line.ask("SELECT @@global.read_only AS closed").get(0).isYes("closed")) {
                return false;
            }
            try {
                line.ask(table.create());
            } catch (SQLException e) {
                if (e.getErrorCode() != NO_SUCH_SCHEMA) {
                    throw e;
                }
                line.ask(table.createSchema());
                line.ask(table.create());
            }
            return true;
        }
    }
}
