package io.quorate.bench;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.observe.readmodel.ClusterNaming;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.LiveReadModel;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.control.observe.readmodel.ProbeSamples;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.control.route.publishing.HostNames;
import io.quorate.health.findings.FindingSettings;
import io.quorate.health.findings.LiveFindings;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.server.HttpServer;
import io.quorate.model.AuditRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import io.quorate.service.port.DiscoveryCommands;
import io.quorate.service.port.OperationCommands;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A program that serves the HTTP API for synthetic clusters, each with a primary and nine replicas. Prints its port
 * once it listens, and exits when standard input closes.
 *
 * <p>Arguments: number of clusters; clusters refreshed per second (a refresh invalidates cached responses); whether
 * each refresh also adds an audit record.
 */
public final class FleetServer {

    static final int CLUSTER_SIZE = 10;

    private FleetServer() {}

    public static void main(String[] args) throws Exception {
        int clusters = Integer.parseInt(args[0]);
        int refreshesPerSecond = Integer.parseInt(args[1]);
        // The clock starts at SampleServers.NOW and keeps running, so the ages in the responses change every second.
        InstantSource clock = Clock.offset(Clock.systemUTC(), Duration.between(Instant.now(), SampleServers.NOW));
        List<Topology> fleet =
                IntStream.range(0, clusters).mapToObj(FleetServer::cluster).toList();
        boolean auditsRefreshes = Boolean.parseBoolean(args[2]);
        FakeLog log = new FakeLog();
        LiveReadModel readModel = new LiveReadModel(
                log,
                ClusterNaming.NONE,
                () -> new NodeFacts("bench", "ab".repeat(32), "bench", "none", Instant.EPOCH, Optional.empty()),
                new ProbeSamples(Duration.ofMinutes(2)),
                clock);
        fleet.forEach(topology -> publish(readModel, topology));
        IntStream.range(0, clusters).forEach(cluster -> addHistory(log, cluster));
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "bench", ConfigFactory.load());
        Ports ports = new Ports(
                readModel,
                log,
                new NoDiscovery(),
                (failed, candidate, skipHooks) ->
                        CompletableFuture.failedFuture(new UnsupportedOperationException("bench")),
                OperationCommands.NONE,
                new IdentityHostNames(),
                clock,
                Optional.empty(),
                Audit.NONE);
        HttpServer server = HttpServer.start(
                        system,
                        HttpSettingsFixtures.onLoopback(0),
                        ports.withFindings(new LiveFindings(ports, () -> FindingSettings.DEFAULTS)),
                        Telemetry.NONE)
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
        ScheduledExecutorService refreshScheduler = Executors.newSingleThreadScheduledExecutor();
        if (refreshesPerSecond > 0) {
            int[] nextCluster = {0};
            var _ = refreshScheduler.scheduleAtFixedRate(
                    () -> {
                        int cluster = nextCluster[0]++ % clusters;
                        publish(readModel, cluster(cluster));
                        if (auditsRefreshes) {
                            addAuditRecord(log, cluster);
                        }
                    },
                    0,
                    1_000_000 / refreshesPerSecond,
                    TimeUnit.MICROSECONDS);
        }
        System.out.println(server.address().getPort());
        System.in.readAllBytes();
        refreshScheduler.shutdownNow();
        system.terminate();
    }

    /** Ten audit records, and a failover to the current primary with 40 steps. */
    private static void addHistory(FakeLog log, int cluster) {
        String uid = new PastRecoveries(log).addCompleted(host(cluster, 1), host(cluster, 0));
        RecoveryChange.RecordSteps.Step step = new RecoveryChange.RecordSteps.Step(
                SampleServers.NOW, host(cluster, 0) + ":3306: make it writable: 1 ms");
        log.propose(new RecoveryChange.RecordSteps(uid, Collections.nCopies(40, step)));
        IntStream.range(0, 10).forEach(i -> addAuditRecord(log, cluster));
    }

    private static void addAuditRecord(FakeLog log, int cluster) {
        log.propose(new AuditChange.RecordAudits(List.of(new AuditChange.Entry(
                SampleServers.NOW,
                "begin-downtime",
                InstanceKey.parse(host(cluster, 2)),
                "alice@10.0.0.1",
                "Downtime begun: disk swap",
                Map.of(AuditRecord.OUTCOME, AuditRecord.DONE, "reason", "disk swap")))));
    }

    private static void publish(LiveReadModel readModel, Topology topology) {
        readModel.publish(topology, List.of(), AnalysisChangelog.EMPTY, Map.of());
    }

    static String host(int cluster, int server) {
        return "shard-" + cluster + "-db" + server;
    }

    static Topology cluster(int number) {
        String primary = host(number, 0);
        String[] replicas =
                IntStream.range(1, CLUSTER_SIZE).mapToObj(i -> host(number, i)).toArray(String[]::new);
        List<Observation> observations = new ArrayList<>();
        observations.add(SampleServers.successfulProbe(SampleServers.primary(primary, "shard-" + number, replicas)));
        Arrays.stream(replicas)
                .forEach(name -> observations.add(SampleServers.successfulProbe(SampleServers.replica(name, primary))));
        return SampleServers.topology(primary + ":3306", observations.toArray(Observation[]::new));
    }

    private static final class NoDiscovery implements DiscoveryCommands {
        @Override
        public CompletionStage<Observation> probe(InstanceKey key) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("bench"));
        }

        @Override
        public boolean isIgnored(InstanceKey key) {
            return false;
        }
    }

    private static final class IdentityHostNames implements HostNames {
        @Override
        public CompletionStage<String> resolve(String host) {
            return CompletableFuture.completedFuture(host);
        }

        @Override
        public CompletionStage<Void> connect(InstanceKey key) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<List<InetAddress>> addresses(String host) {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public SortedMap<String, String> cache() {
            return new TreeMap<>();
        }

        @Override
        public void clear() {
            // There is no cache.
        }
    }
}
