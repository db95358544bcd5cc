package io.quorate.setup.prepare;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.sql.CallDeadline;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.control.act.operations.plan.MissingTransactions;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.OracleGtidSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Predicate;

/** Waits for evidence that one channel replicates. It changes nothing, and closes both gateways. */
record ChannelWatch(ServerWriter replica, String name, ServerGateway source) implements AutoCloseable {

    static final Duration WAIT_LIMIT = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 50;

    /** A started I/O thread shows as running before its source has accepted the position. */
    private static final Duration SETTLE_TIME = Duration.ofSeconds(1);

    static ChannelWatch of(AdminSessions sessions, InstanceKey replica, String name, InstanceKey source) {
        return new ChannelWatch(sessions.newGateway(replica), name, sessions.newGateway(source));
    }

    ReplicationChannel read() throws SQLException, ServerException {
        return replica.readStatus()
                .channel(name)
                .orElseThrow(() -> SqlErrors.notSent("its replication channel was removed"));
    }

    static GtidSet executed(ServerGateway server) throws SQLException, ServerException {
        return server.readStatus()
                .executed()
                .orElseThrow(() -> SqlErrors.notSent("the GTIDs of " + server.key() + " cannot be read"));
    }

    /** Waits until the replica has applied what the source has logged by now. */
    void awaitCaughtUp() throws SQLException, ServerException, InterruptedException {
        BinlogCoordinates end = sourceEnd();
        await(channel -> hasReached(channel.executedCoordinates(), end), "it has not caught up with ");
    }

    /** A lagging replica only has to advance, and a delayed replica only has to receive. */
    void awaitProgress() throws SQLException, ServerException, InterruptedException {
        GtidSet expected = executed(source);
        ReplicationChannel first = read();
        // After a move by GTID, the coordinates can stay behind until the source logs another transaction.
        if (first.usesGtid()
                && first.isReplicating()
                && MissingTransactions.of(executed(replica), expected, first).isEmpty()) {
            return;
        }
        BinlogCoordinates end = sourceEnd();
        BinlogCoordinates start = progress(first);
        await(
                channel ->
                        hasReached(progress(channel), end) || !progress(channel).equals(start),
                "it has applied nothing from ");
    }

    void awaitRestarted() throws SQLException, ServerException, InterruptedException {
        await(channel -> true, "it has not connected to ");
        CallDeadline settled = CallDeadline.in(SETTLE_TIME);
        await(channel -> settled.isExpired(), "it has not stayed connected to ");
        awaitCaughtUp();
    }

    /** MariaDB needs no comparison, because {@link GtidSwitch} derives its position from the coordinates. */
    void requireNoGap() throws SQLException, ServerException, InterruptedException {
        // Read before the end of the binary log, so that lag cannot look like a gap.
        GtidSet expected = executed(source);
        awaitCaughtUp();
        if (expected instanceof OracleGtidSet && !expected.isEmpty() && !replica.awaitExecuted(expected, SETTLE_TIME)) {
            String missing =
                    MissingTransactions.of(executed(replica), expected, read()).toLine();
            throw SqlErrors.notSent("it has caught up but lacks the GTIDs " + missing
                    + ", so GTID positioning would run those transactions again or stop. Restore it from a backup that sets"
                    + " gtid_purged; or, if it certainly has their rows, add them to its gtid_purged");
        }
    }

    private static BinlogCoordinates progress(ReplicationChannel channel) {
        return channel.configuredDelay().isZero() ? channel.executedCoordinates() : channel.readCoordinates();
    }

    private static boolean hasReached(BinlogCoordinates position, BinlogCoordinates target) {
        return !position.isEmpty() && !target.isAfter(position);
    }

    private BinlogCoordinates sourceEnd() throws SQLException, ServerException {
        return source.readBinlogEnd()
                .orElseThrow(() -> SqlErrors.notSent("its source " + source.key() + " has no binary log"));
    }

    private void await(Predicate<ReplicationChannel> condition, String obstacle)
            throws SQLException, ServerException, InterruptedException {
        CallDeadline deadline = CallDeadline.in(WAIT_LIMIT);
        while (true) {
            ReplicationChannel channel = read();
            // The applier's message is not shown, because it quotes a statement that could contain a password.
            if (channel.sqlError().isPresent() && !channel.sqlThread().isRunning()) {
                throw SqlErrors.notSent(
                        "replication stopped with error " + channel.sqlError().number() + "; see its replica status");
            }
            if (channel.ioError().isPresent() && !channel.ioThread().isRunning()) {
                throw SqlErrors.notSent(
                        "replication cannot connect: " + channel.ioError().message());
            }
            if (channel.isReplicating() && condition.test(channel)) {
                return;
            }
            pause(deadline, obstacle + source.key());
        }
    }

    static void pause(CallDeadline deadline, String obstacle) throws SQLException, InterruptedException {
        if (deadline.isExpired()) {
            throw SqlErrors.notSent(obstacle + " after " + deadline.limit().toSeconds() + " seconds");
        }
        Thread.sleep(POLL_MILLIS);
    }

    @Override
    public void close() {
        replica.close();
        source.close();
    }
}
