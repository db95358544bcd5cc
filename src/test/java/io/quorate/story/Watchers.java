package io.quorate.story;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cluster.ClusterNode;
import io.quorate.cluster.LoopbackNetwork;
import io.quorate.cluster.Network;
import io.quorate.cluster.NodeGroup;
import io.quorate.cluster.NodeOptions;
import io.quorate.cluster.PlainHttp;
import io.quorate.model.InstanceKey;
import io.quorate.sandbox.ClientAddress;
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

/** Three nodes that watch the servers, each a process, as an operator speaks to them. */
final class Watchers implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LONGEST_OPERATION = Duration.ofSeconds(60);
    private static final int SIZE = 3;
    private static final int LOG_LINES = 40;

    private final Network network = new LoopbackNetwork(SIZE);
    private final NodeGroup group;

    /**
     * Starts them with default settings but for automatic recovery, which includes opening a primary that was restarted;
     * they are told of these servers only.
     *
     * @param settings further keys, with their values as JSON
     */
    Watchers(List<InstanceKey> seeds, Map<String, String> settings) {
        NodeOptions options = NodeOptions.classes()
                .with("MySQLTopologyUser", "\"quorate\"")
                .with("MySQLTopologyPassword", "\"quorate\"")
                .with("MySQLTopologyBindAddress", "\"" + ClientAddress.ofNodes() + "\"")
                .with("MySQLHostnameResolveMethod", "\"none\"")
                .with("DiscoverySeeds", list(seeds))
                .with("RecoverMasterClusterFilters", "[\"*\"]")
                .with("RecoverIntermediateMasterClusterFilters", "[\"*\"]")
                .with("RecoverNonWriteableMaster", "true");
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            options = options.with(setting.getKey(), setting.getValue());
        }
        this.group = NodeGroup.of(network, options);
        try {
            group.start();
        } catch (AssertionError e) {
            close();
            throw e;
        }
    }

    private static String list(List<InstanceKey> keys) {
        return keys.stream().map(key -> "\"" + key + "\"").collect(Collectors.joining(", ", "[", "]"));
    }

    NodeGroup group() {
        return group;
    }

    /** What an operator was told instead of being obeyed. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }

    /** Has the leader do something; returns when it is done. */
    JsonNode command(String path) {
        return command(path, 3);
    }

    /** Why the leader refused a command; empty if it ran. */
    Optional<String> refusal(String path) {
        try {
            command(path);
            return Optional.empty();
        } catch (Refused refused) {
            return Optional.of(String.valueOf(refused.getMessage()));
        }
    }

    /** Status 503 means that nothing was changed, as after an election, and that the client should repeat the request. */
    private JsonNode command(String path, int attempts) {
        ClusterNode leader = group.leader();
        try (PlainHttp http = leader.connect(LONGEST_OPERATION)) {
            PlainHttp.Answer response = http.get("/api/" + path);
            if (response.status() == 503 && attempts > 1) {
                return command(path, attempts - 1);
            }
            JsonNode answer = JSON.readTree(response.body());
            if (!answer.path("Code").asText().equals("OK")) {
                throw new Refused(path + ": " + answer.path("Message").asText());
            }
            return answer;
        } catch (IOException e) {
            throw new UncheckedIOException(path + " at " + leader + ": " + e.getMessage(), e);
        }
    }

    /** What this node shows on its page; empty when it does not answer. */
    private static Optional<JsonNode> fleet(ClusterNode node) {
        return read(node, "v2/fleet");
    }

    private static Optional<JsonNode> read(ClusterNode node, String path) {
        return node.get("/api/" + path).filter(PlainHttp.Answer::isOk).map(answer -> {
            try {
                return JSON.readTree(answer.body());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** What the node that leads shows; empty while none does. */
    Optional<JsonNode> fleet() {
        return group.leaderNow().flatMap(Watchers::fleet);
    }

    /** Whether every node sees this primary with so many replicas that replicate and nothing that is downtimed. */
    boolean allSee(InstanceKey primary, int replicas) {
        return group.nodes().stream()
                .allMatch(node -> fleet(node)
                        .filter(seen -> isWell(seen, primary, replicas))
                        .isPresent());
    }

    /** The same of the leader alone. */
    boolean leaderSees(InstanceKey primary, int replicas) {
        return fleet().filter(seen -> isWell(seen, primary, replicas)).isPresent();
    }

    /** Whether the leader has a diagnosis of this server. */
    boolean isDiagnosed(InstanceKey server) {
        return fleet().stream()
                .flatMap(fleet -> all(fleet.path("clusters")))
                .flatMap(cluster -> all(cluster.path("diagnoses")))
                .anyMatch(diagnosis -> diagnosis.path("server").asText().equals(server.toString()));
    }

    boolean isTagged(InstanceKey server, String tag) {
        return read(group.leader(), "tags/" + path(server)).stream()
                .flatMap(Watchers::all)
                .anyMatch(entry -> entry.asText().startsWith(tag + "="));
    }

    boolean areRecoveriesOver() {
        return fleet().filter(fleet ->
                        fleet.path("recoveries").findValues("endedAt").stream().noneMatch(JsonNode::isNull))
                .isPresent();
    }

    /** Has the leader probe a server; false if that fails. */
    boolean probe(InstanceKey server) {
        try {
            command("refresh/" + path(server));
            return true;
        } catch (Refused failed) {
            return false;
        }
    }

    /** The leader's answer for the cluster of this server; empty when it gives none. */
    Optional<Prediction> readiness(InstanceKey server) {
        return read(group.leader(), "v2/clusters/" + server + "/readiness")
                .map(answer -> new Prediction(answer.path("summary")));
    }

    static String path(InstanceKey key) {
        return key.host() + "/" + key.port();
    }

    private static boolean isWell(JsonNode fleet, InstanceKey primary, int replicas) {
        return all(fleet.path("clusters"))
                        .filter(cluster -> cluster.path("primary").asText().equals(primary.toString()))
                        .flatMap(cluster -> all(cluster.path("members")))
                        .filter(member -> member.path("isReachable").asBoolean())
                        .filter(member -> member.path("downtime").isNull())
                        .filter(member -> member.path("key").asText().equals(primary.toString())
                                ? !member.path("isReadOnly").asBoolean()
                                : member.path("isReplicating").asBoolean())
                        .count()
                == replicas + 1;
    }

    private static Stream<JsonNode> all(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false);
    }

    /** The recoveries the group remembers last, oldest first; waits for a leader. */
    List<JsonNode> recoveries() {
        List<JsonNode> all = new ArrayList<>();
        List<JsonNode> answers = new ArrayList<>();
        group.await("the leader tells of recoveries", () -> {
            fleet().ifPresent(answers::add);
            return !answers.isEmpty();
        });
        answers.get(0).path("recoveries").forEach(all::add);
        all.sort((a, b) -> Long.compare(a.path("id").asLong(), b.path("id").asLong()));
        return all;
    }

    /** The recoveries after this one with their steps, the diagnoses, and the last words of each node. */
    String timeline(long afterRecovery) {
        return recoveries().stream()
                        .filter(recovery -> recovery.path("id").asLong() > afterRecovery)
                        .map(Watchers::tell)
                        .collect(Collectors.joining("\n"))
                + "\ndiagnoses: "
                + fleet().map(seen -> seen.findValues("diagnoses")).orElse(List.of()) + "\n"
                + group.nodes().stream().map(Watchers::logTail).collect(Collectors.joining("\n"));
    }

    /** Without the steps of recoveries, which the timeline already has. */
    private static String logTail(ClusterNode node) {
        List<String> lines = node.said()
                .lines()
                .filter(line -> !line.contains("INFO  StepJournal"))
                .toList();
        return "--- " + node + ", " + node.state() + "\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    private static String tell(JsonNode recovery) {
        String head = "recovery %s of %s (%s) on %s, successor %s, successful %s, errors %s"
                .formatted(
                        recovery.path("id"),
                        recovery.path("failed").asText(),
                        recovery.path("analysis").asText(),
                        recovery.path("node").asText(),
                        recovery.path("successor").asText(),
                        recovery.path("isSuccessful"),
                        recovery.path("errors"));
        return all(recovery.path("steps"))
                .map(step -> "  %6d ms  %s"
                        .formatted(
                                step.path("millis").asLong(),
                                step.path("message").asText()))
                .collect(Collectors.joining("\n", head + "\n", ""));
    }

    @Override
    public void close() {
        group.close();
        network.close();
    }
}
