package io.quorate.mysql.jdbc;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import io.quorate.mysql.ReplicationStatus;
import io.quorate.mysql.sql.Deadline;
import io.quorate.mysql.sql.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Waits until a channel has executed what it received.
 *
 * <p>With GTIDs that is: the executed set holds the received one. The received set counts whole transactions only, so
 * one that was cut off when the source died does not keep us waiting. Without GTIDs it is: executed up to where the
 * I/O thread has read, but for a last transaction that was cut off ({@link RelayLogBacklog}).
 */
public final class RelayLogDrain {

    private static final Duration SLICE = Duration.ofMillis(500);

    private final StatusSource status;
    private final ReplicationCommands operations;
    private final String channel;

    /** Reads the present state over the line. */
    public interface StatusSource {
        ReplicationStatus read(Session session) throws SQLException;
    }

    RelayLogDrain(StatusSource status, ReplicationCommands operations, String channel) {
        this.status = status;
        this.operations = operations;
        this.channel = channel;
    }

    /** @return false when the time is over, and at once when the SQL thread does not run */
    boolean await(Session session, Duration limit) throws SQLException {
        Deadline end = Deadline.in(limit);
        while (true) {
            ReplicationStatus now = status.read(session);
            Optional<ReplicationChannel> found = now.channel(channel);
            if (found.isEmpty() || isDrained(found.get(), now.executed()) || isCutOff(session, found.get())) {
                return true;
            }
            if (!found.get().sqlThread().isRunning() || end.isOver()) {
                return false;
            }
            awaitProgress(session, found.get(), Deadline.shorter(end.remaining(), SLICE));
        }
    }

    static boolean isDrained(ReplicationChannel channel, Optional<GtidSet> executed) {
        if (channel.usesGtid() && executed.isPresent()) {
            Optional<GtidSet> received = channel.retrievedGtids();
            boolean hasAll = received.map(set -> executed.get().contains(set)).orElse(false);
            return hasAll || (received.isEmpty() && channel.isSqlThreadUpToDate());
        }
        return channel.isSqlThreadUpToDate();
    }

    /** Nothing more is fetched, and what is left is no whole transaction. */
    private boolean isCutOff(Session session, ReplicationChannel of) throws SQLException {
        return !of.usesGtid()
                && of.ioThread() == ThreadState.STOPPED
                && !new RelayLogBacklog(operations, channel).holdsTransaction(session, of.relayCoordinates());
    }

    private void awaitProgress(Session session, ReplicationChannel of, Duration slice) throws SQLException {
        Optional<GtidSet> received = of.usesGtid() ? of.retrievedGtids() : Optional.empty();
        if (received.isPresent()) {
            operations.awaitExecuted(session, received.get(), slice);
        } else {
            BinlogCoordinates read = of.readCoordinates();
            operations.run(session, dialect -> dialect.awaitPosition(channel, read.file(), read.position(), slice));
        }
    }
}
