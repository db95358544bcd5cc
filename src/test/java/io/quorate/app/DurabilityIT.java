package io.quorate.app;

import static io.quorate.app.DurabilityFixture.statusOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TopologyCheck;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Quorate sets up semi-sync under load on servers that have none, and keeps it as declared. */
class DurabilityIT {

    private static final Map<String, ?> SETTINGS = Map.of("InstancePollSeconds", 1);
    private static final Map<String, String> LOSSLESS = Map.of("durability", "lossless");

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void keepsAClusterLossless(ServerDistribution distribution) {
        try (DurabilityFixture fixture = new DurabilityFixture(distribution, 2, servers -> SETTINGS)) {
            turnOnUnderLoad(fixture);
            blockAndContinueWithoutReplicas(fixture);
            restartThePrimary(fixture);
        }
    }

    private static void turnOnUnderLoad(DurabilityFixture fixture) {
        SandboxServer primary = fixture.cluster.primary();
        fixture.awaitMoreRows();
        fixture.writers.takeLongestCommit();
        fixture.setPolicy(LOSSLESS);
        if (!primary.distribution().isMariaDb()) {
            fixture.awaitAsserted("the missing privilege is reported", () -> {
                assertThat(fixture.isReportedAsDegraded()).isTrue();
                assertThat(fixture.timeline())
                        .anyMatch(entry -> entry.path("isFailure").asBoolean());
            });
            fixture.allowLoadingPlugins();
        }
        fixture.awaitGuarantee(primary, fixture.cluster.servers().replicas(), 1);
        fixture.awaitMoreRows();
        System.out.println(primary + ": the longest commit while semi-sync was turned on took "
                + fixture.writers.takeLongestCommit().toMillis() + " ms");

        assertThat(statusOf(primary, "yes_tx")).isPositive();
        assertThat(TopologyCheck.of(fixture.cluster.servers().servers()).problems())
                .as("loading the plugins wrote no errant transaction")
                .isEmpty();
        assertThat(fixture.cluster.servers().replicas())
                .allMatch(replica -> ServerInspector.of(replica).isSuperReadOnly());
        for (SandboxServer server : fixture.cluster.servers().servers()) {
            assertThat(fixture.timeline())
                    .map(entry -> entry.path("server").asText())
                    .contains(server.key().toString());
        }
    }

    private static void blockAndContinueWithoutReplicas(DurabilityFixture fixture) {
        SandboxServer primary = fixture.cluster.primary();
        List<SandboxServer> replicas = fixture.cluster.servers().replicas();
        replicas.forEach(SandboxServer::kill);
        assertCommitsWait(fixture);
        replicas.get(0).start();
        fixture.awaitMoreRows();
        assertThat(statusOf(primary, "no_times"))
                .as("how often semi-sync was switched off")
                .isZero();

        fixture.setPolicy(Map.of("onTooFewReplicas", "continue"));
        fixture.writers.takeLongestCommit();
        replicas.get(0).kill();
        assertCommitsContinue(fixture);

        replicas.forEach(SandboxServer::start);
        fixture.awaitGuarantee(primary, replicas, 1);
        assertThat(fixture.cluster.recoveries()).isEmpty();
    }

    private static void restartThePrimary(DurabilityFixture fixture) {
        SandboxServer primary = fixture.cluster.primary();
        fixture.setPolicy(Map.of("onTooFewReplicas", "block", "confirmationSeconds", "60"));
        primary.kill();
        primary.start();
        fixture.awaitAsserted(
                "semi-sync is enabled again",
                () -> assertThat(LosslessSemiSync.isSourceEnabled(primary)).isTrue());
        primary.execute("SET GLOBAL read_only = 0");
        fixture.writers.connectTo(primary);
        fixture.awaitMoreRows();
        fixture.awaitGuarantee(primary, fixture.cluster.servers().replicas(), 1);
        assertThat(statusOf(primary, "no_tx")).isZero();
    }

    private static void assertCommitsWait(DurabilityFixture fixture) {
        fixture.awaitAsserted("a commit waits, and that is reported", () -> {
            assertThat(statusOf(fixture.cluster.primary(), "wait_sessions")).isPositive();
            assertThat(fixture.isReportedAsDegraded()).isTrue();
        });
        long rows = fixture.writers.acknowledgedRows();
        fixture.cluster.awaitProbeRounds(2);
        assertThat(fixture.writers.acknowledgedRows()).isEqualTo(rows);
    }

    private static void assertCommitsContinue(DurabilityFixture fixture) {
        fixture.awaitAsserted("the loss of the guarantee is stored and reported", () -> {
            assertThat(fixture.record(fixture.cluster.primary()).isGuaranteed()).isFalse();
            assertThat(fixture.isReportedAsDegraded()).isTrue();
        });
        fixture.awaitMoreRows();
        System.out.println(fixture.cluster.primary() + ": the longest commit before writes continued took "
                + fixture.writers.takeLongestCommit().toMillis() + " ms");
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long") // Also covered in the simulation by sim.DurabilityTest
    void onlyTheReplicaInAnotherDataCenterAcknowledges(ServerDistribution distribution) {
        try (DurabilityFixture fixture = new DurabilityFixture(
                distribution,
                2,
                servers -> Map.of(
                        "DurabilityPreferRemote",
                        false,
                        "InstancePollSeconds",
                        1,
                        "DetectDataCenterQuery",
                        "SELECT IF(@@port = " + servers.server("replica2").port() + ", 'west', 'east')"))) {
            SandboxServer primary = fixture.cluster.primary();
            SandboxServer remote = fixture.cluster.server("replica2");
            fixture.allowLoadingPlugins();
            fixture.setPolicy(LOSSLESS);
            fixture.awaitGuarantee(primary, fixture.cluster.servers().replicas(), 1);
            fixture.setPolicy(Map.of("durability", "lossless-cross-dc"));
            fixture.awaitGuarantee(primary, List.of(remote), 1);

            remote.pause();
            assertCommitsWait(fixture);
            remote.resume();
            fixture.awaitMoreRows();

            fixture.setPolicy(Map.of("onTooFewReplicas", "continue"));
            fixture.writers.takeLongestCommit();
            remote.pause();
            assertCommitsContinue(fixture);
            remote.resume();
            fixture.awaitGuarantee(primary, List.of(remote), 1);
            assertThat(fixture.cluster.recoveries()).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    @Tag("long") // Also covered in the simulation by sim.DurabilityTest
    void commitsContinueWhileTheReplicasRestartInADowntime(ServerDistribution distribution) {
        try (DurabilityFixture fixture = new DurabilityFixture(distribution, 2, servers -> SETTINGS)) {
            SandboxServer primary = fixture.cluster.primary();
            List<SandboxServer> replicas = fixture.cluster.servers().replicas();
            fixture.allowLoadingPlugins();
            fixture.setPolicy(LOSSLESS);
            fixture.awaitGuarantee(primary, replicas, 1);
            fixture.cluster.operator().command("begin-cluster-downtime/" + primary.key() + "/tester/patch/1h");

            for (SandboxServer replica : replicas) {
                replica.restart();
                fixture.awaitMoreRows();
            }

            fixture.awaitGuarantee(primary, replicas, 1);
            fixture.awaitMoreRows();
            assertThat(statusOf(primary, "no_times")).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    @Tag("long") // Also covered in the simulation by sim.DurabilityTest
    void aFrozenAcknowledgerIsDisconnectedSoThatAFailoverSucceeds(ServerDistribution distribution) {
        try (DurabilityFixture fixture = new DurabilityFixture(distribution, 3, servers -> SETTINGS)) {
            SandboxServer primary = fixture.cluster.primary();
            List<SandboxServer> replicas = fixture.cluster.servers().replicas();
            fixture.allowLoadingPlugins();
            fixture.setPolicy(LOSSLESS);
            fixture.awaitAsserted(
                    "the guarantee is in force",
                    () -> assertThat(fixture.record(primary).isGuaranteed()).isTrue());
            SandboxServer frozen =
                    fixture.cluster.server(fixture.record(primary).servers().first());

            frozen.pause();
            fixture.awaitGuarantee(
                    primary,
                    replicas.stream().filter(replica -> !replica.equals(frozen)).toList(),
                    1);
            assertThat(fixture.timeline())
                    .map(entry -> entry.path("summary").asText())
                    .anyMatch(summary -> summary.startsWith("Disconnected " + frozen.key()));
            fixture.awaitMoreRows();
            primary.kill();

            fixture.writers.connectTo(fixture.cluster.server(
                    fixture.cluster.awaitRecovery().successor().orElseThrow()));
            fixture.awaitMoreRows();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long") // Also covered in the simulation by sim.AcknowledgingReplicaTest
    void aReplicaWhoseApplierHasFailedStopsAcknowledging(ServerDistribution distribution) {
        try (DurabilityFixture fixture = new DurabilityFixture(distribution, 3, servers -> SETTINGS)) {
            SandboxServer primary = fixture.cluster.primary();
            fixture.allowLoadingPlugins();
            fixture.setPolicy(LOSSLESS);
            fixture.awaitAsserted(
                    "the guarantee is in force",
                    () -> assertThat(fixture.record(primary).isGuaranteed()).isTrue());
            SandboxServer broken =
                    fixture.cluster.server(fixture.record(primary).servers().first());

            primary.execute("SET sql_log_bin = 0", "CREATE TABLE app.partial (id INT PRIMARY KEY)");
            List<SandboxServer> healthy = fixture.cluster.servers().replicas().stream()
                    .filter(replica -> !replica.equals(broken))
                    .toList();
            healthy.forEach(replica -> replica.execute(
                    "SET sql_log_bin = 0",
                    "SET GLOBAL read_only = 0",
                    "CREATE TABLE app.partial (id INT PRIMARY KEY)",
                    "SET GLOBAL read_only = 1"));
            primary.execute("SET sql_log_bin = 1", "INSERT INTO app.partial VALUES (1)");

            fixture.awaitGuarantee(primary, healthy, 1);
            fixture.awaitMoreRows();
            assertThat(fixture.cluster
                            .member(broken)
                            .channel()
                            .orElseThrow()
                            .ioThread()
                            .isRunning())
                    .isTrue();
            assertThat(statusOf(primary, "no_times")).isZero();
            primary.kill();
            SandboxServer successor = fixture.cluster.server(
                    fixture.cluster.awaitRecovery().successor().orElseThrow());
            fixture.writers.close();
            fixture.writers.assertAcknowledgedRowsAreOn(successor);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lossless", "unmanaged"})
    @Tag("long") // Also covered in the simulation by sim.AcknowledgingReplicaTest
    void aFailoverKeepsTheRelayLogsOfAMariaDbReplicaWhoseThreadsHaveBothStopped(String durability) {
        try (DurabilityFixture fixture = new DurabilityFixture(FailoverFixture.start(
                ServerDistribution.MARIADB_11_4,
                builder -> builder.with("master-retry-count=1").replicas(2),
                Map.of()))) {
            SandboxServer primary = fixture.cluster.primary();
            SandboxServer holder = fixture.cluster.server("replica1");
            SandboxServer other = fixture.cluster.server("replica2");
            fixture.setPolicy(LOSSLESS);
            fixture.awaitGuarantee(primary, List.of(holder, other), 1);
            fixture.writers.close();
            fixture.setPolicy(Map.of("durability", durability));
            fixture.cluster.awaitProbeRounds(1);
            holder.execute("STOP SLAVE SQL_THREAD");
            other.execute("STOP SLAVE IO_THREAD");
            primary.execute("CREATE DATABASE acknowledged");
            long bytesBefore = relayLogBytes(holder);

            primary.kill();
            other.execute("START SLAVE IO_THREAD");

            assertThat(fixture.cluster.awaitRecovery().successor())
                    .as(fixture::describe)
                    .isEmpty();
            assertThat(relayLogBytes(holder)).isGreaterThanOrEqualTo(bytesBefore);
        }
    }

    private static long relayLogBytes(SandboxServer replica) {
        return replica.queryColumn("SHOW SLAVE STATUS", "Relay_Log_Space")
                .map(Long::valueOf)
                .orElseThrow();
    }

    @Test
    @Tag("long")
    void theCountFollowsTheNumberOfReplicasIfWritesContinue() {
        try (DurabilityFixture fixture = new DurabilityFixture(ServerDistribution.MYSQL_8_4, 2, servers -> SETTINGS)) {
            SandboxServer primary = fixture.cluster.primary();
            List<SandboxServer> replicas = fixture.cluster.servers().replicas();
            fixture.allowLoadingPlugins();
            fixture.setPolicy(
                    Map.of("durability", "lossless", "acknowledgements", "2", "onTooFewReplicas", "continue"));
            fixture.awaitGuarantee(primary, replicas, 2);

            replicas.get(0).kill();
            fixture.awaitAsserted("the lower count is stored and reported", () -> {
                assertThat(fixture.record(primary).count()).isOne();
                assertThat(fixture.isReportedAsDegraded()).isTrue();
            });
            fixture.awaitMoreRows();
            replicas.get(0).start();
            fixture.awaitGuarantee(primary, replicas, 2);

            fixture.setPolicy(Map.of("durability", "async"));
            fixture.awaitAsserted(
                    "semi-sync is off",
                    () -> assertThat(statusOf(primary, "clients")).isZero());
            assertThat(LosslessSemiSync.isSourceEnabled(primary)).isFalse();
            fixture.awaitMoreRows();
        }
    }
}
