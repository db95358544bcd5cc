package io.quorate.adapters.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.cluster.Certificates.IssuedCertificate;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;

/** A single-node etcd server that listens on the loopback interface. */
public final class EtcdServer implements AutoCloseable {

    private static final Path PROGRAM = Path.of("/usr/bin/etcd");

    private final URI uri;
    private final Process process;
    private final HttpStoreClient client;

    private EtcdServer(URI uri, Process process, HttpStoreClient client) {
        this.uri = uri;
        this.process = process;
        this.client = client;
    }

    /** Aborts the test when etcd is not installed. */
    public static EtcdServer start(Path folder) throws IOException {
        return start(folder, "http", Optional.empty());
    }

    /** A server that issues JWT tokens, signed with a key that is created in the folder. */
    static EtcdServer startWithJwt(Path folder) throws IOException {
        Path key = Files.writeString(folder.resolve("jwt.key"), "a signing key for this test only");
        return start(folder, "http", Optional.empty(), "--auth-token=jwt,sign-method=HS256,priv-key=" + key);
    }

    /** Starts a server that requires client certificates. */
    static EtcdServer start(Path folder, IssuedCertificate certificate, SSLContext clientSslContext)
            throws IOException {
        return start(
                folder,
                "https",
                Optional.of(clientSslContext),
                "--cert-file=" + certificate.certificate(),
                "--key-file=" + certificate.key(),
                "--trusted-ca-file=" + certificate.authority(),
                "--client-cert-auth");
    }

    private static EtcdServer start(
            Path folder, String scheme, Optional<SSLContext> clientSslContext, String... extraArguments)
            throws IOException {
        if (!Files.isExecutable(PROGRAM)) {
            Assumptions.abort("etcd is not installed (Debian: apt-get install etcd-server)");
        }
        int port = FreePort.allocate();
        String url = scheme + "://127.0.0.1:" + port;
        String peerUrl = "http://127.0.0.1:" + FreePort.allocate();
        List<String> command = new ArrayList<>(List.of(
                PROGRAM.toString(),
                "--name=n",
                "--data-dir=" + folder.resolve("etcd"),
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=n=" + peerUrl,
                "--unsafe-no-fsync",
                "--log-level=error"));
        command.addAll(List.of(extraArguments));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("etcd.log").toFile())
                .start();
        EtcdServer server = new EtcdServer(URI.create(url), process, new HttpStoreClient(clientSslContext));
        Awaitility.await("etcd answers").atMost(Duration.ofSeconds(60)).until(server::isHealthy);
        return server;
    }

    public URI uri() {
        return uri;
    }

    /** Calls etcd's JSON API directly. */
    public JsonNode call(String path, String body, Optional<String> token) throws IOException, StoreException {
        HttpStoreClient.Response response = client.send(
                "POST",
                uri().resolve(path),
                token.map(t -> Map.of("Authorization", t)).orElse(Map.of()),
                Optional.of(new ObjectMapper().readTree(body)));
        if (!response.isOk()) {
            throw new IOException(path + ": " + response.excerpt());
        }
        return response.body();
    }

    private boolean isHealthy() {
        try {
            return client.send("GET", uri().resolve("/health"), Map.of(), Optional.empty())
                    .text()
                    .contains("true");
        } catch (StoreException e) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(10, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }
}
