package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.app.Main;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.service.backup.Backup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Text that a node returns to a {@code quorate} command cannot control the terminal. */
class TerminalOutputTest {

    private static final String RESPONSE = """
            {"message": TEXT, "detail": TEXT, "self": TEXT, "removed": TEXT, "warnings": [TEXT]}\
            """.replace("TEXT", "\"stored\\u001b[2J\\u009b\\u202e\"");

    @ParameterizedTest
    @CsvSource({
        "200, raft status",
        "200, raft status --json",
        "200, raft snapshot",
        "409, raft snapshot",
        "200, restore FILE",
        "400, restore FILE"
    })
    void controlCharactersAreEscaped(int status, String command, @TempDir Path folder) throws IOException {
        Path file = folder.resolve("empty.backup");
        Backup.of(ReplicatedState.EMPTY, Instant.EPOCH).writeTo(Files.newOutputStream(file));
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(RESPONSE.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        node.start();
        StringWriter printed = new StringWriter();
        try {
            String line = command.replace("FILE", file.toString()) + " --url http://127.0.0.1:"
                    + node.getAddress().getPort();
            Main.commandLine()
                    .setOut(new PrintWriter(printed))
                    .setErr(new PrintWriter(printed))
                    .execute(line.split(" "));
        } finally {
            node.stop(0);
        }
        assertThat(printed.toString()).contains("stored").doesNotContain("\u001b", "\u009b", "\u202e");
    }
}
