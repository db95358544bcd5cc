package io.quorate.consensus.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.MutatedCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects one bug at a time into the Raft core or the code around it (the "shell"). The simulation must detect each bug
 * with one of the seeds that {@link RaftSimulationIT} runs.
 */
class RaftMutationIT {

    private static final long FIRST_SEED = 1_000;
    private static final int MAX_SEEDS = 500;

    /** One row of the table that the test prints. */
    private record Detection(Mutant mutant, int seedsTried, String invariant) {
        String row() {
            String location = mutant instanceof Mutant.Core core ? "`" + core.file() + "`" : "shell";
            return "| " + mutant.bug() + " | " + location + " | " + seedsTried + " | " + invariant + " |";
        }
    }

    @Test
    @Tag("long")
    void findsEveryDeliberateBug() {
        List<Detection> detections = new ArrayList<>();
        List<String> undetectedBugs = new ArrayList<>();
        for (Mutant mutant : Mutants.all()) {
            Detection result = runUntilDetected(mutant);
            if (result.invariant().isEmpty()) {
                undetectedBugs.add(mutant.bug());
            } else {
                detections.add(result);
            }
        }
        System.out.println("Raft mutants:\n" + table(detections));
        assertThat(undetectedBugs)
                .as("bugs that %d seeds did not find", MAX_SEEDS)
                .isEmpty();
        assertThat(detections).hasSizeGreaterThanOrEqualTo(20);
    }

    @Test
    void everyMutantsSourceTextOccursExactlyOnce() {
        assertThat(CoreMutants.ALL)
                .allSatisfy(mutant -> assertThat(mutant.patch().isApplicable())
                        .as("%s, in %s: %s", mutant.bug(), mutant.file(), mutant.originalText())
                        .isTrue());
    }

    private static Detection runUntilDetected(Mutant mutant) {
        LongFunction<String> trial = trial(mutant);
        for (int i = 0; i < MAX_SEEDS; i++) {
            String invariant = trial.apply(FIRST_SEED + i);
            if (!invariant.isEmpty()) {
                return new Detection(mutant, i + 1, invariant);
            }
        }
        return new Detection(mutant, MAX_SEEDS, "");
    }

    private static LongFunction<String> trial(Mutant mutant) {
        if (mutant instanceof Mutant.Shell shell) {
            return seed -> MutantTrial.run(seed, shell.tampering());
        }
        return MutatedCode.load(
                List.of(((Mutant.Core) mutant).patch()), "io.quorate.consensus.raft.", MutantTrial.class);
    }

    private static String table(List<Detection> detections) {
        StringBuilder table =
                new StringBuilder("| Bug | In | Seeds | Violated invariant |\n| --- | --- | --- | --- |\n");
        detections.forEach(result -> table.append(result.row()).append('\n'));
        return table.toString();
    }
}
