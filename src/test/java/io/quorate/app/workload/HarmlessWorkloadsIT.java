package io.quorate.app.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.quorate.TestSeed;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.demo.sandbox.TestServers;
import io.quorate.model.RecoveryRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** No {@link Workload} of an unprivileged client causes a failover or a critical finding in the recommended set-up. */
class HarmlessWorkloadsIT {

    private static final Duration DURATION =
            Duration.ofSeconds(Long.parseLong(System.getProperty("quorate.workload.seconds", "40")));
    private static final String PHASES = System.getProperty("quorate.workload.phases", "");
    private static final String VERSIONS = System.getProperty("quorate.workload.versions", "MYSQL_8_4,MARIADB_11_4");

    /** The versions run at the same time, because each mostly waits. */
    @Test
    void aHealthyPrimaryIsLeftAlone(@TempDir Path folder) {
        ServerDistribution[] versions =
                Stream.of(VERSIONS.split(",")).map(ServerDistribution::valueOf).toArray(ServerDistribution[]::new);
        TestServers.sandbox(versions);
        long seed = TestSeed.get();
        List<Executable> results = new ArrayList<>();
        for (ServerDistribution version : versions) {
            FutureTask<Void> run = new FutureTask<>(() -> run(version, folder.resolve(version.name()), seed), null);
            new Thread(run, version.name()).start();
            results.add(run::get);
        }
        assertAll(results);
    }

    private static void run(ServerDistribution version, Path folder, long seed) {
        try (InitializedCluster cluster = new InitializedCluster()) {
            cluster.start(version, Files.createDirectory(folder));
            Set<Long> orders = runWorkloads(cluster, folder, seed);

            cluster.awaitLosslessAndReady();
            assertThat(cluster.recoveries()).isEmpty();
            assertThat(cluster.servers())
                    .filteredOn(server -> !server.reportsReadOnly())
                    .containsExactly(cluster.primary());
            assertSameRows(cluster, orders);
            assertARealFailureIsRecovered(cluster, orders);
        } catch (Exception | AssertionError e) {
            // The other versions may run for a long time yet.
            System.out.println("[workload] " + version + " failed: " + e);
            throw new AssertionError(version + ": " + e, e);
        }
    }

    /** Returns the acknowledged orders. */
    private static Set<Long> runWorkloads(InitializedCluster cluster, Path folder, long seed) throws Exception {
        try (Application application = new Application(cluster.primary(), folder)) {
            cluster.awaitLosslessAndReady();
            try (Session session = application.connect()) {
                application.order(session);
            }
            SplittableRandom random = new SplittableRandom(seed);
            for (Phase phase : PHASES.isEmpty() ? Phase.schedule(DURATION, new Random(seed)) : Phase.parse(PHASES)) {
                new PhaseRun(cluster, application, phase).run(random);
                cluster.awaitCaughtUp();
                cluster.purgeOldBinaryLogs();
            }
            return application.acknowledgedOrders();
        }
    }

    private static void assertSameRows(InitializedCluster cluster, Set<Long> orders) throws SQLException {
        for (SandboxServer server : cluster.servers()) {
            assertThat(Application.ordersOn(server))
                    .as("orders on %s", server)
                    .isNotEmpty()
                    .isEqualTo(orders);
            for (String table : List.of("imported", "documents", "counters", "locked")) {
                String query = "CHECKSUM TABLE shop." + table;
                assertThat(server.queryColumn(query, "Checksum"))
                        .as("%s on %s", table, server)
                        .isPresent()
                        .isEqualTo(cluster.primary().queryColumn(query, "Checksum"));
            }
        }
    }

    /** A node that could not fail over at all would pass every other check. */
    private static void assertARealFailureIsRecovered(InitializedCluster cluster, Set<Long> orders)
            throws SQLException {
        cluster.primary().kill();
        await().atMost(InitializedCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.recoveries())
                        .anyMatch(recovery -> recovery.result()
                                .filter(RecoveryRecord.Result::isSuccessful)
                                .isPresent()));
        List<SandboxServer> writable = cluster.servers().stream()
                .skip(1)
                .filter(server -> !server.reportsReadOnly())
                .toList();
        assertThat(writable).hasSize(1);
        assertThat(Application.ordersOn(writable.get(0))).isEqualTo(orders);
    }
}
