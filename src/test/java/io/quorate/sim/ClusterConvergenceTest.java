package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.RepairKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.intent.WritesToRestore;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a recovery leaves unfinished is finished without a person, unless a person has changed the server. */
class ClusterConvergenceTest {

    @ParameterizedTest
    @CsvSource({"MYSQL, 7", "MYSQL, 8", "MARIADB, 7", "MARIADB, 8"})
    void aReplicaThatMissedTheRollbackIsStartedByTheNextLeader(Flavor flavor, int format) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.raft().supportedFormat = format;
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(5), values -> {
                sim.faults().beginOutage("db3", Outage.CUT_FROM_NODES);
                sim.faults().restart("db1", /* isWritable= */ true, 0);
                return true;
            });
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            script.crashLeader();
            sim.faults().endOutage("db3");

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeByHandOverrulesAnUnfinishedRollback(boolean isMoved) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(5), values -> {
                sim.faults().beginOutage("db3", Outage.CUT_FROM_NODES);
                sim.faults().restart("db1", /* isWritable= */ true, 0);
                return true;
            });
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            SimServer replica = sim.server("db3");
            sim.faults().stopReplica("db3");
            if (isMoved) {
                replica.replicateFrom(sim.server("db2"));
            } else {
                replica.resetReplication();
            }
            Optional<InstanceKey> chosenSource = replica.source();
            sim.faults().endOutage("db3");
            sim.sleep(SEVERAL_PROBES);

            assertThat(replica.source()).isEqualTo(chosenSource);
            assertThat(sim.state().clusterIntents().unfinishedServers()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatIsStoppedJustAfterARoleChangeStaysStopped(boolean isPlanned) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            if (isPlanned) {
                var _ = sim.takeOver("db1", Optional.of("db2"));
            } else {
                sim.faults().kill("db1");
            }
            sim.awaitRecovery();
            assertThat(sim.state().clusterIntents().unfinishedServers()).isEmpty();

            sim.faults().stopReplica("db3");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.server("db3").isReplicating()).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, RESET_REPLICATION",
        "MYSQL, MAKE_WRITABLE",
        "MARIADB, RESET_REPLICATION",
        "MARIADB, MAKE_WRITABLE"
    })
    void aRollbackKeepsTheStartOfACandidatesSqlThread(Flavor flavor, Kind failedStatement) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
            script.start();
            sim.faults().stopReplica("db2", ReplicationThreads.SQL);
            sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(5), values -> {
                sim.faults().startReplica("db2");
                return true;
            });
            sim.faults().onStatement(on("db2", failedStatement), StatementOutcome.FAIL);
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @Test
    void aResetCandidateIsAttachedHoweverLateItReturns() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
            script.start();
            script.loseServerAt("db2", Kind.MAKE_WRITABLE);
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.sleep(WritesToRestore.TIME_LIMIT.plusMinutes(1));
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            sim.faults().endOutage("db2");

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aLosslessFailoverIsRepeatedWithItsResetCandidate(Flavor flavor, boolean isCutOff) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            if (isCutOff) {
                script.loseServerAt("db2", Kind.MAKE_WRITABLE);
            } else {
                sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);
            }
            Write last = script.killPrimaryAheadOf("db3");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            sim.faults().endOutage("db2");

            script.awaitCluster("db2", "db3");
            assertThat(sim.server("db3").hasRowOf(last)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResetCandidateIsNotOpenedWithoutTheOtherReplicas(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3", "db4"));
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);
            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3", "db4");
            assertThat(sim.recoveries()).noneMatch(recovery -> recovery.kind() == RecoveryKind.WRITABILITY);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void theReplicasOfALostCandidateFollowTheSuccessor(Flavor flavor, boolean leaderDies) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            script.start();
            sim.setPromotionRule("db4", PromotionRule.MUST_NOT);
            if (leaderDies) {
                sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), script::crashLeader);
            }
            script.loseServerAt("db2", Kind.MAKE_WRITABLE);
            sim.faults().kill("db1");

            script.awaitCluster("db3", "db4");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aForcedFailoverRestoresAPrimaryThatWasUnreachableAtItsStart(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);
            sim.sleep(SEVERAL_PROBES);
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofMillis(5), values -> {
                sim.faults().endOutage("db1");
                return true;
            });
            sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(5), values -> false);

            var _ = sim.forceFailover("db1", Optional.empty());
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            script.awaitCluster("db1", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theOldPrimaryGetsAnAccountAlthoughTheLeaderAndTheTargetAreLost(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            if (flavor == Flavor.MYSQL) {
                sim.servers().forEach(SimServer::hideReplicationAccount);
            }
            script.start();
            sim.faults().onStatement(on("db2", Kind.STOP_REPLICATION), StatementOutcome.LOSE_REQUEST);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().runAfter(Duration.ofMillis(300), () -> {
                                script.crashLeader();
                                sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                            }));

            var _ = sim.takeOver("db1", Optional.of("db2"));

            script.awaitCluster("db2", "db1");
            sim.faults().endOutage("db2");
            sim.await("the reset of db2", () -> sim.server("db2").source().isEmpty());
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aPublishedSuccessorKeepsItsRoleIfItFailsTogetherWithTheLeader(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void committed(String node, Change change, Transition transition) {
                    if (change instanceof RecoveryChange.PublishSuccessor
                            && sim.server("db2").isUp()) {
                        sim.faults().kill("db2");
                        script.crashLeader();
                    }
                }

                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecoveryChange.ResolveRecovery
                            && sim.recoveries().size() == 1) {
                        sim.faults().loseNextProposalOutcome(/* isCommitted= */ false);
                    }
                }
            });
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));

            sim.faults().endOutage("db1");
            sim.faults().endOutage("db2");

            script.awaitCluster("db2", "db1");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRestartedPrimaryIsReopenedWithoutARunningReplica(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().stopReplica("db2");
            sim.sleep(SEVERAL_PROBES);

            script.restart("db1", /* isWritable= */ false, 0);

            script.awaitCluster("db1");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aDetachedReplicaIsNotOpenedAfterItsRestart(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().stopReplica("db2");
            sim.server("db2").resetReplication();
            sim.sleep(SEVERAL_PROBES);

            script.restart("db2", /* isWritable= */ false, 0);

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofMinutes(1)))
                    .isFalse();
        });
    }

    @Test
    void aReplicaIsRestartedOnceItsSourceHasRegainedLostTransactions() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2").setConnectRetry(Duration.ofSeconds(1));
            sim.configure(RepairKeys.REPAIR_REPLICATION, true);
            script.start();
            script.awaitCluster("db1", "db3");
            sim.faults().slowApplier("db2", Duration.ofSeconds(50));

            script.restart("db2", /* isWritable= */ false, 1);
            sim.await("error 1236", sim.server("db3")::isRejectedBySource);

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @Test
    void aRejectedReplicaIsRestartedEvenIfItsSourceHasBeenPromotedMeanwhile() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.addReplica("db3", "db2").setConnectRetry(Duration.ofSeconds(1));
            sim.configure(RepairKeys.REPAIR_REPLICATION, true);
            script.start();
            script.awaitCluster("db1", "db3");
            sim.faults().slowApplier("db2", Duration.ofSeconds(5));
            script.restart("db2", /* isWritable= */ false, 1);
            sim.await("error 1236", sim.server("db3")::isRejectedBySource);

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @Test
    void anInterruptedReconnectIsFinishedAlthoughTheSqlThreadWasStopped() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().stopReplica("db2", ReplicationThreads.SQL);
            sim.sleep(SEVERAL_PROBES);
            sim.faults().beforeStatement(on("db2", Kind.STOP_REPLICATION), () -> {
                script.crashLeader();
                sim.faults().endOutage("db1");
            });

            sim.faults().beginOutage("db1", Outage.HANG);
            sim.await("the reconnect", () -> !sim.server("db1").isHung());
            sim.sleep(SEVERAL_PROBES);

            Write write = script.commit("db1");
            sim.await("the I/O thread", () -> sim.server("db2").hasReceived(write));
            assertThat(sim.server("db2").isReplicating()).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 12})
    void aPrimaryThatWasReplacedByHandIsNotReopened(int minutesDown) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().stopReplica("db2");
            sim.faults().kill("db1");
            sim.server("db2").resetReplication();
            sim.server("db2").setReadOnly(false);
            sim.sleep(Duration.ofMinutes(minutesDown));

            sim.faults().endOutage("db1");

            assertThat(sim.waitUntil(sim.server("db1")::isWritable, Duration.ofMinutes(12)))
                    .isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRestartedReplicaAcknowledgesAgainWhileThePrimaryIsOutOfReach(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults().beginOutage("db1", Outage.CUT_FROM_LEADER);

            script.restart("db2", /* isWritable= */ false, 0);

            sim.sleep(SEVERAL_PROBES.multipliedBy(2));
            assertThat(script.commit("db1").wasAcknowledgedByReplicas()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anotherReplicaAcknowledgesWhileThePrimaryIsOutOfReach(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults().beginOutage("db1", Outage.CUT_FROM_LEADER);

            LosslessChecks.recordOf(sim, sim.key("db1"))
                    .servers()
                    .forEach(key -> sim.faults().kill(key.host()));

            sim.sleep(RoleChangeScript.SEVERAL_PROBES.multipliedBy(2));
            Write write = script.commit("db1");
            assertThat(write.receivers()).hasSize(1);
            assertThat(LosslessChecks.recordOf(sim, sim.key("db1")).servers())
                    .containsAll(write.receivers().stream().map(sim::key).toList());
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aCandidateKeepsTheOnlyAccountUntilItIsThePrimary(Flavor flavor, boolean primaryReturns) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.servers().forEach(SimServer::hideReplicationAccount);
            script.start();
            script.loseServerAt("db2", Kind.MAKE_WRITABLE);
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            script.crashLeader();
            sim.faults().endOutage("db2");

            if (primaryReturns) {
                sim.faults().restart("db1", /* isWritable= */ true, 0);
                script.awaitCluster("db1", "db2");
            } else {
                sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), script::crashLeader);
                script.awaitCluster("db2");
                sim.await(
                        "the reset",
                        () -> sim.server("db2").instance().channels().isEmpty());
            }
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFencedCandidateIsNotOpenedOnceAReplicaHasReturnedToTheOldPrimary(Flavor flavor) {
        UnattendedRecoveryTest.run(flavor, List.of("", "", ""), script -> {
            Simulation sim = script.sim();
            sim.faults().onStatement(on("db2", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REQUEST);
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                sim.faults().restart("db1", /* isWritable= */ true, 0);
                sim.nodeNames().forEach(node -> sim.network().cut(node, "db1"));
                var _ = sim.network().addClient("late").write(sim.server("db1"));
            });
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.START_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofMillis(1), () -> {
                                script.crashLeader();
                                sim.network().healAll();
                                sim.faults().endOutage("db2");
                            }));

            sim.faults().kill("db1");
            sim.sleep(SEVERAL_PROBES);

            script.awaitCluster("db1", "db2", "db3");
        });
    }

    /** MariaDB would delete the relay logs in a forced reconnect of a replica whose SQL thread is stopped. */
    @Test
    void aReplicaThatCannotBeMadeToReconnectConfirmsAFailureAfterItsOwnNextAttempt() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.FAILURE_CONFIRMATION_REPLICAS, 2);
            sim.server("db3").setConnectRetry(Duration.ofMinutes(1));
            script.start();
            sim.server("db1").setRejecting(/* replicas= */ true, /* nodes= */ false);
            sim.server("db3").stopReplication(ReplicationThreads.IO);
            sim.server("db3").startReplication(ReplicationThreads.IO);
            sim.faults().stopReplica("db3", ReplicationThreads.SQL);
            sim.sleep(SEVERAL_PROBES);

            sim.faults().kill("db1");

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(30)))
                    .isFalse();
            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofMinutes(1)))
                    .isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                108659, 109951, 108489, 110314, 1302423, 1663752, 1665255, 1844130, 1909767, 1968204, 1991726, 2000474,
                2016975, 2020682, 2036998, 2043904, 2044401, 2065484, 2079197, 2099735, 9866909, 9869417, 9875796,
                9876444, 9882519, 9894876, 9907067, 9912542, 9928944, 10226476
            })
    void theClusterEndsWhole(long seed) {
        assertThat(Scenario.run(Plan.draw(seed), 0).failure()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            longs = {
                216, 375, 534, 562, 1063, 1110, 2258, 2717, 3287, 108659, 109951, 108489, 110314, 720122, 1204222,
                1674540, 1702572, 1702871, 1704074, 1704485, 1713889, 1724066, 1730490, 1740286, 1741570, 1771473,
                1790981, 1800834, 1813744, 1821350, 1833792, 1857206, 1857289, 1863107, 1864212, 1865540, 1866332,
                1871991, 1873060, 1873893, 1880491, 1884292, 1884314, 1886164, 1894818, 1896772, 1915217, 1915542,
                1919335, 1919942, 1921683, 1922213, 1922664, 1925825, 1929964, 1950798, 1982926, 2056008, 2084703,
                2084836, 9791997, 9797346, 10102788, 10112771, 10124141, 10134926, 10143049, 10160479, 10162086,
                10165469, 10166700, 10172453, 10175500, 10176857, 10176910, 10192368
            })
    void theClusterEndsWholeDespiteTwoAddedFaults(long seed) {
        assertThat(Scenario.run(Plan.draw(seed), 2).failure()).isEmpty();
    }
}
