package io.quorate.health.metrics;

import static io.quorate.control.observe.readmodel.ViewPublisherFixtures.publishUnanalyzed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.PlainHttp;
import io.quorate.consensus.log.StoreQuota;
import io.quorate.consensus.statemachine.JobChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.SampleJobs;
import io.quorate.http.SampleProxies;
import io.quorate.http.TestNode;
import io.quorate.http.server.HttpServer;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {

    private final TestNode node = new TestNode();
    private final Samples samples = new Samples();

    @AfterEach
    void close() {
        node.close();
    }

    private NodeMetrics metrics(boolean servesPrometheus, boolean isPerServer) {
        return new NodeMetrics(
                new MetricsSettings(
                        servesPrometheus,
                        isPerServer,
                        new StoreQuota(1000),
                        HttpSettingsFixtures.onLoopback(0)::thresholds),
                node.ports,
                samples,
                Runnable::run);
    }

    private static String scrape(NodeMetrics metrics) {
        return new String(TestNode.await(metrics.scrape().orElseThrow()), StandardCharsets.UTF_8);
    }

    private void recordFailedRecovery(String host, Instant startedAt) {
        FailureSummary failure = new FailureSummary(
                SampleServers.key(host),
                "DeadMaster",
                "",
                List.of(),
                host + ":3306",
                "shop",
                "",
                true,
                false,
                List.of(),
                "");
        node.log.propose(new RecoveryChange.RegisterRecovery(
                host, RecoveryKind.PRIMARY, failure, "node1", 1, 0, false, startedAt, Duration.ZERO));
        node.log.propose(new RecoveryChange.ResolveRecovery(
                host, RecoveryRecord.Result.failed(List.of("vetoed")), startedAt.plusSeconds(2)));
    }

    @Test
    void exportsOnlyWhatIsEnabled() {
        assertThat(metrics(/* servesPrometheus= */ false, /* isPerServer= */ true)
                        .scrape())
                .isEmpty();
        assertThat(scrape(metrics(/* servesPrometheus= */ true, /* isPerServer= */ false)))
                .contains("quorate_cluster_primary_up{cluster=\"shop\"} 1.0")
                .doesNotContain("server=");
        assertThat(scrape(metrics(/* servesPrometheus= */ true, /* isPerServer= */ true)))
                .contains("quorate_server_up{cluster=\"shop\",server=\"db1:3306\"} 1.0");
    }

    @Test
    void exportsOpenJobsAndOnlyWhatIsKnownOfAProxy() {
        NodeMetrics metrics = metrics(/* servesPrometheus= */ true, /* isPerServer= */ false);
        assertThat(scrape(metrics)).doesNotContain("quorate_job", "quorate_proxy");
        node.log.propose(new JobChange.CreateJob(SampleJobs.takeover("c1", "shop", SampleServers.key("db1"))));
        node.readModel.proxies().put(SampleProxies.routing("shop", "a"));
        node.readModel.proxies().put(SampleProxies.failing("shop", "b"));

        assertThat(scrape(metrics))
                .contains(
                        "quorate_jobs{kind=\"takeover\",state=\"running\"} 1.0",
                        "quorate_job_steps{id=\"1\",kind=\"takeover\"} 1.0",
                        "quorate_job_done_steps{id=\"1\",kind=\"takeover\"} 0.0",
                        "quorate_proxy_up{cluster=\"shop\",proxy=\"b\"} 0.0",
                        "quorate_proxy_readers{cluster=\"shop\",proxy=\"a\"} 2.0")
                .doesNotContain("quorate_proxy_misrouted{cluster=\"shop\",proxy=\"b\"}");

        node.log.propose(new JobChange.CancelJob(1, "eva", TestNode.NOW));
        assertThat(scrape(metrics)).contains("state=\"cancelled\"} 1.0").doesNotContain("quorate_job_steps");
    }

    @Test
    void servesOrchestratorsMetricNamesWhilePrometheusIsOff() throws IOException {
        HttpServer server = TestNode.await(HttpServer.start(
                node.system,
                HttpSettingsFixtures.onLoopback(0),
                node.ports,
                metrics(/* servesPrometheus= */ false, /* isPerServer= */ false)));
        try (PlainHttp http = new PlainHttp(server.address(), Duration.ofSeconds(60))) {
            assertThat(http.get("/metrics").status()).isEqualTo(404);
            assertThat(http.get("/debug/metrics").body())
                    .contains("\"health.is_healthy\":1", "\"discoveries.attempt\":0");
        }
    }

    @Test
    void escapesAliasesAndDropsTheSeriesOfAForgottenCluster() {
        NodeMetrics metrics = metrics(/* servesPrometheus= */ true, /* isPerServer= */ true);
        publishUnanalyzed(
                node.readModel,
                SampleServers.topology(
                        "odd:3306", SampleServers.successfulProbe(SampleServers.primary("odd", "odd\"\\é"))));
        assertThat(scrape(metrics)).contains("{cluster=\"odd\\\"\\\\é\"}");

        node.readModel.removeCluster("odd:3306");
        assertThat(scrape(metrics)).doesNotContain("odd").contains("quorate_clusters 2.0");
    }

    @Test
    void doesNotCountRecoveriesThatAreReplayedAfterARestart() {
        NodeMetrics metrics = metrics(/* servesPrometheus= */ true, /* isPerServer= */ false);
        recordFailedRecovery("db2", TestNode.NOW.minusSeconds(3600));
        recordFailedRecovery("db1", TestNode.NOW);

        assertThat(scrape(metrics))
                .contains(
                        "quorate_recoveries_total{cluster=\"shop\",code=\"DeadMaster\",result=\"failure\"} 1.0",
                        "quorate_recovery_duration_seconds_sum{result=\"failure\",type=\"primary\"} 2.0",
                        "quorate_cluster_last_recovery_success{cluster=\"shop\"} 0.0");
        assertThat(TestNode.await(metrics.orchestratorMetrics()))
                .containsEntry("recover.dead_master.start", 1L)
                .containsEntry("recover.dead_master.fail", 1L)
                .containsEntry("recover.dead_master.success", 0L);
    }

    @Test
    void countsEachCompletedProbeOnceAcrossBatches() {
        NodeMetrics metrics = metrics(/* servesPrometheus= */ true, /* isPerServer= */ false);
        Observation timedOutProbe = Observation.unprobed(SampleServers.key("db1"))
                .failed(
                        new ProbeFailure(ProbeFailure.Kind.TIMEOUT, "", false),
                        TestNode.NOW,
                        TestNode.NOW.plusSeconds(6));
        IntStream.range(0, 5_000).parallel().forEach(i -> samples.recordProbe(timedOutProbe));
        samples.recordProbe(timedOutProbe.withProbeStarted(TestNode.NOW.plusSeconds(10)));

        assertThat(scrape(metrics))
                .contains(
                        "quorate_probe_duration_seconds_count{result=\"timeout\"} 5000",
                        "quorate_slow_probes_total 5000.0");
    }

    @Test
    void sendsOrchestratorsMetricPathsToGraphite() throws IOException {
        node.readModel
                .probes()
                .add(new ProbeSample(
                        TestNode.NOW,
                        SampleServers.key("db1"),
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ZERO,
                        Optional.empty()));
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(60_000);
            GraphiteExport.Target target =
                    new GraphiteExport.Target("127.0.0.1", listener.getLocalPort(), "sys.n1", Duration.ofMinutes(1));
            new GraphiteExport(
                            target,
                            metrics(/* servesPrometheus= */ false, /* isPerServer= */ false),
                            Runnable::run,
                            InstantSource.fixed(Instant.ofEpochSecond(77)))
                    .export();
            try (Socket sender = listener.accept()) {
                assertThat(new String(sender.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                        .contains("sys.n1.discoveries.attempt.count 1 77", "sys.n1.health.is_healthy.value 1 77");
            }
        }
    }

    private String failOverFromDb1ToDb2() {
        node.log.propose(new RecoveryChange.MigrateServerStatuses(TestNode.NOW));
        String recoveryUid = new PastRecoveries(node.log).addCompleted("db1", "db2");
        node.log.propose(new MetadataChange.BeginDowntime(Downtime.lostInRecovery(
                SampleServers.key("db1"), "node1", TestNode.NOW, TestNode.NOW.plusSeconds(60))));
        publishUnanalyzed(
                node.readModel,
                SampleServers.topology("db1:3306", SampleServers.failedProbe(SampleServers.primary("db1", ""))));
        publishUnanalyzed(
                node.readModel,
                SampleServers.topology(
                        "db2:3306", SampleServers.successfulProbe(SampleServers.primary("db2", "shop"))));
        return recoveryUid;
    }

    @Test
    void countsAFormerPrimaryInItsCluster() {
        failOverFromDb1ToDb2();
        assertThat(scrape(metrics(/* servesPrometheus= */ true, /* isPerServer= */ true)))
                .contains(
                        "quorate_cluster_servers{cluster=\"shop\",state=\"left_behind\"} 1.0",
                        "quorate_server_up{cluster=\"shop\",server=\"db1:3306\"} 0.0")
                .doesNotContain("cluster=\"db1:3306\"");
    }

    @Test
    void aDeadFormerPrimaryIsReportedAsADegradedClusterAfterItsFenceIsReleased() {
        node.log.propose(new RecoveryChange.SetServerStatus(
                failOverFromDb1ToDb2(),
                SampleServers.key("db1"),
                ServerStatus.Event.RELEASED,
                TestNode.NOW,
                "released"));
        // A health value of 1 means degraded.
        assertThat(scrape(metrics(/* servesPrometheus= */ true, /* isPerServer= */ false)))
                .contains("quorate_cluster_health{cluster=\"db1:3306\"} 1.0");
    }

    @Test
    void aFormerPrimaryStaysVisibleWhenItsClusterIsForgotten() {
        failOverFromDb1ToDb2();
        node.readModel.removeCluster("db2:3306");
        // A health value of 1 means degraded.
        assertThat(scrape(metrics(/* servesPrometheus= */ true, /* isPerServer= */ false)))
                .contains("quorate_cluster_health{cluster=\"db1:3306\"} 1.0");
    }
}
