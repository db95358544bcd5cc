package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LongTestSlicesTest {
    private static final List<String> TESTS = LongTestSlices.longTests();

    @Test
    void theTagMayBeOnAMethodAClassOrANestedClass() {
        assertThat(TESTS)
                .contains(
                        "io.quorate.consensus.raft.sim.RaftMutationIT#findsEveryDeliberateBug",
                        "io.quorate.sim.mutation.SimulationMutationIT#aSeedCatchesTheBug",
                        "io.quorate.consensus.journal.MysqlJournalIT")
                .doesNotContain("io.quorate.app.cluster.ReplacedRuntimeIT#hooksStillRunAfterTheJavaRuntimeIsReplaced");
    }

    @Test
    void aTestThatNeedsSetupIsInNoSlice() {
        assertThat(TESTS).noneMatch(test -> test.contains("HelmChartIT"));
    }

    @Test
    void everyDigitOfAHashSelectsSomeTests() {
        assertThat(TESTS.stream()
                        .map(test -> Integer.toHexString(LongTestSlices.sliceOf(test)))
                        .collect(Collectors.toSet()))
                .containsExactlyInAnyOrder("0123456789abcdef".split(""));
    }
}
