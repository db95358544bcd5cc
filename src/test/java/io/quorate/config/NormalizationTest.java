package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.BackendKeys;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.PseudoGtidKeys;
import io.quorate.config.keys.PublishingKeys;
import io.quorate.config.keys.RaftKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.TopologyKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NormalizationTest {

    private final ConfigFiles files;

    NormalizationTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @Test
    void urlPrefixHasOneLeadingSlashAndNoTrailingSlash() {
        assertThat(files.loadValid("{\"URLPrefix\": \"//a/b//\"}").get(ProcessKeys.URL_PREFIX))
                .isEqualTo("/a/b");
        assertThat(files.loadValid("{\"URLPrefix\": \"/\"}").get(ProcessKeys.URL_PREFIX))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'BackendDB': 'sqlite', 'SQLite3DataFile': '/data/q.db'                                    | /data/exports
            'BackendDB': 'sqlite', 'SQLite3DataFile': 'q.db'                                          | exports
            'BackendDB': 'sqlite', 'SQLite3DataFile': ':memory:'                                      | exports
            'BackendDB': 'sqlite', 'SQLite3DataFile': '/data/q.db', RAFT                              | /data/exports
            'BackendDB': 'sqlite', 'SQLite3DataFile': ':memory:', RAFT                                | /raft/exports
            'BackendDB': 'mysql', 'SQLite3DataFile': '/unused/q.db', RAFT                             | /raft/exports
            'BackendDB': 'mysql', 'RaftDataDir': '/unused'                                            | exports
            'BackendDB': 'sqlite', 'SQLite3DataFile': '/data/q.db', 'ErrantTransactionsDirectory': '' | /data/exports
            'ErrantTransactionsDirectory': '/mine', RAFT                                              | /mine
            """)
    void everyBackendAndLogModeHasAnExportDirectory(String keys, String directory) {
        String raft = "'RaftEnabled': true, 'RaftDataDir': '/raft', 'RaftBind': '127.0.0.1'";

        assertThat(files.loadValid("{" + keys.replace("RAFT", raft).replace('\'', '"') + "}")
                        .get(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY))
                .isEqualTo(directory);
    }

    @Test
    void aRetiredValueIsAnErrorThatNamesItsReplacement() {
        LoadResult result =
                files.write("1.json", "{\"AutomaticRejoin\": \"Clone\"}").load("1.json");

        assertThat(result.configuration()).isEmpty();
        assertThat(result.findings())
                .singleElement()
                .asString()
                .contains("AutomaticRejoin", "rebuild")
                .doesNotContain("rewind");
    }

    @Test
    void kvPrefixEndsWithOneSlash() {
        assertThat(files.loadValid("{}").get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX))
                .isEqualTo("mysql/master/");
        assertThat(files.loadValid("{\"KVClusterMasterPrefix\": \"a//\"}").get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX))
                .isEqualTo("a/");
        assertThat(files.loadValid("{\"KVClusterMasterPrefix\": \"/\"}").get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX))
                .isEqualTo("/");
    }

    @Test
    void raftAdvertiseDefaultsToTheRaftBindOfTheLastFile() {
        files.write("1.json", "{\"RaftBind\": \"a\"}").write("2.json", "{\"RaftBind\": \"b\"}");
        assertThat(files.load("1.json", "2.json").configuration().orElseThrow().get(RaftKeys.RAFT_ADVERTISE))
                .isEqualTo("b");
    }

    @Test
    void nodeIdDefaultsToTheRaftAddress() {
        String raftKeysJson = "\"RaftEnabled\": true, \"RaftDataDir\": \"/d\", \"RaftBind\": \"node1.example.com\"";
        assertThat(files.loadValid("{" + raftKeysJson + "}").get(RaftKeys.NODE_ID))
                .isEqualTo("node1.example.com:10008");
        assertThat(files.loadValid("{" + raftKeysJson + ", \"NodeId\": \"x\"}").get(RaftKeys.NODE_ID))
                .isEqualTo("x");
        assertThat(files.loadValid("{}").get(RaftKeys.NODE_ID)).isEmpty();
    }

    @Test
    void logModeIsDerivedFromRaftAndBackendSettings() {
        assertThat(files.loadValid("{}").get(RaftKeys.LOG_MODE)).isEqualTo("shared");
        assertThat(files.loadValid("{\"BackendDB\": \"sqlite\", \"SQLite3DataFile\": \"x\"}")
                        .get(RaftKeys.LOG_MODE))
                .isEqualTo("single");
        assertThat(files.loadValid("{\"FailureAgreement\": \"quorum\"}").get(RaftKeys.LOG_MODE))
                .isEqualTo("single");
        assertThat(files.loadValid("{\"RaftEnabled\": true, \"RaftDataDir\": \"/d\"}")
                        .get(RaftKeys.LOG_MODE))
                .isEqualTo("raft");
        assertThat(files.loadValid("{\"LogMode\": \"SHARED\"}").get(RaftKeys.LOG_MODE))
                .isEqualTo("shared");
    }

    @Test
    void normalizesTheBackendName() {
        assertThat(files.loadValid("{\"BackendDB\": \"SQLite3\", \"SQLite3DataFile\": \"x\"}")
                        .get(BackendKeys.BACKEND_DB))
                .isEqualTo("sqlite");
        assertThat(files.loadValid("{\"BackendDB\": \"\"}").get(BackendKeys.BACKEND_DB))
                .isEqualTo("mysql");
    }

    @Test
    void autoPseudoGtidOverridesThePatternHintAndDetectionKeys() {
        Configuration configuration = files.loadValid("{\"AutoPseudoGTID\": true, \"PseudoGTIDPattern\": \"other\"}");
        assertThat(configuration.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN))
                .isEqualTo("drop view if exists `_pseudo_gtid_`");
        assertThat(configuration.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN_IS_FIXED_SUBSTRING))
                .isTrue();
        assertThat(configuration.get(PseudoGtidKeys.PSEUDO_GTID_MONOTONIC_HINT)).isEqualTo("asc:");
        assertThat(configuration.get(PseudoGtidKeys.DETECT_PSEUDO_GTID_QUERY)).isEqualTo("select 1");
    }

    @Test
    void dropsATrailingSlashFromHttpAdvertise() {
        assertThat(files.loadValid("{\"HTTPAdvertise\": \"http://h:3000/\"}").get(RaftKeys.HTTP_ADVERTISE))
                .isEqualTo("http://h:3000");
    }

    @Test
    void clampsTheConsulTransactionSize() {
        assertThat(files.loadValid("{\"ConsulMaxKVsPerTransaction\": 1}")
                        .get(PublishingKeys.CONSUL_MAX_KVS_PER_TRANSACTION))
                .isEqualTo(5);
        assertThat(files.loadValid("{\"ConsulMaxKVsPerTransaction\": 99}")
                        .get(PublishingKeys.CONSUL_MAX_KVS_PER_TRANSACTION))
                .isEqualTo(64);
        assertThat(files.warnings("{\"ConsulMaxKVsPerTransaction\": 99}"))
                .anyMatch(line -> line.contains("is treated as 64"));
    }

    @Test
    void consulCrossDataCenterDistributionIsOffWithoutConsul() {
        assertThat(files.loadValid("{\"ConsulCrossDataCenterDistribution\": true}")
                        .get(PublishingKeys.CONSUL_CROSS_DATA_CENTER_DISTRIBUTION))
                .isFalse();
    }

    @Test
    void lockedSemiSyncTimeoutDefaultsToTheLagLimitEvenIfALaterFileSetsThatLimit() {
        files.write("1.json", "{}").write("2.json", "{\"ReasonableReplicationLagSeconds\": 42}");
        assertThat(files.load("1.json", "2.json")
                        .configuration()
                        .orElseThrow()
                        .duration(RecoveryKeys.REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS))
                .isEqualTo(Duration.ofSeconds(42));
        assertThat(files.loadValid("{\"ReasonableLockedSemiSyncMasterSeconds\": 3}")
                        .get(RecoveryKeys.REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS))
                .isEqualTo(3);
    }

    @Test
    void deadInstancePollMaximumIsAtLeastThePollInterval() {
        assertThat(files.loadValid("{\"InstancePollSeconds\": 600}").get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX))
                .isEqualTo(600);
        assertThat(files.loadValid("{}").get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX))
                .isEqualTo(300);
    }

    @Test
    void probeTimeoutIsDerivedFromConnectAndReadTimeouts() {
        assertThat(files.loadValid("{}").duration(TopologyKeys.PROBE_TIMEOUT_SECONDS))
                .isEqualTo(Duration.ofSeconds(14));
        assertThat(files.loadValid("{\"MySQLConnectTimeoutSeconds\": 1, \"MySQLDiscoveryReadTimeoutSeconds\": 3}")
                        .duration(TopologyKeys.PROBE_TIMEOUT_SECONDS))
                .isEqualTo(Duration.ofSeconds(6));
        assertThat(files.loadValid("{\"ProbeTimeoutSeconds\": 5}").duration(TopologyKeys.PROBE_TIMEOUT_SECONDS))
                .isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void hostnameCacheExpiryIsAtLeastOneMinute() {
        assertThat(files.loadValid("{\"ExpiryHostnameResolvesMinutes\": -5}")
                        .get(DiscoveryKeys.EXPIRY_HOSTNAME_RESOLVES_MINUTES))
                .isEqualTo(1);
    }

    @Test
    void normalizesEnumeratedValues() {
        assertThat(files.loadValid("{\"MySQLHostnameResolveMethod\": \"HostName\"}")
                        .get(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD))
                .isEqualTo("@@hostname");
        assertThat(files.loadValid("{\"MySQLHostnameResolveMethod\": \"\"}")
                        .get(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD))
                .isEqualTo("none");
        assertThat(files.loadValid("{\"HostnameResolveMethod\": \"\"}").get(DiscoveryKeys.HOSTNAME_RESOLVE_METHOD))
                .isEqualTo("default");
        assertThat(files.loadValid("{\"ConsulKVStoreProvider\": \"consul_txn\"}")
                        .get(PublishingKeys.CONSUL_KV_STORE_PROVIDER))
                .isEqualTo("consul-txn");
        assertThat(files.loadValid("{\"AuthenticationMethod\": \"None\"}").get(HttpSecurityKeys.AUTHENTICATION_METHOD))
                .isEmpty();
    }

    @Test
    void stripsTheDatabaseTypeFromHam4dbSeeds() {
        assertThat(files.loadValid("{\"DiscoverySeeds\": [\"mysql:db1:3306\", \"mysql:3306\"]}")
                        .get(DiscoveryKeys.DISCOVERY_SEEDS))
                .containsExactly("db1:3306", "mysql:3306");
    }
}
