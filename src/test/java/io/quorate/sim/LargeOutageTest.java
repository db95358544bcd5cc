package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.Acknowledgers;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** More primaries fail at once than the leader recovers without pacing. The simulation's invariants apply. */
class LargeOutageTest {

    private static final List<String> CLUSTERS =
            IntStream.range(0, 50).mapToObj(number -> "c" + number + "-db").toList();

    /** The system property {@code simulation.seeds} sets their number. */
    static LongStream seeds() {
        return LongStream.range(0, Integer.getInteger("simulation.seeds", 1)).map(n -> TestSeed.get() + n);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyClusterRecoversFromMixedFailuresAndAFaultOfTheLeader(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Simulation.run(seed, sim -> {
            startFleet(sim);
            sim.addLoad(Duration.ofMillis(200));
            List<Faults.Outage> outages = List.of(Faults.Outage.KILL, Faults.Outage.POWER_OFF, Faults.Outage.HANG);
            for (String name : CLUSTERS) {
                Faults.Outage outage = outages.get(random.nextInt(outages.size()));
                sim.faults()
                        .runAfter(
                                Duration.ofMillis(random.nextInt(500)),
                                () -> sim.faults().beginOutage(name + 1, outage));
            }
            sim.sleep(Duration.ofMillis(random.nextInt(4000)));
            Duration length = Duration.ofSeconds(2 + random.nextInt(8));
            switch (random.nextInt(3)) {
                case 0 -> sim.faults().crashLeader(length);
                case 1 -> sim.faults().isolateLeader(length);
                default -> sim.faults().transferLeadership();
            }

            sim.await(
                    "every cluster has one successor",
                    () -> CLUSTERS.stream().allMatch(name -> hasOneSuccessor(sim, name)));
            sim.settle();
        });
    }

    private static void startFleet(Simulation sim) {
        RecommendedConfiguration.applyTo(sim);
        CLUSTERS.forEach(name -> sim.addSeparateCluster(name + 1, name + 2, name + 3));
        sim.superviseAsLargeFleet();
        sim.start();
        sim.sleep(Duration.ofSeconds(15));
    }

    private static boolean hasOneSuccessor(Simulation sim, String name) {
        return sim.server(name + 2).isWritable() != sim.server(name + 3).isWritable();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachClusterGetsOneSuccessor(boolean leaderDies) {
        Simulation.run(sim -> {
            startFleet(sim);

            CLUSTERS.forEach(name -> sim.faults().kill(name + 1));
            if (leaderDies) {
                sim.sleep(Duration.ofMillis(100));
                sim.faults().crashLeader(Duration.ofSeconds(5));
            }
            sim.sleep(Duration.ofSeconds(10));

            assertThat(CLUSTERS).allMatch(name -> hasOneSuccessor(sim, name));
            var history = sim.state().recoveries();
            assertThat(history.recoveries())
                    .filteredOn(recovery -> recovery.result()
                            .filter(RecoveryRecord.Result::isSuccessful)
                            .isPresent())
                    .hasSameSizeAs(CLUSTERS)
                    .allMatch(recovery -> !history.stepsOf(recovery.uid()).isEmpty());
            // The work that gave way to the outage is done afterwards.
            sim.await(
                    "every successor's guarantee is recorded",
                    () -> sim.state().recoveries().recoveries().stream()
                            .flatMap(recovery -> recovery.successor().stream())
                            .allMatch(successor -> Optional.ofNullable(
                                            TestTags.of(sim.state()).get(successor))
                                    .flatMap(tags -> TestTags.entryIn(tags, Acknowledgers.class))
                                    .filter(Acknowledgers::isGuaranteed)
                                    .isPresent()));
        });
    }
}
