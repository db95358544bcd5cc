package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.settings.BackendKeys;
import io.quorate.settings.DiscoveryKeys;
import io.quorate.settings.HttpSecurityKeys;
import io.quorate.settings.ProcessKeys;
import io.quorate.settings.PseudoGtidKeys;
import io.quorate.settings.PublishingKeys;
import io.quorate.settings.RaftKeys;
import io.quorate.settings.RecoveryKeys;
import io.quorate.settings.TopologyKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NormalizationTest {

    private final ConfigFiles files;

    NormalizationTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @Test
    void theUrlPrefixBeginsWithOneSlashAndEndsWithNone() {
        assertThat(files.good("{\"URLPrefix\": \"//a/b//\"}").get(ProcessKeys.URL_PREFIX))
                .isEqualTo("/a/b");
        assertThat(files.good("{\"URLPrefix\": \"/\"}").get(ProcessKeys.URL_PREFIX))
                .isEmpty();
    }

    @Test
    void thePrefixOfKeysEndsWithOneSlash() {
        assertThat(files.good("{}").get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX))
                .isEqualTo("mysql/master/");
        assertThat(files.good("{\"KVClusterMasterPrefix\": \"a//\"}").get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX))
                .isEqualTo("a/");
        assertThat(files.good("{\"KVClusterMasterPrefix\": \"/\"}").get(PublishingKeys.KV_CLUSTER_MASTER_PREFIX))
                .isEqualTo("/");
    }

    @Test
    void theRaftAddressOfOthersFollowsTheLastOwnAddressOfAllFiles() {
        files.write("1.json", "{\"RaftBind\": \"a\"}").write("2.json", "{\"RaftBind\": \"b\"}");
        assertThat(files.load("1.json", "2.json").configuration().orElseThrow().get(RaftKeys.RAFT_ADVERTISE))
                .isEqualTo("b");
    }

    @Test
    void theNameOfANodeIsTheTextOfItsRaftAddress() {
        String raft = "\"RaftEnabled\": true, \"RaftDataDir\": \"/d\", \"RaftBind\": \"node1.example.com\"";
        assertThat(files.good("{" + raft + "}").get(RaftKeys.NODE_ID)).isEqualTo("node1.example.com:10008");
        assertThat(files.good("{" + raft + ", \"NodeId\": \"x\"}").get(RaftKeys.NODE_ID))
                .isEqualTo("x");
        assertThat(files.good("{}").get(RaftKeys.NODE_ID)).isEmpty();
    }

    @Test
    void theModeOfTheLogFollowsRaftEnabled() {
        assertThat(files.good("{}").get(RaftKeys.LOG_MODE)).isEqualTo("shared");
        assertThat(files.good("{\"BackendDB\": \"sqlite\", \"SQLite3DataFile\": \"x\"}")
                        .get(RaftKeys.LOG_MODE))
                .isEqualTo("single");
        assertThat(files.good("{\"FailureAgreement\": \"quorum\"}").get(RaftKeys.LOG_MODE))
                .isEqualTo("single");
        assertThat(files.good("{\"RaftEnabled\": true, \"RaftDataDir\": \"/d\"}")
                        .get(RaftKeys.LOG_MODE))
                .isEqualTo("raft");
        assertThat(files.good("{\"LogMode\": \"SHARED\"}").get(RaftKeys.LOG_MODE))
                .isEqualTo("shared");
    }

    @Test
    void anyNameWithSqliteInItMeansSqlite() {
        assertThat(files.good("{\"BackendDB\": \"SQLite3\", \"SQLite3DataFile\": \"x\"}")
                        .get(BackendKeys.BACKEND_DB))
                .isEqualTo("sqlite");
        assertThat(files.good("{\"BackendDB\": \"\"}").get(BackendKeys.BACKEND_DB))
                .isEqualTo("mysql");
    }

    @Test
    void automaticPseudoGtidSetsItsFourKeys() {
        Configuration configuration = files.good("{\"AutoPseudoGTID\": true, \"PseudoGTIDPattern\": \"other\"}");
        assertThat(configuration.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN))
                .isEqualTo("drop view if exists `_pseudo_gtid_`");
        assertThat(configuration.get(PseudoGtidKeys.PSEUDO_GTID_PATTERN_IS_FIXED_SUBSTRING))
                .isTrue();
        assertThat(configuration.get(PseudoGtidKeys.PSEUDO_GTID_MONOTONIC_HINT)).isEqualTo("asc:");
        assertThat(configuration.get(PseudoGtidKeys.DETECT_PSEUDO_GTID_QUERY)).isEqualTo("select 1");
    }

    @Test
    void aSlashBehindTheAdvertisedAddressIsDropped() {
        assertThat(files.good("{\"HTTPAdvertise\": \"http://h:3000/\"}").get(RaftKeys.HTTP_ADVERTISE))
                .isEqualTo("http://h:3000");
    }

    @Test
    void consulBatchesAreBroughtIntoRange() {
        assertThat(files.good("{\"ConsulMaxKVsPerTransaction\": 1}").get(PublishingKeys.CONSUL_MAX_KVS_PER_TRANSACTION))
                .isEqualTo(5);
        assertThat(files.good("{\"ConsulMaxKVsPerTransaction\": 99}")
                        .get(PublishingKeys.CONSUL_MAX_KVS_PER_TRANSACTION))
                .isEqualTo(64);
        assertThat(files.warnings("{\"ConsulMaxKVsPerTransaction\": 99}"))
                .anyMatch(line -> line.contains("is treated as 64"));
    }

    @Test
    void spreadingOverConsulWithoutConsulIsOff() {
        assertThat(files.good("{\"ConsulCrossDataCenterDistribution\": true}")
                        .get(PublishingKeys.CONSUL_CROSS_DATA_CENTER_DISTRIBUTION))
                .isFalse();
    }

    @Test
    void theSemiSyncPatienceFollowsTheLagLimitOfAllFiles() {
        files.write("1.json", "{}").write("2.json", "{\"ReasonableReplicationLagSeconds\": 42}");
        assertThat(files.load("1.json", "2.json")
                        .configuration()
                        .orElseThrow()
                        .duration(RecoveryKeys.REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS))
                .isEqualTo(Duration.ofSeconds(42));
        assertThat(files.good("{\"ReasonableLockedSemiSyncMasterSeconds\": 3}")
                        .get(RecoveryKeys.REASONABLE_LOCKED_SEMI_SYNC_MASTER_SECONDS))
                .isEqualTo(3);
    }

    @Test
    void theLongestWaitForADeadServerFollowsALongPollInterval() {
        assertThat(files.good("{\"InstancePollSeconds\": 600}").get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX))
                .isEqualTo(600);
        assertThat(files.good("{}").get(DiscoveryKeys.DEAD_INSTANCE_POLL_SECONDS_MAX))
                .isEqualTo(300);
    }

    @Test
    void theTimeLimitOfAProbeFollowsItsParts() {
        assertThat(files.good("{}").duration(TopologyKeys.PROBE_TIMEOUT_SECONDS))
                .isEqualTo(Duration.ofSeconds(14));
        assertThat(files.good("{\"MySQLConnectTimeoutSeconds\": 1, \"MySQLDiscoveryReadTimeoutSeconds\": 3}")
                        .duration(TopologyKeys.PROBE_TIMEOUT_SECONDS))
                .isEqualTo(Duration.ofSeconds(6));
        assertThat(files.good("{\"ProbeTimeoutSeconds\": 5}").duration(TopologyKeys.PROBE_TIMEOUT_SECONDS))
                .isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void resolvedNamesAreRememberedForAMinuteAtLeast() {
        assertThat(files.good("{\"ExpiryHostnameResolvesMinutes\": -5}")
                        .get(DiscoveryKeys.EXPIRY_HOSTNAME_RESOLVES_MINUTES))
                .isEqualTo(1);
    }

    @Test
    void wordsAreBroughtToOneSpelling() {
        assertThat(files.good("{\"MySQLHostnameResolveMethod\": \"HostName\"}")
                        .get(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD))
                .isEqualTo("@@hostname");
        assertThat(files.good("{\"MySQLHostnameResolveMethod\": \"\"}")
                        .get(DiscoveryKeys.MYSQL_HOSTNAME_RESOLVE_METHOD))
                .isEqualTo("none");
        assertThat(files.good("{\"HostnameResolveMethod\": \"\"}").get(DiscoveryKeys.HOSTNAME_RESOLVE_METHOD))
                .isEqualTo("default");
        assertThat(files.good("{\"ConsulKVStoreProvider\": \"consul_txn\"}")
                        .get(PublishingKeys.CONSUL_KV_STORE_PROVIDER))
                .isEqualTo("consul-txn");
        assertThat(files.good("{\"AuthenticationMethod\": \"None\"}").get(HttpSecurityKeys.AUTHENTICATION_METHOD))
                .isEmpty();
    }

    @Test
    void seedsOfHam4dbLoseTheirKind() {
        assertThat(files.good("{\"DiscoverySeeds\": [\"mysql:db1:3306\", \"mysql:3306\"]}")
                        .get(DiscoveryKeys.DISCOVERY_SEEDS))
                .containsExactly("db1:3306", "mysql:3306");
    }
}
