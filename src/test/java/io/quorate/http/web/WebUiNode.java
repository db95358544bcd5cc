package io.quorate.http.web;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static io.quorate.http.HttpSettingsFixtures.withAuthentication;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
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
import io.quorate.http.Authentication;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.server.HttpServer;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ClusterFilter;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.jobs.JobPreview;
import io.quorate.model.jobs.JobRequest;
import io.quorate.model.nodes.NodesReport;
import io.quorate.service.port.DiscoveryCommands;
import io.quorate.service.port.JobCommands;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import io.quorate.service.port.RecoveryCommands;
import io.quorate.service.port.Telemetry;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node with a real HTTP server and a fixed clock. Tests publish sample topologies to its read model. */
final class WebUiNode implements AutoCloseable {

    static final Instant NOW = SampleServers.NOW;
    static final String RECOVERY_UID = "3f1c-recovery";

    final FakeLog log = new FakeLog();
    private final ActorSystem<Void> system = ActorSystem.create(
            Behaviors.empty(),
            "page-test",
            ConfigFactory.parseString("akka.loglevel = WARNING").withFallback(ConfigFactory.load()));
    final LiveReadModel readModel = new LiveReadModel(
            log,
            ClusterNaming.NONE,
            () -> new NodeFacts("node1", "ab".repeat(32), "0.1", "quorate.db", NOW.minusSeconds(60), Optional.empty()),
            new ProbeSamples(Duration.ofMinutes(2)),
            InstantSource.fixed(NOW));
    private final Ports ports = withFindings(new Ports(
            readModel,
            log,
            new StubDiscovery(),
            new StubRecovery(readiness(), this::previewJob),
            OperationCommands.NONE,
            new StubHostNames(),
            InstantSource.fixed(NOW),
            Optional.empty(),
            Audit.NONE));
    volatile JobCommands jobs = JobCommands.NONE;
    private Authentication authentication = Authentication.NONE;
    private HttpServer server = start(0);

    private static Ports withFindings(Ports ports) {
        return ports.withFindings(new LiveFindings(ports, () -> FindingSettings.DEFAULTS));
    }

    private CompletionStage<JobPreview> previewJob(JobRequest request) {
        return jobs.preview(request);
    }

    private HttpServer start(int port) {
        return await(HttpServer.start(
                system,
                withAuthentication(HttpSettingsFixtures.onLoopback(port), authentication),
                ports,
                Telemetry.NONE));
    }

    String address() {
        return "http://127.0.0.1:" + server.address().getPort() + "/";
    }

    /** {@link #startServerAgain} reopens the same port. */
    void stopServer() {
        await(server.stop(Duration.ofMillis(100)));
    }

    void startServerAgain() {
        server = start(server.address().getPort());
    }

    void makeReadOnly() {
        stopServer();
        authentication = new Authentication(Authentication.Method.NONE, true, "", "", "", List.of(), List.of());
        startServerAgain();
    }

    void apply(Change change) {
        await(log.propose(change));
    }

    /** Registers the recovery of {@code db1:3306}, primary of the cluster {@code shop}. */
    void beginRecovery(String evidence) {
        FailureSummary failure = new FailureSummary(
                SampleServers.key("db1"),
                "DeadMaster",
                "The primary is unreachable, and all its replicas have lost their connection to it",
                List.of(evidence),
                "db1:3306",
                "shop",
                "",
                true,
                false,
                List.of(SampleServers.key("db2"), SampleServers.key("db3")),
                "");
        apply(new RecoveryChange.RegisterRecovery(
                RECOVERY_UID, RecoveryKind.PRIMARY, failure, "node1", 1, 0, false, NOW, Duration.ofHours(1)));
    }

    void recordStep(int millisAfterStart, String message) {
        apply(new RecoveryChange.RecordSteps(
                RECOVERY_UID, List.of(new RecoveryChange.RecordSteps.Step(NOW.plusMillis(millisAfterStart), message))));
    }

    void endRecovery(int millisAfterStart, String successor, String lostReplica) {
        RecoveryRecord.Result result = new RecoveryRecord.Result(
                true,
                Optional.of(SampleServers.key(successor)),
                "",
                "MasterRecoveryGTID",
                BinlogCoordinates.NONE,
                List.of(SampleServers.key(successor)),
                List.of(SampleServers.key(lostReplica)),
                List.of());
        apply(new RecoveryChange.ResolveRecovery(RECOVERY_UID, result, NOW.plusMillis(millisAfterStart)));
    }

    void correctCost(RecoveryCost cost) {
        RecoveryCost stated = log.state()
                .recoveries()
                .recovery(RECOVERY_UID)
                .flatMap(RecoveryRecord::cost)
                .orElseThrow();
        apply(new RecoveryChange.CorrectCost(RECOVERY_UID, stated, cost, NOW.plusSeconds(60)));
    }

    private static <T> T await(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("the node's operation failed or did not finish within 60 s", e);
        }
    }

    @Override
    public void close() {
        stopServer();
        system.terminate();
        await(system.getWhenTerminated());
    }

    private static <T> CompletionStage<T> unsupported() {
        return CompletableFuture.failedFuture(new IllegalStateException("this stub does not support the operation"));
    }

    private static final class StubDiscovery implements DiscoveryCommands {
        @Override
        public CompletionStage<Observation> probe(InstanceKey key) {
            return unsupported();
        }

        @Override
        public boolean isIgnored(InstanceKey key) {
            return false;
        }
    }

    /** Automatic recovery is enabled only for the cluster {@code shop}. */
    private ReadinessQueries readiness() {
        ClusterFilter shop = ClusterFilter.of(List.of("alias=shop"));
        RecoveryPolicy policy =
                withScope(RecoveryPolicy.DEFAULT, withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, shop));
        return new LiveReadiness(
                readModel,
                cluster -> rules(policy, AnalysisSettings.DEFAULT),
                () -> ConfiguredFilters.NONE,
                () -> NodesReport.NONE,
                InstantSource.fixed(NOW));
    }

    private record StubRecovery(ReadinessQueries readinessQueries, JobCommands jobs) implements RecoveryCommands {
        @Override
        public CompletionStage<ManualRecoveryResult> recover(
                InstanceKey failedServer, Optional<InstanceKey> candidate, boolean skipHooks) {
            return unsupported();
        }
    }

    private static final class StubHostNames implements HostNames {
        @Override
        public CompletionStage<List<InetAddress>> addresses(String host) {
            return unsupported();
        }

        @Override
        public CompletionStage<String> resolve(String host) {
            return CompletableFuture.completedFuture(host);
        }

        @Override
        public CompletionStage<Void> connect(InstanceKey key) {
            return unsupported();
        }

        @Override
        public SortedMap<String, String> cache() {
            return new TreeMap<>();
        }

        @Override
        public void clear() {}
    }
}
