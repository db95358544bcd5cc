package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BashCompletionTest {

    /** Sets bash's completion variables, calls the completion function, and prints the candidates. */
    private static final String COMPLETION_DRIVER = """
            quorate-client() {
              case $1 in
                clusters-alias) echo "db1:3306,shop"; [[ -z ${ALIAS:-} ]] || echo "db9:3306,$ALIAS" ;;
                jobs) printf '%s\\tdrill\\n' 12 7 '$(touch ran)' ;;
                all-instances) printf '%s\\n' db1:3306 db2:3306 127.0.0.1:3301 127.0.0.1:3302 ;;
              esac
            }
            source "$1"
            COMP_WORDBREAKS=$' \\t\\n"\\'><=;|&(:' COMP_LINE=$2 COMP_POINT=${#2}
            _quorate_client quorate-client
            echo "${COMPREPLY[*]}"
            """;

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '>',
            value = {
                "'quorate-client unta' > untag untag-all",
                "'quorate-client topology ' > db1:3306 shop",
                "'quorate-client which-replicas db' > db1:3306 db2:3306",
                "'quorate-client which-replicas 127.0.0.1:' > 3301 3302",
                "'quorate-client relocate db1:3306 127.0.0.1:3302' > 3302",
                "'quorate-client -U http://node:3000 unta' > untag untag-all",
                "'quorate-client -c which-cluster -a sh' > shop",
                "'quorate-client tokens ' > create list revoke",
                "'quorate-client rolling-restart pay sh' > shop",
                "'quorate-client drill shop --to db2' > db2:3306",
                "'quorate-client resume-job ' > 12 7",
                "'quorate-client status sh' > shop",
                "'quorate-client timeline shop --server db2' > db2:3306",
                "'quorate-client problems --output ' > text table json",
            })
    void offersMatchingCompletions(String typedLine, String expectedCompletions)
            throws IOException, InterruptedException {
        assertThat(complete(typedLine, "", "")).isEqualTo(expectedCompletions);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pay$(touch ran)", "pay`touch ran`", "pay; touch ran", "pay $HOME", "pay*", "pay'\"{a,b}"})
    void anAliasIsCompletedAsOneLiteralWord(String alias) throws IOException, InterruptedException {
        String runCompletedLine = "eval \"printf '<%s>' ${COMPREPLY[*]}\"";

        String output = complete("quorate-client why pa", alias, runCompletedLine);

        assertThat(output).endsWith("\n<" + alias + ">");
        assertThat(folder.resolve("ran")).doesNotExist();
    }

    private String complete(String typedLine, String alias, String trailingScript)
            throws IOException, InterruptedException {
        Path script = Files.writeString(
                folder.resolve("completion"), Completion.script("bash", CommandTable.read(), "quorate-client"));
        ProcessBuilder builder = new ProcessBuilder(
                        "bash",
                        "--norc",
                        "-c",
                        COMPLETION_DRIVER + trailingScript,
                        "bash",
                        script.toString(),
                        typedLine)
                .directory(folder.toFile())
                .redirectErrorStream(true);
        builder.environment().put("ALIAS", alias);
        Process bash = builder.start();
        String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(output).isZero();
        return output.strip();
    }
}
