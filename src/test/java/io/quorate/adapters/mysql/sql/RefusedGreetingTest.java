package io.quorate.adapters.mysql.sql;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RefusedGreetingTest {

    private static final String TEXT = "Host '10.0.0.9' is not allowed to connect to this MySQL server";

    @Test
    void anErrorInPlaceOfTheGreetingIsReportedInTheServersWords() throws IOException {
        ByteBuffer packet = ByteBuffer.allocate(7 + TEXT.length()).order(ByteOrder.LITTLE_ENDIAN);
        packet.putInt(3 + TEXT.length()).put((byte) 0xff).putShort((short) 1130).put(TEXT.getBytes(US_ASCII));
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(60_000);
            InstanceKey key = new InstanceKey("127.0.0.1", server.getLocalPort());
            CompletableFuture<SQLException> login = CompletableFuture.supplyAsync(
                    () -> assertThrows(SQLException.class, () -> DriverManager.getConnection("jdbc:mysql://" + key)));
            try (Socket client = server.accept()) {
                client.getOutputStream().write(packet.array());
            }
            SQLException error = login.join();

            assertThat(error.getMessage()).contains("CLI-specific");
            assertThat(SqlErrors.serverText(error)).isEqualTo(TEXT);
            assertThat(SqlErrors.toServerException(key, error, false).failure().message())
                    .contains(TEXT)
                    .doesNotContain("CLI-specific");
        }
    }
}
