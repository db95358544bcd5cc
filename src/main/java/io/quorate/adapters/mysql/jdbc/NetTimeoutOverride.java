package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import java.sql.SQLException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lowers and restores {@code replica_net_timeout}, which is also a replica's timeout for connecting to its source. Uses
 * the variable's old name, which works on every version. The original value is remembered, even after a
 * reconnect, until it has been restored.
 */
final class NetTimeoutOverride {

    private static final String TIMEOUT_VARIABLE = "slave_net_timeout";

    private static final long ALREADY_LOW_SECONDS = 5;

    record TimeoutChange(long originalSeconds, long loweredSeconds) {}

    private volatile @Nullable TimeoutChange activeChange;

    private final InstanceKey server;
    private final Map<InstanceKey, TimeoutChange> unrestoredChanges;

    /**
     * @param unrestoredChanges changes whose connection failed before they were undone; shared by all gateways of a
     *     node
     */
    NetTimeoutOverride(InstanceKey server, Map<InstanceKey, TimeoutChange> unrestoredChanges) {
        this.server = server;
        this.unrestoredChanges = unrestoredChanges;
    }

    /**
     * Lowers the timeout. A value that is already low is left alone, because either an operator chose it, or another
     * call lowered it and will restore it.
     *
     * @return false if the value was already low, or if the account may not set the variable
     */
    boolean lower(Session session, long seconds) throws SQLException {
        restore(session);
        long original = readSeconds(session);
        if (original <= Math.max(seconds, ALREADY_LOW_SECONDS)
                || original == ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS) {
            return false;
        }
        TimeoutChange change = new TimeoutChange(original, seconds);
        activeChange = change;
        if (!assignAndRecordOnFailure(session, Long.toString(seconds), change)) {
            activeChange = null;
        }
        return isLowered();
    }

    boolean isLowered() {
        return activeChange != null;
    }

    /** Restores the original timeout, unless an operator has set another value in the meantime. */
    void restore(Session session) throws SQLException {
        TimeoutChange change = activeChange;
        if (change != null) {
            undo(session, change);
            activeChange = null;
        }
    }

    /** Undoes a change that an interrupted call left behind, whether on this gateway or on a closed one. */
    void restoreAfterInterruptedCall(Session session) throws SQLException {
        TimeoutChange change = unrestoredChanges.get(server);
        if (change != null) {
            undo(session, change);
        }
    }

    void undo(Session session, TimeoutChange change) throws SQLException {
        String currentValueSql = "@@global." + TIMEOUT_VARIABLE;
        assignAndRecordOnFailure(
                session,
                "CAST(IF(" + currentValueSql + " = " + change.loweredSeconds() + ", " + change.originalSeconds() + ", "
                        + currentValueSql + ") AS UNSIGNED)",
                change);
        unrestoredChanges.remove(server, change);
    }

    private boolean assignAndRecordOnFailure(Session session, String value, TimeoutChange change) throws SQLException {
        try {
            return assign(session, value);
        } catch (SQLException e) {
            unrestoredChanges.put(server, change);
            throw e;
        }
    }

    /**
     * Whether the variable has one of Quorate's lowered values and was last set by Quorate's account. False if the
     * server does not record which account set it.
     */
    static boolean isLoweredByQuorate(Session session, long reconnectSeconds) throws SQLException {
        long value = readSeconds(session);
        return (value == reconnectSeconds || value == ServerGateway.SHORT_CONNECT_TIMEOUT_SECONDS)
                && VariableSetter.of(session, TIMEOUT_VARIABLE, "replica_net_timeout") == VariableSetter.THIS_ACCOUNT;
    }

    /**
     * Restores the server's default. Used when a crashed node left a lowered value and the original value is unknown.
     */
    static void reset(Session session) throws SQLException {
        assign(session, "DEFAULT");
    }

    static String assignment(String value) {
        return "SET GLOBAL " + TIMEOUT_VARIABLE + " = " + value;
    }

    static long readSeconds(Session session) throws SQLException {
        return Row.firstOf(session.query("SELECT @@global." + TIMEOUT_VARIABLE))
                .map(Long::valueOf)
                .orElse(0L);
    }

    private static boolean assign(Session session, String value) throws SQLException {
        try {
            session.query(assignment(value));
            return true;
        } catch (SQLException e) {
            if (SqlErrors.isAccessDenied(e)) {
                return false;
            }
            throw e;
        }
    }
}
