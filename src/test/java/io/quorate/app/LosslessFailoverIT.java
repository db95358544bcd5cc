package io.quorate.app;

import static io.quorate.app.DurabilityFixture.statusOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A takeover and a refused failover of a lossless cluster under load. */
class LosslessFailoverIT {

    private static final Map<String, ?> SETTINGS =
            Map.of("InstancePollSeconds", 1, "ReplicationCredentialsQuery", "SELECT 'repl', 'repl'");

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void theGuaranteeSurvivesATakeoverAndStopsAnUnsafeFailover(ServerDistribution distribution) {
        try (DurabilityFixture fixture = new DurabilityFixture(distribution, 3, servers -> SETTINGS)) {
            SandboxServer oldPrimary = fixture.cluster.primary();
            fixture.allowLoadingPlugins();
            fixture.setPolicy(Map.of("durability", "lossless"));
            List<SandboxServer> replicas = fixture.cluster.servers().replicas().stream()
                    .sorted(Comparator.comparing(SandboxServer::key))
                    .toList();
            SandboxServer target = replicas.get(0);
            SandboxServer acknowledger = replicas.get(1);
            fixture.awaitGuarantee(oldPrimary, List.of(target, acknowledger), 1);

            takeOver(fixture, oldPrimary, target);
            // The third replica takes the old primary's place if the old primary is slow to connect or to catch up.
            SandboxServer third = replicas.get(2);
            Supplier<SandboxServer> spare =
                    () -> fixture.record(target).servers().contains(third.key()) ? third : oldPrimary;
            fixture.awaitAsserted(
                    "two replicas acknowledge the commits of the new primary",
                    () -> fixture.assertGuarantee(target, List.of(spare.get(), acknowledger), 1));

            refuseUntilASuccessorIsNamed(fixture, target, acknowledger, spare.get());
        }
    }

    private static void takeOver(DurabilityFixture fixture, SandboxServer primary, SandboxServer target) {
        fixture.cluster.operator().command("graceful-master-takeover-auto/" + path(primary) + "/" + path(target));
        fixture.writers.connectTo(target);
        fixture.awaitMoreRows();

        fixture.writers.assertAcknowledgedRowsAreOn(target);
        assertThat(statusOf(target, "yes_tx")).isPositive();
        assertThat(statusOf(target, "no_tx"))
                .as("commits without an acknowledgement")
                .isZero();
        fixture.cluster.operator().acknowledgeAllRecoveries();
    }

    private static void refuseUntilASuccessorIsNamed(
            DurabilityFixture fixture, SandboxServer primary, SandboxServer acknowledger, SandboxServer successor) {
        String missing = acknowledger.key().toString();
        // The first primary has counted commits that were under way when semi-sync was enabled.
        long earlierUnacknowledgedCommits = statusOf(successor, "no_tx");
        acknowledger.kill();
        primary.kill();

        RecoveryRecord refused = fixture.cluster.awaitRecovery(2);
        assertThat(refused.successor()).as(fixture.describe()).isEmpty();
        assertThat(fixture.cluster.writableServers()).isEmpty();
        fixture.awaitAsserted("why and the findings name the missing replica", () -> {
            JsonNode why = fixture.cluster.operator().readForecast("why", primary.key());
            assertThat(why.path("checks"))
                    .filteredOn(check -> check.toString().contains("recover -i " + primary.key() + " -d "))
                    .anyMatch(check -> check.toString().contains(missing));
            assertThat(fixture.findings().findParents("code"))
                    .filteredOn(finding -> finding.path("code").asText().equals("failover_blocked"))
                    .anyMatch(finding -> finding.path("message").asText().contains(missing));
        });

        fixture.cluster.operator().read("recover/" + path(primary) + "/" + path(successor));
        RecoveryRecord forced = fixture.cluster.awaitRecovery(3);
        assertThat(forced.successor()).contains(successor.key());
        assertThat(forced.result().orElseThrow().isSuccessful()).isFalse();
        fixture.writers.connectTo(successor);
        fixture.awaitMoreRows();
        assertThat(statusOf(successor, "no_tx")).isEqualTo(earlierUnacknowledgedCommits);
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }
}
