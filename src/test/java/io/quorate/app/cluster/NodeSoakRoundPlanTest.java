package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.TestSeed;
import io.quorate.app.cluster.NodeSoakRoundPlan.Injection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the fault plans of the node soak test. The script {@code 3+CLOCK_BACK@0+MOVE@2} means three nodes, with the
 * fault {@code CLOCK_BACK} on node 0 and {@code MOVE} on node 2. Node 0 is the leader at the start of the round.
 */
class NodeSoakRoundPlanTest {

    private static List<NodeSoakRoundPlan> generatePlans(long seed) {
        return IntStream.rangeClosed(1, 2_000)
                .mapToObj(number -> NodeSoakRoundPlan.generate(seed, number))
                .toList();
    }

    @Test
    void aPlanCanBeReproducedFromItsSeedOrItsScript() {
        List<NodeSoakRoundPlan> plans = generatePlans(TestSeed.get());
        assertThat(generatePlans(TestSeed.get())).isEqualTo(plans).isNotEqualTo(generatePlans(TestSeed.get() + 1));
        assertThat(plans)
                .allMatch(plan -> NodeSoakRoundPlan.parse(plan.toString()).equals(plan));
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void everyFaultIsInjectedIntoBothLeadersAndFollowers(int size) {
        List<Injection> injections = generatePlans(TestSeed.get()).stream()
                .filter(plan -> plan.nodeCount() == size)
                .flatMap(plan -> plan.faults().stream())
                .toList();
        for (NodeFault fault : NodeFault.values()) {
            assertThat(injections)
                    .contains(new Injection(fault, 0))
                    .anyMatch(injection -> injection.fault() == fault && injection.leaderOffset() > 0);
        }
    }

    @Test
    void nodesWithFaultsAreKilledLast() {
        assertThat(NodeSoakRoundPlan.parse("3+CLOCK_BACK@0+MOVE@2").leaderOffsetsInKillOrder())
                .startsWith(1);
        assertThat(NodeSoakRoundPlan.parse("5+BROKEN_LINK@3+WIPE@1").leaderOffsetsInKillOrder())
                .startsWith(2, 0, 4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"3+WIPE@0+WIPE@1", "3+ROLLBACK@1+PARTITION@0", "5+WIPE@1+HUNG_DISK@1", "3+PAUSE@3", "3+PAUSE"})
    void invalidOrUnsupportedScriptsAreRefused(String script) {
        assertThatIllegalArgumentException().isThrownBy(() -> NodeSoakRoundPlan.parse(script));
    }
}
