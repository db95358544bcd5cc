package io.quorate.app;

import static io.quorate.app.FailoverFixture.waiting;
import static io.quorate.app.TwoClusters.SHOP;
import static io.quorate.app.TwoClusters.USERS;
import static io.quorate.sandbox.SandboxTopology.PRIMARY;
import static io.quorate.sandbox.ServerDistribution.MARIADB_11_4;
import static io.quorate.sandbox.ServerDistribution.MYSQL_8_4;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.analysis.DiagnosisCode;
import io.quorate.app.TwoClusters.Channel;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.gtid.GtidSet;
import io.quorate.readmodel.ClusterView;
import io.quorate.sandbox.SandboxServer;
import io.quorate.sandbox.ServerDistribution;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A multi-source replica of two clusters, during failovers and takeovers in each of them. */
class MultiSourceIT {

    private static String path(SandboxServer server) {
        return server.key().host() + "/" + server.port();
    }

    @Test
    void eachFailoverMovesOnlyItsOwnChannel() {
        failOverBoth(MYSQL_8_4);
    }

    @Test
    @Tag("long")
    void eachFailoverMovesOnlyItsOwnChannelOnMariaDb() {
        failOverBoth(MARIADB_11_4);
    }

    private static void failOverBoth(ServerDistribution distribution) {
        try (TwoClusters fleet = new TwoClusters(distribution, PRIMARY)) {
            SandboxServer nextUsers = fleet.users.server("replica1");
            SandboxServer nextShop = fleet.shop.server("replica1");
            Channel shop = fleet.awaitFlow(SHOP, fleet.shop.primary(), fleet.shop.primary());
            fleet.awaitFlow(USERS, fleet.users.primary(), fleet.users.primary());
            fleet.awaitRows(USERS, nextUsers);
            waiting("the replica is found below the second primary")
                    .until(() -> fleet.view().member(nextUsers.key()).isPresent());
            fleet.node.operator().setPromotionRule(fleet.multiSource.key(), "prefer");

            fleet.users.primary().kill();

            RecoveryRecord.Result result = fleet.awaitRecoveryOf(fleet.users.primary());
            assertThat(result.successor()).contains(nextUsers.key());
            assertThat(result.lostReplicas()).isEmpty();
            assertThat(result.errors()).isEmpty();
            Channel users = fleet.awaitFlow(USERS, nextUsers, nextUsers);
            assertThat(fleet.channel(SHOP)).contains(shop);
            fleet.awaitHealthy(nextUsers, 2);
            fleet.awaitHealthy(fleet.shop.primary(), 3);

            fleet.shop.primary().kill();

            result = fleet.awaitRecoveryOf(fleet.shop.primary());
            assertThat(result.successor()).contains(nextShop.key());
            assertThat(result.lostReplicas()).isEmpty();
            fleet.awaitFlow(SHOP, nextShop, nextShop);
            assertThat(fleet.channel(USERS)).contains(users);
            assertThat(fleet.hasSchemaOf(SHOP, nextUsers)).isFalse();
            assertThat(fleet.hasSchemaOf(USERS, nextShop)).isFalse();
        }
    }

    @Test
    void plannedChangesAndADeadIntermediateSourceMoveOnlyTheirChannel() {
        rearrange(MARIADB_11_4);
    }

    @Test
    @Tag("long")
    void plannedChangesAndADeadIntermediateSourceMoveOnlyTheirChannelOnMySql() {
        rearrange(MYSQL_8_4);
    }

    private static void rearrange(ServerDistribution distribution) {
        try (TwoClusters fleet = new TwoClusters(distribution, PRIMARY)) {
            SandboxServer first = fleet.users.primary();
            SandboxServer second = fleet.users.server("replica1");
            Operator operator = fleet.node.operator();
            Channel shop = fleet.awaitFlow(SHOP, fleet.shop.primary(), fleet.shop.primary());
            fleet.awaitFlow(USERS, first, first);
            assertInBothClustersAndCountedOnce(fleet);
            operator.setPromotionRule(fleet.multiSource.key(), "prefer");

            operator.command("graceful-master-takeover-auto/" + path(first));
            fleet.awaitFlow(USERS, second, second);
            fleet.awaitHealthy(second, 3);

            operator.command("relocate/" + path(fleet.multiSource) + "/" + path(first));
            fleet.awaitFlow(USERS, second, first);
            fleet.awaitHealthy(second, 3);

            first.kill();
            fleet.awaitFlow(USERS, second, second);
            assertThat(fleet.channel(SHOP)).contains(shop);
        }
    }

    private static void assertInBothClustersAndCountedOnce(TwoClusters fleet) {
        Operator operator = fleet.node.operator();
        for (SandboxServer primary : List.of(fleet.shop.primary(), fleet.users.primary())) {
            ClusterView cluster = fleet.awaitHealthy(primary, 3);
            assertThat(cluster.diagnoses()).allMatch(diagnosis -> diagnosis.code() == DiagnosisCode.NO_PROBLEM);
            assertThat(operator.read("cluster/" + primary.key()))
                    .filteredOn(server -> server.at("/Key/Port").asInt() == fleet.multiSource.port())
                    .extracting(server -> server.at("/MasterKey/Port").asInt())
                    .containsExactly(primary.port());
        }
        assertThat(operator.read("all-instances")).hasSize(5);
        assertThat(operator.read("v2/instances").path("items")).hasSize(5);
        JsonNode server = operator.read("instance/" + path(fleet.multiSource));
        assertThat(server.path("ClusterName").asText())
                .isEqualTo(fleet.shop.primary().key().toString());
        GtidSet all = ServerInspector.of(fleet.multiSource).executed();
        waiting("the GTIDs of both clusters are shown")
                .until(() -> GtidSet.parse(operator.read("instance/" + path(fleet.multiSource))
                                .path("ExecutedGtidSet")
                                .asText())
                        .contains(all));
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aReplicaThatHangsDuringTheFailoverIsRepointedLater(ServerDistribution distribution) {
        try (TwoClusters fleet = new TwoClusters(distribution, PRIMARY)) {
            SandboxServer next = fleet.users.server("replica1");
            Channel shop = fleet.awaitFlow(SHOP, fleet.shop.primary(), fleet.shop.primary());
            fleet.awaitHealthy(fleet.users.primary(), 3);
            fleet.multiSource.pause();
            fleet.users.primary().kill();
            assertThat(fleet.awaitRecoveryOf(fleet.users.primary()).successor()).contains(next.key());

            fleet.multiSource.resume();

            fleet.awaitFlow(USERS, next, next);
            assertThat(fleet.channel(SHOP)).contains(shop);
        }
    }

    /**
     * The multi-source replica is the hung server's only replica, so its channel must be reconnected to confirm the
     * failure.
     */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aHungSourceIsConfirmedByReconnectingOnlyItsChannel(ServerDistribution distribution) {
        try (TwoClusters fleet = new TwoClusters(distribution, "replica1")) {
            Channel shop = fleet.awaitFlow(SHOP, fleet.shop.primary(), fleet.shop.primary());
            fleet.awaitHealthy(fleet.users.primary(), 3);

            fleet.users.server("replica1").pause();

            fleet.awaitFlow(USERS, fleet.users.primary(), fleet.users.primary());
            assertThat(fleet.channel(SHOP)).contains(shop);
        }
    }

    @Test
    void aNamedReplicaIsPromotedAndKeepsItsOtherChannel() {
        promote(MARIADB_11_4, "force-master-takeover");
    }

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    @Tag("long")
    void aNamedReplicaTakesOverAndKeepsItsOtherChannel(ServerDistribution distribution) {
        promote(distribution, "graceful-master-takeover-auto");
    }

    private static void promote(ServerDistribution distribution, String command) {
        try (TwoClusters fleet = new TwoClusters(distribution, PRIMARY)) {
            SandboxServer replica = fleet.users.server("replica1");
            Channel shop = fleet.awaitFlow(SHOP, fleet.shop.primary(), fleet.shop.primary());
            var shopId = fleet.awaitHealthy(fleet.shop.primary(), 3).id();
            var usersId = fleet.awaitHealthy(fleet.users.primary(), 3).id();
            waiting("both clusters have recorded the replica")
                    .until(() -> fleet.view().state().clusters().byName().values().stream()
                            .allMatch(entry -> entry.members().size() == 3));

            fleet.node.operator().command(command + "/" + path(fleet.users.primary()) + "/" + path(fleet.multiSource));

            fleet.write(USERS, fleet.multiSource);
            fleet.awaitRows(USERS, replica);
            assertThat(fleet.channel(USERS)).isEmpty();
            assertThat(fleet.awaitFlow(SHOP, fleet.shop.primary(), fleet.shop.primary()))
                    .isEqualTo(shop);
            waiting("the multi-source replica is the primary of one cluster and a replica in the other")
                    .untilAsserted(() -> {
                        assertThat(fleet.view().clusterOf(replica.key()).flatMap(ClusterView::id))
                                .isEqualTo(usersId);
                        assertThat(fleet.view()
                                        .clusterOf(fleet.multiSource.key())
                                        .map(ClusterView::name))
                                .contains(fleet.multiSource.key().toString());
                        ClusterView other =
                                fleet.view().clusterById(shopId.orElseThrow()).orElseThrow();
                        assertThat(other.topology().members()).hasSize(3);
                        assertThat(other.member(fleet.multiSource.key())).isPresent();
                    });
        }
    }
}
