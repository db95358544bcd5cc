package io.quorate.app.node;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.Certificates;
import io.quorate.config.ConfigFiles;
import io.quorate.config.Configuration;
import io.quorate.model.nodes.HealthProblem;
import io.quorate.model.nodes.HealthProblem.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateCheckTest {

    private static final String HTTPS = """
            "UseSSL": true, "SSLCertFile": "@/%1$s.crt", "SSLPrivateKeyFile": "@/%1$s.key\"""";

    @TempDir
    private static Path folder;

    private final CertificateCheck check = new CertificateCheck();

    @BeforeAll
    static void createCertificates() throws IOException, InterruptedException {
        Certificates longLived = new Certificates(folder, 1000);
        Certificates shortLived = new Certificates(folder, 100);
        longLived.createAuthority("long-ca");
        shortLived.createAuthority("short-ca");
        longLived.issue("long-ca", "long", "IP:127.0.0.1");
        longLived.issue("short-ca", "of-short-ca", "IP:127.0.0.1");
        shortLived.issue("long-ca", "short", "IP:127.0.0.1");
        Files.writeString(
                folder.resolve("bundle.crt"),
                Files.readString(folder.resolve("short-ca.crt")) + Files.readString(folder.resolve("long-ca.crt")));
    }

    private Optional<HealthProblem> checkAfter(int days, String keys) {
        Configuration configuration = new ConfigFiles(folder).loadValid("{" + keys.replace("@/", folder + "/") + "}");
        check.refresh(configuration, Instant.now().plus(Duration.ofDays(days)));
        return check.tick();
    }

    @ParameterizedTest
    @CsvSource({
        "30, 0,",
        "30, 69,",
        "30, 71, CERTIFICATE_EXPIRING",
        "30, 92, CERTIFICATE_EXPIRING",
        "30, 93, CERTIFICATE_CRITICAL",
        "30, 101, CERTIFICATE_EXPIRED",
        "0, 99,",
        "0, 101, CERTIFICATE_EXPIRED"
    })
    void theSeverityGrowsTowardsTheExpiry(int warningDays, int ageDays, Code expected) {
        assertThat(checkAfter(ageDays, HTTPS.formatted("short") + ", \"CertificateWarningDays\": " + warningDays)
                        .map(HealthProblem::code))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'RaftEnabled': true, 'RaftBind': '127.0.0.1', 'RaftNodes': ['127.0.0.1'], 'RaftDataDir': '@/raft', 'RaftTLSEnabled': true,"
                        + " 'RaftTLSCertFile': '@/short.crt', 'RaftTLSPrivateKeyFile': '@/short.key', 'RaftTLSCAFile': '@/long-ca.crt'",
                "'MySQLTopologySSLCertFile': '@/short.crt', 'MySQLTopologySSLPrivateKeyFile': '@/short.key'",
                "'MySQLTopologySSLCAFile': '@/short-ca.crt'",
                "'EtcdAddress': 'https://127.0.0.1:1', 'EtcdCertFile': '@/short.crt', 'EtcdKeyFile': '@/short.key'",
                "'ConsulAddress': '127.0.0.1:1', 'ConsulScheme': 'https', 'ConsulCAFile': '@/short-ca.crt'",
                "'AlertReceivers': {'a': {'type': 'alertmanager', 'url': 'https://127.0.0.1:1', 'caFile': '@/short-ca.crt'}}",
                "'PostFailoverProcesses': [{'url': 'https://127.0.0.1:1', 'caFile': '@/short-ca.crt'}]",
                "'Proxies': {'p': {'type': 'proxysql', 'address': '127.0.0.1:1', 'user': 'u', 'password': 'secret',"
                        + " 'tls': true, 'caFile': '@/short-ca.crt', 'clusters': ['shop'], 'writerHostgroup': 1, 'readerHostgroup': 2}}",
            })
    void coversEveryKindOfConnection(String keys) {
        assertThat(checkAfter(80, keys.replace('\'', '"')).orElseThrow().message())
                .contains(folder.resolve("short").toString());
    }

    @Test
    void ignoresTheFilesOfAFeatureThatIsOff() {
        assertThat(checkAfter(80, HTTPS.formatted("short").replace("true", "false")))
                .isEmpty();
    }

    @Test
    void inABundleOnlyTheCaOfTheNodesCertificateCounts() {
        String bundle = ", \"SSLCAFile\": \"@/bundle.crt\"";

        assertThat(checkAfter(80, HTTPS.formatted("long") + bundle)).isEmpty();
        assertThat(checkAfter(80, HTTPS.formatted("of-short-ca") + bundle)
                        .orElseThrow()
                        .message())
                .contains("bundle.crt")
                .doesNotContain("of-short-ca.crt");
    }

    @Test
    void endsOnlyWhenBothTheCertificateAndItsKeyAreReplaced() throws IOException {
        Files.copy(folder.resolve("short.crt"), folder.resolve("own.crt"));
        Files.copy(folder.resolve("short.key"), folder.resolve("own.key"));
        assertThat(checkAfter(80, HTTPS.formatted("own"))).isPresent();

        Files.copy(folder.resolve("long.crt"), folder.resolve("own.crt"), REPLACE_EXISTING);
        assertThat(checkAfter(80, HTTPS.formatted("own"))).isPresent();

        Files.copy(folder.resolve("long.key"), folder.resolve("own.key"), REPLACE_EXISTING);
        assertThat(checkAfter(80, HTTPS.formatted("own"))).isEmpty();
    }
}
