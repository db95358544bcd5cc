package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.sandbox.LosslessSemiSync;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Quorate sets up semi-sync under load on servers that have none, and keeps it as declared. */
class DurabilityIT {

    private static final Map<String, ?> SETTINGS = Map.of("InstancePollSeconds", 1, "Durability", "lossless");

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void keepsAClusterLossless(ServerDistribution distribution) throws IOException {
        try (FailoverFixture fixture = FailoverFixture.start(distribution, builder -> builder.replicas(2), SETTINGS)) {
            SandboxServer primary = fixture.primary();
            SandboxServer first = fixture.server("replica1");
            SandboxServer second = fixture.server("replica2");
            if (!distribution.isMariaDb()) {
                awaitThat("the missing privilege is reported").until(() -> isDegraded(fixture));
                primary.execute("GRANT INSERT ON mysql.plugin TO quorate@'%'");
            }
            awaitGuarantee(fixture, primary, List.of(first, second));
            fixture.awaitMoreRows(20);
            assertThat(ServerInspector.of(first)
                            .executedGtids()
                            .subtract(ServerInspector.of(primary).executedGtids())
                            .isEmpty())
                    .as("loading the plugins wrote no errant transaction")
                    .isTrue();

            first.kill();
            second.kill();
            awaitThat("a commit waits")
                    .until(() -> fixture.member(primary)
                                            .instance()
                                            .orElseThrow()
                                            .semiSync()
                                            .waitingCommits()
                                    > 0
                            && isDegraded(fixture));
            first.start();
            fixture.awaitMoreRows(20);
            assertThat(LosslessSemiSync.isSourceEnabled(primary)).isTrue();

            fixture.node().editConfiguration(Map.of("DurabilityOnTooFewReplicas", "continue"));
            fixture.node().reload();
            first.kill();
            fixture.awaitMoreRows(20);
            awaitThat("the loss of the guarantee is stored and reported")
                    .until(() -> !record(fixture, primary).isGuaranteed() && isDegraded(fixture));

            first.start();
            second.start();
            awaitGuarantee(fixture, primary, List.of(first, second));

            fixture.load().stop();
            primary.kill();
            SandboxServer successor = fixture.assertThatRecovery(fixture.awaitRecovery())
                    .hasRowsUpTo(fixture.load().lastAcknowledgedRow())
                    .promotedServer();
            awaitGuarantee(fixture, successor, List.of(successor.equals(first) ? second : first));
        }
    }

    private static void awaitGuarantee(FailoverFixture fixture, SandboxServer primary, List<SandboxServer> replicas) {
        awaitThat(replicas + " acknowledge the commits of " + primary).untilAsserted(() -> {
            assertThat(record(fixture, primary))
                    .isEqualTo(Acknowledgers.of(
                            replicas.stream().map(SandboxServer::key).toList(), 1));
            assertThat(fixture.member(primary).instance().map(DurabilityPolicy::enforcedCount))
                    .contains(1);
            assertThat(isDegraded(fixture)).isFalse();
        });
    }

    private static Acknowledgers record(FailoverFixture fixture, SandboxServer primary) {
        return Acknowledgers.of(fixture.member(primary)).orElse(Acknowledgers.NONE);
    }

    private static boolean isDegraded(FailoverFixture fixture) {
        return fixture.operator().read("v2/findings").findValuesAsText("code").contains("durability_degraded");
    }
}
