package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.IncompleteData;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.ServerStatus;
import io.quorate.model.intent.ServerIntent;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica ends below the right source, with the right threads, whatever has interrupted its move. */
class LeftoverReplicasTest {

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFormerPrimaryThatALaterFailoverHasLostIsStillKeptReadOnly(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().kill("db1");
            sim.faults().kill("db2");
            sim.await("db3 to be writable", sim.server("db3")::isWritable);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatAJobRestartsDuringAFailoverFollowsTheSuccessor(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.commit(new MetadataChange.PutTag(sim.key("db3"), "restart-pending", "job 1"));
            sim.faults().kill("db3");
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.sleep(Duration.ofSeconds(5));

            sim.faults().endOutage("db3");

            script.awaitCluster("db2", "db3");
        });
    }

    @Test
    void anErrorOfTheOldSourceDoesNotKeepARepointedReplicaStopped() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db3").setConnectRetry(Duration.ofSeconds(1));
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(3), values -> true);
            script.start();
            sim.faults().beforeStatement(on("db3", Kind.CHANGE_SOURCE), script::crashLeader);

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMillis(500));
            sim.faults().restart("db1", /* isWritable= */ false, 1);

            script.awaitCluster("db2", "db3");
        });
    }

    @Test
    void aResumedFailoverListsAReplicaWhoseThreadFailsAsLost() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(on("db3", Kind.CHANGE_SOURCE), () -> {
                script.crashLeader();
                sim.server("db3").setLockWaitTimeouts(100);
                sim.network().addClient("late").write(sim.server("db2"));
            });

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().result().orElseThrow().lostReplicas())
                    .containsExactly(sim.key("db3"));
        });
    }

    /** The steps are the freeze, the statement that stops the replica, and the change of its source. */
    @ParameterizedTest
    @CsvSource({
        "MYSQL, db2, STOP_REPLICATION",
        "MYSQL, db3, STOP_REPLICATION",
        "MYSQL, db3, CHANGE_SOURCE",
        "MARIADB, db2, STOP_REPLICATION",
        "MARIADB, db3, STOP_REPLICATION",
        "MARIADB, db3, CHANGE_SOURCE"
    })
    void aReplicaThatAnOperatorStartsDuringAFailoverEndsRunning(Flavor flavor, String host, Kind statement) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.faults()
                    .beforeStatement(
                            on(host, statement), () -> sim.server("db3").startReplication(ReplicationThreads.BOTH));

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatAnOperatorStartsDuringATakeoverKeepsRunning(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ofSeconds(1), values -> {
                sim.faults().startReplica("db3");
                return true;
            });

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            script.awaitCluster(sim.checkedClusters().get(0).newestPrimary().name(), "db3");
        });
    }

    static IntStream stepsOfAResumedFailover() {
        return IntStream.rangeClosed(1, 10);
    }

    @ParameterizedTest
    @MethodSource("stepsOfAResumedFailover")
    void aReplicaThatAnOperatorStartsDuringAResumedFailoverKeepsRunning(int step) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofMillis(1), () -> {
                                script.crashLeader();
                                sim.faults()
                                        .atStep(
                                                step,
                                                () -> true,
                                                () -> sim.faults().startReplica("db3"));
                            }));

            sim.faults().kill("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.server("db3").isReplicating())
                    .isEqualTo(!sim.faults().wasStopped(sim.server("db3")));
        });
    }

    @Test
    void anErrantTransactionOfADeadIntermediateSourceDoesNotHoldBackItsReplica() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.addReplica("db4", "db2");
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
            script.start();
            sim.faults().writeErrantTransaction("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beginOutage("db3", Outage.ISOLATE);
            sim.faults().kill("db2");
            sim.awaitRecovery();

            sim.faults().endOutage("db3");

            script.awaitCluster("db1", "db3", "db4");
        });
    }

    /** A MariaDB replica that is connecting to a hung source stops only after {@code slave_net_timeout}. */
    @Test
    void replicasThatStopTooLateForTheirRelocationStillLeaveTheHungSource() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            sim.addReplica("db4", "db2");
            script.start();
            sim.faults().beginOutage("db2", Outage.HANG);
            sim.sleep(Duration.ofSeconds(70));

            sim.await(sim.recover("db2", Optional.empty()));
            assertThat(sim.recoveries().get(0).successor()).isEmpty();
            sim.sleep(Duration.ofSeconds(70));

            script.awaitCluster("db1", "db3", "db4");
        });
    }

    /** A replica that was down rejoins, and one that hung is repointed in the background. */
    @ParameterizedTest
    @CsvSource({"MYSQL, KILL", "MYSQL, ISOLATE", "MARIADB, KILL", "MARIADB, ISOLATE"})
    void aReplicaThatFetchesReusedGtidsFromTheOldPrimaryIsTagged(Flavor flavor, Outage outage) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db3").setConnectRetry(Duration.ofSeconds(1));
            script.start();
            sim.faults().beginOutage("db3", outage);
            sim.sleep(Duration.ofMinutes(2));
            Write lost = script.commit("db1");
            sim.await("the row on db2", () -> sim.server("db2").hasRowOf(lost));
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().restart("db1", /* isWritable= */ true, 1);
            Write reused = script.commit("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            sim.faults().endOutage("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.server("db3").hasRowOf(reused)).isTrue();
            assertThat(sim.server("db3").source()).contains(sim.key("db1"));
            assertThat(sim.tags("db3")).containsKey(IncompleteData.TAG);
        });
    }

    @Test
    void aReplicaThatFailsRightAfterATakeoverHasMovedItFollowsTheNextFailover() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().kill("db4"));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.setPromotionRule("db3", PromotionRule.PREFER);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().kill("db2");
            script.awaitCluster("db3", "db1");

            sim.faults().restart("db4", /* isWritable= */ false, 0);

            script.awaitCluster("db3", "db4");
        });
    }

    @Test
    void aHungReplicaFollowsAlthoughTheSuccessorDiedWithTheLeader() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
            script.start();
            sim.faults().beginOutage("db4", Outage.HANG);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.START_REPLICATION)
                                    .and(start -> sim.server("db2").isWritable()),
                            () -> {
                                sim.faults().kill("db2");
                                script.crashLeader();
                            });
            sim.faults().kill("db1");
            script.awaitCluster("db3");

            sim.faults().endOutage("db4");

            script.awaitCluster("db3", "db4");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRepointThatFailsOnceIsRepeated(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().onStatement(on("db3", Kind.CHANGE_SOURCE), StatementOutcome.FAIL);

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaWhoseSecondMoveMeetsARestartingSuccessorIsNotDetached(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.CHANGE_SOURCE),
                            () -> sim.faults()
                                    .beforeStatement(
                                            on("db3", Kind.START_REPLICATION),
                                            () -> sim.faults().kill("db2")));
            sim.faults().onStatement(on("db3", Kind.CHANGE_SOURCE), StatementOutcome.FAIL);

            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRejoinThatMeetsARestartOfThePrimaryIsRepeated(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().beforeStatement(on("db1", Kind.CHANGE_SOURCE), () -> {
                sim.faults().kill("db2");
                sim.faults()
                        .runAfter(Duration.ofSeconds(2), () -> sim.faults().restart("db2", /* isWritable= */ true, 0));
            });

            sim.faults().restart("db1", /* isWritable= */ false, 0);
            sim.sleep(Duration.ofSeconds(10));

            script.awaitCluster("db2", "db1");
        });
    }

    @Test
    void aDeposedLeaderSchedulesNoRetryForAReplicaThatTheNextLeaderHasMoved() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(Duration.ofSeconds(6));
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().beginOutage("db3", Outage.CUT_FROM_LEADER));
            sim.faults()
                    .beforeStatement(
                            on("db4", Kind.START_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofMillis(500), sim.faults()::transferLeadership));

            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(10));
            sim.faults().endOutage("db3");

            sim.sleep(Duration.ofSeconds(20));
            assertThat(sim.server("db3").source()).contains(sim.key("db2"));
            assertThat(sim.state().serverStatuses().of(sim.key("db3")).filter(ServerStatus::isRepointPending))
                    .isEmpty();
        });
    }

    @Test
    void aPendingReplicaFollowsThePrimaryBackToTheServerThatFailedFirst() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            sim.faults().beginOutage("db3", Outage.HANG);
            sim.sleep(Duration.ofSeconds(40));
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.START_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofMillis(100), () -> {
                                var _ = sim.forceFailover("db2", Optional.of("db1"));
                            }));

            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.await(
                    "the second failover",
                    () -> sim.recoveries().stream()
                                    .filter(recovery -> recovery.successor().isPresent())
                                    .count()
                            == 2);
            sim.sleep(Duration.ofSeconds(5));

            assertThat(sim.state().clusterIntents().entryOf(sim.key("db3")).flatMap(ServerIntent::wantedSource))
                    .contains(sim.key("db1"));
            sim.faults().endOutage("db3");
            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @Test
    void theReplicasOfADeadIntermediateSourceAreNotMovedBelowTheFencedPrimary() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db3");
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of("*"));
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().beginOutage("db3", Outage.POWER_OFF);
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(500), () -> sim.faults().restart("db1", /* isWritable= */ false, 0));
            });

            sim.faults().kill("db1");
            sim.sleep(Duration.ofMinutes(2));

            assertThat(sim.server("db4").source()).isNotEqualTo(Optional.of(sim.key("db1")));
        });
    }

    @Test
    void aReconnectThatStopsAReplicaJustAfterItsMoveStartsItAgain() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2");
            script.start();
            sim.server("db3").stopReplication(ReplicationThreads.IO);

            sim.commit(new MetadataChange.PutTag(
                    sim.key("db3"),
                    ReconnectIntent.TAG,
                    TagText.format(new ReconnectIntent(sim.key("db1"), 60, false))));

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @Test
    void aReplicaThatTheFreezeCouldNotStopIsComparedBeforeItIsRepointed() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db3").setConnectRetry(Duration.ofSeconds(1));
            sim.addLoad(Duration.ofMillis(50));
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ZERO, values -> {
                sim.faults().onStatement(on("db3", Kind.STOP_REPLICATION), StatementOutcome.FAIL);
                return true;
            });
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().onStatement(on("db3", Kind.STOP_REPLICATION), StatementOutcome.LOSE_REQUEST);
                sim.network().heal("db1", "db3");
            });

            sim.faults().beginOutage("db1", Outage.ISOLATE);

            assertThat(sim.awaitRecovery().result().orElseThrow().lostReplicas())
                    .containsExactly(sim.key("db3"));
            assertThat(sim.server("db3").source()).contains(sim.key("db1"));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateCopiesWhatADelayedReplicaHasApplied(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db2");
            Write write = script.commit("db1");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));
            sim.server("db3").setSqlDelay(Duration.ofHours(1));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            sim.faults().kill("db1");

            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        });
    }

    @Test
    void aRejoinIsRecordedWhenTheLockOfItsFailedLeaderExpires() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.START_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofMillis(5), script::crashLeader));
            sim.faults().restart("db1", /* isWritable= */ false, 0);
            sim.await("db1 to replicate", sim.server("db1")::isReplicating);
            sim.sleep(Duration.ofSeconds(33));

            sim.faults().stopReplica("db1");

            sim.sleep(Duration.ofMinutes(1));
            assertThat(sim.server("db1").isReplicating()).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatHasReturnedSinceItsLastProbeGivesItsCommitsToTheSuccessor(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().kill("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().restart("db3", /* isWritable= */ false, 0);
            sim.network().cut("db1", "db2");
            Write write = script.commit("db1");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));
            assertThat(sim.cluster("db1").member(sim.key("db3")).orElseThrow().isLastCheckValid())
                    .isFalse();

            var _ = sim.forceFailover("db1", Optional.empty());
            sim.faults().kill("db1");

            SimServer successor =
                    sim.network().server(sim.awaitRecovery().successor().orElseThrow());
            assertThat(successor.hasRowOf(write)).isTrue();
        });
    }
}
