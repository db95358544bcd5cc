package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.ServerCapabilities;
import io.quorate.adapters.mysql.SessionActivity;
import io.quorate.adapters.mysql.connection.SessionCommands;
import io.quorate.adapters.mysql.probe.BlockageReader;
import io.quorate.adapters.mysql.probe.ReplicaFinder;
import io.quorate.adapters.mysql.probe.ReplicaStallReader;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SessionRunner;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.Blockage;
import io.quorate.model.BusyClient;
import io.quorate.model.Instance;
import io.quorate.model.LockWait;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

final class JdbcClients implements Clients.Writer {

    /** InnoDB reports {@code trx_started} in the system's time zone, regardless of the session's time zone. */
    private static final String SYSTEM_NOW = "CONVERT_TZ(UTC_TIMESTAMP(), '+00:00', 'SYSTEM')";

    private static final String LONG_TRANSACTIONS_QUERY =
            "SELECT p.id AS id, p.user AS user, p.host AS host, p.command AS command,"
                    + " TIMESTAMPDIFF(SECOND, t.trx_started, " + SYSTEM_NOW + ") AS age"
                    + " FROM information_schema.innodb_trx t"
                    + " JOIN information_schema.processlist p ON p.id = t.trx_mysql_thread_id"
                    + " WHERE t.trx_rows_modified > 0 AND t.trx_started < " + SYSTEM_NOW + " - INTERVAL %d SECOND"
                    + " AND p.user <> 'system user' ORDER BY age DESC LIMIT 20";

    /**
     * Finds the sessions that would block {@code SET read_only}, which waits for the global intention lock that every
     * writing statement holds. A session in {@code LOCK TABLES ... WRITE} is recognized by its additional
     * {@code SHARED_NO_READ_WRITE} table lock.
     */
    private static final String INTENTION_LOCKS =
            "SELECT DISTINCT t.processlist_id AS id, t.processlist_user AS user, t.processlist_host AS host,"
                    + " t.processlist_command AS command, t.processlist_time AS age,"
                    + " l.owner_thread_id IN (SELECT owner_thread_id FROM performance_schema.metadata_locks"
                    + " WHERE lock_type = 'SHARED_NO_READ_WRITE' AND lock_status = 'GRANTED') AS locks_tables"
                    + " FROM performance_schema.metadata_locks l"
                    + " JOIN performance_schema.threads t ON t.thread_id = l.owner_thread_id"
                    + " WHERE l.object_type = 'GLOBAL' AND l.lock_type = 'INTENTION_EXCLUSIVE'"
                    + " AND l.lock_status = 'GRANTED' AND t.type = 'FOREGROUND' LIMIT 20";

    private static final String REPLICATION_PRIVILEGE_QUERY =
            "SELECT COUNT(*) AS accounts, COALESCE(SUM(repl_slave_priv = 'Y'), 0) AS able"
                    + " FROM mysql.user WHERE user = ";

    /** {@code ER_NO_SUCH_THREAD}: the connection has already ended. */
    private static final int NO_SUCH_THREAD = 1094;

    private static final String HOLDS_UP_COMMITS = "state LIKE 'Waiting for semi-sync ACK%' OR state LIKE '% space'";

    /**
     * The session that waits for semi-sync or for disk space comes last. On MariaDB, killing it ends the wait of its whole commit group,
     * and a client that was still connected would be told that its commit succeeded.
     *
     * <p>A session in {@code CHANGE REPLICATION SOURCE} or {@code RESET REPLICA}, or their older forms, is spared.
     * Killing it can leave a MySQL channel that fails with error 1872 or 1794.
     */
    private static final String CLIENT_CONNECTIONS =
            "SELECT id, host, command, time FROM information_schema.processlist"
                    + " WHERE user NOT IN ('system user', 'event_scheduler', 'unauthenticated user')"
                    + " AND command NOT IN ('Binlog Dump', 'Binlog Dump GTID', 'Daemon', 'Connect')"
                    + " AND user <> SUBSTRING_INDEX(USER(), '@', 1)"
                    + " AND COALESCE(info, '') NOT LIKE 'CHANGE %'" + " AND COALESCE(info, '') NOT LIKE 'RESET %'"
                    + " ORDER BY " + HOLDS_UP_COMMITS;

    /**
     * Finds a statement that is setting the server read-only and has to wait. MySQL shows it waiting for a "global read
     * lock" or a "commit lock", and MariaDB for a "backup lock". The pattern ends with a wildcard because more
     * statements may follow in the same request.
     */
    private static final String PENDING_SET_READ_ONLY = "SELECT id FROM information_schema.processlist"
            + " WHERE info LIKE 'SET GLOBAL %read_only = 1%' AND state LIKE 'Waiting for % lock'";

    /** A session that waits for semi-sync or for disk space holds up all later commits until it is killed. */
    private static final String COMMITS_BEFORE_SEMI_SYNC_WAIT = "SELECT COUNT(*) FROM information_schema.processlist"
            + " WHERE @@global.rpl_semi_sync_master_enabled AND state NOT LIKE 'Waiting for % lock'"
            + " HAVING SUM(state LIKE 'Commit%' OR state IN ('Query end', 'Writing to binlog') OR info LIKE 'COMMIT%') > 1"
            + " AND NOT SUM(" + HOLDS_UP_COMMITS + ")";

    /** One session waits for its whole commit group. */
    private static final String SEMI_SYNC_WAITS =
            "SELECT query_id FROM information_schema.processlist" + " WHERE state LIKE 'Waiting for semi-sync ACK%'";

    /** A MySQL replica sets one of these variables before it asks for the binary log. */
    private static final String DUMP_THREAD_UUIDS =
            "SELECT DISTINCT t.processlist_id AS id, CAST(v.variable_value AS CHAR) AS uuid"
                    + " FROM performance_schema.threads t JOIN performance_schema.user_variables_by_thread v USING (thread_id)"
                    + " WHERE t.processlist_command LIKE 'Binlog Dump%' AND v.variable_name IN ('replica_uuid', 'slave_uuid')";

    private static final String DUMP_THREADS =
            "SELECT id, user, host FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'";

    /** {@code ER_KILL_DENIED_ERROR}. */
    private static final int KILL_DENIED = 1095;

    private static final String PLUGIN_VARIABLES = "SHOW GLOBAL VARIABLES"
            + " WHERE variable_name LIKE 'rpl_semi_sync_%_enabled' OR variable_name LIKE 'clone_%'";

    private final BiPredicate<String, String> isSameHost;
    private final SessionRunner calls;
    private final ReplicationCommands commands;
    private final BlockageReader blockageReader;

    JdbcClients(
            SessionRunner calls,
            ReplicationCommands commands,
            BlockageReader blockageReader,
            BiPredicate<String, String> isSameHost) {
        this.isSameHost = isSameHost;
        this.calls = calls;
        this.commands = commands;
        this.blockageReader = blockageReader;
    }

    @Override
    public Optional<Blockage> findBlockage(boolean hasBacklog) throws ServerException {
        return blockageReader.read(hasBacklog);
    }

    @Override
    public Optional<LockWait> findApplierLockWait() throws ServerException {
        return blockageReader.readLockWait();
    }

    @Override
    public List<BusyClient> listBusyClients(Duration minAge) throws ServerException {
        return calls.call(session -> {
            Map<Long, BusyClient> clientsById = new LinkedHashMap<>();
            queryIfAvailable(session, INTENTION_LOCKS).stream()
                    // The performance schema is not a snapshot. A statement can end between the reads of its lock and
                    // its session, so an idle session with only an intention lock is ignored.
                    .filter(row -> !isIdle(row) || row.numberOrZero("locks_tables") > 0)
                    .map(row -> client(row, isIdle(row) ? BusyClient.Activity.TABLE_LOCKS : BusyClient.Activity.WRITES))
                    .filter(client -> client.activity() == BusyClient.Activity.TABLE_LOCKS
                            || client.minDuration().compareTo(minAge) >= 0)
                    .forEach(client -> clientsById.put(client.connectionId(), client));
            session.query(LONG_TRANSACTIONS_QUERY.formatted(minAge.toSeconds())).stream()
                    .map(row -> client(
                            row, isIdle(row) ? BusyClient.Activity.IDLE_TRANSACTION : BusyClient.Activity.WRITES))
                    .forEach(client -> clientsById.putIfAbsent(client.connectionId(), client));
            return List.copyOf(clientsById.values());
        });
    }

    private static boolean isIdle(Row row) {
        return row.textOrEmpty("command").equalsIgnoreCase("Sleep");
    }

    /** Returns no rows on a server that lacks the performance schema's table, or does not let Quorate read it. */
    private static List<Row> queryIfAvailable(Session session, String query) throws SQLException {
        try {
            return session.query(query);
        } catch (SQLException e) {
            if (SqlErrors.isUnknownToServer(e) || isForbidden(e)) {
                return List.of();
            }
            throw e;
        }
    }

    /**
     * The age is reduced by one second, because the server computes it from timestamps in whole seconds, and can
     * therefore overstate it by up to a second.
     */
    private static BusyClient client(Row row, BusyClient.Activity activity) {
        return new BusyClient(
                row.numberOrZero("id"),
                row.textOrEmpty("user") + "@" + row.textOrEmpty("host"),
                activity,
                Duration.ofSeconds(Math.max(0, row.numberOrZero("age") - 1)));
    }

    @Override
    public void setOfflineMode(boolean enabled) throws ServerException {
        calls.call(session -> session.query(Statements.setOfflineMode(enabled)));
    }

    @Override
    public int disconnect() throws ServerException {
        return calls.call(session -> kill(session, session.query(CLIENT_CONNECTIONS)));
    }

    @Override
    public int disconnectFrom(Collection<String> hosts) throws ServerException {
        return calls.call(session -> kill(
                session,
                session.query(CLIENT_CONNECTIONS).stream()
                        .filter(row -> isIdle(row) || row.numberOrZero("time") < 2)
                        .filter(row -> isFromAnyOf(hosts, row.textOrEmpty("host")))
                        .toList()));
    }

    /** A connection through the Unix socket has no port. */
    private boolean isFromAnyOf(Collection<String> hosts, String hostAndPort) {
        return hostAndPort.contains(":")
                && hosts.stream().anyMatch(host -> isSameHost.test(ReplicaFinder.host(hostAndPort), host));
    }

    @Override
    public Optional<ServerCapabilities> readCapabilities() throws ServerException {
        return calls.call(session -> Optional.of(new ServerCapabilities(
                firstColumn(session, "SHOW GRANTS"),
                firstColumn(session, PLUGIN_VARIABLES),
                firstColumn(session, "SHOW PROCESSLIST").stream()
                        .map(Long::valueOf)
                        .toList())));
    }

    private static List<String> firstColumn(Session session, String query) throws SQLException {
        return session.query(query).stream()
                .flatMap(row -> row.first().stream())
                .toList();
    }

    @Override
    public boolean disconnectReplica(Instance replica) throws ServerException {
        String user = replica.channel().map(ReplicationChannel::user).orElse("");
        return calls.call(session -> {
            List<Row> uuids = queryIfAvailable(session, DUMP_THREAD_UUIDS);
            List<Row> threads = uuids.isEmpty()
                    ? session.query(DUMP_THREADS).stream()
                            .filter(row -> row.textOrEmpty("user").equals(user)
                                    && isSameHost.test(
                                            ReplicaFinder.host(row.textOrEmpty("host")),
                                            replica.key().host()))
                            .toList()
                    : uuids.stream()
                            .filter(row -> row.textOrEmpty("uuid").equalsIgnoreCase(replica.serverUuid()))
                            .toList();
            return kill(session, threads) > 0;
        });
    }

    @Override
    public boolean killReceiver() throws ServerException {
        return calls.call(session -> {
            List<Row> receivers = session.query("SHOW PROCESSLIST").stream()
                    .filter(thread -> thread.textOrEmpty("command").equals("Slave_IO"))
                    .toList();
            if (receivers.isEmpty()) {
                receivers = queryIfAvailable(session, ReplicaStallReader.MYSQL_RECEIVERS);
            }
            if (receivers.size() != 1) {
                return false;
            }
            try {
                kill(session, receivers);
                return true;
            } catch (SQLException e) {
                if (e.getErrorCode() == KILL_DENIED) {
                    return false;
                }
                throw e;
            }
        });
    }

    private static int kill(Session session, List<Row> connections) throws SQLException {
        int killedCount = 0;
        for (Row row : connections) {
            try {
                session.query("KILL " + row.numberOrZero("id"));
                killedCount++;
            } catch (SQLException e) {
                if (e.getErrorCode() != NO_SUCH_THREAD) {
                    throw e;
                }
            }
        }
        return killedCount;
    }

    /**
     * Reads the position after the waiting statements, so that it includes their transactions. A statement is killed by
     * its own ID, which no later statement of its connection has.
     */
    @Override
    public boolean endSemiSyncWait(GtidSet receivedGtids) throws ServerException {
        return calls.call(session -> {
            List<Row> waits = session.query(SEMI_SYNC_WAITS);
            boolean isReceived = Row.firstOf(session.query("SELECT @@global.gtid_binlog_pos"))
                    .map(GtidSet::parse)
                    .filter(receivedGtids::contains)
                    .isPresent();
            if (waits.isEmpty() || !isReceived) {
                return false;
            }
            for (Row wait : waits) {
                session.query("KILL QUERY ID " + wait.numberOrZero("query_id"));
            }
            return true;
        });
    }

    @Override
    public boolean isSetReadOnlyPending() throws ServerException {
        return calls.call(session -> !session.query(PENDING_SET_READ_ONLY).isEmpty());
    }

    @Override
    public boolean hasCommitsBeforeSemiSyncWait() throws ServerException {
        return calls.call(session -> commands.isMariaDb(session)
                && !session.query(COMMITS_BEFORE_SEMI_SYNC_WAIT).isEmpty());
    }

    @Override
    public Optional<Boolean> hasReplicationPrivilege(String user) throws ServerException {
        return calls.call(session -> mayReplicate(session, user));
    }

    private static Optional<Boolean> mayReplicate(Session session, String user) throws SQLException {
        try {
            return session.query(REPLICATION_PRIVILEGE_QUERY + SqlText.quote(user)).stream()
                    .findFirst()
                    .map(row -> row.numberOrZero("able") > 0);
        } catch (SQLException e) {
            if (isForbidden(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Access denied to a database, table or column, or a missing privilege. */
    private static boolean isForbidden(SQLException e) {
        return switch (e.getErrorCode()) {
            case 1044, 1142, 1143, 1227 -> true;
            default -> false;
        };
    }

    @Override
    public Optional<SessionActivity> activityOf(long sessionId) throws ServerException {
        return calls.call(session -> Optional.ofNullable(
                new SessionCommands(session).readActivities(Set.of(sessionId)).get(sessionId)));
    }
}
