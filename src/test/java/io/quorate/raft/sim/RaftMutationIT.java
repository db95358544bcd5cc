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
 * Injects one bug at a time into the core or the code around it. The simulation must detect each within the seeds of
 * {@link RaftSimulationIT}. {@code -Dsimulation.writeTable=true} regenerates the table in the documentation.
 */
class RaftMutationIT {

    private static final Path PAGE = Path.of("docs/internals/raft-testing.md");
    private static final String BEGIN = "<!-- mutants: begin -->";
    private static final String END = "<!-- mutants: end -->";
    private static final long FIRST_SEED = 1_000;
    private static final int SEEDS = 500;

    /** One row of the table in the documentation. */
    private record Detection(Mutant mutant, int seeds, String invariant) {
        String row() {
            String location = mutant instanceof Mutant.Core core ? "`" + core.file() + "`" : "shell";
            return "| " + mutant.bug() + " | " + location + " | " + seeds + " | " + invariant + " |";
        }
    }

    @Test
    @Tag("long")
    void findsEveryDeliberateBug() throws IOException {
        List<Detection> detections = new ArrayList<>();
        List<String> missed = new ArrayList<>();
        for (Mutant mutant : Mutants.all()) {
            Detection result = search(mutant);
            if (result.invariant().isEmpty()) {
                missed.add(mutant.bug());
            } else {
                detections.add(result);
            }
        }
        String table = table(detections);
        System.out.println("Raft mutants:\n" + table);
        assertThat(missed).as("bugs that %d seeds did not find", SEEDS).isEmpty();
        assertThat(detections).hasSizeGreaterThanOrEqualTo(20);
        if (Boolean.getBoolean("simulation.writeTable")) {
            Files.writeString(PAGE, replaced(Files.readString(PAGE), table));
        }
    }

    @Test
    void everyMutantIsDocumented() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(Mutants.all()).allSatisfy(mutant -> assertThat(page).contains("| " + mutant.bug() + " |"));
    }

    @Test
    void everyMutantsSourceTextOccursExactlyOnce() {
        assertThat(CoreMutants.ALL)
                .allSatisfy(mutant -> assertThat(mutant.patch().isApplicable())
                        .as("%s, in %s: %s", mutant.bug(), mutant.file(), mutant.text())
                        .isTrue());
    }

    private static Detection search(Mutant mutant) {
        LongFunction<String> trial = trial(mutant);
        for (int i = 0; i < SEEDS; i++) {
            String invariant = trial.apply(FIRST_SEED + i);
            if (!invariant.isEmpty()) {
                return new Detection(mutant, i + 1, invariant);
            }
        }
        return new Detection(mutant, SEEDS, "");
    }

    private static LongFunction<String> trial(Mutant mutant) {
        if (mutant instanceof Mutant.Shell shell) {
            return seed -> MutantTrial.run(seed, shell.tampering());
        }
        return MutatedCode.load(List.of(((Mutant.Core) mutant).patch()), "io.quorate.raft.", MutantTrial.class);
    }

    private static String table(List<Detection> detections) {
        StringBuilder table = new StringBuilder("| Bug | In | Seeds | Violated invariant |\n| --- | --- | --- | --- |\n");
        detections.forEach(result -> table.append(result.row()).append('\n'));
        return table.toString();
    }

    private static String replaced(String page, String table) {
        int begin = page.indexOf(BEGIN) + BEGIN.length();
        int end = page.indexOf(END);
        return page.substring(0, begin) + "\n\n" + table + "\n" + page.substring(end);
    }
}
