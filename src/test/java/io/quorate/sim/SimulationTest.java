package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.control.diagnose.policy.Setting;
import io.quorate.model.jobs.JobKind;
import io.quorate.sim.mutation.Mutants;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.WaitEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs generated scenarios for consecutive seeds, starting at the {@link TestSeed}. The fixed seeds include those of
 * the {@link Mutants}. The system properties
 * {@code simulation.seeds} and {@code simulation.threads} set the number of seeds and threads. A run of a
 * single seed prints its trace.
 */
class SimulationTest {

    private static final long FIXED_FIRST_SEED = 1;
    private static final int FIXED_SEED_COUNT = 410;
    private static final int SEEDS_PER_HIGHER_MILLION = 50;
    private static final int COMPARED_SEED_COUNT = 8;

    /**
     * Events that the seeds are not required to reach. These events depend on timing and are so rare that a change to
     * the product can make every seed miss them.
     */
    private static final Set<Enum<?>> RARE_EVENTS = Set.of(Coverage.ABANDONED_RECOVERY);

    private static final List<Enum<?>> EVENTS = Stream.<Enum<?>[]>of(
                    Coverage.values(),
                    ErasureCoverage.values(),
                    Incident.values(),
                    Circumstance.values(),
                    Faults.Outage.values(),
                    WaitEnd.values(),
                    new StatementOutcome[] {
                        StatementOutcome.FAIL,
                        StatementOutcome.LOSE_REQUEST,
                        StatementOutcome.LOSE_REPLY,
                        StatementOutcome.DELAY
                    },
                    new JobKind[] {JobKind.ROLLING_RESTART, JobKind.DRILL, JobKind.TAKEOVER})
            .flatMap(Stream::of)
            .toList();

    @Test
    void invariantsHold() {
        long firstSeed = TestSeed.get();
        int seedCount = Integer.getInteger("simulation.seeds", FIXED_SEED_COUNT);
        if (seedCount == 1) {
            System.out.println(SeedSeries.trace(firstSeed));
        }

        boolean isFixed = firstSeed == FIXED_FIRST_SEED && seedCount >= FIXED_SEED_COUNT;
        LongStream seeds = LongStream.concat(
                isFixed ? LongStream.concat(Mutants.seeds(), higherSeeds()) : LongStream.empty(),
                LongStream.range(firstSeed, firstSeed + seedCount));

        SeedSeries series = SeedSeries.run(seeds.distinct().limit(seedCount).sorted(), threadCount());

        System.out.println("Simulation: " + series);
        series.failureReport().ifPresent(Assertions::fail);
        if (isFixed) {
            assertThat(EVENTS)
                    .filteredOn(event -> series.seedsWith(event) == 0)
                    .as("events that no seed reaches; make them likelier in the scenario")
                    .isSubsetOf(RARE_EVENTS);
            // Refusing every copy would satisfy the invariants of erasures.
            assertThat(series.seedsWith(ErasureCoverage.FINISHED_COPY))
                    .as("seeds that finish a copy")
                    .isGreaterThan(seedCount / 6);
        }
    }

    private static LongStream higherSeeds() {
        return LongStream.range(0, SEEDS_PER_HIGHER_MILLION)
                .flatMap(n -> LongStream.of(
                        Plan.FIRST_SEED_WITH_REWINDS + n,
                        Plan.FIRST_SEED_WITH_ENDED_WAITS + n,
                        Plan.FIRST_SEED_WITH_ALL_DEFAULTS + n));
    }

    @Test
    void theScenarioDrawsEverySettingOfAPolicy() {
        assertThat(Setting.ALL)
                .extracting(Setting::label)
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                PolicyChoices.ALL.stream().map(PolicyChoices.Choice::setting),
                                PolicyChoices.LEFT_OUT.stream())
                        .toList());
    }

    /** Leaves half of the processors to the other test JVMs. */
    private static int threadCount() {
        return Integer.getInteger(
                "simulation.threads", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    @Test
    void aSeedGivesTheSameTraceEachTime() {
        long seed = TestSeed.get();

        List<String> trace = SeedSeries.comparableTrace(seed);

        assertThat(SeedSeries.comparableTrace(seed + 1)).isNotEqualTo(trace);
        assertThat(SeedSeries.comparableTrace(seed)).containsExactlyElementsOf(trace);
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
            // Generous, because CI runs the simulations at the lowest priority.
            assertThat(otherJvm.waitFor(30, TimeUnit.MINUTES))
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
