package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.app.settings.Features;
import io.quorate.config.Configuration;
import io.quorate.config.ConfigurationLoader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerCheckTest {

    @TempDir
    private Path folder;

    private Configuration configuration(String jsonMembers) throws IOException {
        Path baseFile = Files.writeString(folder.resolve("a.json"), "{\"ListenAddress\": \"127.0.0.1:0\"}");
        Path file = Files.writeString(folder.resolve("b.json"), "{" + jsonMembers + "}");
        return new ConfigurationLoader(Features.configEnvironment())
                .load(List.of(baseFile, file))
                .configuration()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ListenAddress    | "Debug": false
            RaftBind         | "RaftEnabled": true, "RaftDataDir": "raft"
            JmxListenAddress | "JmxUser": "jmx", "JmxPassword": "secret"
            """)
    void refusesAPortInUseAndReleasesAFreePortAfterCheckingIt(String key, String otherSettings) throws IOException {
        Configuration configuration;
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            configuration = configuration(
                    "\"%s\": \"127.0.0.1:%d\", %s".formatted(key, listener.getLocalPort(), otherSettings));
            assertThatThrownBy(() -> ListenerCheck.requireFree(configuration)).hasMessageContaining(key);
        }
        ListenerCheck.requireFree(configuration);
        // The second check would fail if the first had left the port bound.
        ListenerCheck.requireFree(configuration);
    }

    @Test
    void refusesASocketInUseAndAcceptsAStaleSocketFile() throws IOException {
        Path path = folder.resolve("s");
        Configuration configuration = configuration("\"ListenSocket\": \"" + path + "\"");
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(path));
            assertThatThrownBy(() -> ListenerCheck.requireFree(configuration)).hasMessageContaining("ListenSocket");
        }
        assertThatCode(() -> ListenerCheck.requireFree(configuration)).doesNotThrowAnyException();
    }
}
