package io.quorate.adapters.hooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.config.hooks.HookPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs hooks with shell injection attempts as placeholder values and checks that none is executed. */
class HostileValuesTest {

    /** Ways to print the alias in angle brackets. */
    private static final List<String> PRINT_COMMANDS = List.of(
            "printf '<%s>' {failureClusterAlias}",
            "printf '<%s>' \"{failureClusterAlias}\"",
            "printf '<%s>' '{failureClusterAlias}'",
            "printf '<%s>' \\{failureClusterAlias}",
            "printf '<%s>' \"\\{failureClusterAlias}\"",
            "printf '<%s' {failureClusterAlias}'>'",
            "printf '<%s>' \"$(printf %s \"{failureClusterAlias}\")\"",
            "printf '<%s>' \"$(printf %s '{failureClusterAlias}')\"",
            "printf '<%s>' \"$(printf %s {failureClusterAlias})\"",
            "printf '<%s>' \"`printf %s {failureClusterAlias}`\"",
            "printf '<%s>' \"${NOT_SET:-{failureClusterAlias}}\"",
            "# it's a comment\nprintf '<%s>' {failureClusterAlias} # {failureClusterAlias} don't",
            "x={failureClusterAlias}; printf '<%s>' \"$x\"",
            "case x in (x) printf '<%s>' {failureClusterAlias};; esac",
            "if [ \"$((1 << 1))\" = 2 ]; then printf '<%s>' \"{failureClusterAlias}\"; fi",
            "f() { printf '<%s>' \"$1\"; }; f {failureClusterAlias}",
            "printf '<%s>' \"$(cat <<END\n{failureClusterAlias}\nEND\n)\"",
            "(printf '<%s>' {failureClusterAlias})");

    private static final List<String> BASH_ONLY_PRINT_COMMANDS = List.of(
            "printf '<%s>' $'{failureClusterAlias}'",
            "read -rd '' x <<< \"{failureClusterAlias}\"; printf '<%s>' \"$x\"");

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a'b\"c$(touch BAD);`touch BAD`",
                "x; touch BAD",
                "'; touch BAD; '",
                "\"; touch BAD; \"",
                "\\'; touch BAD #",
                "$(touch BAD)",
                "${x:=`touch BAD`}",
                "a\ntouch BAD\nb",
                "END\ntouch BAD",
                ") ; touch BAD; (",
                "} ; touch BAD; {",
                "* ?  [a-z]",
                "~ ! \\ \\\\ & | < > #",
                "Zürich – 東京"
            })
    void hostileValuesArePrintedNotExecuted(String hostileValue) {
        for (String shell : installedShells("bash", "sh")) {
            PRINT_COMMANDS.forEach(text -> assertPrints(shell, text, hostileValue));
        }
        BASH_ONLY_PRINT_COMMANDS.forEach(text -> assertPrints("bash", text, hostileValue));
    }

    @Test
    void hostileValuesAreNotExecutedUnderRandomQuoting() throws IOException {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        List<String> fragments = List.of(
                "'",
                "\"",
                "`",
                "$(",
                ")",
                "${x:-",
                "}",
                "\\",
                "\n",
                "<<E ",
                "<<'E' ",
                "\nE\n",
                "((",
                "))",
                " #",
                " ",
                "$'",
                "case a in a) ",
                ";; esac",
                "echo ",
                "{failureClusterAlias}",
                " {failureClusterAlias} ",
                "\"{failureClusterAlias}");
        List<String> values = List.of(
                "';touch BAD;'",
                "\";touch BAD;\"",
                "$(touch BAD)",
                "`touch BAD`",
                "\ntouch BAD\n",
                "\nE\ntouch BAD\n",
                ")\ntouch BAD\n");
        for (int i = 0; i < 150; i++) {
            String text = "echo "
                    + IntStream.range(0, 2 + random.nextInt(10))
                            .mapToObj(n -> fragments.get(random.nextInt(fragments.size())))
                            .collect(Collectors.joining());
            String value = values.get(random.nextInt(values.size()));
            run(text, "bash", value);
            assertThat(injectedFiles())
                    .as("seed %d, run %d: [%s] with [%s]", seed, i, text, value)
                    .isEmpty();
        }
    }

    private void assertPrints(String shell, String text, String value) {
        HookOutcome outcome = run(text, shell, value);

        assertThat(outcome.outputTail()).as("%s: %s", shell, text).isEqualTo("<" + value + ">");
        assertThat(folder).isEmptyDirectory();
    }

    private HookOutcome run(String text, String shell, String alias) {
        String script = "cd '" + folder + "' && exec 2>/dev/null\n" + text;
        HookSettings settings = HookSettings.of(
                Map.of(HookPoint.PRE_FAILOVER, List.of(script)), shell, Duration.ofSeconds(20), Set.of());
        HookResult result =
                HookRunner.of(settings).run(HookPoint.PRE_FAILOVER, SampleHookContexts.deadPrimary(alias), event -> {});
        return result.outcomes().get(0);
    }

    private List<Path> injectedFiles() throws IOException {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.getFileName().toString().contains("BAD"))
                    .toList();
        }
    }

    private static List<String> installedShells(String... shells) {
        List<String> installedShellNames = List.of(shells).stream()
                .filter(name -> new Shell(name).isFound())
                .toList();
        if (!installedShellNames.contains("bash")) {
            Assumptions.abort("bash is not installed");
        }
        return installedShellNames;
    }
}
