package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The best candidate has replicas of its own, and fails during the failover. */
class LostCandidateTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    private static SimCluster start(Simulation sim, Flavor flavor, String... replicas) {
        // By default, a failover that knows of such a loss in time is refused.
        sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, false);
        SimCluster cluster = new SimCluster(sim, flavor, replicas);
        sim.addReplica("below", "best");
        sim.start();
        sim.setPromotionRule("best", PromotionRule.PREFER);
        return cluster;
    }

    private static Predicate<Statement> statementOn(String host, Kind kind) {
        return statement ->
                statement.kind() == kind && statement.server().name().equals(host);
    }

    /** Afterwards only the candidate's replica, named {@code below}, has the last three transactions. */
    private static void restartCandidateWithoutItsLastTransactions(Simulation sim) {
        sim.faults().kill("best");
        sim.faults().restart("best", /* isWritable= */ false, 3);
    }

    private static void assertLossIsReported(Simulation sim, RecoveryRecord recovery) {
        assertThat(sim.network().server(recovery.successor().orElseThrow()).rows())
                .hasSizeLessThan(sim.server("below").rows().size());
        RecoveryRecord.Result result = recovery.result().orElseThrow();
        assertThat(result.isSuccessful()).as("success").isFalse();
        assertThat(result.errors()).anyMatch(error -> error.contains("below:3306"));
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResumedFailoverIsUnsuccessfulIfASecondLevelReplicaIsAheadOfTheSuccessor(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, flavor, "best", "other");
            AtomicBoolean isFirstAttempt = new AtomicBoolean(true);
            sim.hooks().set(HookPoint.FENCING, SECOND, values -> {
                if (isFirstAttempt.getAndSet(false)) {
                    restartCandidateWithoutItsLastTransactions(sim);
                    sim.faults().runAfter(Duration.ZERO, () -> sim.faults().crashLeader(SECOND));
                }
                return true;
            });
            cluster.killPrimaryWithLaggingReplicas("other");

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(sim.recoveries()).hasSize(2);
            assertLossIsReported(sim, recovery);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailoverResumedAfterThePromotionReportsLostTransactions(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, flavor, "best", "other");
            sim.server("below").disableLogReplicaUpdates();
            sim.sleep(Duration.ofSeconds(6));
            sim.hooks().set(HookPoint.FENCING, SECOND, values -> {
                restartCandidateWithoutItsLastTransactions(sim);
                return true;
            });
            sim.faults()
                    .beforeStatement(
                            statementOn("other", Kind.MAKE_WRITABLE),
                            () -> sim.faults().crashLeader(SECOND));
            cluster.killPrimaryWithLaggingReplicas("other");

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(sim.recoveries()).hasSize(2);
            assertLossIsReported(sim, recovery);
        });
    }

    /**
     * Once its replication is reset, the candidate and its replica no longer belong to the failed primary's cluster.
     */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResumedFailoverKeepsTheRowsOfTheCandidateThatThePreviousLeaderReset(Flavor flavor) {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            SimCluster cluster = start(sim, flavor, "best", "other");
            sim.setPromotionRule("below", PromotionRule.MUST_NOT);
            sim.faults().onStatement(statementOn("best", Kind.RESET_REPLICATION), StatementOutcome.LOSE_REPLY);
            sim.faults()
                    .beforeStatement(
                            statementOn("other", Kind.MAKE_WRITABLE),
                            () -> sim.faults().crashLeader(SECOND));
            cluster.killPrimaryWithLaggingReplicas("other");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("other"));
            assertThat(sim.server("other").rows()).isEqualTo(sim.server("best").rows());
        });
    }

    /**
     * The successor itself lost the transactions. After the promotion, neither the successor nor its replica
     * belongs to the failed primary's cluster.
     */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aResumedFailoverChecksTheReplicasOfThePromotedServer(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, flavor, "best", "other");
            sim.hooks().set(HookPoint.PRE_FAILOVER, SECOND, values -> true);
            sim.faults().beforeStatement(statementOn("best", Kind.MAKE_WRITABLE), () -> {
                sim.faults().crashLeader(SECOND);
                sim.faults().suspendLease(Duration.ofSeconds(8));
            });
            cluster.killPrimaryWithLaggingReplicas("other");
            // Before the failover has connected, so that it cannot notice the restart.
            sim.faults().atStep(1, () -> restartCandidateWithoutItsLastTransactions(sim));

            RecoveryRecord recovery = sim.awaitRecovery();
            assertThat(sim.recoveries()).hasSize(2);
            assertLossIsReported(sim, recovery);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRetriedFailoverIsUnsuccessfulIfASecondLevelReplicaIsAheadOfTheSuccessor(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, flavor, "best", "other");
            AtomicBoolean isFirstAttempt = new AtomicBoolean(true);
            sim.hooks().set(HookPoint.FENCING, SECOND, values -> !isFirstAttempt.getAndSet(false));
            cluster.killPrimaryWithLaggingReplicas("other");
            assertThat(sim.awaitRecovery().successor()).isEmpty();
            restartCandidateWithoutItsLastTransactions(sim);
            cluster.acknowledgeAll();

            assertLossIsReported(sim, sim.awaitRecovery());
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anErrantTransactionOnASecondLevelReplicaDoesNotCountAsDataLoss(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim, flavor, "best", "other");
            cluster.writeRowsNotReplicatedTo("other");
            sim.faults().writeErrantTransaction("below");
            sim.faults().kill("primary");
            cluster.startReplication("other");

            assertThat(cluster.successorOf(sim.awaitRecovery()).name()).isEqualTo("best");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaOfTheOnlyCandidateReplacesThatCandidate(Flavor flavor) {
        Simulation.run(sim -> {
            start(sim, flavor, "best");
            sim.faults()
                    .beforeStatement(
                            statementOn("best", Kind.MAKE_WRITABLE),
                            () -> sim.faults().kill("best"));
            sim.faults().onStatement(statementOn("best", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REPLY);
            sim.faults().kill("primary");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("below"));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReturningPrimaryIsSetReadOnlyWhileTheFailoverWaitsForTheCandidateToReply(Flavor flavor) {
        Simulation.run(sim -> {
            sim.network().hideSessions();
            SimCluster cluster = start(sim, flavor, "best", "other");
            sim.faults().onStatement(statementOn("best", Kind.MAKE_WRITABLE), StatementOutcome.LOSE_REPLY);
            sim.faults().kill("primary");
            cluster.await("the promotion", sim.server("best")::isWritable);
            sim.sleep(Duration.ofSeconds(3));
            sim.faults().restart("primary", /* isWritable= */ true, 0);

            sim.sleep(Duration.ofSeconds(3));
            assertThat(sim.recoveries()).singleElement().matches(RecoveryRecord::isRunning);
            assertThat(cluster.writableServers()).containsExactly("best");
            assertThat(sim.awaitRecovery().result().orElseThrow().errors())
                    .anyMatch(error -> error.contains("primary:3306") && error.contains("set-writeable"));
            sim.settle();
        });
    }
}
