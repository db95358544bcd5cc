package io.quorate.sim.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.Patch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Reports an outdated patch in every build, because {@link SimulationMutationIT} runs only in the full profile. */
class MutantsTest {

    @Test
    void everyPatchApplies() {
        assertThat(Mutants.ALL)
                .allSatisfy(mutant -> assertThat(mutant.patches())
                        .as("each patch must match the source exactly once; see Mutants, bug: %s", mutant)
                        .allMatch(Patch::isApplicable));
    }

    @Test
    void everyBugIsDocumented() throws IOException {
        String page = Files.readString(Path.of("docs/internals/simulation.md"));
        assertThat(Mutants.ALL)
                .allSatisfy(
                        mutant -> assertThat(page).contains("| " + mutant.bug() + " | `" + mutant.invariant() + "` |"));
    }
}
