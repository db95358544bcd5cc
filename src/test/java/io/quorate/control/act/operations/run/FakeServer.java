package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.BusyClient;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.SemiSync;
import io.quorate.model.ThreadState;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

/**
 * A small model of one server: its executed and received GTIDs, its source and its read-only state. Replication catches
 * up at each status query, unless the applier is paused. Tests inject faults in advance, by gateway call name.
 */
public final class FakeServer {

    private static final ReplicationError CONNECT_ERROR = new ReplicationError(2003, "cannot connect");
    private static final ReplicationError DUPLICATE_KEY_ERROR = new ReplicationError(1062, "Duplicate entry");

    /** The age that the server reports for its I/O error. */
    public volatile Optional<Duration> ioErrorAge = Optional.of(Duration.ZERO);

    /** If set, status queries hang until their connection is closed, and the gateway reports this reply wait time. */
    public volatile Optional<Duration> replyWaitTime = Optional.empty();

    private Optional<String> channelName = Optional.empty();

    final InstanceKey key;
    volatile Optional<Boolean> isSemiSyncSource = Optional.empty();
    volatile Optional<Boolean> isSemiSyncReplica = Optional.empty();
    private final Instance instance;
    private final List<String> calls = new ArrayList<>();
    private final Map<String, Runnable> actionsByCall = new HashMap<>();
    private final Map<String, ServerException> failuresByCall = new HashMap<>();
    private final CountDownLatch connectionClosed = new CountDownLatch(1);
    private Optional<GtidSet> executed;
    private Optional<GtidSet> receivedGtids;
    private Optional<InstanceKey> source;
    private boolean isIoThreadRunning;
    private boolean isSqlThreadRunning;
    private boolean isConnected;
    private boolean staysDisconnected;
    private int statusQueriesBeforeReceiving;
    private Optional<BinlogCoordinates> executedCoordinates = Optional.empty();
    private boolean isApplierPaused;
    private volatile boolean isFirstEventWithheld;
    volatile boolean gtidWaitsAlwaysSucceed;
    private volatile boolean waitsInRealTime;
    private int blockageCheckCount;
    private Optional<Blockage> blockage = Optional.empty();
    private boolean failsOnNextTransaction;
    private ReplicationError sqlError = ReplicationError.NONE;
    private boolean isUp;
    private boolean readOnly;
    volatile boolean isReadOnlyByOperator;
    private boolean isOfflineMode;
    private Optional<ReplicationChannel> channelTemplate;
    private List<BusyClient> busyClients = List.of();
    private Optional<Cloning.Writer> cloning = Optional.empty();
    private volatile long netTimeout = 47;

    FakeServer(Instance instance, boolean isUp) {
        this.key = instance.key();
        this.instance = instance;
        this.isUp = isUp;
        this.executed = instance.gtid().executed();
        this.receivedGtids = instance.channel().flatMap(ReplicationChannel::retrievedGtids);
        this.source = instance.channel().map(ReplicationChannel::source);
        this.isIoThreadRunning = instance.channel()
                .map(channel -> channel.ioThread() != ThreadState.STOPPED)
                .orElse(false);
        this.isSqlThreadRunning = instance.channel()
                .map(channel -> channel.sqlThread().isRunning())
                .orElse(false);
        this.readOnly = instance.isReadOnly();
        this.channelTemplate = instance.channel();
    }

    // Called by tests.

    /** Makes the server unreachable. */
    public synchronized void makeUnreachable() {
        isUp = false;
    }

    public synchronized void makeReachable() {
        isUp = true;
    }

    public void setNetTimeout(long seconds) {
        netTimeout = seconds;
    }

    long netTimeout() {
        return netTimeout;
    }

    /** Makes every later call with this name fail. */
    public synchronized void failOn(String call, ProbeFailure.Kind kind) {
        failuresByCall.put(call, error(kind, key + " has an injected failure in " + call));
    }

    /** Lets calls with this name succeed again. */
    public synchronized void stopFailing(String call) {
        failuresByCall.remove(call);
    }

    /** Runs the action once, before the next call of this name. */
    public synchronized void beforeCall(String call, Runnable action) {
        actionsByCall.put(call, action);
    }

    /** Makes the next call with this name hang until the connection is closed, and then time out. */
    public void hangOn(String call) {
        beforeCall(call, () -> {
            try {
                connectionClosed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        failOn(call, ProbeFailure.Kind.TIMEOUT);
    }

    /** Leaves received transactions unapplied in the relay logs. */
    public synchronized void pauseApplier() {
        isApplierPaused = true;
    }

    /**
     * Blocks the SQL thread until {@link #unblockSqlThread} is called. Depending on the cause, the thread applies
     * nothing, cannot be stopped, or both.
     */
    public synchronized void blockSqlThread(Blockage cause) {
        blockage = Optional.of(cause);
        isApplierPaused = cause != Blockage.BACKUP_LOCK;
    }

    public synchronized void unblockSqlThread() {
        blockage = Optional.empty();
        isApplierPaused = false;
    }

    /** Makes an unsuccessful wait last for its full timeout instead of returning at once. */
    public void waitInRealTime() {
        waitsInRealTime = true;
    }

    /** Makes the I/O thread report that it is connected but has received no event from the source. */
    public void withholdFirstEvent() {
        isFirstEventWithheld = true;
    }

    /**
     * Makes every GTID wait succeed, as MariaDB does once the sequence number is reached, even if transactions are
     * missing.
     */
    public void makeGtidWaitsAlwaysSucceed() {
        gtidWaitsAlwaysSucceed = true;
    }

    boolean simulateWait(boolean isConditionMet, Duration timeout) {
        if (!isConditionMet && waitsInRealTime) {
            LockSupport.parkNanos(timeout.toNanos());
        }
        return isConditionMet;
    }

    /** Returns how often the server was queried for what blocks its SQL thread. */
    public synchronized int blockageCheckCount() {
        return blockageCheckCount;
    }

    synchronized Optional<Blockage> blockage() {
        blockageCheckCount++;
        return blockage;
    }

    synchronized void requireStoppable() throws ServerException {
        if (blockage.filter(Blockage::preventsStop).isPresent()) {
            boolean isRejected = blockage.get() == Blockage.BACKUP_LOCK;
            throw error(isRejected ? ProbeFailure.Kind.SERVER_ERROR : ProbeFailure.Kind.TIMEOUT, key + " is blocked");
        }
    }

    /** Models MySQL, which keeps the relay logs if the source is changed while only the SQL thread is running. */
    synchronized boolean changeSourceKeepingRelayLogs(InstanceKey newSource) {
        boolean canKeepRelayLogs =
                isSqlThreadRunning && !isIoThreadRunning && !instance.version().isMariaDb();
        if (canKeepRelayLogs) {
            source = Optional.of(newSource);
        }
        return canKeepRelayLogs;
    }

    /** Makes the next new transaction stop the SQL thread with a duplicate-key error. */
    public synchronized void failOnNextTransaction() {
        failsOnNextTransaction = true;
    }

    /** Keeps the I/O thread disconnected until a reconnect is requested, as a long retry interval would. */
    public synchronized void stayDisconnected() {
        staysDisconnected = true;
    }

    synchronized void allowReconnect() {
        staysDisconnected = false;
    }

    /** The source's transactions arrive only after this many status queries. */
    public synchronized void receiveAfterStatusQueries(int statusQueries) {
        statusQueriesBeforeReceiving = statusQueries;
    }

    /** Sets the executed coordinates in the source's binary log. */
    public synchronized void setExecutedCoordinates(BinlogCoordinates coordinates) {
        executedCoordinates = Optional.of(coordinates);
    }

    /** Stops the I/O thread, as an operator would. */
    public synchronized void stopIoThread() {
        setThreadsRunning(/* affectsIoThread= */ true, /* affectsSqlThread= */ false, /* running= */ false);
    }

    /** Commits the transactions on this server, as a client would. */
    public synchronized void commit(GtidSet transactions) {
        executed = Optional.of(executed().union(transactions));
    }

    /** Starts both replication threads, as an operator would. */
    public synchronized void startReplicating() {
        setThreadsRunning(/* affectsIoThread= */ true, /* affectsSqlThread= */ true, /* running= */ true);
    }

    /** Sets the sessions that are running statements. */
    public synchronized void setBusyClients(List<BusyClient> clients) {
        busyClients = List.copyOf(clients);
    }

    /** Without this call, the server has no clone plugin. */
    public synchronized void setClonePlugin(Cloning.Writer plugin) {
        cloning = Optional.of(plugin);
    }

    synchronized Cloning.Writer cloning() {
        return cloning.orElseThrow(() -> new UnsupportedOperationException(key + " has no clone plugin"));
    }

    synchronized List<BusyClient> busyClients() {
        return busyClients;
    }

    public synchronized List<String> calls() {
        return List.copyOf(calls);
    }

    public synchronized boolean isWritable() {
        return !readOnly && !isOfflineMode;
    }

    synchronized void setOfflineMode(boolean enabled) {
        isOfflineMode = enabled;
    }

    public synchronized Optional<InstanceKey> source() {
        return source;
    }

    public synchronized boolean isReplicating() {
        return source.isPresent() && isIoThreadRunning && isSqlThreadRunning;
    }

    public synchronized boolean isIoThreadRunning() {
        return isIoThreadRunning;
    }

    public synchronized GtidSet executed() {
        return executed.orElseThrow();
    }

    public synchronized void setChannelName(String name) {
        channelName = Optional.of(name);
    }

    /** Sets the channel to use if this server has none and later becomes a replica. */
    synchronized void setDefaultChannelTemplate(ReplicationChannel template) {
        channelTemplate = channelTemplate.or(() -> Optional.of(template));
    }

    // Called by gateways.

    /** Records the call, runs the action registered for it, and throws if the server is down or the call must fail. */
    void beginCall(String call) throws ServerException {
        Runnable action;
        synchronized (this) {
            calls.add(call);
            action = actionsByCall.remove(callNameOf(call));
        }
        if (action != null) {
            action.run();
        }
        synchronized (this) {
            if (!isUp) {
                throw error(ProbeFailure.Kind.REFUSED, key + " refused or broke the connection");
            }
            throwIfFailing(callNameOf(call));
        }
    }

    synchronized void throwIfFailing(String callName) throws ServerException {
        ServerException failure = failuresByCall.get(callName);
        if (failure != null) {
            throw failure;
        }
    }

    private static String callNameOf(String call) {
        int spaceIndex = call.indexOf(' ');
        return spaceIndex < 0 ? call : call.substring(0, spaceIndex);
    }

    private static ServerException error(ProbeFailure.Kind kind, String message) {
        int number = kind == ProbeFailure.Kind.SERVER_ERROR ? 1105 : 0;
        return new ServerException(new ProbeFailure(kind, message, false), number, new IllegalStateException(message));
    }

    void close() {
        connectionClosed.countDown();
    }

    synchronized Instance instance() {
        return instance;
    }

    /** Returns the state that a probe would read now. */
    synchronized Instance probeResult() {
        ReplicationStatus currentStatus = status();
        return new Instance(
                instance.key(),
                instance.alias(),
                instance.serverId(),
                instance.serverUuid(),
                instance.version(),
                instance.uptime(),
                readOnly,
                false,
                instance.binaryLog(),
                new GtidState(
                        instance.gtid().mode(),
                        currentStatus.executed(),
                        instance.gtid().purged(),
                        instance.gtid().errant()),
                currentStatus.channels(),
                instance.lag(),
                isSemiSyncReplica.map(this::semiSyncAsReplica).orElse(instance.semiSync()),
                instance.group(),
                instance.replicas(),
                instance.location(),
                instance.promotionRule(),
                instance.clusterAlias(),
                instance.clusterDomain(),
                instance.usesPseudoGtid(),
                instance.replicationCredentialsAvailable(),
                instance.impairments(),
                instance.events(),
                instance.settings());
    }

    private SemiSync semiSyncAsReplica(boolean isEnabled) {
        SemiSync initial = instance.semiSync();
        return new SemiSync(
                initial.isAvailable(),
                initial.sourceEnabled(),
                initial.sourceActive(),
                initial.sourceTimeout(),
                initial.waitForReplicas(),
                initial.waitsWithoutReplicas(),
                initial.sourceClients(),
                initial.waitingCommits(),
                isEnabled,
                isEnabled,
                initial.priority(),
                initial.isLossless());
    }

    synchronized boolean isUp() {
        return isUp;
    }

    /** Receives the source's transactions and applies them, as far as the thread states and faults allow. */
    synchronized void advanceReplication(boolean isSourceUp, Optional<GtidSet> sourceGtids) {
        isConnected = isSourceUp && !staysDisconnected;
        if (statusQueriesBeforeReceiving > 0) {
            statusQueriesBeforeReceiving--;
        } else if (isIoThreadRunning && sourceGtids.isPresent()) {
            receivedGtids = Optional.of(
                    receivedGtids.map(gtids -> gtids.union(sourceGtids.get())).orElse(sourceGtids.get()));
        }
        if (isSqlThreadRunning && !isApplierPaused && receivedGtids.isPresent() && executed.isPresent()) {
            if (failsOnNextTransaction && !executed.get().contains(receivedGtids.get())) {
                isSqlThreadRunning = false;
                sqlError = DUPLICATE_KEY_ERROR;
                return;
            }
            executed = Optional.of(executed.get().union(receivedGtids.get()));
        }
    }

    synchronized Optional<GtidSet> executedGtidsIfUp() {
        return isUp ? executed : Optional.empty();
    }

    synchronized boolean hasAppliedAllReceivedGtids() {
        return executed.flatMap(executedGtids -> receivedGtids.map(executedGtids::contains))
                .orElse(true);
    }

    synchronized void setThreadsRunning(boolean affectsIoThread, boolean affectsSqlThread, boolean running) {
        sqlError = running && affectsSqlThread ? ReplicationError.NONE : sqlError;
        isIoThreadRunning = affectsIoThread ? running : isIoThreadRunning;
        isSqlThreadRunning = affectsSqlThread ? running : isSqlThreadRunning;
    }

    synchronized void changeSource(InstanceKey newSource, Optional<BinlogCoordinates> startCoordinates) {
        if (isIoThreadRunning || isSqlThreadRunning) {
            throw new IllegalStateException(key + " cannot change its source while replication is running");
        }
        source = Optional.of(newSource);
        executedCoordinates = startCoordinates;
        receivedGtids = receivedGtids.map(gtids -> gtids.subtract(gtids));
    }

    synchronized void resetReplication() {
        if (isIoThreadRunning || isSqlThreadRunning) {
            throw new IllegalStateException(key + " cannot reset replication while it is running");
        }
        source = Optional.empty();
        receivedGtids = Optional.empty();
    }

    public synchronized void setReadOnlyByOperator() {
        readOnly = true;
        isReadOnlyByOperator = true;
    }

    synchronized void setReadOnly(boolean value) {
        readOnly = value;
        isReadOnlyByOperator = false;
    }

    synchronized ReplicationStatus status() {
        List<ReplicationChannel> channels = source.flatMap(
                        sourceKey -> channelTemplate.map(baseChannel -> channel(baseChannel, sourceKey)))
                .map(List::of)
                .orElse(List.of());
        return new ReplicationStatus(
                channels,
                executed,
                readOnly,
                false,
                isSemiSyncSource.orElse(instance.semiSync().sourceEnabled()));
    }

    private ThreadState ioThread() {
        if (!isIoThreadRunning) {
            return ThreadState.STOPPED;
        }
        return isConnected ? ThreadState.RUNNING : ThreadState.CONNECTING;
    }

    private ReplicationChannel channel(ReplicationChannel channelTemplate, InstanceKey sourceKey) {
        return new ReplicationChannel(
                channelName.orElse(channelTemplate.name()),
                sourceKey,
                channelTemplate.sourceUuid(),
                channelTemplate.user(),
                ioThread(),
                isSqlThreadRunning ? ThreadState.RUNNING : ThreadState.STOPPED,
                ioThread() == ThreadState.CONNECTING ? CONNECT_ERROR : ReplicationError.NONE,
                sqlError,
                isFirstEventWithheld ? BinlogCoordinates.NONE : channelTemplate.readCoordinates(),
                executedCoordinates.orElse(channelTemplate.executedCoordinates()),
                channelTemplate.relayCoordinates(),
                receivedGtids,
                channelTemplate.gtidMode(),
                channelTemplate.lag(),
                channelTemplate.configuredDelay(),
                channelTemplate.isFiltered(),
                channelTemplate.security());
    }
}
