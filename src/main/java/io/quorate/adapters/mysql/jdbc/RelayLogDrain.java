package io.quorate.adapters.mysql.jdbc;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.Session;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/**
 * Waits until a channel has executed everything it has received.
 *
 * <p>With GTIDs, the executed set must contain the retrieved set. The retrieved set includes only complete
 * transactions, so a transaction truncated by the source's death does not prolong the wait. Without GTIDs, the SQL
 * thread must reach the I/O thread's position, apart from a truncated last transaction ({@link RelayLogBacklog}).
 */
public final class RelayLogDrain {

    private static final Duration MAX_SINGLE_WAIT = Duration.ofMillis(500);

    private final StatusSource statusSource;
    private final ReplicationCommands commands;
    private final String channel;

    public interface StatusSource {
        ReplicationStatus read(Session session) throws SQLException;
    }

    RelayLogDrain(StatusSource statusSource, ReplicationCommands commands, String channel) {
        this.statusSource = statusSource;
        this.commands = commands;
        this.channel = channel;
    }

    /** @return false on timeout; also false, without waiting, if the SQL thread is not running */
    boolean await(Session session, Duration timeout) throws SQLException {
        CallDeadline deadline = CallDeadline.in(timeout);
        while (true) {
            ReplicationStatus currentStatus = statusSource.read(session);
            Optional<ReplicationChannel> channelState = currentStatus.channel(channel);
            if (channelState.isEmpty()
                    || isDrained(channelState.get(), currentStatus.executed())
                    || hasOnlyPartialTransaction(session, channelState.get())) {
                return true;
            }
            if (!channelState.get().sqlThread().isRunning() || deadline.isExpired()) {
                return false;
            }
            awaitProgress(session, channelState.get(), CallDeadline.shorter(deadline.remaining(), MAX_SINGLE_WAIT));
        }
    }

    static boolean isDrained(ReplicationChannel channel, Optional<GtidSet> executed) {
        if (channel.usesGtid() && executed.isPresent()) {
            Optional<GtidSet> retrievedGtids = channel.retrievedGtids();
            boolean hasExecutedAll =
                    retrievedGtids.map(set -> executed.get().contains(set)).orElse(false);
            return hasExecutedAll || (retrievedGtids.isEmpty() && channel.isSqlThreadUpToDate());
        }
        return channel.isSqlThreadUpToDate();
    }

    /** Whether a channel without GTIDs has a stopped I/O thread and no complete transaction left to apply. */
    private boolean hasOnlyPartialTransaction(Session session, ReplicationChannel channelState) throws SQLException {
        return !channelState.usesGtid()
                && channelState.ioThread() == ThreadState.STOPPED
                && !new RelayLogBacklog(commands, channel)
                        .hasCompleteTransaction(session, channelState.relayCoordinates());
    }

    private void awaitProgress(Session session, ReplicationChannel channelState, Duration maxWait) throws SQLException {
        Optional<GtidSet> retrievedGtids = channelState.usesGtid() ? channelState.retrievedGtids() : Optional.empty();
        if (retrievedGtids.isPresent()) {
            commands.awaitExecuted(session, retrievedGtids.get(), maxWait);
        } else {
            BinlogCoordinates readCoordinates = channelState.readCoordinates();
            commands.run(
                    session,
                    dialect -> dialect.awaitPosition(
                            channel, readCoordinates.file(), readCoordinates.position(), maxWait));
        }
    }
}
