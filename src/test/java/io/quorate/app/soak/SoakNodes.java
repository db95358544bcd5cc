package io.quorate.app.soak;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.app.cluster.ClusterNode;
import io.quorate.app.cluster.LoopbackNetwork;
import io.quorate.app.cluster.Network;
import io.quorate.app.cluster.NodeOptions;
import io.quorate.app.cluster.PlainHttp;
import io.quorate.app.cluster.QuorateCluster;
import io.quorate.demo.sandbox.ClientAddress;
import io.quorate.model.InstanceKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The soak's three Quorate nodes, each a separate process, accessed through the HTTP API. */
final class SoakNodes implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(60);
    private static final int NODE_COUNT = 3;
    private static final int LOG_LINES = 40;

    private final Network network = new LoopbackNetwork(NODE_COUNT);
    private final QuorateCluster quorateCluster;

    /**
     * Starts the nodes with default settings plus automatic recovery, which includes making a restarted primary
     * writable.
     *
     * @param settings additional keys, with JSON values
     */
    SoakNodes(List<InstanceKey> seeds, Map<String, String> settings) {
        NodeOptions options = NodeOptions.fromClasspath()
                .with("MySQLTopologyUser", "\"quorate\"")
                .with("MySQLTopologyPassword", "\"quorate\"")
                .with("MySQLTopologyBindAddress", "\"" + ClientAddress.forNodes() + "\"")
                // The links tell the nodes from the replicas by the user name, which TLS would hide.
                .with("MySQLTopologyUseMixedTLS", "false")
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("DiscoverySeeds", jsonArray(seeds))
                .with("RecoverMasterClusterFilters", "[\"*\"]")
                .with("RecoverIntermediateMasterClusterFilters", "[\"*\"]")
                .with("RecoverNonWriteableMaster", "true");
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            options = options.with(setting.getKey(), setting.getValue());
        }
        this.quorateCluster = QuorateCluster.of(network, options);
        try {
            quorateCluster.start();
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    private static String jsonArray(List<InstanceKey> keys) {
        return keys.stream().map(key -> "\"" + key + "\"").collect(Collectors.joining(", ", "[", "]"));
    }

    QuorateCluster quorateCluster() {
        return quorateCluster;
    }

    static final class CommandRefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        CommandRefusedException(String message) {
            super(message);
        }
    }

    /** Runs a command on the leader and waits for its result. */
    JsonNode command(String path) {
        return command(path, 3);
    }

    /** Runs a command. Returns the reason if the leader refused it, and empty if it succeeded. */
    Optional<String> runAndGetRefusal(String path) {
        try {
            command(path);
            return Optional.empty();
        } catch (CommandRefusedException commandRefusedException) {
            return Optional.of(String.valueOf(commandRefusedException.getMessage()));
        }
    }

    /**
     * Status 503 means that nothing was changed, as after an election, and that the client should repeat the request.
     */
    private JsonNode command(String path, int attempts) {
        ClusterNode leader = quorateCluster.leader();
        try (PlainHttp http = leader.connect(OPERATION_TIMEOUT)) {
            PlainHttp.Response response = http.get("/api/" + path);
            if (response.status() == 503 && attempts > 1) {
                return command(path, attempts - 1);
            }
            JsonNode json = JSON.readTree(response.body());
            if (!json.path("Code").asText().equals("OK")) {
                throw new CommandRefusedException(
                        path + ": " + json.path("Message").asText());
            }
            return json;
        } catch (IOException e) {
            throw new UncheckedIOException(path + " at " + leader + ": " + e.getMessage(), e);
        }
    }

    /** The node's {@code v2/fleet} document; empty if the node does not answer. */
    private static Optional<JsonNode> fleet(ClusterNode node) {
        return read(node, "v2/fleet");
    }

    private static Optional<JsonNode> read(ClusterNode node, String path) {
        return node.get("/api/" + path).filter(PlainHttp.Response::isOk).map(response -> {
            try {
                return JSON.readTree(response.body());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The leader's {@code v2/fleet} document; empty while there is no leader. */
    Optional<JsonNode> fleet() {
        return quorateCluster.currentLeader().flatMap(SoakNodes::fleet);
    }

    /**
     * Whether every node sees this primary as writable, with this many replicating replicas, and none of them
     * downtimed.
     */
    boolean allNodesSeeHealthyCluster(InstanceKey primary, int replicaCount) {
        return quorateCluster.nodes().stream()
                .allMatch(node -> fleet(node)
                        .filter(view -> isHealthy(view, primary, replicaCount))
                        .isPresent());
    }

    /** Like {@link #allNodesSeeHealthyCluster}, for the leader only. */
    boolean leaderSeesHealthyCluster(InstanceKey primary, int replicaCount) {
        return fleet().filter(view -> isHealthy(view, primary, replicaCount)).isPresent();
    }

    /** Whether the leader has a diagnosis of this server. */
    boolean isDiagnosed(InstanceKey server) {
        return fleet().stream()
                .flatMap(fleet -> elements(fleet.path("clusters")))
                .flatMap(cluster -> elements(cluster.path("diagnoses")))
                .anyMatch(diagnosis -> diagnosis.path("server").asText().equals(server.toString()));
    }

    boolean isTagged(InstanceKey server, String tag) {
        return read(quorateCluster.leader(), "tags/" + hostAndPortPath(server)).stream()
                .flatMap(SoakNodes::elements)
                .anyMatch(entry -> entry.asText().startsWith(tag + "="));
    }

    boolean areRecoveriesFinished() {
        return fleet().filter(fleet ->
                        fleet.path("recoveries").findValues("endedAt").stream().noneMatch(JsonNode::isNull))
                .isPresent();
    }

    List<JsonNode> stoppedJobs() {
        return read(quorateCluster.leader(), "v2/jobs").stream()
                .map(page -> page.path("items"))
                .flatMap(SoakNodes::elements)
                .filter(job -> job.path("state").asText().equals("stopped"))
                .toList();
    }

    /** Makes the leader probe a server, and returns whether the probe succeeded. */
    boolean probe(InstanceKey server) {
        try {
            command("refresh/" + hostAndPortPath(server));
            return true;
        } catch (CommandRefusedException e) {
            return false;
        }
    }

    /** The leader's readiness for this server's cluster; empty if the request fails. */
    Optional<ReadinessPrediction> readiness(InstanceKey server) {
        return read(quorateCluster.leader(), "v2/clusters/" + server + "/readiness")
                .map(json -> new ReadinessPrediction(json.path("summary")));
    }

    static String hostAndPortPath(InstanceKey key) {
        return key.host() + "/" + key.port();
    }

    private static boolean isHealthy(JsonNode fleet, InstanceKey primary, int replicaCount) {
        return elements(fleet.path("clusters"))
                        .filter(cluster -> cluster.path("primary").asText().equals(primary.toString()))
                        .flatMap(cluster -> elements(cluster.path("members")))
                        .filter(member -> member.path("isReachable").asBoolean())
                        .filter(member -> member.path("downtime").isNull())
                        .filter(member -> member.path("key").asText().equals(primary.toString())
                                ? !member.path("isReadOnly").asBoolean()
                                : member.path("isReplicating").asBoolean())
                        .count()
                == replicaCount + 1;
    }

    private static Stream<JsonNode> elements(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    /** The most recent recoveries, oldest first. Waits for a leader. */
    List<JsonNode> recoveries() {
        List<JsonNode> recoveries = new ArrayList<>();
        List<JsonNode> fleetDocuments = new ArrayList<>();
        quorateCluster.await("the leader returns the list of recoveries", () -> {
            fleet().ifPresent(fleetDocuments::add);
            return !fleetDocuments.isEmpty();
        });
        fleetDocuments.get(0).path("recoveries").forEach(recoveries::add);
        recoveries.sort(
                (a, b) -> Long.compare(a.path("id").asLong(), b.path("id").asLong()));
        return recoveries;
    }

    /** The recoveries after this ID with their steps, the diagnoses, and the end of each node's log. */
    String timeline(long afterRecoveryId) {
        return recoveries().stream()
                        .filter(recovery -> recovery.path("id").asLong() > afterRecoveryId)
                        .map(SoakNodes::describe)
                        .collect(Collectors.joining("\n"))
                + "\ndiagnoses: "
                + fleet().map(view -> view.findValues("diagnoses")).orElse(List.of()) + "\n"
                + quorateCluster.nodes().stream().map(SoakNodes::logTail).collect(Collectors.joining("\n"));
    }

    /** The end of the node's log, without the recovery steps, which the timeline already includes. */
    private static String logTail(ClusterNode node) {
        List<String> lines = node.logOutput()
                .lines()
                .filter(line -> !line.contains("INFO  StepJournal"))
                .toList();
        return "--- " + node + ", " + node.describeState() + "\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    private static String describe(JsonNode recovery) {
        String header = "recovery %s of %s (%s) on %s, successor %s, successful %s, errors %s"
                .formatted(
                        recovery.path("id"),
                        recovery.path("failed").asText(),
                        recovery.path("analysis").asText(),
                        recovery.path("node").asText(),
                        recovery.path("successor").asText(),
                        recovery.path("isSuccessful"),
                        recovery.path("errors"));
        return elements(recovery.path("steps"))
                .map(step -> "  %6d ms  %s"
                        .formatted(
                                step.path("millis").asLong(),
                                step.path("message").asText()))
                .collect(Collectors.joining("\n", header + "\n", ""));
    }

    @Override
    public void close() {
        quorateCluster.close();
        network.close();
    }
}
