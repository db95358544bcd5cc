package io.quorate.app;

import static io.quorate.app.FailoverFixture.awaitThat;
import static io.quorate.app.MultiSourceFixture.SHOP_CHANNEL;
import static io.quorate.app.MultiSourceFixture.USERS_CHANNEL;
import static io.quorate.demo.sandbox.SandboxTopology.PRIMARY;
import static io.quorate.demo.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.demo.sandbox.ServerDistribution.MYSQL_8_4;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.MultiSourceFixture.Channel;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A multi-source replica of two clusters, during failovers and takeovers in each of them. */
class MultiSourceIT {

    private static String hostPortPath(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    @Test
    void eachFailoverMovesOnlyItsOwnChannel() {
        assertEachFailoverMovesOnlyItsChannel(MYSQL_8_4);
    }

    @Test
    @Tag("long")
    void eachFailoverMovesOnlyItsOwnChannelOnMariaDb() {
        assertEachFailoverMovesOnlyItsChannel(MARIADB_11_4);
    }

    private static void assertEachFailoverMovesOnlyItsChannel(ServerDistribution distribution) {
        try (MultiSourceFixture fixture = new MultiSourceFixture(distribution, PRIMARY)) {
            SandboxServer usersSuccessor = fixture.users.server("replica1");
            SandboxServer shopSuccessor = fixture.shop.server("replica1");
            Channel shopChannel =
                    fixture.awaitReplicationOver(SHOP_CHANNEL, fixture.shop.primary(), fixture.shop.primary());
            fixture.awaitReplicationOver(USERS_CHANNEL, fixture.users.primary(), fixture.users.primary());
            fixture.awaitRows(USERS_CHANNEL, usersSuccessor);
            awaitThat("the node has discovered the replica of the users primary")
                    .until(() -> fixture.view().member(usersSuccessor.key()).isPresent());
            fixture.node.operator().setPromotionRule(fixture.multiSourceReplica.key(), "prefer");

            fixture.users.primary().kill();

            RecoveryRecord.Result result = fixture.awaitRecoveryOf(fixture.users.primary());
            assertThat(result.successor()).contains(usersSuccessor.key());
            assertThat(result.lostReplicas()).isEmpty();
            assertThat(result.errors()).isEmpty();
            Channel usersChannel = fixture.awaitReplicationOver(USERS_CHANNEL, usersSuccessor, usersSuccessor);
            assertThat(fixture.channel(SHOP_CHANNEL)).contains(shopChannel);
            fixture.awaitHealthy(usersSuccessor, 2);
            fixture.awaitHealthy(fixture.shop.primary(), 3);

            fixture.shop.primary().kill();

            result = fixture.awaitRecoveryOf(fixture.shop.primary());
            assertThat(result.successor()).contains(shopSuccessor.key());
            assertThat(result.lostReplicas()).isEmpty();
            fixture.awaitReplicationOver(SHOP_CHANNEL, shopSuccessor, shopSuccessor);
            assertThat(fixture.channel(USERS_CHANNEL)).contains(usersChannel);
            assertThat(fixture.hasSchemaOf(SHOP_CHANNEL, usersSuccessor)).isFalse();
            assertThat(fixture.hasSchemaOf(USERS_CHANNEL, shopSuccessor)).isFalse();
        }
    }

    @Test
    void takeoverRelocationAndIntermediateRecoveryRepointOnlyTheAffectedChannel() {
        assertTopologyChangesMoveOnlyTheirChannel(MARIADB_11_4);
    }

    @Test
    @Tag("long")
    void takeoverRelocationAndIntermediateRecoveryRepointOnlyTheAffectedChannelOnMySql() {
        assertTopologyChangesMoveOnlyTheirChannel(MYSQL_8_4);
    }

    private static void assertTopologyChangesMoveOnlyTheirChannel(ServerDistribution distribution) {
        try (MultiSourceFixture fixture = new MultiSourceFixture(distribution, PRIMARY)) {
            SandboxServer originalUsersPrimary = fixture.users.primary();
            SandboxServer newUsersPrimary = fixture.users.server("replica1");
            OperatorClient operatorClient = fixture.node.operator();
            Channel shopChannel =
                    fixture.awaitReplicationOver(SHOP_CHANNEL, fixture.shop.primary(), fixture.shop.primary());
            fixture.awaitReplicationOver(USERS_CHANNEL, originalUsersPrimary, originalUsersPrimary);
            assertInBothClustersAndCountedOnce(fixture);
            operatorClient.setPromotionRule(fixture.multiSourceReplica.key(), "prefer");

            operatorClient.command("graceful-master-takeover-auto/" + hostPortPath(originalUsersPrimary));
            fixture.awaitReplicationOver(USERS_CHANNEL, newUsersPrimary, newUsersPrimary);
            fixture.awaitHealthy(newUsersPrimary, 3);

            operatorClient.command(
                    "relocate/" + hostPortPath(fixture.multiSourceReplica) + "/" + hostPortPath(originalUsersPrimary));
            fixture.awaitReplicationOver(USERS_CHANNEL, newUsersPrimary, originalUsersPrimary);
            fixture.awaitHealthy(newUsersPrimary, 3);

            originalUsersPrimary.kill();
            fixture.awaitReplicationOver(USERS_CHANNEL, newUsersPrimary, newUsersPrimary);
            assertThat(fixture.channel(SHOP_CHANNEL)).contains(shopChannel);
        }
    }

    private static void assertInBothClustersAndCountedOnce(MultiSourceFixture fixture) {
        OperatorClient operatorClient = fixture.node.operator();
        for (SandboxServer primary : List.of(fixture.shop.primary(), fixture.users.primary())) {
            ClusterView cluster = fixture.awaitHealthy(primary, 3);
            assertThat(cluster.diagnoses()).allMatch(diagnosis -> diagnosis.code() == DiagnosisCode.NO_PROBLEM);
            assertThat(operatorClient.read("cluster/" + primary.key()))
                    .filteredOn(server -> server.at("/Key/Port").asInt() == fixture.multiSourceReplica.port())
                    .extracting(server -> server.at("/MasterKey/Port").asInt())
                    .containsExactly(primary.port());
        }
        assertThat(operatorClient.read("all-instances")).hasSize(5);
        assertThat(operatorClient.read("v2/instances").path("items")).hasSize(5);
        JsonNode server = operatorClient.read("instance/" + hostPortPath(fixture.multiSourceReplica));
        assertThat(server.path("ClusterName").asText())
                .isEqualTo(fixture.shop.primary().key().toString());
        GtidSet executedGtids = ServerInspector.of(fixture.multiSourceReplica).executedGtids();
        awaitThat("the GTIDs of both clusters are shown")
                .until(() -> GtidSet.parse(operatorClient
                                .read("instance/" + hostPortPath(fixture.multiSourceReplica))
                                .path("ExecutedGtidSet")
                                .asText())
                        .contains(executedGtids));
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aReplicaThatHangsDuringTheFailoverIsRepointedLater(ServerDistribution distribution) {
        try (MultiSourceFixture fixture = new MultiSourceFixture(distribution, PRIMARY)) {
            SandboxServer successor = fixture.users.server("replica1");
            Channel shopChannel =
                    fixture.awaitReplicationOver(SHOP_CHANNEL, fixture.shop.primary(), fixture.shop.primary());
            fixture.awaitHealthy(fixture.users.primary(), 3);
            fixture.multiSourceReplica.pause();
            fixture.users.primary().kill();
            assertThat(fixture.awaitRecoveryOf(fixture.users.primary()).successor())
                    .contains(successor.key());

            fixture.multiSourceReplica.resume();

            fixture.awaitReplicationOver(USERS_CHANNEL, successor, successor);
            assertThat(fixture.channel(SHOP_CHANNEL)).contains(shopChannel);
        }
    }

    /**
     * The multi-source replica is the hung server's only replica. To confirm the failure, the node must reconnect the
     * channel that reads from the hung server.
     */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void confirmsTheFailureOfAHungSourceByReconnectingOnlyItsChannel(ServerDistribution distribution) {
        try (MultiSourceFixture fixture = new MultiSourceFixture(distribution, "replica1")) {
            Channel shopChannel =
                    fixture.awaitReplicationOver(SHOP_CHANNEL, fixture.shop.primary(), fixture.shop.primary());
            fixture.awaitHealthy(fixture.users.primary(), 3);

            fixture.users.server("replica1").pause();

            fixture.awaitReplicationOver(USERS_CHANNEL, fixture.users.primary(), fixture.users.primary());
            assertThat(fixture.channel(SHOP_CHANNEL)).contains(shopChannel);
        }
    }

    @Test
    void aForcedTakeoverByTheMultiSourceReplicaKeepsItsOtherChannel() {
        assertPromotionKeepsTheOtherChannel(MARIADB_11_4, "force-master-takeover");
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aGracefulTakeoverByTheMultiSourceReplicaKeepsItsOtherChannel(ServerDistribution distribution) {
        assertPromotionKeepsTheOtherChannel(distribution, "graceful-master-takeover-auto");
    }

    private static void assertPromotionKeepsTheOtherChannel(ServerDistribution distribution, String command) {
        try (MultiSourceFixture fixture = new MultiSourceFixture(distribution, PRIMARY)) {
            SandboxServer replica = fixture.users.server("replica1");
            Channel shopChannel =
                    fixture.awaitReplicationOver(SHOP_CHANNEL, fixture.shop.primary(), fixture.shop.primary());
            var shopId = fixture.awaitHealthy(fixture.shop.primary(), 3).id();
            var usersId = fixture.awaitHealthy(fixture.users.primary(), 3).id();
            awaitThat("the multi-source replica is recorded as a member of both clusters")
                    .until(() -> fixture.view().state().clusters().byName().values().stream()
                            .allMatch(entry -> entry.members().size() == 3));

            fixture.node
                    .operator()
                    .command(command + "/" + hostPortPath(fixture.users.primary()) + "/"
                            + hostPortPath(fixture.multiSourceReplica));

            fixture.write(USERS_CHANNEL, fixture.multiSourceReplica);
            fixture.awaitRows(USERS_CHANNEL, replica);
            assertThat(fixture.channel(USERS_CHANNEL)).isEmpty();
            assertThat(fixture.awaitReplicationOver(SHOP_CHANNEL, fixture.shop.primary(), fixture.shop.primary()))
                    .isEqualTo(shopChannel);
            awaitThat("the multi-source replica is the primary of one cluster and a replica in the other")
                    .untilAsserted(() -> {
                        assertThat(fixture.view().clusterOf(replica.key()).flatMap(ClusterView::id))
                                .isEqualTo(usersId);
                        assertThat(fixture.view()
                                        .clusterOf(fixture.multiSourceReplica.key())
                                        .map(ClusterView::name))
                                .contains(fixture.multiSourceReplica.key().toString());
                        ClusterView shopCluster =
                                fixture.view().clusterById(shopId.orElseThrow()).orElseThrow();
                        assertThat(shopCluster.topology().members()).hasSize(3);
                        assertThat(shopCluster.member(fixture.multiSourceReplica.key()))
                                .isPresent();
                    });
        }
    }
}
