package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A takeover that loses a server after the switch. */
class UnfinishedTakeoverTest {

    /** The target still serves clients and replicas, so its commits need an acknowledging replica. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void commitsCompleteIfTheNodesLoseTheTargetAfterTheSwitch(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db3").enableSemiSyncReplica();
            sim.start();
            sim.faults()
                    .beforeStatement(
                            statement -> sim.server("db2").isWritable(),
                            () -> sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES));

            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.awaitRecovery();

            for (String replica : List.of("db1", "db3")) {
                sim.await(
                        "replication on " + replica,
                        () -> sim.server(replica).isReplicating()
                                && sim.server(replica).source().equals(Optional.of(sim.key("db2"))));
            }
            Write write = sim.network().addClient("tester").write(sim.server("db2"));
            sim.await("a commit", write::isAcknowledged);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false"})
    void aReplicaThatMissedItsMoveIsRepointedWhenItReturns(Flavor flavor, boolean leaderCrashes) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, 2);
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            sim.start();
            sim.sleep(Duration.ofSeconds(20));
            sim.faults().beforeStatement(statement -> sim.server("db2").isWritable(), () -> {
                sim.faults().kill("db3");
                if (leaderCrashes) {
                    sim.faults().crashLeader(Duration.ofSeconds(5));
                }
            });
            var _ = sim.takeOver("db1", Optional.of("db2"));
            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            Write write = sim.network().addClient("tester").write(sim.server("db2"));

            sim.faults().restart("db3", /* isWritable= */ false, 0);

            sim.await("a commit", write::isAcknowledged);
            sim.await("the move", () -> sim.server("db3").source().equals(Optional.of(sim.key("db2"))));
            sim.settle();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "MYSQL, START_REPLICATION, false",
        "MYSQL, CHANGE_SOURCE, false",
        "MYSQL, CHANGE_SOURCE, true",
        "MARIADB, START_REPLICATION, false"
    })
    void theOldPrimaryIsAttachedWhenItReturns(Flavor flavor, Statement.Kind step, boolean leaderCrashes) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "never");
            sim.start();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server().name().equals("db1") && statement.kind() == step, () -> {
                                sim.faults().beginOutage("db1", Outage.ISOLATE);
                                if (leaderCrashes) {
                                    sim.faults().crashLeader(Duration.ofSeconds(5));
                                }
                            });
            var _ = sim.takeOver("db1", Optional.of("db2"));
            RecoveryRecord takeover = sim.awaitRecovery();
            assertThat(takeover.successor()).contains(sim.key("db2"));

            sim.faults().endOutage("db1");

            sim.await("replication on db1", sim.server("db1")::isReplicating);
            Write write = sim.network().addClient("tester").write(sim.server("db2"));
            sim.await("a commit", write::isAcknowledged);
            assertThat(takeover.result().orElseThrow().lostReplicas()).containsExactly(sim.key("db1"));
            sim.settle();
        });
    }

    /** No other replica can supply the replication account, and the two servers look like co-primaries. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aPairKeepsItsNewPrimaryIfTheNodesLoseItAfterTheSwitch(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2");
            RecommendedConfiguration.applyTo(sim);
            sim.start();
            sim.sleep(Duration.ofSeconds(20));
            sim.faults()
                    .beforeStatement(
                            statement -> sim.server("db2").isWritable(),
                            () -> sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES));

            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.awaitRecovery();
            sim.sleep(Duration.ofSeconds(20));

            assertThat(sim.state().clusters().byName())
                    .containsOnlyKeys(sim.key("db2").toString());
            Write write = sim.network().addClient("tester").write(sim.server("db2"));
            sim.await("a commit", write::wasAcknowledgedByReplicas);
            sim.faults().endOutage("db2");
            sim.await("the reset of db2", () -> sim.server("db2").source().isEmpty());
            sim.settle();
        });
    }

    /** The paused node tries to roll its own takeover back when it resumes, but the next leader has killed its session. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeposedLeadersRollbackCannotMeetTheNextChangeOfRoles(boolean isForced) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.addLoad(Duration.ofMillis(100));
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(4), values -> true);
            sim.start();
            String firstLeader = sim.raft().leader().orElseThrow();
            List<Statement> switches = new ArrayList<>();
            sim.watchStatements(statement -> {
                if (statement.server() == sim.server("db1")
                        && List.of(Statement.Kind.SET_READ_ONLY, Statement.Kind.MAKE_WRITABLE)
                                .contains(statement.kind())) {
                    switches.add(statement);
                }
            });
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.SET_READ_ONLY,
                            () -> sim.faults().pauseLeader(Duration.ofSeconds(5)));
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.await(
                    "the rollback",
                    () -> sim.recoveries().size() == 2
                            && !sim.recoveries().get(1).isRunning());

            switches.clear();

            sim.await(
                    isForced ? sim.forceFailover("db1", Optional.of("db2")) : sim.takeOver("db1", Optional.of("db2")));

            sim.sleep(Duration.ofSeconds(10));
            assertThat(switches).isNotEmpty().extracting(Statement::node).doesNotContain(firstLeader);
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db2"));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailedCopyOfTheReplicationAccountIsRepeated(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2");
            sim.start();
            sim.faults()
                    .onStatement(statement -> statement.kind() == Statement.Kind.CHANGE_CHANNEL, StatementOutcome.FAIL);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.recoveries().get(0).result().orElseThrow().lostReplicas())
                    .isEmpty();
            assertThat(sim.server("db1").isReplicating()).isTrue();
        });
    }

    @Test
    void anOldPrimaryThatRestartsWritableIsSetReadOnlyWhileTheTakeoverStillRuns() {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            sim.addCluster("db1", "db2");
            sim.start();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().kill("db1"));
            sim.faults()
                    .onStatement(
                            statement -> statement.server() == sim.server("db2")
                                    && statement.server().isWritable(),
                            StatementOutcome.LOSE_REPLY);
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.await("the switch", sim.server("db2")::isWritable);
            sim.sleep(Duration.ofSeconds(1));

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            assertThat(sim.waitUntil(sim.server("db1")::isReadOnly, Duration.ofSeconds(2)))
                    .isTrue();
            assertThat(sim.recoveries().get(0).isRunning()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldPrimaryThatReturnsWritableWhileItIsAttachedAcknowledgesNothing(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.servers().forEach(SimServer::enableSemiSyncReplica);
            script.start();
            List<Write> lateWrites = new ArrayList<>();
            sim.faults().beforeStatement(RoleChangeScript.on("db2", Kind.MAKE_WRITABLE), () -> {
                sim.faults().kill("db1");
                sim.faults().runAfter(Duration.ofNanos(1), () -> sim.network().cut("db1", "db3"));
            });
            sim.faults().beforeStatement(RoleChangeScript.on("db2", Kind.RESET_REPLICATION), () -> {
                sim.faults().restart("db1", /* isWritable= */ true, 0);
                lateWrites.add(sim.network().addClient("late").write(sim.server("db1")));
            });

            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(lateWrites).singleElement().matches(write -> !write.isAcknowledged());
            assertThat(sim.server("db1").isReplicating()).isFalse();
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aClusterDowntimeFromBeforeATakeoverDoesNotKeepItsOldPrimaryOut(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            new SimOperator(sim, sim.checkedCluster(sim.server("db1"))).beginClusterDowntime();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().kill("db1"));
            sim.await(sim.takeOver("db1", Optional.of("db2")));

            sim.faults().endOutage("db1");

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTargetThatReturnsWithItsOldSourceIsNotTakenForAChangeByHand(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            script.start();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Kind.STOP_REPLICATION),
                            () -> sim.faults().kill("db2"));
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            assertThat(sim.tags("db2")).containsKey("replaced-source");

            sim.faults().restart("db2", /* isWritable= */ false, 0);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.state()
                            .recoveries()
                            .serverStatuses()
                            .of(sim.key("db1"))
                            .map(ServerStatus::state))
                    .isNotEqualTo(Optional.of(ServerStatus.State.RELEASED));
            assertThat(sim.server("db2").source()).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResetTargetThatRestartsBeforeTheTakeoverIsRecordedReplicatesAgain(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Statement.Kind.MAKE_WRITABLE),
                            () -> sim.faults().isolateLeader(Duration.ofSeconds(6)));
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db1", Statement.Kind.STOP_REPLICATION),
                            () -> sim.faults().kill("db1"));

            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.await("the reset", () -> sim.server("db2").source().isEmpty());
            script.restart("db2", /* isWritable= */ false, 0);
            sim.faults().restart("db1", /* isWritable= */ true, 0);

            script.awaitCluster("db1", "db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldPrimaryThatTheTakeoverHasLostIsSetReadOnlyAsSoonAsItReturns(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Statement.Kind.MAKE_WRITABLE),
                            () -> sim.faults().kill("db1"));
            var _ = sim.takeOver("db1", Optional.of("db2"));
            assertThat(sim.awaitRecovery().result().orElseThrow().lostReplicas())
                    .containsExactly(sim.key("db1"));
            sim.sleep(Duration.ofSeconds(11));

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            assertThat(sim.waitUntil(sim.server("db1")::isReadOnly, Duration.ofMillis(500)))
                    .isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, 0", "MYSQL, 1", "MARIADB, 0", "MARIADB, 1"})
    void aTargetThatReturnsWritableTakesOverFromAPrimaryThatHasRestarted(Flavor flavor, int lostTransactions) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(RoleChangeScript.on("db2", Statement.Kind.MAKE_WRITABLE), () -> {
                sim.faults().beginOutage("db2", Outage.HANG);
                script.restart("db1", /* isWritable= */ false, lostTransactions);
            });
            var _ = sim.takeOver("db1", Optional.of("db2"));
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults().endOutage("db2");
            sim.await("the late statement", sim.server("db2")::isWritable);

            sim.await("db2 to be detached", () -> sim.server("db2").source().isEmpty());

            script.awaitCluster("db2", "db3");
            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }
}
