package io.quorate.app.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.demo.sandbox.SandboxServer;
import io.quorate.demo.sandbox.SandboxTopology;
import io.quorate.demo.sandbox.TopologyBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A primary with two replicas, monitored by three node processes in three data centers. Node 0 leads. */
public final class MonitoredCluster implements AutoCloseable {

    /** The MySQL account of nodes 1 and 2, so that a test proxy can distinguish their connections from the leader's. */
    static final String FOLLOWER_ACCOUNT = "followers";

    static final List<String> DATA_CENTERS = List.of("east", "central", "west");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<String> HOST_SPECIFIC_KEYS =
            Set.of("SQLite3DataFile", "RaftDataDir", "RaftBind", "RaftNodes");

    private final SandboxTopology servers;
    private final QuorateCluster raftCluster;

    /** @param options node options, whose settings override those of the sample configuration file */
    public MonitoredCluster(TopologyBuilder topology, String sampleFileName, NodeOptions options) throws IOException {
        Map<String, String> settings = SampleSettings.withoutListenerSettings(sampleFileName);
        settings.keySet().removeAll(HOST_SPECIFIC_KEYS);
        settings.putAll(options.settings());
        servers = topology.replicas(2).start();
        servers.primary()
                .execute(
                        "CREATE USER " + FOLLOWER_ACCOUNT + "@'%' IDENTIFIED BY 'quorate'",
                        "GRANT ALL ON *.* TO " + FOLLOWER_ACCOUNT + "@'%'");
        raftCluster = QuorateCluster.of(new LoopbackNetwork(3), new NodeOptions(options.launchCommand(), settings));
        for (ClusterNode node : raftCluster.nodes()) {
            node.configFile()
                    .set("DataCenter", NodeConfigFile.jsonString(DATA_CENTERS.get(node.number())))
                    .set("NodeId", NodeConfigFile.jsonString(id(node.number())))
                    .set(
                            "RaftNodes",
                            NodeConfigFile.jsonArray(raftCluster.nodes().stream()
                                    .map(member -> id(member.number()) + "@" + member.raftAddress())
                                    .toList()))
                    .set(
                            "MySQLTopologyUser",
                            NodeConfigFile.jsonString(node.number() == 0 ? "quorate" : FOLLOWER_ACCOUNT))
                    .set("MySQLTopologyPassword", NodeConfigFile.jsonString("quorate"))
                    .set("MySQLHostnameResolveMethod", NodeConfigFile.jsonString("none"))
                    .set(
                            "DiscoverySeeds",
                            NodeConfigFile.jsonArray(servers.servers().stream()
                                    .map(server -> server.key().toString())
                                    .toList()));
        }
    }

    static String id(int node) {
        return "n" + node;
    }

    public void start(Consumer<ClusterNode> starter) {
        raftCluster.nodes().forEach(starter);
        raftCluster.awaitHealthy();
        await(
                "node 0 is the preferred leader",
                () -> raftCluster
                        .node(0)
                        .request("POST", "/api/v2/raft/members/n0/priority/100", "", "")
                        .filter(response -> response.status() == 200)
                        .isPresent());
        await("node 0 leads", raftCluster.node(0)::isLeader);
        awaitReady(servers.primary());
    }

    /** Waits until every node sees both replicas replicating from this primary, and the leader could fail it over. */
    public void awaitReady(SandboxServer primary) {
        for (ClusterNode node : raftCluster.nodes()) {
            await(
                    node + " sees the replicas of " + primary,
                    () -> servers.servers().stream()
                            .filter(server -> !server.equals(primary))
                            .map(server -> get(node.number(), "instances/" + server.key()))
                            .allMatch(replica -> replica.path("isReplicating").asBoolean()
                                    && replica.path("source")
                                            .asText()
                                            .equals(primary.key().toString())));
        }
        await(
                "the leader is ready to fail over " + primary,
                () -> whyReport(0, primary).at("/primary/isRepaired").asBoolean());
    }

    public SandboxTopology servers() {
        return servers;
    }

    public QuorateCluster raftCluster() {
        return raftCluster;
    }

    /** The node's {@code why} report, which explains whether the server's cluster would be failed over. */
    JsonNode whyReport(int node, SandboxServer server) {
        return get(node, "clusters/" + server.key() + "/why");
    }

    /** Waits for a successful recovery, and returns the messages of its timeline. */
    public List<String> awaitRecovery(SandboxServer failedPrimary, SandboxServer survivor) {
        await(failedPrimary + " is replaced", () -> {
            JsonNode recovery = whyReport(0, survivor).path("lastRecovery");
            return recovery.at("/failure/instance")
                            .asText()
                            .equals(failedPrimary.key().toString())
                    && recovery.at("/result/isSuccessful").asBoolean();
        });
        return whyReport(0, survivor).path("steps").findValuesAsText("message");
    }

    /** An API v2 document; empty if the node does not answer. */
    JsonNode get(int node, String path) {
        try {
            return JSON.readTree(raftCluster
                    .node(node)
                    .get("/api/v2/" + path)
                    .map(PlainHttp.Response::body)
                    .orElse("{}"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Polls slowly, because the requests are expensive. */
    void await(String description, BooleanSupplier condition) {
        raftCluster.await(description, () -> {
            LockSupport.parkNanos(Duration.ofMillis(150).toNanos());
            return condition.getAsBoolean();
        });
    }

    @Override
    public void close() {
        try (servers) {
            raftCluster.close();
        }
    }
}
