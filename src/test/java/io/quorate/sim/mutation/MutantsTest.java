package io.quorate.sim.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.Patch;
import io.quorate.sim.SeedSeries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the mutants in every build, because {@link SimulationMutationIT} is a long test. */
class MutantsTest {

    /** Each of these seeds needs one of the guards, so together they are a short test of all guards. */
    @Test
    void theSeedsOfTheMutantsPassOnTheRealCode() {
        assertThat(SeedSeries.run(Mutants.seeds().distinct().sorted(), 1).failureReport())
                .isEmpty();
    }

    @Test
    void everyPatchApplies() {
        assertThat(Mutants.ALL)
                .allSatisfy(mutant -> assertThat(mutant.patches())
                        .as("each patch must match the source exactly once; see Mutants, bug: %s", mutant)
                        .allMatch(Patch::isApplicable));
    }

    @Test
    void everyCheckOfTheErasureGateHasAMutant() throws IOException {
        List<String> checks = Files.readAllLines(Path.of("src/main/java/io/quorate", Mutants.GATE + ".java")).stream()
                .map(String::strip)
                .filter(line -> line.startsWith(".or("))
                .map(line -> line.replace(";", ""))
                .toList();
        List<String> removedAlone = Mutants.ALL.stream()
                .filter(mutant -> mutant.patches().size() == 1)
                .map(mutant -> mutant.patches().get(0))
                .filter(patch ->
                        patch.file().equals(Mutants.GATE) && patch.replacement().isEmpty())
                .map(Patch::text)
                .toList();

        assertThat(checks).isNotEmpty();
        assertThat(removedAlone)
                .as("add a mutant for each new check, and extend ErasureIncidents until a seed catches that mutant")
                .containsExactlyInAnyOrderElementsOf(checks);
    }
}
