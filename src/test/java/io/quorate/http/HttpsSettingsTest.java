package io.quorate.http;

import static io.quorate.http.HttpSettingsFixtures.withTransport;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.http.server.Certificates;
import io.quorate.http.server.HttpServer;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpsSettingsTest {

    private static final HttpsSettings.OrganizationalUnits VALID_OUS =
            new HttpsSettings.OrganizationalUnits(List.of("dba", "ops"), false);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    static Path folder;

    @SuppressWarnings("NullAway.Init") // set once before the tests
    private static CertificateFiles files;

    private final TestNode node = new TestNode();
    private Optional<HttpServer> server = Optional.empty();

    @BeforeAll
    static void createCertificates() throws IOException, InterruptedException {
        files = CertificateFiles.create(folder)
                .issueCertificate("server", "nodes")
                .issueCertificate("dba", "dba")
                .issueCertificate("stranger", "sales");
    }

    @AfterEach
    void stop() {
        server.ifPresent(runningServer -> TestNode.await(runningServer.stop(Duration.ofMillis(100))));
        node.close();
    }

    private void listen(HttpsSettings httpsSettings) {
        HttpSettings settings = withTransport(
                HttpSettingsFixtures.onLoopback(0),
                new HttpSettings.Transport(Optional.empty(), Optional.of(httpsSettings), true));
        server = Optional.of(TestNode.await(HttpServer.start(node.system, settings, node.ports, Telemetry.NONE)));
    }

    /** @param clientCertificateName the name of the client certificate to present; empty for none */
    private HttpResponse<String> get(String path, String clientCertificateName)
            throws IOException, InterruptedException {
        SSLContext context = Certificates.clientContext(
                clientCertificateName.isEmpty()
                        ? files.httpsSettings("server")
                        : files.httpsSettings(clientCertificateName, VALID_OUS));
        HttpClient httpClient = HttpClient.newBuilder().sslContext(context).build();
        int port = server.orElseThrow().address().getPort();
        return httpClient.send(
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                        .timeout(Duration.ofSeconds(60))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private String statusAndBody(String path, String clientCertificateName) throws IOException, InterruptedException {
        HttpResponse<String> response = get(path, clientCertificateName);
        return response.statusCode() + " " + response.body().strip();
    }

    @Test
    void servesHttps() throws IOException, InterruptedException {
        listen(files.httpsSettings("server"));
        assertThat(statusAndBody("/api/lb-check", "")).isEqualTo("200 \"OK\"");
    }

    @Test
    void requiresAClientCertificateWithAValidOu() throws IOException, InterruptedException {
        listen(files.httpsSettings("server", VALID_OUS));
        assertThat(statusAndBody("/api/lb-check", "dba")).isEqualTo("200 \"OK\"");
        assertThat(statusAndBody("/api/lb-check", "stranger")).isEqualTo("401 Invalid OU");
        assertThat(statusAndBody("/api/lb-check", "")).isEqualTo("401 No TLS");
        assertThat(statusAndBody("/hraftd/key/x", "")).isEqualTo("401 No TLS");
        assertThat(statusAndBody("/api/nothing", "")).isEqualTo("401 No TLS");
        assertThat(get("/", "").statusCode())
                .as("web UI files need no client certificate")
                .isNotEqualTo(401);
    }

    @Test
    void onlyTheStatusPathIsExemptFromTheClientCertificateCheck() throws IOException, InterruptedException {
        listen(files.httpsSettings("server", VALID_OUS));
        assertThat(statusAndBody("/api/status", "")).startsWith("200 ");
        assertThat(statusAndBody("/api/clusters?x=/api/status", "")).isEqualTo("401 No TLS");
    }

    @Test
    void requiresACertificateForTheStatusPathWhenConfigured() throws IOException, InterruptedException {
        listen(files.httpsSettings("server", new HttpsSettings.OrganizationalUnits(List.of("dba"), true)));
        assertThat(statusAndBody("/api/status", "")).isEqualTo("401 No TLS");
        assertThat(statusAndBody("/api/status", "dba")).startsWith("200 ");
    }

    @Test
    void newConnectionsUseARenewedCertificate() throws IOException, InterruptedException {
        files.issueCertificate("renewed", "nodes");
        Path directory = Files.createDirectories(folder.resolve("own"));
        Files.copy(folder.resolve("server.pem"), directory.resolve("c.pem"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(folder.resolve("server-key.pem"), directory.resolve("k.pem"), StandardCopyOption.REPLACE_EXISTING);
        listen(new HttpsSettings(
                directory.resolve("c.pem"), directory.resolve("k.pem"), Optional.empty(), false, Optional.empty()));
        assertThat(serverSubject()).contains("CN=server");
        Files.writeString(directory.resolve("c.pem"), "half a certificate");
        assertThat(serverSubject())
                .as("the old certificate stays in use if the new file is invalid")
                .contains("CN=server");
        Files.copy(folder.resolve("renewed.pem"), directory.resolve("c.pem"), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(folder.resolve("renewed-key.pem"), directory.resolve("k.pem"), StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(
                directory.resolve("c.pem"), FileTime.from(Instant.now().plusSeconds(5)));
        assertThat(serverSubject()).contains("CN=renewed");
    }

    private String serverSubject() throws IOException, InterruptedException {
        X509Certificate certificate = (X509Certificate)
                get("/api/lb-check", "").sslSession().orElseThrow().getPeerCertificates()[0];
        return certificate.getSubjectX500Principal().getName();
    }

    @Test
    void startupErrorNamesTheMissingCertificateFile() {
        HttpsSettings settingsWithMissingFile = files.httpsSettings("nobody");
        assertThatThrownBy(() -> TestNode.await(HttpServer.start(
                        node.system,
                        withTransport(
                                HttpSettingsFixtures.onLoopback(0),
                                new HttpSettings.Transport(
                                        Optional.empty(), Optional.of(settingsWithMissingFile), true)),
                        node.ports,
                        Telemetry.NONE)))
                .hasStackTraceContaining("nobody.pem");
    }
}
