package io.quorate.consensus.journal.shared;

import io.quorate.consensus.journal.mysql.MysqlConnections;
import io.quorate.consensus.journal.mysql.MysqlServerCheck;
import io.quorate.consensus.journal.mysql.MysqlTables;
import io.quorate.consensus.journal.mysql.OtherWriters;
import io.quorate.consensus.journal.store.EventTable;
import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.JournalStore;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StoreSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's connection to a shared backend. Any failure drops the connection, so that a proxy or DNS can route the
 * next one to another server. Not thread-safe.
 */
public final class SharedStore implements JournalStore {

    private static final Logger LOG = LoggerFactory.getLogger(SharedStore.class);

    /**
     * The error codes after which the transaction is known to be rolled back: 1213 for a deadlock or a Galera
     * certification failure, and 3101 for a Group Replication certification failure.
     */
    private static final Set<Integer> ROLLBACK_ERROR_CODES = Set.of(1213, 3101);

    /** The error codes that can occur when several nodes create the tables at the same time. */
    private static final Set<Integer> CREATION_RACE_ERROR_CODES =
            Set.of(1007, 1050, 1062, 1146, 1205, 1213, 1317, 1412, 3101);

    private static final int CREATION_ATTEMPTS = 10;

    private static final String NDB_REMEDY =
            "The server is an SQL node of an NDB cluster, whose other SQL nodes would not"
                    + " see InnoDB tables. Check the data nodes with ndb_mgm -e show, and the account's privileges";

    private final StoreSettings.Mysql settings;
    private final MysqlConnections connections;
    private final long idleTimeoutSeconds;
    private @Nullable Session session;
    private long lastUsedAt;
    private String serverIdentity = "";
    private boolean usesStatementBasedBinlog;
    private boolean mayHaveCommitted;
    private volatile int maxPayloadBytes = Integer.MAX_VALUE;
    private volatile BackendEngines engines = BackendEngines.WITHOUT_NDB;

    /**
     * Creates the store without connecting.
     *
     * @param leaseDuration the server closes a connection that is idle for about this long, which frees the
     *     row locks of a paused node
     */
    public SharedStore(StoreSettings.Mysql settings, Duration leaseDuration) {
        this.settings = settings;
        this.connections = new MysqlConnections(settings);
        this.idleTimeoutSeconds = Math.max(2, leaseDuration.plusMillis(999).toSeconds());
    }

    @Override
    public String name() {
        return connections.name();
    }

    @Override
    public void open() {
        for (int attempt = 1; ; attempt++) {
            try {
                connections.createMissingSchema();
                try (Connection connection = connections.open()) {
                    createTables(new Session(connection));
                    return;
                }
            } catch (SQLException e) {
                if (attempt == CREATION_ATTEMPTS || !CREATION_RACE_ERROR_CODES.contains(e.getErrorCode())) {
                    throw engines.usesNdb()
                            ? connections.toJournalException("opening its NDB tables", e, NDB_REMEDY)
                            : connections.toJournalException("opening it", e);
                }
            }
        }
    }

    /** Why this node must not lead: another program is using the schema. Empty if there is no such program. */
    public Optional<String> writerConflict() {
        return run(activeSession -> OtherWriters.conflict(activeSession, settings));
    }

    private void createTables(Session setupSession) throws SQLException {
        configure(setupSession);
        maxPayloadBytes = MysqlServerCheck.check(name(), setupSession, settings);
        if (engines.usesNdb()) {
            setupSession.execute("SET SESSION default_storage_engine = " + BackendEngines.NDB);
            LOG.warn(
                    "NDB acknowledges a commit before it is on disk, so a failure of the whole NDB cluster can lose"
                            + " Quorate's latest changes [{}]",
                    name());
        }
        MysqlTables.ensureCreated(name(), setupSession, settings);
        if (!MysqlTables.exists(setupSession, "journal_lease")
                || setupSession.queryText("SELECT COUNT(*) FROM journal_lease").equals("0")) {
            setupSession.execute(NodeTable.CREATE);
            setupSession.execute(RequestTable.CREATE);
            new EventTable(this).findOrCreate(setupSession, SharedJournal.PERSISTENCE_ID);
            setupSession.execute(LeaseTable.CREATE);
            setupSession.execute(LeaseTable.INSERT_INITIAL_ROW);
        }
    }

    private void configure(Session newSession) throws SQLException {
        Map<String, String> variables = new HashMap<>();
        newSession
                .query(
                        "SHOW VARIABLES WHERE Variable_name IN ('hostname', 'port', 'server_id', 'log_bin', 'binlog_format',"
                                + " 'wsrep_on', 'group_replication_group_name', 'group_replication_consistency')",
                        row -> Map.entry(row.getString(1), Objects.toString(row.getString(2), "")))
                .forEach(variable -> variables.put(variable.getKey(), variable.getValue()));
        serverIdentity = variables.get("hostname") + ":" + variables.get("port") + "/" + variables.get("server_id");
        usesStatementBasedBinlog =
                "ON".equals(variables.get("log_bin")) && !"ROW".equals(variables.get("binlog_format"));
        engines = BackendEngines.read(newSession);
        Optional<String> mixture = engines.mixture();
        if (mixture.isPresent()) {
            throw new JournalException("The journal in " + name() + " cannot be used: " + mixture.get() + ".");
        }
        if (settings.readCommitted()) {
            newSession.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
        }
        // On Galera and Group Replication, make reads include the transactions that were committed on other members.
        if ("ON".equals(variables.get("wsrep_on"))) {
            newSession.execute("SET SESSION wsrep_sync_wait = 7");
        }
        if (!variables.getOrDefault("group_replication_group_name", "").isEmpty()
                && variables.containsKey("group_replication_consistency")) {
            newSession.execute("SET SESSION group_replication_consistency = 'BEFORE'");
        }
    }

    /**
     * Connects if necessary, and returns whether a new connection was opened. The other methods never reconnect, so
     * all statements between two calls of this method go to the same server.
     */
    public boolean connect() {
        if (session != null && System.nanoTime() - lastUsedAt < TimeUnit.SECONDS.toNanos(idleTimeoutSeconds) * 3 / 4) {
            return false;
        }
        close();
        try {
            Session newSession = new Session(connections.openWithLossDetection());
            session = newSession;
            configure(newSession);
            newSession.execute(
                    "SET SESSION wait_timeout = %1$s, net_read_timeout = %1$s".formatted(idleTimeoutSeconds));
            return true;
        } catch (SQLException e) {
            close();
            throw connections.toJournalException("connecting", e);
        } catch (JournalException e) {
            close();
            throw e;
        }
    }

    /** Identifies the server behind the backend's address. */
    public String serverIdentity() {
        return serverIdentity;
    }

    /** Whether replicas execute this connection's statements again, instead of copying its rows. */
    public boolean usesStatementBasedBinlog() {
        return usesStatementBasedBinlog;
    }

    /** Why nodes that reach another server of the backend do not see this node's tables. Any thread may call this. */
    public Optional<String> sharingProblem() {
        return engines.sharingProblem();
    }

    /**
     * Whether a transaction sees one state of the backend. NDB returns each row as it was last committed, so even one
     * statement can see only a part of another transaction's changes.
     */
    boolean hasConsistentReads() {
        return !engines.isSqlNode() && !settings.readCommitted();
    }

    /** The clause with which a query sees all of a commit or none of it, by waiting for the commit's row locks. */
    String consistentReadClause() {
        return hasConsistentReads() ? "" : " LOCK IN SHARE MODE";
    }

    /** Runs statements in autocommit mode. */
    public <T> T run(Work<T> work) {
        Session activeSession = session;
        if (activeSession == null) {
            throw new JournalException("The connection to " + name() + " was lost.");
        }
        boolean succeeded = false;
        try {
            T result = work.run(activeSession);
            lastUsedAt = System.nanoTime();
            succeeded = true;
            return result;
        } catch (SQLException e) {
            mayHaveCommitted &= !ROLLBACK_ERROR_CODES.contains(e.getErrorCode());
            throw connections.toJournalException("executing a statement", e);
        } finally {
            if (!succeeded) {
                close();
            }
        }
    }

    /** Runs one write in autocommit mode, so that no lock stays held if this node is paused. */
    int update(String sql, Object... parameters) {
        return run(activeSession -> {
            MysqlServerCheck.rejectReadOnly(activeSession, settings);
            return activeSession.update(sql, parameters);
        });
    }

    @Override
    public <T> T write(Work<T> work) {
        mayHaveCommitted = false;
        return run(activeSession -> {
            MysqlServerCheck.rejectReadOnly(activeSession, settings);
            activeSession.execute("START TRANSACTION");
            T result = work.run(activeSession);
            mayHaveCommitted = true;
            activeSession.execute("COMMIT");
            return result;
        });
    }

    /** After a failed {@link #write}: false if the transaction certainly had no effect. */
    public boolean mayHaveCommitted() {
        return mayHaveCommitted;
    }

    /**
     * Without {@linkplain #hasConsistentReads consistent reads}, the statements may see different states. They then run in
     * autocommit mode, so that a paused reader holds no lock.
     */
    @Override
    public <T> T read(Work<T> work) {
        if (!hasConsistentReads()) {
            return run(work);
        }
        return run(activeSession -> {
            activeSession.execute("START TRANSACTION");
            T result = work.run(activeSession);
            activeSession.execute("COMMIT");
            return result;
        });
    }

    @Override
    public String lockingClause() {
        return " FOR UPDATE";
    }

    @Override
    public int streamingFetchSize() {
        return Integer.MIN_VALUE;
    }

    @Override
    public int maxPayloadBytes() {
        return maxPayloadBytes;
    }

    @Override
    public void close() {
        if (session != null) {
            MysqlConnections.abort(session.connection());
            session = null;
        }
    }
}
