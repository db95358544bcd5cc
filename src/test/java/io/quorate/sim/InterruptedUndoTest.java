package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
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

/** If a leader stops a replica and then loses its lease, the next leader restarts the replica or reports it. */
class InterruptedUndoTest {

    private static final Duration DOWNTIME = Duration.ofSeconds(1);

    @ParameterizedTest
    @EnumSource(names = {"STOP_REPLICATION", "CHANGE_SOURCE"})
    void aResumedTakeoverRestartsASiblingWhoseMoveWasInterrupted(Kind interruptedStatement) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.faults().beforeStatement(statementOn("db3", interruptedStatement), sim.faults()::transferLeadership);

            takeOver(sim);

            assertReplicates(sim, "db3", "db1");
            sim.settle();
        });
    }

    /** The primary needs the acknowledgements of db3, so db3 is repointed only after the promotion. */
    @Test
    void aResumedTakeoverRestartsOnlyTheSiblingsThatWereRunning() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db3").enableSemiSyncReplica();
            sim.start();
            sim.faults().stopReplica("db4");
            sim.faults()
                    .beforeStatement(
                            statementOn("db3", Kind.CHANGE_SOURCE),
                            () -> sim.faults().crashLeader(DOWNTIME));

            RecoveryRecord resumedRecovery = takeOver(sim);

            assertThat(resumedRecovery.successor()).contains(sim.key("db2"));
            assertReplicates(sim, "db3", "db2");
            assertThat(sim.server("db4").isReplicating()).isFalse();
        });
    }

    @Test
    void aResumedTakeoverReportsASiblingThatItCannotReach() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.faults().beforeStatement(statementOn("db3", Kind.CHANGE_SOURCE), () -> {
                sim.faults().crashLeader(DOWNTIME);
                sim.faults().runAfter(Duration.ofMillis(10), () -> sim.faults().kill("db3"));
            });

            RecoveryRecord resumedRecovery = takeOver(sim);

            assertThat(resumedRecovery.result().orElseThrow().errors()).anyMatch(error -> error.startsWith("db3:3306"));
        });
    }

    @Test
    void aResumedTakeoverRestartsASiblingAlthoughTheTargetIsDown() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.faults().beforeStatement(statementOn("db3", Kind.STOP_REPLICATION), () -> {
                sim.faults().transferLeadership();
                sim.faults().kill("db2");
            });

            takeOver(sim);

            assertReplicates(sim, "db3", "db1");
        });
    }

    /** The target restarts read-only, before or after its replication is reset, and may have writes that db1 lacks. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTakeoverIsNotRolledBackOnceItsTargetHasBeenWritable(boolean crashesAfterReplicationReset) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            Runnable crash = () -> {
                sim.faults().crashLeader(DOWNTIME);
                sim.faults().kill("db2");
                sim.faults().runAfter(Duration.ofMillis(100), () -> sim.faults().endOutage("db2"));
            };
            if (crashesAfterReplicationReset) {
                sim.faults().beforeStatement(statementOn("db1", Kind.CHANGE_SOURCE), crash);
            } else {
                // The new primary is published while this statement is unanswered.
                sim.faults().onStatement(statementOn("db2", Kind.STOP_REPLICATION), StatementOutcome.LOSE_REQUEST);
                sim.faults()
                        .beforeStatement(
                                statementOn("db2", Kind.MAKE_WRITABLE),
                                () -> sim.faults().runAfter(Duration.ofMillis(200), crash));
            }

            RecoveryRecord resumedRecovery = takeOver(sim);

            assertThat(sim.server("db1").isWritable()).isFalse();
            assertThat(resumedRecovery.successor()).contains(sim.key("db2"));
            assertThat(resumedRecovery.result().orElseThrow().isSuccessful()).isFalse();
            assertReplicates(sim, "db1", "db2");
        });
    }

    @Test
    void theNextLeaderFinishesTheRollbackOfATakeover() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.faults().onStatement(statementOn("db2", Kind.MAKE_WRITABLE), StatementOutcome.FAIL);
            sim.faults()
                    .beforeStatement(
                            statementOn("db3", Kind.STOP_REPLICATION)
                                    .and(statement -> sim.server("db3").source().equals(Optional.of(sim.key("db2")))),
                            sim.faults()::transferLeadership);

            takeOver(sim);

            assertThat(sim.server("db1").isWritable()).isTrue();
            assertReplicates(sim, "db3", "db1");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRollbackOfAFailoverFinishesWhenTheLeaderRegainsItsLease(boolean isVetoed) {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(5), values -> {
                if (!sim.server("db1").isUp()) {
                    sim.faults().restart("db1", /* isWritable= */ true, /* lostTransactions= */ 0);
                    sim.faults().suspendLease(Duration.ofSeconds(4));
                }
                return !isVetoed;
            });

            sim.faults().kill("db1");
            sim.awaitRecovery();

            sim.sleep(DOWNTIME);
            assertReplicates(sim, "db2", "db1");
            assertReplicates(sim, "db3", "db1");
            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db1"));
        });
    }

    /** Starts a takeover by db2, and returns the recovery that ends it. */
    private static RecoveryRecord takeOver(Simulation sim) {
        var _ = sim.takeOver("db1", Optional.of("db2"));
        return sim.awaitRecovery();
    }

    private static Predicate<Statement> statementOn(String host, Kind kind) {
        return statement ->
                statement.kind() == kind && statement.server().name().equals(host);
    }

    private static void assertReplicates(Simulation sim, String replica, String source) {
        assertThat(sim.server(replica).source()).contains(sim.key(source));
        assertThat(sim.server(replica).isReplicating()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResumedForcedFailoverEndsIfAReplicaShowsThatTheUnreachablePrimaryTakesWrites(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addLoad(Duration.ofMillis(50)).useServer(sim.server("db1"));
            script.start();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), () -> {
                                script.crashLeader();
                                sim.faults().startReplica("db3");
                            }));
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);

            var _ = sim.forceFailover("db1", Optional.of("db2"));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            assertThat(sim.recoveries())
                    .hasSize(2)
                    .allMatch(recovery -> recovery.successor().isEmpty());
            sim.faults().endOutage("db1");
            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaStartedByHandRunsAgainIfTheLeaderDiesDuringItsMove(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            sim.faults().stopReplica("db3");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.faults().startReplica("db3"));
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db3", Kind.STOP_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), script::crashLeader));

            var _ = sim.takeOver("db1", Optional.of("db2"));

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.recoveries()).hasSize(2);
            script.awaitCluster("db2", "db1", "db3");
        });
    }
}
