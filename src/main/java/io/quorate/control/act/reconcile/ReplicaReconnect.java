package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.diagnose.analysis.ForcedReconnect;
import io.quorate.control.diagnose.analysis.IoThreadStopReason;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RepairProgress;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One forced reconnect of a replica. If it is interrupted, it is run again until the I/O thread is started and
 * {@code replica_net_timeout} is restored. Blocks the calling thread. Not for concurrent use.
 */
final class ReplicaReconnect {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReconnect.class);

    /** How long a source may take to answer a replica that reconnects. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(ServerGateway.RECONNECT_TIMEOUT_SECONDS);

    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration MAX_STOP_OVERHEAD = Duration.ofMillis(300);

    /** Whether a replica may be reconnected to its source. */
    enum Permission {
        GRANTED,
        /**
         * Not now: a running recovery of the source may rely on the I/O threads being stopped. A takeover does not while
         * it runs its hooks or waits for its primary to answer, and must not keep a hung primary from being confirmed as failed.
         */
        DEFERRED,
        /** The source is fenced, and a reconnected replica would send it semi-sync acknowledgements. */
        DENIED;

        static Permission of(RecoveryHistory history, InstanceKey source) {
            if (history.running().stream()
                    .filter(recovery ->
                            !recovery.isPlanned() || recovery.intent().isPresent())
                    .anyMatch(recovery -> recovery.failure().key().equals(source))) {
                return DEFERRED;
            }
            return history.serverStatuses().isFenced(source) ? DENIED : GRANTED;
        }
    }

    private final ServerGateways gateways;
    private final ServerWriters writers;
    private final InstanceKey key;
    private final ReplicationChannel channel;
    private final Supplier<Permission> permission;
    private final ReplicatedLog log;
    private final Tasks tasks;
    private volatile boolean isUnfinished;
    private volatile boolean isSwitchingThread;

    /** Whether this reconnect has stored the tag or acted on it. Another leader may have stored one meanwhile. */
    private boolean ownsTag;

    ReplicaReconnect(
            ServerGateways gateways,
            ReplicatedLog log,
            Tasks tasks,
            InstanceKey replica,
            ReplicationChannel channel,
            Supplier<Permission> permission) {
        this.gateways = gateways;
        this.log = log;
        this.tasks = tasks;
        this.writers = new ServerWriters(
                gateways,
                tasks,
                new WriteClaim(
                        WriteClaim.Kind.RECONNECT,
                        ReconnectIntent.TAG,
                        LeaderLease.inAnyEpoch(log),
                        () -> Verdict.refusedIf(
                                isSwitchingThread && permission.get() != Permission.GRANTED,
                                "its source is being replaced")));
        this.key = replica;
        this.channel = channel;
        this.permission = permission;
    }

    private ServerWriter replica() {
        return writers.to(key);
    }

    InstanceKey source() {
        return channel.source();
    }

    /**
     * Whether the reconnect must be run again, because the I/O thread may still be stopped or
     * {@code replica_net_timeout} may still be lowered.
     */
    boolean isUnfinished() {
        return isUnfinished;
    }

    ForcedReconnect.Result run() {
        try {
            ForcedReconnect.Result result = attempt();
            // Only the leader deletes the reconnect tag. On any other node, the tag may belong to a reconnect that the
            // leader is running.
            if (ownsTag && !isUnfinished && log.leadership().isLeader()) {
                // If this fails, the leader finds the tag and tries again.
                storedIntent().ifPresent(intent -> commit(new RemoveEntry(key, intent)));
            }
            return result;
        } catch (ServerException e) {
            LOG.warn("Forced reconnect of {} to {} failed: {}", key, source(), e.getMessage());
            if (e.isNotAdmitted() && !log.leadership().isLeader()) {
                // The leader finds the tag, and finishes the reconnect.
                isUnfinished = false;
            }
            return ForcedReconnect.Result.INCONCLUSIVE;
        } finally {
            isSwitchingThread = false;
            // An unfinished reconnect keeps its session, because a node without the lease gets no other.
            if (!isUnfinished) {
                writers.close();
            }
        }
    }

    private ForcedReconnect.Result attempt() throws ServerException {
        replica().restoreNetTimeout();
        Optional<ReconnectIntent> interruptedIntent = storedIntent();
        ownsTag |= interruptedIntent.isPresent();
        // The other process's STOP REPLICA outlives that process. If it ends between these reads, the channel shows
        // that.
        boolean isStopPending = interruptedIntent.isPresent()
                && !isUnfinished
                && replica().clients().findBlockage(/* hasBacklog= */ true).equals(Optional.of(Blockage.STOP_PENDING));
        Optional<ReplicationChannel> channelBefore = readChannel();
        if (interruptedIntent.isPresent()
                && (channelBefore.isEmpty() || !isUnfinished)
                && isOfAnotherChannel(interruptedIntent.get())) {
            ownsTag = false;
            isUnfinished = false;
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        if (interruptedIntent.isPresent()) {
            // Another leader may have lowered the timeout while this reconnect was unfinished.
            replica()
                    .restoreNetTimeout(
                            CONNECT_TIMEOUT.toSeconds(), interruptedIntent.get().netTimeoutSeconds());
        }
        if (interruptedIntent.isPresent() && restartAfterMove(interruptedIntent.get())) {
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        if (interruptedIntent.isPresent() && !isUnfinished) {
            isUnfinished = interruptedIntent.get().source().equals(source())
                    && channelBefore
                            .filter(currentChannel ->
                                    (isStopPending || currentChannel.ioThread() == ThreadState.STOPPED)
                                            && (currentChannel.sqlThread().isRunning()
                                                    || interruptedIntent.get().wasSqlThreadStopped()
                                                    || currentChannel.sqlError().isPresent()))
                            .isPresent();
            if (!isUnfinished) {
                return ForcedReconnect.Result.INCONCLUSIVE;
            }
        }
        if (isUnfinished && channelBefore.filter(this::waitsBelowFencedSource).isPresent()) {
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        boolean isFinishedByOther = isUnfinished
                && interruptedIntent.isEmpty()
                && !log.leadership().isLeader()
                && channelBefore
                        .filter(current -> current.ioThread() != ThreadState.STOPPED)
                        .isPresent();
        if (channelBefore.isEmpty()
                || isFinishedByOther
                || permission.get() == Permission.DENIED
                || channelBefore.get().wouldPurgeRelayLogs()) {
            isUnfinished = false;
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        if (permission.get() != Permission.GRANTED || (!isUnfinished && mustNotRestartIoThread(channelBefore.get()))) {
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        if (!isUnfinished) {
            replica().requireRestartable(channel.name());
        }
        // Another leader may have finished the reconnect and removed the tag. The next leader needs it after a crash.
        boolean needsTag = !isUnfinished
                || (interruptedIntent.isEmpty() && log.leadership().isLeader());
        if (needsTag
                && !storeIntent(new ReconnectIntent(
                        source(), replica().netTimeout(), channelBefore.get().isOnlySqlThreadStopped()))) {
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        // While this node waited for the commit, another leader may have removed the tag again.
        if (!isUnfinished && (!log.leadership().isLeader() || storedIntent().isEmpty())) {
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        boolean logsInWhileStopping = !isUnfinished && logsInWhileStopping(channelBefore.get());
        long stopStartedAt = tasks.nanoTime();
        isSwitchingThread = true;
        stopIoThread();
        if (logsInWhileStopping && isLoginTimeout(Duration.ofNanos(tasks.nanoTime() - stopStartedAt))) {
            LOG.info("{} got no answer from its source while its I/O thread stopped", key);
            return ForcedReconnect.Result.TIMED_OUT_WHILE_STOPPING;
        }
        // Check again: stopping the thread can take a minute, in which a recovery may have started.
        if (permission.get() != Permission.GRANTED) {
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        if (channel.gtidMode() == ReplicationChannel.Positioning.MARIADB_GTID
                && readChannel().filter(ReplicationChannel::wouldPurgeRelayLogs).isPresent()) {
            LOG.warn(
                    "The I/O thread of {} stays stopped: its SQL thread has stopped too, so starting replication would discard its relay logs",
                    key);
            leaveToRepair();
            isUnfinished = false;
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        return startIoThread();
    }

    /** An outdated probe can name a former source. The intent then stays, for a reconnect to the source that it names. */
    private boolean isOfAnotherChannel(ReconnectIntent intent) throws ServerException {
        return !intent.source().equals(source())
                && replica().readStatus().channels().stream()
                        .anyMatch(current -> current.source().equals(intent.source()));
    }

    /**
     * Starts the I/O thread if the reconnect's stop has come just after a move of the replica, which has started both threads.
     * Returns whether that was the case.
     */
    private boolean restartAfterMove(ReconnectIntent intent) throws ServerException {
        ReplicationChannel moved = replica()
                .readStatus()
                .channel(channel.name())
                .filter(current -> !current.source().equals(intent.source())
                        && !current.source().isDetached()
                        && current.ioThread() == ThreadState.STOPPED
                        && !current.ioError().isPresent()
                        && current.sqlThread().isRunning())
                .orElse(null);
        if (moved == null) {
            return false;
        }
        Permission ofNewSource = Permission.of(log.state().recoveries(), moved.source());
        isUnfinished = ofNewSource == Permission.DEFERRED
                || log.state().clusterIntents().changing(key).isPresent();
        if (!isUnfinished && ofNewSource == Permission.GRANTED) {
            replica().startReplication(channel.name(), ReplicationThreads.IO);
        }
        return true;
    }

    private ForcedReconnect.Result startIoThread() throws ServerException {
        AtomicBoolean isPermitted = new AtomicBoolean(true);
        boolean isConnected = replica().reconnectReplication(channel.name(), CONNECT_TIMEOUT, () -> {
            isPermitted.set(permission.get() == Permission.GRANTED);
            return isPermitted.get();
        });
        if (!isPermitted.get()) {
            return ForcedReconnect.Result.INCONCLUSIVE;
        }
        isUnfinished = false;
        LOG.info("{} {} its source", key, isConnected ? "reconnected to" : "could not connect to");
        return isConnected
                ? ForcedReconnect.Result.CONNECTED
                : readChannel()
                        .map(channelAfter ->
                                ForcedReconnect.resultOf(channelAfter, gateways.isHostNameUnresolved(source())))
                        .orElse(ForcedReconnect.Result.INCONCLUSIVE);
    }

    /** A repair must not take Quorate's stop for an operator's. It removes the tag where repairs are off. */
    private void leaveToRepair() throws ServerException {
        if (log.leadership().isLeader()
                && log.state().recordOf(key).get(RepairProgress.class).isEmpty()
                && readChannel()
                        .filter(current -> current.sqlError().isPresent())
                        .isPresent()) {
            RepairProgress progress = new RepairProgress(
                    RepairProgress.Problem.STOPPED,
                    RepairProgress.State.WAITING,
                    0,
                    "",
                    /* mayHaveStoppedThreads= */ true,
                    "its SQL thread failed during a reconnect");
            commit(new PutEntry(key, Optional.empty(), progress));
        }
    }

    /** Whether this is a connected MariaDB replica that has {@link ServerWriter#limitSemiSyncStopWait} applied. */
    private boolean logsInWhileStopping(ReplicationChannel currentChannel) {
        return currentChannel.gtidMode() == ReplicationChannel.Positioning.MARIADB_GTID
                && currentChannel.ioThread().isRunning()
                && log.state()
                        .recordOf(source())
                        .get(Acknowledgers.class)
                        .filter(record ->
                                record.isGuaranteed() && record.servers().contains(key))
                        .isPresent();
    }

    /** A stop takes milliseconds if the source answers. One that takes much longer than the timeout has another cause. */
    private static boolean isLoginTimeout(Duration stopTime) {
        Duration excess = stopTime.minus(ServerGateway.SEMI_SYNC_STOP_WAIT);
        return !excess.isNegative() && excess.compareTo(MAX_STOP_OVERHEAD) < 0;
    }

    /**
     * The tag then stays, to show that Quorate has stopped the replica: until that is repointed, or its source has rejoined. The
     * failover itself answers for the other replicas of its failed primary.
     */
    private boolean waitsBelowFencedSource(ReplicationChannel current) {
        ServerStatuses statuses = log.state().serverStatuses();
        boolean isBelowFailedPrimary = statuses.of(source())
                .filter(status -> status.failed().equals(source()))
                .isPresent();
        return permission.get() == Permission.DENIED
                && statuses.of(key)
                        .filter(ServerStatus::isUnresolved)
                        .map(ServerStatus::isRepointPending)
                        .orElse(!isBelowFailedPrimary && current.ioThread() == ThreadState.STOPPED);
    }

    /**
     * Whether the I/O thread must not be restarted. Either an operator has stopped it since the last probe, or host
     * names do not resolve, in which case the replica could not reconnect even to a healthy source.
     */
    private boolean mustNotRestartIoThread(ReplicationChannel currentChannel) {
        boolean isStoppedByOperator = currentChannel.ioThread() == ThreadState.STOPPED
                && !IoThreadStopReason.of(currentChannel).mayBeRestarted();
        return isStoppedByOperator || gateways.isHostNameUnresolved(key);
    }

    private void stopIoThread() throws ServerException {
        try {
            replica().stopReplication(channel.name(), ReplicationThreads.IO);
            isUnfinished = true;
        } catch (ServerException e) {
            if (e.failure().isUnreachable() || e.isChangeUnconfirmed()) {
                // The statement may still take effect.
                isUnfinished = true;
            }
            throw e;
        }
    }

    private Optional<ReplicationChannel> readChannel() throws ServerException {
        return replica()
                .readStatus()
                .channel(channel.name())
                .filter(currentChannel -> currentChannel.source().equals(source()));
    }

    private Optional<ReconnectIntent> storedIntent() {
        return log.state().recordOf(key).get(ReconnectIntent.class);
    }

    private boolean storeIntent(ReconnectIntent intent) {
        ownsTag = commit(RecordChange.put(key, log.state().recordOf(key), intent));
        return ownsTag;
    }

    /** Proposes the change and waits briefly. Returns true only if the change is known to be committed. */
    private boolean commit(Change change) {
        return tasks.await(
                        log.propose(change).handle((outcome, failure) -> failure == null && outcome.isDone()),
                        COMMIT_TIMEOUT)
                .orElse(false);
    }
}
