package io.quorate.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.PlainHttp;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.StreamSupport;

/**
 * New node processes with default settings, started by an installation's {@code bin/quorate}. This class calls
 * only API v1, which older releases also have. It avoids calls that run recovery code, because the JIT compiler must
 * not optimize the recovery code before the measurement.
 */
final class FreshNodes implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final QuorateCluster nodeProcesses;
    private final boolean isLossless;

    /** If {@code nodeCount} is 1, the node runs without Raft. */
    FreshNodes(Path installation, int nodeCount, InstanceKey seed, boolean isLossless) {
        this(installation, nodeCount, seed, isLossless ? Map.of("Durability", "lossless") : Map.of());
    }

    /** @param settings in place of the defaults */
    FreshNodes(Path installation, int nodeCount, InstanceKey seed, Map<String, Object> settings) {
        this.isLossless = "lossless".equals(settings.get("Durability"));
        NodeOptions options = NodeOptions.fromInstallation(installation)
                .with("RaftEnabled", Boolean.toString(nodeCount > 1))
                .with("MySQLTopologyUser", "\"quorate\"")
                .with("MySQLTopologyPassword", "\"quorate\"")
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("RecoverMasterClusterFilters", "[\"*\"]")
                .with("DiscoverySeeds", "[\"" + seed + "\"]");
        for (Map.Entry<String, Object> setting : settings.entrySet()) {
            options = options.with(
                    setting.getKey(), JSON.valueToTree(setting.getValue()).toString());
        }
        nodeProcesses = QuorateCluster.of(new LoopbackNetwork(nodeCount), options);
        nodeProcesses.nodes().forEach(ClusterNode::start);
    }

    ClusterNode leader() {
        return nodeProcesses.leader();
    }

    /** Waits until the leader sees a healthy cluster below this primary. */
    void awaitCluster(InstanceKey primary, int replicas) throws TimeoutException {
        ClusterNode leader = leader();
        await("the leader sees all replicas of " + primary, () -> {
            List<JsonNode> reachableServers = getJsonArray(leader, "/api/cluster/" + primary).stream()
                    .filter(server -> server.path("IsLastCheckValid").asBoolean())
                    .toList();
            return reachableServers.size() == replicas + 1
                    && reachableServers.stream()
                                    .filter(server ->
                                            server.path("Slave_IO_Running").asBoolean())
                                    .count()
                            == replicas;
        });
        if (isLossless) {
            await(
                    "the guarantee is in force on " + primary,
                    () -> getJsonArray(leader, "/api/tags/" + primary.host() + "/" + primary.port()).stream()
                            .anyMatch(tag -> tag.asText().startsWith(Acknowledgers.TAG + "=count:1;")));
        }
    }

    void awaitRecoveries() throws TimeoutException {
        ClusterNode leader = leader();
        await(
                "all recoveries have succeeded",
                () -> getJsonArray(leader, "/api/audit-recovery").stream()
                        .allMatch(recovery -> recovery.path("IsSuccessful").asBoolean()));
    }

    /** Rediscovers the old primary, ends its downtime and acknowledges the recoveries. Call it after the rejoin. */
    void allowNextFailover(InstanceKey oldPrimary) {
        String server = oldPrimary.host() + "/" + oldPrimary.port();
        List.of("discover/" + server, "end-downtime/" + server, "ack-all-recoveries?comment=benchmark")
                .forEach(command -> leader().get("/api/" + command));
    }

    /** The CPU time of all nodes so far, excluding the time spent on JIT compilation. */
    double cpuMillis() {
        return cpuMillisWithJit()
                - nodeProcesses.nodes().stream()
                        .mapToDouble(node ->
                                ProcessCost.compilerMillis(node.process().pid()))
                        .sum();
    }

    double cpuMillisWithJit() {
        return nodeProcesses.nodes().stream()
                .mapToLong(node ->
                        node.process().info().totalCpuDuration().orElseThrow().toMillis())
                .sum();
    }

    private static void await(String description, BooleanSupplier condition) throws TimeoutException {
        Waiting.until(description, () -> {
            Waiting.pause(Duration.ofMillis(200));
            return condition.getAsBoolean();
        });
    }

    private static List<JsonNode> getJsonArray(ClusterNode node, String path) {
        try {
            JsonNode response =
                    JSON.readTree(node.get(path).map(PlainHttp.Response::body).orElse("[{}]"));
            return StreamSupport.stream(response.spliterator(), false).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Keeps the nodes' logs in the folder that the system property {@code quorate.bench.logs} names, if any. */
    @Override
    public void close() throws IOException {
        try (nodeProcesses) {
            String folder = System.getProperty("quorate.bench.logs");
            if (folder != null) {
                nodeProcesses.nodes().forEach(node -> node.process().destroy());
                for (ClusterNode node : nodeProcesses.nodes()) {
                    node.awaitExit();
                    Files.writeString(Path.of(folder, node.process().pid() + ".log"), node.logOutput());
                }
            }
        }
    }
}
