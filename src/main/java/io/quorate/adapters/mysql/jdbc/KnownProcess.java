package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.Instance;
import io.quorate.model.ServerIdentity;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a gateway still reaches the server process that it last probed, or else first reached. A restart discards
 * semi-sync settings and can lose transactions, so what a caller knows does not apply to a later process. Guarded by the
 * connection's lock.
 */
final class KnownProcess {

    /** The server subtracts two times in whole seconds. */
    private static final Duration UPTIME_ERROR = Duration.ofSeconds(1);

    private boolean isKnown;
    private boolean hasReconnected;
    private long seenAt;
    private @Nullable String serverId;

    void onReconnect() {
        hasReconnected = isKnown;
        serverId = null;
    }

    void onCallStarted() {
        if (!isKnown) {
            accept();
        }
    }

    void onCallSucceeded() {
        if (!hasReconnected) {
            accept();
        }
    }

    /** Makes the process of the current connection the known one. */
    void accept(Instance probed) {
        serverId = ServerIdentity.id(probed.serverUuid(), probed.serverId());
        accept();
    }

    private void accept() {
        isKnown = true;
        hasReconnected = false;
        seenAt = System.nanoTime();
    }

    /** Sends a query at most once on each connection. */
    String serverId(Session session, boolean hasUuid) throws SQLException {
        if (serverId == null) {
            serverId = Row.firstOf(session.query(hasUuid ? "SELECT @@global.server_uuid" : "SELECT @@global.server_id"))
                    .orElse("");
        }
        return serverId;
    }

    /** Sends a query only if the connection has been replaced, because no connection outlives its process. */
    void requireUnchanged(Session session) throws SQLException {
        if (hasReconnected
                && JdbcServerLifecycle.uptime(session)
                                .minus(UPTIME_ERROR)
                                .compareTo(Duration.ofNanos(System.nanoTime() - seenAt))
                        < 0) {
            throw SqlErrors.notSent("it was not made writable, because it may have restarted since it was checked");
        }
    }
}
