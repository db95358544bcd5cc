package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.Finding.Severity;
import io.quorate.config.keys.ProcessKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecurityChecksTest {

    private final ConfigFiles files;

    SecurityChecksTest(@TempDir Path directory) {
        files = new ConfigFiles(directory)
                .write("base.json", "{\"BackendDB\": \"sqlite\", \"SQLite3DataFile\": \"q.db\"}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'ListenAddress': null"})
    void aNodeListensOnLoopbackUnlessAnAddressIsStated(String settings) {
        Configuration config = load(settings).configuration().orElseThrow();

        assertThat(config.get(ProcessKeys.LISTEN_ADDRESS)).isEqualTo("127.0.0.1:3000");
        assertThat(keysOf(SecurityChecks.of(config), Severity.NOTE)).isEqualTo("ListenAddress");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            AuthenticationMethod | $NETWORK
            AuthenticationMethod | $NETWORK, 'AuthenticationMethod': null
            AuthenticationMethod | $NETWORK, 'ReadOnly': true
            AuthenticationMethod | 'ListenAddress': '[::]:3000', $TLS
            AuthenticationMethod | 'ListenAddress': 'node1.test:3000', 'UseSSL': false
            UseSSL               | $NETWORK, $BASIC
            UseSSL               | $NETWORK, 'AuthenticationMethod': 'token'
            UseSSL               | $LOCAL, $BASIC, $RAFT, 'RaftJoin': ['node2.test:3000']
            UseSSL               | $JMX
            HTTPAuthPassword     | 'AuthenticationMethod': 'basic', 'HTTPAuthUser': 'u'
            HTTPAuthPassword     | 'AuthenticationMethod': 'token', 'HTTPAuthUser': 'u', 'HTTPAuthPassword': ''
            SSLCAFile            | $NETWORK, $TLS, $MUTUAL
            RaftTLSEnabled       | $NETWORK, $TLS, $BASIC, $RAFT, 'RaftBind': '10.0.0.1'
            RaftTLSEnabled       | $NETWORK, $OPEN, 'UseSSL': false, $RAFT, 'RaftBind': '0.0.0.0', 'RaftAdvertise': '10.0.0.1'
            ListenAddress        | $RAFT, 'RaftBind': '10.0.0.1', 'RaftTLSEnabled': false
            ListenAddress        | $RAFT, 'RaftBind': '127.0.0.2'
            ListenAddress        | 'HTTPAdvertise': 'http://node1.test:3000'
            ListenAddress        | 'BackendDB': 'mysql'
            ConsulScheme         | 'ConsulAddress': 'consul.test:8500', 'ConsulAclToken': 't'
            EtcdAddress          | 'EtcdAddress': 'https://a.test,b.test', 'EtcdUser': 'u', 'EtcdPassword': 'p'
            """)
    void anUnsafeValueThatIsNotStatedIsAnErrorThatNamesTheKey(String key, String settings) {
        assertThat(keysOf(check(settings), Severity.ERROR)).isEqualTo(key);
    }

    /** The first column has the keys of the expected warnings. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                 | 'ListenAddress': '[::1]:3000'
            ``                 | 'ListenAddress': '', 'ListenSocket': 'q.sock'
            ``                 | 'ListenSocket': 'q.sock', 'BackendDB': 'mysql'
            ``                 | $LOCAL, $BASIC
            ``                 | $LOCAL, 'BackendDB': 'mysql'
            ``                 | $NETWORK, $TLS, $BASIC
            ``                 | $NETWORK, $TLS, $MUTUAL, 'SSLCAFile': 'ca'
            ``                 | $RAFT
            ``                 | $NETWORK, $TLS, $BASIC, $RAFT, 'RaftBind': '10.0.0.1', 'RaftTLSEnabled': true, 'SSLCAFile': 'ca'
            ``                 | 'ConsulAddress': 'consul.test:8500'
            ``                 | 'ConsulAddress': '127.0.0.1:8500', 'ConsulAclToken': 't'
            ``                 | 'ConsulAddress': 'consul.test:8500', 'ConsulAclToken': 't', 'ConsulScheme': 'http'
            ``                 | 'ConsulAddress': 'https://consul.test', 'ConsulAclToken': 't'
            ``                 | 'EtcdAddress': 'http://a.test, localhost,', 'EtcdUser': 'u', 'EtcdPassword': 'p'
            ListenAddress      | $BASIC
            SSLSkipVerify      | $LOCAL, $TLS, 'SSLSkipVerify': true
            ListenAddress      | $NETWORK, $OPEN
            ListenAddress      | $NETWORK, 'AuthenticationMethod': 'none'
            ListenAddress      | $NETWORK, 'AuthenticationMethod': 'proxy'
            UseSSL             | $NETWORK, $BASIC, 'UseSSL': false
            UseSSL             | $JMX, 'UseSSL': false
            HTTPAllowedOrigins | 'HTTPAllowedOrigins': ['*']
            HTTPAllowedOrigins | 'HTTPAllowedOrigins': ['portal.test']
            RaftTLSEnabled     | $LOCAL, $RAFT, 'RaftBind': '10.0.0.1', 'RaftTLSEnabled': false
            """)
    void aSafeOrStatedValueHolds(String keys, String settings) {
        List<Finding> findings = check(settings);

        assertThat(keysOf(findings, Severity.ERROR)).isEmpty();
        assertThat(keysOf(findings, Severity.WARNING)).isEqualTo(keys);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                  | 'Debug': false
            UseSSL RaftTLSEnabled               | $BASIC
            AuthenticationMethod RaftTLSEnabled | $TLS
            """)
    void hraftdsAddressOptionsOpenThePortsUnlessAProtectionIsAskedFor(String keys, String settings) {
        Configuration config = load("$NETWORK, $RAFT, 'RaftBind': '10.0.0.1', " + settings)
                .configuration()
                .orElseThrow();

        assertThat(keysOf(SecurityChecks.ofKeyValueNode(config), Severity.ERROR))
                .isEqualTo(keys);
    }

    /** These are the access settings of the Raft sample that orchestrator ships. */
    @ParameterizedTest
    @ValueSource(strings = {"7", "8", "9"})
    void orchestratorsRaftSampleStarts(String node) {
        String settings = """
                'ListenAddress': ':300N', $OPEN, 'UseSSL': false, 'UseMutualTLS': false, $RAFT,
                'RaftBind': '127.0.0.1:1000N', 'RaftNodes': ['127.0.0.1:10007', '127.0.0.1:10008', '127.0.0.1:10009']
                """.replace("0N", "0" + node);

        assertThat(check(settings)).noneMatch(Finding::isError);
    }

    private List<Finding> check(String settings) {
        LoadResult result = load(settings);
        assertThat(result.errors()).isEmpty();
        return Stream.concat(
                        result.warnings().stream(),
                        SecurityChecks.of(result.configuration().orElseThrow()).stream())
                .toList();
    }

    private LoadResult load(String settings) {
        String members = settings.replace("$TLS", "'UseSSL': true, 'SSLCertFile': 'c', 'SSLPrivateKeyFile': 'k'")
                .replace("$NETWORK", "'ListenAddress': ':3000'")
                .replace("$LOCAL", "'ListenAddress': '127.0.0.1:3000'")
                .replace("$OPEN", "'AuthenticationMethod': ''")
                .replace("$BASIC", "'AuthenticationMethod': 'basic', 'HTTPAuthUser': 'u', 'HTTPAuthPassword': 'p'")
                .replace("$MUTUAL", "'UseMutualTLS': true, 'SSLValidOUs': ['dba']")
                .replace("$JMX", "'JmxListenAddress': '0.0.0.0:9010', 'JmxUser': 'u', 'JmxPassword': 'p'")
                .replace("$RAFT", "'RaftEnabled': true, 'RaftDataDir': 'raft'");
        return files.write("a.json", "{" + members.replace('\'', '"') + "}").load("base.json", "a.json");
    }

    private static String keysOf(List<Finding> findings, Severity severity) {
        return findings.stream()
                .filter(finding -> finding.severity() == severity)
                .flatMap(finding -> finding.key().stream())
                .collect(Collectors.joining(" "));
    }
}
