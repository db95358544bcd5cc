package io.quorate.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Reports an outdated patch in every build, because {@link RaftMutationIT} runs only in the full profile. */
class CoreMutantsTest {

    @Test
    void everyPatchApplies() {
        assertThat(CoreMutants.ALL)
                .allMatch(mutant -> mutant.patch().isApplicable(), "replaces source text that occurs exactly once");
    }
}
