package io.quorate.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.app.LocalNode;
import io.quorate.demo.sandbox.Sandbox;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.ServerDistribution;
import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * Measures how long moving replicas by GTID takes for an HTTP client. The response arrives once the replicas are seen
 * replicating from their new source. One node on SQLite with default settings monitors an idle primary with seven
 * replicas.
 *
 * <p>Arguments: number of runs (default 10), version (default {@code MYSQL_8_0}).
 */
public final class RelocateBench {

    private static final int REPLICAS = 7;

    private final SandboxTopology servers;
    private final LocalNode node;

    private RelocateBench(SandboxTopology servers, LocalNode node) {
        this.servers = servers;
        this.node = node;
    }

    public static void main(String[] args) throws TimeoutException {
        int runs = args.length > 0 ? Integer.parseInt(args[0]) : 10;
        ServerDistribution distribution =
                args.length > 1 ? ServerDistribution.valueOf(args[1]) : ServerDistribution.MYSQL_8_0;
        Report.begin("Moving replicas of " + distribution + " by GTID, " + REPLICAS + " replicas, no load");
        try (Sandbox sandbox = Sandbox.open(message -> {});
                SandboxTopology servers =
                        sandbox.topology(distribution).replicas(REPLICAS).start();
                LocalNode node = LocalNode.withSeeds(
                        List.of(servers.replicas().get(0).key()), Map.of("RecoverMasterClusterFilters", List.of()))) {
            Waiting.untilDiscovered(node.readModel(), REPLICAS);
            new RelocateBench(servers, node).measure(runs);
        }
    }

    private void measure(int runs) {
        double[] singleMoveTimes = new double[runs];
        double[] bulkMoveTimes = new double[runs];
        for (int i = -2; i < runs; i++) {
            double singleMoveMillis = timeRequest("relocate/", replica(1), replica(0));
            timeRequest("relocate/", replica(1), servers.primary());
            double bulkMoveMillis = timeRequest("relocate-replicas/", servers.primary(), replica(0));
            timeRequest("relocate-replicas/", replica(0), servers.primary());
            Report.line("%-8s %7.0f %7.0f", i < 0 ? "warm-up" : "run " + (i + 1), singleMoveMillis, bulkMoveMillis);
            if (i >= 0) {
                singleMoveTimes[i] = singleMoveMillis;
                bulkMoveTimes[i] = bulkMoveMillis;
            }
        }
        Report.line(
                "relocate of one replica, median (min to max): %s ms, target: 250 ms",
                new Series(singleMoveTimes).summary("%.0f"));
        Report.line(
                "relocate-replicas of %d replicas, median (min to max): %s ms, target: 600 ms; load average after: %s",
                REPLICAS - 1, new Series(bulkMoveTimes).summary("%.0f"), Machine.loadAverage());
    }

    private SandboxServer replica(int index) {
        return servers.replicas().get(index);
    }

    /** Returns the request's duration in milliseconds. */
    private double timeRequest(String path, SandboxServer server, SandboxServer destination) {
        long startNanos = System.nanoTime();
        JsonNode response =
                node.operator().command(path + hostPortPath(server.key()) + "/" + hostPortPath(destination.key()));
        double elapsedMillis = (System.nanoTime() - startNanos) / 1e6;
        String message = response.path("Message").asText();
        if (path.startsWith("relocate-replicas") && !message.endsWith("0 errors: []")) {
            throw new IllegalStateException(message);
        }
        return elapsedMillis;
    }

    private static String hostPortPath(InstanceKey key) {
        return key.host() + "/" + key.port();
    }
}
