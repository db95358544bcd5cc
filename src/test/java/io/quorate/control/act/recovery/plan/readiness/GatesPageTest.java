package io.quorate.control.act.recovery.plan.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.model.Topologies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that {@code docs/reference/recovery/gates.md} lists each gate (a precondition of a recovery) with its actual
 * message. To regenerate the page, run with {@code -Dquorate.write-docs=true}.
 */
class GatesPageTest {

    private static final Path PAGE = Path.of("docs/reference/recovery/gates.md");
    private static final String BEGIN_MARKER = "<!-- gates -->\n";
    private static final String END_MARKER = "<!-- end of gates -->";
    private static final int MAX_LINE_LENGTH = 120;

    @Test
    void thePageListsEachGateWithItsMessage() throws IOException {
        StringBuilder sections = new StringBuilder();
        for (Gate gate : Gate.values()) {
            sections.append(section(gate));
        }
        String page = Files.readString(PAGE);
        int from = page.indexOf(BEGIN_MARKER) + BEGIN_MARKER.length();
        int to = page.indexOf(END_MARKER);
        if (Boolean.getBoolean("quorate.write-docs")) {
            Files.writeString(PAGE, page.substring(0, from) + sections + page.substring(to));
            return;
        }
        assertThat(page.substring(from, to)).isEqualTo(sections.toString());
    }

    @ParameterizedTest
    @EnumSource
    void eachFixtureFailsExactlyOneGate(Gate gate) {
        ReadinessForecast readinessForecast = gate == Gate.MAINTENANCE
                ? forecastInMaintenance()
                : GateAndRecoveryFixtures.evaluatorBlockedBy(gate)
                        .currentFailures()
                        .get(0);
        assertThat(readinessForecast.checks().stream().filter(Check::hasFailed).map(Check::gate))
                .containsExactly(gate);
        assertThat(readinessForecast.isRecoveredAutomatically()).isFalse();
    }

    private static ReadinessForecast forecastInMaintenance() {
        ReadinessEvaluator readinessEvaluator =
                ReadinessFixtures.of("db1 primary maintenance\n+ db2\n+ db3", ReadinessFixtures.RECOVER_ALL);
        return readinessEvaluator.forecastFailureOf(readinessEvaluator
                .snapshot()
                .topology()
                .member(Topologies.key("db1"))
                .orElseThrow());
    }

    private static String section(Gate gate) {
        Check check = gate == Gate.MAINTENANCE
                ? Check.firstFailed(forecastInMaintenance().checks()).orElseThrow()
                : GateAndRecoveryFixtures.blockingCheckFor(gate);
        return "\n### `" + gate.apiName() + "`: " + gate.question() + "\n\n"
                + wrapLines("> ", check.message())
                + "\n"
                + wrapLines("", gate.explanation())
                + (check.controllingSetting().isEmpty()
                        ? ""
                        : "\n" + wrapLines("", "*Controlled by:* `" + check.controllingSetting() + "`."))
                + (check.remedy().isEmpty()
                        ? ""
                        : "\n" + wrapLines("", "*Remedy:* " + remedyAsMarkdown(check.remedy())));
    }

    /** Formats the commands in a remedy as code, and makes the remedy a sentence. */
    private static String remedyAsMarkdown(String remedy) {
        String sentence = remedy.startsWith("quorate-client") ? "run " + remedy : remedy;
        return sentence.replace("<", "&lt;").replaceAll("quorate-client [^;]+|GRANT .* ON \\*\\.\\*", "`$0`") + ".";
    }

    private static String wrapLines(String prefix, String text) {
        StringBuilder wrappedText = new StringBuilder();
        StringBuilder line = new StringBuilder(prefix);
        for (String word : List.of(text.split(" "))) {
            if (line.length() > prefix.length() && line.length() + 1 + word.length() > MAX_LINE_LENGTH) {
                wrappedText.append(line).append('\n');
                line = new StringBuilder(prefix);
            }
            line.append(line.length() > prefix.length() ? " " : "").append(word);
        }
        return wrappedText.append(line).append('\n').toString();
    }
}
