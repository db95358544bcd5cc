package io.quorate.http;

import static io.quorate.http.HttpSettingsFixtures.withTransport;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.InProcessClient;
import io.quorate.client.ClientSettings;
import io.quorate.client.ClientTls;
import io.quorate.client.QuorateClient;
import io.quorate.http.server.HttpServer;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connects to a real listener in the wrong way. Each client must name the remedy. */
class ConnectionMistakesTest {

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    static Path folder;

    private final TestNode node = new TestNode();
    private final List<HttpServer> servers = new ArrayList<>();

    @BeforeAll
    static void createCertificates() throws IOException, InterruptedException {
        CertificateFiles.create(folder).issueCertificate("server", "nodes");
    }

    @AfterEach
    void stop() {
        servers.forEach(server -> TestNode.await(server.stop(Duration.ofMillis(100))));
        node.close();
    }

    private int listen(boolean usesTls) {
        Optional<HttpsSettings> https =
                usesTls ? Optional.of(new CertificateFiles(folder).httpsSettings("server")) : Optional.empty();
        HttpSettings settings = withTransport(
                HttpSettingsFixtures.onLoopback(0), new HttpSettings.Transport(Optional.empty(), https, true));
        HttpServer server = TestNode.await(HttpServer.start(node.system, settings, node.ports, Telemetry.NONE));
        servers.add(server);
        return server.address().getPort();
    }

    @ParameterizedTest
    @CsvSource({
        "true, http://127.0.0.1, ca.pem, with https://",
        "false, https://127.0.0.1, ca.pem, with http://",
        "true, https://127.0.0.1, , QUORATE_CA",
        "true, https://localhost, ca.pem, a name that the certificate lists"
    })
    void everyClientNamesTheRemedy(boolean usesTls, String host, String caFile, String remedy) {
        String url = host + ":" + listen(usesTls);
        Optional<Path> ca = Optional.ofNullable(caFile).map(folder::resolve);
        ClientSettings settings = ClientSettings.of(url)
                .withConnectTimeout(Duration.ofSeconds(60))
                .withPatience(Duration.ZERO)
                .withTls(ClientTls.context(ca, "", Optional.empty(), Optional.empty()));

        for (QuorateClient client : List.of(QuorateClient.of(settings), QuorateClient.forOneQuestion(settings))) {
            assertThatThrownBy(() -> QuorateClient.await(client.nodes().leader()))
                    .hasMessageContaining(remedy);
        }
        assertThat(new InProcessClient(url)
                        .run("status --timeout 1"
                                + ca.map(file -> " --ca " + file).orElse(""))
                        .output())
                .contains(remedy);
    }

    @ParameterizedTest
    @CsvSource({"9000, 200", "30000, 200", "40000, 431"})
    void theCookiesOfOtherSitesInTheDomainAreAccepted(int length, int status) throws IOException, InterruptedException {
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + listen(false) + "/api/lb-check"))
                                .header("Cookie", ("other=" + "x".repeat(992) + "; ").repeat(length / 1000) + "a=b")
                                .build(),
                        HttpResponse.BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(status);
    }
}
