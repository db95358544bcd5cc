package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZshCompletionTest {

    private static final Path ZSH = Path.of("/usr/bin/zsh");

    /** Types a line and a tab into zsh on a pseudo-terminal, and prints the terminal's output. */
    private static final String COMPLETION_DRIVER = """
            zmodload zsh/zpty
            zpty z zsh -f -i
            zpty -w z "PS1='' PROMPT=''; path=($1 \\$path); fpath=($1 \\$fpath); autoload -Uz compinit
              compinit -D -u; bindkey '^I' complete-word; unsetopt beep; print -r -- 'r''eady'"
            out=''
            while zpty -r z chunk; do out+=$chunk; [[ $out == *ready* ]] && break; done
            zpty -w -n z "$2"$'\\t'"; print -r -- 'd''one'"$'\\n'
            out=''
            while zpty -r z chunk; do out+=$chunk; [[ $out == *done* ]] && break; done
            zpty -d z
            print -r -- $out
            """;

    /** A stub client that gives the completion its cluster and server names. */
    private static final String STUB_CLIENT = """
            #!/bin/sh
            case "$1" in
              clusters-alias) echo "db1:3306,shop"; echo 'db9:3306,pay$(echo a,b)' ;;
              all-instances) echo "db1:3306"; echo "db2:3306" ;;
            esac
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void writeScripts() throws IOException {
        if (!Files.isExecutable(ZSH)) {
            Assumptions.abort("zsh is not installed here (" + ZSH + ")");
        }
        Files.writeString(
                folder.resolve("_quorate-client"), Completion.script("zsh", CommandTable.read(), "quorate-client"));
        Path client = Files.writeString(folder.resolve("quorate-client"), STUB_CLIENT);
        assertThat(client.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("typing.zsh"), COMPLETION_DRIVER);
    }

    @ParameterizedTest
    @CsvSource({
        "quorate-client relocate-rep, quorate-client relocate-replicas",
        "quorate-client -c relocate-rep, quorate-client -c relocate-replicas",
        "quorate-client topology sh, quorate-client topology shop",
        "quorate-client topology pa, 'quorate-client topology pay\\$\\(echo\\ a,b\\)'",
        "quorate-client which-replicas db2, quorate-client which-replicas db2:3306",
        "quorate-client tokens rev, quorate-client tokens revoke",
        "quorate-client --outp, quorate-client --output",
        "quorate-client clusters --output ta, quorate-client clusters --output table",
        "quorate-client register-candidate -R prefer_, quorate-client register-candidate -R prefer_not",
    })
    void completesCommandsOptionsAndNames(String typedLine, String expected) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Process zsh = new ProcessBuilder(
                        ZSH.toString(), "-f", folder.resolve("typing.zsh").toString(), folder.toString(), typedLine)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(zsh.waitFor(60, TimeUnit.SECONDS))
                .as("zsh exits within 60 seconds")
                .isTrue();
        assertThat(Files.readString(output, StandardCharsets.UTF_8)).contains(expected);
    }
}
