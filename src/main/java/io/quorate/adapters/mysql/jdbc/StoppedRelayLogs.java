package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.binlog.BinlogCopy;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.BinlogCoordinates;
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

    private static final String VARIABLES =
            "SELECT @@gtid_slave_pos AS applied, @@gtid_ignore_duplicates AS ignores_duplicates,"
                    + " @@slave_parallel_threads > 0 AND @@slave_parallel_mode <> 'none' AS is_parallel";

    /**
     * After the timeout, the SQL thread goes on and GTIDs stay off, because turning them on would delete the rest. A delay stays.
     *
     * @return whether the SQL thread was started. No further start may follow, because other work may own the server after the wait
     */
    boolean applyIfRecoverable(Session session, Duration timeout) throws SQLException {
        if (!commands.isMariaDb(session)) {
            return false;
        }
        ReplicationStatus status = statusSource.read(session);
        ReplicationChannel stopped = status.channel(channel).orElse(null);
        if (stopped == null
                || status.executed().filter(stopped::hasRecoverableRelayLogs).isEmpty()) {
            return false;
        }
        Row variables = session.query(VARIABLES).getFirst();
        if (variables.isYes("ignores_duplicates")
                && ClusterScope.channelsWithSource(status.channels()).size() > 1) {
            throw refusal("gtid_ignore_duplicates has no effect while GTIDs are off");
        }
        BinlogCoordinates start = findStart(session, stopped, variables);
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
            START SLAVE %1$s SQL_THREAD;
            END IF;
            END""".formatted(
                        SqlText.quote(channel),
                        SqlText.quote(start.file()),
                        start.position(),
                        row.flatMap(options -> options.text("slave_heartbeat_period"))
                                .map(period -> ", MASTER_HEARTBEAT_PERIOD = " + period)
                                .orElse(""),
                        SqlText.quote(stopped.retrievedGtids().orElseThrow().toLine()),
                        stopped.configuredDelay().isZero() ? timeout.toMillis() / 1000.0 : 0,
                        row.flatMap(options -> options.text("using_gtid"))
                                .filter("current_pos"::equalsIgnoreCase)
                                .orElse("slave_pos")));
        return true;
    }

    /**
     * Parallel workers can stop at different places in several GTID domains. The server then moves the coordinates back to the start of a
     * file, and only parallel workers skip what is applied. Source: MariaDB, {@code restart_gtid_pos} in {@code slave.cc}.
     */
    private BinlogCoordinates findStart(Session session, ReplicationChannel stopped, Row variables)
            throws SQLException {
        BinlogCoordinates from = stopped.relayCoordinates();
        if (from.position() > BinlogCopy.FIRST_EVENT_POSITION
                || stopped.retrievedGtids()
                                .orElseThrow()
                                .fold(_ -> 1, set -> set.domainIds().size())
                        == 1) {
            return from;
        }
        RelayLogBacklog backlog = new RelayLogBacklog(commands, channel);
        if (variables.isYes("is_parallel")) {
            // The workers must see the applied GTIDs to know where to stop skipping.
            return backlog.afterPartialTransaction(session, from);
        }
        return backlog.firstOfUnappliedTail(session, from, MariaDbPosition.parse(variables.textOrEmpty("applied")))
                .orElseThrow(
                        () -> refusal("only parallel replication can skip the applied transactions among the others"));
    }

    private static SQLException refusal(String reason) {
        return SqlErrors.notSent(
                "a start would delete its relay logs, and applying them could repeat a transaction: " + reason);
    }
}
