package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.demo.sandbox.LosslessSemiSync;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Recoveries of a running primary and of a dead co-primary, each under write load. */
class RunningPrimaryIT {

    private static final Map<String, ?> SEMI_SYNC_RECOVERY = Map.of(
            "RecoverLockedSemiSyncMaster",
            true,
            "DetectSemiSyncEnforcedQuery",
            "SELECT 1",
            "ReasonableLockedSemiSyncMasterSeconds",
            1);

    private static RecoveryRecord awaitSuccessfulRecovery(FailoverFixture fixture, RecoveryKind kind, String code) {
        RecoveryRecord recovery = fixture.awaitRecovery();
        assertThat(recovery.result().orElseThrow().isSuccessful())
                .as("%s", fixture.steps(recovery))
                .isTrue();
        assertThat(recovery.kind()).isEqualTo(kind);
        assertThat(recovery.failure().analysis()).isEqualTo(code);
        return recovery;
    }

    @Test
    @Tag("long") // Also covered in the simulation by sim.cases.RunningPrimaryTest
    void aReadOnlyPrimaryIsMadeWritableUnlessItIsInMaintenance() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MYSQL_8_0,
                builder -> builder.replicas(1),
                Map.of("RecoverNonWriteableMaster", true))) {
            SandboxServer primary = fixture.primary();
            String path = "/" + primary.key().host() + "/" + primary.key().port();
            fixture.operator().command("begin-maintenance" + path + "/ann/checks");
            primary.execute("SET GLOBAL super_read_only = 1");
            fixture.awaitView(
                    "the node sees that the primary is read-only",
                    view -> view.member(primary.key())
                            .flatMap(member -> member.instance())
                            .map(instance -> instance.isReadOnly())
                            .orElse(false));
            fixture.awaitProbeRounds(1);
            assertThat(fixture.recoveries()).isEmpty();

            fixture.operator().command("end-maintenance" + path);
            RecoveryRecord recovery =
                    awaitSuccessfulRecovery(fixture, RecoveryKind.WRITABILITY, "NoWriteableMasterStructureWarning");
            assertThat(recovery.successor()).contains(primary.key());
            assertThat(ServerInspector.of(primary).isReadOnly()).isFalse();
            assertThat(ServerInspector.of(primary).isSuperReadOnly()).isFalse();

            // The primary is recorded as its own successor, which must not block a failover.
            primary.kill();
            fixture.assertThatRecovery(fixture.awaitRecovery(2)).replicatesToAllReplicas();
        }
    }

    @Test
    void enablesSemiSyncOnOneReplicaOfALockedPrimary() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4, builder -> builder.replicas(2), SEMI_SYNC_RECOVERY)) {
            fixture.awaitMoreRows(20);
            fixture.primary()
                    .execute(
                            "SET GLOBAL rpl_semi_sync_master_timeout = 600000",
                            "SET GLOBAL rpl_semi_sync_master_enabled = 1");
            RecoveryRecord recovery = awaitSuccessfulRecovery(fixture, RecoveryKind.SEMI_SYNC, "LockedSemiSyncMaster");
            assertThat(recovery.successor()).contains(fixture.primary().key());
            fixture.awaitMoreRows(20);
            assertThat(fixture.primary().queryOne("SELECT @@GLOBAL.rpl_semi_sync_master_enabled"))
                    .contains("1");
            assertThat(fixture.servers().replicas())
                    .filteredOn(replica -> replica.queryOne("SELECT @@GLOBAL.rpl_semi_sync_slave_enabled")
                            .equals(Optional.of("1")))
                    .hasSize(1);
        }
    }

    /** Commits are waiting, but for less than {@code ReasonableLockedSemiSyncMasterSeconds} so far. */
    @Test
    void aShortSemiSyncWaitIsOnlyDiagnosedAsAHypothesis() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4,
                builder -> builder.replicas(2),
                Map.of(
                        "RecoverLockedSemiSyncMaster",
                        true,
                        "DetectSemiSyncEnforcedQuery",
                        "SELECT 1",
                        "ReasonableLockedSemiSyncMasterSeconds",
                        600))) {
            fixture.awaitMoreRows(20);
            fixture.primary()
                    .execute(
                            "SET GLOBAL rpl_semi_sync_master_timeout = 600000",
                            "SET GLOBAL rpl_semi_sync_master_enabled = 1");
            fixture.awaitDiagnosis(fixture.primary(), "LockedSemiSyncMasterHypothesis", "");

            fixture.primary().execute("SET GLOBAL rpl_semi_sync_master_enabled = 0");
            fixture.awaitMoreRows(20);
            FailoverFixture.awaitThat("the LockedSemiSyncMasterHypothesis diagnosis is cleared")
                    .until(() -> fixture.diagnoses().stream()
                            .noneMatch(diagnosis ->
                                    diagnosis.code() == DiagnosisCode.LOCKED_SEMI_SYNC_PRIMARY_HYPOTHESIS));
            fixture.assertNothingWasDone();
        }
    }

    /**
     * The primary counts the dead replica as a semi-sync client for another 30 seconds, but the waiting commits reveal
     * the problem sooner.
     */
    @ParameterizedTest
    @EnumSource(names = {"MYSQL_9", "MARIADB_11_4"})
    void enablesSemiSyncOnAnotherReplicaWhenTheOnlySemiSyncReplicaDies(ServerDistribution distribution) {
        String replicaEnabledVariable =
                "rpl_semi_sync_" + (distribution.isMariaDb() ? "slave" : "replica") + "_enabled";
        try (FailoverFixture fixture = FailoverFixture.start(
                distribution,
                builder -> builder.replicas(2).with(LosslessSemiSync.options(distribution)),
                SEMI_SYNC_RECOVERY)) {
            SandboxServer secondReplica = fixture.server("replica2");
            secondReplica.replication().stop();
            secondReplica.execute("SET GLOBAL " + replicaEnabledVariable + " = 0");
            secondReplica.replication().start();
            LosslessSemiSync.setSourceEnabled(fixture.primary(), true);
            fixture.awaitMoreRows(20);

            fixture.server("replica1").kill();

            awaitSuccessfulRecovery(fixture, RecoveryKind.SEMI_SYNC, "LockedSemiSyncMaster");
            fixture.awaitMoreRows(20);
            assertThat(secondReplica.queryOne("SELECT @@GLOBAL." + replicaEnabledVariable))
                    .contains("1");
        }
    }

    @Test
    void promotesTheSurvivingCoPrimary() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3))) {
            SandboxServer coPrimary = fixture.makeCoPrimary("replica2");
            fixture.awaitMoreRows(20);
            List<SandboxServer> replicas = fixture.servers().replicas();
            JsonNode readiness = fixture.operator()
                    .readForecast("readiness", fixture.primary().key());
            // isRepaired: whether a failure of this server would be recovered automatically.
            assertThat(readiness.path("isRepaired").asBoolean())
                    .as("%s", readiness)
                    .isTrue();
            assertThat(readiness.path("successor").asText())
                    .isEqualTo(coPrimary.key().toString());

            fixture.operator().disableRecoveries();
            fixture.primary().kill();
            var receivedGtids = fixture.receivedGtids(replicas);
            FailoverFixture.awaitThat("the /why endpoint names the global recovery switch as the obstacle")
                    .untilAsserted(() -> {
                        JsonNode explanation = fixture.operator()
                                .readForecast("why", fixture.primary().key());
                        assertThat(explanation.path("code").asText())
                                .as("%s", explanation)
                                .isEqualTo("dead_co_primary");
                        assertThat(explanation.path("obstacle").asText())
                                .as("%s", explanation)
                                .isEqualTo("global_switch");
                        assertThat(explanation.path("successor").asText())
                                .as("%s", explanation)
                                .isEqualTo(coPrimary.key().toString());
                    });
            fixture.operator().enableRecoveries();

            RecoveryRecord recovery = awaitSuccessfulRecovery(fixture, RecoveryKind.CO_PRIMARY, "DeadCoMaster");
            assertThat(recovery.successor()).contains(coPrimary.key());
            fixture.assertThatRecovery(recovery)
                    .hasAllTransactions(receivedGtids)
                    .hasDowntimed(fixture.primary());
            assertThat(fixture.writableServers()).containsExactly(coPrimary);
            assertThat(coPrimary.replication().source())
                    .contains(fixture.primary().key());
            coPrimary.execute("INSERT INTO " + WriteLoad.TABLE + " VALUES (2000000000)");
            for (SandboxServer replica : replicas) {
                if (!replica.equals(coPrimary)) {
                    assertThat(replica.replication().source()).contains(coPrimary.key());
                    FailoverFixture.awaitThat(replica + " has the new primary's row")
                            .until(() -> ServerInspector.of(replica).hasRow(2_000_000_000));
                }
            }
        }
    }

    @Test
    void promotesTheSurvivingCoPrimaryWhenAReplicaDiesToo() {
        try (FailoverFixture fixture =
                FailoverFixture.start(ServerDistribution.MYSQL_8_0, builder -> builder.replicas(3))) {
            SandboxServer coPrimary = fixture.makeCoPrimary("replica2");
            fixture.awaitMoreRows(20);
            fixture.server("replica1").kill();
            fixture.primary().kill();

            RecoveryRecord recovery =
                    awaitSuccessfulRecovery(fixture, RecoveryKind.CO_PRIMARY, "DeadCoMasterAndSomeReplicas");
            assertThat(recovery.successor()).contains(coPrimary.key());
            assertThat(fixture.writableServers()).containsExactly(coPrimary);
            assertThat(fixture.server("replica3").replication().source()).contains(coPrimary.key());
        }
    }

    @Test
    void disablesSemiSyncOnASurplusReplica() {
        try (FailoverFixture fixture = FailoverFixture.start(
                ServerDistribution.MARIADB_11_4,
                builder -> builder.replicas(2),
                Map.of("EnforceExactSemiSyncReplicas", true, "DetectSemiSyncEnforcedQuery", "SELECT 1"))) {
            fixture.awaitMoreRows(20);
            for (SandboxServer replica : fixture.servers().replicas()) {
                replica.replication().stop();
                replica.execute("SET GLOBAL rpl_semi_sync_slave_enabled = 1");
                replica.replication().start();
            }
            fixture.primary().execute("SET GLOBAL rpl_semi_sync_master_enabled = 1");

            awaitSuccessfulRecovery(fixture, RecoveryKind.SEMI_SYNC, "MasterWithTooManySemiSyncReplicas");
            assertThat(fixture.servers().replicas())
                    .filteredOn(replica -> replica.queryOne("SELECT @@GLOBAL.rpl_semi_sync_slave_enabled")
                            .equals(Optional.of("1")))
                    .hasSize(1);
            fixture.awaitMoreRows(20);
        }
    }
}
