package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Acknowledgers;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More primaries fail at once than the leader recovers without pacing. The simulation's invariants apply. */
class LargeOutageTest {

    private static final List<String> CLUSTERS =
            IntStream.range(0, 50).mapToObj(number -> "c" + number + "-db").toList();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachClusterGetsOneSuccessor(boolean leaderDies) {
        Simulation.run(sim -> {
            RecommendedConfiguration.applyTo(sim);
            CLUSTERS.forEach(name -> sim.addSeparateCluster(name + 1, name + 2, name + 3));
            sim.superviseAsLargeFleet();
            sim.start();
            sim.sleep(Duration.ofSeconds(15));

            CLUSTERS.forEach(name -> sim.faults().kill(name + 1));
            if (leaderDies) {
                sim.sleep(Duration.ofMillis(100));
                sim.faults().crashLeader(Duration.ofSeconds(5));
            }
            sim.sleep(Duration.ofSeconds(10));

            assertThat(CLUSTERS)
                    .allMatch(name -> sim.server(name + 2).isWritable()
                            != sim.server(name + 3).isWritable());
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
                                            sim.state().metadata().tags().get(successor))
                                    .flatMap(Acknowledgers::inTags)
                                    .filter(Acknowledgers::isGuaranteed)
                                    .isPresent()));
        });
    }
}
