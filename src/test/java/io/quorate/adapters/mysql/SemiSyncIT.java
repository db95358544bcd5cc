package io.quorate.adapters.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.demo.sandbox.SandboxException;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.SemiSync;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Semi-synchronous replication with both the master/slave and the source/replica variable names. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SemiSyncIT {

    @SuppressWarnings("NullAway.Init") // set before the first test
    private MySqlFixture fixture;

    @BeforeAll
    void open() {
        fixture = new MySqlFixture();
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    @Test
    void readsAndTogglesSemiSyncWithSourceReplicaVariableNames() throws ServerException {
        fixture.assumeAvailable(ServerDistribution.MYSQL_9);
        try (SandboxTopology topology = fixture.sandbox()
                .topology(ServerDistribution.MYSQL_9)
                .replicas(1)
                .start()) {
            SandboxServer primary = topology.primary();
            SandboxServer replica = topology.server("replica1");
            try (ServerWriter gateway = MySqlFixture.operationsGateway(primary.key())) {
                assertThat(gateway.probe().semiSync()).isEqualTo(SemiSync.NONE);
                assertThatThrownBy(() -> gateway.setSemiSyncSource(true))
                        .isInstanceOfSatisfying(
                                ServerException.class,
                                e -> assertThat(e.errorNumber()).isEqualTo(1193));
                gateway.setSemiSyncSource(false);
                installPlugins(primary);
                replica.execute("SET GLOBAL super_read_only = 0");
                installPlugins(replica);
                assertSwitchesSemiSyncOnAndOff(gateway, replica);
            }
        }
    }

    @Test
    void readsAndTogglesSemiSyncWithMasterSlaveVariableNames() throws ServerException {
        ServerDistribution distribution = ServerDistribution.MARIADB_11_4;
        fixture.assumeAvailable(distribution);
        try (SandboxTopology topology =
                        fixture.sandbox().topology(distribution).replicas(1).start();
                ServerWriter gateway =
                        MySqlFixture.operationsGateway(topology.primary().key())) {
            assertSwitchesSemiSyncOnAndOff(gateway, topology.server("replica1"));
        }
    }

    /** MySQL keeps counting the dump thread of a replica's previous connection until that thread has ended. */
    @Test
    void aReplicaThatReconnectsIsOneClient() throws ServerException {
        fixture.assumeAvailable(ServerDistribution.MYSQL_8_4);
        try (SandboxTopology topology = fixture.sandbox()
                        .topology(ServerDistribution.MYSQL_8_4)
                        .replicas(2)
                        .start();
                ServerWriter primary =
                        MySqlFixture.operationsGateway(topology.primary().key())) {
            installPlugins(topology.primary());
            primary.setSemiSyncSource(true);
            SandboxServer replica = topology.server("replica1");
            for (SandboxServer server : List.of(replica, topology.server("replica2"))) {
                server.execute("SET GLOBAL super_read_only = 0");
                installPlugins(server);
                server.execute(
                        "SET GLOBAL rpl_semi_sync_replica_enabled = 1",
                        "STOP REPLICA IO_THREAD",
                        "START REPLICA IO_THREAD");
            }
            Awaitility.await().until(() -> reportedClients(topology.primary()) == 2);

            Awaitility.await().pollInSameThread().until(() -> {
                replica.execute("STOP REPLICA IO_THREAD", "START REPLICA IO_THREAD");
                int reportedBefore = reportedClients(topology.primary());
                int probed = primary.probe().semiSync().sourceClients();
                assertThat(probed).isBetween(1, 2);
                return probed == 2 && reportedBefore > 2 && reportedClients(topology.primary()) > 2;
            });
        }
    }

    private static int reportedClients(SandboxServer primary) {
        return Integer.parseInt(primary.queryColumn("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_source_clients'", "Value")
                .orElseThrow());
    }

    private static void assertSwitchesSemiSyncOnAndOff(ServerWriter primary, SandboxServer replicaServer)
            throws ServerException {
        try (ServerWriter replica = MySqlFixture.operationsGateway(replicaServer.key())) {
            assertThat(primary.readStatus().isSemiSyncSource()).isFalse();
            primary.setSemiSyncSource(true);
            assertThat(primary.readStatus().isSemiSyncSource()).isTrue();
            replica.setSemiSyncReplica(true);
            replica.stopReplication("", ReplicationThreads.IO);
            replica.startReplication("", ReplicationThreads.IO);
            Awaitility.await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                SemiSync primarySemiSync = primary.probe().semiSync();
                assertThat(primarySemiSync.isAvailable()).isTrue();
                assertThat(primarySemiSync.sourceEnabled()).isTrue();
                assertThat(primarySemiSync.sourceActive()).isTrue();
                assertThat(primarySemiSync.sourceClients()).isEqualTo(1);
            });
            SemiSync primarySemiSync = primary.probe().semiSync();
            assertThat(primarySemiSync.sourceTimeout()).isEqualTo(Duration.ofSeconds(10));
            assertThat(primarySemiSync.waitForReplicas()).isEqualTo(1);
            assertThat(primarySemiSync.replicaEnabled()).isFalse();
            assertThat(replica.probe().semiSync().replicaEnabled()).isTrue();
            assertThat(replica.probe().semiSync().replicaActive()).isTrue();
            primary.setSemiSyncSource(false);
            assertThat(primary.probe().semiSync().sourceEnabled()).isFalse();
            replica.setSemiSyncReplica(false);
            assertThat(replica.probe().semiSync().replicaEnabled()).isFalse();
        }
    }

    private static void installPlugins(SandboxServer server) {
        try {
            server.execute(
                    "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'",
                    "INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'");
        } catch (SandboxException e) {
            Assumptions.abort(server + " does not include the semi-sync plugins: " + e.getMessage());
        }
    }
}
