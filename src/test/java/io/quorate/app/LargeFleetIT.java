package io.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.bench.fleet.SimulatedFleet;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a node with the real JDBC driver against many simulated servers. */
@Tag(Rotation.TAG)
class LargeFleetIT {
    private static final int CLUSTER_COUNT = 30;
    private static final int SERVER_COUNT = CLUSTER_COUNT * SimulatedFleet.CLUSTER_SIZE;

    @Test
    void failsOverManyClustersAfterARestartWhileOtherClustersHang() throws IOException {
        try (SimulatedFleet fleet = new SimulatedFleet(CLUSTER_COUNT);
                LocalNode node =
                        LocalNode.withSeeds(fleet.primaries(cluster -> true), Map.of("MaxPingsPerSecond", 10))) {
            await(() -> countReachable(node) == SERVER_COUNT
                    && node.readModel().state().clusters().byName().size() == CLUSTER_COUNT);
            node.restart();
            await(() -> countReachable(node) == SERVER_COUNT);

            fleet.makeUnresponsive(fleet.servers(cluster -> cluster % 3 == 0));
            fleet.kill(fleet.primaries(cluster -> cluster % 3 == 1));

            await(() -> fleet.repointedCount() == 20
                    && node.readModel().state().recoveries().running().isEmpty());
            assertThat(fleet.promotedCount()).isEqualTo(10);
            assertThat(fleet.writableCount()).isEqualTo(20);
            assertThat(node.readModel().state().recoveries().recoveries())
                    .filteredOn(recovery -> recovery.successor().isPresent())
                    .extracting(recovery -> recovery.failure().key())
                    .containsExactlyInAnyOrderElementsOf(fleet.primaries(cluster -> cluster % 3 == 1));
        }
    }

    private static long countReachable(LocalNode node) {
        return node.readModel().view().clusters().stream()
                .flatMap(cluster -> cluster.topology().members().stream())
                .filter(member -> member.isLastCheckValid())
                .count();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(90)).until(condition);
    }
}
