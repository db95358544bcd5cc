package io.quorate.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.PlainHttp;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.bench.fleet.SimulatedFleet;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Evacuates a data center with three node processes, and kills the leader when half of the primaries have moved. The
 * servers are simulated, four in each cluster, and speak the MySQL protocol. Exits with status 1 unless the job succeeds
 * and moves each primary once.
 *
 * <p>Arguments: number of clusters (default 100), number of clusters at a time (default 10).
 */
public final class EvacuationBench {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Set<String> STATES_AT_REST = Set.of("succeeded", "stopped");

    private final SimulatedFleet fleet;
    private final QuorateCluster nodes;
    private final int clusters;
    private final String request;

    private EvacuationBench(SimulatedFleet fleet, QuorateCluster nodes, int clusters, int concurrency) {
        this.fleet = fleet;
        this.nodes = nodes;
        this.clusters = clusters;
        this.request = "{\"kind\": \"evacuate\", \"parameters\": {\"dataCenter\": \"east\"}, \"concurrency\": "
                + concurrency + "}";
    }

    public static void main(String[] args) throws IOException {
        int clusters = args.length > 0 ? Integer.parseInt(args[0]) : 100;
        int concurrency = args.length > 1 ? Integer.parseInt(args[1]) : 10;
        Report.begin("Evacuation of " + clusters + " simulated clusters, " + concurrency + " at a time");
        boolean isCorrect;
        try (SimulatedFleet fleet = new SimulatedFleet(clusters);
                QuorateCluster nodes = QuorateCluster.of(new LoopbackNetwork(3), nodeOptions(fleet))) {
            isCorrect = new EvacuationBench(fleet, nodes.start(), clusters, concurrency).run();
        }
        System.exit(isCorrect ? 0 : 1);
    }

    private static NodeOptions nodeOptions(SimulatedFleet fleet) {
        Path launcher = Path.of(System.getProperty("quorate.home", "."), "bin", "quorate");
        String seeds = fleet.primaries(cluster -> true).stream()
                .map(InstanceKey::toString)
                .collect(Collectors.joining("\", \"", "[\"", "\"]"));
        return new NodeOptions(List.of(launcher.toAbsolutePath().toString()), Map.of())
                .with("MySQLTopologyUser", "\"quorate\"")
                .with("MySQLTopologyPassword", "\"quorate\"")
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("RecoverMasterClusterFilters", "[\"*\"]")
                .with("DetectDataCenterQuery", "\"SELECT @@data_center\"")
                .with("DiscoverySeeds", seeds);
    }

    private boolean run() {
        ClusterNode leader = nodes.leader();
        await("discovery", () -> fleet.probedServerCount() == (long) clusters * SimulatedFleet.CLUSTER_SIZE);
        awaitPlan(leader);

        long startNanos = System.nanoTime();
        String path =
                "/api/v2/jobs/" + send(leader, "POST", "/api/v2/jobs", request).path("id");
        Report.line("planned, checked and stored after %.1f s", secondsSince(startNanos));
        await("half of the takeovers", () -> fleet.promotedCount() >= clusters / 2 || isAtRest(leader, path));
        leader.kill();
        Report.line(
                "leader killed after %.1f s, with %d primaries moved", secondsSince(startNanos), fleet.promotedCount());
        ClusterNode next = nodes.awaitLeaderAmong(nodes.others(leader));
        Report.line("next leader after %.1f s", secondsSince(startNanos));
        await("the end of the job", () -> isAtRest(next, path));
        double seconds = secondsSince(startNanos);

        JsonNode job = get(next, path);
        List<JsonNode> recoveries =
                items(get(next, "/api/v2/recoveries?limit=1000").path("items"));
        long moves = recoveries.stream()
                .filter(recovery -> recovery.path("result").hasNonNull("successor"))
                .count();
        long repeated = job.findValues("attempts").stream()
                .filter(attempts -> attempts.asInt() > 1)
                .count();
        Report.line(
                "%s after %.1f s %s",
                job.path("state").asText(), seconds, job.path("message").asText(""));
        Report.line(
                "takeovers that moved a primary: %d; steps repeated: %d; promoted: %d; writable: %d; replicating from"
                        + " the new primaries: %d",
                moves, repeated, fleet.promotedCount(), fleet.writableCount(), fleet.repointedCount());
        Report.line(
                "target: 60 s for 100 clusters, each primary moved once; load average after: %s",
                Machine.loadAverage());
        return job.path("state").asText().equals("succeeded")
                && moves == clusters
                && fleet.promotedCount() == clusters
                && fleet.writableCount() == clusters
                && fleet.repointedCount() == (long) clusters * (SimulatedFleet.CLUSTER_SIZE - 1);
    }

    /** A cluster gets its ID a few seconds after its discovery. */
    private void awaitPlan(ClusterNode leader) {
        long startNanos = System.nanoTime();
        while (true) {
            JsonNode plan = send(leader, "POST", "/api/v2/jobs?dryRun=true", request);
            if (plan.path("canStart").asBoolean() && plan.path("clusters").size() == clusters) {
                return;
            }
            if (secondsSince(startNanos) > 30) {
                throw new IllegalStateException("the job cannot start: " + plan.path("refusal"));
            }
            Waiting.pause(Duration.ofSeconds(3));
        }
    }

    private static boolean isAtRest(ClusterNode node, String jobPath) {
        return STATES_AT_REST.contains(get(node, jobPath).path("state").asText());
    }

    private void await(String description, BooleanSupplier condition) {
        nodes.await(description, TIMEOUT, () -> {
            Waiting.pause(Duration.ofMillis(100));
            return condition.getAsBoolean();
        });
    }

    private static List<JsonNode> items(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).toList();
    }

    private static JsonNode get(ClusterNode node, String path) {
        return send(node, "GET", path, "");
    }

    private static JsonNode send(ClusterNode node, String method, String path, String body) {
        try (PlainHttp http = node.connect(TIMEOUT)) {
            PlainHttp.Response response = http.send(method, path, "Content-Type: application/json\r\n", body);
            if (response.status() >= 300) {
                throw new IllegalStateException(method + " " + path + ": " + response);
            }
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double secondsSince(long nanoTime) {
        return (System.nanoTime() - nanoTime) / 1e9;
    }
}
