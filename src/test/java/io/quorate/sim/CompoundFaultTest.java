package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Recoveries during which a second fault occurs. Each case was found by a randomly generated scenario. */
class CompoundFaultTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aPromotedReplicaStaysTheSuccessorWhenLaterLeadersAlsoCrash(int resumptions) {
        Simulation.run(sim -> {
            startCluster(sim, "db1", "db2", "db3");
            sim.setPromotionRule("db3", PromotionRule.PREFER);
            sim.faults()
                    .beforeStatement(
                            statementOn("db2", Kind.CHANGE_SOURCE),
                            () -> sim.faults().crashLeader(SECOND));
            crashLeaderAfter(sim, RecoveryChange.ReplaceRecovery.class, resumptions);

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            assertThat(sim.recoveries()).hasSize(resumptions + 2);
            sim.settle();
            assertThat(sim.server("db2").source()).contains(sim.key("db3"));
        });
    }

    @Test
    void aTakeoverIsRolledBackWhenTheResumingLeaderCrashesToo() {
        Simulation.run(sim -> {
            startCluster(sim, "db1", "db2", "db3");
            sim.faults()
                    .beforeStatement(
                            statementOn("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().crashLeader(SECOND));
            crashLeaderAfter(sim, RecoveryChange.ReplaceRecovery.class, 1);

            var _ = sim.takeOver("db1", Optional.of("db2"));

            sim.awaitRecovery();
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db1"));
            sim.settle();
        });
    }

    @Test
    void repointsTheReplicasOfACandidateThatDiesDuringItsPromotion() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults()
                    .beforeStatement(
                            statementOn("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().kill("db2"));

            sim.faults().kill("db1");

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(recovery.successor()).contains(sim.key("db3"));
            assertThat(sim.server("db4").instance().upstream()).contains(sim.key("db3"));
            sim.settle();
        });
    }

    /** Once its replication is reset, a candidate with replicas looks like the read-only primary of another cluster. */
    @Test
    void whileAFailoverRunsNoOtherRecoveryMakesItsCandidateWritable() {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().onStatement(statementOn("db2", Kind.RESET_REPLICATION), StatementOutcome.LOSE_REPLY);

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            sim.sleep(Duration.ofSeconds(30));
            assertThat(sim.recoveries()).hasSize(1);
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db3"));
        });
    }

    @Test
    void noSecondFailoverStartsIfTheSuccessorDiesDuringTheFirst() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults()
                    .beforeStatement(
                            statementOn("db3", Kind.START_REPLICATION),
                            () -> sim.faults().kill("db2"));

            sim.faults().kill("db1");

            sim.awaitRecovery();
            sim.settle();
            assertThat(sim.recoveries()).hasSize(1);
        });
    }

    @Test
    void aDeposedLeaderDoesNotStartAForcedReconnect() {
        Simulation.run(sim -> {
            startCluster(sim, "db1", "db2", "db3");
            sim.raft().listen(new SimRaft.Listener() {
                private boolean hasInjectedFault;

                @Override
                public void committed(String node, Change change, Transition transition) {
                    if (!hasInjectedFault && change.forOlderNodes() instanceof MetadataChange.PutTag) {
                        hasInjectedFault = true;
                        sim.faults().pauseLeader(Duration.ofSeconds(4));
                        sim.faults()
                                .beforeStatement(
                                        statement -> statement.node().equals(node)
                                                && statement.kind() == Kind.STOP_REPLICATION,
                                        () -> fail(node + " stopped an I/O thread after it was deposed"));
                    }
                }
            });

            sim.faults().beginOutage("db1", Faults.Outage.POWER_OFF);

            assertThat(sim.awaitRecovery().successor()).isPresent();
            sim.settle();
        });
    }

    @Test
    void aRejoinEndsSoonWhenTheNewSourceStopsAnswering() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            startCluster(sim, "db1", "db2");
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults()
                    .beforeStatement(
                            statementOn("db1", Kind.STOP_REPLICATION),
                            () -> sim.faults().beginOutage("db2", Faults.Outage.HANG));

            sim.faults().endOutage("db1");

            sim.await("the start of the rejoin", sim.server("db2")::isHung);
            sim.sleep(Duration.ofSeconds(15));
            assertThat(sim.state().metadata().maintenances()).isEmpty();
        });
    }

    @Test
    void repointsAndStartsAReplicaLeftStoppedByAnInterruptedReconnect() {
        Simulation.run(sim -> {
            startCluster(sim, "db1", "db2", "db3");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().beforeStatement(statementOn("db3", Kind.START_REPLICATION), () -> {
                sim.faults().endOutage("db1");
                sim.faults().kill("db1");
            });
            sim.faults().onStatement(statementOn("db3", Kind.START_REPLICATION), StatementOutcome.FAIL);

            sim.faults().beginOutage("db1", Faults.Outage.HANG);

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            sim.settle();
            assertThat(sim.server("db3").isReplicating()).isTrue();
        });
    }

    @Test
    void aReplicaThatBecameUnreachableDuringAForcedReconnectIsStartedWhenItReturns() {
        Simulation.run(sim -> {
            startCluster(sim, "db1", "db2", "db3");
            sim.faults()
                    .beforeStatement(
                            statementOn("db3", Kind.STOP_REPLICATION),
                            () -> sim.faults().beginOutage("db3", Faults.Outage.CUT_FROM_NODES));
            // Delays the diagnosis until db3 counts as unreachable.
            sim.faults().onStatement(statementOn("db2", Kind.STOP_REPLICATION), StatementOutcome.FAIL);
            sim.faults().beginOutage("db1", Faults.Outage.POWER_OFF);
            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            sim.sleep(Duration.ofSeconds(20));

            sim.faults().endOutage("db3");

            sim.settle();
            assertThat(sim.server("db3").isReplicating()).isTrue();
        });
    }

    /**
     * The replicas' I/O threads are stopped, so the old primary's commits wait for a semi-sync acknowledgement and
     * block {@code SET read_only}.
     */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSemiSyncPrimaryThatReturnsDuringThePromotionIsStillReplaced(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db3").enableSemiSyncReplica();
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.faults()
                    .beforeStatement(
                            statementOn("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults().endOutage("db1"));

            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(sim.timeline(recovery)).contains("came back too late");
            assertThat(recovery.successor()).contains(sim.key("db2"));
            sim.settle();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastCommitsAreCopiedFromAReplicaOfTheFailedCandidate(boolean candidateRestarts) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            sim.addLoad(Duration.ofMillis(100));
            sim.hooks().set(HookPoint.FENCING, SECOND, values -> {
                sim.faults().kill("db2");
                if (candidateRestarts) {
                    sim.faults().restart("db2", /* isWritable= */ false, 3);
                }
                return true;
            });
            sim.start();
            sim.faults().delayReceiver("db3", Duration.ofMillis(600));
            sim.sleep(Duration.ofMillis(500));

            sim.faults().kill("db1");

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(recovery.successor()).contains(sim.key("db3"));
            assertThat(recovery.result().orElseThrow().isSuccessful()).isTrue();
            assertThat(sim.network().writes().stream()
                            .filter(sim.server("db4")::hasRowOf)
                            .allMatch(sim.server("db3")::hasRowOf))
                    .isTrue();
        });
    }

    @Test
    void aPendingRepointIsDroppedIfTheReplicaJustReceivedEventsFromTheOldPrimary() {
        Simulation.run(sim -> {
            startCluster(sim, "db1", "db2", "db3");
            sim.faults().beginOutage("db3", Faults.Outage.CUT_FROM_NODES);
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            sim.awaitRecovery();
            sim.faults().beforeStatement(statementOn("db3", Kind.STOP_REPLICATION), () -> {
                // Without latency, the events arrive before the statement takes effect.
                sim.network().setLatency(Duration.ZERO, Duration.ZERO);
                sim.network().heal("db1", "db3");
            });

            sim.faults().endOutage("db3");

            sim.await(
                    "Quorate to stop trying to repoint db3",
                    () -> sim.state()
                            .recoveries()
                            .serverStatuses()
                            .of(sim.key("db3"))
                            .filter(status -> status.state() == ServerStatus.State.REPOINT_PENDING)
                            .isEmpty());
            assertThat(sim.server("db3").rows()).hasSizeGreaterThan(50);
            assertThat(sim.server("db3").source()).contains(sim.key("db1"));
        });
    }

    @Test
    void aResumedFailoverReportsTheFirstCandidateAsLostIfItsReplicationWasReset() {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().onStatement(statementOn("db2", Kind.RESET_REPLICATION), StatementOutcome.LOSE_REPLY);
            sim.faults()
                    .beforeStatement(
                            statementOn("db3", Kind.MAKE_WRITABLE),
                            () -> sim.faults().crashLeader(SECOND));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().result().orElseThrow().lostReplicas())
                    .containsExactly(sim.key("db2"));
            sim.sleep(Duration.ofSeconds(30));
            sim.settle();
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db3"));
        });
    }

    @Test
    void aResumedFailoverStartsTheRepointedReplicasIfTheSuccessorIsUnreachable() {
        Simulation.run(sim -> {
            startCluster(sim, "db1", "db2", "db3");
            sim.faults().beforeStatement(statementOn("db3", Kind.START_REPLICATION), () -> {
                sim.faults().crashLeader(SECOND);
                sim.faults().kill("db2");
            });

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            assertThat(sim.server("db3").instance().channel().orElseThrow().isStoppedByOperator())
                    .isFalse();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverIsRolledBackIfThePrimaryRestartsWritableDuringTheCatchUp(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2");
            sim.server("db2").setConnectRetry(SECOND);
            sim.start();
            sim.faults().beforeStatement(statementOn("db1", Kind.SET_READ_ONLY), () -> {
                sim.faults().slowApplier("db2", SECOND);
                sim.network().addClient("app").write(sim.server("db1"));
                sim.faults().runAfter(Duration.ofMillis(200), () -> sim.faults().kill("db1"));
                sim.faults()
                        .runAfter(Duration.ofMillis(500), () -> sim.faults().restart("db1", /* isWritable= */ true, 0));
            });

            var _ = sim.takeOver("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.settle();
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db1"));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverTargetThatAcceptedWritesRemainsTheSuccessorAfterItRestarts(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            startCluster(sim, "db1", "db2");
            sim.faults()
                    .beforeStatement(
                            statementOn("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().isolateLeader(SECOND));
            sim.faults().beforeStatement(statementOn("db2", Kind.STOP_REPLICATION), () -> {
                sim.network().addClient("app").write(sim.server("db2"));
                sim.faults().crashLeader(SECOND);
                sim.faults().kill("db2");
                sim.faults().endOutage("db2");
            });

            var _ = sim.takeOver("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            assertThat(sim.server("db1").isWritable()).isFalse();
        });
    }

    private static void startCluster(Simulation sim, String primary, String... replicas) {
        sim.addCluster(primary, replicas);
        sim.addLoad(Duration.ofMillis(100));
        sim.start();
    }

    private static Predicate<Statement> statementOn(String host, Kind kind) {
        return statement ->
                statement.kind() == kind && statement.server().name().equals(host);
    }

    /** Crashes the leader after each of the first {@code times} commits of a change of this type. */
    private static void crashLeaderAfter(Simulation sim, Class<? extends Change> changeType, int times) {
        sim.raft().listen(new SimRaft.Listener() {
            private int remainingCrashes = times;

            @Override
            public void committed(String node, Change change, Transition transition) {
                if (changeType.isInstance(change) && remainingCrashes-- > 0) {
                    sim.faults().crashLeader(SECOND);
                }
            }
        });
    }
}
