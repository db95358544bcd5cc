package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerLocation;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Promotion constraints. If no replica is eligible, no server is changed. */
class ConstraintTest {

    private static final String[] REPLICAS = {"replica1", "replica2", "replica3"};

    /** Assigns one location to the named servers, and another to all the rest. */
    private static void setLocations(
            Simulation sim, ServerLocation namedLocation, ServerLocation otherLocation, String... names) {
        sim.servers()
                .forEach(server ->
                        server.setLocation(List.of(names).contains(server.name()) ? namedLocation : otherLocation));
    }

    private static void assertFailsOverTo(Simulation sim, SimCluster cluster, String name) {
        sim.faults().kill("primary");
        RecoveryRecord recovery = cluster.awaitRecovery();
        assertThat(recovery.successor()).contains(sim.key(name));
        cluster.assertReplicasFollowSuccessor(recovery, REPLICAS);
    }

    @Test
    void anIgnoredHostIsNotPromoted() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("^replica1:", "3:3306$"));
            sim.start();

            assertFailsOverTo(sim, cluster, "replica2");
        });
    }

    /** replica1 is marked as preferred, because otherwise replica3 would win even without the constraint. */
    @Test
    void theOnlyReplicaInTheDataCenterOfThePrimaryIsPromoted() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            setLocations(
                    sim, new ServerLocation("east", "", ""), new ServerLocation("west", "", ""), "primary", "replica3");
            sim.configure(RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER, true);
            sim.start();
            sim.setPromotionRule("replica1", PromotionRule.PREFER);

            assertFailsOverTo(sim, cluster, "replica3");
        });
    }

    @Test
    void refusesAFailoverWhenAllReplicasAreInAnotherDataCenter() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            setLocations(sim, new ServerLocation("east", "", ""), new ServerLocation("west", "", ""), "primary");
            sim.configure(RecoveryKeys.PREVENT_CROSS_DATA_CENTER_MASTER_FAILOVER, true);
            sim.start();

            sim.faults().kill("primary");

            cluster.assertRefused(cluster.awaitRecovery(), "PreventCrossDataCenterMasterFailover");
        });
    }

    @Test
    void theOnlyReplicaInTheRegionOfThePrimaryIsPromoted() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            setLocations(
                    sim, new ServerLocation("", "east", ""), new ServerLocation("", "west", ""), "primary", "replica2");
            sim.configure(RecoveryKeys.PREVENT_CROSS_REGION_MASTER_FAILOVER, true);
            sim.start();

            assertFailsOverTo(sim, cluster, "replica2");
        });
    }

    @Test
    void refusesToPromoteAReplicaWithUnappliedRelayLogsIfConfigured() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1");
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE, true);
            sim.start();
            sim.faults().slowApplier("replica1", Duration.ofSeconds(2));
            cluster.awaitMoreRows(20);

            sim.faults().kill("primary");

            cluster.assertRefused(cluster.awaitRecovery(), "FailMasterPromotionIfSQLThreadNotUpToDate");
        });
    }

    @Test
    void aStoppedMariaDbApplierGetsItsChanceBeforeUnappliedRelayLogsAreRefused() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, Flavor.MARIADB, "replica1", "replica2");
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_IF_SQL_THREAD_NOT_UP_TO_DATE, true);
            sim.start();
            sim.server("replica1").stopReplication(ReplicationThreads.SQL);
            // Its SQL thread fails, and to protect its relay logs the failover is previewed before the freeze.
            sim.faults().writeErrantTransaction("replica2");
            cluster.awaitMoreRows(20);
            sim.sleep(Duration.ofSeconds(6));

            sim.faults().beginOutage("primary", Outage.ISOLATE);

            assertThat(sim.waitUntil(sim.server("replica1")::isWritable, Duration.ofMinutes(3)))
                    .isTrue();
        });
    }

    @Test
    void theNewPrimaryStaysReadOnlyWhenApplyPromotionIsOff() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            sim.configure(RecoveryKeys.APPLY_MYSQL_PROMOTION_AFTER_MASTER_FAILOVER, false);
            sim.configure(RecoveryKeys.MASTER_FAILOVER_DETACH_REPLICA_MASTER_HOST, true);
            sim.start();

            sim.faults().kill("primary");

            SimServer promoted = cluster.successorOf(cluster.awaitRecovery());
            assertThat(cluster.writableServers()).isEmpty();
            assertThat(promoted.isReplicating()).isFalse();
            assertThat(Stream.of(REPLICAS).map(sim::server).filter(replica -> replica != promoted))
                    .allSatisfy(replica -> assertThat(replica.source()).contains(promoted.key()));
        });
    }
}
