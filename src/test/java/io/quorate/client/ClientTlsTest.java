package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the client against a server that requires a client certificate. The test generates the certificates. */
class ClientTlsTest {

    private static final String PASSWORD = "changeit";

    @TempDir
    private static Path folder;

    private static HttpsServer server;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        createCertificate("server");
        createCertificate("client");
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        SSLContext context = ClientTls.context(
                Optional.of(folder.resolve("client.crt")),
                PASSWORD,
                Optional.of(folder.resolve("server.p12")),
                Optional.empty());
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters ssl = getSSLContext().getDefaultSSLParameters();
                ssl.setNeedClientAuth(true);
                parameters.setSSLParameters(ssl);
            }
        });
        server.createContext("/api/raft-leader", exchange -> {
            byte[] body = "\"db1:10008\"".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    private static void createCertificate(String name) throws IOException, InterruptedException {
        Path keyStoreFile = folder.resolve(name + ".p12");
        runKeytool(
                "-genkeypair", name, keyStoreFile, "-keyalg", "EC", "-dname", "CN=" + name, "-ext", "san=ip:127.0.0.1");
        runKeytool(
                "-exportcert",
                name,
                keyStoreFile,
                "-rfc",
                "-file",
                folder.resolve(name + ".crt").toString());
        try {
            Key key = KeyStore.getInstance(keyStoreFile.toFile(), PASSWORD.toCharArray())
                    .getKey(name, PASSWORD.toCharArray());
            String pem = Base64.getMimeEncoder().encodeToString(key.getEncoded());
            Files.writeString(
                    folder.resolve(name + ".key"),
                    "-----BEGIN PRIVATE KEY-----\n" + pem + "\n-----END PRIVATE KEY-----\n");
        } catch (GeneralSecurityException e) {
            throw new AssertionError("cannot read the generated key store", e);
        }
    }

    private static void runKeytool(String command, String alias, Path keyStoreFile, String... extraArguments)
            throws IOException, InterruptedException {
        List<String> commandLine = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                command,
                "-alias",
                alias,
                "-keystore",
                keyStoreFile.toString(),
                "-storepass",
                PASSWORD));
        commandLine.addAll(List.of(extraArguments));
        Process process =
                new ProcessBuilder(commandLine).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** {@code withPatience(Duration.ZERO)} disables retries. */
    private static ClientSettings settings() {
        return ClientSettings.of("https://127.0.0.1:" + server.getAddress().getPort())
                .withConnectTimeout(Duration.ofSeconds(60))
                .withReadTimeout(Duration.ofSeconds(60))
                .withPatience(Duration.ZERO);
    }

    /**
     * The two kinds of client: {@code of} pools its connections, and {@code forOneQuestion} does not.
     */
    private static List<Function<ClientSettings, QuorateClient>> clientFactories() {
        return List.of(QuorateClient::of, QuorateClient::forOneQuestion);
    }

    private static Optional<Path> file(String name) {
        return Optional.of(folder.resolve(name));
    }

    @Test
    void presentsAClientCertificateFromPemFilesOrAKeyStore() {
        List<SSLContext> contexts = List.of(
                ClientTls.context(file("server.crt"), "", file("client.crt"), file("client.key")),
                ClientTls.context(file("server.crt"), PASSWORD, file("client.p12"), Optional.empty()));
        for (SSLContext context : contexts) {
            for (Function<ClientSettings, QuorateClient> factory : clientFactories()) {
                QuorateClient client = factory.apply(settings().withTls(context));
                assertThat(QuorateClient.await(client.nodes().leader())).contains("db1:10008");
            }
        }
    }

    @Test
    void refusesAnUntrustedServerCertificate() {
        SSLContext contextWithWrongCa =
                ClientTls.context(file("client.crt"), "", file("client.crt"), file("client.key"));
        for (Function<ClientSettings, QuorateClient> factory : clientFactories()) {
            assertThatThrownBy(
                            () -> QuorateClient.await(factory.apply(settings().withTls(contextWithWrongCa))
                                    .nodes()
                                    .leader()))
                    .isInstanceOf(QuorateException.NoLeader.class)
                    .hasMessageContaining("cannot be reached");
        }
    }

    @Test
    void errorNamesAMissingFileOrExplainsHowToConvertAKey() {
        assertThatThrownBy(() -> ClientTls.trusting(folder.resolve("missing.crt"), ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("missing.crt");
        assertThatThrownBy(() -> ClientTls.context(file("server.crt"), "", file("client.crt"), file("server.crt")))
                .hasMessageContaining("openssl pkcs8 -topk8 -nocrypt");
    }
}
