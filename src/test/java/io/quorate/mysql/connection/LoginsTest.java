package io.quorate.mysql.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchException;

import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Secret;
import io.quorate.mysql.Accounts;
import io.quorate.mysql.sql.SqlErrors;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Only the time that a login spends waiting for the server counts toward the server's timeout. */
@Timeout(120)
class LoginsTest {

    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration BRIEF = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofMinutes(10);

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
        serve(LONG);
        ProbeFailure failure = logIn(new Logins(BRIEF, LONG), () -> {
            pause(TIMEOUT.multipliedBy(3));
            throw new SQLException("Access denied", "28000", 1045);
        });

        assertThat(failure.kind()).isEqualTo(ProbeFailure.Kind.ACCESS_DENIED);
    }

    @Test
    void aStuckDriverDoesNotMakeTheServerUnreachable() {
        serve(LONG);
        ProbeFailure failure = logIn(new Logins(BRIEF, BRIEF), () -> {
            pause(LONG);
            throw new SQLException("the test has ended");
        });

        assertThat(failure.isUnreachable()).isFalse();
    }

    @Test
    void anUnresponsiveServerTimesOut() {
        serve(LONG);

        assertThat(logIn(new Logins(LONG, LONG), this::readForever).kind()).isEqualTo(ProbeFailure.Kind.TIMEOUT);
    }

    @Test
    void aServerThatNeverFinishesItsReplyTimesOut() {
        serve(BRIEF);

        assertThat(logIn(new Logins(BRIEF, LONG), this::readForever).kind()).isEqualTo(ProbeFailure.Kind.TIMEOUT);
    }

    private ProbeFailure logIn(Logins logins, Logins.Handshake handshake) {
        Logins.Target target =
                new Logins.Target(key, Set.of(HOST), new Accounts.Account("quorate", Secret.of("quorate")), false);
        Exception error = catchException(() -> logins.open(target, transport, handshake, TIMEOUT, pending -> {}));
        return SqlErrors.exception(key, error, false).failure();
    }

    private ServerConnection readForever() throws SQLException {
        try {
            transport.raw().getInputStream().readAllBytes();
        } catch (IOException e) {
            throw new SQLException(e);
        }
        throw new SQLException("the test has ended");
    }

    /** Sends one byte at once, and another after each interval. */
    private void serve(Duration interval) {
        new Thread(() -> {
                    try (Socket client = listener.accept()) {
                        while (!testEnded.isDone()) {
                            client.getOutputStream().write(1);
                            pause(interval);
                        }
                    } catch (IOException closed) {
                        // The test has ended.
                    }
                })
                .start();
    }

    private void pause(Duration time) {
        testEnded
                .copy()
                .completeOnTimeout(false, time.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
