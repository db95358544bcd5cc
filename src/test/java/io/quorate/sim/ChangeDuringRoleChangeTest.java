package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.LostCommits;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server, an operator or Quorate's own background work changes something that a change of roles has already read. */
class ChangeDuringRoleChangeTest {

    @ParameterizedTest
    @ValueSource(ints = {400, 600, 800, 1000})
    void aPrimaryThatReturnsWhileTheLeaderWaitsForItsLeaseIsNoSecondWriter(int microseconds) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.SET_SEMI_SYNC)
                                    .and(statement -> statement.text().endsWith("true")),
                            () -> sim.faults().runAfter(Duration.ofNanos(1_000L * microseconds), () -> {
                                sim.faults().suspendLease(Duration.ofSeconds(2));
                                sim.faults()
                                        .runAfter(
                                                Duration.ofMillis(200),
                                                () -> sim.faults().restart("db1", /* isWritable= */ true, 0));
                            }));

            sim.faults().kill("db1");

            sim.await(
                    "the fence of db1",
                    () -> sim.server("db1").isUp() && sim.server("db1").isReadOnly());
            script.awaitCluster("db2", "db3");
        });
    }

    @Test
    void theNextLeaderDoesNotCountAReplicaThatHasStoppedAcknowledgingSinceItsProbe() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 20);
            script.start();

            sim.server("db3").setSqlDelay(Duration.ofSeconds(1));
            sim.await(
                    "db3 to leave the record",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).servers().size() == 1);
            sim.sleep(Duration.ofMillis(200));
            script.crashLeader();
            sim.faults().kill("db1");

            sim.await("db2 to be writable", sim.server("db2")::isWritable);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatIsStartedAfterItWasReadDoesNotAcknowledgeTheOldPrimary(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beginOutage("db1", Outage.HANG);
            AtomicBoolean wouldAcknowledge = new AtomicBoolean(true);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> wouldAcknowledge.set(
                                    sim.server("db3").instance().semiSync().replicaEnabled()));

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));

            assertThat(wouldAcknowledge).isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"STOP_REPLICATION", "CHANGE_SOURCE"})
    void aReplicaThatIsStartedJustBeforeItsMoveFollowsBeforeTheFailoverEnds(Kind statement) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(on("db3", statement), () -> sim.faults().startReplica("db3"));

            sim.faults().kill("db1");
            sim.awaitRecovery();

            assertThat(sim.server("db3").source()).contains(sim.key("db2"));
            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCatchUpWhoseIoThreadIsStoppedBeginsAgain(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.START_REPLICATION)
                                    .and(statement ->
                                            statement.server().source().equals(Optional.of(sim.key("db3")))),
                            () -> {
                                sim.faults().delayReceiver("db2", Duration.ofSeconds(1));
                                sim.faults()
                                        .runAfter(
                                                Duration.ofMillis(500),
                                                () -> sim.server("db2").stopReplication(ReplicationThreads.IO));
                            });
            sim.faults().delayReceiver("db2", Duration.ofMillis(500));
            Write write = script.commit("db1");
            sim.sleep(Duration.ofMillis(20));
            sim.faults().kill("db1");
            var _ = sim.recover("db1", Optional.of("db2"));

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(30)))
                    .isTrue();
            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aPrimaryIsNotReopenedBesideAFormerPrimaryThatHasRestartedWritable(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.awaitRecovery();
            sim.server("db1").startReplication(ReplicationThreads.BOTH);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            AtomicBoolean hasRestarted = new AtomicBoolean();
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofMillis(5), values -> {
                if (!hasRestarted.getAndSet(true)) {
                    script.restart("db1", /* isWritable= */ true, 0);
                }
                return true;
            });

            sim.server("db2").setReadOnly(true);

            sim.await("db2 to be writable", sim.server("db2")::isWritable);
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFormerPrimaryThatRestartsWritableAsACandidateIsSetReadOnlyIfItIsNotPromoted(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.awaitRecovery();
            sim.server("db1").startReplication(ReplicationThreads.BOTH);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(12), values -> true);
            sim.faults().kill("db2");
            sim.sleep(Duration.ofSeconds(6));

            script.restart("db1", /* isWritable= */ true, 0);
            sim.faults().endOutage("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatHasOvertakenItsIntermediateSourceStillReplicatesIfItIsNotPromoted(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db3", "db4");
            sim.addReplica("db2", "db4");
            sim.configure(RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults().beginOutage("db4", Outage.HANG);
            sim.sleep(Duration.ofSeconds(90));
            Write missed = script.commit("db1");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(missed));
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.CHANGE_SOURCE), () -> sim.faults().endOutage("db1"));
            sim.faults().beginOutage("db1", Outage.ISOLATE);
            sim.await("the catch-up of db2", () -> sim.server("db2").hasRowOf(missed));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            sim.faults().slowApplier("db4", Duration.ofSeconds(5));
            sim.faults().endOutage("db4");
            sim.sleep(Duration.ofMinutes(2));

            script.awaitCluster("db1", "db2", "db3", "db4");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailoverDoesNotWaitForTransactionsThatItsDonorHasLostInARestart(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, false);
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.setPromotionRule("db3", PromotionRule.MUST_NOT);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.CHANGE_SOURCE), () -> script.restart("db3", /* isWritable= */ false, 1));

            Write lost = script.killPrimaryAheadOf("db2");

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(40)))
                    .isTrue();
            assertThat(sim.server("db2").hasRowOf(lost)).isFalse();
            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aResumedTakeoverKeepsTheThreadsOfAReplicaWhoseSqlThreadWasStopped(Flavor flavor, boolean isStartedMeanwhile) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.server("db3").stopReplication(ReplicationThreads.SQL);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db3", Kind.STOP_REPLICATION), () -> {
                if (isStartedMeanwhile) {
                    sim.faults().startReplica("db3");
                }
                script.crashLeader();
            });

            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofMinutes(1));

            ReplicationChannel channel = sim.server("db3").instance().channel().orElseThrow();
            assertThat(channel.source()).isEqualTo(sim.key("db2"));
            assertThat(channel.ioThread().isRunning()).isTrue();
            assertThat(channel.sqlThread().isRunning()).isEqualTo(isStartedMeanwhile);
        });
    }

    @Test
    void aStoppedCandidateThatAnOperatorHasStartedKeepsRunningIfAnotherIsPromoted() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db2");
            script.commit("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                sim.faults().startReplica("db2");
                sim.faults().runAfter(Duration.ofMillis(300), script::crashLeader);
            });

            sim.faults().beginOutage("db1", Outage.ISOLATE);

            sim.sleep(Duration.ofMinutes(2));
            script.awaitCluster("db3", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aStartByHandIsKeptAlthoughTheReplicaMissesAProbe(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE), () -> sim.faults().startReplica("db3"));
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.CHANGE_SOURCE),
                            () -> sim.faults().runAfter(Duration.ofMillis(1), () -> {
                                sim.faults().beginOutage("db3", Outage.CUT_FROM_NODES);
                                sim.faults()
                                        .runAfter(
                                                Duration.ofMillis(2700),
                                                () -> sim.faults().endOutage("db3"));
                            }));

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aStartByHandDuringTheRepointingOutlastsAnIsolatedLeader(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().isolateLeader(Duration.ofSeconds(4));
                sim.faults().startReplica("db3");
            });

            var _ = sim.forceFailover("db1", Optional.of("db2"));

            script.awaitCluster("db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatIsStartedBeforeItsCatchUpKeepsRunningAfterARollback(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db2");
            script.commit("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.STOP_REPLICATION), () -> sim.faults().startReplica("db2"));
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.START_REPLICATION),
                            () -> sim.faults().restart("db1", /* isWritable= */ true, 0));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatIsStartedBeforeItsResetKeepsRunningAfterARollback(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.network().setStatementDelay(Duration.ofSeconds(1));
            script.start();
            sim.faults().stopReplica("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                sim.faults().startReplica("db2");
                sim.faults().restart("db1", /* isWritable= */ true, 0);
            });
            sim.faults().onStatement(on("db2", Kind.STOP_REPLICATION), StatementOutcome.DELAY);

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCandidateThatIsStartedBeforeItsResetIsStillPromoted(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().stopReplica("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.STOP_REPLICATION), () -> sim.faults().startReplica("db2"));

            var _ = sim.forceFailover("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            script.awaitCluster("db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCommitThatAStartedReplicaFetchesFromTheReturnedPrimaryIsReported(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().restart("db1", /* isWritable= */ false, 0);
                sim.faults().startReplica("db3");
            });
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REPLY);

            Write write = script.killPrimaryAheadOf("db2");

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(sim.server("db3").hasRowOf(write)).isTrue();
            assertThat(recovery.successor()).contains(sim.key("db2"));
            assertThat(recovery.result().orElseThrow().isSuccessful()).isFalse();
            assertThat(sim.tags("db2")).containsKey(LostCommits.TAG);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, SQL", "MYSQL, IO", "MARIADB, SQL", "MARIADB, IO"})
    void aThreadThatIsStartedDuringATakeoversHookKeepsRunning(Flavor flavor, ReplicationThreads stopped) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ofMillis(5), values -> {
                sim.faults().startReplica("db3");
                return true;
            });
            script.start();
            sim.faults().stopReplica("db3", stopped);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            script.awaitCluster("db2", "db1", "db3");
        });
    }
}
