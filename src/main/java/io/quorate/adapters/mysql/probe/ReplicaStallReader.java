package io.quorate.adapters.mysql.probe;

import io.quorate.adapters.mysql.sql.Row;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes a {@link ReplicaStall} from consecutive probes of one replica. Used by one thread at a time. */
public final class ReplicaStallReader {
    /** The connection IDs of MySQL's I/O threads, which its process list does not name. */
    public static final String MYSQL_RECEIVERS = "SELECT processlist_id AS id FROM performance_schema.threads"
            + " WHERE name IN ('thread/sql/replica_io', 'thread/sql/slave_io')";

    /** How long one write to the relay log may take. */
    static final Duration RECEIVER_WAIT = Duration.ofSeconds(2);

    /** Longer than MariaDB's last login to its source, which delays the stop of a healthy I/O thread. */
    private static final Duration STOP_WAIT = Duration.ofSeconds(7);

    /** MySQL's I/O thread is in this state while it stores its position in a table. */
    private static final String COMMITS = "waiting for handler commit";

    private static final Pattern WAITS_FOR_SPACE = Pattern.compile("Waiting for (disk|someone to free) space");

    /** The states in which an I/O thread does not read from its source. No other thread has one of them. */
    private static final Pattern WRITES_RELAY_LOG = Pattern.compile(
            "Queueing \\w+ event to the relay log|Flushing relay log and \\w+ info.*|Waiting for .* relay log space");

    private static final Pattern STATUS_STATEMENT =
            Pattern.compile("(?i)\\s*SHOW\\s+(ALL\\s+)?(SLAVE|REPLICA)S?\\s+STATUS\\b");

    private final Standstill<BinlogCoordinates> receiver = new Standstill<>();
    private final Standstill<AppliedPosition> applier = new Standstill<>();

    /** Parallel appliers publish their coordinates late, but their GTIDs at once. */
    private record AppliedPosition(BinlogCoordinates coordinates, Optional<GtidSet> gtids) {}

    /**
     * Empty for a multi-source replica, whose channels belong to different clusters.
     *
     * @param applierWaitState see {@link io.quorate.model.ServerImpairments#applierWaitState}
     * @param threads the result of {@link ProbeQuery#PENDING_STOPS}, if that query was sent
     * @param isBinlogBlocked whether the query for the replica's own binary log position hangs
     */
    Optional<ReplicaStall> read(
            List<ReplicationChannel> channels,
            Optional<GtidSet> executed,
            String applierWaitState,
            List<Row> threads,
            boolean isBinlogBlocked,
            long nowNanos) {
        if (channels.size() != 1) {
            receiver.end();
            applier.end();
            return Optional.empty();
        }
        ReplicationChannel channel = channels.get(0);
        boolean isConnected = channel.ioThread().isRunning();
        Duration writeTime = isConnected && isWriting(channel.ioState())
                ? receiver.at(channel.readCoordinates(), nowNanos)
                : receiver.end();
        Duration applyTime = hasWork(channel, executed) && applierWaitState.isEmpty()
                ? applier.at(new AppliedPosition(channel.executedCoordinates(), executed), nowNanos)
                : applier.end();
        if ((isConnected && (waitsForSpace(channel.ioState()) || hangsInStop(threads)))
                || writeTime.compareTo(RECEIVER_WAIT) >= 0) {
            return Optional.of(ReplicaStall.RECEIVER);
        }
        if (isBinlogBlocked || waitsForSpace(applierWaitState) || waitsForSpace(channel.sqlState())) {
            return Optional.of(ReplicaStall.APPLIER_STORAGE);
        }
        return applyTime.compareTo(ReplicaStall.APPLIER_WAIT) >= 0
                ? Optional.of(ReplicaStall.APPLIER)
                : Optional.empty();
    }

    /** The coordinates alone also differ while the relay log ends in an incomplete transaction. */
    private static boolean hasWork(ReplicationChannel channel, Optional<GtidSet> executed) {
        return channel.sqlThread().isRunning()
                && channel.configuredDelay().isZero()
                && !channel.isSqlThreadUpToDate()
                && channel.retrievedGtids()
                        .flatMap(retrieved -> executed.filter(applied -> !applied.contains(retrieved)))
                        .isPresent();
    }

    /** A stopping I/O thread first stores its position. It is shown as connected until that write returns. */
    private static boolean hangsInStop(List<Row> threads) {
        return threads.stream()
                .anyMatch(thread -> thread.textOrEmpty("state").startsWith("Killing ")
                        && thread.textOrEmpty("info").contains("IO_THREAD")
                        && thread.numberOrZero("time") >= STOP_WAIT.toSeconds());
    }

    private static boolean isWriting(String receiverState) {
        return WRITES_RELAY_LOG.matcher(receiverState).matches()
                || receiverState.equals(COMMITS)
                || waitsForSpace(receiverState);
    }

    private static boolean waitsForSpace(String state) {
        return WAITS_FOR_SPACE.matcher(state).matches();
    }

    /**
     * For how long the I/O thread has certainly received nothing, judged without the replica status. The thread holds
     * a mutex while it writes to the relay log, and the status statement waits for that mutex. So the age of the oldest
     * such statement is a lower bound. Empty if no replication thread is writing, or no such statement waits.
     *
     * @param threads the result of {@code SHOW PROCESSLIST}
     * @param mySqlReceivers the result of {@link #MYSQL_RECEIVERS}
     */
    static Optional<Duration> hiddenStallDuration(List<Row> threads, List<Row> mySqlReceivers) {
        boolean isWriting = threads.stream()
                .filter(thread -> thread.text("info").isEmpty())
                .anyMatch(thread ->
                        WRITES_RELAY_LOG.matcher(thread.textOrEmpty("state")).matches()
                                || (isWriting(thread.textOrEmpty("state")) && isReceiver(thread, mySqlReceivers)));
        return threads.stream()
                .filter(thread -> isWriting
                        && STATUS_STATEMENT.matcher(thread.textOrEmpty("info")).lookingAt())
                // The server rounds both ends of the interval to whole seconds.
                .map(thread -> Duration.ofSeconds(Math.max(0, thread.numberOrZero("time") - 1)))
                .max(Duration::compareTo);
    }

    /** MariaDB names the role of a replication thread only until that thread is killed. */
    private static boolean isReceiver(Row thread, List<Row> mySqlReceivers) {
        return mySqlReceivers.isEmpty()
                ? thread.textOrEmpty("user").equals("system user")
                        && thread.textOrEmpty("command").matches("Slave_IO|Killed")
                : mySqlReceivers.stream()
                        .anyMatch(receiver -> receiver.numberOrZero("id") == thread.numberOrZero("id"));
    }

    /** Measures how long a position has stayed the same. */
    private static final class Standstill<T> {
        private @Nullable T position;
        private long sinceNanos;

        Duration at(T current, long nowNanos) {
            if (!current.equals(position)) {
                position = current;
                sinceNanos = nowNanos;
            }
            return Duration.ofNanos(nowNanos - sinceNanos);
        }

        Duration end() {
            position = null;
            return Duration.ZERO;
        }
    }
}
