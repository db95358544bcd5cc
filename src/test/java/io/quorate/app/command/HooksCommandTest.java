package io.quorate.app.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class HooksCommandTest {

    @TempDir
    private Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @BeforeEach
    void writeConfiguration() throws IOException {
        Files.writeString(folder.resolve("quorate.conf.json"), """
                {"BackendDB": "sqlite", "SQLite3DataFile": "%s", "MySQLTopologyUser": "me", "MySQLTopologyPassword": "secret",
                 "PreFailoverProcesses": ["echo common-pre"],
                 "PostFailoverProcesses": ["echo common-post"],
                 "HookSets": {"billing": {"PostFailoverProcesses": ["echo billing-post"]}}}
                """.formatted(folder.resolve("q.db")));
    }

    private int runHooksTest(String... options) {
        CommandLine commandLine =
                Main.commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        String[] arguments = new String[options.length + 4];
        arguments[0] = "hooks";
        arguments[1] = "test";
        arguments[2] = "--config";
        arguments[3] = folder.resolve("quorate.conf.json").toString();
        System.arraycopy(options, 0, arguments, 4, options.length);
        return commandLine.execute(arguments);
    }

    @Test
    void runsAHookSetTogetherWithTheCommonHooksThatItDoesNotOverride() {
        assertThat(runHooksTest("--set", "billing")).isZero();
        assertThat(out.toString())
                .contains("echo billing-post", "echo common-pre")
                .doesNotContain("echo common-post");
    }

    @Test
    void runsTheCommonHooksWhenNoSetIsGiven() {
        assertThat(runHooksTest()).isZero();
        assertThat(out.toString())
                .contains("echo common-post", "echo common-pre")
                .doesNotContain("echo billing-post");
    }

    @Test
    void rejectsAnUndefinedHookSet() {
        assertThat(runHooksTest("--set", "bling")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).contains("--set bling: HookSets defines billing");
    }
}
