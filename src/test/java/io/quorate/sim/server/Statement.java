package io.quorate.sim.server;

import io.quorate.adapters.mysql.WriteClaim;

/**
 * A statement that changes a server.
 *
 * @param node the Quorate node that sent the statement
 * @param sentAtNanos when the node sent the statement: normally one round trip before it arrives, but much earlier if
 *     the server hung or the link was cut
 * @param isOvertaken whether a later leader has read the server, or any leader has since the sender gave up
 */
public record Statement(
        String node,
        WriteClaim claim,
        SimServer server,
        Kind kind,
        String text,
        long sentAtNanos,
        boolean isOvertaken) {

    public enum Kind {
        MAKE_WRITABLE,
        SET_READ_ONLY,
        ENABLE_OFFLINE_MODE,
        DISABLE_OFFLINE_MODE,
        KILL_CLIENTS,
        STOP_REPLICATION,
        START_REPLICATION,
        CHANGE_SOURCE,
        /** Sets a channel's delay, account or connection options. */
        CHANGE_CHANNEL,
        RESET_REPLICATION,
        SET_NET_TIMEOUT,
        SET_SEMI_SYNC,
        SET_SYNCING,
        /** Changes the GTID state, or commits an empty transaction. */
        CHANGE_HISTORY,
        FLUSH_LOGS,
        PURGE_LOGS,
        RESTART
    }

    @Override
    public String toString() {
        return node + " -> " + server.name() + ": " + text;
    }
}
