package io.quorate.adapters.mysql.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import io.quorate.adapters.mysql.Accounts;
import io.quorate.adapters.mysql.sql.SqlErrors;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Secret;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Only the time that a login spends waiting for the server counts toward the server's timeout. */
@Timeout(120)
class LoginsTest {

    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SHORT_DURATION = Duration.ofMillis(100);
    private static final Duration LONG_DURATION = Duration.ofMinutes(10);

    private final ServerSocket listener = new ServerSocket(0, 1, HOST);
    private final InstanceKey key = new InstanceKey(HOST.getHostAddress(), listener.getLocalPort());
    private final SocketTransport transport =
            new SocketTransport(key.host(), key.port(), List.of(HOST), 60_000, Optional.empty(), Optional.empty());
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();

    LoginsTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        testEnded.complete(true);
        transport.abort();
        listener.close();
    }

    @Test
    void aSlowDriverDoesNotTimeOutTheLogin() {
        startFakeServer(LONG_DURATION);
        ProbeFailure failure = failureOfLogin(new Logins(SHORT_DURATION, LONG_DURATION), () -> {
            pause(TIMEOUT.multipliedBy(3));
            throw new SQLException("Access denied", "28000", 1045);
        });

        assertThat(failure.kind()).isEqualTo(ProbeFailure.Kind.ACCESS_DENIED);
    }

    @Test
    void aStuckDriverDoesNotMakeTheServerUnreachable() {
        startFakeServer(LONG_DURATION);
        ProbeFailure failure = failureOfLogin(new Logins(SHORT_DURATION, SHORT_DURATION), () -> {
            pause(LONG_DURATION);
            throw new SQLException("the test has ended");
        });

        assertThat(failure.isUnreachable()).isFalse();
    }

    @Test
    void aClosedPortIsARefusal() throws IOException {
        listener.close();

        assertThat(failureOfLogin(new Logins(), this::readForever).kind()).isEqualTo(ProbeFailure.Kind.REFUSED);
    }

    @Test
    void aCancelledConnectIsNoRefusal() {
        assertThat(failureOfLogin(
                                new Logins(),
                                this::readForever,
                                pendingIo -> pendingIo.interrupt().run())
                        .kind())
                .isEqualTo(ProbeFailure.Kind.TIMEOUT);
    }

    @Test
    void anUnresponsiveServerTimesOut() {
        startFakeServer(LONG_DURATION);

        assertThat(failureOfLogin(new Logins(LONG_DURATION, LONG_DURATION), this::readForever)
                        .kind())
                .isEqualTo(ProbeFailure.Kind.TIMEOUT);
    }

    @Test
    void aServerThatNeverFinishesItsReplyTimesOut() {
        startFakeServer(SHORT_DURATION);

        assertThat(failureOfLogin(new Logins(SHORT_DURATION, LONG_DURATION), this::readForever)
                        .kind())
                .isEqualTo(ProbeFailure.Kind.TIMEOUT);
    }

    private ProbeFailure failureOfLogin(Logins logins, Logins.Handshake handshake) {
        return failureOfLogin(logins, handshake, pendingIo -> {});
    }

    private ProbeFailure failureOfLogin(Logins logins, Logins.Handshake handshake, Consumer<PendingIo> onWait) {
        Logins.Target target = new Logins.Target(
                key, Set.of(HOST), new Accounts.Account("quorate", Secret.of("quorate")), /* isEncrypted= */ false);
        Exception error = catchException(() -> logins.open(target, transport, handshake, TIMEOUT, onWait));
        return SqlErrors.toServerException(key, error, /* isPartial= */ false).failure();
    }

    private ServerConnection readForever() throws SQLException {
        try {
            transport.rawSocket().getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new SQLException(e);
        }
        throw new SQLException("the test has ended");
    }

    /** Sends one byte at once, and another after each interval. */
    private void startFakeServer(Duration interval) {
        new Thread(() -> {
                    try (Socket client = listener.accept()) {
                        while (!testEnded.isDone()) {
                            client.getOutputStream().write(1);
                            pause(interval);
                        }
                    } catch (IOException e) {
                        // The test has ended.
                    }
                })
                .start();
    }

    private void pause(Duration duration) {
        testEnded
                .copy()
                .completeOnTimeout(false, duration.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
