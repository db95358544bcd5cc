package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ClusterScope;
import io.quorate.model.ReplicationChannel;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the relay logs of a stopped MariaDB channel. With GTIDs, a start would delete them, so GTIDs are off meanwhile. The server
 * runs all steps as one statement, and so turns GTIDs on again even if this node dies.
 */
record StoppedRelayLogs(RelayLogDrain.StatusSource statusSource, ReplicationCommands commands, String channel) {

    private static final Logger LOG = LoggerFactory.getLogger(StoppedRelayLogs.class);

    /** After the timeout, the SQL thread goes on and GTIDs stay off, because turning them on would delete the rest. */
    void applyIfRecoverable(Session session, Duration timeout) throws SQLException {
        if (!commands.isMariaDb(session)) {
            return;
        }
        ReplicationStatus status = statusSource.read(session);
        ReplicationChannel stopped = status.channel(channel).orElse(null);
        if (stopped == null
                || ClusterScope.channelsWithSource(status.channels()).size() > 1
                || status.executed().filter(stopped::hasRecoverableRelayLogs).isEmpty()) {
            return;
        }
        Optional<Row> row = commands.status(session, channel);
        // The handler runs if another session has started a thread, which makes {@code CHANGE MASTER} fail.
        session.query("""
            BEGIN NOT ATOMIC
            DECLARE EXIT HANDLER FOR 1198 START SLAVE %1$s SQL_THREAD;
            CHANGE MASTER %1$s TO MASTER_USE_GTID = no, RELAY_LOG_FILE = %2$s, RELAY_LOG_POS = %3$s%4$s;
            START SLAVE %1$s SQL_THREAD;
            IF MASTER_GTID_WAIT(%5$s, %6$s) = 0 THEN
            STOP SLAVE %1$s SQL_THREAD;
            CHANGE MASTER %1$s TO MASTER_USE_GTID = %7$s%4$s;
            END IF;
            END""".formatted(
                        SqlText.quote(channel),
                        SqlText.quote(stopped.relayCoordinates().file()),
                        stopped.relayCoordinates().position(),
                        row.flatMap(options -> options.text("slave_heartbeat_period"))
                                .map(period -> ", MASTER_HEARTBEAT_PERIOD = " + period)
                                .orElse(""),
                        SqlText.quote(stopped.retrievedGtids().orElseThrow().toLine()),
                        timeout.toMillis() / 1000.0,
                        row.flatMap(options -> options.text("using_gtid"))
                                .filter("current_pos"::equalsIgnoreCase)
                                .orElse("slave_pos")));
        if (statusSource
                .read(session)
                .channel(channel)
                .filter(ReplicationChannel::usesGtid)
                .isEmpty()) {
            LOG.warn(
                    "A replica of {} has not applied its relay logs within {} s, and keeps MASTER_USE_GTID = no."
                            + " Unless a failover repoints it, run enable-gtid once it has caught up",
                    stopped.source(),
                    timeout.toSeconds());
        }
    }
}
