package io.quorate.http.server;

import static io.quorate.http.HttpSettingsFixtures.withTransport;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Call;
import io.quorate.client.ClientSettings;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.ServerKey;
import io.quorate.http.HttpSettings;
import io.quorate.http.HttpSettingsFixtures;
import io.quorate.http.TestNode;
import io.quorate.service.port.Telemetry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class UnixSocketTest {

    private static final String REQUEST = "GET /api/lb-check HTTP/1.1\r\nHost: x\r\n\r\n";
    private static final String REQUEST_WITH_CLOSE =
            "GET /api/lb-check HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    Path folder;

    private final TestNode node = new TestNode();
    private Optional<HttpServer> server = Optional.empty();

    @AfterEach
    void stop() {
        server.ifPresent(s -> TestNode.await(s.stop(Duration.ofMillis(100))));
        node.close();
    }

    private Path socketPath() {
        return folder.resolve("s");
    }

    private void startServer() {
        HttpSettings settings = withTransport(
                HttpSettingsFixtures.onLoopback(0),
                new HttpSettings.Transport(Optional.of(socketPath()), Optional.empty(), true));
        server = Optional.of(TestNode.await(HttpServer.start(node.system, settings, node.ports, Telemetry.NONE)));
    }

    @Test
    void clientConnectsThroughTheSocket() {
        startServer();
        QuorateClient client = QuorateClient.of(ClientSettings.of("unix:" + socketPath()));
        assertThat(QuorateClient.await(client.call(Call.read("lb-check")))
                        .value()
                        .asText())
                .isEqualTo("OK");
        assertThat(QuorateClient.await(
                        client.notes().beginDowntime(ServerKey.parse("db2"), "me", "new disk", Duration.ofMinutes(1))))
                .isNotNull();
        assertThat(node.log.state().metadata().downtimes()).hasSize(1);
    }

    @Test
    void clientDoesNotTrustATruncatedResponse() throws IOException {
        try (ServerSocketChannel dyingServer = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            dyingServer.bind(UnixDomainSocketAddress.of(socketPath()));
            var answer =
                    QuorateClient.of(ClientSettings.of("unix:" + socketPath())).call(Call.unrepeatable("change"));
            try (SocketChannel connection = dyingServer.accept()) {
                connection.read(ByteBuffer.allocate(4096));
                send(connection, "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n12");
            }
            assertThatThrownBy(() -> QuorateClient.await(answer)).isInstanceOf(QuorateException.OutcomeUnknown.class);
        }
    }

    @Test
    void clientNamesTheSocketWhenItCannotConnect() {
        ClientSettings settings = ClientSettings.of("unix:" + socketPath()).withPatience(Duration.ZERO);
        assertThatThrownBy(() -> QuorateClient.await(QuorateClient.of(settings).call(Call.read("lb-check"))))
                .hasMessageContaining("cannot connect to the socket " + socketPath());
    }

    @Test
    void clientHonorsItsReadTimeout() throws IOException {
        try (ServerSocketChannel silentServer = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            silentServer.bind(UnixDomainSocketAddress.of(socketPath()));
            ClientSettings settings = ClientSettings.of("unix:" + socketPath())
                    .withPatience(Duration.ZERO)
                    .withReadTimeout(Duration.ofMillis(50));
            assertThatThrownBy(
                            () -> QuorateClient.await(QuorateClient.of(settings).call(Call.read("lb-check"))))
                    .isInstanceOf(QuorateException.TimedOut.class);
        }
    }

    private SocketChannel connect() throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(socketPath()));
    }

    private static void send(SocketChannel channel, String text) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    private static String readUntil(SocketChannel channel, String suffix) throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        ByteBuffer buffer = ByteBuffer.allocate(8192);
        while (!received.toString(StandardCharsets.UTF_8).endsWith(suffix) && channel.read(buffer) >= 0) {
            received.write(buffer.array(), 0, buffer.position());
            buffer.clear();
        }
        return received.toString(StandardCharsets.UTF_8);
    }

    @Test
    void servesSeveralRequestsOnOneConnection() throws IOException {
        startServer();
        try (SocketChannel channel = connect()) {
            for (int i = 0; i < 20; i++) {
                send(channel, REQUEST);
                assertThat(readUntil(channel, "\"OK\""))
                        .startsWith("HTTP/1.1 200 OK")
                        .endsWith("\"OK\"");
            }
        }
    }

    @Test
    void honorsConnectionClose() throws IOException {
        startServer();
        try (SocketChannel channel = connect()) {
            send(channel, REQUEST_WITH_CLOSE);
            assertThat(readUntil(channel, "never"))
                    .startsWith("HTTP/1.1 200 OK")
                    .endsWith("\"OK\"");
        }
    }

    @Test
    void closedConnectionsDoNotCountAgainstTheLimit() throws IOException {
        startServer();
        for (int i = 0; i < 2 * UnixSocket.MAX_CONNECTIONS; i++) {
            try (SocketChannel channel = connect()) {
                if (i % 3 > 0) {
                    send(channel, i % 3 == 1 ? REQUEST : "no HTTP at all\r\n\r\n");
                    assertThat(readUntil(channel, "\"OK\"")).startsWith("HTTP/1.1 ");
                }
            }
        }
    }

    @Test
    void servesConcurrentConnections() throws IOException {
        startServer();
        List<SocketChannel> channels = new ArrayList<>();
        try {
            for (int i = 0; i < 60; i++) {
                channels.add(connect());
            }
            for (SocketChannel channel : channels) {
                send(channel, REQUEST);
            }
            for (SocketChannel channel : channels) {
                assertThat(readUntil(channel, "\"OK\"")).startsWith("HTTP/1.1 200 OK");
            }
        } finally {
            for (SocketChannel channel : channels) {
                channel.close();
            }
        }
    }

    @Test
    void replacesAStaleSocketFile() throws IOException {
        try (ServerSocketChannel staleListener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            staleListener.bind(UnixDomainSocketAddress.of(socketPath()));
        }
        assertThat(socketPath()).exists();
        startServer();
        try (SocketChannel channel = connect()) {
            send(channel, REQUEST);
            assertThat(readUntil(channel, "\"OK\"")).startsWith("HTTP/1.1 200 OK");
        }
    }

    @Test
    void refusesASocketThatIsInUse() throws IOException {
        try (ServerSocketChannel otherListener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            otherListener.bind(UnixDomainSocketAddress.of(socketPath()));
            HttpSettings settings = withTransport(
                    HttpSettingsFixtures.onLoopback(0),
                    new HttpSettings.Transport(Optional.of(socketPath()), Optional.empty(), true));

            assertThat(HttpServer.start(node.system, settings, node.ports, Telemetry.NONE))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withRootCauseInstanceOf(IOException.class)
                    .withMessageContaining("another process is listening on the socket");
            assertThat(socketPath()).exists();
        }
    }

    @Test
    void refusesToReplaceARegularFile() throws IOException {
        Files.writeString(socketPath(), "notes");
        assertThatThrownBy(this::startServer).hasStackTraceContaining("exists and is not a socket");
        assertThat(socketPath()).hasContent("notes");
    }

    @Test
    void removesTheSocketFileOnStop() {
        startServer();
        HttpServer runningServer = server.orElseThrow();
        assertThat(runningServer.localAddress()).isEqualTo(UnixDomainSocketAddress.of(socketPath()));
        TestNode.await(runningServer.stop(Duration.ofMillis(100)));
        assertThat(socketPath()).doesNotExist();
    }
}
