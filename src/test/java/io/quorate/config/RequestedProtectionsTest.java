package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A protection that a file asks for is in force, or the file is refused. */
class RequestedProtectionsTest {

    private final ConfigFiles files;

    RequestedProtectionsTest(@TempDir Path directory) {
        files = new ConfigFiles(directory);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            AuthentificationMethod | 'AuthentificationMethod': 'basic'
            Durabilty              | 'Durabilty': 'lossless'
            FencingProcess         | 'FencingProcess': ['power-off']
            ReadOnly               | 'ReadOnly': true, 'readonly': false
            HTTPAuthUser           | 'HTTPAuthUser': 'u', 'HTTPAuthPassword': 'p'
            HTTPAuthPassword       | 'AuthenticationMethod': '', 'HTTPAuthPassword': 'p'
            UserRoles              | 'UserRoles': {'ann': 'viewer'}
            PowerAuthUsers         | 'PowerAuthUsers': ['ann']
            PowerAuthGroups        | 'AuthenticationMethod': 'proxy', 'PowerAuthGroups': ['dba']
            UseMutualTLS           | $MUTUAL
            UseMutualTLS           | $MUTUAL, 'UseSSL': false
            UseMutualTLS           | $MUTUAL, $TLS, 'ListenAddress': '', 'ListenSocket': 'q.sock'
            SSLValidOUs            | $TLS, 'SSLValidOUs': ['dba']
            SSLCertFile            | 'SSLCertFile': 'c'
            RaftTLSCertFile        | $RAFT, 'RaftTLSCertFile': 'c'
            ConsulCAFile           | 'ConsulAddress': 'consul.test', 'ConsulCAFile': 'ca'
            ConsulScheme           | 'ConsulAddress': 'http://consul.test', 'ConsulScheme': 'https'
            EtcdCAFile             | 'EtcdAddress': 'etcd.test', 'EtcdCAFile': 'ca'
            Proxies                | 'ProxySQLAdminAddress': 'p', 'ProxySQLWriterHostgroup': 1, 'ProxySQLReaderHostgroup': 1
            PreventCrossDataCenterMasterFailover | 'PreventCrossDataCenterMasterFailover': true
            PreventCrossRegionMasterFailover     | 'PreventCrossRegionMasterFailover': true
            EnforceExactSemiSyncReplicas         | 'EnforceExactSemiSyncReplicas': true
            """)
    void aProtectionThatIsNotInForceIsAnError(String key, String settings) {
        LoadResult result = load(settings);

        assertThat(keysOf(result.errors())).containsExactly(key);
        assertThat(result.configuration()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            OurInventoryId  | 'OurInventoryId': 7
            ReadOnly        | 'ReadOnly': true, 'ReadOnly': true
            PowerAuthUsers  | 'PowerAuthUsers': []
            UserRoles       | 'AuthenticationMethod': 'basic', 'HTTPAuthUser': 'u', 'UserRoles': {'ann': 'viewer'}
            SSLValidOUs     | $TLS, 'UseMutualTLS': false, 'SSLValidOUs': ['dba']
            SSLCertFile     | 'UseSSL': false, 'SSLCertFile': 'c'
            SSLCertFile     | $RAFT, 'RaftTLSEnabled': true, 'SSLCertFile': 'c', 'SSLPrivateKeyFile': 'k', 'SSLCAFile': 'ca'
            RaftTLSCertFile | $RAFT, 'RaftTLSEnabled': false, 'RaftTLSCertFile': 'c'
            ConsulCAFile    | 'ConsulAddress': 'consul.test', 'ConsulScheme': 'http', 'ConsulCAFile': 'ca'
            ConsulCAFile    | 'ConsulAddress': 'http://consul.test', 'ConsulCAFile': 'ca'
            EtcdCAFile      | 'EtcdAddress': 'http://etcd.test', 'EtcdCAFile': 'ca'
            """)
    void aStatedChoiceHoldsWithAWarning(String key, String settings) {
        LoadResult result = load(settings);

        assertThat(result.errors()).isEmpty();
        assertThat(keysOf(result.warnings())).containsExactly(key);
    }

    @Test
    void keysAfterAStrayBraceAreNotDroppedSilently() {
        assertThat(load("'Debug': true}, 'ReadOnly': true").configuration()).isEmpty();
    }

    @Test
    void aNameIsNotRepeatedInsideAnObject() {
        assertThat(load("'ClusterNameToAlias': {'db': 'shop', 'db': 'blog'}").configuration())
                .isEmpty();
    }

    private LoadResult load(String settings) {
        return files.loadText("{"
                + settings.replace("$TLS", "'UseSSL': true, 'SSLCertFile': 'c', 'SSLPrivateKeyFile': 'k'")
                        .replace("$MUTUAL", "'UseMutualTLS': true, 'SSLValidOUs': ['dba']")
                        .replace("$RAFT", "'RaftEnabled': true, 'RaftDataDir': 'raft'")
                        .replace('\'', '"')
                + "}");
    }

    private static List<String> keysOf(List<Finding> findings) {
        return findings.stream().flatMap(finding -> finding.key().stream()).toList();
    }
}
