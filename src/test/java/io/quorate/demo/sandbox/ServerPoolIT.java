package io.quorate.demo.sandbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag(Rotation.TAG)
class ServerPoolIT {

    @ParameterizedTest
    @EnumSource(names = {"MYSQL_8_4", "MARIADB_11_4"})
    void aTopologyOfAnotherShapeGetsTheServersWithoutTheChangesOfTheLastTest(ServerDistribution distribution)
            throws SQLException {
        ServerPool.Lease first =
                TestServers.lease(TestServers.topology(distribution).replicas(2));
        SandboxServer primary = first.servers().primary();
        SandboxServer replica = first.servers().server("replica1");
        ServerSnapshot primaryBefore = ServerSnapshot.of(primary);
        ServerSnapshot replicaBefore = ServerSnapshot.of(replica);
        primary.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.orders (id INT PRIMARY KEY)",
                "GRANT INSERT ON mysql.plugin TO quorate@'%'",
                "SET GLOBAL max_connections = 77");
        if (!distribution.isMariaDb()) {
            primary.execute("INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'");
        }
        first.servers().awaitCaughtUp(Duration.ofMinutes(1));
        replica.execute("SET GLOBAL read_only = 0");
        first.servers().server("replica2").kill();
        try (Connection forgotten = primary.connect();
                Statement statement = forgotten.createStatement()) {
            statement.execute("LOCK TABLES shop.orders WRITE");
            first.close();
        }

        try (ServerPool.Lease second =
                TestServers.lease(TestServers.topology(distribution).replicas(1))) {
            assertThat(second.servers().servers()).containsExactly(primary, replica);
            assertThat(ServerSnapshot.of(primary)).isEqualTo(primaryBefore);
            assertThat(ServerSnapshot.of(replica)).isEqualTo(replicaBefore);
            assertThat(second.servers().servers()).allSatisfy(server -> {
                assertThat(server.queryOne("SHOW DATABASES LIKE 'shop'")).isEmpty();
                assertThat(server.replication().position()).isEmpty();
            });
        }
    }

    @Test
    void reusedReplicasAreNamedInTheOrderOfTheirKeys() {
        for (int round = 0; round < 2; round++) {
            try (ServerPool.Lease lease = TestServers.lease(
                    TestServers.topology(ServerDistribution.MARIADB_11_4).replicas(3))) {
                assertThat(lease.servers().replicas().stream()
                                .map(SandboxServer::key)
                                .toList())
                        .isSorted();
            }
        }
    }
}
