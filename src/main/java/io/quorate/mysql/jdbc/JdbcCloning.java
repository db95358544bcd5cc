package io.quorate.mysql.jdbc;

import io.quorate.model.InstanceKey;
import io.quorate.mysql.Accounts;
import io.quorate.mysql.Cloning;
import io.quorate.mysql.sql.Calls;
import io.quorate.mysql.sql.Failures;
import io.quorate.mysql.sql.Row;
import io.quorate.mysql.sql.ServerException;
import io.quorate.mysql.sql.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The clone plugin by statements. */
final class JdbcCloning implements Cloning {

    /** {@code Restart server failed (mysqld is not managed by supervisor process)}: the copy is whole, the server stops. */
    private static final int NOT_SUPERVISED = 3707;
    /** {@code Clone Donor Error}; the reason is part of the text. */
    private static final int DONOR_REFUSES = 3862;

    private static final String ACCESS_DENIED = ": 1045 ";

    /** A copy that runs does not outlive the server's process, whatever the table says after a crash. */
    private static final String LAST = "SELECT begin_time AS begun, state, error_message AS error,"
            + " begin_time < NOW() - INTERVAL (SELECT variable_value FROM performance_schema.global_status"
            + " WHERE variable_name = 'Uptime') SECOND AS is_older_than_server FROM performance_schema.clone_status";

    /** The other excluded engines keep no rows on the server's disk. */
    private static final String NOT_CLONED =
            "SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') FROM information_schema.tables"
                    + " WHERE table_type = 'BASE TABLE'"
                    + " AND UPPER(engine) NOT IN ('INNODB', 'PERFORMANCE_SCHEMA', 'MEMORY', 'BLACKHOLE', 'FEDERATED', 'MRG_MYISAM')"
                    + " AND NOT (table_schema = 'mysql' AND table_name IN ('general_log', 'slow_log'))"
                    + " ORDER BY table_schema, table_name";

    /** {@code information_schema.tables} lists only tables on which the account has a privilege. */
    private static final Pattern SEES_ALL_TABLES = Pattern.compile(
            "GRANT (.*, )?(ALL PRIVILEGES|SELECT|INSERT|UPDATE|DELETE|CREATE|DROP|REFERENCES|INDEX|ALTER|SHOW VIEW|TRIGGER)"
                    + "(, .*)? ON \\*\\.\\* TO .*");

    private final Calls calls;
    private final Calls onNewConnection;
    private final Accounts accounts;

    /** @param onNewConnection for what must not be sent again when the connection turns out to be broken */
    JdbcCloning(Calls calls, Calls onNewConnection, Accounts accounts) {
        this.calls = calls;
        this.onNewConnection = onNewConnection;
        this.accounts = accounts;
    }

    /** The lock is the one that a copy takes, and keeps nobody from writing. */
    @Override
    public void offer() throws ServerException {
        calls.call(session -> {
            session.askAll(List.of(
                    "SET SESSION lock_wait_timeout = 5",
                    "LOCK INSTANCE FOR BACKUP",
                    "UNLOCK INSTANCE",
                    "SET SESSION lock_wait_timeout = DEFAULT"));
            return load(session);
        });
    }

    @Override
    public Optional<List<String>> tablesLeftEmpty() throws ServerException {
        return calls.call(session -> {
            List<String> tables = firstColumn(session.ask(NOT_CLONED));
            boolean isKnown = !tables.isEmpty()
                    || firstColumn(session.ask("SHOW GRANTS")).stream().anyMatch(SEES_ALL_TABLES.asMatchPredicate());
            return isKnown ? Optional.of(tables) : Optional.empty();
        });
    }

    private static List<String> firstColumn(List<Row> rows) {
        return rows.stream().flatMap(row -> row.first().stream()).toList();
    }

    @Override
    public void prepare() throws ServerException {
        calls.call(JdbcCloning::load);
    }

    /** The list of plugins is a table, which super_read_only protects; read_only stays as it is. */
    private static boolean load(Session session) throws SQLException {
        boolean isLoaded = !session.ask(
                        "SELECT 1 FROM information_schema.plugins WHERE plugin_name = 'clone' AND plugin_status = 'ACTIVE'")
                .isEmpty();
        if (isLoaded) {
            return true;
        }
        boolean isClosed = session.ask("SELECT @@global.super_read_only AS closed").stream()
                .anyMatch(row -> row.isYes("closed"));
        if (isClosed) {
            session.ask("SET GLOBAL super_read_only = 0");
        }
        try {
            session.ask(Statements.INSTALL_CLONE);
        } finally {
            if (isClosed) {
                session.ask("SET GLOBAL super_read_only = 1");
            }
        }
        return true;
    }

    @Override
    public boolean take(InstanceKey donor) throws ServerException {
        return onNewConnection.call(session -> {
            // With super_read_only the server fails half-way, its data gone.
            session.ask("SET GLOBAL super_read_only = 0");
            session.ask(Statements.allowDonor(donor));
            try {
                takeAsAnybody(session, donor);
                return true;
            } catch (SQLException e) {
                if (e.getErrorCode() != NOT_SUPERVISED) {
                    throw e;
                }
                return false;
            }
        });
    }

    /** As with our own connections, the next account only where the one before is refused. */
    private void takeAsAnybody(Session session, InstanceKey donor) throws SQLException {
        List<Accounts.Account> known = accounts.of(donor);
        for (Accounts.Account account : known.subList(0, known.size() - 1)) {
            try {
                session.ask(statement(donor, account));
                return;
            } catch (SQLException e) {
                boolean isRefused = e.getErrorCode() == DONOR_REFUSES
                        && String.valueOf(e.getMessage()).contains(ACCESS_DENIED);
                if (!isRefused) {
                    throw e;
                }
            }
        }
        session.ask(statement(donor, known.get(known.size() - 1)));
    }

    private static String statement(InstanceKey donor, Accounts.Account account) {
        return Statements.cloneFrom(donor, account.user(), account.password());
    }

    @Override
    public Optional<Copy> last() throws ServerException {
        return calls.call(session -> {
            try {
                return session.ask(LAST).stream().findFirst().map(JdbcCloning::copy);
            } catch (SQLException e) {
                if (Failures.isUnknownToServer(e)) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    private static Copy copy(Row row) {
        String state = row.textOrEmpty("state");
        boolean isRunning = state.equals("In Progress") && !row.isYes("is_older_than_server");
        Copy.State known = isRunning ? Copy.State.RUNNING : Copy.State.FAILED;
        return new Copy(
                row.textOrEmpty("begun"),
                state.equals("Completed") ? Copy.State.DONE : known,
                row.textOrEmpty("error"));
    }
}
