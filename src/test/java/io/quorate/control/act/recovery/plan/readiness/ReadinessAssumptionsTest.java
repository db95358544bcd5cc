package io.quorate.control.act.recovery.plan.readiness;

import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.readinessEvaluator;
import static io.quorate.control.act.recovery.plan.readiness.ReadinessEvaluatorFixtures.rules;
import static io.quorate.control.diagnose.analysis.AnalysisSettingsFixtures.withRecoverReadOnlyPrimary;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.failover.RestartedReplicas;
import io.quorate.control.act.recovery.plan.gate.RecoveryGate;
import io.quorate.control.diagnose.analysis.AnalysisMemory;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Analyzer;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.PersistedConflicts;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.nodes.NodesReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Readiness changes when the probes contradict an assumption in {@code docs/reference/recovery/readiness.md}. In the
 * tables, {@code SYNC} stands for a semi-sync primary and {@code ACK} for a semi-sync replica. Semicolons separate
 * the servers, and the first server is the primary, {@code a}.
 */
class ReadinessAssumptionsTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            SYNC;+ b ACK;+ c ACK                                             | READY     | NONE       |
            SYNC set=sync_binlog:1;+ b ACK set=replica_skip_errors:OFF;+ c ACK | READY   | NONE       |
            SYNC;+ b ACK set=relay_log_recovery:1;+ c ACK                    | READY     | NONE       |
            SYNC read-only;+ b ACK;+ c ACK                                   | NOT_READY | NONE       |
            SYNC set=binlog_storage_engine:innodb;+ b ACK;+ c ACK            | NOT_READY | NONE       |
            SYNC set=offline_mode:1;+ b ACK;+ c ACK                          | NOT_READY | NONE       |
            SYNC no-binlog;+ b ACK;+ c ACK                                   | NOT_READY | UNRECEIVED |
            SYNC binlog-filter=x;+ b ACK binlog-filter=x;+ c ACK binlog-filter=x | READY | UNRECEIVED | INCOMPLETE_DATA
            SYNC set=sync_binlog:0;+ b ACK;+ c ACK                           | READY     | NONE       | UNSAFE_SETTING
            SYNC set=innodb_flush_log_at_trx_commit:2;+ b ACK;+ c ACK        | READY     | NONE       | UNSAFE_SETTING
            SYNC after-commit;+ b ACK;+ c ACK                                | READY     | NONE       | UNSAFE_SETTING
            SYNC seen=9s;+ b ACK uptime=3s;+ c ACK                           | READY     | UNRECEIVED |
            SYNC seen=9s;+ b ACK uptime=3s set=sync_relay_log:1;+ c ACK      | READY     | NONE       |
            SYNC mariadb;+ b ACK mariadb;+ c ACK mariadb sql-stopped         | READY     | NONE       | UNHEALTHY_REPLICA
            SYNC;+ b ACK;+ c ACK set=replica_skip_errors:1062                | READY     | UNRECEIVED | UNSAFE_SETTING
            SYNC;+ b ACK;+ c ACK set=replica_exec_mode:IDEMPOTENT            | READY     | UNRECEIVED | UNSAFE_SETTING
            SYNC;+ b ACK;+ c ACK server-id=2                                 | READY     | UNRECEIVED | UNSAFE_SETTING
            SYNC;+ b ACK;+ c ACK semi-sync-active semi-sync-timeout=2h       | READY     | UNRECEIVED | UNSAFE_SETTING
            mariadb;+ b mariadb set=gtid_strict_mode:0;+ c mariadb           | READY     | UNRECEIVED | UNSAFE_SETTING
            mariadb;+ b mariadb set=gtid_strict_mode:1;+ c mariadb           | READY     | UNRECEIVED |
            ;+ b no-credentials set=source_info_repository:FILE;+ c          | READY     | UNRECEIVED | REPLICATION_ACCOUNT
            ;+ b set=source_info_repository:FILE;+ c                         | READY     | UNRECEIVED |
            ;+ b set=offline_mode:1                                          | NOT_READY | UNRECEIVED | UNSAFE_SETTING
            ;+ b set=transaction_read_only:1                                 | NOT_READY | UNRECEIVED | UNSAFE_SETTING
            ;+ b downtime=1h;+ c                                             | READY     | UNRECEIVED | DOWNTIMED_REPLICA
            ;+ b downtime=1h                                                 | READY     | UNRECEIVED | LAST_RESORT
            ;+ b;+ c stopped                                                 | READY     | UNRECEIVED | UNHEALTHY_REPLICA
            ;+ b persisted=read_only:OFF;+ c                                 | READY     | UNRECEIVED | PERSISTED_SETTING
            persisted=read_only:OFF;+ b;+ c                                  | READY     | UNRECEIVED | PERSISTED_SETTING
            read-only                                                        | NOT_READY | UNRECEIVED | UNHEALTHY_CLUSTER
            """)
    void aViolatedAssumptionChangesTheReadiness(
            String servers, Readiness.State state, MaxLoss loss, Warning.@Nullable Kind warning) {
        Readiness readiness = Readiness.of(ReadinessFixtures.of(topologyText(servers), ReadinessFixtures.RECOVER_ALL));

        assertThat(readiness.state()).as(readiness.sentence()).isEqualTo(state);
        assertThat(readiness.maxLoss()).as(readiness.risk()).contains(loss);
        if (warning != null) {
            assertThat(readiness.warnings()).extracting(Warning::kind).contains(warning);
        } else if (state == Readiness.State.READY) {
            assertThat(readiness.warnings()).isEmpty();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            persisted=read_only:OFF                                          | 1 | 1
            persisted=read_only:OFF persisted=super_read_only:ON             | 0 | 1
            persisted=read_only:ON                                           | 0 | 0
            persisted=super_read_only:OFF                                    | 1 | 1
            persisted=offline_mode:ON                                        | 1 | 1
            persisted=offline_mode:OFF persisted=skip_replica_start:OFF      | 0 | 0
            persisted=skip_replica_start:ON                                  | 1 | 0
            persisted=rpl_semi_sync_source_enabled:ON                        | 1 | 0
            persisted=rpl_semi_sync_source_enabled:OFF                       | 0 | 1
            semi-sync-replica persisted=rpl_semi_sync_replica_enabled:OFF    | 1 | 0
            persisted=rpl_semi_sync_replica_enabled:OFF                      | 0 | 0
            """)
    void detectsPersistedSettingsThatConflictWithEachRole(
            String attributes, int conflictsAsReplica, int conflictsAsPrimary) {
        var server = Topologies.parse("a " + attributes)
                .member(key("a"))
                .orElseThrow()
                .instance()
                .orElseThrow();

        assertThat(PersistedConflicts.asReplica(server)).hasSize(conflictsAsReplica);
        assertThat(PersistedConflicts.asPrimary(server, /* usesSemiSync= */ true, /* willBeMadeWritable= */ false))
                .hasSize(conflictsAsPrimary);
    }

    @Test
    void aPreferredReplicaWithAGtidGapIsNotThePredictedSuccessor() {
        Readiness readiness = Readiness.of(ReadinessFixtures.of(
                topologyText("gtid=1-40;+ b rule=prefer gtid=1-7,9-40;+ c gtid=1-40"), ReadinessFixtures.RECOVER_ALL));

        assertThat(readiness.state()).as(readiness.sentence()).isEqualTo(Readiness.State.READY);
        assertThat(readiness
                        .primaryForecast()
                        .flatMap(forecast -> forecast.successorForecast().successor()))
                .contains(key("c"));
    }

    @Test
    void doesNotWarnOfPersistedReadOnlyIfQuorateMakesThePrimaryWritable() {
        ReadinessEvaluator readinessEvaluator = ReadinessFixtures.of(
                topologyText("persisted=super_read_only:ON;+ b;+ c"),
                rules(ReadinessFixtures.RECOVER_ALL, withRecoverReadOnlyPrimary(AnalysisSettings.DEFAULT, true)),
                new RecoveryGate.GateState(false, List.of(), Map.of()),
                Optional.of("node1"));

        assertThat(Readiness.of(readinessEvaluator).warnings()).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            SYNC clients=1;+ b ACK uptime=3s;+ c                     | 1 | 0
            SYNC clients=1;+ b uptime=3s;+ c                         | 1 | 0
            SYNC;+ b ACK uptime=3s;+ c ACK unreachable               | 1 | 0
            SYNC;+ b ACK uptime=3s;+ c ACK                           | 0 | 1
            SYNC wait=2;+ b ACK uptime=3s;+ c ACK                    | 0 | 0
            SYNC clients=1;+ b ACK;+ c uptime=3s                     | 0 | 0
            SYNC clients=1;+ b ACK uptime=60s;+ c                    | 0 | 0
            SYNC clients=1;+ b ACK uptime=18s;+ c                    | 0 | 0
            ;+ b uptime=3s;+ c                                       | 0 | 0
            """)
    void aReplicaThatRestartedAfterThePrimarysLastProbeIsNotTrusted(
            String servers, int failureCount, int warningCount) {
        RestartedReplicas restartedReplicas =
                RestartedReplicas.of(Topologies.parse(topologyText("refused seen=20s " + servers)), key("a"));

        assertThat(restartedReplicas.failures()).hasSize(failureCount);
        assertThat(restartedReplicas.warnings()).hasSize(warningCount);
    }

    @ParameterizedTest
    @CsvSource({"STUCK_REPLICA, b, NOT_READY", "STUCK_REPLICA, c, READY", "LOCKED_SEMI_SYNC_PRIMARY, a, NOT_READY"})
    void isNotReadyIfThePrimaryOrTheSuccessorHasADiagnosis(DiagnosisCode code, String server, Readiness.State state) {
        Topology topology = Topologies.parse(topologyText(";+ b rule=prefer;+ c"));
        Diagnosis healthyDiagnosis = Analyzer.diagnoseServer(
                topology.member(key(server)).orElseThrow(),
                topology,
                AnalysisSettings.DEFAULT,
                AnalysisMemory.startingAt(Instant.EPOCH).updatedWith(topology),
                Topologies.NOW);
        Diagnosis diagnosis = new Diagnosis(
                code,
                Set.of(),
                healthyDiagnosis.facts(),
                code.meaning(),
                List.of(),
                false,
                false,
                false,
                healthyDiagnosis.actionability(),
                List.of());

        Readiness readiness = Readiness.of(readinessEvaluator(
                rules(ReadinessFixtures.RECOVER_ALL, AnalysisSettings.DEFAULT),
                new ReadinessEvaluator.ClusterSnapshot(
                        topology,
                        "orders",
                        "",
                        List.of(diagnosis),
                        new RecoveryGate.GateState(false, List.of(), Map.of()),
                        Optional.of("node1"),
                        Topologies.NOW,
                        NodesReport.NONE,
                        Optional.empty())));

        assertThat(readiness.state()).isEqualTo(state);
        assertThat(readiness.warnings().stream().anyMatch(warning -> warning.kind() == Warning.Kind.UNHEALTHY_REPLICA))
                .isEqualTo(code == DiagnosisCode.STUCK_REPLICA);
    }

    private static String topologyText(String servers) {
        return "a primary "
                + servers.replace("SYNC", "semi-sync-active semi-sync-timeout=2h clients=2")
                        .replace("ACK", "semi-sync-replica semi-sync-timeout=2h")
                        .replace(';', '\n');
    }
}
