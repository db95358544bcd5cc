package io.quorate.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The {@link Connection} that the application gets. */
final class ConnectionProxy extends JdbcProxy {

    private static final Set<Integer> ISOLATION_LEVELS = Set.of(
            Connection.TRANSACTION_READ_UNCOMMITTED,
            Connection.TRANSACTION_READ_COMMITTED,
            Connection.TRANSACTION_REPEATABLE_READ,
            Connection.TRANSACTION_SERIALIZABLE);

    private final Session session;

    private ConnectionProxy(Session session) {
        this.session = session;
    }

    static Connection of(Session session) {
        return new ConnectionProxy(session).as(Connection.class);
    }

    @Override
    @Nullable
    Object handle(Object self, Invocation call) throws SQLException {
        return switch (call.name()) {
            case "createStatement", "prepareStatement", "prepareCall" ->
                StatementProxy.create(session, (Connection) self, call);
            case "getAutoCommit" -> session.properties.isAutoCommit();
            case "isReadOnly" -> session.properties.isReadOnly();
            case "getNetworkTimeout" -> session.properties.networkTimeoutMillis();
            case "isClosed" -> session.isClosed();
            case "isValid" -> isValid(call.first(Integer.class));
            case "getMetaData" -> new MetaData((Connection) self).as(DatabaseMetaData.class);
            case "getWarnings" -> warnings();
            case "setSavepoint", "releaseSavepoint" -> inTransaction(call);
            case "unwrap" -> session.unwrap(link -> call.on(link.connection(), Object.class));
            default -> {
                if (call.returnType() != void.class) {
                    yield session.queryAnyServer(link -> call.on(link.connection()));
                }
                change(call);
                yield null;
            }
        };
    }

    private void change(Invocation call) throws SQLException {
        switch (call.name()) {
            case "commit" -> session.commit();
            case "rollback" -> {
                if (call.argumentCount() == 0) {
                    session.rollback();
                } else {
                    var _ = inTransaction(call);
                }
            }
            case "close" -> session.close();
            case "abort" -> session.abort();
            case "setAutoCommit" -> session.properties.setAutoCommit(call.first(Boolean.class));
            case "setReadOnly" -> session.properties.setReadOnly(call.first(Boolean.class));
            case "setClientInfo" -> setClientInfo(call);
            case "setNetworkTimeout" ->
                session.properties.setNetworkTimeout((Integer) Objects.requireNonNull(call.argument(1)));
            case "setCatalog", "setSchema" -> session.properties.setDatabase(call);
            // These are not passed on, because the wrapped driver might restore settings without the session knowing.
            case "beginRequest" -> session.requests.beginRequest();
            case "endRequest" -> session.requests.endRequest();
            case "clearWarnings" -> session.requests.clearWarnings();
            default ->
                session.properties.set(
                        call.name(),
                        link -> call.on(link.connection()),
                        /* isValid= */ call.name().equals("setTransactionIsolation")
                                && ISOLATION_LEVELS.contains(call.first(Integer.class)));
        }
    }

    private boolean isValid(int seconds) throws SQLException {
        if (seconds < 0) {
            throw new SQLException("Quorate: the timeout of isValid is negative", "HY024");
        }
        return session.isValid(seconds);
    }

    private @Nullable Object inTransaction(Invocation call) throws SQLException {
        return session.execute(
                SqlEffect.of(SqlEffect.Kind.WRITE, SqlEffect.Trait.USES_SAVEPOINT), link -> call.on(link.connection()));
    }

    private @Nullable SQLWarning warnings() throws SQLException {
        @Nullable SQLWarning[] warnings = {null};
        var _ = session.applyIfConnected(link -> warnings[0] = link.connection().getWarnings());
        return warnings[0];
    }

    /** The method may throw no other {@link SQLException}. */
    private void setClientInfo(Invocation call) throws SQLClientInfoException {
        try {
            Object key = List.of(call.name(), call.argumentCount() == 2 ? call.first(String.class) : "");
            session.properties.set(key, link -> call.on(link.connection()), /* isValid= */ true);
        } catch (SQLException e) {
            throw new SQLClientInfoException(e.getMessage(), e.getSQLState(), Map.of(), e);
        }
    }

    @Override
    public String toString() {
        return "QuorateConnection@" + Integer.toHexString(System.identityHashCode(this));
    }

    /** Asks the server that the connection uses at the time of each call. */
    private final class MetaData extends JdbcProxy {

        private final Connection connection;

        MetaData(Connection connection) {
            this.connection = connection;
        }

        @Override
        @Nullable
        Object handle(Object self, Invocation call) throws SQLException {
            if (call.name().equals("getConnection")) {
                return connection;
            }
            if (call.name().equals("unwrap")) {
                return session.unwrap(link -> call.on(link.connection().getMetaData()));
            }
            if (call.returnType() != ResultSet.class) {
                return session.queryAnyServer(link -> call.on(link.connection().getMetaData()));
            }
            return session.query(link -> {
                Object result = call.on(link.connection().getMetaData());
                return result instanceof ResultSet rows
                        ? ResultProxy.of(session, link, SqlEffect.Kind.NEUTRAL, rows, null, () -> {}, () -> {})
                        : result;
            });
        }
    }
}
