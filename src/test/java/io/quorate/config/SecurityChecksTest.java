package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.ProcessKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityChecksTest {

    private final ConfigFiles files;

    SecurityChecksTest(@TempDir Path directory) {
        files = new ConfigFiles(directory).write("base.json", "{\"ListenAddress\": \"127.0.0.1:3000\"}");
    }

    /** The first column is the key that the warning must name; it is empty if no warning is expected. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                   | "ListenAddress": "[::1]:3000"
            ''                   | "ListenAddress": "", "ListenSocket": "q.sock"
            ''                   | "ListenAddress": ":3000", $TLS, $BASIC
            ''                   | "ListenAddress": ":3000", $TLS, $MUTUAL, "SSLCAFile": "ca"
            ''                   | $RAFT
            ''                   | $RAFT, "RaftBind": "10.0.0.1", "RaftTLSEnabled": true, $TLS, "SSLCAFile": "ca"
            SSLCAFile            | $TLS, $MUTUAL
            SSLSkipVerify        | $TLS, "SSLSkipVerify": true
            HTTPAuthPassword     | "AuthenticationMethod": "basic", "HTTPAuthUser": "u"
            HTTPAuthPassword     | "AuthenticationMethod": "token", "HTTPAuthUser": "u"
            ListenAddress        | "ListenAddress": ":3000"
            ListenAddress        | "ListenAddress": "10.0.0.1:3000", $TLS
            ListenAddress        | "ListenAddress": ":3000", "AuthenticationMethod": "proxy"
            UseSSL               | "ListenAddress": ":3000", $BASIC
            HTTPAllowedOrigins   | "HTTPAllowedOrigins": ["*"]
            HTTPAllowedOrigins   | "HTTPAllowedOrigins": ["portal.test"]
            RaftBind             | $RAFT, "RaftBind": "10.0.0.1"
            MySQLTopologySSLCAFile | "MySQLTopologySSLCAFile": "ca", "MySQLTopologyUseMixedTLS": false
            """)
    void warningNamesTheInsecureSetting(String expectedKey, String settings) {
        files.write(
                "a.json",
                "{"
                        + settings.replace("$TLS", "'UseSSL': true, 'SSLCertFile': 'c', 'SSLPrivateKeyFile': 'k'")
                                .replace(
                                        "$BASIC",
                                        "'AuthenticationMethod': 'basic', 'HTTPAuthUser': 'u', 'HTTPAuthPassword': 'p'")
                                .replace("$MUTUAL", "'UseMutualTLS': true, 'SSLValidOUs': ['dba']")
                                .replace("$RAFT", "'RaftEnabled': true, 'RaftDataDir': 'raft'")
                                .replace('\'', '"')
                        + "}");
        LoadResult loadResult = files.load("base.json", "a.json");

        assertThat(loadResult.errors()).isEmpty();
        assertThat(Stream.concat(
                                loadResult.warnings().stream(),
                                SecurityChecks.of(loadResult.configuration().orElseThrow()).stream())
                        .flatMap(finding -> finding.key().stream())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expectedKey);
    }

    @Test
    void theQuickStartSampleListensOnLoopback() throws IOException {
        Configuration quickStart = files.withVariables(Map.of("QUORATE_TOPOLOGY_PASSWORD", "p"))
                .loadValid(Files.readString(Path.of("conf/quorate-sqlite.conf.json")));
        assertThat(quickStart.get(ProcessKeys.LISTEN_ADDRESS)).isEqualTo("127.0.0.1:3000");
    }
}
