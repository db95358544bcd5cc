package io.quorate.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.MutatedCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Injects one bug at a time into the Raft core or the code around it (the "shell"). The simulation must detect each bug
 * with one of the seeds that {@link RaftSimulationIT} runs.
 * {@code -Dsimulation.writeTable=true} regenerates the table in the documentation.
 */
class RaftMutationIT {

    private static final Path DOCUMENTATION_PAGE = Path.of("docs/internals/raft-testing.md");
    private static final String TABLE_BEGIN = "<!-- mutants: begin -->";
    private static final String TABLE_END = "<!-- mutants: end -->";
    private static final long FIRST_SEED = 1_000;
    private static final int MAX_SEEDS = 500;

    /** One row of the table in the documentation. */
    private record Detection(Mutant mutant, int seedsTried, String invariant) {
        String row() {
            String location = mutant instanceof Mutant.Core core ? "`" + core.file() + "`" : "shell";
            return "| " + mutant.bug() + " | " + location + " | " + seedsTried + " | " + invariant + " |";
        }
    }

    @Test
    @Tag("long")
    void findsEveryDeliberateBug() throws IOException {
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
        String table = table(detections);
        System.out.println("Raft mutants:\n" + table);
        assertThat(undetectedBugs)
                .as("bugs that %d seeds did not find", MAX_SEEDS)
                .isEmpty();
        assertThat(detections).hasSizeGreaterThanOrEqualTo(20);
        if (Boolean.getBoolean("simulation.writeTable")) {
            Files.writeString(DOCUMENTATION_PAGE, withTableReplaced(Files.readString(DOCUMENTATION_PAGE), table));
        }
    }

    @Test
    void everyMutantIsDocumented() throws IOException {
        String page = Files.readString(DOCUMENTATION_PAGE);
        assertThat(Mutants.all()).allSatisfy(mutant -> assertThat(page).contains("| " + mutant.bug() + " |"));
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
        return MutatedCode.load(List.of(((Mutant.Core) mutant).patch()), "io.quorate.raft.", MutantTrial.class);
    }

    private static String table(List<Detection> detections) {
        StringBuilder table =
                new StringBuilder("| Bug | In | Seeds | Violated invariant |\n| --- | --- | --- | --- |\n");
        detections.forEach(result -> table.append(result.row()).append('\n'));
        return table.toString();
    }

    private static String withTableReplaced(String page, String table) {
        int begin = page.indexOf(TABLE_BEGIN) + TABLE_BEGIN.length();
        int end = page.indexOf(TABLE_END);
        return page.substring(0, begin) + "\n\n" + table + "\n" + page.substring(end);
    }
}
