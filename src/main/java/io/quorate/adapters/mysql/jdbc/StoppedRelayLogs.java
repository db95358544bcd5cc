package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ClusterScope;
import io.quorate.model.ReplicationChannel;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Applies the relay logs of a stopped MariaDB channel. With GTIDs, a start would delete them, so GTIDs are off meanwhile. The server
 * runs all steps as one statement, and so turns GTIDs on again even if this node dies.
 */
record StoppedRelayLogs(RelayLogDrain.StatusSource statusSource, ReplicationCommands commands, String channel) {

    /** After the timeout, the SQL thread goes on and GTIDs stay off, because turning them on would delete the rest. A delay stays. */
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
        requireSafeStart(session, stopped);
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
                        stopped.configuredDelay().isZero() ? timeout.toMillis() / 1000.0 : 0,
                        row.flatMap(options -> options.text("using_gtid"))
                                .filter("current_pos"::equalsIgnoreCase)
                                .orElse("slave_pos")));
    }

    /**
     * Parallel workers can stop at different places in several GTID domains. The server then moves the coordinates back to the start of a
     * file, and only parallel workers skip what is applied. Source: MariaDB, {@code restart_gtid_pos} in {@code slave.cc}.
     */
    private void requireSafeStart(Session session, ReplicationChannel stopped) throws SQLException {
        if (stopped.relayCoordinates().position() > BinlogCopy.FIRST_EVENT_POSITION
                || stopped.retrievedGtids()
                                .orElseThrow()
                                .fold(_ -> 1, set -> set.domainIds().size())
                        == 1) {
            return;
        }
        boolean isParallel = Row.firstOf(
                        session.query("SELECT @@slave_parallel_threads > 0 AND @@slave_parallel_mode <> 'none'"))
                .equals(Optional.of("1"));
        if (!isParallel
                || !new RelayLogBacklog(commands, channel).startsWithTransaction(session, stopped.relayCoordinates())) {
            throw SqlErrors.notSent(
                    "applying its relay logs could repeat a transaction, and a start would delete them");
        }
    }
}
