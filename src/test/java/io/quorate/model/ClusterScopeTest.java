package io.quorate.model;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the view that one cluster has of a multi-source replica. The view lists that cluster's channel first, and omits
 * the GTIDs of other clusters.
 */
class ClusterScopeTest {

    private static final String SHOP_UUID = "00000000-0000-0000-0000-00000000000a";
    private static final String USERS_UUID = "00000000-0000-0000-0000-00000000000b";
    private static final String REPLICA_UUID = "00000000-0000-0000-0000-00000000000c";

    private static Instance server(Topology topology, String name) {
        return topology.member(key(name)).orElseThrow().instance().orElseThrow();
    }

    private static Instance viewInClusterOf(String primary, Topology topology, Instance multiSourceReplica) {
        return ClusterScope.of(List.of(key(primary)), List.of(server(topology, primary)))
                .view(multiSourceReplica);
    }

    private static Topology mariaDbTopology(String usersGtids, String replicaGtids) {
        return Topologies.parse("""
                * mariadb
                shop server-id=1 gtid=1-1-10
                + both server-id=3 also-from=users gtid=%s
                users server-id=2 gtid=%s
                """.formatted(replicaGtids, usersGtids));
    }

    @Test
    void aMySqlViewKeepsTheClustersTransactionsAndLocalWrites() {
        Topology topology = Topologies.parse("""
                shop uuid=%s
                + both uuid=%s also-from=users
                users uuid=%s
                """.formatted(SHOP_UUID, REPLICA_UUID, USERS_UUID));
        Instance probedReplica = server(topology, "both");
        GtidSet executed = GtidSet.parse(SHOP_UUID + ":1-5," + USERS_UUID + ":1-9," + REPLICA_UUID + ":1");
        Instance multiSourceReplica =
                probedReplica.withGtid(new GtidState("ON", Optional.of(executed), Optional.empty(), Optional.empty()));

        Instance view = viewInClusterOf("shop", topology, multiSourceReplica);

        assertThat(view.upstream()).contains(key("shop"));
        assertThat(view.gtid().executed()).contains(GtidSet.parse(SHOP_UUID + ":1-5," + REPLICA_UUID + ":1"));
    }

    @Test
    void aMariaDbViewKeepsOnlyTheClustersDomains() {
        Topology topology = mariaDbTopology("2-2-20", "1-1-10,2-2-25");

        Instance view = viewInClusterOf("users", topology, server(topology, "both"));

        assertThat(view.channels()).extracting(ReplicationChannel::name).containsExactly("second", "");
        assertThat(view.gtid().executed()).contains(GtidSet.parse("2-2-25"));
    }

    @Test
    void viewHasNoGtidPositionIfAnotherClusterWroteTheDomainsLastTransaction() {
        Topology topology = mariaDbTopology("1-2-20", "1-1-10,1-2-20");

        assertThat(viewInClusterOf("shop", topology, server(topology, "both"))
                        .gtid()
                        .executed())
                .isEmpty();
    }

    @Test
    void viewHasNoSourceAndKeepsAllGtidsIfNoChannelIsInTheCluster() {
        Instance multiSourceReplica = server(mariaDbTopology("2-2-20", "1-1-10,2-2-20"), "both");

        Instance view = ClusterScope.of(List.of(key("elsewhere")), List.of()).view(multiSourceReplica);

        assertThat(view.isReplica()).isFalse();
        assertThat(view.gtid()).isEqualTo(multiSourceReplica.gtid());
    }

    @Test
    void comparesOnlySharedDomainsOrTheWholeSetIfNoneIsShared() {
        GtidSet twoDomains = GtidSet.parse("1-1-10,2-2-20");

        assertThat(ClusterScope.restrictToCommonOrigins(twoDomains, GtidSet.parse("2-2-7")))
                .isEqualTo(GtidSet.parse("2-2-20"));
        assertThat(ClusterScope.restrictToCommonOrigins(twoDomains, GtidSet.parse("3-3-7")))
                .isEqualTo(twoDomains);
    }
}
