package io.quorate.adapters.kv;

import static io.quorate.config.ConfigEnvironmentFixtures.environmentWithoutDns;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.cluster.Certificates;
import io.quorate.app.cluster.Certificates.IssuedCertificate;
import io.quorate.client.ClientTls;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import io.quorate.control.route.publishing.external.KeyValueSettingsMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the trusted CAs and client certificates that a configuration file sets for the stores. */
class StoresWithTlsIT {

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @SuppressWarnings("NullAway.Init") // set before each test
    private IssuedCertificate serverCertificate;

    @BeforeEach
    void makeCertificates() throws IOException, InterruptedException {
        Certificates certificates = new Certificates(folder);
        certificates.createAuthority("ours");
        certificates.createAuthority("theirs");
        serverCertificate = certificates.issue("ours", "server", "IP:127.0.0.1");
    }

    @Test
    void verifiesTheConsulCertificateUnlessSkipVerifyIsSet() throws Exception {
        try (FakeConsul consul = new FakeConsul("", Optional.of(sslContext(serverCertificate)), "dc1")) {
            Map<String, Object> settings =
                    Map.of("ConsulAddress", consul.uri().getAuthority(), "ConsulScheme", "https");

            write(settings, Map.of("ConsulCAFile", folder.resolve("ours.crt").toString()), 1);
            assertThat(consul.value("dc1", "mysql/master/orders")).contains("db1:3306");
            assertThatThrownBy(() -> write(
                            settings,
                            Map.of("ConsulCAFile", folder.resolve("theirs.crt").toString()),
                            2))
                    .isInstanceOf(StoreException.class);
            assertThatThrownBy(() -> write(settings, Map.of(), 3)).isInstanceOf(StoreException.class);
            write(settings, Map.of("ConsulSkipVerify", true), 4);
            assertThat(consul.value("dc1", "mysql/master/orders/revision")).contains("a1b2c3d4:4");
        }
    }

    @Test
    void presentsAClientCertificateToEtcd() throws Exception {
        IssuedCertificate clientCertificate = new Certificates(folder).issue("ours", "client", "IP:127.0.0.1");
        try (EtcdServer etcd = EtcdServer.start(folder, serverCertificate, sslContext(clientCertificate))) {
            Map<String, Object> settings = Map.of(
                    "EtcdAddress",
                    etcd.uri().toString(),
                    "EtcdCAFile",
                    clientCertificate.authority().toString());

            WriteOutcome writeOutcome = write(
                    settings,
                    Map.of(
                            "EtcdCertFile", clientCertificate.certificate().toString(),
                            "EtcdKeyFile", clientCertificate.key().toString()),
                    1);

            assertThat(writeOutcome).isEqualTo(new WriteOutcome.Done());
            assertThatThrownBy(() -> write(settings, Map.of(), 2)).isInstanceOf(StoreException.class);

            EtcdUsersIT.enableAuthentication(etcd);
            Map<String, Object> certificateAndPasswordSettings = Map.of(
                    "EtcdCertFile",
                    clientCertificate.certificate().toString(),
                    "EtcdKeyFile",
                    clientCertificate.key().toString(),
                    "EtcdUser",
                    "root",
                    "EtcdPassword",
                    "s3cret");
            assertThatThrownBy(() -> write(settings, certificateAndPasswordSettings, 3))
                    .hasMessageContaining("EtcdCertFile");
            assertThat(new ConfigurationLoader(environmentWithoutDns(folder, folder, Map.of()))
                            .load(folder.resolve("q.conf.json"))
                            .findings())
                    .anyMatch(finding -> finding.key().equals(Optional.of("EtcdCertFile")));
        }
    }

    private static SSLContext sslContext(IssuedCertificate issuedCertificate) {
        return ClientTls.context(
                Optional.of(issuedCertificate.authority()),
                "",
                Optional.of(issuedCertificate.certificate()),
                Optional.of(issuedCertificate.key()));
    }

    private WriteOutcome write(Map<String, Object> settings, Map<String, Object> extraSettings, long revision)
            throws Exception {
        Map<String, Object> allSettings = new HashMap<>(settings);
        allSettings.putAll(extraSettings);
        allSettings.put("BackendDB", "sqlite");
        allSettings.put("SQLite3DataFile", folder.resolve("q.db").toString());
        Path file = folder.resolve("q.conf.json");
        Files.writeString(file, new ObjectMapper().writeValueAsString(allSettings));
        Configuration configuration = new ConfigurationLoader(environmentWithoutDns(folder, folder, Map.of()))
                .load(file)
                .configuration()
                .orElseThrow();
        try (KeyValueStore store = KeyValueSettingsMapper.stores(configuration).get(0)) {
            return store.write(StoreContract.publication("mysql/master/orders", "db1", revision));
        }
    }
}
