package io.quorate.sim.server;

import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.WritePermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.CommitSyncing;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerIdentity;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * A Quorate node's gateway to a {@link SimServer}. Calls block through the node's
 * {@link io.quorate.base.concurrent.Tasks}.
 */
public final class SimGateway implements ServerWriter {

    /** Added to the timeout of a call that waits inside the server. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(5);

    private static final Duration TRIAL_CONNECT_TIMEOUT = Duration.ofSeconds(TRIAL_CONNECT_TIMEOUT_SECONDS);

    private final Connection connection;
    private final ReconnectCalls reconnectCalls;

    SimGateway(Connection connection) {
        this.connection = connection;
        this.reconnectCalls = new ReconnectCalls(connection);
    }

    /** Like {@link #probe}, but returns at once. */
    public Reply<Instance> probeWithoutBlocking() {
        Reply<Instance> reply = connection.readNow(connection.callTimeout, server -> {
            try {
                connection.sweep(/* mayBlock= */ false);
            } catch (ServerException e) {
                throw new IllegalStateException("a sweep without round trips cannot fail", e);
            }
            connection.recordRead(server, connection.gateways.currentEpoch(), connection.now());
            return probe(server);
        });
        return connection
                .peek(server -> server)
                .filter(server -> reply.error() == null)
                .flatMap(this::hiddenStatusError)
                .map(error -> new Reply<Instance>(null, error, reply.elapsed()))
                .orElse(reply);
    }

    private Optional<ServerException> hiddenStatusError(SimServer server) {
        Receiver receiver = server.channel.receiver;
        return receiver.hidesStatus()
                ? Optional.of(SqlErrors.toServerException(
                        key(), SqlErrors.blockedByReceiver(receiver.blockStatusStatement()), /* isPartial= */ true))
                : Optional.empty();
    }

    /** Like {@link #ping}, but returns at once. */
    public Reply<Boolean> pingWithoutBlocking(Duration timeout) {
        return connection.readNow(timeout, server -> true);
    }

    @Override
    public InstanceKey key() {
        return connection.key;
    }

    @Override
    public void ping(Duration timeout) throws ServerException {
        connection.ping(timeout);
    }

    @Override
    public void admit() throws ServerException {
        connection.run(connection::admit);
    }

    @Override
    public OptionalLong sessionId() {
        return connection.sessionId();
    }

    @Override
    public boolean isSettled() throws ServerException {
        return connection.isSettled();
    }

    @Override
    public boolean endIsolationFences() throws ServerException {
        return connection.endIsolationFences();
    }

    /** As on a server that keeps no record of who has set a variable. */
    @Override
    public boolean wasReadOnlySetByAnotherAccount() {
        return false;
    }

    @Override
    public void onDisconnect(Runnable listener) {
        connection.onDisconnect(listener);
    }

    @Override
    public Optional<Duration> replyWaitTime() {
        return connection.replyWaitTime();
    }

    @Override
    public Instance probe() throws ServerException {
        return connection.read(server -> {
            Optional<ServerException> error = hiddenStatusError(server);
            if (error.isPresent()) {
                throw error.get();
            }
            return probe(server);
        });
    }

    @Override
    public String readServerId() throws ServerException {
        return connection.read(server -> ServerIdentity.of(server.instance()).id());
    }

    @Override
    public Duration uptime() throws ServerException {
        return connection.read(server -> server.instance().uptime());
    }

    private Instance probe(SimServer server) {
        connection.acceptProcess();
        ReconnectCalls.LoweredTimeout unrestoredTimeout = connection.gateways.unrestoredTimeouts.remove(key());
        if (unrestoredTimeout != null) {
            unrestoredTimeout.undoOn(server);
        }
        return server.view.instance(connection.binlogStart(server));
    }

    @Override
    public ReplicationStatus readStatus() throws ServerException {
        return connection.read(server -> {
            connection.hangUntil(server, server.statusQueriesHangUntil);
            while (server.channel.receiver.hidesStatus()) {
                connection.hangUntil(
                        server, server.now() + Duration.ofSeconds(1).toNanos());
            }
            return server.view.status();
        });
    }

    @Override
    public Optional<BinlogCoordinates> readBinlogEnd() throws ServerException {
        return connection.read(server -> Optional.of(server.storage.binlog.endCoordinates()));
    }

    @Override
    public void startUntilGtids(String channel, GtidSet until) throws ServerException {
        connection.requireDefaultChannel(channel);
        TransactionId last =
                TransactionId.of(((MariaDbGtidSet) until).lastGtids().get(0));
        connection.changeChannel(Statement.Kind.START_REPLICATION, "START REPLICA UNTIL " + until, server -> {
            boolean wasStopped = server.channel.receiver.isStopped();
            server.channel.start(ReplicationThreads.BOTH, null);
            if (wasStopped) {
                server.channel.receiver.lastWanted = last;
            }
        });
    }

    @Override
    public void startUntil(String channel, BinlogCoordinates stopCoordinates) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.changeChannel(
                Statement.Kind.START_REPLICATION,
                "START REPLICA UNTIL " + stopCoordinates,
                server -> server.channel.start(ReplicationThreads.BOTH, stopCoordinates));
    }

    @Override
    public void stopReplication(String channel, ReplicationThreads threads) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.run(() -> reconnectCalls.stop(threads));
    }

    @Override
    public void startReplication(String channel, ReplicationThreads threads) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.run(() -> reconnectCalls.start(threads));
    }

    @Override
    public void startReplicationWithShortTimeout(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.run(reconnectCalls::startWithShortTimeout);
    }

    @Override
    public boolean reconnectReplication(String channel, Duration timeout, BooleanSupplier mayStart)
            throws ServerException {
        connection.requireDefaultChannel(channel);
        return connection.call(connection.callTimeout, () -> reconnectCalls.reconnect(timeout, mayStart));
    }

    /** Never refuses, because every simulated channel has a stored replication account. */
    @Override
    public void requireRestartable(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.read(server -> true);
    }

    @Override
    public void restoreNetTimeout() throws ServerException {
        if (reconnectCalls.isTimeoutLowered()) {
            connection.run(reconnectCalls::restoreTimeout);
        }
    }

    @Override
    public void restoreNetTimeout(long lowered, long original) throws ServerException {
        connection.run(() -> reconnectCalls.undo(new ReconnectCalls.LoweredTimeout(original, lowered)));
    }

    /** Models only the lowered timeout and the outcome of the login, not the real gateway's temporary channel. */
    @Override
    public Optional<ReplicationError> tryConnecting(
            InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options)
            throws ServerException {
        SimNetwork network = connection.gateways.network;
        SimServer target = network.find(source).orElse(null);
        return connection.call(
                connection.callTimeout,
                () -> reconnectCalls.runTrialLogin(() -> {
                    if (target == null) {
                        return connection.query(server ->
                                Optional.of(new ReplicationError(2005, "Unknown server host " + source.host())));
                    }
                    boolean isResponding = connection.await(
                            TRIAL_CONNECT_TIMEOUT,
                            server -> target.hasPower()
                                    && !target.isHung()
                                    && !network.isCut(server.name(), target.name()));
                    if (!isResponding || !target.isUp()) {
                        return Optional.of(new ReplicationError(2003, "Can't connect to server on " + source));
                    }
                    return target.isOffline()
                            ? Optional.of(new ReplicationError(3032, "The server is currently in offline mode"))
                            : Optional.<ReplicationError>empty();
                }));
    }

    @Override
    public long netTimeout() throws ServerException {
        return connection.read(server -> server.netTimeout);
    }

    @Override
    public Optional<Duration> ioErrorAge(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        return connection.read(server -> (server.isMariaDb() || !server.channel.receiver.error.isPresent())
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(server.now() - server.channel.receiver.errorAt)));
    }

    @Override
    public boolean awaitRelayLogsApplied(String channel, Duration timeout) throws ServerException {
        connection.requireDefaultChannel(channel);
        return connection.call(timeout.plus(TIMEOUT_MARGIN), () -> {
            connection.await(timeout, server -> isRelayLogApplied(server) || !server.channel.applier.isRunning());
            return connection.query(SimGateway::isRelayLogApplied);
        });
    }

    /** Uses the status that the server reports, as the JDBC gateway does, rather than the relay log itself. */
    private static boolean isRelayLogApplied(SimServer server) {
        Channel channel = server.channel;
        if (!channel.exists()) {
            return true;
        }
        Optional<GtidSet> received = channel.retrievedGtids();
        return (channel.positioning != ReplicationChannel.Positioning.FILE_AND_POSITION && received.isPresent())
                ? server.storage.executed().contains(received.get())
                : channel.relayLog.isEmpty();
    }

    @Override
    public boolean awaitExecuted(GtidSet gtids, Duration timeout) throws ServerException {
        return connection.call(
                timeout.plus(TIMEOUT_MARGIN), () -> connection.await(timeout, server -> hasReached(server, gtids)));
    }

    /** {@code MASTER_GTID_WAIT} compares only sequence numbers, and ignores locally written transactions. */
    private static boolean hasReached(SimServer server, GtidSet gtids) {
        if (gtids.isEmpty() || !server.isMariaDb()) {
            return server.storage.executed().contains(gtids);
        }
        TransactionId position = server.storage.slavePos();
        return position != null && position.sequence() >= gtids.count();
    }

    @Override
    public void changeSource(String channel, SourceChange change) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.changeChannel(
                Statement.Kind.CHANGE_SOURCE,
                "CHANGE REPLICATION SOURCE TO " + change.source() + " " + change.positioning(),
                server -> server.channel.changeSource(change));
    }

    @Override
    public void resetReplication(String channel) throws ServerException {
        connection.requireDefaultChannel(channel);
        connection.changeChannel(
                Statement.Kind.RESET_REPLICATION, "RESET REPLICA ALL", server -> server.channel.reset());
    }

    @Override
    public void restoreSuperReadOnly() throws ServerException {
        setReadOnly(/* withSuper= */ true, Duration.ofSeconds(1));
    }

    @Override
    public void makeWritable(WritePermit permit) throws ServerException {
        connection.change(
                Statement.Kind.MAKE_WRITABLE, "SET GLOBAL read_only = 0", server -> server.commits.makeWritable());
    }

    @Override
    public void setReadOnly(boolean withSuper, Duration lockWaitTimeout) throws ServerException {
        connection.call(Collections.max(List.of(lockWaitTimeout.plus(TIMEOUT_MARGIN), connection.callTimeout)), () -> {
            connection.executeBlocking(
                    Statement.Kind.SET_READ_ONLY,
                    withSuper ? "SET GLOBAL super_read_only = 1" : "SET GLOBAL read_only = 1",
                    (server, execution) -> server.commits.setReadOnly(withSuper, lockWaitTimeout, execution));
            return true;
        });
    }

    @Override
    public void setSemiSyncSource(boolean enabled) throws ServerException {
        connection.change(
                Statement.Kind.SET_SEMI_SYNC,
                "SET GLOBAL rpl_semi_sync_source_enabled = " + enabled,
                server -> server.commits.setSemiSyncEnabled(enabled));
    }

    @Override
    public boolean isSemiSyncSourceEnabled() throws ServerException {
        return connection.read(server -> server.commits.isSemiSyncEnabled);
    }

    @Override
    public CommitMark markCommitted() {
        Optional<GtidSet> committed = connection.peek(server -> server.commits.committedGtids());
        return () -> committed;
    }

    @Override
    public void setSemiSyncReplica(boolean enabled) throws ServerException {
        connection.change(
                Statement.Kind.SET_SEMI_SYNC,
                "SET GLOBAL rpl_semi_sync_replica_enabled = " + enabled,
                server -> server.channel.receiver.isSemiSyncEnabled = enabled);
    }

    @Override
    public void loadSemiSyncPlugins(SuperReadOnlyPermit permit) throws ServerException {
        boolean clears =
                connection.read(server -> server.commits.isSuperReadOnly && !server.commits.hasSemiSyncPlugins);
        if (clears) {
            connection.change(Statement.Kind.SET_SEMI_SYNC, "SET GLOBAL super_read_only = 0", server -> {
                if (permit.mayClear() instanceof Verdict.Objection objection) {
                    throw server.error(0, objection.reason());
                }
                server.commits.isSuperReadOnly = false;
            });
        }
        connection.change(
                Statement.Kind.SET_SEMI_SYNC,
                "INSTALL PLUGIN rpl_semi_sync_*",
                server -> server.commits.hasSemiSyncPlugins = true);
        if (clears) {
            restoreSuperReadOnly();
        }
    }

    @Override
    public void limitSemiSyncStopWait() throws ServerException {
        if (connection.read(SimServer::isMariaDb)) {
            connection.change(
                    Statement.Kind.SET_SEMI_SYNC,
                    "SET GLOBAL rpl_semi_sync_slave_kill_conn_timeout = 1",
                    server -> server.semiSyncStopWait = SEMI_SYNC_STOP_WAIT);
        }
    }

    @Override
    public void configureSemiSync(SemiSyncSettings settings) throws ServerException {
        connection.change(
                Statement.Kind.SET_SEMI_SYNC,
                "SET GLOBAL rpl_semi_sync_source_* = " + TagText.format(new PendingSemiSync(settings)),
                server -> {
                    int count = server.isMariaDb() ? 1 : settings.waitForReplicas();
                    server.commits.semiSyncSettings = new SemiSyncSettings(
                            settings.timeout(), count, settings.waitsAlone(), settings.isLossless());
                });
    }

    @Override
    public void enableEvents(List<ScheduledEvents.Name> events) {
        throw connection.unmodelledCall("enableEvents");
    }

    @Override
    public void disableEvents(List<ScheduledEvents.Name> events, SuperReadOnlyPermit permit) {
        throw connection.unmodelledCall("disableEvents");
    }

    @Override
    public void setSyncing(CommitSyncing syncing) throws ServerException {
        connection.change(
                Statement.Kind.SET_SYNCING,
                "SET GLOBAL sync_binlog = " + syncing.syncBinlog(),
                server -> server.isSyncingRelaxed = !syncing.waitsForDisk());
    }

    @Override
    public void killQuery(long connectionId) {
        throw connection.unmodelledCall("killQuery");
    }

    @Override
    public BinaryLogs.Writer binaryLogs() {
        return new SimBinaryLogs(connection);
    }

    @Override
    public TransactionHistory.Writer history() {
        return new SimHistory(connection, reconnectCalls);
    }

    @Override
    public ChannelSettings.Writer channelSettings() {
        return new SimChannelSettings(connection);
    }

    @Override
    public Clients.Writer clients() {
        return new SimSessions(connection);
    }

    @Override
    public ServerLifecycle.Writer lifecycle() {
        return new SimLifecycle(connection);
    }

    @Override
    public Rewinding.Writer rewinding() {
        return new SimRewinding(connection);
    }

    @Override
    public Cloning.Writer cloning() {
        return new SimCloning(connection);
    }

    @Override
    public void close() {
        connection.close();
    }
}
