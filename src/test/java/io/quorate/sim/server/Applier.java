package io.quorate.sim.server;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationError;
import io.quorate.model.ReplicationLag;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A replica's SQL thread. */
final class Applier {

    private final SimServer server;
    private final Channel channel;
    private boolean isRunning;
    private boolean isApplying;
    /** Whether the thread's commit is waiting for semi-sync. The thread cannot be stopped during that wait. */
    private boolean isCommitting;
    /** Increased to cancel the transaction that is being applied. */
    private int generation;

    private @Nullable Runnable onStopped;
    private @Nullable BinlogCoordinates stopCoordinates;

    ReplicationError error = ReplicationError.NONE;
    boolean hasEverFailed;
    Duration applyTime = SimServer.APPLY_TIME;
    Duration delay = Duration.ZERO;
    /** {@code sql_slave_skip_counter}. */
    boolean skipsNextTransaction;

    /** How many more times the thread stops with a lock wait timeout before it applies a transaction. */
    int lockWaitTimeouts;

    Applier(SimServer server, Channel channel) {
        this.server = server;
        this.channel = channel;
    }

    boolean isRunning() {
        return isRunning;
    }

    boolean isWaitingForLock() {
        return isRunning && !isApplying && server.hasReaderLock && !channel.relayLog.isEmpty();
    }

    boolean isWaitingForSemiSync() {
        return isCommitting;
    }

    /** @param stopAt coordinates in the source's binary log; null to keep running */
    void start(@Nullable BinlogCoordinates stopAt) {
        if (!isRunning) {
            isRunning = true;
            stopCoordinates = stopAt;
            error = ReplicationError.NONE;
            wake();
        }
    }

    /** Runs the callback once the thread has stopped. */
    void stop(Runnable callback) {
        if (isCommitting) {
            onStopped = callback;
        } else {
            halt();
            callback.run();
        }
    }

    void crash() {
        halt();
        if (isCommitting) {
            channel.removeApplied();
        }
        isCommitting = false;
        onStopped = null;
        error = ReplicationError.NONE;
    }

    /** A real server changes its delay only while the thread is stopped, which ends the wait for the old delay. */
    void setDelay(Duration newDelay) {
        boolean isWaiting = isApplying && !isCommitting && delay.isPositive();
        delay = newDelay;
        if (isWaiting) {
            isApplying = false;
            generation++;
            wake();
        }
    }

    private void halt() {
        isRunning = false;
        isApplying = false;
        generation++;
    }

    /** Starts applying the next transaction of the relay log, unless the thread is busy or stopped. */
    void wake() {
        if (!isRunning || isApplying) {
            return;
        }
        Binlog.Entry nextEntry = channel.relayLog.peek();
        if (nextEntry == null) {
            channel.executedCoordinates = channel.readCoordinates;
        }
        if (stopCoordinates != null
                && !channel.executedCoordinates.isEmpty()
                && channel.executedCoordinates.compareTo(stopCoordinates) >= 0) {
            halt();
        } else if (nextEntry != null && !server.hasReaderLock) {
            isApplying = true;
            int expectedGeneration = generation;
            long delayNanos = nextEntry.transaction().loggedAt() + delay.toNanos() - server.now();
            server.schedule(Math.max(0, delayNanos) + applyTime.toNanos() / (server.isSyncingRelaxed ? 4 : 1), () -> {
                if (generation == expectedGeneration) {
                    apply(nextEntry.transaction());
                }
            });
        }
    }

    private void apply(Transaction transaction) {
        TransactionId id = transaction.id();
        Gtids loggedGtids = server.storage.binlog.loggedGtids;
        Write write = transaction.write();
        boolean acceptsOwn = server.isMariaDb()
                && server.isGtidStrict
                && channel.receiver.isSemiSyncEnabled
                && id.sequence() > loggedGtids.highestSequence();
        if ((id.serverId() == server.serverId && !acceptsOwn && !transaction.isInjected())
                || skipsNextTransaction
                || (!server.isMariaDb() && loggedGtids.contains(id))) {
            skipsNextTransaction = false;
            server.storage.setSlavePos(id);
            onApplied();

        } else if (server.isMariaDb() && server.isGtidStrict && id.sequence() <= loggedGtids.highestSequence()) {
            fail(
                    1950,
                    "An attempt was made to binlog GTID " + id.toMariaDb()
                            + " which would create an out-of-order sequence number");
        } else if (lockWaitTimeouts > 0) {
            lockWaitTimeouts--;
            fail(1205, "Lock wait timeout exceeded; try restarting transaction");
        } else if (write != null && server.commits.hasRow(write.row())) {
            fail(1062, "Could not execute Write_rows event; Duplicate entry '" + write.row() + "' for key 'PRIMARY'");
        } else {
            isCommitting = true;
            server.commits.commit(transaction, /* isReplicated= */ true, this::onApplied);
        }
    }

    private void onApplied() {
        isCommitting = false;
        isApplying = false;
        channel.removeApplied();
        Runnable callback = onStopped;
        onStopped = null;
        if (callback == null) {
            wake();
        } else {
            stop(callback);
        }
    }

    private void fail(int errorNumber, String message) {
        halt();
        hasEverFailed = true;
        error = new ReplicationError(errorNumber, message);
        server.trace("SQL error " + error);
    }

    ReplicationLag lag() {
        Binlog.Entry nextEntry = channel.relayLog.peek();
        boolean isConnected = channel.receiver.state().isRunning();
        if (!isRunning || (!isConnected && (nextEntry == null || server.isMariaDb()))) {
            return ReplicationLag.UNKNOWN;
        }
        return ReplicationLag.ofSeconds(
                nextEntry == null
                        ? 0
                        : TimeUnit.NANOSECONDS.toSeconds(
                                server.now() - nextEntry.transaction().loggedAt()));
    }
}
