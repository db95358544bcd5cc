package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import io.quorate.client.ScriptedNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which node {@code quorate -c} contacts, and when it refuses to run. */
class LocalCommandTest {

    @TempDir
    private Path folder;

    private final ScriptedNode node = new ScriptedNode().answer("clusters-info", "[]");
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @AfterEach
    void stop() {
        node.close();
    }

    private int run(String extraSettings, String... arguments) throws IOException {
        Path file = folder.resolve("quorate.conf.json");
        String address = node.address().substring("http://".length());
        Files.writeString(
                file,
                "{\"BackendDB\": \"sqlite\", \"SQLite3DataFile\": \"" + folder.resolve("q.db")
                        + "\", \"ListenAddress\": \""
                        + address + "\", \"AuthenticationMethod\": \"basic\", \"HTTPAuthUser\": \"me\","
                        + " \"HTTPAuthPassword\": \"secret\"" + extraSettings + "}");
        List<String> commandLine = new java.util.ArrayList<>(List.of("-config", file.toString()));
        commandLine.addAll(List.of(arguments));
        return LocalCommand.run(commandLine, new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private String raftSettings() {
        return ", \"RaftEnabled\": true, \"RaftBind\": \"127.0.0.1\", \"RaftNodes\": [\"127.0.0.1\"], \"RaftDataDir\":"
                + " \""
                + folder + "\"";
    }

    @Test
    void usesTheAddressAndCredentialsFromTheConfigurationFile() throws IOException {
        assertThat(run("", "-c", "clusters")).isZero();
        assertThat(node.paths()).containsExactly("clusters-info");
        assertThat(node.requests().get(0).header("Authorization")).contains("Basic bWU6c2VjcmV0");
    }

    @Test
    void helpCoversOrchestratorAndQuorateCommands() {
        assertThat(Main.execute(List.of("help", "relocate"))).isZero();
        assertThat(Main.execute(List.of("help", "check-config"))).isZero();
        assertThat(Main.execute(List.of("help", "no-such-command"))).isEqualTo(2);
    }

    @Test
    void usesDefaultInstancePortWhenTheHostHasNoPort() throws IOException {
        node.answer("instance/db1/3307", "{}");
        run(", \"DefaultInstancePort\": 3307", "-c", "which-instance", "-i", "db1");
        assertThat(node.paths()).containsExactly("instance/db1/3307");
    }

    @Test
    void refusesWithRaftEnabledUnlessIgnoreRaftSetupIsGiven() throws IOException {
        assertThat(run(raftSettings(), "-c", "clusters")).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("RaftEnabled").contains("quorate-client");
        assertThat(node.paths()).isEmpty();
        assertThat(run(raftSettings(), "-ignore-raft-setup", "-c", "clusters")).isZero();
        assertThat(node.paths()).containsExactly("clusters-info");
    }
}
