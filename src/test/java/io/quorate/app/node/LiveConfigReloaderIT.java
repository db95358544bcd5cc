package io.quorate.app.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.Rotation;
import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests reloading the configuration file on a running node. */
@Tag(Rotation.TAG)
class LiveConfigReloaderIT {

    private static final ServerDistribution DISTRIBUTION = ServerDistribution.MYSQL_8_0;

    @Test
    void aReloadAppliesValidChangesAndRejectsAnInvalidFile() throws IOException {
        try (Sandbox sandbox = Sandbox.open(message -> {})) {
            sandbox.unavailabilityReason(DISTRIBUTION).ifPresent(Assumptions::abort);
            SandboxServer server = sandbox.start(ServerSpec.of(DISTRIBUTION));
            try (LocalNode node = LocalNode.withSeeds(List.of(server.key()))) {
                awaitReachability(node, server, true);
                server.execute("ALTER USER quorate@'%' IDENTIFIED BY 'another'");
                disconnectAll(server);
                awaitReachability(node, server, false);

                node.editConfiguration(Map.of(
                        "MySQLTopologyPassword",
                        "another",
                        "RecoverMasterClusterFilters",
                        List.of("alias=nobody"),
                        "DiscoveryMaxConcurrency",
                        7));
                assertThat(node.operator()
                                .command("reload-configuration")
                                .path("Message")
                                .asText())
                        .isEqualTo(
                                "Configuration reloaded; now active: MySQLTopologyPassword, RecoverMasterClusterFilters;"
                                        + " after a restart: DiscoveryMaxConcurrency");
                awaitReachability(node, server, true);
                assertThat(firstRecoveryFilter(node)).isEqualTo("alias=nobody");

                node.editConfiguration(Map.of("RecoverMasterClusterFilters", 5));
                node.reload();
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(
                                () -> assertThat(node.operator().read("audit").findValuesAsText("Message"))
                                        .anyMatch(message -> message.startsWith("SIGHUP: Reload failed")
                                                && message.contains("RecoverMasterClusterFilters")));
                assertThat(firstRecoveryFilter(node)).isEqualTo("alias=nobody");
            }
        }
    }

    @Test
    void probeSettingsApplyWithoutARestart() throws IOException {
        try (SandboxTopology servers =
                        TestServers.topology(DISTRIBUTION).replicas(1).start();
                LocalNode node =
                        LocalNode.withSeeds(List.of(servers.primary().key()), Map.of("InstancePollSeconds", 3600))) {
            SandboxServer replica = servers.replicas().get(0);
            servers.primary().execute("CREATE DATABASE reloaded", "GRANT ALL ON reloaded.* TO quorate@'%'");
            awaitReachability(node, replica, true);

            node.editConfiguration(Map.of(
                    "InstancePollSeconds",
                    1,
                    "DetectDataCenterQuery",
                    "SELECT IF(COUNT(*), 'east', '') FROM information_schema.tables WHERE table_schema = 'reloaded'",
                    "WriteProbeSeconds",
                    1,
                    "WriteProbeTable",
                    "reloaded.probe"));
            node.reload();

            await("the write probe misses its table")
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> node.operator()
                            .read("v2/findings")
                            .findValuesAsText("code")
                            .contains("write_probe_unavailable"));
            servers.primary().execute("CREATE TABLE reloaded.probe (id INT PRIMARY KEY, written_at DATETIME(6))");
            await("the new data center query finds the table")
                    .atMost(Duration.ofSeconds(90))
                    .until(() -> node.readModel()
                            .view()
                            .member(replica.key())
                            .filter(member -> member.location().dataCenter().equals("east"))
                            .isPresent());
        }
    }

    private static String firstRecoveryFilter(LocalNode node) {
        JsonNode details = node.operator().command("automated-recovery-filters").path("Details");
        return details.path("RecoverMasterClusterFilters").path(0).asText();
    }

    /** Kills the node's connections, because existing connections survive a password change. */
    private static void disconnectAll(SandboxServer server) {
        String killStatements = server.queryOne("SELECT GROUP_CONCAT('KILL ', id SEPARATOR ';')"
                        + " FROM information_schema.processlist WHERE user = 'quorate'")
                .orElseThrow();
        server.execute(killStatements.split(";"));
    }

    private static void awaitReachability(LocalNode node, SandboxServer server, boolean isReachable) {
        await().atMost(Duration.ofSeconds(60))
                .until(() -> node.readModel()
                                .view()
                                .member(server.key())
                                .filter(Member::isLastCheckValid)
                                .isPresent()
                        == isReachable);
    }
}
