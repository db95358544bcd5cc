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
    private static final int FIXED_SEED_COUNT = 200;
    private static final int COMPARED_SEED_COUNT = 12;

    /**
     * Events that the seeds are not required to reach. These events depend on timing and are so rare that a change to
     * the product can make every seed miss them.
     */
    private static final Set<Coverage> RARE_EVENTS = Set.of(Coverage.ABANDONED_RECOVERY);

    @Test
    void invariantsHold() {
        long firstSeed = TestSeed.get();
        int seedCount = Integer.getInteger("simulation.seeds", FIXED_SEED_COUNT);
        if (seedCount == 1) {
            System.out.println(SeedSeries.trace(SeedSeries.Kind.FAILURE, firstSeed));
        }

        SeedSeries series = SeedSeries.run(SeedSeries.Kind.FAILURE, firstSeed, seedCount, threadCount());

        System.out.println("Simulation: " + series);
        series.failureReport().ifPresent(Assertions::fail);
        if (firstSeed == FIXED_FIRST_SEED && seedCount >= FIXED_SEED_COUNT) {
            Set<Coverage> missedEvents = EnumSet.allOf(Coverage.class);
            missedEvents.removeIf(event -> series.seedsWith(event) > 0);
            assertThat(missedEvents)
                    .as("events that no seed reaches; make them likelier in Scenario")
                    .isSubsetOf(RARE_EVENTS);
        }
    }

    /** Leaves half of the processors to the other test JVMs. */
    private static int threadCount() {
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

    /**
     * Identity hash codes and the iteration order of {@code Set.of} are constant within a JVM, but differ between JVMs.
     */
    @Test
    void aSeedGivesTheSameTraceInAnotherJvm(@TempDir Path folder) throws IOException, InterruptedException {
        long firstSeed = TestSeed.get();
        Path output = folder.resolve("fingerprints");
        Process otherJvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SeedSeries.class.getName(),
                        "fingerprint",
                        Long.toString(firstSeed),
                        Integer.toString(COMPARED_SEED_COUNT))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(otherJvm.waitFor(5, TimeUnit.MINUTES))
                    .as("the other JVM has ended")
                    .isTrue();
        } finally {
            otherJvm.destroyForcibly();
        }

        assertThat(Files.readAllLines(output))
                .as("trace checksums by seed; if one differs, replay that seed twice and compare the traces")
                .containsAll(SeedSeries.fingerprints(firstSeed, COMPARED_SEED_COUNT));
    }
}
