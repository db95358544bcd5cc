package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

final class JdbcCloning implements Cloning.Writer {

    /**
     * {@code Restart server failed (mysqld is not managed by supervisor process)}: the clone is complete, and the
     * server shuts down.
     */
    private static final int NOT_SUPERVISED = 3707;
    /** {@code Clone Donor Error}; the reason is part of the text. */
    private static final int DONOR_ERROR = 3862;

    private static final String ACCESS_DENIED = ": 1045 ";

    /**
     * After a crash the table may still show "In Progress", so the query also checks whether the clone began before the
     * server started.
     */
    private static final String CLONE_STATUS = "SELECT begin_time AS begun, state, error_message AS error,"
            + " begin_time < NOW() - INTERVAL (SELECT variable_value FROM performance_schema.global_status"
            + " WHERE variable_name = 'Uptime') SECOND AS is_older_than_server FROM performance_schema.clone_status";

    private static final String IDENTITY = "SELECT @@server_uuid AS uuid, @@global.gtid_executed AS executed";

    /** NULL until the server has an estimate. */
    private static final String PERCENT_COPIED =
            "SELECT LEAST(100, 100 * SUM(data) DIV NULLIF(SUM(estimate), 0)) FROM performance_schema.clone_progress";

    /**
     * Lists the tables whose rows a clone omits. InnoDB is excluded because it is cloned, and the other excluded
     * engines keep no rows on the server's disk.
     */
    private static final String TABLES_NOT_CLONED_QUERY =
            "SELECT CONCAT(table_schema, '.', table_name, ' (', engine, ')') FROM information_schema.tables"
                    + " WHERE table_type = 'BASE TABLE'"
                    + " AND UPPER(engine) NOT IN ('INNODB', 'PERFORMANCE_SCHEMA', 'MEMORY', 'BLACKHOLE', 'FEDERATED', 'MRG_MYISAM')"
                    + " AND NOT (table_schema = 'mysql' AND table_name IN ('general_log', 'slow_log'))"
                    + " ORDER BY table_schema, table_name";

    /**
     * Matches a global grant that lets the account see every table. {@code information_schema.tables} lists only tables
     * on which the account has a privilege.
     */
    private static final Pattern GRANT_ON_ALL_TABLES = Pattern.compile(
            "GRANT (.*, )?(ALL PRIVILEGES|SELECT|INSERT|UPDATE|DELETE|CREATE|DROP|REFERENCES|INDEX|ALTER|SHOW VIEW|TRIGGER)"
                    + "(, .*)? ON \\*\\.\\* TO .*");

    private final SessionRunner calls;
    private final Accounts accounts;
    private final MySqlSettings.Tls tls;

    JdbcCloning(SessionRunner calls, Accounts accounts, MySqlSettings.Tls tls) {
        this.tls = tls;
        this.calls = calls;
        this.accounts = accounts;
    }

    /** Tests {@code BACKUP_ADMIN} by taking the backup lock that a clone needs. The lock does not block DML. */
    @Override
    public void prepareDonor(SuperReadOnlyPermit permit) throws ServerException {
        calls.call(session -> {
            session.queryAll(List.of(
                    "SET SESSION lock_wait_timeout = 5",
                    "LOCK INSTANCE FOR BACKUP",
                    "UNLOCK INSTANCE",
                    "SET SESSION lock_wait_timeout = DEFAULT"));
            return installPlugin(session, permit);
        });
    }

    @Override
    public Optional<List<String>> tablesNotCloned() throws ServerException {
        return listNames(TABLES_NOT_CLONED_QUERY);
    }

    @Override
    public Optional<List<String>> userDatabases() throws ServerException {
        return listNames("SELECT schema_name FROM information_schema.schemata"
                + " WHERE schema_name NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1");
    }

    @Override
    public void limitBandwidth(int mebibytesPerSecond) throws ServerException {
        calls.call(session -> session.query("SET GLOBAL clone_max_data_bandwidth = " + mebibytesPerSecond));
    }

    /** Empty if the query finds nothing and the account may be unable to see everything. */
    private Optional<List<String>> listNames(String query) throws ServerException {
        return calls.call(session -> {
            List<String> names = firstColumn(session.query(query));
            boolean isConclusive = !names.isEmpty()
                    || firstColumn(session.query("SHOW GRANTS")).stream()
                            .anyMatch(GRANT_ON_ALL_TABLES.asMatchPredicate());
            return isConclusive ? Optional.of(names) : Optional.empty();
        });
    }

    private static List<String> firstColumn(List<Row> rows) {
        return rows.stream().flatMap(row -> row.first().stream()).toList();
    }

    @Override
    public void prepareRecipient(SuperReadOnlyPermit permit) throws ServerException {
        calls.call(session -> installPlugin(session, permit));
    }

    /**
     * {@code INSTALL PLUGIN} writes to a table, so {@code super_read_only} is cleared temporarily. {@code read_only} is
     * unchanged.
     */
    private static boolean installPlugin(Session session, SuperReadOnlyPermit permit) throws SQLException {
        boolean isLoaded = !session.query(
                        "SELECT 1 FROM information_schema.plugins WHERE plugin_name = 'clone' AND plugin_status = 'ACTIVE'")
                .isEmpty();
        if (!isLoaded) {
            SuperReadOnly.runWithout(session, permit, _ -> session.query(Statements.INSTALL_CLONE));
        }
        return true;
    }

    @Override
    public boolean cloneFrom(InstanceKey donor, String serverUuid, GtidSet executed, SuperReadOnlyPermit permit)
            throws ServerException {
        return calls.call(session -> {
            JdbcChannelSettings.requireConfidential(session);
            requireUnchanged(session, serverUuid, executed);
            // Clear super_read_only first. With it set, the clone fails after the server's data has already been
            // deleted.
            if (SuperReadOnly.isOn(session)) {
                SuperReadOnly.clear(session, permit, /* isMariaDb= */ false);
            }
            session.query(Statements.allowDonor(donor));
            try {
                cloneWithAnyAccount(session, donor);
                return true;
            } catch (SQLException e) {
                if (e.getErrorCode() != NOT_SUPERVISED) {
                    throw e;
                }
                return false;
            }
        });
    }

    /** The clone may run on a new connection, which could reach another server than the one that was checked. */
    private static void requireUnchanged(Session session, String serverUuid, GtidSet executed) throws SQLException {
        boolean isUnchanged = session.query(IDENTITY).stream()
                .anyMatch(row -> row.textOrEmpty("uuid").equalsIgnoreCase(serverUuid)
                        && OracleGtidSet.tryParse(row.textOrEmpty("executed"))
                                .filter(executed::equals)
                                .isPresent());
        if (!isUnchanged) {
            throw new SQLException("the server's UUID or GTID set has just changed, so the clone was not started");
        }
    }

    /** Tries the next account only if the donor denies access to the previous one. */
    private void cloneWithAnyAccount(Session session, InstanceKey donor) throws SQLException {
        List<Accounts.Account> candidates = accounts.forServer(donor);
        for (Accounts.Account account : candidates.subList(0, candidates.size() - 1)) {
            try {
                session.query(cloneStatement(donor, account));
                return;
            } catch (SQLException e) {
                boolean isAccessDenied = e.getErrorCode() == DONOR_ERROR
                        && String.valueOf(e.getMessage()).contains(ACCESS_DENIED);
                if (!isAccessDenied) {
                    throw e;
                }
            }
        }
        session.query(cloneStatement(donor, candidates.get(candidates.size() - 1)));
    }

    /** Without the clause, the recipient falls back to plaintext if the donor seems to offer no TLS. */
    private String cloneStatement(InstanceKey donor, Accounts.Account account) {
        return Statements.cloneFrom(donor, account.user(), account.password())
                + (tls.allowsPlaintextPasswordsTo(donor) ? "" : " REQUIRE SSL");
    }

    @Override
    public Optional<CloneStatus> status() throws ServerException {
        return calls.call(session -> {
            try {
                return session.query(CLONE_STATUS).stream().findFirst().map(JdbcCloning::toStatus);
            } catch (SQLException e) {
                if (SqlErrors.isUnknownToServer(e)) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    @Override
    public int percentCopied() throws ServerException {
        return calls.call(session -> firstColumn(session.query(PERCENT_COPIED)).stream()
                .findFirst()
                .map(Integer::parseInt)
                .orElse(0));
    }

    private static CloneStatus toStatus(Row row) {
        String state = row.textOrEmpty("state");
        boolean isRunning = state.equals("In Progress") && !row.isYes("is_older_than_server");
        CloneStatus.State stateIfIncomplete = isRunning ? CloneStatus.State.RUNNING : CloneStatus.State.FAILED;
        return new CloneStatus(
                row.textOrEmpty("begun"),
                state.equals("Completed") ? CloneStatus.State.DONE : stateIfIncomplete,
                row.textOrEmpty("error"));
    }
}
