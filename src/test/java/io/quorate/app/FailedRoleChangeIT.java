package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TopologyBuilder;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.sim.RecommendedConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With the recommended settings, the link to a new primary breaks while Quorate makes that server writable. */
class FailedRoleChangeIT {

    private static final String TAKEOVER = "graceful-master-takeover-auto";
    private static final String FORCED_FAILOVER = "force-master-takeover";

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aForcedFailoverIsUndoneWhenItsCandidateReturns(ServerDistribution version) {
        try (DurabilityFixture fixture = start(version, Map.of())) {
            loseTarget(fixture, FORCED_FAILOVER).link().orElseThrow().restore();

            assertWholeCluster(fixture, fixture.cluster.primary());
            assertThat(fixture.timeline())
                    .as(fixture::describe)
                    .anyMatch(entry -> entry.path("summary").asText().contains("recovery 1"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aTakeoverIsRolledBackWhenItsTargetReturnsReadOnly(ServerDistribution version) {
        try (DurabilityFixture fixture = start(version, Map.of())) {
            loseTarget(fixture, TAKEOVER).link().orElseThrow().restore();

            assertWholeCluster(fixture, fixture.cluster.primary());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aTakeoverIsCompletedWhenItsTargetReturnsWritable(ServerDistribution version) {
        try (DurabilityFixture fixture = start(version, Map.of())) {
            SandboxServer target = loseTarget(fixture, TAKEOVER);
            target.execute("SET GLOBAL read_only = 0");

            target.link().orElseThrow().restore();

            assertThat(fixture.cluster.awaitRecovery(2).successor()).contains(target.key());
            assertWholeCluster(fixture, target);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aVetoedForcedFailoverRestoresWritesAtOnce(ServerDistribution version) {
        try (DurabilityFixture fixture = start(version, Map.of("FencingProcesses", List.of("false")))) {
            runAndFail(fixture, FORCED_FAILOVER);

            assertThat(fixture.cluster.writableServers()).containsExactly(fixture.cluster.primary());
            assertWholeCluster(fixture, fixture.cluster.primary());
        }
    }

    /** The target's last probe lacks the old primary's last commits. */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void theOldPrimaryMaySucceedATargetThatFailsRightAfterTheSwitch(ServerDistribution version) {
        try (DurabilityFixture fixture = start(version, Map.of())) {
            FailoverFixture cluster = fixture.cluster;
            cluster.operator().setPromotionRule(cluster.primary().key(), "prefer");
            awaitSteadyState(fixture);
            cluster.server("replica1").link().orElseThrow().cutBefore("STOP ");

            run(cluster, TAKEOVER);

            assertThat(cluster.awaitRecovery(2).successor())
                    .as(fixture::describe)
                    .contains(cluster.primary().key());
            fixture.writers.close();
            fixture.writers.assertAcknowledgedRowsAreOn(cluster.primary());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void theOldPrimaryOfAPairGetsTheAccountOfATargetThatIsLostAfterTheSwitch(ServerDistribution version) {
        try (DurabilityFixture fixture =
                start(version, builder -> builder.replicas(1), Map.of("FailureConfirmationSeconds", 60))) {
            FailoverFixture cluster = fixture.cluster;
            SandboxServer target = cluster.server("replica1");
            awaitSteadyState(fixture);
            target.link().orElseThrow().cutBefore("STOP ");

            run(cluster, TAKEOVER);

            assertThat(cluster.awaitRecovery().successor()).contains(target.key());
            fixture.writers.close();
            fixture.awaitAsserted(
                    "the old primary has the account",
                    () -> assertThat(cluster.member(cluster.primary()).channel().map(ReplicationChannel::user))
                            .contains("repl"));
            target.link().orElseThrow().restore();
            assertWholeCluster(fixture, target);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aRollbackLeavesARestartedPrimaryReadOnly(ServerDistribution version) {
        try (DurabilityFixture fixture = start(
                version,
                builder -> builder.primary(spec -> spec.with("read-only=ON")).replicas(2),
                Map.of("FailureConfirmationSeconds", 120, "RecoverNonWriteableMaster", false))) {
            FailoverFixture cluster = fixture.cluster;
            SandboxServer primary = cluster.primary();
            primary.execute("SET GLOBAL read_only = 0");
            awaitSteadyState(fixture);
            primary.link().orElseThrow().cutBefore("read_only = 1");
            var _ = CompletableFuture.runAsync(() -> run(cluster, TAKEOVER));
            cluster.awaitFailingFor(primary, Duration.ofSeconds(2));
            primary.kill();
            primary.start();

            primary.link().orElseThrow().restore();

            assertThat(cluster.awaitRecovery().successor()).isEmpty();
            assertThat(cluster.writableServers()).as(fixture::describe).isEmpty();
            fixture.writers.close();
            cluster.awaitProbeRounds(2);
            cluster.operator().read("set-writeable" + path(primary));
            assertWholeCluster(fixture, primary);
        }
    }

    @Test
    void aCandidateThatRestartsGetsSemiSyncBeforeItBecomesWritable() {
        restartCandidate(ServerDistribution.MARIADB_11_4);
    }

    @Test
    @Tag("long")
    void aMySqlCandidateThatRestartsTakesNoWriteWithoutSemiSync() {
        restartCandidate(ServerDistribution.MYSQL_8_4);
    }

    private static void restartCandidate(ServerDistribution version) {
        try (DurabilityFixture fixture = start(
                version,
                builder -> builder.with(DurabilityFixture.OPTIONS)
                        .primary(spec -> spec.with("read-only=OFF"))
                        .replicas(2),
                Map.of())) {
            FailoverFixture cluster = fixture.cluster;
            SandboxServer candidate = cluster.server("replica1");
            cluster.operator().setPromotionRule(candidate.key(), "prefer");
            awaitSteadyState(fixture);
            CompletableFuture<Boolean> restart = new CompletableFuture<>();
            candidate
                    .link()
                    .orElseThrow()
                    .resetAt(
                            "SET GLOBAL read_only = 0",
                            /* isDelivered= */ false,
                            () -> {
                                candidate.kill();
                                candidate.start();
                                restart.complete(true);
                            });

            cluster.primary().kill();

            RecoveryRecord recovery = cluster.awaitRecovery();
            assertThat(restart).succeedsWithin(Duration.ofMinutes(1));
            // The reconciler would enable semi-sync later, so the order of the failover's own steps counts.
            String semiSync = new Step.SetSemiSync(candidate.key(), Step.SetSemiSync.Side.SOURCE, true).describe();
            String writable = new Step.SetReadOnly(
                            candidate.key(), /* readOnly= */ false, /* superReadOnly= */ false, Step.STATEMENT_TIMEOUT)
                    .describe();
            assertThat(cluster.steps(recovery).stream()
                            .flatMap(line -> Stream.of(semiSync, writable)
                                    .filter(step -> line.startsWith(candidate.key() + ": " + step))))
                    .as(fixture::describe)
                    .containsExactly(semiSync, writable, semiSync, writable);
            assertThat(recovery.successor()).as(fixture::describe).contains(candidate.key());
            assertThat(LosslessSemiSync.isSourceEnabled(candidate)).isTrue();
            assertThat(cluster.writableServers()).containsExactly(candidate);
            fixture.writers.close();
            fixture.writers.assertAcknowledgedRowsAreOn(candidate);
        }
    }

    private static DurabilityFixture start(ServerDistribution version, Map<String, ?> furtherSettings) {
        return start(version, builder -> builder.replicas(2), furtherSettings);
    }

    private static DurabilityFixture start(
            ServerDistribution version, UnaryOperator<TopologyBuilder> topology, Map<String, ?> furtherSettings) {
        Map<String, Object> settings = RecommendedConfiguration.values();
        settings.remove("FailureAgreement");
        settings.putAll(Map.of("ReplicationUser", "repl", "ReplicationPassword", "repl"));
        settings.putAll(furtherSettings);
        return new DurabilityFixture(
                FailoverFixture.start(version, builder -> topology.apply(builder.behindStallableLinks()), settings));
    }

    private static SandboxServer loseTarget(DurabilityFixture fixture, String command) {
        SandboxServer target = fixture.cluster.server("replica1");
        target.link().orElseThrow().cutBefore("SET GLOBAL read_only");
        runAndFail(fixture, command);
        fixture.cluster.awaitFailingFor(target, Duration.ofSeconds(2));
        assertThat(fixture.cluster.writableServers()).isEmpty();
        fixture.awaitAsserted("the outage is reported without the advice to make a server writable", () -> {
            JsonNode findings = fixture.findings();
            assertThat(findings.findValuesAsText("code")).contains("primary_read_only");
            assertThat(findings.findValuesAsText("command")).noneMatch(advice -> advice.contains("set-writeable"));
        });
        return target;
    }

    private static void awaitSteadyState(DurabilityFixture fixture) {
        FailoverFixture cluster = fixture.cluster;
        fixture.allowLoadingPlugins();
        fixture.awaitGuarantee(cluster.primary(), cluster.servers().replicas(), 1);
        fixture.awaitMoreRows();
        // Quorate cannot tell a server that has only just started from one that has restarted.
        FailoverFixture.awaitThat("the servers have run for a while")
                .until(() -> cluster.servers().servers().stream()
                        .allMatch(server -> cluster.member(server)
                                        .instance()
                                        .orElseThrow()
                                        .uptime()
                                        .toSeconds()
                                > 3));
    }

    private static void run(FailoverFixture cluster, String command) {
        cluster.operator().read(command + path(cluster.primary()) + path(cluster.server("replica1")));
    }

    private static void runAndFail(DurabilityFixture fixture, String command) {
        awaitSteadyState(fixture);
        run(fixture.cluster, command);
        RecoveryRecord recovery = fixture.cluster.awaitRecovery();
        assertThat(recovery.successor()).as(fixture::describe).isEmpty();
        fixture.writers.close();
    }

    private static String path(SandboxServer server) {
        return "/" + server.key().host() + "/" + server.key().port();
    }

    private static void assertWholeCluster(DurabilityFixture fixture, SandboxServer primary) {
        FailoverFixture cluster = fixture.cluster;
        List<SandboxServer> replicas = cluster.servers().servers().stream()
                .filter(server -> !server.equals(primary))
                .toList();
        fixture.awaitAsserted(
                primary + " is writable",
                () -> assertThat(cluster.writableServers()).containsExactly(primary));
        fixture.awaitGuarantee(primary, replicas, 1);
        primary.execute("CREATE TABLE app.afterwards (id INT PRIMARY KEY)", "DROP TABLE app.afterwards");
        replicas.forEach(replica -> SandboxTopology.awaitCaughtUp(replica, primary, Duration.ofSeconds(30)));
        fixture.writers.assertAcknowledgedRowsAreOn(primary);
    }
}
