package io.quorate.sim.server;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A replica's I/O thread. */
final class Receiver {

    /** How long MySQL takes to stop an I/O thread that is connecting. MariaDB instead waits for the attempt to end. */
    private static final long MYSQL_STOP_DELAY_NANOS = Duration.ofSeconds(2).toNanos();

    private enum Phase {
        STOPPED,
        /** Waits for the source's handshake packet. A request to stop is delayed during this phase. */
        CONNECTING,
        /** Sleeps between two connection attempts. */
        SLEEPING,
        CONNECTED,
        /** Was asked to stop and receives nothing more, but is still shown as running. */
        DISCONNECTING
    }

    private final SimServer server;
    private final Channel channel;
    private Phase phase = Phase.STOPPED;
    /** Increased on each change of phase, which cancels the timers of the previous phase. */
    private int generation;

    private @Nullable BinlogDumpThread binlogDumpThread;
    private @Nullable Runnable onStopped;
    /** The {@code replica_net_timeout} with which the current connection was opened. */
    private long timeoutNanos;

    private long lastReceivedAt;
    private long silentSince = Long.MIN_VALUE;
    private int failedAttempts;
    private boolean isReconnecting;

    ReplicationError error = ReplicationError.NONE;
    long errorAt;
    boolean isSemiSyncEnabled;
    boolean isSemiSyncActive;

    /** With {@code UNTIL MASTER_GTID_POS}, the transaction after which the thread stops. */
    @Nullable
    TransactionId lastWanted;
    /** Whether the thread has connected to its current source since the server started. */
    boolean hasConnected;

    String sourceUuid = "";
    Duration connectRetry = Duration.ofSeconds(60);
    /** The connection attempts after which the thread stops; 0 for a limit that no test reaches. */
    int retryLimit;

    /** Whether the source refuses this replica's logins, because it has too many connections. */
    boolean isLoginRefused;

    Duration heartbeatPeriod = Duration.ofSeconds(30);

    /** Takes effect while the thread is connected. */
    private @Nullable RelayLogStall stall;

    /** When a status statement first had to wait for the stalled thread. */
    private @Nullable Long hiddenSince;

    private boolean isKilled;

    /** When the latest stall that hid the status ended. */
    long hiddenUntil = Long.MIN_VALUE;

    /** When the last stall of any kind ended. */
    long stalledUntil = Long.MIN_VALUE;

    Receiver(SimServer server, Channel channel) {
        this.server = server;
        this.channel = channel;
    }

    ThreadState state() {
        return switch (phase) {
            case STOPPED -> ThreadState.STOPPED;
            case CONNECTING, SLEEPING -> ThreadState.CONNECTING;
            case CONNECTED, DISCONNECTING -> ThreadState.RUNNING;
        };
    }

    boolean isStopped() {
        return phase == Phase.STOPPED;
    }

    boolean isStalled() {
        return stall != null && phase == Phase.CONNECTED;
    }

    boolean hidesStatus() {
        return isStalled() && stall == RelayLogStall.HIDDEN;
    }

    /** For how long the first status statement has waited. */
    Duration blockStatusStatement() {
        hiddenSince = hiddenSince == null ? server.now() : hiddenSince;
        return Duration.ofNanos(server.now() - hiddenSince);
    }

    void stall(RelayLogStall kind) {
        stall = kind;
    }

    void resume() {
        boolean wasStalled = isStalled();
        hiddenUntil = hidesStatus() ? server.now() : hiddenUntil;
        stalledUntil = wasStalled ? server.now() : stalledUntil;
        stall = null;
        hiddenSince = null;
        if (wasStalled && (isKilled || onStopped != null)) {
            enterPhase(Phase.STOPPED);
        } else if (binlogDumpThread != null) {
            binlogDumpThread.scheduleSend();
            checkConnection();
        }
    }

    /** Closes the connection at once. A stalled thread ends only when its write returns. */
    void kill() {
        if (isStalled() && binlogDumpThread != null) {
            isKilled = true;
            binlogDumpThread.closeByReplica();
        } else {
            enterPhase(Phase.STOPPED);
        }
    }

    void start() {
        if (isStopped()) {
            error = ReplicationError.NONE;
            failedAttempts = 0;
            isReconnecting = false;
            lastWanted = null;
            isSemiSyncActive = isSemiSyncEnabled;
            connect();
        }
    }

    /** Runs the callback once the thread has stopped. The thread keeps its last error. */
    void stop(Runnable callback) {
        if (isStalled()) {
            onStopped = callback;
        } else if (phase == Phase.CONNECTING) {
            onStopped = callback;
            if (!server.isMariaDb()) {
                scheduleUnlessPhaseChanges(MYSQL_STOP_DELAY_NANOS, () -> enterPhase(Phase.STOPPED));
            }
        } else if (phase == Phase.CONNECTED && server.isMariaDb() && isSemiSyncActive && isSourceSilent()) {
            // MariaDB connects to the source once more, to end its binlog dump thread.
            enterPhase(Phase.DISCONNECTING);
            scheduleUnlessPhaseChanges(server.semiSyncStopWait.toNanos(), () -> stop(callback));
        } else {
            enterPhase(Phase.STOPPED);
            callback.run();
        }
    }

    private boolean isSourceSilent() {
        return source().filter(source -> !canReach(source) || !source.hasPower() || source.isHung())
                .isPresent();
    }

    void crash() {
        onStopped = null;
        stall = null;
        hiddenSince = null;
        enterPhase(Phase.STOPPED);
        error = ReplicationError.NONE;
        hasConnected = false;
    }

    private void enterPhase(Phase nextPhase) {
        phase = nextPhase;
        isKilled = false;
        generation++;
        silentSince = Long.MIN_VALUE;
        isSemiSyncActive &= nextPhase != Phase.STOPPED;
        if (binlogDumpThread != null) {
            binlogDumpThread.closeByReplica();
            binlogDumpThread = null;
        }
        Runnable callback = onStopped;
        if (callback != null) {
            onStopped = null;
            stop(callback);
        }
    }

    private void scheduleUnlessPhaseChanges(long delay, Runnable action) {
        int expectedGeneration = generation;
        server.schedule(delay, () -> {
            if (generation == expectedGeneration) {
                action.run();
            }
        });
    }

    /** The thread reads {@code replica_net_timeout} once, and uses that value for all its attempts. */
    private void connect() {
        timeoutNanos = TimeUnit.SECONDS.toNanos(server.netTimeout);
        attemptConnection();
    }

    private void attemptConnection() {
        enterPhase(Phase.CONNECTING);
        checkConnection();
        scheduleUnlessPhaseChanges(timeoutNanos, () -> {
            if (source().filter(source -> source.isHung() && canReach(source)).isPresent()) {
                failAttempt(
                        2013,
                        "Lost connection to server at 'waiting for initial communication packet', system error: 110");
            } else {
                failAttempt(2003, "Can't connect to server on '" + channel.source() + "' (110)");
            }
        });
    }

    /** Reacts to a change of the network or of the source's process. */
    void checkConnection() {
        if (phase == Phase.CONNECTING) {
            scheduleUnlessPhaseChanges(4 * server.latency(), this::logIn);
        } else if (binlogDumpThread != null && binlogDumpThread.hasReceivedTcpReset()) {
            scheduleUnlessPhaseChanges(server.latency(), this::reconnect);
        } else if (binlogDumpThread != null && binlogDumpThread.canDeliverEvents()) {
            if (silentSince != Long.MIN_VALUE) {
                silentSince = Long.MIN_VALUE;
                binlogDumpThread.scheduleSend();
            }
        } else if (binlogDumpThread != null && silentSince == Long.MIN_VALUE) {
            scheduleReadTimeout();
        }
    }

    /**
     * Reconnects when the read timeout expires without an event or heartbeat. Until then the thread reports "running".
     */
    private void scheduleReadTimeout() {
        long silenceStart = server.now();
        silentSince = silenceStart;
        long idleNanos = silenceStart - lastReceivedAt;
        if (idleNanos >= timeoutNanos && heartbeatPeriod.toNanos() >= timeoutNanos) {
            // The timeout is shorter than the heartbeat period, so a real idle thread would already have timed out
            // and reconnected with the server's current timeout.
            timeoutNanos = TimeUnit.SECONDS.toNanos(server.netTimeout);
        }
        scheduleUnlessPhaseChanges(timeoutNanos - idleNanos % heartbeatPeriod.toNanos(), () -> {
            if (silentSince == silenceStart) {
                reconnect();
            }
        });
    }

    private void reconnect() {
        if (isStalled()) {
            silentSince = Long.MIN_VALUE;
            return;
        }
        server.trace("the I/O thread lost its connection to " + channel.source());
        if (server.isMariaDb()) {
            isSemiSyncActive = isSemiSyncEnabled;
        }
        isReconnecting = true;
        failedAttempts = 0;
        connect();
    }

    private Optional<SimServer> source() {
        return server.network.find(channel.source());
    }

    private boolean canReach(SimServer source) {
        return !server.network.isCut(server.name(), source.name());
    }

    void skipLoginLatency() {
        if (phase == Phase.CONNECTING) {
            logIn();
        }
    }

    /** Does nothing while the source does not respond; the connection attempt then times out. */
    private void logIn() {
        SimServer source = source().orElse(null);
        if (channel.user.isEmpty() && !server.isMariaDb()) {
            fail(13117, "Fatal error: Invalid (empty) username when attempting to connect to the master server.");
        } else if (source == null) {
            failAttempt(2005, "Unknown server host '" + channel.source().host() + "' (-2)");
        } else if (!canReach(source) || !source.hasPower() || source.isHung()) {
            return;
        } else if (!source.isUp() || source.isRejectingReplicas) {
            failAttempt(2003, "Can't connect to server on '" + source.key() + "' (111)");
        } else if (channel.user.isEmpty()) {
            failAttempt(1045, "Access denied for user ''");
        } else if (isLoginRefused) {
            failAttempt(1040, "Too many connections");
        } else if (source.commits.isOffline) {
            failAttempt(3032, "The server is currently in offline mode");
        } else if (source.serverId == server.serverId) {
            fail(server.isMariaDb() ? 1593 : 13117, "Fatal error: master and slave have equal server ids");
        } else {
            requestBinlog(source);
        }
    }

    private void requestBinlog(SimServer source) {
        error = ReplicationError.NONE;
        hasConnected = true;
        sourceUuid = source.uuid;
        BinlogDumpThread newDumpThread;
        try {
            newDumpThread = BinlogDumpRequest.open(source, server);
        } catch (BinlogDumpRequest.Rejected e) {
            fail(
                    server.isMariaDb() ? 1236 : 13114,
                    "Got fatal error 1236 from master when reading data from binary log: '" + e.getMessage() + "'");
            return;
        }
        enterPhase(Phase.CONNECTED);
        if (phase == Phase.CONNECTED) {
            server.trace("the I/O thread connected to " + source.key());
            List.copyOf(source.commits.binlogDumpThreads).stream()
                    .filter(oldDumpThread -> oldDumpThread.replica.serverId == server.serverId)
                    .forEach(BinlogDumpThread::closeBySource);
            source.commits.binlogDumpThreads.add(newDumpThread);
            binlogDumpThread = newDumpThread;
            lastReceivedAt = server.now();
            newDumpThread.scheduleSend();
        }
    }

    void onEventsReceived(BinlogCoordinates end) {
        lastReceivedAt = server.now();
        channel.readCoordinates = end;
        channel.applier.wake();
    }

    private void failAttempt(int errorNumber, String reason) {
        failedAttempts++;
        setError(
                errorNumber,
                "error " + (isReconnecting ? "reconnecting" : "connecting") + " to master '" + channel.user + "@"
                        + channel.source() + "' - retry-time: " + connectRetry.toSeconds()
                        + describeAttempts() + " message: " + reason);
        enterPhase(failedAttempts == retryLimit ? Phase.STOPPED : Phase.SLEEPING);
        if (phase == Phase.SLEEPING) {
            scheduleUnlessPhaseChanges(connectRetry.toNanos(), this::attemptConnection);
        }
    }

    private String describeAttempts() {
        if (server.isMariaDb()) {
            return "  maximum-retries: " + (retryLimit == 0 ? 100_000 : retryLimit);
        }
        return retryLimit == 0 ? " retries: " + failedAttempts : " attempt " + failedAttempts + "/" + retryLimit;
    }

    private void fail(int errorNumber, String message) {
        setError(errorNumber, message);
        enterPhase(Phase.STOPPED);
    }

    private void setError(int errorNumber, String message) {
        error = new ReplicationError(errorNumber, message);
        errorAt = server.now();
        server.trace("I/O error " + error);
    }
}
