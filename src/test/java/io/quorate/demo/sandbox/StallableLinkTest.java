package io.quorate.demo.sandbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StallableLinkTest {

    private static final int READ_TIMEOUT_MILLIS = 5000;
    private static final int STALLED_READ_TIMEOUT_MILLIS = 150;

    private ServerSocket target;
    private StallableLink link;

    @BeforeEach
    void listen() throws IOException {
        target = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        link = StallableLink.to(target.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        link.close();
        target.close();
    }

    @Test
    void forwardsBytesInBothDirections() throws IOException {
        try (Socket client = connect();
                Socket server = target.accept()) {
            send(client, "question");
            assertThat(receive(server, 8)).isEqualTo("question");
            send(server, "answer");
            assertThat(receive(client, 6)).isEqualTo("answer");
        }
    }

    @Test
    void holdsBytesWhileStalledAndDeliversThemLater() throws IOException {
        try (Socket client = connect();
                Socket server = target.accept()) {
            link.stall();
            send(client, "question");
            server.setSoTimeout(STALLED_READ_TIMEOUT_MILLIS);
            assertThatThrownBy(() -> server.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

            link.resume();
            server.setSoTimeout(READ_TIMEOUT_MILLIS);
            assertThat(receive(server, 8)).isEqualTo("question");
        }
    }

    @Test
    void stallsOnlyTheGivenAccount() throws IOException {
        try (Socket quorate = connect();
                Socket server = target.accept();
                Socket replica = connect();
                Socket otherServer = target.accept()) {
            link.stallOnly("quorate");
            send(quorate, loginPacket("quorate"));
            send(replica, loginPacket("repl"));

            assertThat(receive(otherServer, loginPacket("repl").length())).isEqualTo(loginPacket("repl"));
            server.setSoTimeout(STALLED_READ_TIMEOUT_MILLIS);
            assertThatThrownBy(() -> server.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void stallsAccountsOtherThanTheGivenOne() throws IOException {
        try (Socket quorate = connect();
                Socket server = target.accept()) {
            link.stallAllExceptAccount("repl");
            send(quorate, loginPacket("quorate"));

            server.setSoTimeout(STALLED_READ_TIMEOUT_MILLIS);
            assertThatThrownBy(() -> server.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void rejectsOnlyTheGivenAccount() throws IOException {
        try (Socket replica = connect();
                Socket server = target.accept();
                Socket quorate = connect();
                Socket otherServer = target.accept()) {
            send(replica, loginPacket("repl"));
            send(quorate, loginPacket("quorate"));
            assertThat(receive(server, loginPacket("repl").length())).isEqualTo(loginPacket("repl"));
            assertThat(receive(otherServer, loginPacket("quorate").length())).isEqualTo(loginPacket("quorate"));

            link.reject("repl");
            assertThat(replica.getInputStream().read()).isEqualTo(-1);
            send(quorate, "question");
            assertThat(receive(otherServer, 8)).isEqualTo("question");
            try (Socket newConnection = connect()) {
                send(newConnection, loginPacket("repl"));
                assertThat(newConnection.getInputStream().read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void refusesConnectionsWhileCutAndAcceptsThemWhenRestored() throws IOException {
        try (Socket client = connect();
                Socket server = target.accept()) {
            link.cut();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
            assertThat(server.getInputStream().read()).isEqualTo(-1);
            assertThatThrownBy(() -> connect().close()).isInstanceOf(ConnectException.class);
        }
        link.restore();
        try (Socket client = connect();
                Socket server = target.accept()) {
            send(client, "again");
            assertThat(receive(server, 5)).isEqualTo("again");
        }
    }

    @Test
    void thePortIsClosedWhenCutReturns() throws InterruptedException {
        for (int round = 0; round < 300; round++) {
            // Lets the link's thread block in accept().
            Thread.sleep(1);
            link.cut();
            assertThatThrownBy(() -> connect().close()).isInstanceOf(ConnectException.class);
            link.restore();
        }
    }

    @Test
    void delaysDataWhenSlowed() throws IOException {
        try (Socket client = connect();
                Socket server = target.accept()) {
            link.slowBy(Duration.ofMillis(120));
            long startNanos = System.nanoTime();
            send(client, "question");
            assertThat(receive(server, 8)).isEqualTo("question");
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(120));
        }
    }

    @Test
    void latencyDelaysBothDirectionsAndDeliversDataSentBeforeClose() throws IOException {
        try (Socket client = connect()) {
            long startNanos = System.nanoTime();
            try (Socket server = target.accept()) {
                link.setRoundTrip(Duration.ofMillis(200));
                send(client, "question");
                assertThat(receive(server, 8)).isEqualTo("question");
                send(server, "ans");
                send(server, "wer");
            }
            assertThat(receive(client, 7)).isEqualTo("answer");
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        }
    }

    @Test
    void theServerSeesTheAddressOfTheClient() throws IOException {
        InetAddress clientAddress = InetAddress.getByName("127.0.0.2");
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), link.port(), clientAddress, 0);
                Socket server = target.accept()) {
            assertThat(server.getInetAddress()).isEqualTo(client.getLocalAddress());
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), link.port());
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        return socket;
    }

    private static String loginPacket(String account) {
        return "x".repeat(36) + account + "\0rest";
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String receive(Socket socket, int length) throws IOException {
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        return new String(socket.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
    }
}
