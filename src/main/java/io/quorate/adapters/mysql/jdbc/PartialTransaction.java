package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Row;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.adapters.mysql.sql.SqlText;
import io.quorate.model.ReplicationChannel;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Handles the incomplete transaction that a source was sending when it died. With parallel appliers, MySQL waits a
 * minute for the rest before {@code STOP REPLICA} returns (measured: 60 s on 8.0.31), which would prolong the outage.
 * Killing the coordinator thread rolls the transaction back and stops the channel at once.
 */
final class PartialTransaction {

    /**
     * How long to wait for the complete transactions to be applied. Workers report their progress every 300 ms, or less
     * often on a busy machine. A channel that still has complete transactions to apply after this time is stopped
     * normally.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final RelayLogDrain.StatusSource statusSource;
    private final ReplicationCommands commands;
    private final String channel;

    PartialTransaction(RelayLogDrain.StatusSource statusSource, ReplicationCommands commands, String channel) {
        this.statusSource = statusSource;
        this.commands = commands;
        this.channel = channel;
    }

    /**
     * Call before stopping the SQL thread. Does nothing unless the I/O thread has stopped and the relay log ends inside
     * a transaction.
     */
    void rollBack(Session session) throws SQLException {
        if (commands.isMariaDb(session)) {
            return;
        }
        Optional<ReplicationChannel> drainingChannel = findDrainingChannel(session);
        // Usually the relay log ends with a complete transaction, and the workers have simply not reported their
        // progress yet.
        if (drainingChannel.isEmpty() || !endsWithinTransaction(session, drainingChannel.get())) {
            return;
        }
        CallDeadline deadline = CallDeadline.in(TIMEOUT);
        while (drainingChannel.isPresent() && hasCompleteTransaction(session, drainingChannel.get())) {
            if (deadline.isExpired()) {
                return;
            }
            session.query("DO SLEEP(0.1)");
            drainingChannel = findDrainingChannel(session);
        }
        if (drainingChannel.isPresent()) {
            killCoordinator(session);
            // Wait for the channel to stop. A STOP that arrives before the coordinator has noticed the KILL would still
            // wait for a minute.
            CallDeadline stopDeadline = CallDeadline.in(TIMEOUT);
            while (findDrainingChannel(session).isPresent() && !stopDeadline.isExpired()) {
                session.query("DO SLEEP(0.02)");
            }
        }
    }

    /** Returns the channel if only its SQL thread runs, it has unapplied events and it has no configured delay. */
    private Optional<ReplicationChannel> findDrainingChannel(Session session) throws SQLException {
        return statusSource
                .read(session)
                .channel(channel)
                .filter(c -> c.sqlThread().isRunning() && !c.ioThread().isRunning())
                .filter(c -> !c.isSqlThreadUpToDate() && c.configuredDelay().isZero());
    }

    private boolean endsWithinTransaction(Session session, ReplicationChannel channelState) throws SQLException {
        return new RelayLogBacklog(commands, channel).endsWithinTransaction(session, channelState.relayCoordinates());
    }

    private boolean hasCompleteTransaction(Session session, ReplicationChannel channelState) throws SQLException {
        return new RelayLogBacklog(commands, channel).hasCompleteTransaction(session, channelState.relayCoordinates());
    }

    /**
     * Kills the coordinator thread, if there is one. A single-threaded applier has no coordinator, and stops without
     * the one-minute wait.
     */
    private void killCoordinator(Session session) throws SQLException {
        try {
            List<Row> coordinators = session.query("SELECT t.processlist_id AS id"
                    + " FROM performance_schema.replication_applier_status_by_coordinator c"
                    + " JOIN performance_schema.threads t ON t.thread_id = c.thread_id"
                    + " WHERE c.channel_name = " + SqlText.quote(channel));
            for (Row coordinator : coordinators) {
                session.query("KILL " + coordinator.numberOrZero("id"));
            }
        } catch (SQLException e) {
            // If the account may not kill the thread or cannot read the performance schema, stopping takes the full
            // minute.
            if (!SqlErrors.leavesConnectionUsable(e)) {
                throw e;
            }
        }
    }
}
