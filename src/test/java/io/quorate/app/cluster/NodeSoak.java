package io.quorate.app.cluster;

import io.quorate.demo.sandbox.Sandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A soak test that injects random faults into the nodes, then checks that the recovered nodes can perform a failover.
 * {@link NodeSoakRoundPlan} generates a round, and {@link NodeSoakRound} runs and checks it.
 */
public final class NodeSoak {

    private static final Duration THREAD_DUMP_WAIT = Duration.ofSeconds(2);

    private NodeSoak() {}

    /**
     * The options of a soak test run.
     *
     * @param firstRound the number of the first round; numbers start at 1
     * @param timeout the timeout for becoming healthy after the faults, and for the failover
     * @param continuesAfterFailure whether to continue with new nodes and servers after a failed round
     * @param scripts predefined rounds, in the text form that {@link NodeSoakRoundPlan#parse} reads. They run in
     *     rotation; if the list is empty, the rounds are random
     */
    public record SoakOptions(
            long seed,
            int firstRound,
            int roundCount,
            Duration timeout,
            boolean continuesAfterFailure,
            List<String> scripts) {

        List<NodeSoakRoundPlan> plans() {
            return IntStream.range(0, roundCount)
                    .mapToObj(i -> scripts.isEmpty()
                            ? NodeSoakRoundPlan.generate(seed, firstRound + i)
                            : NodeSoakRoundPlan.parse(scripts.get(i % scripts.size())))
                    .toList();
        }
    }

    /**
     * A round that passed.
     *
     * @param healingTime the time until every node was healthy, from the end of the faults or the last node restart
     * @param failoverTime the time from killing the primary until a replica accepted a write
     * @param exitReasons the error message of each node that exited
     */
    public record PassedRound(
            int number,
            String script,
            Duration healingTime,
            Duration failoverTime,
            Duration totalTime,
            List<String> exitReasons) {}

    /**
     * Runs all rounds.
     *
     * @param onFailed receives the report of each failed round if the test continues after failures
     * @throws AssertionError unless every round passed
     */
    public static void run(
            Sandbox sandbox, SoakOptions options, Consumer<PassedRound> onPassed, Consumer<String> onFailed) {
        List<NodeSoakRoundPlan> plans = options.plans();
        NodeSoakCluster.unavailabilityReason().ifPresent(reason -> {
            throw new AssertionError("The node soak test cannot run: " + reason);
        });
        List<Integer> failedRounds = new ArrayList<>();
        int planIndex = 0;
        while (planIndex < plans.size()) {
            int size = plans.get(planIndex).nodeCount();
            try (NodeSoakCluster cluster = new NodeSoakCluster(sandbox, size)) {
                boolean isClusterUsable = true;
                for (;
                        isClusterUsable
                                && planIndex < plans.size()
                                && plans.get(planIndex).nodeCount() == size;
                        planIndex++) {
                    int number = options.firstRound() + planIndex;
                    NodeSoakRound round = new NodeSoakRound(cluster, plans.get(planIndex), options.timeout());
                    try {
                        onPassed.accept(round.run(number));
                    } catch (AssertionError | RuntimeException e) {
                        String report = "FAILED round %d of seed %d, %s: %s%n%s%n%s%n%s"
                                .formatted(
                                        number,
                                        options.seed(),
                                        plans.get(planIndex),
                                        e,
                                        String.join("\n", round.timeline()),
                                        cluster.quorateCluster().logTails(),
                                        saveDiagnostics(cluster, options.seed(), number));
                        if (!options.continuesAfterFailure()) {
                            throw new AssertionError(report, e);
                        }
                        onFailed.accept(report);
                        failedRounds.add(number);
                        isClusterUsable = false;
                    }
                }
            }
        }
        if (!failedRounds.isEmpty()) {
            throw new AssertionError("Failed rounds of seed " + options.seed() + ": " + failedRounds);
        }
    }

    /** Saves full logs, thread dumps and each node's status. Returns a message that names the folder. */
    private static String saveDiagnostics(NodeSoakCluster cluster, long seed, int number) {
        Path folder = Path.of(System.getProperty("quorate.home", "."), "target", "node-soak", seed + "-" + number);
        List<String> routes = List.of(
                "node",
                "raft",
                "nodes",
                "clusters/" + cluster.servers().replicas().get(0).key() + "/why");
        try {
            Files.createDirectories(folder);
            for (ClusterNode node : cluster.quorateCluster().nodes()) {
                if (node.isRunning()) {
                    // The JVM appends a thread dump to its output.
                    Commands.succeeds(
                            "kill", "-QUIT", Long.toString(node.process().pid()));
                }
            }
            LockSupport.parkNanos(THREAD_DUMP_WAIT.toNanos());
            for (ClusterNode node : cluster.quorateCluster().nodes()) {
                Files.writeString(folder.resolve("node" + node.number() + ".log"), node.logOutput());
                Files.writeString(
                        folder.resolve("node" + node.number() + ".status"),
                        routes.stream()
                                .map(route -> route + ": " + node.get("/api/v2/" + route) + "\n")
                                .collect(Collectors.joining()));
            }
            Files.writeString(
                    folder.resolve("servers.log"),
                    cluster.servers().all().stream()
                            .map(server -> "--- " + server + "\n" + server.logTail() + "\n")
                            .collect(Collectors.joining()));
            return "Logs and status responses are in " + folder;
        } catch (IOException e) {
            return "Logs cannot be saved in " + folder + ": " + e.getMessage();
        }
    }
}
