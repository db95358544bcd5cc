package io.quorate.control.act.recovery.plan.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.recovery.plan.gate.Check;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.model.Topologies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that {@code docs/reference/recovery/gates.md} lists each gate (a precondition of a recovery) with its
 * explanation. To regenerate the page, run with {@code -Dquorate.write-docs=true}.
 */
class GatesPageTest {

    private static final Path PAGE = Path.of("docs/reference/recovery/gates.md");
    private static final String BEGIN_MARKER = "<!-- gates -->\n";
    private static final String END_MARKER = "<!-- end of gates -->";

    @Test
    void thePageListsEachGateWithItsExplanation() throws IOException {
        StringBuilder table = new StringBuilder("| Check | Question | Explanation |\n|---|---|---|\n");
        for (Gate gate : Gate.values()) {
            table.append("| `" + gate.apiName() + "` | " + gate.question() + " | " + gate.explanation() + " |\n");
        }
        String page = Files.readString(PAGE);
        int from = page.indexOf(BEGIN_MARKER) + BEGIN_MARKER.length();
        int to = page.indexOf(END_MARKER);
        if (Boolean.getBoolean("quorate.write-docs")) {
            Files.writeString(PAGE, page.substring(0, from) + table + page.substring(to));
            return;
        }
        assertThat(page.substring(from, to)).isEqualTo(table.toString());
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
}
