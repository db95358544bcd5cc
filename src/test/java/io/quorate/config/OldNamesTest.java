package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests former key names, and keys that orchestrator or ham4db did not apply as users intended. */
class OldNamesTest {

    private final ConfigFiles files;

    OldNamesTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @Test
    void newNameOverridesTheDefaultOfTheOldName() {
        assertThat(files.loadValid("{\"DetachLostReplicasAfterMasterFailover\": false}")
                        .get(RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER))
                .isFalse();
        assertThat(files.loadValid("{}").get(RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER))
                .isTrue();
    }

    @Test
    void oldNameAloneTakesEffect() {
        assertThat(files.loadValid("{\"DetachLostSlavesAfterMasterFailover\": false}")
                        .get(RecoveryKeys.DETACH_LOST_REPLICAS_AFTER_MASTER_FAILOVER))
                .isFalse();
        assertThat(files.loadValid("{\"MasterFailoverDetachSlaveMasterHost\": true}")
                        .get(RecoveryKeys.MASTER_FAILOVER_DETACH_REPLICA_MASTER_HOST))
                .isTrue();
        assertThat(files.loadValid("{\"SlaveLagQuery\": \"select 1\"}").get(ClassificationKeys.REPLICATION_LAG_QUERY))
                .isEqualTo("select 1");
        assertThat(files.loadValid("{\"PostponeSlaveRecoveryOnLagMinutes\": 5}")
                        .duration(RecoveryKeys.POSTPONE_REPLICA_RECOVERY_ON_LAG_MINUTES))
                .isEqualTo(Duration.ofMinutes(5));
    }

    @Test
    void oldAndNewNamesWithDifferentValuesAreAnError() {

        assertThat(files.errors("{\"ReplicationLagQuery\": \"a\", \"SlaveLagQuery\": \"b\"}"))
                .hasSize(1);
        assertThat(files.errors("""
                        {"PostponeReplicaRecoveryOnLagMinutes": 1, "PostponeSlaveRecoveryOnLagMinutes": 2}""")).hasSize(1);
    }

    @Test
    void oldAndNewNamesWithTheSameValueAreAccepted() {
        assertThat(files.loadValid("{\"ReplicationLagQuery\": \"a\", \"SlaveLagQuery\": \"a\"}")
                        .get(ClassificationKeys.REPLICATION_LAG_QUERY))
                .isEqualTo("a");
    }

    @Test
    void emptyValueDoesNotConflictWithTheOtherName() {
        assertThat(files.loadValid("{\"ReplicationLagQuery\": \"a\", \"SlaveLagQuery\": \"\"}")
                        .get(ClassificationKeys.REPLICATION_LAG_QUERY))
                .isEqualTo("a");
        assertThat(files.loadValid("{\"ReplicationLagQuery\": \"\", \"SlaveLagQuery\": \"b\"}")
                        .get(ClassificationKeys.REPLICATION_LAG_QUERY))
                .isEqualTo("b");
        assertThat(files.loadValid("""
                        {"PostponeReplicaRecoveryOnLagMinutes": 3, "PostponeSlaveRecoveryOnLagMinutes": 0}""").get(RecoveryKeys.POSTPONE_REPLICA_RECOVERY_ON_LAG_MINUTES))
                .isEqualTo(3);
    }

    @Test
    void oldAndNewNamesInDifferentFilesDoNotConflict() {
        files.write("1.json", "{\"PostponeSlaveRecoveryOnLagMinutes\": 2, \"SlaveLagQuery\": \"a\"}")
                .write("2.json", "{\"PostponeReplicaRecoveryOnLagMinutes\": 1, \"SlaveLagQuery\": \"\"}");
        Configuration merged = files.load("1.json", "2.json").configuration().orElseThrow();
        assertThat(merged.get(RecoveryKeys.POSTPONE_REPLICA_RECOVERY_ON_LAG_MINUTES))
                .isEqualTo(1);
        assertThat(merged.get(ClassificationKeys.REPLICATION_LAG_QUERY)).isEqualTo("a");
    }

    @Test
    void recoveryBlockMinutesApplyWhenSecondsAreAbsentOrZero() {
        Key<Integer> key = RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS;
        assertThat(files.loadValid("{\"RecoveryPeriodBlockMinutes\": 5}").duration(key))
                .isEqualTo(Duration.ofMinutes(5));
        assertThat(files.loadValid("{\"RecoveryPeriodBlockMinutes\": 5, \"RecoveryPeriodBlockSeconds\": 0}")
                        .duration(key))
                .isEqualTo(Duration.ofMinutes(5));
        assertThat(files.loadValid("{\"RecoveryPeriodBlockMinutes\": 5, \"RecoveryPeriodBlockSeconds\": 10}")
                        .duration(key))
                .isEqualTo(Duration.ofSeconds(10));
        assertThat(files.loadValid("{}").duration(key)).isEqualTo(Duration.ofHours(1));
        assertThat(files.errors("{\"RecoveryPeriodBlockMinutes\": 2000000000}")).hasSize(1);
    }

    @Test
    void readsTheDowntimeDurationForLostServers() {
        Key<Integer> key = RecoveryKeys.MASTER_FAILOVER_LOST_INSTANCES_DOWNTIME_MINUTES;
        assertThat(files.loadValid("{}").duration(key)).isEqualTo(Duration.ofDays(365));
        assertThat(files.loadValid("{\"MasterFailoverLostInstancesDowntimeMinutes\": 30}")
                        .duration(key))
                .isEqualTo(Duration.ofMinutes(30));
        assertThat(files.loadValid("{\"MasterFailoverLostInstancesDowntimeMinutes\": 0}")
                        .duration(key))
                .isZero();
    }

    @Test
    void obsoleteConsensusKeyIsReportedWithAPointerToFailureAgreement() {
        LoadResult result = files.loadText("{\"ExpectFailureAnalysisConcensus\": true}");
        assertThat(result.findings()).singleElement().satisfies(note -> {
            assertThat(note.severity()).isEqualTo(Finding.Severity.NOTE);
            assertThat(note.message()).contains("FailureAgreement");
        });
        assertThat(result.configuration().orElseThrow().get(RecoveryKeys.FAILURE_AGREEMENT))
                .isEqualTo("leader");
    }

    @Test
    void acceptsHam4dbKeyNames() {
        Configuration configuration = files.loadValid("""
                {
                  "BackendDB": "sqlite3", "SQLite3DataFile": "x",
                  "BackendDBHost": "db", "BackendDBPort": 3307, "BackendDatabase": "ham", "BackendDBUser": "u",
                  "BackendDBPassword": "p", "MysqlTopologyUser": "t", "MysqlTopologyPassword": "q",
                  "ConnectTimeoutSeconds": 4, "EnvironmentPattern": "(x)", "SkipDatabaseUpdate": true,
                  "MaxPoolConnections": 7, "EnableAdaptor": ["mysql"]
                }""");
        assertThat(configuration.get(BackendKeys.BACKEND_DB)).isEqualTo("sqlite");
        assertThat(configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_HOST)).isEqualTo("db");
        assertThat(configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_PORT)).isEqualTo(3307);
        assertThat(configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_DATABASE)).isEqualTo("ham");
        assertThat(configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_PASSWORD).reveal())
                .isEqualTo("p");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_USER)).isEqualTo("t");
        assertThat(configuration.get(TopologyKeys.MYSQL_TOPOLOGY_PASSWORD).reveal())
                .isEqualTo("q");
        assertThat(configuration.duration(BackendKeys.MYSQL_CONNECT_TIMEOUT_SECONDS))
                .isEqualTo(Duration.ofSeconds(4));
        assertThat(configuration.pattern(ClassificationKeys.PHYSICAL_ENVIRONMENT_PATTERN))
                .isPresent();
        assertThat(configuration.get(BackendKeys.SKIP_ORCHESTRATOR_DATABASE_UPDATE))
                .isTrue();
        assertThat(configuration.get(BackendKeys.MYSQL_ORCHESTRATOR_MAX_POOL_CONNECTIONS))
                .isEqualTo(7);
    }
}
