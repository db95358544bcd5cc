package io.quorate.prepare;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.mysql.dialect.Dialect;
import io.quorate.mysql.sql.Deadline;
import io.quorate.mysql.sql.Row;
import io.quorate.mysql.sql.SqlErrors;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Executes the steps of a plan. */
final class StepRunner {

    private static final Duration WAIT_LIMIT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 50;

    /** A syntax error, a string that is too long, and a wrong value: their messages quote part of the statement. */
    private static final Set<Integer> ERRORS_THAT_QUOTE = Set.of(1064, 1470, 1525);

    private final AdminSessions sessions;
    private final Fleet fleet;

    StepRunner(AdminSessions sessions, Fleet fleet) {
        this.sessions = sessions;
        this.fleet = fleet;
    }

    void run(Step step) throws SQLException, InterruptedException {
        if (step instanceof Step.Statement statement) {
            execute(statement);
        } else if (step instanceof Step.AwaitSource wait) {
            awaitSource(wait);
        } else {
            Deadline deadline = Deadline.in(WAIT_LIMIT);
            while (query(step.server(), "SHOW GLOBAL STATUS LIKE 'Ongoing_anonymous_transaction_count'").stream()
                    .anyMatch(row -> row.isYes("value"))) {
                pause(deadline, "a transaction without a GTID is still running");
            }
        }
    }

    private void execute(Step.Statement statement) throws SQLException {
        try {
            query(statement.server(), statement.sql().reveal());
        } catch (SQLException e) {
            boolean hasPassword = !statement.text().equals(statement.sql().reveal());
            throw hasPassword && ERRORS_THAT_QUOTE.contains(e.getErrorCode())
                    ? new SQLException(
                            "check the length and characters of the user name and password",
                            e.getSQLState(),
                            e.getErrorCode())
                    : e;
        }
    }

    private void awaitSource(Step.AwaitSource wait) throws SQLException, InterruptedException {
        Deadline deadline = Deadline.in(WAIT_LIMIT);
        BinlogCoordinates target = query(
                        wait.source(), dialect(wait.source()).binlogPosition().get(0))
                .stream()
                .map(row -> BinlogCoordinates.binary(row.textOrEmpty("file"), row.numberOrZero("position")))
                .findFirst()
                .orElseThrow(() -> SqlErrors.notSent("its source " + wait.source() + " has no binary log"));
        while (true) {
            Row status = query(
                            wait.server(),
                            dialect(wait.server()).replicationStatus().get(0))
                    .stream()
                    .filter(row -> ServerReader.channelName(row).equals(wait.channel()))
                    .findFirst()
                    .orElseThrow(() -> SqlErrors.notSent("its replication channel was removed"));
            // The applier's message is not shown, because it quotes a statement that could contain a password.
            if (status.isYes("last_sql_errno")) {
                throw SqlErrors.notSent("replication stopped with error " + status.textOrEmpty("last_sql_errno")
                        + "; see its replica status");
            }
            if (status.isYes("last_io_errno")) {
                throw SqlErrors.notSent("replication cannot connect: " + status.textOrEmpty("last_io_error"));
            }
            BinlogCoordinates applied = BinlogCoordinates.binary(
                    status.textOrEmpty("relay_source_log_file", "relay_master_log_file"),
                    status.numberOrZero("exec_source_log_pos", "exec_master_log_pos"));
            if (ServerReader.isRunning(status) && !applied.isEmpty() && !target.isAfter(applied)) {
                return;
            }
            pause(deadline, "it has not caught up with " + wait.source());
        }
    }

    private static void pause(Deadline deadline, String obstacle) throws SQLException, InterruptedException {
        if (deadline.isExpired()) {
            throw SqlErrors.notSent(obstacle + " after " + deadline.limit().toSeconds() + " seconds");
        }
        Thread.sleep(POLL_MILLIS);
    }

    private List<Row> query(InstanceKey server, String sql) throws SQLException {
        return sessions.to(server).query(sql);
    }

    private Dialect dialect(InstanceKey key) {
        return fleet.servers().stream()
                .filter(server -> server.key().equals(key))
                .findFirst()
                .orElseThrow()
                .dialect();
    }
}
