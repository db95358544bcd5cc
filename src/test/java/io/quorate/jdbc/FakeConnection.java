package io.quorate.jdbc;

import static io.quorate.jdbc.DriverInvariant.ONCE;
import static io.quorate.jdbc.DriverInvariant.ROLLED_BACK;

import io.quorate.jdbc.SimWorld.Health;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A physical connection and its session on the server. The world acts before and after each round trip. */
final class FakeConnection {

    /** One row or table that an application writes. */
    static final class Write {
        boolean hasRun;
        boolean isReportedRolledBack;

        @Nullable
        FakeConnection committedOn;
    }

    /** The server's answer, as opposed to a lost connection. */
    static final class ServerError extends SQLException {
        private static final long serialVersionUID = 1;

        ServerError(String reason, String state, int code) {
            super(reason, state, code);
        }
    }

    static final int DEADLOCK = 1213;
    static final String INSERT = "INSERT INTO t VALUES (?)";
    static final String SELECT = "SELECT v FROM t";
    static final String LAST_INSERT_ID = "SELECT LAST_INSERT_ID()";
    static final String CREATE_TABLE = "CREATE TABLE t?";
    static final String CREATE_TEMPORARY = "CREATE TEMPORARY TABLE scratch (v INT)";
    static final String SET_TRANSACTION = "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE";

    private static final long CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final Pattern NOT_DIGITS = Pattern.compile("\\D+");
    private static final long NEVER = 1_000_000;

    final Link link;
    final SimWorld.Server server;
    final Map<String, Object> settings = new TreeMap<>();
    boolean isAutoCommit = true;
    boolean isReadOnly;
    boolean isInTransaction;
    boolean hasTemporaryTable;
    boolean wasFoundWritable;
    boolean isCheckedSinceHold;
    boolean isUnwrapped;
    boolean hasSentStatement;
    boolean isClosed;

    /** Happens once, in place of the next statement that touches a table. */
    @Nullable
    ServerError nextError;

    /** Makes the server end the session with an error after the next commit. */
    boolean isKilledInCommit;

    private final SimWorld world;
    private final SimClient client;
    private final boolean isToSuccessor;
    private final List<Write> uncommitted = new ArrayList<>();
    private int savepoint = -1;
    private int lastInsertId;
    private long timeoutMillis = NEVER;
    private boolean isCut;

    /** Connector/J does not notice a {@code SET autocommit} statement. */
    private boolean isAutoCommitInDriver = true;

    private FakeConnection(SimWorld world, SimClient client, Link link) {
        this.world = world;
        this.client = client;
        this.link = link;
        this.isToSuccessor = link.isStandby;
        this.server = world.server(link.server);
    }

    static Connection open(SimWorld world, SimClient client, Link link) throws SQLException {
        FakeConnection connection = new FakeConnection(world, client, link);
        world.log(client + " connects to " + link.server + " as " + link.role);
        world.connections.add(connection);
        client.connections.add(connection);
        link.status = new ServerStatus(
                () -> (connection.isInTransaction ? ServerStatus.IN_TRANSACTION : 0)
                        | (connection.isAutoCommit ? ServerStatus.AUTOCOMMIT : 0),
                () -> 0);
        link.onAbort(connection::cut);
        connection.isCut |= connection.server.health == Health.DOWN;
        connection.travel(CONNECT_TIMEOUT_MILLIS);
        world.onConnected.run();
        return implement(Connection.class, connection::handle);
    }

    /** The server rolls back, and the client notices at its next round trip. */
    void cut() {
        isCut = true;
        endTransaction();
    }

    boolean hasKnownWork() {
        return isInTransaction && !isUnwrapped;
    }

    private void travel(long limitMillis) throws SQLException {
        world.spend(world.fault(1) ? world.duration(3_000) : world.random.nextInt(3));
        if (world.fault(world.errorPercent) && world.chance(20)) {
            cut();
        }
        if (!world.waitUntil(() -> isCut || server.health != Health.HUNG, limitMillis) || isCut) {
            cut();
            isClosed = true;
            throw new SQLException("Communications link failure", "08S01", new IOException("closed"));
        }
    }

    private int roundTrip(String sql) throws SQLException {
        if (!link.isAborted()) {
            if (isToSuccessor) {
                world.coverage.add("statement on a link that was opened in advance");
            }
            hasSentStatement = true;
            world.log(client + " sends to " + link.server + ": " + sql);
            if (sql.startsWith("INSERT") || sql.startsWith("CREATE") || sql.equals(SELECT)) {
                client.checkStatement(this, /* isWrite= */ sql.startsWith("INSERT") || sql.startsWith("CREATE TABLE"));
            }
        }
        boolean hadLostStatus = client.hasLostStatus;
        client.hasLostStatus |= sql.startsWith("SHOW");
        travel(timeoutMillis);
        int result;
        try {
            result = run(sql);
        } catch (ServerError e) {
            if (!isCut) {
                travel(timeoutMillis);
            }
            throw e;
        }
        travel(timeoutMillis);
        client.hasLostStatus = hadLostStatus;
        return result;
    }

    /** Answers the driver's questions about the session. */
    private int inspect(String sql) {
        if (sql.contains("<>")) {
            return sql.contains("<> " + lastInsertId + " ") ? 0 : 1;
        }
        return sql.contains("LAST_INSERT_ID")
                ? lastInsertId
                : (Integer) Objects.requireNonNull(settings.get(sql.contains("DATABASE") ? "database" : "zone"));
    }

    private int run(String sql) throws ServerError {
        if (sql.contains("CAST(") || sql.contains("<>")) {
            return inspect(sql);
        }
        switch (sql) {
            case "SELECT @@global.read_only IN (0, 'OFF') LIMIT 1" -> {
                wasFoundWritable |= server.isWritable;
                isCheckedSinceHold = server.isWritable && !world.feed.isHeld();
                return server.isWritable ? 1 : 0;
            }
            case LAST_INSERT_ID -> {
                return lastInsertId - 1;
            }
            case SELECT -> {
                touchTable();
                endStatement();
            }
            case CREATE_TEMPORARY -> hasTemporaryTable = true;
            case SET_TRANSACTION -> {
                if (isInTransaction) {
                    throw new ServerError("A transaction is in progress", "25001", 1568);
                }
            }
            case "BEGIN" -> {
                commit();
                isInTransaction = true;
            }
            case "COMMIT" -> commit();
            case "ROLLBACK" -> endTransaction();
            case "SAVEPOINT" -> savepoint = isInTransaction || !isAutoCommit ? uncommitted.size() : -1;
            case "ROLLBACK TO" -> {
                if (savepoint < 0) {
                    throw new ServerError("No such savepoint", "42000", 1305);
                }
                uncommitted.subList(savepoint, uncommitted.size()).clear();
            }
            case "SET autocommit = 0" -> isAutoCommit = false;
            case "SET autocommit = 1" -> {
                if (!isAutoCommit) {
                    commit();
                }
                isAutoCommit = true;
            }
            case "ping", "SHOW WARNINGS LIMIT 1" -> {}
            case "SET SESSION TRANSACTION READ ONLY" -> isReadOnly = true;
            case "USE orders", "USE `orders`" -> settings.remove("database");
            default ->
                runWithValue(sql, Integer.parseInt(NOT_DIGITS.matcher(sql).replaceAll("")));
        }
        return 0;
    }

    private void runWithValue(String sql, int value) throws ServerError {
        if (sql.startsWith("SET last_insert_id")) {
            lastInsertId = value;
            return;
        }
        if (sql.startsWith("SET") || sql.startsWith("USE")) {
            settings.put(sql.startsWith("SET") ? "zone" : "database", value);
            return;
        }
        boolean isDdl = sql.startsWith("CREATE");
        if (isReadOnly) {
            throw new ServerError("The connection is read-only", "S1009", 0);
        }
        if (isDdl) {
            commit();
        }
        touchTable();
        requireWritable();
        Write write = client.writes.get(value);
        ONCE.require(!write.hasRun, "write " + value + " ran twice");
        write.hasRun = true;
        uncommitted.add(write);
        if (isDdl) {
            commit();
        } else {
            lastInsertId = value + 1;
            endStatement();
        }
    }

    private void touchTable() throws ServerError {
        isInTransaction |= !isAutoCommit;
        ServerError error = nextError;
        nextError = null;
        if (error == null && world.fault(world.errorPercent)) {
            error = world.chance(50) ? deadlock() : new ServerError("Query execution was interrupted", "70100", 1317);
        }
        if (error != null) {
            if (error.getErrorCode() == DEADLOCK) {
                endTransaction();
            }
            throw error;
        }
    }

    static ServerError deadlock() {
        return new ServerError("Deadlock found", "40001", DEADLOCK);
    }

    private void endStatement() throws ServerError {
        if (!isInTransaction) {
            commit();
        }
    }

    private void requireWritable() throws ServerError {
        if (!server.isWritable) {
            world.coverage.add("read-only refusal");
            throw new ServerError("The server is running with the --read-only option", "HY000", 1290);
        }
    }

    private void commit() throws ServerError {
        List<Write> writes = List.copyOf(uncommitted);
        endTransaction();
        if (writes.isEmpty()) {
            return;
        }
        if (!server.isWritable) {
            client.onServerRollback();
            requireWritable();
        }
        for (Write write : writes) {
            ROLLED_BACK.require(!write.isReportedRolledBack, "a write was committed after 40001");
            write.committedOn = this;
            client.committedWrites++;
        }
        if (isKilledInCommit || world.fault(1)) {
            cut();
            throw new ServerError("Connection was killed", "70100", 1927);
        }
    }

    private void endTransaction() {
        uncommitted.clear();
        savepoint = -1;
        isInTransaction = false;
    }

    private @Nullable Object handle(String name, Object[] arguments) throws SQLException {
        switch (name) {
            case "isClosed" -> {
                return isClosed;
            }
            case "getAutoCommit" -> {
                return isAutoCommit;
            }
            case "getNetworkTimeout" -> {
                return 0;
            }
            case "getCatalog" -> {
                return "orders";
            }
            case "getSchema", "setSchema" -> {}
            case "createStatement", "prepareStatement" -> {
                String sql = arguments.length == 0 ? "" : (String) arguments[0];
                if (!sql.isEmpty()) {
                    var _ = roundTrip("ping");
                }
                return implement(PreparedStatement.class, new FakeStatement(sql)::handle);
            }
            case "isValid" -> {
                try {
                    travel((Integer) arguments[0] * 1_000L);
                    return true;
                } catch (SQLException e) {
                    return false;
                }
            }
            case "unwrap" -> {
                isUnwrapped = true;
                return this;
            }
            case "setSavepoint" -> {
                var _ = roundTrip("SAVEPOINT");
                return implement(Savepoint.class, (method, none) -> null);
            }
            case "close" -> {
                cut();
                isClosed = true;
            }
            case "setNetworkTimeout" -> timeoutMillis = (Integer) arguments[1];
            default -> change(name, arguments);
        }
        return null;
    }

    private void change(String name, Object[] arguments) throws SQLException {
        if (name.matches("commit|rollback") && arguments.length == 0 && isAutoCommitInDriver && !isClosed) {
            throw new ServerError("Can't end a transaction when autocommit=true", "08003", 0);
        }
        var _ = roundTrip(
                switch (name) {
                    case "commit" -> "COMMIT";
                    case "rollback" -> arguments.length == 0 ? "ROLLBACK" : "ROLLBACK TO";
                    case "setAutoCommit" -> "SET autocommit = " + ((Boolean) arguments[0] ? 1 : 0);
                    case "setCatalog" -> "USE " + (String) arguments[0];
                    case "setReadOnly", "setTransactionIsolation" -> "ping";
                    default -> throw new UnsupportedOperationException(name);
                });
        if (name.equals("setAutoCommit")) {
            isAutoCommitInDriver = isAutoCommit;
        } else if (name.equals("setReadOnly")) {
            isReadOnly = (Boolean) arguments[0];
        } else if (name.equals("setTransactionIsolation")) {
            settings.put("isolation", (Integer) arguments[0]);
        }
    }

    /** A write through the unwrapped connection, which the driver does not see. */
    void insertDirectly(int id) throws SQLException {
        travel(timeoutMillis);
        runWithValue(INSERT, id);
    }

    private final class FakeStatement {
        private final String preparedSql;
        private final List<String> batch = new ArrayList<>();
        private @Nullable Integer parameter;
        private int fetchSize;

        FakeStatement(String preparedSql) {
            this.preparedSql = preparedSql;
        }

        private @Nullable Object handle(String name, Object[] arguments) throws SQLException {
            switch (name) {
                case "execute" -> {
                    var _ = roundTrip(sql(arguments));
                    return false;
                }
                case "executeQuery" -> {
                    return result(roundTrip(sql(arguments)));
                }
                case "executeBatch" -> {
                    List<String> statements = List.copyOf(batch);
                    batch.clear();
                    for (String sql : statements) {
                        var _ = roundTrip(sql);
                    }
                    return new int[statements.size()];
                }
                case "getFetchSize" -> {
                    return fetchSize;
                }
                case "setFetchSize" -> fetchSize = (Integer) arguments[0];
                case "setInt" -> parameter = (Integer) arguments[1];
                case "addBatch" -> batch.add(sql(arguments));
                case "clearBatch" -> batch.clear();
                case "close", "setEscapeProcessing" -> {}
                default -> throw new UnsupportedOperationException(name);
            }
            return null;
        }

        private String sql(Object[] arguments) throws SQLException {
            return arguments.length > 0
                    ? (String) arguments[0]
                    : preparedSql.replace("?", Objects.requireNonNull(parameter).toString());
        }
    }

    /** A result with one number. */
    private static ResultSet result(int value) {
        return implement(ResultSet.class, (name, arguments) -> switch (name) {
            case "next" -> true;
            case "getBoolean" -> value != 0;
            case "getInt", "getObject" -> value;
            case "close" -> null;
            default -> throw new UnsupportedOperationException(name);
        });
    }

    @FunctionalInterface
    private interface Methods {
        @Nullable
        Object call(String name, Object[] arguments) throws SQLException;
    }

    private static <T> T implement(Class<T> type, Methods methods) {
        return type.cast(Proxy.newProxyInstance(
                FakeConnection.class.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) ->
                        methods.call(method.getName(), arguments == null ? new Object[0] : arguments)));
    }
}
