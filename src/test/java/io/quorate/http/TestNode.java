package io.quorate.http;

import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.Materializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.audit.AuditTrail;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.query.ServerQueries;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.failover.FailoverRanking;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.control.route.publishing.HostNames;
import io.quorate.health.findings.FindingSettings;
import io.quorate.health.findings.LiveFindings;
import io.quorate.health.readiness.ConfiguredFilters;
import io.quorate.health.readiness.LiveReadiness;
import io.quorate.http.server.RootHandler;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.nodes.NodesReport;
import io.quorate.service.port.DiscoveryCommands;
import io.quorate.service.port.JobCommands;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import io.quorate.service.port.RecoveryCommands;
import io.quorate.service.port.TakeoverCommands;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A node with two sample clusters, a fixed clock and no MySQL servers. Requests go directly to the {@link RootHandler}.
 */
public final class TestNode implements AutoCloseable {

    public static final Instant NOW = SampleServers.NOW;
    private static final Instant DEFAULT_START_TIME = NOW.minusSeconds(60);
    private static final ObjectMapper MAPPER = new ObjectMapper();

    public final FakeLog log = new FakeLog();
    public final ActorSystem<Void> system = ActorSystem.create(
            Behaviors.empty(),
            "http-test",
            ConfigFactory.parseString("akka.loglevel = WARNING").withFallback(ConfigFactory.load()));
    public final LiveReadModel readModel = new LiveReadModel(
            log,
            ClusterNaming.NONE,
            () -> new NodeFacts("node1", "ab".repeat(32), "0.1", "quorate.db", startedAt(), healthProblem()),
            new ProbeSamples(Duration.ofMinutes(2)),
            InstantSource.fixed(NOW));
    final FakeRecovery recovery = new FakeRecovery(new LiveReadiness(
            readModel,
            cluster -> rules(RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT),
            () -> new ConfiguredFilters(
                    Map.of("RecoverMasterClusterFilters", ClusterFilter.of(List.of("alias=shop", "alias=shpo"))),
                    Map.of(),
                    Map.of()),
            () -> NodesReport.NONE,
            InstantSource.fixed(NOW)));
    public final FakeOperations operations = new FakeOperations();
    public final Ports ports;
    private volatile RootHandler rootHandler;
    private volatile Instant now = NOW;
    private final Instant startedAt;
    private volatile Optional<String> healthProblem = Optional.empty();

    public TestNode() {
        this(HttpSettingsFixtures.onLoopback(0));
    }

    public TestNode(HttpSettings settings) {
        this(settings, Optional.empty(), false, DEFAULT_START_TIME);
    }

    /** Creates a Raft member at 10.0.0.1:10008. */
    public TestNode(FakeNodeCluster raftCluster) {
        this(raftCluster, DEFAULT_START_TIME);
    }

    private TestNode(FakeNodeCluster raftCluster, Instant startedAt) {
        this(
                HttpSettingsFixtures.onLoopback(0),
                Optional.of(new LocalMember(raftCluster, "0.0.0.0:10008", "10.0.0.1:10008", 10008, Optional.empty())),
                false,
                startedAt);
    }

    /** Creates a Raft member whose start time is {@link #NOW}. */
    public static TestNode justStarted(FakeNodeCluster raftCluster) {
        return new TestNode(raftCluster, NOW);
    }

    /** Creates a node that writes audit records to its replicated log. */
    public static TestNode audited(HttpSettings settings) {
        return new TestNode(settings, Optional.empty(), true, DEFAULT_START_TIME);
    }

    public static TestNode audited(FakeNodeCluster raftCluster) {
        return new TestNode(
                HttpSettingsFixtures.onLoopback(0),
                Optional.of(new LocalMember(raftCluster, "0.0.0.0:10008", "10.0.0.1:10008", 10008, Optional.empty())),
                true,
                DEFAULT_START_TIME);
    }

    private Audit audit() {
        return AuditTrail.of(
                new io.quorate.consensus.audit.AuditSettings(true, Optional.empty(), false),
                log,
                key -> "",
                InstantSource.fixed(NOW),
                Runnable::run,
                Runnable::run);
    }

    private TestNode(HttpSettings settings, Optional<LocalMember> localMember, boolean isAudited, Instant startedAt) {
        this.startedAt = startedAt;
        Ports basePorts = new Ports(
                readModel,
                log,
                new FakeDiscovery(this::discover),
                recovery,
                operations,
                new FakeHostResolver(),
                () -> now,
                localMember,
                isAudited ? audit() : Audit.NONE);
        ports = basePorts.withFindings(new LiveFindings(basePorts, () -> FindingSettings.DEFAULTS));
        publishUnanalyzed(readModel, SampleServers.shopTopology());
        publishUnanalyzed(readModel, SampleServers.paymentsTopology());
        rootHandler = new RootHandler(system, settings, ports, Telemetry.NONE);
        rootHandler.events().start();
    }

    /** Applies the settings as a configuration reload does. */
    public TestNode reload(HttpSettings settings) {
        rootHandler = rootHandler.withSettings(settings);
        return this;
    }

    /** Advances the clock of the {@link #ports}. The read model's clock stays at {@link #NOW}. */
    public void advanceClock(Duration duration) {
        now = now.plus(duration);
    }

    /** Registers a server that answered a probe, as the supervisors do. */
    private void discover(InstanceKey key) {
        if (readModel.view().clusterOf(key).isEmpty()) {
            log.propose(new FleetChange.Discover(new TreeSet<>(List.of(key))));
        }
    }

    private Instant startedAt() {
        return startedAt;
    }

    private Optional<String> healthProblem() {
        return healthProblem;
    }

    void markUnhealthy(String reason) {
        healthProblem = Optional.of(reason);
    }

    /** An HTTP response with its body fully read. */
    public record Response(int status, String contentType, String body) {

        public JsonNode json() {
            try {
                return MAPPER.readTree(body);
            } catch (IOException e) {
                throw new UncheckedIOException("the response body is not JSON: " + body, e);
            }
        }

        public JsonNode details() {
            return json().get("Details");
        }
    }

    public Response get(String path) {
        return send(HttpRequest.GET(path));
    }

    public HttpResponse sendRaw(HttpRequest request) {
        return await(rootHandler.handle(request));
    }

    public Response send(HttpRequest request) {
        HttpResponse response = sendRaw(request);
        String body = await(response.entity().toStrict(60_000, Materializer.matFromSystem(system)))
                .getData()
                .decodeString(StandardCharsets.UTF_8);
        return new Response(
                response.status().intValue(), response.entity().getContentType().toString(), body);
    }

    public static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("the future failed or did not complete within 60 seconds", e);
        }
    }

    @Override
    public void close() {
        system.terminate();
    }

    /**
     * {@code down1} refuses connections, {@code slow1} times out, {@code nameless1} does not resolve, and
     * {@code ignored1} is filtered out. Other hosts answer.
     */
    static final class FakeDiscovery implements DiscoveryCommands {
        private final Consumer<InstanceKey> onDiscovered;

        /** @param onDiscovered called for each server that answers a probe */
        FakeDiscovery(Consumer<InstanceKey> onDiscovered) {
            this.onDiscovered = onDiscovered;
        }

        @Override
        public CompletionStage<Observation> probe(InstanceKey key) {
            if (key.host().startsWith("down")) {
                ProbeFailure reason = new ProbeFailure(ProbeFailure.Kind.REFUSED, "connection refused", false);
                return CompletableFuture.completedFuture(
                        Observation.unprobed(key).failed(reason, NOW.minusMillis(5), NOW));
            }
            ProbeFailure.Kind kind = Map.of(
                            "slow1", ProbeFailure.Kind.TIMEOUT, "nameless1", ProbeFailure.Kind.UNKNOWN_HOST)
                    .get(key.host());
            if (kind != null) {
                return CompletableFuture.completedFuture(
                        Observation.unprobed(key).failed(new ProbeFailure(kind, "failed", false), NOW, NOW));
            }
            onDiscovered.accept(key);
            return CompletableFuture.completedFuture(
                    SampleServers.successfulProbe(SampleServers.primary(key.toString(), "")));
        }

        @Override
        public boolean isIgnored(InstanceKey key) {
            return key.host().startsWith("ignored");
        }
    }

    /** Promotes the given candidate, or else {@code db2}. Refuses to recover {@code pay1}. */
    static final class FakeRecovery implements RecoveryCommands {
        private final ReadinessQueries readinessQueries;
        boolean skippedHooks;
        final List<InstanceKey> recoveredServers = new CopyOnWriteArrayList<>();

        /** The dry-run flag of each requested takeover, in order. */
        final List<Boolean> takeoverDryRunFlags = new CopyOnWriteArrayList<>();

        volatile TakeoverCommands takeoverCommands = TakeoverCommands.NONE;

        FakeRecovery() {
            this(ReadinessQueries.NONE);
        }

        FakeRecovery(ReadinessQueries readinessQueries) {
            this.readinessQueries = readinessQueries;
        }

        @Override
        public ReadinessQueries readinessQueries() {
            return readinessQueries;
        }

        /** Plans one takeover on each selected cluster. */
        @Override
        public JobCommands jobs() {
            return request -> CompletableFuture.completedFuture(SampleJobs.preview(request, NOW));
        }

        @Override
        public TakeoverCommands takeovers() {
            return command -> {
                takeoverDryRunFlags.add(command.isDryRun());
                return takeoverCommands.run(command);
            };
        }

        @Override
        public CompletionStage<ManualRecoveryResult> recover(
                InstanceKey failedServer, Optional<InstanceKey> candidate, boolean skipHooks) {
            skippedHooks = skipHooks;
            recoveredServers.add(failedServer);
            if (failedServer.host().equals("pay1")) {
                return CompletableFuture.completedFuture(
                        new ManualRecoveryResult(Optional.empty(), "Recovery not attempted: pay1:3306 is healthy"));
            }
            InstanceKey promotedServer = candidate.orElse(SampleServers.key("db2"));
            return CompletableFuture.completedFuture(
                    new ManualRecoveryResult(Optional.of(promotedServer), "Promoted " + promotedServer));
        }
    }

    /** Refuses every operation with an unknown-server error until {@link #willReport} sets a report. */
    public static final class FakeOperations implements OperationCommands {
        private volatile Optional<OperationReport> scriptedReport = Optional.empty();
        final List<OperationRequest> requests = new CopyOnWriteArrayList<>();

        public void willReport(OperationReport report) {
            scriptedReport = Optional.of(report);
        }

        @Override
        public CompletionStage<OperationReport> run(OperationRequest request) {
            requests.add(request);
            return scriptedReport
                    .<CompletionStage<OperationReport>>map(CompletableFuture::completedFuture)
                    .orElseGet(() -> NONE.run(request));
        }

        @Override
        public OperationPolicy policy() {
            return OperationPolicy.DEFAULTS.withRanking(FailoverRanking.of(OperationPolicy.DEFAULTS));
        }

        @Override
        public ServerQueries queries() {
            return NONE.queries();
        }
    }

    /** Resolves {@code shop-vip} to {@code db1}, and fails for {@code bad.host}. */
    static final class FakeHostResolver implements HostNames {

        @Override
        public CompletionStage<String> resolve(String host) {
            return host.equals("bad.host")
                    ? CompletableFuture.failedFuture(new IOException("no such host"))
                    : CompletableFuture.completedFuture(host.equals("shop-vip") ? "db1" : host);
        }

        @Override
        public CompletionStage<Void> connect(InstanceKey key) {
            return key.host().startsWith("db")
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.failedFuture(new IOException("connection refused"));
        }

        @Override
        public CompletionStage<List<InetAddress>> addresses(String host) {
            return host.equals("db1")
                    ? CompletableFuture.completedFuture(List.of(InetAddress.getLoopbackAddress()))
                    : CompletableFuture.failedFuture(new IOException("no such host"));
        }

        @Override
        public SortedMap<String, String> cache() {
            return new TreeMap<>(java.util.Map.of("shop-vip", "db1"));
        }

        @Override
        public void clear() {}
    }
}
