package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.model.Acknowledgers;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A primary that stalls briefly stays the primary. Its replicas reconnect before their retry interval ends. */
class StallTest {

    private static final String[] REPLICAS = {"replica1", "replica2"};

    private static void assertPrimaryKeepsItsRoleAfterAStall(Simulation sim, SimCluster cluster) {
        cluster.awaitMoreRows(10);

        sim.faults().beginOutage("primary", Outage.HANG);
        cluster.awaitFailingFor("primary", Duration.ofSeconds(4));
        sim.faults().endOutage("primary");

        cluster.assertNothingWasDone();
        cluster.assertReplicateFrom("primary", REPLICAS);
        cluster.assertNothingWasDone();
    }

    @Test
    void anAsynchronousPrimaryKeepsItsRoleAfterAShortStall() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            sim.start();

            assertPrimaryKeepsItsRoleAfterAStall(sim, cluster);
        });
    }

    @Test
    void semiSyncCommitsContinueAfterAStallWithinTheConfirmationWindow() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            Stream.of(REPLICAS).map(sim::server).forEach(SimServer::enableSemiSyncReplica);
            sim.server("primary").enableSemiSyncSource(Duration.ofDays(1));
            sim.configure(RecoveryKeys.FAILURE_CONFIRMATION_SECONDS, 15);
            sim.start();

            assertPrimaryKeepsItsRoleAfterAStall(sim, cluster);
        });
    }

    /** A forced reconnect restarts the I/O thread twice, and the second restart can overtake an acknowledgement. */
    @ParameterizedTest
    @CsvSource({"MYSQL, true", "MARIADB, true", "MARIADB, false"})
    void aCommitWhoseAcknowledgementIsLostIsReleasedOnlyAfterAForcedReconnect(Flavor flavor, boolean hasStalled) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("primary", REPLICAS);
            SimServer replica = sim.server("replica1");
            replica.enableSemiSyncReplica();
            sim.server("primary").enableSemiSyncSource(Duration.ofDays(1));
            sim.configure(RecoveryKeys.FAILURE_CONFIRMATION_SECONDS, 3);
            sim.start();
            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            if (hasStalled) {
                sim.faults().beginOutage("primary", Outage.HANG);
                sim.faults()
                        .beforeStatement(statement -> true, () -> sim.faults().endOutage("primary"));
                sim.sleep(SimCluster.OBSERVATION_PERIOD);
            }

            Write write = sim.network().addClient("client").write(sim.server("primary"));
            while (!replica.hasReceived(write)) {
                sim.sleep(Duration.ofNanos(10_000));
            }
            replica.stopReplication(ReplicationThreads.IO);
            replica.startReplication(ReplicationThreads.IO);
            sim.sleep(Duration.ofMillis(400));

            assertThat(write.isAcknowledged()).isFalse();
            assertThat(sim.waitUntil(write::isAcknowledged, Duration.ofSeconds(20)))
                    .isEqualTo(hasStalled);
            assertThat(sim.recoveries()).isEmpty();
        });
    }

    private static SimCluster startLossless(Simulation sim, Flavor flavor, String... replicas) {
        SimCluster cluster = new SimCluster(sim, flavor, replicas);
        sim.configure(DurabilityKeys.DURABILITY, "lossless");
        sim.start();
        sim.sleep(SimCluster.OBSERVATION_PERIOD);
        assertThat(Acknowledgers.of(cluster.member("primary")).map(Acknowledgers::count))
                .contains(1);
        return cluster;
    }

    private static void assertCommitsResumeAfterAStall(Simulation sim, SimCluster cluster, Duration stall) {
        sim.faults().beginOutage("primary", Outage.HANG);
        cluster.awaitFailingFor("primary", stall);
        sim.faults().endOutage("primary");

        cluster.awaitMoreRows(20);
        cluster.assertNothingWasDone();
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLosslessPairOutlastsAShortStallBecauseItsSuccessorCouldNotCommit(Flavor flavor) {
        Simulation.run(sim ->
                assertCommitsResumeAfterAStall(sim, startLossless(sim, flavor, "replica1"), Duration.ofSeconds(4)));
    }

    @Test
    void aStoppedReplicaCannotAcknowledgeForTheSuccessor() {
        Simulation.run(sim -> {
            SimCluster cluster = startLossless(sim, Flavor.MYSQL, REPLICAS);
            cluster.stopReplication("replica2");
            sim.sleep(SimCluster.OBSERVATION_PERIOD);

            assertCommitsResumeAfterAStall(sim, cluster, Duration.ofSeconds(4));
        });
    }

    @Test
    void theStallSecondsOfAClustersPolicyApplyWithLosslessSemiSync() {
        Simulation.run(sim -> {
            SimCluster cluster = startLossless(sim, Flavor.MYSQL, REPLICAS);
            String id = sim.cluster("primary").id().orElseThrow();
            sim.commit(new ClusterChange.SetPolicy(id, false, new TreeMap<>(Map.of("stallSeconds", "30"))));

            assertCommitsResumeAfterAStall(sim, cluster, Duration.ofSeconds(20));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aDeadReplicaThatHasLeftTheRecordDoesNotBringBackTheWait(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = startLossless(sim, flavor, "replica1", "replica2", "replica3");
            sim.faults()
                    .kill(Acknowledgers.of(cluster.member("primary"))
                            .orElseThrow()
                            .servers()
                            .first()
                            .host());
            sim.sleep(SimCluster.OBSERVATION_PERIOD.multipliedBy(2));

            sim.faults().beginOutage("primary", Outage.HANG);
            cluster.awaitFailingFor("primary", Duration.ZERO);

            assertThat(sim.waitUntil(
                            () -> cluster.writableServers().stream().anyMatch(name -> !name.equals("primary")),
                            Duration.ofSeconds(5)))
                    .isTrue();
        });
    }

    @Test
    void aPrimaryThatDiesWhileItsReplicasWaitToRetryIsReplaced() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, REPLICAS);
            Stream.of(REPLICAS).forEach(name -> sim.server(name).setConnectRetry(Duration.ofMinutes(1)));
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 1);
            sim.start();
            cluster.stopLoad();
            cluster.beginDowntime("primary");
            sim.faults().kill("primary");
            sim.sleep(Duration.ofSeconds(2));
            sim.faults().restart("primary", /* isWritable= */ true, /* lostTransactions= */ 0);
            sim.sleep(Duration.ofSeconds(2));
            cluster.awaitHealthy("primary", 0);

            sim.faults().kill("primary");
            cluster.awaitFailingFor("primary", Duration.ZERO);
            cluster.endDowntime("primary");

            cluster.assertReplicasFollowSuccessor(cluster.awaitRecovery(), REPLICAS);
        });
    }

    /** MariaDB cannot stop an I/O thread that is connecting, so the next failover waits for the attempts that a rollback begins. */
    @Test
    void aRollbackLeavesNoMariaDbReplicaConnectingToAHungPrimaryForLong() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.addCluster("primary", REPLICAS);
            sim.hooks().fail(HookPoint.FENCING);
            sim.start();
            sim.faults().beginOutage("primary", Outage.HANG);
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.hooks().set(HookPoint.FENCING, Duration.ZERO, values -> true);

            assertThat(sim.waitUntil(
                            () -> Stream.of(REPLICAS).map(sim::server).anyMatch(SimServer::isWritable),
                            Duration.ofSeconds(35)))
                    .isTrue();
        });
    }

    /** Until then the replica cannot drop its source, and would follow the old primary after another restart. */
    @Test
    void aRestartedMariaDbReplicaIsPromotedOnlyOnceItsConnectionAttemptHasEnded() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.addCluster("db1", "db2");
            sim.start();
            sim.faults().kill("db2");
            sim.faults().beginOutage("db1", Outage.HANG);

            sim.faults().restart("db2", /* isWritable= */ false, 0);

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(45)))
                    .isFalse();
            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofMinutes(5)))
                    .isTrue();
        });
    }
}
