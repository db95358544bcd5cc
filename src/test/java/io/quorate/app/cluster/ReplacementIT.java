package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Rotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replaces a lost node with a node at another address, and readmits a node that was started on a copy of another node's
 * disk. {@link CrashIT} covers an empty disk at the same address.
 */
@Tag(Rotation.TAG)
class ReplacementIT {

    /** Long enough for an isolated node to start an election. */
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(4);

    private static final Network NETWORK = new LoopbackNetwork(4);
    private static final QuorateCluster CLUSTER = QuorateCluster.of(NETWORK, NodeOptions.fromClasspath());
    private static final KeyClient KEY_CLIENT = new KeyClient(CLUSTER);

    @BeforeAll
    static void start() {
        setRaftNodes(CLUSTER.nodes(), initialMembers());
        CLUSTER.start(initialMembers());
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
        NETWORK.close();
    }

    private static List<ClusterNode> initialMembers() {
        return CLUSTER.nodes().subList(0, 3);
    }

    private static void setRaftNodes(List<ClusterNode> nodesToConfigure, List<ClusterNode> listedNodes) {
        String nodes = NodeConfigFile.jsonArray(
                listedNodes.stream().map(ClusterNode::raftAddress).toList());
        nodesToConfigure.forEach(node -> node.configFile().set("RaftNodes", nodes));
    }

    @Test
    void aLostNodeIsReplacedByEditingRaftNodesAndAClonedNodeIsReadmitted() {
        ClusterNode lostNode = CLUSTER.node(2);
        ClusterNode replacement = CLUSTER.node(3);
        KEY_CLIENT.write(CLUSTER.node(0), "before", "1");
        lostNode.kill();
        List<ClusterNode> members = List.of(CLUSTER.node(0), CLUSTER.node(1), replacement);
        replaceLostNode(members, replacement);
        assertThat(KEY_CLIENT.read(replacement, "before")).isEqualTo("1");

        assertReplacedNodeCannotDisrupt(lostNode, members);
        assertCloneIsReadmitted(replacement, members);
    }

    private static void replaceLostNode(List<ClusterNode> members, ClusterNode replacement) {
        setRaftNodes(members, members);
        replacement.start();
        for (ClusterNode node : CLUSTER.others(CLUSTER.node(2), replacement)) {
            node.terminate();
            node.start();
            CLUSTER.awaitHealthy(CLUSTER.others(CLUSTER.node(2), replacement));
        }
        awaitMembers(members);
        KEY_CLIENT.write(replacement, "during", "2");
    }

    private static void awaitMembers(List<ClusterNode> members) {
        awaitMembers(members, 0);
    }

    /** @param previousIndex the members' configuration index must be greater than this */
    private static void awaitMembers(List<ClusterNode> members, long previousIndex) {
        List<String> expected =
                members.stream().map(ClusterNode::raftAddress).sorted().toList();
        CLUSTER.awaitHealthy(members);
        CLUSTER.await(
                "every member lists the voters " + expected,
                () -> members.stream()
                        .allMatch(node -> expected.equals(RaftStats.voterHosts(node))
                                && RaftStats.configurationIndex(node) > previousIndex));
    }

    /** The replaced node restarts with its old Raft log and its old {@code RaftNodes}. */
    private static void assertReplacedNodeCannotDisrupt(ClusterNode lostNode, List<ClusterNode> members) {
        ClusterNode leader = CLUSTER.awaitLeaderAmong(members);
        lostNode.start();
        CLUSTER.await(
                lostNode + " answers", () -> lostNode.get("/api/raft-state").isPresent());
        await().during(OBSERVATION_PERIOD)
                .atMost(OBSERVATION_PERIOD.multipliedBy(2))
                .until(() -> !lostNode.isHealthy());
        awaitMembers(members);
        KEY_CLIENT.write(leader, "after", "3");
        // Its pre-votes fail, so the replaced node never increments its term.
        assertThat(term(lostNode)).isLessThanOrEqualTo(term(CLUSTER.awaitLeaderAmong(members)));
        lostNode.kill();
    }

    private static long term(ClusterNode node) {
        return Long.parseLong(RaftStats.term(node));
    }

    /** Stops two nodes and copies the Raft data of one to the other. */
    private static void assertCloneIsReadmitted(ClusterNode replacement, List<ClusterNode> members) {
        ClusterNode leader = CLUSTER.awaitLeaderAmong(members);
        ClusterNode originalNode = members.stream()
                .filter(node -> node != leader && node != replacement)
                .findFirst()
                .orElse(replacement);
        ClusterNode clonedNode = members.stream()
                .filter(node -> node != leader && node != originalNode)
                .findFirst()
                .orElseThrow();
        long configurationIndex = RaftStats.configurationIndex(leader);
        originalNode.kill();
        clonedNode.kill();
        clonedNode.wipe();
        Folders.copy(raftFolder(originalNode), raftFolder(clonedNode));
        Stream.of(originalNode, clonedNode).forEach(ClusterNode::start);
        // Wait for a newer Raft configuration, because the old one still lists the clone's previous incarnation
        // as a voter.
        awaitMembers(members, configurationIndex);
        assertThat(clonedNode.logOutput()).contains("the journal belongs to node " + originalNode.raftAddress());
        KEY_CLIENT.write(clonedNode, "cloned", "4");
        // With the original down, a write needs the clone's acknowledgement.
        originalNode.kill();
        KEY_CLIENT.write(clonedNode, "counted", "5");
        originalNode.start();
        awaitMembers(members);
        assertThat(KEY_CLIENT.read(originalNode, "counted")).isEqualTo("5");
    }

    private static Path raftFolder(ClusterNode node) {
        return node.dataFolder().resolve("raft");
    }
}
