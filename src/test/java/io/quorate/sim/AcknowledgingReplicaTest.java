package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerLocation;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A semi-sync replica acknowledges when it should not, or does not when it should. */
class AcknowledgingReplicaTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aForcedFailoverSucceedsOnlyIfItStopsThePrimaryOrItsAcknowledgingReplicas(int failedStops) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            List.of("db2", "db3", "db4").forEach(host -> sim.server(host).enableSemiSyncReplica());
            sim.start();
            for (int i = 0; i < failedStops; i++) {
                sim.faults()
                        .onStatement(
                                statement -> statement.server() == sim.server("db3")
                                        && statement.kind() == Statement.Kind.STOP_REPLICATION,
                                StatementOutcome.FAIL);
            }
            List<Write> lateWrites = new ArrayList<>();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> lateWrites.add(
                                    sim.network().addClient("tester").write(sim.server("db1"))));
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);

            var _ = sim.forceFailover("db1", Optional.of("db2"));
            RecoveryRecord failover = sim.awaitRecovery();

            assertThat(failover.successor()).contains(sim.key("db2"));
            assertThat(lateWrites.get(0).isAcknowledged()).isEqualTo(failedStops > 1);
            assertThat(failover.result().orElseThrow().isSuccessful()).isEqualTo(failedStops == 1);
        });
    }

    /** The replica has received the commits without semi-sync, so it never acknowledges them. */
    @ParameterizedTest
    @CsvSource({"MYSQL, 1", "MYSQL, 2", "MARIADB, 1", "MARIADB, 2"})
    void commitsAreReleasedOnceAnOperatorHasEnabledSemiSyncOnAReplica(Flavor flavor, int commitCount) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db3").enableSemiSyncReplica();
            sim.configure(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER, true);
            sim.start();
            sim.faults().stopReplica("db3");
            sim.sleep(Duration.ofSeconds(1));
            List<Write> writes = new ArrayList<>();
            for (int i = 0; i < commitCount; i++) {
                writes.add(sim.network().addClient("client" + i).write(sim.server("db1")));
            }
            sim.sleep(Duration.ofSeconds(40));
            assertThat(writes).noneMatch(Write::isAcknowledged);

            sim.server("db2").enableSemiSyncReplica();

            sim.await("the commits", () -> writes.stream().allMatch(Write::isAcknowledged));
            assertThat(writes).allMatch(sim.server("db2")::hasReceived);
            assertThat(sim.server("db1").isSemiSyncActive()).isTrue();
        });
    }

    /** An older probe shows more semi-sync clients than the record lists, which would make the next leader refuse. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void theNextLeaderFailsOverSoonAfterAReplicaHasStoppedAcknowledging(long seed) {
        Simulation.run(seed, sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            List.of("db2", "db3", "db4").forEach(host -> sim.server(host).enableSemiSyncReplica());
            RecommendedConfiguration.applyTo(sim);
            sim.start();
            sim.sleep(Duration.ofSeconds(20));
            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers()).hasSize(2);
            sim.server("db4").enableSemiSyncReplica();
            sim.await(
                    "a third acknowledging replica",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).servers().size() == 3);
            sim.await(
                    "its removal",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).servers().size() == 2);
            sim.sleep(Duration.ofMillis(200));

            sim.faults().crashLeader(Duration.ofSeconds(5));
            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isPresent();
        });
    }

    /** No successor could get a commit that only this replica had acknowledged. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaWhoseApplierHasFailedCannotPreventAFailover(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3", "db4");
            RecommendedConfiguration.applyTo(sim);
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.sleep(Duration.ofSeconds(20));
            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers()).contains(sim.key("db2"));
            sim.server("db2").setLockWaitTimeouts(Integer.MAX_VALUE);
            sim.sleep(Duration.ofMinutes(2));
            assertThat(sim.server("db2").isApplierBroken()).isTrue();

            List.of("db3", "db4").forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(600)));
            sim.sleep(Duration.ofMillis(400));
            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isPresent();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaStillCountsAsAcknowledgingUntilItReconnects(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            List.of("db2", "db3", "db4").forEach(host -> sim.server(host).enableSemiSyncReplica());
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.server("db2").setLockWaitTimeouts(Integer.MAX_VALUE);
            sim.server("db2").disableSemiSyncReplicaWithoutReconnect();
            sim.sleep(Duration.ofMinutes(2));
            assertThat(sim.readiness("db1").state()).isEqualTo(Readiness.State.NOT_READY);

            List.of("db3", "db4").forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(600)));
            sim.sleep(Duration.ofMillis(400));
            sim.faults().kill("db1");

            RecoveryRecord.Result result = sim.awaitRecovery().result().orElseThrow();
            assertThat(result.isSuccessful()).isFalse();
            // MariaDB no longer shows the semi-sync status once it tries to reconnect.
            assertThat(result.successor().isPresent()).isEqualTo(flavor == Flavor.MARIADB);
        });
    }

    /** MariaDB discards the relay logs when a thread starts while both are stopped. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailoverIsRefusedOnlyIfAStoppedReplicaLosesTheOnlyCopyWithItsRelayLogs(boolean stopsDuringFailover) {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.start();
            sim.sleep(Duration.ofSeconds(21));
            sim.faults().stopReplica("db2", ReplicationThreads.SQL);
            sim.faults().delayReceiver("db3", Duration.ofMillis(600));
            Write write = sim.network().addClient("tester").write(sim.server("db1"));
            sim.await("the commit", write::isAcknowledged);
            if (stopsDuringFailover) {
                sim.faults()
                        .beforeStatement(
                                statement -> statement.text().equals("START REPLICA SQL_THREAD"),
                                () -> sim.faults().stopReplica("db2", ReplicationThreads.IO));
            } else {
                sim.server("db2").setRetryLimit(1);
            }

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMinutes(2));

            assertThat(sim.recoveries())
                    .isNotEmpty()
                    .allMatch(recovery -> recovery.successor().isEmpty() == stopsDuringFailover);
            assertThat(sim.server("db2").hasRowOf(write)).isEqualTo(!stopsDuringFailover);
        });
    }

    @Test
    void theNextLeaderFinishesTheReconnectOfAReplicaWhoseApplierHasFailed() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            RecommendedConfiguration.applyTo(sim);
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.sleep(Duration.ofSeconds(20));
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server() == sim.server("db2")
                                    && statement.kind() == Statement.Kind.SET_NET_TIMEOUT,
                            () -> sim.faults().crashLeader(Duration.ofSeconds(5)));
            sim.server("db2").setLockWaitTimeouts(Integer.MAX_VALUE);
            sim.sleep(Duration.ofSeconds(20));
            assertThat(sim.faults().nodeFaultCount(0)).isOne();

            sim.server("db2").setLockWaitTimeouts(0);

            sim.await("the repair", sim.server("db2")::isReplicating);
        });
    }

    @Test
    void aStalledPrimaryGetsItsTimeRightAfterThePolicyHasDisabledSemiSync() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            RecommendedConfiguration.applyTo(sim);
            sim.start();
            sim.sleep(Duration.ofSeconds(21));
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server() == sim.server("db1")
                                    && statement.kind() == Statement.Kind.SET_SEMI_SYNC,
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofNanos(1),
                                            () -> sim.faults().beginOutage("db1", Outage.HANG)));

            sim.commit(new ClusterChange.SetPolicy(
                    sim.cluster("db1").id().orElseThrow(), false, new TreeMap<>(Map.of("durability", "async"))));
            sim.await("the stall", sim.server("db1")::isHung);
            sim.sleep(Duration.ofSeconds(7));

            assertThat(sim.recoveries()).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void theRelayLogsOfAStoppedDelayedReplicaAreKeptWithoutADeclaredDurability(
            boolean hasSemiSync, boolean isStoppedByOperator) {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.addCluster("db1", "db2", "db3");
            if (hasSemiSync) {
                sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
                List.of("db2", "db3").forEach(host -> sim.server(host).enableSemiSyncReplica());
            }
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            sim.server("db2").setSqlDelay(Duration.ofSeconds(1));
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            Write write = writeOnlyToRelayLogs(sim);
            if (isStoppedByOperator) {
                sim.faults().stopReplica("db2", ReplicationThreads.IO);
            }

            sim.faults().kill("db1");

            RecoveryRecord.Result result = sim.awaitRecovery().result().orElseThrow();
            sim.sleep(Duration.ofMinutes(2));
            assertThat(result.isSuccessful()).isFalse();
            assertThat(result.successor()).isEqualTo(hasSemiSync ? Optional.empty() : Optional.of(sim.key("db3")));
            assertThat(sim.server("db2").hasReceived(write)).isTrue();
        });
    }

    @Test
    void aStoppedCandidateAppliesItsRelayLogsBeforeItsPromotion() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.setPromotionRule("db3", PromotionRule.MUST_NOT);
            Write write = writeOnlyToRelayLogs(sim);

            sim.faults().kill("db1");

            RecoveryRecord.Result result = sim.awaitRecovery().result().orElseThrow();
            assertThat(result.successor()).contains(sim.key("db2"));
            assertThat(result.isSuccessful()).isTrue();
            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        });
    }

    /** Only db2 receives the commit, and its I/O thread gives up when db1 fails. */
    private static Write writeOnlyToRelayLogs(Simulation sim) {
        sim.sleep(Duration.ofSeconds(21));
        sim.faults().stopReplica("db2", ReplicationThreads.SQL);
        sim.faults().delayReceiver("db3", Duration.ofMillis(600));
        Write write = sim.network().addClient("tester").write(sim.server("db1"));
        sim.await(
                "the commit", () -> write.isAcknowledged() && sim.server("db2").hasReceived(write));
        sim.server("db2").setRetryLimit(1);
        return write;
    }

    @Test
    void aReplicaThatIsAheadOfTheSuccessorStopsAcknowledgingTheOldPrimary() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            List.of("db2", "db3").forEach(host -> sim.server(host).enableSemiSyncReplica());
            sim.start();
            sim.faults().delayReceiver("db2", Duration.ofMillis(600));
            Write write = sim.network().addClient("tester").write(sim.server("db1"));
            sim.await("the commit", write::isAcknowledged);
            List.of("db1", "db3").forEach(host -> sim.faults().beginOutage(host, Outage.ISOLATE));
            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            sim.faults().endOutage("db3");
            sim.sleep(Duration.ofSeconds(15));

            sim.faults().endOutage("db1");
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);
            Write lateWrite = sim.network().addClient("late").write(sim.server("db1"));

            assertThat(sim.waitUntil(lateWrite::isAcknowledged, Duration.ofMinutes(2)))
                    .isFalse();
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theOnlyReplicaIsRetriedIfItRejectsItsMove(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            List.of("db2", "db3").forEach(host -> sim.server(host).enableSemiSyncReplica());
            sim.start();
            sim.faults()
                    .onStatement(statement -> statement.kind() == Statement.Kind.CHANGE_SOURCE, StatementOutcome.FAIL);

            sim.faults().kill("db1");

            String successor = sim.awaitRecovery().successor().orElseThrow().host();
            Write write = sim.network().addClient("tester").write(sim.server(successor));
            sim.await("a commit", write::isAcknowledged);
            assertThat(write.wasAcknowledgedByReplicas()).isTrue();
        });
    }

    @Test
    void theSuccessorIsTheReplicaThatHasEnoughAcknowledgersInOtherDataCenters() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.servers()
                    .forEach(server -> server.setLocation(new ServerLocation(
                            List.of("db1", "db4").contains(server.name()) ? "east" : "west", "", "")));
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.DURABILITY, "lossless-cross-dc");
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, 2);
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.sleep(Duration.ofSeconds(21));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db4"));
            sim.await("a commit", sim.network().addClient("tester").write(sim.server("db4"))::isAcknowledged);
        });
    }
}
