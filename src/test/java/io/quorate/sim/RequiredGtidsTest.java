package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostCommits;
import io.quorate.model.PromotionRule;
import io.quorate.model.findings.FindingCode;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A transaction that Quorate has once seen in a cluster reaches the next primary, or its loss is reported. */
class RequiredGtidsTest {

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aNewPrimaryThatLosesItsPredecessorsCommitsIsReportedAndNotReopened(Flavor flavor, boolean isWritable) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            script.awaitCluster("db1", "db2");
            sim.faults().kill("db1");
            sim.awaitRecovery();
            new SimOperator(sim, sim.checkedClusters().get(0)).acknowledgeRecoveries();
            script.crashLeader();
            sim.sleep(SEVERAL_PROBES);

            script.restart("db2", isWritable, 1);
            sim.sleep(SEVERAL_PROBES);

            assertThat(TestTags.entryIn(sim.tags("db2"), LostCommits.class).map(LostCommits::certainty))
                    .contains(LostCommits.Certainty.KNOWN);
            assertThat(sim.server("db2").isWritable()).isEqualTo(isWritable);
            assertThat(sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster("db2")))
                    .anyMatch(finding -> finding.is(FindingCode.COMMITS_LOST));
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aNewPrimaryThatRestartsIntactIsReopened(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.sleep(SEVERAL_PROBES);

            script.restart("db2", /* isWritable= */ false, 0);

            script.awaitCluster("db2", "db3");
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.tags("db2")).doesNotContainKey(LostCommits.TAG);
            assertThat(sim.state().intents()).isEmpty();
        });
    }

    @Test
    void aFailoverThatCannotGetTheRequiredTransactionsIsRefusedBeforeItChangesAServer() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, true);
            sim.configure(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS, 1);
            sim.hooks().set(HookPoint.FENCING, Duration.ZERO, values -> {
                sim.faults().kill("db2");
                return true;
            });
            script.start();
            script.killPrimaryAheadOf("db3");
            sim.sleep(SEVERAL_PROBES);
            List<Statement> statements = new ArrayList<>();
            sim.watchStatements(statements::add);

            sim.sleep(Duration.ofMinutes(1));

            assertThat(sim.servers()).noneMatch(SimServer::isWritable);
            assertThat(statements).noneMatch(statement -> statement.kind() == Kind.STOP_REPLICATION);
            assertThat(sim.readiness("db1").state()).isNotEqualTo(Readiness.State.READY);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theNextLeaderReportsWhatACandidateHasLostInARestart(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), () -> {
                script.crashLeader();
                script.restart("db2", /* isWritable= */ true, 1);
            });

            script.killPrimaryAheadOf("db3");

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isFalse();
            assertThat(TestTags.entryIn(sim.tags("db2"), LostCommits.class).map(LostCommits::certainty))
                    .contains(LostCommits.Certainty.KNOWN);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theNextLeaderReportsWhatOnlyALostCandidateHad(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.configure(RecoveryKeys.FAIL_MASTER_PROMOTION_ON_KNOWN_LOSS, false);
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.RESET_REPLICATION), () -> {
                script.crashLeader();
                sim.faults().kill("db2");
            });

            script.killPrimaryAheadOf("db3");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
            assertThat(TestTags.entryIn(sim.tags("db3"), LostCommits.class).map(LostCommits::certainty))
                    .contains(LostCommits.Certainty.KNOWN);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theSuccessorCopiesFromTheReplicaOfALostCandidate(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            script.start();
            sim.setPromotionRule("db4", PromotionRule.MUST_NOT);
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.RESET_REPLICATION),
                            () -> sim.faults().kill("db2"));

            Write last = script.killPrimaryAheadOf("db3");

            assertThat(sim.awaitRecovery().result().orElseThrow().isSuccessful())
                    .isTrue();
            script.awaitCluster("db3", "db4");
            assertThat(sim.server("db3").hasRowOf(last)).isTrue();
        });
    }

    @Test
    void aTakeoverKeepsAnErrantReplicaBelowThePrimaryUntilTheSwitch() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            sim.faults().writeErrantTransaction("db3");
            sim.sleep(SEVERAL_PROBES);
            List<InstanceKey> sourceAtSwitch = new ArrayList<>();
            sim.faults()
                    .beforeStatement(
                            on("db2", Kind.MAKE_WRITABLE),
                            () -> sim.server("db3").source().ifPresent(sourceAtSwitch::add));

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sourceAtSwitch).containsExactly(sim.key("db1"));
            assertThat(sim.server("db3").source()).contains(sim.key("db2"));
        });
    }

    @Test
    void aCandidateWhoseErrantTransactionBlocksItsCatchUpIsPromotedOnlyIfNamed() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS, List.of("db3"));
            sim.servers().forEach(server -> server.setGtidStrictMode(true));
            script.start();
            sim.faults().writeErrantTransaction("db2");
            sim.sleep(SEVERAL_PROBES);
            script.killPrimaryAheadOf("db2");
            assertThat(sim.awaitRecovery().successor()).isEmpty();

            assertThat(sim.server("db2").isApplierBroken()).isFalse();
            sim.await(sim.recover("db1", Optional.of("db2")));

            script.awaitCluster("db2");
            assertThat(TestTags.entryIn(sim.tags("db2"), LostCommits.class).map(LostCommits::certainty))
                    .contains(LostCommits.Certainty.KNOWN);
        });
    }

    @Test
    void aPrimaryThatReturnsIsNotRequiredToHoldTheErrantTransactionsOfAReplica() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.setPromotionRule("db3", PromotionRule.MUST_NOT);
            sim.faults().writeErrantTransaction("db3");
            sim.sleep(SEVERAL_PROBES);
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(2), values -> {
                sim.faults().restart("db1", /* isWritable= */ false, 0);
                return true;
            });

            // No node knows the primary's GTIDs after its restart.
            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(1)));
            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            script.awaitCluster("db1", "db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aPrimaryStaysReadOnlyWhileOnlyAnIndirectReplicaHoldsItsLostCommit(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.addReplica("db4", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().stopReplica("db3");
            Write write = script.commit("db1");
            sim.await("the row on db4", () -> sim.server("db4").hasRowOf(write));
            sim.faults().stopReplica("db4");

            sim.faults().kill("db2");
            script.restart("db1", /* isWritable= */ false, 1);
            sim.faults().restart("db2", /* isWritable= */ false, 1);

            assertThat(sim.waitUntil(sim.server("db1")::isWritable, Duration.ofMinutes(1)))
                    .isFalse();
            assertThat(sim.cluster("db1").diagnoses())
                    .anyMatch(diagnosis -> diagnosis.code() == DiagnosisCode.PRIMARY_IDENTITY_CHANGED);
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, 0", "MYSQL, 1", "MARIADB, 0", "MARIADB, 1"})
    void aLossIsNoticedAlthoughTheReplicaKeepsItsDeadConnection(Flavor flavor, int lostCommits) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            Write write = script.commit("db1");
            sim.await("the row on db2", () -> sim.server("db2").hasRowOf(write));

            sim.faults().beginOutage("db1", Faults.Outage.POWER_OFF);
            sim.faults().restart("db1", /* isWritable= */ true, lostCommits);
            script.commit("db1");
            sim.sleep(Duration.ofMinutes(2));

            assertThat(sim.tags("db2").containsKey(IncompleteData.TAG)).isEqualTo(lostCommits > 0);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRestartedPrimaryIsReopenedAlthoughAFormerPrimaryHasPassedOnAnErrantWrite(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            script.commit("db1");
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.addReplica("db3", "db1");
            sim.faults().writeErrantTransaction("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            for (int restart = 0; restart < 2; restart++) {
                script.restart("db2", /* isWritable= */ false, 0);

                assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofMinutes(2)))
                        .isTrue();
                sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            }
        });
    }
}
