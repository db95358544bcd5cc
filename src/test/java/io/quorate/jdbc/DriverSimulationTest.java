package io.quorate.jdbc;

import static io.quorate.jdbc.DriverInvariant.NO_LEAK;
import static io.quorate.jdbc.DriverInvariant.RECOVERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Runs the driver's decisions against random applications and faults. See docs/internals/simulation.md. */
class DriverSimulationTest {

    private static final int DEFAULT_SEEDS = 400;
    private static final int SEEDS = Integer.getInteger("simulation.seeds", DEFAULT_SEEDS);

    @Test
    void invariantsHold() throws IOException {
        Set<String> coverage = new TreeSet<>();
        Map<String, String> failures = new TreeMap<>();
        for (int i = 0; i < SEEDS; i++) {
            long seed = TestSeed.get() + i;
            SimWorld world = new SimWorld(seed);
            try {
                run(world);
            } catch (AssertionError | RuntimeException e) {
                String kind = e.toString().replaceAll("\\b(db|app)?\\d{1,4}\\b", "N");
                if (failures.putIfAbsent(kind, "seed " + seed) == null) {
                    world.log(e + " at " + e.getStackTrace()[0]);
                    Path directory = Files.createDirectories(Path.of("target", "simulation"));
                    Files.write(directory.resolve("jdbc-" + seed + ".txt"), world.trace());
                }
            }
            coverage.addAll(world.coverage);
        }

        assertThat(failures)
                .as("The first seed of each failure; the traces are in target/simulation/jdbc-SEED.txt")
                .isEmpty();
        if (SEEDS >= DEFAULT_SEEDS) {
            assertThat(coverage)
                    .contains("40001", "08001", "08006", "08007", "read-only refusal", "statement on a reader")
                    .contains("drain deadline", "takeover rolled back", "leader dies in the hold")
                    .contains("statement on a link that was opened in advance")
                    .contains("hold left to expire", "outdated route", "failover from a primary that is HUNG");
        }
    }

    @Test
    void aSeedReplaysExactly() {
        for (long seed = 0; seed < 10; seed++) {
            SimWorld first = new SimWorld(seed);
            SimWorld second = new SimWorld(seed);

            run(first);
            run(second);

            assertThat(second.trace()).isNotEmpty().isEqualTo(first.trace());
        }
    }

    private static void run(SimWorld world) {
        world.hasFaults = world.chance(80);
        world.errorPercent = world.pick(List.of(0, 2, 20));
        boolean hasSeeds = world.fault(30);
        String options = "quorateReadReplicas=" + world.chance(60) + (hasSeeds ? "&quorateSeeds=db1,db2,db3" : "");
        SimCluster cluster = new SimCluster(world, /* hasNodes= */ !hasSeeds || world.chance(50));
        cluster.start(2 + world.random.nextInt(5), /* hasLeaderAtFirst= */ !hasSeeds);
        for (int i = world.random.nextInt(4); i >= 0; i--) {
            world.applications.add(new SimApplication(world, "app" + i, options));
        }
        RECOVERS.require(world.waitUntil(cluster::isCalm, 3_600_000), "the episodes did not end");

        world.applications.forEach(SimApplication::stop);
        world.hasFaults = false;
        // Late announcements arrive within this time.
        world.spend(5_000);
        cluster.settle();
        world.spend(10);
        world.applications.forEach(SimApplication::checkRecovery);

        world.applications.forEach(SimApplication::close);
        NO_LEAK.require(world.router.linkCount() == 0, "the router still has links");
    }
}
