package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.app.settings.MySqlSettingsMapper;
import io.quorate.app.settings.SupervisionSettingsMapper;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.analysis.Confirmation;
import io.quorate.control.diagnose.supervision.DiscoverySettings;
import io.quorate.model.InstanceKey;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the component settings that are computed from configuration keys rather than copied from them. */
class MappingTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    Path folder;

    @SuppressWarnings("NullAway.Init") // set before each test
    private ConfigFiles files;

    @BeforeEach
    void createConfigFiles() {
        files = new ConfigFiles(folder);
    }

    @Test
    void zeroDowntimeMinutesForLostServersSelectsTheDefault() {
        assertThat(policy("{\"MasterFailoverLostInstancesDowntimeMinutes\": 0}")
                        .lostServers()
                        .downtime())
                .isEqualTo(Duration.ofDays(365));
        assertThat(policy("{}").lostServers().downtime()).isEqualTo(Duration.ofDays(365));
    }

    @Test
    void sqlThreadKeysSelectTheRelayLogPolicy() {
        assertThat(policy("{}").constraints().relayLogPolicy()).isEqualTo(RecoveryPolicy.RelayLogPolicy.WAIT);
        assertThat(policy("{\"FailMasterPromotionIfSQLThreadNotUpToDate\": true}")
                        .constraints()
                        .relayLogPolicy())
                .isEqualTo(RecoveryPolicy.RelayLogPolicy.REFUSE);
        assertThat(policy("{\"DelayMasterPromotionIfSQLThreadNotUpToDate\": true}")
                        .constraints()
                        .relayLogPolicy())
                .isEqualTo(RecoveryPolicy.RelayLogPolicy.WAIT_LONG);
    }

    @Test
    void eachConstraintOnTheSuccessorHasItsOwnKey() {
        assertThat(policy("{\"PreventCrossDataCenterMasterFailover\": true, \"DataCenterPattern\": \"-(.*)\"}")
                        .constraints()
                        .requiresSameDataCenter())
                .isTrue();
        assertThat(policy("{\"PreventCrossRegionMasterFailover\": true, \"RegionPattern\": \"-(.*)\"}")
                        .constraints()
                        .requiresSameRegion())
                .isTrue();
        assertThat(policy("{\"PreventCrossRegionMasterFailover\": true, \"RegionPattern\": \"-(.*)\"}")
                        .constraints()
                        .requiresSameDataCenter())
                .isFalse();
        assertThat(policy("{\"ApplyMySQLPromotionAfterMasterFailover\": false}")
                        .promotion()
                        .appliesMySqlPromotion())
                .isFalse();
    }

    @Test
    void mapsTheFailureConfirmationKeys() {
        assertThat(confirmation("{}")).isEqualTo(Confirmation.DEFAULT);
        assertThat(
                        confirmation(
                                "{\"FailureConfirmationAttempts\": 3, \"FailureConfirmationSeconds\": 4, \"FailureConfirmationReplicas\": 2}"))
                .isEqualTo(new Confirmation(3, Duration.ofSeconds(4), 2));
    }

    private Confirmation confirmation(String json) {
        return AnalysisSettings.of(files.loadValid(json)).confirmation();
    }

    @Test
    void byDefaultTopologyConnectionsUseTlsOnlyIfTheServerRequiresIt() {
        assertThat(tls("{}").use()).isEqualTo(MySqlSettings.Tls.Use.IF_OFFERED);
        assertThat(tls("{\"MySQLTopologyUseMutualTLS\": false}").use()).isEqualTo(MySqlSettings.Tls.Use.OPTIONAL);
        assertThat(tls("{\"MySQLTopologyUseMixedTLS\": false}").use()).isEqualTo(MySqlSettings.Tls.Use.NEVER);
        assertThat(tls("{\"MySQLTopologyUseMutualTLS\": true, \"MySQLTopologyUseMixedTLS\": false}")
                        .use())
                .isEqualTo(MySqlSettings.Tls.Use.ALWAYS);
    }

    @Test
    void mapsTheClientCertificateFiles() {
        MySqlSettings.Tls tls = tls("""
                {
                  "MySQLTopologyUseMutualTLS": true,
                  "MySQLTopologySSLCAFile": "/etc/ca.pem",
                  "MySQLTopologySSLCertFile": "/etc/cert.pem",
                  "MySQLTopologySSLPrivateKeyFile": "/etc/key.pem"
                }
                """);
        assertThat(tls.ca()).contains(Path.of("/etc/ca.pem"));
        assertThat(tls.certificate()).contains(Path.of("/etc/cert.pem"));
        assertThat(tls.privateKey()).contains(Path.of("/etc/key.pem"));
        assertThat(tls.skipVerify()).isFalse();
    }

    @Test
    void ignoreFilterMatchesHostAndPort() {
        Configuration configuration =
                files.loadValid("{\"DiscoveryIgnoreHostnameFilters\": [\"^db1:3307$\", \"10.0.0.9\"]}");
        DiscoverySettings settings = SupervisionSettingsMapper.discovery(configuration);
        assertThat(settings.ignores(new InstanceKey("db1", 3307))).isTrue();
        assertThat(settings.ignores(new InstanceKey("db1", 3306))).isFalse();
        assertThat(settings.ignores(new InstanceKey("10.0.0.9", 3306))).isTrue();
        assertThat(settings.ignores(new InstanceKey("10.0.0.99", 3306))).isFalse();
    }

    private RecoveryPolicy policy(String text) {
        return RecoveryPolicy.of(files.loadValid(text), "node1");
    }

    private MySqlSettings.Tls tls(String text) {
        return MySqlSettingsMapper.settings(files.loadValid(text)).tls();
    }
}
