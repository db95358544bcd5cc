package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests fencing and the cluster alias on servers that return after a failover or are reconfigured manually. */
class FencingIT {

    private static FailoverFixture start(Map<String, ?> extraSettings) {
        Map<String, Object> settings = new HashMap<>(extraSettings);
        settings.put("DetectClusterAliasQuery", "SELECT 'shop'");
        settings.put("MasterFailoverLostInstancesDowntimeMinutes", 0);
        FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(2), settings);
        fixture.load().stop();
        return fixture;
    }

    @Test
    void theOldPrimaryStaysFencedUntilReleasedAndNeverRegainsTheAlias() {
        try (FailoverFixture fixture = start(Map.of("InstancePollSeconds", 1))) {
            SandboxServer originalPrimary = fixture.primary();
            SandboxServer replica1 = fixture.server("replica1");
            SandboxServer replica2 = fixture.server("replica2");
            awaitPrimary(fixture, originalPrimary);
            replica2.kill();
            awaitThat("replica2 is unreachable")
                    .until(() -> !fixture.member(replica2).isLastCheckValid());
            originalPrimary.kill();
            fixture.awaitHooksFinished(fixture.awaitRecovery());
            fixture.operator().acknowledgeAllRecoveries();
            fixture.operator().command("end-downtime/" + path(originalPrimary));
            fixture.operator().command("end-downtime/" + path(replica2));

            originalPrimary.start();
            replica2.start();
            fixture.awaitHealthy(originalPrimary, 1);
            awaitThat("the original primary is fenced").until(originalPrimary::reportsReadOnly);
            for (int round = 0; round < 3; round++) {
                assertPrimary(fixture, replica1);
                fixture.awaitProbeRounds(1);
            }

            originalPrimary.kill();
            fixture.awaitFailingFor(originalPrimary, Duration.ofSeconds(2));
            assertThat(fixture.recoveries())
                    .as("the fenced primary is not failed over to replica2")
                    .hasSize(1);
            fixture.node().restart();
            originalPrimary.start();
            awaitThat("the original primary is fenced after its restart").until(originalPrimary::reportsReadOnly);
            originalPrimary.execute("SET GLOBAL read_only = 0");
            awaitThat("the original primary is fenced again").until(originalPrimary::reportsReadOnly);
            assertThat(fixture.operator().read("v2/fences").findValuesAsText("instance"))
                    .containsExactly(originalPrimary.key().toString());

            fixture.operator().command("release-fence/" + path(originalPrimary));
            originalPrimary.execute("SET GLOBAL read_only = 0");
            fixture.awaitProbeRounds(7);
            assertThat(originalPrimary.reportsReadOnly()).isFalse();
            assertThat(fixture.operator().read("v2/fences").path("items")).isEmpty();
            assertPrimary(fixture, replica1);
        }
    }

    /**
     * The test restores the original topology by SQL and then kills the primary. Each constant says which of those
     * manual changes the node has seen before the primary is killed.
     */
    private enum ObservedChanges {
        EVERYTHING,
        ONLY_REPLICA1,
        ONLY_ORIGINAL_PRIMARY_AS_REPLICA,
        NOTHING
    }

    @Test
    void aTopologyRestoredBySqlFailsOverToThePreferredReplica() {
        try (FailoverFixture fixture = start(Map.of())) {
            SandboxServer originalPrimary = fixture.primary();
            SandboxServer replica1 = fixture.server("replica1");
            SandboxServer replica2 = fixture.server("replica2");
            awaitPrimary(fixture, originalPrimary);
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            originalPrimary.kill();
            fixture.awaitHooksFinished(fixture.awaitRecovery());
            fixture.setPromotionRule("replica1", PromotionRule.NEUTRAL);
            fixture.setPromotionRule("replica2", PromotionRule.PREFER);

            int round = 0;
            for (ObservedChanges observedChanges : ObservedChanges.values()) {
                round++;
                RecoveryRecord previousRecovery = fixture.awaitRecovery(round);
                originalPrimary.start();
                awaitThat("the recovery has fenced the original primary")
                        .until(() -> fixture.steps(previousRecovery).stream()
                                .anyMatch(step -> step.startsWith(originalPrimary.key() + ": disconnect")));
                fixture.operator().command("refresh/" + path(originalPrimary));
                awaitThat("the reconciler has finished its own fence").until(() -> isFenced(fixture, originalPrimary));
                if (observedChanges == ObservedChanges.ONLY_ORIGINAL_PRIMARY_AS_REPLICA) {
                    originalPrimary.replication().replicateFrom(replica2, ChannelSpec.standard());
                    fixture.operator().command("refresh/" + path(originalPrimary));
                    fixture.awaitHealthy(replica2, 2);
                    originalPrimary.replication().stop();
                    originalPrimary.replication().reset();
                }
                restoreTopology(originalPrimary, List.of(replica1, replica2));
                fixture.operator().acknowledgeAllRecoveries();
                if (observedChanges == ObservedChanges.ONLY_REPLICA1) {
                    fixture.operator().command("refresh/" + path(replica1));
                } else if (observedChanges == ObservedChanges.EVERYTHING) {
                    awaitPrimary(fixture, originalPrimary);
                    assertThat(fixture.writableServers()).containsExactly(originalPrimary);
                }
                originalPrimary.kill();

                RecoveryRecord recovery = fixture.awaitHooksFinished(fixture.awaitRecovery(round + 1));
                assertThat(recovery.successor())
                        .as("%s: %s", observedChanges, fixture.steps(recovery))
                        .contains(replica2.key());
                assertThat(recovery.kind()).isEqualTo(RecoveryKind.PRIMARY);
                awaitPrimary(fixture, replica2);
                assertThat(replica1.replication().source())
                        .as("%s: %s", observedChanges, fixture.steps(recovery))
                        .contains(replica2.key());
            }
        }
    }

    @Test
    void aWritableReplicaIsSetReadOnlyOnlyIfConfigured() throws IOException {
        try (FailoverFixture fixture = start(Map.of("InstancePollSeconds", 1))) {
            SandboxServer replica1 = fixture.server("replica1");
            replica1.execute("SET GLOBAL read_only = 0");
            fixture.awaitProbeRounds(4);
            assertThat(fixture.operator().diagnoses())
                    .filteredOn(diagnosis -> diagnosis.key().equals(replica1.key()))
                    .extracting(OperatorClient.Diagnosis::code)
                    .contains("WriteableReplica");
            assertThat(fixture.operator()
                            .read("v2/clusters/shop/readiness")
                            .findValues("warnings")
                            .toString())
                    .containsPattern("writable[-_]replica");
            assertThat(replica1.reportsReadOnly()).isFalse();

            fixture.node().editConfiguration(Map.of("RecoverWritableReplicas", true));
            fixture.node().reload();

            awaitThat("replica1 is read-only").until(replica1::reportsReadOnly);
            assertThat(fixture.writableServers()).containsExactly(fixture.primary());
        }
    }

    private static void restoreTopology(SandboxServer primary, List<SandboxServer> replicas) {
        for (SandboxServer replica : replicas) {
            replica.execute("SET GLOBAL read_only = 1");
            replica.replication().stop();
        }
        replicas.forEach(replica -> replica.replication().replicateFrom(primary, ChannelSpec.standard()));
        // Last, because a fenced server that has just started is set read-only unless its successor replicates from it.
        primary.execute("SET GLOBAL read_only = 0");
    }

    private static boolean isFenced(FailoverFixture fixture, SandboxServer server) {
        ReplicatedState state = fixture.node().readModel().view().state();
        return state.recoveries()
                .serverStatuses()
                .of(server.key())
                .filter(status -> status.state() == ServerStatus.State.FENCED)
                .isPresent();
    }

    private static void awaitPrimary(FailoverFixture fixture, SandboxServer primary) {
        awaitThat(primary + " is the primary of shop")
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(() -> assertPrimary(fixture, primary));
    }

    private static void assertPrimary(FailoverFixture fixture, SandboxServer primary) {
        FleetView view = fixture.node().readModel().view();
        String name = primary.key().toString();
        assertThat(fixture.operator().read("master/shop").at("/Key/Port").asInt())
                .as("master/shop")
                .isEqualTo(primary.port());
        assertThat(view.clusterByAlias("shop")).map(ClusterView::name).contains(name);
        assertThat(view.state().keyValues().get("mysql/master/shop")).contains(name);
    }

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.key().port();
    }
}
