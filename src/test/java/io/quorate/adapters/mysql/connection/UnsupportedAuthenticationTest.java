package io.quorate.adapters.mysql.connection;

import static io.quorate.adapters.mysql.MySqlSettingsFixtures.withTimeLimits;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.adapters.mysql.MySqlFixture;
import io.quorate.adapters.mysql.MySqlSettings;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests logins that need an unsupported authentication plugin. The tests use a fake server, because the real test
 * servers do not have these plugins.
 */
class UnsupportedAuthenticationTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Protocol 10, with the capabilities PROTOCOL_41, SECURE_CONNECTION and PLUGIN_AUTH. */
    private static final String GREETING = "\n11.4.5-MariaDB\0\1\0\0\0abcdefgh\0\u0001\u0082-\2\0\u0008\0\u0015"
            + "\0".repeat(10) + "ijklmnopqrst\0mysql_native_password\0";

    @ParameterizedTest
    @CsvSource({"client_ed25519,ALTER USER", "parsec,ALTER USER", "dialog,ALTER USER", "mysql_clear_password,Enable TLS"
    })
    void anUnsupportedPluginIsReportedAsAccessDeniedWithARemedy(String plugin, String remedy) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread server = new Thread(() -> serve(listener, plugin));
            server.setDaemon(true);
            server.start();
            MySqlSettings settings = withTimeLimits(
                    MySqlFixture.settings(),
                    new MySqlSettings.TimeLimits(TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT, Duration.ZERO));
            try (ServerGateway gateway =
                    MySqlFixture.probeGateway(new InstanceKey("127.0.0.1", listener.getLocalPort()), settings)) {
                ProbeFailure failure = catchThrowableOfType(ServerException.class, gateway::probe)
                        .failure();
                assertThat(failure.kind()).as(failure.message()).isEqualTo(ProbeFailure.Kind.ACCESS_DENIED);
                assertThat(failure.message()).contains(plugin, remedy);
            }
        }
    }

    private static void serve(ServerSocket listener, String plugin) {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept()) {
                sendPacket(client, 0, GREETING);
                if (client.getInputStream().read() >= 0) {
                    sendPacket(client, 2, "\u00fe" + plugin + "\0" + "n".repeat(32));
                    client.getInputStream().readAllBytes();
                }
            } catch (IOException e) {
                // The client gave up, or the test is over.
            }
        }
    }

    private static void sendPacket(Socket client, int sequence, String payload) throws IOException {
        client.getOutputStream()
                .write(((char) payload.length() + "\0\0" + (char) sequence + payload).getBytes(ISO_8859_1));
    }
}
