package io.quorate.sim.server;

import io.quorate.adapters.mysql.Cloning.CloneStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.PromotionRule;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerLocation;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One simulated server with one table. The public methods are for tests: they take effect at once, do not block, and
 * are not reported to the {@link StatementListener}. Quorate reaches the server through a {@link SimGateway}.
 *
 * <p>Values that a test configures survive a restart, as if set in an option file. Values that Quorate sets do not.
 */
public final class SimServer {

    /** The time that a replica's SQL thread normally takes for one transaction. */
    public static final Duration APPLY_TIME = Duration.ofNanos(200_000);

    static final String REPLICATION_USER = "repl";

    private static final Duration DEFAULT_SEMI_SYNC_STOP_WAIT = Duration.ofSeconds(5);

    private enum Status {
        UP,
        HUNG,
        KILLED,
        POWERED_OFF
    }

    final SimNetwork network;
    final int serverId;
    /** Empty on MariaDB. */
    final String uuid;

    final Storage storage;
    final Commits commits;
    final Channel channel;
    final ServerView view;
    /** The connections that have a disconnect listener. */
    final Set<Connection> disconnectWatchers = new LinkedHashSet<>();

    final LeaderReads leaderReads = new LeaderReads();
    final Map<Long, ServerSession> sessions = new HashMap<>();
    long lastSessionId;
    long statusQueriesHangUntil;

    private final InstanceKey key;
    private final Flavor flavor;
    private final SimLifecycle.Behavior restartBehavior = new SimLifecycle.Behavior();
    private Status status = Status.UP;
    boolean isRejectingReplicas;
    boolean isRejectingNodes;
    /** Counts how often the process has ended, so that work scheduled by an earlier process can be dropped. */
    private int incarnation;
    /** Actions that became due while the server hung. */
    private final List<Runnable> deferredActions = new ArrayList<>();
    /** Writes that arrived while the server hung. */
    private final List<Write> unreadWrites = new ArrayList<>();

    long startedAt;
    /** {@code replica_net_timeout} in seconds. */
    long netTimeout = 60;

    /** MariaDB's {@code rpl_semi_sync_slave_kill_conn_timeout}. */
    Duration semiSyncStopWait = DEFAULT_SEMI_SYNC_STOP_WAIT;

    boolean isNetTimeoutSetByQuorate;
    boolean isGtidStrict = true;
    private boolean isAccountConfigured = true;
    boolean isDurable = true;
    boolean isSyncingRelaxed;
    Optional<GtidSet> lastNoOp = Optional.empty();
    boolean hasReaderLock;
    boolean hasRelayLogRecovery;
    boolean hasBackupLock;
    boolean reportsHost = true;
    boolean logsReplicaUpdates = true;
    /** The source of a stopped second channel, which Quorate can see but not change. */
    Optional<InstanceKey> secondSource = Optional.empty();

    private boolean wasPurgedByHand;

    ServerLocation serverLocation = ServerLocation.UNKNOWN;
    String clusterAlias = "";
    int semiSyncPriority;
    Optional<PromotionRule> promotionRule = Optional.empty();

    private long configuredNetTimeout = netTimeout;
    private SemiSyncSettings configuredSemiSync;
    private boolean startsAsSemiSyncSource;
    private boolean startsAsSemiSyncReplica;
    private boolean startsReplication = true;
    private boolean isRetired;
    private boolean isNewAtAddress;

    SimServer(SimNetwork network, InstanceKey key, int serverId, Flavor flavor) {
        this.network = network;
        this.key = key;
        this.serverId = serverId;
        this.flavor = flavor;
        this.uuid = flavor == Flavor.MYSQL ? TransactionId.uuidOf(serverId).toString() : "";
        this.startedAt = network.eventQueue.now() - Duration.ofHours(1).toNanos();
        this.storage = new Storage(flavor, serverId);
        this.commits = new Commits(this, storage);
        this.channel = new Channel(this);
        this.view = new ServerView(this);
        this.configuredSemiSync = commits.semiSyncSettings;
    }

    public InstanceKey key() {
        return key;
    }

    /** The host name, which also identifies the server in {@link SimNetwork#cut}. */
    public String name() {
        return key.host();
    }

    public Flavor flavor() {
        return flavor;
    }

    public long serverId() {
        return serverId;
    }

    public SimLifecycle.Behavior restartBehavior() {
        return restartBehavior;
    }

    // Configuration and an operator's statements.

    /** Replicates from the source with GTID positioning. Leaves {@code read_only} unchanged. */
    public void replicateFrom(SimServer source) {
        stopReplication(ReplicationThreads.BOTH);
        SourceChange.Positioning positioning =
                isMariaDb() ? SourceChange.Positioning.MARIADB_GTID : SourceChange.Positioning.ORACLE_GTID;
        runChannelStatement(() -> {
            channel.changeSource(new SourceChange(source.key, positioning, Optional.empty()));
            channel.user = REPLICATION_USER;
            channel.start(ReplicationThreads.BOTH, null);
        });
    }

    /** Like {@link #replicateFrom}, but the I/O thread logs in without any latency. */
    public void connectAtOnceTo(SimServer source) {
        replicateFrom(source);
        network.eventQueue.applyChange(channel.receiver::skipLoginLatency);
    }

    public void stopReplication(ReplicationThreads threads) {
        runChannelStatement(() -> channel.stop(threads, new StatementExecution()));
    }

    public void startReplication(ReplicationThreads threads) {
        runChannelStatement(() -> channel.start(threads, null));
    }

    /** An operator runs {@code RESET REPLICA ALL}. Both threads must be stopped. */
    public void resetReplication() {
        runChannelStatement(channel::reset);
    }

    private void runChannelStatement(StatementExecution.Effect statement) {
        runAsOperator(() -> channel.runWhenIdle(() -> {
            try {
                statement.apply();
            } catch (ServerException e) {
                trace("an operator's statement failed: " + e.getMessage());
            }
        }));
    }

    /** On MySQL, also sets or clears {@code super_read_only}. */
    public void setReadOnly(boolean isEnabled) {
        runAsOperator(
                isEnabled
                        ? () -> commits.setReadOnly(
                                /* setsSuperReadOnly= */ true, Duration.ofDays(365), new StatementExecution())
                        : commits::makeWritable);
    }

    /** Inserts a row as an administrator who bypasses {@code read_only}. */
    public Write commitErrantTransaction() {
        network.eventQueue.advance();
        Write write = network.newWrite(this, null, null);
        network.eventQueue.applyChange(() -> receive(write));
        return write;
    }

    /** Inserts a row as an administrator with {@code sql_log_bin = 0}, so that the row has no GTID. */
    public Write insertUnloggedRow() {
        Write write = network.newWrite(this, null, null);
        network.eventQueue.applyChange(() -> storage.rows.put(write.row(), write.id()));
        return write;
    }

    /** Deletes all rows but keeps their GTIDs, as a replication filter would have left the server. */
    public void deleteRowsUnlogged() {
        network.eventQueue.applyChange(storage::deleteRows);
    }

    /** Fills a new server from a backup of another server. */
    public void loadBackupOf(SimServer other) {
        network.eventQueue.applyChange(() -> storage.copyFrom(other.storage));
    }

    /** Without {@code report_host}, the source lists this replica only among its binlog dump threads. */
    public void setReportsHost(boolean isEnabled) {
        network.eventQueue.applyChange(() -> reportsHost = isEnabled);
    }

    /**
     * Makes a stopped replica look as if it had always run without {@code log_replica_updates}. The model still logs what
     * the replica applies later.
     */
    public void disableLogReplicaUpdates() {
        purgeBinaryLogs();
        network.eventQueue.applyChange(() -> {
            logsReplicaUpdates = false;
            // A file's header lists only GTIDs that were logged.
            storage.binlog.currentFile().previousGtids().clear();
        });
    }

    /** Adds or removes a stopped second channel. */
    public void setSecondSource(Optional<InstanceKey> source) {
        network.eventQueue.applyChange(() -> secondSource = source);
    }

    /** Rotates the binary log, and deletes the older files that no connected replica is reading. */
    public void purgeBinaryLogs() {
        wasPurgedByHand = true;
        runAsOperator(() -> {
            flushBinlog();
            purgeBinlogTo(storage.binlog.currentFile());
        });
    }

    /** Makes each commit wait for one acknowledgement, at the wait point {@code AFTER_SYNC}. */
    public void enableSemiSyncSource(Duration timeout) {
        network.eventQueue.applyChange(() -> {
            startsAsSemiSyncSource = true;
            setSemiSyncTimeout(timeout);
            commits.setSemiSyncEnabled(true);
        });
    }

    public void disableSemiSyncSource() {
        network.eventQueue.applyChange(() -> commits.setSemiSyncEnabled(false));
    }

    public void rotateBinlog() {
        network.eventQueue.applyChange(this::flushBinlog);
    }

    public void enableSemiSyncSource() {
        network.eventQueue.applyChange(() -> commits.setSemiSyncEnabled(true));
    }

    /** Sets the semi-sync timeout, which is ten seconds by default. Does not enable semi-sync. */
    public void setSemiSyncTimeout(Duration timeout) {
        network.eventQueue.applyChange(() -> {
            configuredSemiSync = new SemiSyncSettings(timeout, 1, true, true);
            commits.semiSyncSettings = configuredSemiSync;
        });
    }

    /** Unlike {@code SET GLOBAL}, this also restarts a running I/O thread, so that the setting takes effect. */
    public void enableSemiSyncReplica() {
        network.eventQueue.applyChange(() -> {
            startsAsSemiSyncReplica = true;
            channel.receiver.isSemiSyncEnabled = true;
        });
        if (!channel.receiver.isStopped()) {
            stopReplication(ReplicationThreads.IO);
            startReplication(ReplicationThreads.IO);
        }
    }

    public void disableSemiSyncReplicaWithoutReconnect() {
        network.eventQueue.applyChange(() -> channel.receiver.isSemiSyncEnabled = false);
    }

    /** Sets how long the SQL thread takes per transaction, starting with the next transaction. */
    public void setApplyTime(Duration perTransaction) {
        network.eventQueue.applyChange(() -> channel.applier.applyTime = perTransaction);
    }

    /** {@code SOURCE_DELAY}. */
    public void setSqlDelay(Duration delay) {
        network.eventQueue.applyChange(() -> channel.applier.setDelay(delay));
    }

    /** Later probes read a lower uptime, as they can on a real server because the value is rounded twice. */
    public void understateUptime(Duration error) {
        network.eventQueue.applyChange(() -> startedAt += error.toNanos());
    }

    /** Sets {@code replica_net_timeout} for the next connection, and the heartbeat period to half of it. */
    public void setNetTimeout(Duration timeout) {
        network.eventQueue.applyChange(() -> {
            configuredNetTimeout = timeout.toSeconds();
            netTimeout = configuredNetTimeout;
            channel.receiver.heartbeatPeriod = timeout.dividedBy(2);
        });
    }

    /** {@code SOURCE_CONNECT_RETRY}. */
    public void setConnectRetry(Duration interval) {
        network.eventQueue.applyChange(() -> channel.receiver.connectRetry = interval);
    }

    /** {@code SOURCE_RETRY_COUNT}: the I/O thread stops after this many failed connection attempts. */
    public void setRetryLimit(int attempts) {
        network.eventQueue.applyChange(() -> channel.receiver.retryLimit = attempts);
    }

    /** Makes the source refuse this replica's next logins with error 1040. */
    public void setLoginRefused(boolean isRefused) {
        network.eventQueue.applyChange(() -> channel.receiver.isLoginRefused = isRefused);
    }

    /** Makes the SQL thread stop with error 1205, this many times, instead of applying its next transaction. */
    public void setLockWaitTimeouts(int count) {
        network.eventQueue.applyChange(() -> channel.applier.lockWaitTimeouts = count);
    }

    public boolean hasLockWaitTimeoutsAhead() {
        return channel != null && channel.applier.lockWaitTimeouts > 0;
    }

    /** Takes or releases a backup's lock. Quorate can see the lock, but the model lets every statement pass. */
    public void setBackupLock(boolean isHeld) {
        network.eventQueue.applyChange(() -> hasBackupLock = isHeld);
    }

    /** A client's lock on the table. It holds up the applier, and ends with the client. */
    public void setReaderLock(boolean isHeld) {
        network.eventQueue.applyChange(() -> changeReaderLock(isHeld));
    }

    public boolean hasReaderLock() {
        return hasReaderLock;
    }

    void changeReaderLock(boolean isHeld) {
        hasReaderLock = isHeld;
        channel.applier.wake();
    }

    /** Whether a statement has stopped the syncing of commits. The applier is then four times as fast. */
    public boolean isSyncingRelaxed() {
        return isSyncingRelaxed;
    }

    public void setLocation(ServerLocation location) {
        network.eventQueue.applyChange(() -> serverLocation = location);
    }

    /** The result of {@code DetectPromotionRuleQuery}. */
    public void setPromotionRule(PromotionRule rule) {
        network.eventQueue.applyChange(() -> promotionRule = Optional.of(rule));
    }

    /** The result of {@code DetectSemiSyncEnforcedQuery}. */
    public void setSemiSyncPriority(int priority) {
        network.eventQueue.applyChange(() -> semiSyncPriority = priority);
    }

    public void setClusterAlias(String alias) {
        network.eventQueue.applyChange(() -> clusterAlias = alias);
    }

    /** Sets whether replication starts with the server. False corresponds to {@code skip_replica_start}. */
    public void setStartsReplication(boolean isEnabled) {
        startsReplication = isEnabled;
    }

    /** As without {@code ReplicationUser}: only a MySQL server that has the account can supply it. */
    public void hideReplicationAccount() {
        isAccountConfigured = false;
    }

    boolean canSupplyAccount() {
        return isAccountConfigured || (!isMariaDb() && !channel.user.isEmpty());
    }

    /** Sets what probes report for {@code sync_binlog} and {@code innodb_flush_log_at_trx_commit}. */
    public void setDurable(boolean isEnabled) {
        network.eventQueue.applyChange(() -> isDurable = isEnabled);
    }

    /** With {@code relay_log_recovery}, a restart deletes the relay log. */
    public void setRelayLogRecovery(boolean isEnabled) {
        network.eventQueue.applyChange(() -> hasRelayLogRecovery = isEnabled);
    }

    /** MariaDB's {@code gtid_strict_mode}; on by default. */
    public void setGtidStrictMode(boolean isEnabled) {
        network.eventQueue.applyChange(() -> isGtidStrict = isEnabled);
    }

    private void runAsOperator(Runnable statement) {
        network.eventQueue.applyChange(() -> {
            if (!isRunning()) {
                throw new IllegalStateException(key + " is down");
            }
            runOrDefer(statement);
        });
    }

    // Faults.

    /** Ends the process. The host resets its connections and refuses new ones. */
    public void kill() {
        endProcess(Status.KILLED);
    }

    /** Ends the waits for semi-sync without a replica. Does nothing unless the server is up. */
    public void endWaits(WaitEnd way) {
        network.eventQueue.applyChange(() -> {
            if (!isUp()) {
                return;
            }
            switch (way) {
                case KILLED_STATEMENT -> commits.killWaitingStatements();
                case SEMI_SYNC_DISABLED -> {
                    commits.setSemiSyncEnabled(false);
                    commits.setSemiSyncEnabled(true);
                }
                case FALLBACK, SHUTDOWN -> commits.fallBackToAsync();
            }
        });
    }

    /** Ends the process as SIGTERM does, after {@link WaitEnd#SHUTDOWN}. */
    public void finishShutdown() {
        network.eventQueue.applyChange(storage.binlog::appendStop);
        kill();
    }

    /** From now on, a connected I/O thread hangs in a write. It then receives nothing, and can be neither stopped nor restarted. */
    public void stallRelayLog(RelayLogStall kind) {
        network.eventQueue.applyChange(() -> channel.receiver.stall(kind));
    }

    /** Whether a stalled I/O thread has kept probes from reading this replica at any time since then. */
    public boolean hasHiddenStatusSince(long nanos) {
        return channel.receiver.hidesStatus() || channel.receiver.hiddenUntil >= nanos;
    }

    public boolean wasStalledSince(long nanos) {
        return channel.receiver.isStalled() || channel.receiver.stalledUntil >= nanos;
    }

    public void resumeRelayLog() {
        network.eventQueue.applyChange(() -> runOrDefer(channel.receiver::resume));
    }

    /** Lets a firewall reject the replicas' new connections, or all of Quorate's, while the process runs. */
    public void setRejecting(boolean replicas, boolean nodes) {
        isRejectingReplicas = replicas;
        isRejectingNodes = nodes;
    }

    /** Ends the process and makes the host drop all packets, so that connections time out. */
    public void powerOff() {
        endProcess(Status.POWERED_OFF);
    }

    private void endProcess(Status newStatus) {
        network.changeReachability(() -> {
            status = newStatus;
            incarnation++;
            deferredActions.clear();
            unreadWrites.forEach(write -> write.end(Write.State.UNKNOWN));
            unreadWrites.clear();
            commits.crash();
            channel.crash();
        });
        List<Connection> closedConnections = List.copyOf(disconnectWatchers);
        disconnectWatchers.clear();
        if (hasPower()) {
            closedConnections.forEach(Connection::onClosedByServer);
        }
    }

    /**
     * Freezes the process, as SIGSTOP does. The host still accepts connections. Does nothing unless the server is up.
     */
    public void hang() {
        network.changeReachability(() -> status = isUp() ? Status.HUNG : status);
    }

    /** Resumes a hung process. Does nothing if the process is not hung. */
    public void resume() {
        network.changeReachability(() -> {
            if (isHung()) {
                status = Status.UP;
                deferredActions.forEach(action -> schedule(0, action));
                deferredActions.clear();
            }
        });
    }

    /**
     * Removes up to this many of the last transactions from the binary log and the table, as a power loss does without
     * {@code sync_binlog}. A replica also loses its relay log.
     */
    public void loseBinlogTail(int transactions) {
        changeWhileDown(() -> {
            if (storage.loseLastTransactions(transactions)) {
                channel.purgeRelayLog();
            }
        });
    }

    public void loseRelayLog() {
        changeWhileDown(channel::purgeRelayLog);
    }

    public void start(boolean writable) {
        changeWhileDown(() -> {
            status = Status.UP;
            startedAt = now();
            storage.binlog.rotateAtStart();
            netTimeout = configuredNetTimeout;
            semiSyncStopWait = DEFAULT_SEMI_SYNC_STOP_WAIT;
            isSyncingRelaxed = false;
            hasReaderLock = false;
            isNetTimeoutSetByQuorate = false;
            commits.isReadOnly = !writable;
            commits.isSuperReadOnly = !writable && !isMariaDb();
            commits.isOffline = false;
            commits.semiSyncSettings = configuredSemiSync;
            commits.isSemiSyncEnabled = startsAsSemiSyncSource;
            commits.isSemiSyncActive = startsAsSemiSyncSource;
            channel.receiver.isSemiSyncEnabled = startsAsSemiSyncReplica;
            if (hasRelayLogRecovery) {
                channel.purgeRelayLog();
            }
            if (startsReplication && channel.exists()) {
                startReplication(ReplicationThreads.BOTH);
            }
        });
    }

    private void changeWhileDown(Runnable change) {
        if (isRunning()) {
            throw new IllegalStateException(key + " is running");
        }
        network.changeReachability(change);
    }

    // State.

    /** Whether the process exists and is not hung. */
    public boolean isUp() {
        return status == Status.UP;
    }

    public boolean isHung() {
        return status == Status.HUNG;
    }

    /** Whether the process exists, even if it is hung. */
    public boolean isRunning() {
        return isUp() || isHung();
    }

    public boolean isReadOnly() {
        network.eventQueue.advance();
        return commits.isReadOnly;
    }

    public String dataCenter() {
        return serverLocation.dataCenter();
    }

    /** Whether {@code SOURCE_DELAY} is set. */
    public boolean isDelayed() {
        return !channel.applier.delay.isZero();
    }

    public boolean isOffline() {
        return commits.isOffline;
    }

    /** Whether the server accepts clients' writes, or will when it resumes. */
    public boolean isWritable() {
        return isRunning() && !isReadOnly() && !isOffline();
    }

    public boolean isSemiSyncActive() {
        network.eventQueue.advance();
        return commits.isSemiSyncActive;
    }

    /** The number of commits that wait for a semi-sync acknowledgement. */
    public int waitingCommits() {
        network.eventQueue.advance();
        return commits.waitingCount();
    }

    /** Whether a {@code SET read_only} is currently waiting for commits. */
    public boolean isSetReadOnlyPending() {
        network.eventQueue.advance();
        return commits.isReadOnlyPending();
    }

    /** The configured source, including a detached source ({@code //host}); empty if the server is not a replica. */
    public Optional<InstanceKey> source() {
        network.eventQueue.advance();
        return (channel.exists() && !channel.source().host().equals("_"))
                ? Optional.of(channel.source())
                : Optional.empty();
    }

    /** Whether the server reports both threads as running. */
    public boolean isReplicating() {
        network.eventQueue.advance();
        return channel.receiver.state().isRunning() && channel.applier.isRunning();
    }

    /** Whether the SQL thread has failed and is not running. Stays true after a change of source clears the error. */
    public boolean isApplierBroken() {
        network.eventQueue.advance();
        return channel.applier.hasEverFailed && !channel.applier.isRunning();
    }

    public boolean hasHadIoErrorSince(long nanos) {
        network.eventQueue.advance();
        return channel.receiver.errorAt >= nanos;
    }

    /** Whether the source has ended the replication with error 1236, because it lacks the replica's position. */
    public boolean isRejectedBySource() {
        network.eventQueue.advance();
        return channel.receiver.isStopped() && channel.receiver.error.message().contains("fatal error 1236");
    }

    /** MariaDB has no {@code gtid_purged}, so only the source's answer shows this. */
    public boolean isRejectedForPurgedPosition() {
        return isRejectedBySource() && channel.receiver.error.message().contains("Could not find GTID state");
    }

    public GtidSet executed() {
        network.eventQueue.advance();
        return storage.executed();
    }

    /** A copy of the table. Maps each row to the {@link Write#id} of the write that inserted it. */
    public SortedMap<Long, Long> rows() {
        network.eventQueue.advance();
        return new TreeMap<>(storage.rows);
    }

    /** Whether the table has the write's row. */
    public boolean hasRowOf(Write write) {
        network.eventQueue.advance();
        return Long.valueOf(write.id()).equals(storage.rows.get(write.row()));
    }

    /** Whether the write is in the table or in the relay log. */
    public boolean hasReceived(Write write) {
        return hasRowOf(write)
                || channel.relayLog.stream()
                        .anyMatch(entry -> write.equals(entry.transaction().write()));
    }

    /**
     * The IDs of the writes that the server could still deliver: those in its table, in a commit that waits, or in its
     * relay log. MariaDB never reads the relay log of an earlier process.
     */
    public SortedSet<Long> heldWrites() {
        network.eventQueue.advance();
        SortedSet<Long> ids = new TreeSet<>(storage.rows.values());
        Stream<Binlog.Entry> relayLog = isMariaDb() && channel.ioPos == null ? Stream.of() : channel.relayLog.stream();
        Stream.concat(commits.waitingTransactions(), relayLog.map(Binlog.Entry::transaction))
                .flatMap(transaction -> Stream.ofNullable(transaction.write()))
                .forEach(write -> ids.add(write.id()));
        return ids;
    }

    /** Whether this server still has the GTID of Quorate's last write that changed nothing, and the other server lacks it. */
    public boolean hasNoOpMissingOn(SimServer other) {
        return lastNoOp.filter(gtid -> executed().contains(gtid)
                        && !UnreplicatedTransactions.of(gtid, other.executed()).isEmpty())
                .isPresent();
    }

    /** From now on, no rewind can undo the server's transactions. */
    public void logStatements() {
        storage.logsStatements = true;
    }

    /** Whether this server, or one from which it was copied, lost rows through {@link #deleteRowsUnlogged}. */
    public boolean hasDeletedRows() {
        return storage.hasDeletedRows;
    }

    /** The IDs of the writes that the other server has and this server lacks, although it has executed their GTIDs. */
    public List<Long> skippedWritesOf(SimServer other) {
        return network.writes().stream()
                .filter(write -> other.hasRowOf(write) && !hasRowOf(write) && write.hasGtidIn(storage))
                .map(Write::id)
                .toList();
    }

    /** The replicas that are connected to this server. */
    public List<SimServer> connectedReplicas() {
        network.eventQueue.advance();
        return commits.binlogDumpThreads.stream()
                .filter(BinlogDumpThread::isOpen)
                .map(binlogDumpThread -> binlogDumpThread.replica)
                .toList();
    }

    public boolean wasPurgedByHand() {
        return wasPurgedByHand;
    }

    public Optional<InstanceKey> secondSource() {
        return secondSource;
    }

    /** Whether a commit would wait for semi-sync replicas that are not connected, with no timeout in sight. */
    public boolean isUnableToCommit() {
        network.eventQueue.advance();
        return commits.lacksSemiSyncReplicas();
    }

    public boolean isReceivingClone() {
        network.eventQueue.advance();
        return storage.lastClone
                .filter(clone -> clone.state() == CloneStatus.State.RUNNING && clone.incarnation() == incarnation)
                .isPresent();
    }

    /** Whether this server has taken over another server's address. */
    public boolean isNewAtAddress() {
        return isNewAtAddress;
    }

    /** Whether another server has taken over this server's address. */
    public boolean isRetired() {
        return isRetired;
    }

    public long netTimeoutSeconds() {
        return netTimeout;
    }

    public boolean isNetTimeoutLowered() {
        return netTimeout != configuredNetTimeout;
    }

    /** What a probe on a new connection would return, if the server answered. */
    public Instance instance() {
        network.eventQueue.advance();
        return view.instance(view.binlogStart());
    }

    @Override
    public String toString() {
        return name();
    }

    // For the other parts of the model.

    boolean isMariaDb() {
        return flavor == Flavor.MARIADB;
    }

    /** Returns the server that takes over the address. No session with this server is valid there. */
    SimServer retire(int newServerId) {
        isRetired = true;
        SimServer newServer = new SimServer(network, key, newServerId, flavor);
        newServer.incarnation = incarnation + 1;
        newServer.isNewAtAddress = true;
        newServer.startedAt = startedAt - Duration.ofHours(1).toNanos();
        return newServer;
    }

    boolean hasPower() {
        return status != Status.POWERED_OFF;
    }

    /** The one-way latency to this server's source. */
    long latency() {
        return network.latency(serverId);
    }

    public int incarnation() {
        return incarnation;
    }

    long now() {
        return network.eventQueue.now();
    }

    /** Schedules work of this process. The work waits while the process hangs, and is dropped if the process ends. */
    void schedule(long nanos, Runnable action) {
        int expectedIncarnation = incarnation;
        network.eventQueue.scheduleAfter(nanos, () -> {
            if (incarnation == expectedIncarnation && isHung()) {
                deferredActions.add(action);
            } else if (incarnation == expectedIncarnation && isUp()) {
                action.run();
            }
        });
    }

    /** Runs the work at once, or when the hung process resumes. */
    void runOrDefer(Runnable action) {
        if (isHung()) {
            deferredActions.add(action);
        } else {
            action.run();
        }
    }

    void receive(Write write) {
        if (!isRunning() || !write.canReachServer()) {
            write.end(Write.State.REJECTED);
        } else if (isHung()) {
            unreadWrites.add(write);
            deferredActions.add(() -> {
                unreadWrites.remove(write);
                commits.write(write);
            });
        } else {
            commits.write(write);
        }
    }

    void flushBinlog() {
        storage.binlog.rotate();
        commits.binlogDumpThreads.forEach(BinlogDumpThread::scheduleSend);
    }

    void purgeBinlogTo(Binlog.File file) {
        storage.binlog.purgeTo(
                file,
                commits.binlogDumpThreads.stream()
                        .mapToInt(BinlogDumpThread::nextIndex)
                        .min()
                        .orElse(Integer.MAX_VALUE));
    }

    ServerException error(int errorNumber, String message) {
        return exception(
                ProbeFailure.Kind.SERVER_ERROR,
                errorNumber,
                key + " answered with error " + errorNumber + ": " + message);
    }

    static ServerException exception(ProbeFailure.Kind kind, int errorNumber, String message) {
        return new ServerException(
                new ProbeFailure(kind, message, false), errorNumber, new IllegalStateException("simulated"));
    }

    void trace(String event) {
        network.trace(this, event);
    }

    /** For this long, the status queries of operations hang inside the server, which answers everything else. */
    public void delayStatusQueries(Duration time) {
        network.eventQueue.advance();
        statusQueriesHangUntil = now() + time.toNanos();
    }
}
