package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Stops all servers and nodes under load, and starts them again, both in an order and at a pace that the seed draws. The
 * property {@code simulation.seeds} sets the number of seeds.
 */
class ColdStartTest {

    private static final Duration RESUME_LIMIT = Duration.ofSeconds(30);
    private static final List<Integer> LONGEST_PAUSES_MILLIS = List.of(1, 50, 2_000, 20_000);
    private static final List<String> SERVERS = List.of("db1", "db2", "db3");

    static LongStream seeds() {
        return LongStream.range(TestSeed.get(), TestSeed.get() + Integer.getInteger("simulation.seeds", 40));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void writesResumeWithEveryAcknowledgedRow(long seed) {
        Simulation.run(seed, sim -> {
            Random random = new Random(new SplittableRandom(seed).nextLong());
            sim.setFlavor(random.nextBoolean() ? Flavor.MYSQL : Flavor.MARIADB);
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            inRandomOrder(sim, random, host -> {
                if (SERVERS.contains(host)) {
                    sim.faults().beginOutage(host, random.nextBoolean() ? Outage.KILL : Outage.POWER_OFF);
                } else {
                    sim.node(host).crash();
                }
            });
            sim.sleep(Duration.ofSeconds(random.nextBoolean() ? 1 : 120));
            inRandomOrder(sim, random, host -> {
                if (SERVERS.contains(host)) {
                    sim.faults().restart(host, /* isWritable= */ false, /* lostTransactions= */ 0);
                } else {
                    sim.startNode(host);
                }
            });

            int writesBefore = sim.network().writes().size();
            assertThat(sim.waitUntil(
                            () -> acknowledgedSince(sim, writesBefore).findAny().isPresent(), RESUME_LIMIT))
                    .as("writes have resumed")
                    .isTrue();
            SimServer primary = acknowledgedSince(sim, writesBefore)
                    .findFirst()
                    .orElseThrow()
                    .server();
            assertThat(acknowledgedSince(sim, 0)).allMatch(primary::hasRowOf);
        });
    }

    private static Stream<Write> acknowledgedSince(Simulation sim, int writeCount) {
        return sim.network().writes().stream().skip(writeCount).filter(Write::isAcknowledged);
    }

    private static void inRandomOrder(Simulation sim, Random random, Consumer<String> action) {
        List<String> hosts = new ArrayList<>(SERVERS);
        hosts.addAll(sim.nodeNames());
        Collections.shuffle(hosts, random);
        int longestPause = LONGEST_PAUSES_MILLIS.get(random.nextInt(LONGEST_PAUSES_MILLIS.size()));
        for (String host : hosts) {
            action.accept(host);
            sim.sleep(Duration.ofMillis(random.nextInt(longestPause)));
        }
    }
}
