package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.app.cluster.PlainHttp.Response;
import io.quorate.demo.sandbox.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Follows hraftd's README on one machine, with {@code quorate kv} in place of {@code hraftd}. */
@Tag(Rotation.TAG)
class KeyValueNodesIT {

    private Path folder;
    private QuorateCluster raftCluster;
    private KeyClient keyClient;

    /**
     * Node 0 bootstraps the cluster, and nodes 1 and 2 join it. They keep their logs in memory, and only node 2 sets its Raft address. Node 3 runs alone.
     */
    @BeforeEach
    void configureNodes() throws IOException {
        folder = Files.createTempDirectory("quorate-kv");
        int firstPort = freeHttpPortWithFreeRaftPort();
        int secondPort = freeHttpPortWithFreeRaftPort();
        int thirdPort = FreePort.allocate();
        int durablePort = freeHttpPortWithFreeRaftPort();
        String joinAddress = ":" + firstPort;
        raftCluster = new QuorateCluster(
                folder,
                List.of(
                        node(0, firstPort, "--haddr", ":" + firstPort, "--rmem"),
                        node(1, secondPort, "-haddr", ":" + secondPort, "-rmem=true", "-rjoin", joinAddress),
                        node(
                                2,
                                thirdPort,
                                "--haddr",
                                ":" + thirdPort,
                                "--rmem=true",
                                "--raddr",
                                ":" + FreePort.allocate(),
                                "--rjoin",
                                joinAddress + ",:" + secondPort),
                        node(3, durablePort, "--haddr", ":" + durablePort)));
        keyClient = new KeyClient(raftCluster);
    }

    @AfterEach
    void stop() {
        raftCluster.close();
    }

    /** The default Raft port is the HTTP port plus 1000. */
    private static int freeHttpPortWithFreeRaftPort() {
        for (int i = 0; i < 100; i++) {
            int port = FreePort.allocate();
            if (port < 64_000 && LoopbackNetwork.isFree(port + 1_000)) {
                return port;
            }
        }
        throw new IllegalStateException(
                "found no free HTTP port whose default Raft port (HTTP port + 1000) is also free");
    }

    private ClusterNode node(int number, int httpPort, String... options) throws IOException {
        Path nodeFolder = Files.createDirectories(folder.resolve("node" + number));
        Path dataFolder = nodeFolder.resolve("data");
        List<String> command = new ArrayList<>(NodeOptions.fromClasspath().launchCommand());
        command.add("kv");
        command.addAll(List.of(options));
        command.addAll(List.of("--rdir", dataFolder.toString()));
        return new ClusterNode(
                number,
                nodeFolder,
                dataFolder,
                Optional.empty(),
                command,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), httpPort),
                "");
    }

    @Test
    void aClusterGrowsToThreeNodesSurvivesLeaderLossAndRemovesAMember() {
        ClusterNode firstNode = raftCluster.node(0);
        firstNode.start();
        raftCluster.await("the first node leads", firstNode::isLeader);
        keyClient.write(firstNode, "user1", "batman");
        keyClient.write(firstNode, "user2", "robin");
        assertThat(firstNode.get("/hraftd/key/user1").map(Response::body)).contains("{\"user1\":\"batman\"}");

        assertThat(firstNode.get("/key/user2").map(Response::body)).contains("{\"user2\":\"robin\"}");

        growToThreeNodes(firstNode);
        ClusterNode leader = killAndRestartLeader(firstNode);
        removeMember(leader);
    }

    @Test
    void aNodeKeepsItsKeysAfterAKillByDefault() {
        ClusterNode durableNode = raftCluster.node(3);
        durableNode.start();
        keyClient.write(durableNode, "persisted", "1");
        durableNode.kill();
        durableNode.start();
        assertThat(keyClient.read(durableNode, "persisted")).isEqualTo("1");
    }

    @Test
    void aNodeBindsTheGivenAddressAndAsksForTheConfiguredPassword() throws IOException {
        Path config = Files.writeString(
                folder.resolve("auth.json"),
                "{\"AuthenticationMethod\":\"basic\",\"HTTPAuthUser\":\"ann\",\"HTTPAuthPassword\":\"p\",\"HTTPAllowedOrigins\":[\"*\"]}");
        int port = freeHttpPortWithFreeRaftPort();
        ClusterNode node = node(4, port, "--haddr=127.0.0.1:" + port, "--iface=lo", "--config=" + config);
        String authorization = PlainHttp.basicAuthHeader("ann", "p");
        node.start();
        try {
            raftCluster.await(
                    "a write with the password succeeds",
                    () -> node.request("POST", "/hraftd/key", authorization, "{\"k\":\"v\"}")
                            .filter(Response::isOk)
                            .isPresent());
            assertThat(node.request("GET", "/hraftd/key/k", "", "").map(Response::status))
                    .contains(401);
            assertThat(node.logOutput()).contains("Listening on /127.0.0.1:" + port, "warning: HTTPAllowedOrigins");
            raftCluster.await(
                    "the write is audited",
                    () -> node.request("GET", "/api/audit", authorization, "")
                            .filter(response -> response.body().contains("ann@127.0.0.1"))
                            .isPresent());
        } finally {
            node.kill();
        }
    }

    private List<ClusterNode> members() {
        return raftCluster.nodes().subList(0, 3);
    }

    private void growToThreeNodes(ClusterNode firstNode) {
        raftCluster.node(1).start();
        raftCluster.node(2).start();
        awaitVoters(firstNode, 3);
        raftCluster.awaitHealthy(members());
        for (ClusterNode node : members()) {
            assertThat(keyClient.read(node, "user2")).isEqualTo("robin");
        }
        keyClient.write(raftCluster.node(2), "user3", "joker");
        assertThat(keyClient.read(firstNode, "user3")).isEqualTo("joker");
    }

    /**
     * The leader's Raft log is not durable, so the leader restarts as a new node with the same name. That node must not
     * bootstrap a second cluster.
     */
    private ClusterNode killAndRestartLeader(ClusterNode firstNode) {
        raftCluster.await(
                "the first node knows its peers", () -> readPeersFile(firstNode).split("\",\"").length == 3);
        ClusterNode leader = raftCluster.leader();
        leader.kill();
        ClusterNode newLeader = raftCluster.awaitLeaderAmong(raftCluster.others(leader));
        assertThat(keyClient.read(newLeader, "user3")).isEqualTo("joker");
        keyClient.write(newLeader, "user4", "wayne");
        leader.start();
        raftCluster.awaitHealthy(members());
        awaitVoters(newLeader, 3);
        assertThat(keyClient.read(leader, "user4")).isEqualTo("wayne");
        assertThat(raftCluster.nodes().stream().filter(ClusterNode::isLeader)).hasSizeLessThanOrEqualTo(1);
        return raftCluster.leader();
    }

    private static String readPeersFile(ClusterNode node) {
        try {
            return Files.readString(node.dataFolder().resolve("peers.json"));
        } catch (IOException notCreatedYet) {
            return "";
        }
    }

    private void removeMember(ClusterNode leader) {
        ClusterNode removedNode = raftCluster.others(leader).get(0);
        String id = removedNode
                .get("/hraftd/raft/node")
                .map(response -> response.body().replaceFirst("(?s)^.*\"nodeID\":\"([^\"]+)\".*$", "$1"))
                .orElseThrow();
        assertThat(id).matches(".+:\\d+,.+:\\d+");
        ClusterNode contactNode = raftCluster.others(leader, removedNode).get(0);
        Optional<Response> response = contactNode.request("DELETE", "/raft/remove", "", "{\"id\":\"" + id + "\"}");
        assertThat(response.map(Response::body)).contains("{\"ok\":true,\"msg\":\"OK\"}");
        awaitVoters(leader, 2);
        removedNode.kill();
        keyClient.write(contactNode, "user5", "alfred");
        assertThat(keyClient.read(leader, "user5")).isEqualTo("alfred");
        assertCleanShutdown(leader);
    }

    /**
     * The node writes to its temporary journal while it transfers leadership, so it may delete the file only at the
     * end.
     */
    private static void assertCleanShutdown(ClusterNode leader) {
        Path journalFile =
                Path.of(leader.logOutput().replaceFirst("(?s)^.*Journal open \\[SQLite file ([^\\]]+)].*$", "$1"));
        assertThat(journalFile).exists();
        leader.terminate();
        assertThat(leader.logOutput()).doesNotContain("was deleted or moved", "could not delete");
        assertThat(journalFile).doesNotExist();
    }

    private void awaitVoters(ClusterNode contactNode, int count) {
        raftCluster.await("there are " + count + " voters", () -> RaftStats.voterCount(contactNode) == count);
    }
}
