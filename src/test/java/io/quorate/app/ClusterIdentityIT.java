package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A cluster keeps its ID and alias when its primary changes, by failover or manually. */
class ClusterIdentityIT {

    private static final String PRIMARY_KV_KEY = "mysql/master/shop";

    @Test
    void idAliasAndPublishedPrimaryFollowAFailoverAndAManualSwitchover() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3))) {
            awaitAllMembersRecorded(fixture);
            String id = fixture.view().flatMap(ClusterView::id).orElseThrow();
            fixture.operator().command("set-cluster-alias/" + fixture.primary().key() + "?alias=shop");

            fixture.primary().kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            SandboxServer secondPrimary = fixture.assertThatRecovery(recovery)
                    .replicatesToAllReplicas()
                    .promotedServer();
            awaitPrimary(fixture, id, secondPrimary);

            List<SandboxServer> otherReplicas = fixture.servers().replicas().stream()
                    .filter(server -> !server.equals(secondPrimary))
                    .toList();
            SandboxServer thirdPrimary = otherReplicas.get(0);
            // A switchover by another tool, without informing the node.
            secondPrimary.execute("SET GLOBAL super_read_only = 1");
            thirdPrimary.replication().stop();
            thirdPrimary.replication().reset();
            thirdPrimary.execute("SET GLOBAL super_read_only = 0", "SET GLOBAL read_only = 0");
            otherReplicas.get(1).replication().stop();
            otherReplicas.get(1).replication().replicateFrom(thirdPrimary, ChannelSpec.standard());
            secondPrimary.replication().replicateFrom(thirdPrimary, ChannelSpec.standard());
            awaitPrimary(fixture, id, thirdPrimary);
            assertThat(fixture.recoveries()).hasSize(1);
        }
    }

    /** The detached replica forms a second cluster that also reports "shop", the only alias with recovery enabled. */
    @Test
    void aDetachedWritableReplicaDoesNotTakeTheAliasDuringAFailover() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(3),
                Map.of(
                        "DetectClusterAliasQuery",
                        "SELECT 'shop'",
                        "RecoverMasterClusterFilters",
                        List.of("alias=shop")))) {
            fixture.awaitView(
                    "the cluster has an ID and the alias shop",
                    cluster -> cluster.id().isPresent() && cluster.alias().equals("shop"));
            awaitAllMembersRecorded(fixture);
            SandboxServer detachedReplica = fixture.server("replica3");
            detachedReplica.replication().stop();
            detachedReplica.replication().reset();
            detachedReplica.execute("SET GLOBAL super_read_only = 0", "SET GLOBAL read_only = 0");
            FailoverFixture.awaitThat("the detached replica forms its own cluster")
                    .until(() -> fixture.node()
                            .readModel()
                            .view()
                            .clusterOf(detachedReplica.key())
                            .filter(cluster ->
                                    cluster.name().equals(detachedReplica.key().toString()))
                            .isPresent());

            fixture.primary().kill();
            RecoveryRecord recovery = fixture.awaitRecovery();
            assertThat(recovery.result().orElseThrow().isSuccessful())
                    .as("%s", fixture.steps(recovery))
                    .isTrue();
            FailoverFixture.awaitThat("the new primary's cluster is called shop")
                    .until(() -> fixture.node()
                            .readModel()
                            .view()
                            .clusterOf(recovery.successor().orElseThrow())
                            .filter(cluster -> cluster.alias().equals("shop"))
                            .isPresent());
            assertThat(recovery.successor()).isNotEqualTo(Optional.of(detachedReplica.key()));
        }
    }

    /** A cluster can get its ID before discovery ends. Its remaining members are then recorded up to 2 s later. */
    private static void awaitAllMembersRecorded(FailoverFixture fixture) {
        fixture.awaitView(
                "all servers are recorded",
                cluster -> cluster.id().isPresent()
                        && fixture.node()
                                .readModel()
                                .state()
                                .clusters()
                                .findByName(cluster.name())
                                .filter(entry -> entry.members().size() == cluster.size())
                                .isPresent());
    }

    private static void awaitPrimary(FailoverFixture fixture, String id, SandboxServer primary) {
        String name = primary.key().toString();
        FailoverFixture.awaitThat(id + " has the primary " + name).untilAsserted(() -> {
            Optional<ClusterView> cluster = fixture.node().readModel().view().clusterById(id);
            assertThat(cluster).map(ClusterView::name).contains(name);
            assertThat(cluster).map(ClusterView::alias).contains("shop");
            assertThat(fixture.node().readModel().state().keyValues().get(PRIMARY_KV_KEY))
                    .contains(name);
        });
    }
}
