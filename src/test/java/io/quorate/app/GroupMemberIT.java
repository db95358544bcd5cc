package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.control.observe.readmodel.LeftBehindServers;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.FreePort;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.ServerSpec;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members of a real replication group die. */
class GroupMemberIT {

    private static final String GROUP_NAME = "bbbbbbbb-bbbb-bbbb-bbbb-bbbbbbbbbbbb";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void movesTheReplicaOfADeadGroupMemberToAnotherMember() throws Exception {
        Sandbox sandbox = TestServers.sandbox(ServerDistribution.MYSQL_9);
        try (SandboxServer firstMember = start(sandbox);
                SandboxServer secondMember = start(sandbox);
                SandboxServer replica = start(sandbox)) {
            int firstPort = FreePort.allocate();
            String seeds = "127.0.0.1:" + firstPort;
            joinGroup(firstMember, firstPort, seeds, /* shouldBootstrap= */ true);
            joinGroup(secondMember, FreePort.allocate(), seeds, /* shouldBootstrap= */ false);
            await("the second member is online")
                    .atMost(TIMEOUT)
                    .until(() -> secondMember
                            .queryOne("SELECT MEMBER_STATE FROM performance_schema.replication_group_members"
                                    + " WHERE MEMBER_PORT = " + secondMember.port())
                            .equals(Optional.of("ONLINE")));
            replica.execute("SET GLOBAL super_read_only = 1");
            replica.replication().replicateFrom(secondMember, ChannelSpec.standard());
            try (LocalNode node = LocalNode.withSeeds(
                    List.of(replica.key()), Map.of("RecoverIntermediateMasterClusterFilters", List.of("*")))) {
                await("the node sees all three servers")
                        .atMost(TIMEOUT)
                        .until(() -> node.readModel()
                                .view()
                                .clusterOf(replica.key())
                                .filter(cluster -> cluster.size() == 3
                                        && cluster.topology().members().stream()
                                                .allMatch(member -> member.isLastCheckValid()))
                                .isPresent());
                JsonNode readiness = node.operator().readForecast("readiness", secondMember.key());
                // isRepaired: whether a failure of this server would be recovered automatically.
                assertThat(readiness.path("isRepaired").asBoolean())
                        .as("%s", readiness)
                        .isTrue();
                assertThat(readiness.path("successor").asText())
                        .isEqualTo(firstMember.key().toString());
                node.operator().disableRecoveries();
                secondMember.kill();
                await("the /why endpoint names the global recovery switch as the obstacle")
                        .atMost(TIMEOUT)
                        .untilAsserted(() -> {
                            JsonNode explanation = node.operator().readForecast("why", secondMember.key());
                            assertThat(explanation.path("obstacle").asText())
                                    .as("%s", explanation)
                                    .isEqualTo("global_switch");
                            assertThat(explanation.path("successor").asText())
                                    .as("%s", explanation)
                                    .isEqualTo(firstMember.key().toString());
                        });
                node.operator().enableRecoveries();
                await("the recovery ends")
                        .atMost(TIMEOUT)
                        .until(() -> recoveries(node).stream().anyMatch(record -> !record.isRunning()));
                RecoveryRecord recovery = recoveries(node).get(0);
                assertThat(recovery.kind()).isEqualTo(RecoveryKind.GROUP_MEMBER);
                assertThat(recovery.failure().analysis()).isEqualTo("DeadReplicationGroupMemberWithReplicas");
                assertThat(recovery.successor())
                        .as("%s", node.readModel().state().recoveries().stepsOf(recovery.uid()))
                        .contains(firstMember.key());
                await("the node still reports the dead member as unreachable")
                        .atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(node.operator().remarks(secondMember.key()))
                                .anySatisfy(remark -> assertThat(remark)
                                        .contains(secondMember.key().toString(), "replication group continues")));
            }
            assertThat(replica.replication().source()).contains(firstMember.key());
            await("the replica is connected to the other member")
                    .atMost(TIMEOUT)
                    .until(() -> replica.replication().isRunning());
        }
    }

    @Test
    @Tag("long")
    void theGroupElectsAPrimaryAndTheDeadOneStaysInItsCluster() throws Exception {
        Sandbox sandbox = TestServers.sandbox(ServerDistribution.MYSQL_9);
        try (SandboxServer primary = start(sandbox);
                SandboxServer second = start(sandbox);
                SandboxServer third = start(sandbox)) {
            int firstPort = FreePort.allocate();
            String seeds = "127.0.0.1:" + firstPort;
            joinGroup(primary, firstPort, seeds, /* shouldBootstrap= */ true);
            joinGroup(second, FreePort.allocate(), seeds, /* shouldBootstrap= */ false);
            joinGroup(third, FreePort.allocate(), seeds, /* shouldBootstrap= */ false);
            Map<String, Object> settings = Map.of(
                    "RecoverMasterClusterFilters",
                    List.of("*"),
                    "RecoverIntermediateMasterClusterFilters",
                    List.of("*"));
            try (LocalNode node = LocalNode.withSeeds(List.of(primary.key()), settings)) {
                await("the group is recorded and ready").atMost(TIMEOUT).untilAsserted(() -> {
                    assertThat(node.readModel().view().clusters())
                            .singleElement()
                            .satisfies(cluster -> {
                                assertThat(cluster.id()).isPresent();
                                assertThat(cluster.topology().members())
                                        .hasSize(3)
                                        .allMatch(Member::isLastCheckValid);
                            });
                    JsonNode forecast = node.operator().readForecast("readiness", primary.key());
                    assertThat(forecast.path("isRepaired").asBoolean())
                            .as("%s", forecast)
                            .isTrue();
                    assertThat(forecast.path("successor").isNull())
                            .as("%s", forecast)
                            .isTrue();
                });

                primary.kill();

                await("the only cluster has the elected primary")
                        .atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(LeftBehindServers.clusters(
                                        node.readModel().view()))
                                .singleElement()
                                .satisfies(cluster -> assertThat(cluster.member(primary.key()))
                                        .isEmpty()));
                assertThat(node.operator().remarks(second.key()))
                        .anySatisfy(remark ->
                                assertThat(remark).contains(primary.key().toString()));
            }
        }
    }

    private static List<RecoveryRecord> recoveries(LocalNode node) {
        return node.readModel().state().recoveries().recoveries();
    }

    private static SandboxServer start(Sandbox sandbox) {
        try {
            return sandbox.start(
                    ServerSpec.of(ServerDistribution.MYSQL_9).with("plugin-load-add=group_replication.so"));
        } catch (SandboxException e) {
            Assumptions.abort("group_replication.so cannot be loaded: " + e.getMessage());
            throw e;
        }
    }

    private static void joinGroup(SandboxServer server, int port, String seeds, boolean shouldBootstrap) {
        server.execute(
                "SET GLOBAL group_replication_group_name = '" + GROUP_NAME + "'",
                "SET GLOBAL group_replication_local_address = '127.0.0.1:" + port + "'",
                "SET GLOBAL group_replication_group_seeds = '" + seeds + "'",
                "SET GLOBAL group_replication_ip_allowlist = '127.0.0.1'",
                "SET GLOBAL group_replication_recovery_get_public_key = ON",
                "SET GLOBAL group_replication_bootstrap_group = " + (shouldBootstrap ? "ON" : "OFF"),
                "CHANGE REPLICATION SOURCE TO SOURCE_USER = 'repl', SOURCE_PASSWORD = 'repl'"
                        + " FOR CHANNEL 'group_replication_recovery'",
                "START GROUP_REPLICATION",
                "SET GLOBAL group_replication_bootstrap_group = OFF");
    }
}
