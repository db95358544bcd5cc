package io.quorate.control.act.operations.run;

import io.quorate.adapters.mysql.BinaryLogs;
import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.Clients;
import io.quorate.adapters.mysql.Cloning;
import io.quorate.adapters.mysql.ReplicationCredentials;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.Rewinding;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerLifecycle;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.TransactionHistory;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.WritePermit;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.Annotations;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.BusyClient;
import io.quorate.model.ChannelSetup;
import io.quorate.model.CommitSyncing;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.ReplicationError;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Secret;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.ServerIdentity;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Holds one fake server for each member of a topology. Members that are marked unreachable are down. */
public final class FakeServers implements ServerGateways {

    private final Map<InstanceKey, FakeServer> servers = new TreeMap<>();
    private final ReleasedCommits releases = new ReleasedCommits();

    public static FakeServers of(Topology topology) {
        FakeServers fakes = new FakeServers();
        for (Member member : topology.members()) {
            member.instance()
                    .ifPresent(instance ->
                            fakes.servers.put(member.key(), new FakeServer(instance, member.isLastCheckValid())));
        }
        topology.members().stream()
                .flatMap(member -> member.instance().stream())
                .flatMap(instance -> instance.channel().stream())
                .findFirst()
                .ifPresent(
                        channel -> fakes.servers.values().forEach(server -> server.setDefaultChannelTemplate(channel)));
        return fakes;
    }

    public FakeServer server(String name) {
        return server(Topologies.key(name));
    }

    private FakeServer server(InstanceKey key) {
        return Optional.ofNullable(servers.get(key)).orElseThrow(() -> new AssertionError("no fake server " + key));
    }

    /** A count above one means a split brain. */
    public long countWritableReachableServers() {
        return servers.values().stream()
                .filter(server -> server.isUp() && server.isWritable())
                .count();
    }

    /** Returns the cluster as probes would see it now. Reachable servers without a source are left out. */
    public Topology observedTopology(String name, Instant now) {
        List<Observation> observations = new ArrayList<>();
        for (FakeServer server : servers.values()) {
            advanceReplication(server);
            Observation observation = Observation.unprobed(server.key).succeeded(server.probeResult(), now, now);
            boolean isDetached = server.isUp() && server.source().isEmpty();
            if (!isDetached) {
                observations.add(
                        server.isUp()
                                ? observation
                                : observation.failed(
                                        new ProbeFailure(ProbeFailure.Kind.REFUSED, "refused", /* isPartial= */ false),
                                        now,
                                        now));
            }
        }
        return Topology.of(name, observations, key -> Annotations.NONE);
    }

    private void advanceReplication(FakeServer replica) {
        Optional<FakeServer> source = replica.source()
                .map(InstanceKey::toString)
                .flatMap(name -> servers.values().stream()
                        .filter(server -> server.key.toString().equals(name))
                        .findFirst());
        replica.advanceReplication(
                source.map(FakeServer::isUp).orElse(false), source.flatMap(FakeServer::executedGtidsIfUp));
    }

    @Override
    public ServerGateway forProbing(InstanceKey key) {
        return forOperations(key);
    }

    @Override
    public ServerWriter forChanges(InstanceKey key, WriteClaim claim) {
        return forOperations(key);
    }

    @Override
    public ReleasedCommits releasedCommits() {
        return releases;
    }

    @Override
    public ServerWriter forOperations(InstanceKey key) {
        return new FakeGateway(server(key));
    }

    @Override
    public ServerGateway withTimeout(InstanceKey key, Duration timeout) {
        return forOperations(key);
    }

    private final class FakeGateway implements ServerWriter {

        private final FakeServer server;
        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

        FakeGateway(FakeServer server) {
            this.server = server;
        }

        @Override
        public boolean endIsolationFences() {
            return true;
        }

        @Override
        public boolean wasReadOnlySetByAnotherAccount() {
            return server.isReadOnlyByOperator;
        }

        @Override
        public InstanceKey key() {
            return server.key;
        }

        @Override
        public void ping(Duration timeout) throws ServerException {
            server.beginCall("ping");
        }

        @Override
        public Instance probe() throws ServerException {
            server.beginCall("probe");
            advanceReplication(server);
            return server.probeResult();
        }

        @Override
        public String readServerId() {
            return ServerIdentity.of(server.instance()).id();
        }

        @Override
        public ReplicationStatus readStatus() throws ServerException {
            if (server.replyWaitTime.isPresent()) {
                closed.join();
            }
            server.beginCall("readStatus");

            advanceReplication(server);
            return server.status();
        }

        @Override
        public Optional<BinlogCoordinates> readBinlogEnd() throws ServerException {
            server.beginCall("readBinlogEnd");
            return Optional.of(server.instance().binaryLog().coordinates())
                    .filter(coordinates -> !coordinates.isEmpty());
        }

        @Override
        public void startUntilGtids(String channel, GtidSet until) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void startUntil(String channel, BinlogCoordinates endCoordinates) throws ServerException {
            server.beginCall("startUntil " + endCoordinates);
            server.setThreadsRunning(/* affectsIoThread= */ true, /* affectsSqlThread= */ false, /* running= */ true);
        }

        @Override
        public void stopReplication(String channel, ReplicationThreads threads) throws ServerException {
            server.beginCall("stop " + threads);
            if (threads != ReplicationThreads.IO) {
                server.requireStoppable();
            }
            server.setThreadsRunning(
                    threads != ReplicationThreads.SQL, threads != ReplicationThreads.IO, /* running= */ false);
        }

        @Override
        public void startReplication(String channel, ReplicationThreads threads) throws ServerException {
            server.beginCall("start " + threads);
            server.setThreadsRunning(
                    threads != ReplicationThreads.SQL, threads != ReplicationThreads.IO, /* running= */ true);
            advanceReplication(server);
        }

        @Override
        public void restoreNetTimeout(long loweredSeconds, long originalSeconds) throws ServerException {
            server.beginCall("restoreNetTimeout " + originalSeconds);
        }

        @Override
        public Optional<ReplicationError> tryConnecting(
                InstanceKey source, ReplicationCredentials credentials, Map<ChannelOption, String> options)
                throws ServerException {
            server.throwIfFailing("tryConnecting");
            return Optional.empty();
        }

        @Override
        public long netTimeout() {
            return server.netTimeout();
        }

        @Override
        public Optional<Duration> ioErrorAge(String channel) {
            return server.ioErrorAge;
        }

        @Override
        public Optional<Duration> replyWaitTime() {
            return server.replyWaitTime;
        }

        @Override
        public void startReplicationWithShortTimeout(String channel) throws ServerException {
            startReplication(channel, ReplicationThreads.BOTH);
        }

        @Override
        public boolean reconnectReplication(String channel, Duration timeout, BooleanSupplier mayStart)
                throws ServerException {
            server.allowReconnect();
            startReplication(channel, ReplicationThreads.IO);
            return server.status()
                    .channel(channel)
                    .filter(replicationChannel -> replicationChannel.ioThread().isRunning())
                    .isPresent();
        }

        @Override
        public boolean awaitRelayLogsApplied(String channel, Duration timeout) throws ServerException {
            server.beginCall("awaitApplied");
            advanceReplication(server);
            return server.simulateWait(server.hasAppliedAllReceivedGtids(), timeout);
        }

        @Override
        public boolean awaitExecuted(GtidSet gtids, Duration timeout) throws ServerException {
            server.beginCall("awaitExecuted " + gtids.toLine());
            advanceReplication(server);
            return server.simulateWait(
                    server.gtidWaitsAlwaysSucceed || server.executed().contains(gtids), timeout);
        }

        @Override
        public void changeSource(String channel, SourceChange change) throws ServerException {
            server.beginCall("changeSource " + change.source());
            if (change.positioning() == SourceChange.Positioning.UNCHANGED
                    && server.changeSourceKeepingRelayLogs(change.source())) {
                return;
            }
            server.changeSource(change.source(), change.coordinates());
        }

        @Override
        public void resetReplication(String channel) throws ServerException {
            server.beginCall("reset");
            server.resetReplication();
        }

        @Override
        public void setReadOnly(boolean useSuperReadOnly, Duration lockWaitTimeout) throws ServerException {
            server.beginCall("setReadOnly true");
            server.setReadOnly(true);
        }

        @Override
        public void restoreSuperReadOnly() throws ServerException {
            server.beginCall("restoreSuperReadOnly");
        }

        @Override
        public void makeWritable(WritePermit permit) throws ServerException {
            server.beginCall("setReadOnly false");
            server.setReadOnly(false);
        }

        @Override
        public void setSemiSyncSource(boolean enabled) throws ServerException {
            server.beginCall("setSemiSyncSource " + enabled);
            server.isSemiSyncSource = Optional.of(enabled);
        }

        @Override
        public void loadSemiSyncPlugins(SuperReadOnlyPermit permit) throws ServerException {
            server.beginCall("loadSemiSyncPlugins");
        }

        @Override
        public void setSemiSyncReplica(boolean enabled) throws ServerException {
            server.beginCall("setSemiSyncReplica " + enabled);
            server.isSemiSyncReplica = Optional.of(enabled);
        }

        @Override
        public void setSyncing(CommitSyncing syncing) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void killQuery(long connectionId) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void configureSemiSync(SemiSyncSettings settings) throws ServerException {
            server.beginCall("configureSemiSync " + settings);
        }

        @Override
        public void enableEvents(List<ScheduledEvents.Name> events) throws ServerException {
            server.beginCall("enableEvents " + events);
        }

        @Override
        public void disableEvents(List<ScheduledEvents.Name> events, SuperReadOnlyPermit permit)
                throws ServerException {
            server.beginCall("disableEvents " + events);
        }

        @Override
        public BinaryLogs.Writer binaryLogs() {
            return new FakeBinaryLog(server);
        }

        @Override
        public TransactionHistory.Writer history() {
            return new FakeHistory();
        }

        @Override
        public ServerLifecycle.Writer lifecycle() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Rewinding.Writer rewinding() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Cloning.Writer cloning() {
            return server.cloning();
        }

        @Override
        public Clients.Writer clients() {
            return new Clients.Writer() {
                @Override
                public Optional<Blockage> findBlockage(boolean hasBacklog) {
                    return server.blockage();
                }

                @Override
                public List<BusyClient> listBusyClients(Duration minAge) throws ServerException {
                    server.beginCall("listBusyClients");
                    return server.busyClients();
                }

                @Override
                public void setOfflineMode(boolean enabled) throws ServerException {
                    server.beginCall("setOfflineMode " + enabled);
                    server.setOfflineMode(enabled);
                }

                @Override
                public int disconnect() throws ServerException {
                    server.beginCall("disconnect");
                    return 0;
                }

                @Override
                public boolean isSetReadOnlyPending() throws ServerException {
                    server.beginCall("isSetReadOnlyPending");
                    return false;
                }

                @Override
                public Optional<Boolean> hasReplicationPrivilege(String user) throws ServerException {
                    server.beginCall("hasReplicationPrivilege");
                    return Optional.empty();
                }
            };
        }

        @Override
        public ChannelSettings.Writer channelSettings() {
            return new ChannelSettings.Writer() {
                @Override
                public void setDelay(String channel, Duration delay) throws ServerException {
                    server.beginCall("setDelay " + delay.toSeconds());
                }

                @Override
                public Optional<ReplicationCredentials> readCredentials(String channel) throws ServerException {
                    server.beginCall("readCredentials");
                    return Optional.of(ReplicationCredentials.of("repl", Secret.of("secret")));
                }

                @Override
                public Map<ChannelOption, String> readOptions(String channel) {
                    return Map.of();
                }

                @Override
                public void setCredentials(String channel, ReplicationCredentials credentials) throws ServerException {
                    server.beginCall("setCredentials " + credentials.user());
                }

                @Override
                public void copyOptions(String channel, Map<ChannelOption, String> options) throws ServerException {
                    server.beginCall("copyOptions");
                }

                @Override
                public Optional<ChannelSetup> readSetup(String channel) {
                    return Optional.empty();
                }

                @Override
                public void create(ChannelSetup setup) throws ServerException {
                    server.beginCall("createChannel");
                }
            };
        }

        @Override
        public void close() {
            closed.complete(true);
            server.close();
        }
    }
}
