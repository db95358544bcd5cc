package io.quorate.app;

import static io.quorate.app.FailoverFixture.waiting;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.sandbox.ReplicationLink;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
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
    void theOldPrimaryStaysFencedAndWithoutTheAliasUntilReleased() {
        try (FailoverFixture fixture = start(Map.of("InstancePollSeconds", 1))) {
            SandboxServer a = fixture.primary();
            SandboxServer b = fixture.server("replica1");
            SandboxServer c = fixture.server("replica2");
            awaitPrimary(fixture, a);
            c.kill();
            waiting("replica2 is unreachable").until(() -> !fixture.member(c).isLastCheckValid());
            a.kill();
            fixture.awaitHooksFinished(fixture.awaitRecovery());
            fixture.operator().acknowledgeAllRecoveries();
            fixture.operator().command("end-downtime/" + path(a));
            fixture.operator().command("end-downtime/" + path(c));

            a.start();
            c.start();
            fixture.awaitHealthy(a, 1);
            waiting("the original primary is fenced").until(a::isSeenReadOnly);
            for (int round = 0; round < 3; round++) {
                assertPrimary(fixture, b);
                fixture.awaitProbeRounds(1);
            }

            a.kill();
            fixture.awaitFailingFor(a, Duration.ofSeconds(2));
            assertThat(fixture.recoveries()).as("the fenced primary is not failed over to replica2").hasSize(1);
            fixture.node().restart();
            a.start();
            waiting("the original primary is fenced after its restart").until(a::isSeenReadOnly);
            a.execute("SET GLOBAL read_only = 0");
            waiting("the original primary is fenced again").until(a::isSeenReadOnly);
            assertThat(fixture.operator().read("v2/fences").findValuesAsText("instance"))
                    .containsExactly(a.key().toString());

            fixture.operator().command("release-fence/" + path(a));
            a.execute("SET GLOBAL read_only = 0");
            fixture.awaitProbeRounds(7);
            assertThat(a.isSeenReadOnly()).isFalse();
            assertThat(fixture.operator().read("v2/fences").path("items")).isEmpty();
            assertPrimary(fixture, b);
        }
    }

    /** Which of the manual topology changes the node has seen when the reinstated original primary dies. */
    private enum ObservedChanges {
        EVERYTHING,
        ONLY_B,
        ONLY_A_AS_REPLICA,
        NOTHING
    }

    @Test
    void aTopologyRestoredBySqlFailsOverToThePreferredReplica() {
        try (FailoverFixture fixture = start(Map.of())) {
            SandboxServer a = fixture.primary();
            SandboxServer b = fixture.server("replica1");
            SandboxServer c = fixture.server("replica2");
            awaitPrimary(fixture, a);
            fixture.setPromotionRule("replica1", PromotionRule.PREFER);
            a.kill();
            fixture.awaitHooksFinished(fixture.awaitRecovery());
            fixture.setPromotionRule("replica1", PromotionRule.NEUTRAL);
            fixture.setPromotionRule("replica2", PromotionRule.PREFER);

            int round = 0;
            for (ObservedChanges observed : ObservedChanges.values()) {
                round++;
                RecoveryRecord previousRecovery = fixture.awaitRecovery(round);
                a.start();
                waiting("the recovery has fenced the original primary")
                        .until(() -> fixture.steps(previousRecovery).stream()
                                .anyMatch(step -> step.startsWith(a.key() + ": disconnect")));
                fixture.operator().command("refresh/" + path(a));
                if (observed == ObservedChanges.ONLY_A_AS_REPLICA) {
                    a.replication().follow(c, ReplicationLink.standard());
                    fixture.operator().command("refresh/" + path(a));
                    fixture.awaitHealthy(c, 2);
                    a.replication().stop();
                    a.replication().reset();
                }
                restoreTopology(a, List.of(b, c));
                fixture.operator().acknowledgeAllRecoveries();
                if (observed == ObservedChanges.ONLY_B) {
                    fixture.operator().command("refresh/" + path(b));
                } else if (observed == ObservedChanges.EVERYTHING) {
                    awaitPrimary(fixture, a);
                    assertThat(fixture.writableServers()).containsExactly(a);
                }
                a.kill();

                RecoveryRecord recovery = fixture.awaitHooksFinished(fixture.awaitRecovery(round + 1));
                assertThat(recovery.successor())
                        .as("%s: %s", observed, fixture.steps(recovery))
                        .contains(c.key());
                assertThat(recovery.kind()).isEqualTo(RecoveryKind.PRIMARY);
                awaitPrimary(fixture, c);
                assertThat(b.replication().source())
                        .as("%s: %s", observed, fixture.steps(recovery))
                        .contains(c.key());
            }
        }
    }

    @Test
    void aWritableReplicaIsSetReadOnlyOnlyIfConfigured() throws IOException {
        try (FailoverFixture fixture = start(Map.of("InstancePollSeconds", 1))) {
            SandboxServer b = fixture.server("replica1");
            b.execute("SET GLOBAL read_only = 0");
            fixture.awaitProbeRounds(4);
            assertThat(fixture.operator().diagnoses())
                    .filteredOn(diagnosis -> diagnosis.key().equals(b.key()))
                    .extracting(OperatorClient.Diagnosis::code)
                    .contains("WriteableReplica");
            assertThat(fixture.operator()
                            .read("v2/clusters/shop/readiness")
                            .findValues("warnings")
                            .toString())
                    .containsPattern("writable[-_]replica");
            assertThat(b.isSeenReadOnly()).isFalse();

            fixture.node().editConfiguration(Map.of("RecoverWritableReplicas", true));
            fixture.node().reload();

            waiting("replica1 is read-only").until(b::isSeenReadOnly);
            assertThat(fixture.writableServers()).containsExactly(fixture.primary());
        }
    }

    private static void restoreTopology(SandboxServer primary, List<SandboxServer> replicas) {
        for (SandboxServer replica : replicas) {
            replica.execute("SET GLOBAL read_only = 1");
            replica.replication().stop();
        }
        primary.execute("SET GLOBAL read_only = 0");
        replicas.forEach(replica -> replica.replication().follow(primary, ReplicationLink.standard()));
    }

    private static void awaitPrimary(FailoverFixture fixture, SandboxServer primary) {
        waiting(primary + " is the primary of shop")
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
