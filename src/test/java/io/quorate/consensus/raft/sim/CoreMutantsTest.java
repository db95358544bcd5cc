package io.quorate.consensus.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Checks that each mutation-testing patch still applies to the Raft source code. This test runs in every build, whereas
 * {@link RaftMutationIT} is a long test.
 */
class CoreMutantsTest {

    @Test
    void everyPatchApplies() {
        assertThat(CoreMutants.ALL)
                .allMatch(mutant -> mutant.patch().isApplicable(), "replaces source text that occurs exactly once");
    }
}
