package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryCost.Reason;
import io.quorate.model.RecoveryCost.Verdict;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.FindingCode;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.model.gtid.GtidSet;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.WaitEnd;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each recovery states what it has cost, and later probes correct that. */
class RecoveryCostTest {

    private static final Duration SEVERAL_PROBES = Duration.ofSeconds(12);

    private static void asynchronous(Flavor flavor, boolean isDurable, Consumer<RoleChangeScript> test) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.servers().forEach(server -> server.setDurable(isDurable));
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            test.accept(script);
        });
    }

    private static void lossless(Flavor flavor, Consumer<RoleChangeScript> test) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            RecommendedConfiguration.applyTo(sim);
            sim.addCluster("db1", "db2", "db3");
            sim.servers().forEach(server -> server.setDurable(true));
            script.start();
            sim.await(
                    "the guarantee",
                    () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
            sim.sleep(SEVERAL_PROBES);
            test.accept(script);
        });
    }

    private static RecoveryRecord latest(Simulation sim) {
        return sim.recoveries().stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private static RecoveryCost cost(Simulation sim) {
        return latest(sim).cost().orElseThrow();
    }

    private static boolean isLossReported(Simulation sim) {
        return sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster("db2")).stream()
                .anyMatch(finding ->
                        finding.is(FindingCode.COMMITS_LOST) && finding.severity() == FindingSeverity.CRITICAL);
    }

    private static void assertNames(RecoveryCost cost, Write write) {
        RecoveryRecord.Loss loss = cost.transactions().orElseThrow();
        assertThat(GtidSet.parse(loss.transactions())).isEqualTo(write.gtid().orElseThrow());
        assertThat(loss.count()).contains(1L);
    }

    private static Write commitWithoutReplicas(RoleChangeScript script) {
        script.sim().faults().delayReceiver("db2", Duration.ofMinutes(1));
        script.sim().faults().delayReceiver("db3", Duration.ofMinutes(1));
        return script.commit("db1");
    }

    private static void failOver(Simulation sim) {
        sim.faults().kill("db1");
        sim.awaitRecovery();
        sim.sleep(SEVERAL_PROBES);
    }

    private static void returnOldPrimary(Simulation sim, int lostTransactions) {
        sim.faults().restart("db1", /* isWritable= */ false, lostTransactions);
        sim.sleep(SEVERAL_PROBES);
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anAsynchronousFailoverHasLostNothingOnlyOnceTheOldPrimaryShowsThat(Flavor flavor) {
        asynchronous(
                flavor,
                /* isDurable= */ true,
                script -> {
                    Simulation sim = script.sim();
                    failOver(sim);
                    assertThat(cost(sim).reason()).isEqualTo(Reason.ASYNCHRONOUS);
                    assertThat(isLossReported(sim)).isFalse();
                    script.commit("db2");
                    script.crashLeader();
                    sim.sleep(SEVERAL_PROBES);

                    returnOldPrimary(sim, 0);

                    assertThat(cost(sim).reason()).isEqualTo(Reason.OLD_PRIMARY_COMPARED);
                    assertThat(sim.server("db1").isReplicating()).isTrue();
                });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, true", "MARIADB, true", "MYSQL, false", "MARIADB, false"})
    void whatADelayedDonorAppliesDuringTheFailoverIsNotLost(Flavor flavor, boolean appliesEverything) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, false);
            script.start();
            sim.faults().delayReceiver("db2", Duration.ofMinutes(5));
            Write applied = script.commit("db1");
            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(applied));
            sim.server("db3").setSqlDelay(Duration.ofSeconds(20));
            Write fetchedLate = script.commit("db1");
            sim.sleep(Duration.ofSeconds(appliesEverything ? 0 : 10));
            Write last = script.commit("db1");
            // The catch-up ends 6 or 7 s after the crash. db3 applies the next commit 9 s after it, before the stop
            // arrives.
            sim.sleep(Duration.ofSeconds(appliesEverything ? 11 : 1));
            sim.network().setStatementDelay(Duration.ofSeconds(4));
            sim.network().hideSessions();
            Predicate<Statement> endsCatchUp = statement -> statement.kind() == Kind.STOP_REPLICATION
                    && statement.server().source().equals(Optional.of(sim.key("db3")));
            sim.faults()
                    .beforeStatement(
                            endsCatchUp,
                            () -> assertThat(sim.server("db2").hasRowOf(fetchedLate))
                                    .isFalse());
            sim.faults().onStatement(endsCatchUp, StatementOutcome.DELAY);

            failOver(sim);

            assertThat(sim.server("db2").hasRowOf(fetchedLate)).isTrue();
            assertThat(sim.server("db2").hasRowOf(last)).isEqualTo(appliesEverything);
            if (appliesEverything) {
                assertThat(cost(sim).reason()).isEqualTo(Reason.ASYNCHRONOUS);
                assertThat(sim.server("db3").source()).contains(sim.key("db2"));
            } else {
                assertNames(cost(sim), last);
                assertThat(latest(sim).result().orElseThrow().errors())
                        .as("the planned count")
                        .noneMatch(error -> error.contains("2 transactions"));
            }
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aProbeFromBeforeThePolicyDisabledSemiSyncProvesNothing(Flavor flavor) {
        lossless(flavor, script -> {
            Simulation sim = script.sim();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.SET_SEMI_SYNC
                                    && statement.server().name().equals("db1"),
                            sim.faults()::transferLeadership);
            String clusterId =
                    sim.checkedCluster(sim.server("db1")).entry().orElseThrow().id();
            sim.commit(new ClusterChange.SetPolicy(clusterId, false, new TreeMap<>(Map.of("durability", "async"))));
            sim.await("asynchronous commits", () -> !sim.server("db1").isSemiSyncActive());
            List.of("db2", "db3").forEach(host -> sim.faults().delayReceiver(host, Duration.ofMillis(300)));
            script.commit("db1");

            failOver(sim);

            assertThat(cost(sim).verdict()).isNotEqualTo(RecoveryCost.Verdict.NOTHING_LOST);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldPrimaryThatDoesNotSyncItsCommitsProvesNothing(Flavor flavor) {
        asynchronous(
                flavor,
                /* isDurable= */ false,
                script -> {
                    Simulation sim = script.sim();
                    commitWithoutReplicas(script);
                    failOver(sim);

                    returnOldPrimary(sim, 1);

                    assertThat(cost(sim).reason()).isEqualTo(Reason.OLD_PRIMARY_NOT_DURABLE);
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLossThatTheOldPrimaryRevealsNeedsANewAcknowledgementAndOutlastsItsEvidence(Flavor flavor) {
        asynchronous(
                flavor,
                /* isDurable= */ true,
                script -> {
                    Simulation sim = script.sim();
                    Write write = commitWithoutReplicas(script);
                    failOver(sim);
                    new SimOperator(sim, sim.checkedClusters().get(0)).acknowledgeRecoveries();
                    script.commit("db2");
                    script.commit("db2");
                    assertThat(cost(sim).verdict()).isEqualTo(Verdict.POSSIBLY_LOST);

                    returnOldPrimary(sim, 0);

                    assertThat(cost(sim).reason()).isEqualTo(Reason.FOUND_ON_OLD_PRIMARY);
                    assertNames(cost(sim), write);
                    assertThat(latest(sim).result().orElseThrow().isSuccessful())
                            .isTrue();
                    assertThat(isLossReported(sim)).isTrue();

                    sim.faults().kill("db1");
                    returnOldPrimary(sim, 1);

                    assertThat(cost(sim).verdict()).isEqualTo(Verdict.LOST);
                    assertNames(cost(sim), write);
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLossThatAProbeHasSeenIsStatedAtOnce(Flavor flavor) {
        asynchronous(
                flavor,
                /* isDurable= */ true,
                script -> {
                    Simulation sim = script.sim();
                    Write write = commitWithoutReplicas(script);
                    sim.sleep(SEVERAL_PROBES);

                    failOver(sim);
                    sim.await(sim.recover("db1", Optional.of("db2")));
                    sim.sleep(SEVERAL_PROBES);

                    assertThat(cost(sim).reason()).isEqualTo(Reason.NOT_REPLICATED);
                    assertNames(cost(sim), write);
                    assertThat(isLossReported(sim)).isTrue();
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSuccessorThatRestartsWithoutItsTransactionsHasLostThem(Flavor flavor) {
        asynchronous(
                flavor,
                /* isDurable= */ false,
                script -> {
                    Simulation sim = script.sim();
                    Write write = script.commit("db1");
                    sim.sleep(SEVERAL_PROBES);
                    failOver(sim);

                    script.restart("db2", /* isWritable= */ false, 1);
                    sim.sleep(SEVERAL_PROBES);

                    RecoveryCost cost = sim.recoveries().get(0).cost().orElseThrow();
                    assertThat(cost.reason()).isEqualTo(Reason.SUCCESSOR_RESTARTED);
                    assertNames(cost, write);
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverAndAForcedFailoverOfARunningPrimaryLoseNothing(Flavor flavor) {
        asynchronous(
                flavor,
                /* isDurable= */ false,
                script -> {
                    Simulation sim = script.sim();
                    sim.await(sim.takeOver("db1", Optional.of("db2")));
                    assertThat(cost(sim).reason()).isEqualTo(Reason.LAST_COMMIT_RECEIVED);
                    sim.sleep(SEVERAL_PROBES);
                    script.commit("db2");

                    sim.await(sim.forceFailover("db2", Optional.of("db3")));

                    assertThat(latest(sim).successor()).contains(sim.key("db3"));
                    assertThat(cost(sim).reason()).isEqualTo(Reason.LAST_COMMIT_RECEIVED);
                });
    }

    /** On MariaDB, the errant transactions put the successor's position beyond the commit that it lacks. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void errantTransactionsOfTheSuccessorDoNotStandInForTheLastCommit(Flavor flavor) {
        asynchronous(
                flavor,
                /* isDurable= */ true,
                script -> {
                    Simulation sim = script.sim();
                    sim.await(sim.takeOver("db1", Optional.of("db2")));
                    sim.sleep(SEVERAL_PROBES);
                    sim.faults().kill("db1");
                    sim.faults().stopReplica("db3");
                    script.commit("db2");
                    sim.faults().writeErrantTransaction("db3");
                    sim.faults().writeErrantTransaction("db3");
                    sim.sleep(SEVERAL_PROBES);

                    sim.await(sim.forceFailover("db2", Optional.of("db3")));

                    assertThat(latest(sim).successor()).contains(sim.key("db3"));
                    assertThat(cost(sim).verdict()).isNotEqualTo(Verdict.NOTHING_LOST);
                });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theCrashOfALosslessPrimaryCostsNothingAlsoIfTheLeaderFails(Flavor flavor) {
        lossless(flavor, script -> {
            Simulation sim = script.sim();
            sim.faults().beforeStatement(RoleChangeScript.on("db2", Kind.MAKE_WRITABLE), script::crashLeader);

            failOver(sim);
            returnOldPrimary(sim, 0);

            assertThat(sim.recoveries())
                    .hasSize(2)
                    .allMatch(recovery -> recovery.cost().orElseThrow().verdict() == Verdict.NOTHING_LOST);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLosslessPrimaryThatIsSeenToCrashCostsNothingDespiteItsWaitingCommit(Flavor flavor) {
        lossless(flavor, script -> {
            Simulation sim = script.sim();
            Write write = beginWaitingCommit(sim);
            failOver(sim);
            assertThat(cost(sim).reason()).isEqualTo(Reason.SEMI_SYNC);

            returnOldPrimary(sim, 0);

            assertThat(write.isAcknowledged()).isFalse();
            assertThat(cost(sim).reason()).isEqualTo(Reason.NEVER_ACKNOWLEDGED);
            assertThat(isLossReported(sim)).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, true", "MYSQL, false", "MARIADB, false"})
    void theCostOfACutOffLosslessPrimaryDependsOnHowItsWaitsHaveEnded(Flavor flavor, boolean isShutDown) {
        lossless(flavor, script -> {
            Simulation sim = script.sim();
            sim.faults().beginOutage("db1", Faults.Outage.ISOLATE);
            Write write = sim.network().addClient("local").write(sim.server("db1"));
            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            sim.sleep(SEVERAL_PROBES);
            assertThat(cost(sim).reason()).isEqualTo(Reason.OLD_PRIMARY_NOT_SEEN);
            assertThat(isLossReported(sim)).isFalse();

            if (isShutDown) {
                sim.server("db1").endWaits(WaitEnd.SHUTDOWN);
                sim.server("db1").finishShutdown();
            } else {
                sim.server("db1").kill();
            }
            sim.server("db1").start(/* writable= */ false);
            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);

            assertThat(write.isAcknowledged()).isEqualTo(isShutDown);
            assertThat(cost(sim).reason())
                    .isEqualTo(isShutDown ? Reason.FOUND_ON_OLD_PRIMARY : Reason.ACKNOWLEDGEMENT_UNKNOWN);
            assertNames(cost(sim), write);
            assertThat(isLossReported(sim)).isTrue();
        });
    }

    private static Write beginWaitingCommit(Simulation sim) {
        sim.faults().delayReceiver("db2", Duration.ofSeconds(1));
        sim.faults().delayReceiver("db3", Duration.ofSeconds(1));
        Write write = sim.network().addClient("waiting").write(sim.server("db1"));
        sim.sleep(Duration.ofMillis(20));
        return write;
    }

    @Test
    void aSuccessorThatAnswersLateFailsTheRecoveryOnlyUntilItsNextProbe() {
        lossless(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db3", Kind.START_REPLICATION),
                            () -> sim.faults().beginOutage("db2", Faults.Outage.HANG));
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isFalse();

            sim.faults().endOutage("db2");
            sim.sleep(SEVERAL_PROBES);

            assertThat(latest(sim).result().orElseThrow().isSuccessful()).isTrue();
        });
    }
}
