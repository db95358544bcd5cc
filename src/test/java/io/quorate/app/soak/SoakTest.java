package io.quorate.app.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.app.soak.Soak.SoakPlan;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SoakTest {

    private static SoakPlan soakPlan(long seed, int first, int count) {
        return new SoakPlan(ServerDistribution.MYSQL_8_4, Set.of(), seed, first, count, Duration.ZERO, List.of());
    }

    @Test
    void aRoundDependsOnlyOnItsSeedAndNumber() {
        assertThat(soakPlan(7, 31, 10).rounds())
                .isEqualTo(soakPlan(7, 1, 40).rounds().subList(30, 40))
                .isNotEqualTo(soakPlan(8, 31, 10).rounds());
    }

    @Test
    void everyFaultOccursOnceBeforeAnyFaultRepeats() {
        assertThat(soakPlan(7, 1, Fault.values().length).rounds())
                .extracting(RoundPlan::fault)
                .containsExactlyInAnyOrder(Fault.values());
    }

    @Test
    void theIntegrationTestCoversEveryCircumstance() {
        assertThat(SoakIT.soakPlans().stream()
                        .flatMap(soakPlan -> soakPlan.rounds().stream())
                        .flatMap(round -> round.circumstances().keySet().stream()))
                .contains(Circumstance.values());
    }

    @Test
    void aRandomRoundCanBeReproducedFromItsScript() {
        for (RoundPlan generatedPlan : soakPlan(7, 1, 60).rounds()) {
            String script = (generatedPlan.fault() + generatedPlan.describeCircumstances()).split(" ")[0];
            assertThat(RoundPlan.fromScript(7, generatedPlan.number(), ServerDistribution.MYSQL_8_4, script))
                    .isEqualTo(generatedPlan);
        }
    }

    @Test
    void refusesAScriptWithAnIncompatibleCircumstanceOrWithoutAFault() {
        assertThatThrownBy(() ->
                        RoundPlan.fromScript(7, 1, ServerDistribution.MYSQL_8_4, "PRIMARY_KILLED+SEVERAL_DOMAINS"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("[SEVERAL_DOMAINS]");
        assertThatThrownBy(() -> RoundPlan.fromScript(7, 1, ServerDistribution.MYSQL_8_4, "TLS"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("PRIMARY_KILLED");
    }

    @Test
    void aSoakThatRunsOutOfTimeFails() {
        assertThatThrownBy(() -> Soak.run(TestServers.sandbox(), soakPlan(7, 1, 3), round -> {}, failure -> {}))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("0 of 3");
    }
}
