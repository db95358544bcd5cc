package io.quorate.bench;

import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.app.cluster.PlainHttp;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.control.act.recovery.plan.readiness.ReadinessFixtures;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.health.findings.FindingSettings;
import io.quorate.health.findings.LiveFindings;
import io.quorate.health.metrics.MetricsSettings;
import io.quorate.health.metrics.NodeMetrics;
import io.quorate.health.metrics.Samples;
import io.quorate.health.readiness.ConfiguredFilters;
import io.quorate.health.readiness.LiveReadiness;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import io.quorate.http.server.HttpServer;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import io.quorate.model.nodes.NodesReport;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.ReadinessQueries;
import io.quorate.service.port.RecoveryCommands;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the scrape time and the CPU time of metrics for generated clusters of ten servers. The CPU time is compared
 * with a reference load, which probes one real server at the probe rate of the whole fleet and publishes one
 * cluster's topology after each probe. The reference load omits pings, analysis and actors, so in a real node metrics
 * account for a smaller share of the CPU time.
 *
 * <p>Arguments: servers (default 1000), seconds of the CPU measurement (default 60).
 */
public final class MetricsBench {

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    private static final int SCRAPE_INTERVAL_SECONDS = 15;

    private MetricsBench() {}

    public static void main(String[] args) throws Exception {
        int servers = args.length > 0 ? Integer.parseInt(args[0]) : 1000;
        int seconds = args.length > 1 ? Integer.parseInt(args[1]) : 60;
        Report.begin("Metrics of " + servers + " servers");
        ExecutorService backgroundExecutor =
                Executors.newSingleThreadExecutor(task -> new Thread(task, "quorate-metrics-readiness"));
        try (TestNode node = new TestNode()) {
            node.readModel.view().clusters().forEach(cluster -> node.readModel.removeCluster(cluster.name()));
            List<Topology> fleet = IntStream.range(0, servers / FleetServer.CLUSTER_SIZE)
                    .mapToObj(FleetServer::cluster)
                    .toList();
            fleet.forEach(cluster -> publishUnanalyzed(node.readModel, cluster));
            Ports ports = ports(node);
            for (boolean isPerServer : List.of(false, true)) {
                Samples samples = new Samples();
                NodeMetrics metrics = new NodeMetrics(
                        new MetricsSettings(
                                true,
                                isPerServer,
                                StoreQuota.configured(0),
                                HttpSettingsFixtures.onLoopback(0)::thresholds),
                        ports,
                        samples,
                        backgroundExecutor);
                HttpServer server = TestNode.await(
                        HttpServer.start(node.system, HttpSettingsFixtures.onLoopback(0), ports, metrics));
                try (PlainHttp http = new PlainHttp(server.address(), Duration.ofSeconds(30))) {
                    runFirstPolls(http, samples, fleet);
                    measureScrapeTime(http, isPerServer ? "with per-server series" : "default");
                    if (!isPerServer) {
                        measureCpu(http, samples, node.readModel, fleet, seconds);
                    }
                }
            }
        } finally {
            backgroundExecutor.shutdown();
        }
    }

    /** Uses the system clock, and enables recovery so that the readiness check plans a failover for each cluster. */
    private static Ports ports(TestNode node) {
        ReadinessQueries readiness = new LiveReadiness(
                node.readModel,
                cluster -> rules(ReadinessFixtures.RECOVER_ALL, AnalysisSettings.DEFAULT),
                () -> new ConfiguredFilters(Map.of(), Map.of(), Map.of()),
                () -> NodesReport.NONE,
                node.ports.clock());
        RecoveryCommands recovery = new RecoveryCommands() {
            @Override
            public ReadinessQueries readinessQueries() {
                return readiness;
            }

            @Override
            public CompletionStage<ManualRecoveryResult> recover(
                    InstanceKey failed, Optional<InstanceKey> candidate, boolean skipHooks) {
                throw new UnsupportedOperationException();
            }
        };
        Ports ports = new Ports(
                node.readModel,
                node.log,
                node.ports.discovery(),
                recovery,
                OperationCommands.NONE,
                node.ports.hostNames(),
                InstantSource.system(),
                Optional.empty(),
                Audit.NONE);
        return ports.withFindings(new LiveFindings(ports, () -> FindingSettings.DEFAULTS));
    }

    /**
     * Reproduces the state of a running node before its first scrape: two probes of each server, and a health check.
     */
    private static void runFirstPolls(PlainHttp http, Samples samples, List<Topology> fleet) throws IOException {
        for (int poll = 0; poll < 2; poll++) {
            fleet.forEach(cluster -> cluster.members().forEach(member -> samples.recordProbe(member.observation())));
            Waiting.pause(POLL_INTERVAL);
        }
        http.get("/api/health");
    }

    private static void measureScrapeTime(PlainHttp http, String name) throws IOException {
        double[] millis = new double[51];
        for (int i = 0; i < millis.length; i++) {
            long startedAt = System.nanoTime();
            http.get("/metrics");
            millis[i] = (System.nanoTime() - startedAt) / 1e6;
        }
        Report.line(
                "%s: %d series, first scrape %.0f ms, then %s ms",
                name,
                http.get("/metrics")
                        .body()
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .count(),
                millis[0],
                new Series(Arrays.copyOfRange(millis, 1, millis.length)).summary("%.1f"));
    }

    private static void measureCpu(
            PlainHttp http, Samples samples, LiveReadModel readModel, List<Topology> fleet, int seconds)
            throws Exception {
        int probesPerSecond = fleet.size() * FleetServer.CLUSTER_SIZE / (int) POLL_INTERVAL.toSeconds();
        try (Sandbox sandbox = Sandbox.open(message -> {});
                ServerGateway gateway = ProbeBench.gateways()
                        .forProbing(sandbox.start(ServerDistribution.MYSQL_8_0).key())) {
            long totalCpuBefore = cpuNanos("");
            long metricsCpuBefore = cpuNanos("quorate-metrics");
            long startNanos = System.nanoTime();
            for (int probe = 1; probe <= probesPerSecond * seconds; probe++) {
                LockSupport.parkNanos(startNanos + probe * 1_000_000_000L / probesPerSecond - System.nanoTime());
                Instant startedAt = Instant.now();
                samples.recordProbe(
                        Observation.unprobed(gateway.key()).succeeded(gateway.probe(), startedAt, Instant.now()));
                publishUnanalyzed(readModel, fleet.get(probe % fleet.size()));
                if (probe % (probesPerSecond * SCRAPE_INTERVAL_SECONDS) == 0) {
                    http.get("/metrics");
                }
            }
            Waiting.pause(Duration.ofSeconds(2)); // lets the last readiness check finish
            double metricsCpuMillis = (cpuNanos("quorate-metrics") - metricsCpuBefore) / 1e6 / seconds;
            double totalCpuMillis = (cpuNanos("") - totalCpuBefore) / 1e6 / seconds;
            Report.line(
                    "%d probes/s, a scrape every %d s: metrics use %.2f of %.1f ms CPU per second (%.1f%%)",
                    probesPerSecond,
                    SCRAPE_INTERVAL_SECONDS,
                    metricsCpuMillis,
                    totalCpuMillis,
                    100 * metricsCpuMillis / totalCpuMillis);
        }
    }

    /** Counts only Java threads, which excludes the JIT compiler and the garbage collector. */
    private static long cpuNanos(String threadPrefix) {
        var threads = ManagementFactory.getThreadMXBean();
        return Stream.of(threads.dumpAllThreads(false, false, 0))
                .filter(thread -> thread.getThreadName().startsWith(threadPrefix))
                .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
                .sum();
    }
}
