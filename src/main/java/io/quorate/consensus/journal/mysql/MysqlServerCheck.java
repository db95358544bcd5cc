package io.quorate.consensus.journal.mysql;

import io.quorate.consensus.journal.store.JournalException;
import io.quorate.consensus.journal.store.Session;
import io.quorate.consensus.journal.store.StoreSettings;
import java.sql.SQLException;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a server's durability settings and packet size limit. */
public final class MysqlServerCheck {

    private static final Logger LOG = LoggerFactory.getLogger(MysqlServerCheck.class);

    /** The bytes reserved in a packet for everything but the payload. */
    private static final int PACKET_OVERHEAD = 64 * 1024;

    private static final int MIN_PACKET_LIMIT = 1024 * 1024;

    private MysqlServerCheck() {}

    /**
     * Returns the maximum payload size in bytes. If the server's settings can lose commits, throws an exception, or
     * only logs a warning if {@code BackendAllowUnsafeDurability} is set.
     */
    public static int check(String storeName, Session session, StoreSettings.Mysql settings) throws SQLException {
        boolean allowUnsafe = settings.allowUnsafeDurability();
        requireDurableSetting(storeName, session, "innodb_flush_log_at_trx_commit", allowUnsafe);
        if (!session.queryText("SELECT @@global.log_bin").equals("0")) {
            requireDurableSetting(storeName, session, "sync_binlog", allowUnsafe);
        }
        long serverLimit = Long.parseLong(session.queryText("SELECT @@max_allowed_packet"));
        if (serverLimit <= PACKET_OVERHEAD) {
            throw new JournalException("max_allowed_packet is " + serverLimit + " on the server of " + storeName
                    + ", which leaves no room for an event. Set it to " + MIN_PACKET_LIMIT + " or more.");
        }
        return (int) Math.min(packetLimit(settings), serverLimit) - PACKET_OVERHEAD;
    }

    static int packetLimit(StoreSettings.Mysql settings) {
        return settings.maxPacketBytes() > 0
                ? Math.max(MIN_PACKET_LIMIT, settings.maxPacketBytes())
                : Integer.MAX_VALUE;
    }

    /**
     * Throws if the server is read-only and {@code MySQLOrchestratorRejectReadOnly} is set. An account with SUPER could
     * otherwise write to a demoted primary, where the write would be lost.
     */
    public static void rejectReadOnly(Session session, StoreSettings.Mysql settings) throws SQLException {
        if (settings.rejectReadOnly() && !Set.of("0", "OFF").contains(session.queryText("SELECT @@global.read_only"))) {
            throw new SQLException(
                    "the server is read-only, and MySQLOrchestratorRejectReadOnly is set", "HY000", 1290);
        }
    }

    private static void requireDurableSetting(String storeName, Session session, String variable, boolean allowUnsafe)
            throws SQLException {
        String value = session.queryText("SELECT @@global." + variable);
        if (value.equals("1")) {
            return;
        }
        String problem = variable + " is " + value + " on the server of " + storeName
                + ", so a crash of its host can lose acknowledged events";
        if (!allowUnsafe) {
            throw new JournalException(problem + ". Set it to 1 (SET GLOBAL " + variable
                    + " = 1, and in the server's configuration file), or accept the loss with the setting"
                    + " BackendAllowUnsafeDurability.");
        }
        LOG.warn("Continuing because BackendAllowUnsafeDurability is set: {}", problem);
    }
}
