package io.quorate.app.soak;

import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.ServerDistribution;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Runs planned work and failures, one after the other, on an {@link OperatedCluster}. */
public final class OperationsSoak {

    public enum Event {
        TAKEOVER,
        DRILL,
        ROLLING_RESTART,
        REPLICAS_PATCHED_IN_DOWNTIME,
        REPLICAS_PATCHED_WITH_RECOVERIES_DISABLED,
        REPLICA_PATCHED_IN_MAINTENANCE,
        PRIMARY_STALLS,
        PRIMARY_KILLED,
        PRIMARY_HANGS,
        PRIMARY_AND_LEADER_KILLED,
        PRIMARY_KILLED_WHILE_A_REPLICA_IS_FROZEN,
        PRIMARY_KILLED_DURING_A_TAKEOVER,
        PRIMARY_KILLED_DURING_A_TAKEOVER_HOOK,
        PRIMARY_KILLED_DURING_A_ROLLING_RESTART;

        /** Whether clients of the proxy must see no error. */
        boolean isPlanned() {
            return !name().startsWith("PRIMARY_");
        }
    }

    private OperationsSoak() {}

    /** Each event occurs once before any event occurs again. */
    public static List<Event> draw(int roundCount, long seed) {
        Random random = new Random(seed);
        List<Event> events = new ArrayList<>();
        while (events.size() < roundCount) {
            List<Event> series = new ArrayList<>(List.of(Event.values()));
            Collections.shuffle(series, random);
            events.addAll(series);
        }
        return events.subList(0, roundCount);
    }

    /**
     * After a failed round, continues on new servers and nodes. Returns the number of failed rounds.
     *
     * @param folder for the files of the proxy and the hook
     * @param report receives one text for each round
     */
    public static int run(
            Sandbox sandbox,
            ServerDistribution distribution,
            Path folder,
            List<Event> events,
            long seed,
            Consumer<String> report) {
        int failures = 0;
        int done = 0;
        Random random = new Random(seed);
        while (done < events.size()) {
            try (OperatedCluster cluster = new OperatedCluster(sandbox, distribution, folder.resolve("from-" + done))) {
                boolean hasFailed = false;
                while (done < events.size() && !hasFailed) {
                    Event event = events.get(done++);
                    hasFailed = !runRound(cluster, done, event, random, report);
                }
                failures += hasFailed ? 1 : 0;
            }
        }
        return failures;
    }

    private static boolean runRound(
            OperatedCluster cluster, int number, Event event, Random random, Consumer<String> report) {
        SoakNodes nodes = cluster.environment().nodes();
        long lastRecoveryId = nodes.recoveries().stream()
                .mapToLong(recovery -> recovery.path("id").asLong())
                .max()
                .orElse(0);
        long start = System.nanoTime();
        try {
            Duration outage = new OperationsRound(cluster, random).run(event);
            report.accept("%4d  %-42s %6d ms outage, %3d s"
                    .formatted(
                            number,
                            event,
                            outage.toMillis(),
                            Duration.ofNanos(System.nanoTime() - start).toSeconds()));
            return true;
        } catch (AssertionError | RuntimeException | IOException | SQLException e) {
            report.accept("FAILED round %d, %s: %s%n%s%n%s"
                    .formatted(
                            number, event, e, cluster.start("status").join().output(), nodes.timeline(lastRecoveryId)));
            return false;
        }
    }
}
