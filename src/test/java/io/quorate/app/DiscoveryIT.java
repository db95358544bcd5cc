package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.demo.sandbox.ChannelSpec;
import io.quorate.demo.sandbox.ReplicaSpec;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node discovers the whole topology from one replica, whatever its shape, and notices when the primary dies. */
class DiscoveryIT {

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    @Tag("smoke")
    void findsTheTopologyFromOneReplicaAndNoticesADeadPrimary(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.startThreeLevels(distribution)) {
            SandboxServer primary = fixture.primary();
            assertThat(fixture.member(primary).depth()).isZero();
            assertThat(fixture.member(fixture.server("replica1")).depth()).isEqualTo(1);
            assertThat(fixture.member(fixture.server("low")).depth()).isEqualTo(2);

            primary.kill();

            FailoverFixture.awaitThat("the node sees the primary fail")
                    .until(() -> fixture.member(primary).observation().failedAttempts() > 1);
            Member deadPrimary = fixture.member(primary);
            assertThat(deadPrimary.observation().failingSince()).isPresent();
            assertThat(deadPrimary.instance()).as("the last good probe is kept").isPresent();
        }
    }

    /** The test starts with two servers that replicate from each other, and then forms a ring of three. */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_0", "MARIADB_11_4"})
    void discoversCoPrimariesAndARingWithoutStartingARecovery(ServerDistribution distribution) {
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replicas(1).replica(ReplicaSpec.named("low").below("replica1")))) {
            SandboxServer firstServer = fixture.primary();
            SandboxServer secondServer = fixture.server("replica1");
            SandboxServer thirdServer = fixture.server("low");

            firstServer.replication().replicateFrom(secondServer, ChannelSpec.standard());
            FailoverFixture.awaitThat("the node sees two co-primaries in one cluster")
                    .until(() -> fixture.member(firstServer).isCoPrimary()
                            && fixture.member(secondServer).isCoPrimary()
                            && clusterNameOf(fixture, firstServer).equals(clusterNameOf(fixture, thirdServer)));

            firstServer.replication().replicateFrom(thirdServer, ChannelSpec.standard());
            FailoverFixture.awaitThat("the node sees the ring as one cluster")
                    .until(() -> fixture.member(firstServer)
                                    .observation()
                                    .upstream()
                                    .filter(thirdServer.key()::equals)
                                    .isPresent()
                            && clusterNameOf(fixture, firstServer).equals(clusterNameOf(fixture, secondServer))
                            && clusterNameOf(fixture, firstServer).equals(clusterNameOf(fixture, thirdServer)));
            fixture.awaitProbeRounds(2);
            assertThat(fixture.recoveries()).isEmpty();
        }
    }

    private static String clusterNameOf(FailoverFixture fixture, SandboxServer server) {
        return fixture.node()
                .readModel()
                .view()
                .clusterOf(server.key())
                .map(cluster -> cluster.topology().name())
                .orElse("");
    }

    @Test
    void skipsServersThatMatchTheIgnoreFilters() {
        try (SandboxTopology servers = TestServers.topology(ServerDistribution.MYSQL_8_0)
                        .replicas(2)
                        .replica(ReplicaSpec.named("low").below("replica2"))
                        .start();
                LocalNode node = LocalNode.withSeeds(
                        List.of(servers.server("replica1").key()),
                        Map.of(
                                "DiscoveryIgnoreReplicaHostnameFilters",
                                List.of(":" + servers.server("low").port() + "$")))) {
            Set<InstanceKey> expected =
                    servers.servers().stream().map(SandboxServer::key).collect(Collectors.toSet());
            expected.remove(servers.server("low").key());
            FailoverFixture.awaitThat("every server except the ignored replica is discovered")
                    .until(() -> reachableServers(node).equals(expected));

            InstanceKey ignoredServer = servers.server("replica2").key();
            node.restart(Map.of("DiscoveryIgnoreHostnameFilters", List.of(":" + ignoredServer.port() + "$")));
            expected.remove(ignoredServer);
            FailoverFixture.awaitThat("the newly ignored server is no longer probed")
                    .until(() -> reachableServers(node).equals(expected));
        }
    }

    /** The servers whose latest probe since the node's start succeeded. */
    private static Set<InstanceKey> reachableServers(LocalNode node) {
        return node.readModel().view().clusters().stream()
                .flatMap(cluster -> cluster.topology().members().stream())
                .filter(Member::isLastCheckValid)
                .map(Member::key)
                .collect(Collectors.toSet());
    }
}
