package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs generated scenarios for consecutive seeds, starting at the {@link TestSeed}. The system properties
 * {@code simulation.seeds} and {@code simulation.threads} set the number of seeds and threads. A run of a
 * single seed prints its trace.
 */
class SimulationTest {

    private static final long FIXED_FIRST_SEED = 1;
    private static final int FIXED_SEEDS = 200;
    private static final int COMPARED_SEEDS = 12;

    /**
     * Events that need not be covered. They depend on timing and are so rare that a change to the product can make
     * every seed miss them.
     */
    private static final Set<Coverage> TOO_RARE = Set.of(Coverage.ABANDONED_RECOVERY);

    @Test
    void invariantsHold() {
        long first = TestSeed.get();
        int seeds = Integer.getInteger("simulation.seeds", FIXED_SEEDS);
        if (seeds == 1) {
            System.out.println(SeedSeries.trace(first));
        }

        SeedSeries series = SeedSeries.run(first, seeds, threads());

        System.out.println("Simulation: " + series);
        series.failureReport().ifPresent(Assertions::fail);
        if (first == FIXED_FIRST_SEED && seeds >= FIXED_SEEDS) {
            Set<Coverage> missed = EnumSet.allOf(Coverage.class);
            missed.removeAll(series.covered());
            assertThat(missed)
                    .as("events that no seed reaches; make them likelier in Scenario")
                    .isSubsetOf(TOO_RARE);
        }
    }

    /** Leaves half of the processors to the other test JVMs. */
    private static int threads() {
        return Integer.getInteger(
                "simulation.threads", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    @Test
    void aSeedGivesTheSameTraceEachTime() {
        long seed = TestSeed.get();

        List<String> trace = Scenario.run(seed).trace().lines();

        assertThat(Scenario.run(seed + 1).trace().lines()).isNotEqualTo(trace);
        assertThat(Scenario.run(seed).trace().lines()).containsExactlyElementsOf(trace);
    }

    /** Identity hash codes and the iteration order of {@code Set.of} differ only between JVMs. */
    @Test
    void aSeedGivesTheSameTraceInAnotherJvm(@TempDir Path folder) throws IOException, InterruptedException {
        long first = TestSeed.get();
        Path output = folder.resolve("fingerprints");
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SeedSeries.class.getName(),
                        "fingerprint",
                        Long.toString(first),
                        Integer.toString(COMPARED_SEEDS))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(other.waitFor(5, TimeUnit.MINUTES))
                    .as("the other JVM has ended")
                    .isTrue();
        } finally {
            other.destroyForcibly();
        }

        assertThat(Files.readAllLines(output))
                .as(
                        "trace checksums by seed; if one differs, replay that seed twice and compare the traces")
                .containsAll(SeedSeries.fingerprints(first, COMPARED_SEEDS));
    }
}
