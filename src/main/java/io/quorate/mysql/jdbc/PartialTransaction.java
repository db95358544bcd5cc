package io.quorate.mysql.jdbc;

import io.quorate.model.ReplicationChannel;
import io.quorate.mysql.sql.Deadline;
import io.quorate.mysql.sql.Failures;
import io.quorate.mysql.sql.Row;
import io.quorate.mysql.sql.Session;
import io.quorate.mysql.sql.SqlText;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The beginning of a transaction that a source sent before it died. MySQL with several applier workers waits a minute for
 * the rest before it stops replication (measured: 60 s on 8.0.31), and nobody could write for that long. The thread that
 * hands out the work is ended instead: then what was begun is rolled back, and the channel stops at once.
 */
final class PartialTransaction {

    /**
     * Workers tell what they have done each 300 ms, and later on a busy machine. Who has more to do than that is stopped in
     * the usual way.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final RelayLogDrain.StatusSource status;
    private final ReplicationCommands operations;
    private final String channel;

    PartialTransaction(RelayLogDrain.StatusSource status, ReplicationCommands operations, String channel) {
        this.status = status;
        this.operations = operations;
        this.channel = channel;
    }

    /** To be called before the SQL thread is stopped; does nothing unless a transaction is cut off for good. */
    void giveUp(Session session) throws SQLException {
        if (operations.isMariaDb(session)) {
            return;
        }
        Optional<ReplicationChannel> waiting = waiting(session);
        // As a rule nothing is cut off, and workers have only not told yet what they have done.
        if (waiting.isEmpty() || !isCutOff(session, waiting.get())) {
            return;
        }
        Deadline end = Deadline.in(PATIENCE);
        while (waiting.isPresent() && holdsTransaction(session, waiting.get())) {
            if (end.isOver()) {
                return;
            }
            session.ask("DO SLEEP(0.1)");
            waiting = waiting(session);
        }
        if (waiting.isPresent()) {
            endCoordinator(session);
            // Asked to stop before it has noticed, it would wait all the same.
            Deadline noticed = Deadline.in(PATIENCE);
            while (waiting(session).isPresent() && !noticed.isOver()) {
                session.ask("DO SLEEP(0.02)");
            }
        }
    }

    /** It executes, receives nothing more, and has not executed all that it read; not because it shall wait. */
    private Optional<ReplicationChannel> waiting(Session session) throws SQLException {
        return status.read(session)
                .channel(channel)
                .filter(c -> c.sqlThread().isRunning() && !c.ioThread().isRunning())
                .filter(c -> !c.isSqlThreadUpToDate() && c.configuredDelay().isZero());
    }

    private boolean isCutOff(Session session, ReplicationChannel of) throws SQLException {
        return new RelayLogBacklog(operations, channel).endsWithinTransaction(session, of.relayCoordinates());
    }

    private boolean holdsTransaction(Session session, ReplicationChannel of) throws SQLException {
        return new RelayLogBacklog(operations, channel).holdsTransaction(session, of.relayCoordinates());
    }

    /** There is none where one thread does it all; that one needs no waiting. */
    private void endCoordinator(Session session) throws SQLException {
        try {
            List<Row> coordinators = session.ask("SELECT t.processlist_id AS id"
                    + " FROM performance_schema.replication_applier_status_by_coordinator c"
                    + " JOIN performance_schema.threads t ON t.thread_id = c.thread_id"
                    + " WHERE c.channel_name = " + SqlText.quote(channel));
            for (Row coordinator : coordinators) {
                session.ask("KILL " + coordinator.numberOrZero("id"));
            }
        } catch (SQLException e) {
            // Without the privilege, or without performance_schema, stopping takes its minute.
            if (!Failures.leavesLineUsable(e)) {
                throw e;
            }
        }
    }
}
