package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Commands.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the operator's commands: adding and removing nodes, status, leadership transfer and recovery from a lost
 * quorum.
 */
class MembershipIT {

    private static final int SIZE = 3;

    private final Network network = new LoopbackNetwork(SIZE + 1);
    private final NodeGroup group = NodeGroup.of(network, NodeOptions.classes());
    private final RaftCommandRunner commands = new RaftCommandRunner(NodeOptions.classes());
    private final KeyClient keyClient = new KeyClient(group);
    private final ClusterNode newcomer = group.node(SIZE);

    @BeforeEach
    void listFounders() {
        String nodes =
                NodeFile.list(founders().stream().map(ClusterNode::raftAddress).toList());
        founders().forEach(node -> node.file().set("RaftNodes", nodes));
        newcomer.file().set("RaftNodes", "[]");
    }

    @AfterEach
    void stop() {
        group.close();
        network.close();
    }

    private List<ClusterNode> founders() {
        return group.nodes().subList(0, SIZE);
    }

    private String id(ClusterNode node) {
        return node.raftAddress() + ":" + network.raftPort();
    }

    private String http(ClusterNode node) {
        return "http://" + node.http().getHostString() + ":" + node.http().getPort();
    }

    private void awaitVoters(List<ClusterNode> expected) {
        List<String> hosts =
                expected.stream().map(ClusterNode::raftAddress).sorted().toList();
        group.awaitHealthy(expected);
        group.await(
                "every node lists the voters " + hosts,
                () -> expected.stream().allMatch(node -> hosts.equals(RaftStats.voterHosts(node))));
    }

    @Test
    void aNodeThatFindsNoClusterExitsAndListsTheAddressesItTried() {
        ClusterNode founder = group.node(0);
        newcomer.file().set("RaftJoin", NodeFile.list(List.of(http(group.node(1)), id(group.node(2)))));
        for (ClusterNode node : List.of(founder, newcomer)) {
            node.file().set("RaftJoinTimeoutSeconds", "8");
            node.start();
        }
        assertThat(awaitExitMessage(newcomer))
                .contains("within 8 s (RaftJoinTimeoutSeconds)", "this node is " + id(newcomer))
                .contains(http(group.node(1)) + " (cannot be reached", id(group.node(2)) + " (")
                .contains("in RaftJoin", "quorate raft add");
        assertThat(awaitExitMessage(founder))
                .contains("within 8 s (RaftJoinTimeoutSeconds)", "this node is " + id(founder))
                .contains(id(group.node(1)) + ", " + id(group.node(2)) + " (RaftNodes)");
    }

    private String awaitExitMessage(ClusterNode node) {
        group.await(node + " exits", () -> !node.isRunning());
        assertThat(node.process().exitValue()).isEqualTo(1);
        List<String> messages = node.logOutput()
                .lines()
                .filter(line -> line.startsWith("quorate: "))
                .toList();
        assertThat(messages).hasSize(1);
        return messages.get(0);
    }

    @Test
    void raftCommandsAddAndRemoveMembersAndRecoverFromALostQuorum() {
        group.start(founders());
        ClusterNode contactNode = group.node(0);
        keyClient.write(contactNode, "kept", "1");

        joinThroughRaftJoin(contactNode);
        removeAndReaddMember(contactNode);
        transferLeadershipAndTakeSnapshot();
        assertThat(commands.runAgainst(contactNode, "remove", id(newcomer)).status())
                .isZero();
        newcomer.kill();
        awaitVoters(founders());

        recoverFromSingleSurvivor();
    }

    private void joinThroughRaftJoin(ClusterNode contactNode) {
        newcomer.file()
                .set("RaftJoin", NodeFile.list(List.of("http://127.0.0.1:1", http(contactNode))))
                .set("RaftJoinTimeoutSeconds", "60");
        newcomer.start();
        awaitVoters(group.nodes());
        assertThat(keyClient.read(newcomer, "kept")).isEqualTo("1");

        Outcome status = commands.runAgainst(newcomer, "status");
        assertThat(status.status()).as(status.output()).isZero();
        assertThat(status.output().lines().filter(line -> line.startsWith("127.")))
                .hasSize(SIZE + 1)
                .anyMatch(line -> line.startsWith(id(newcomer)) && line.contains("voter"));
        assertThat(commands.runAgainst(newcomer, "status", "--json").output()).contains("\"members\"");
    }

    /** The member is wiped before its restart, so it waits to be added. */
    private void removeAndReaddMember(ClusterNode contactNode) {
        Outcome removed = commands.runAgainst(newcomer, "remove", id(newcomer));
        assertThat(removed.status()).as(removed.output()).isZero();
        awaitVoters(founders());
        newcomer.kill();
        newcomer.wipe();
        newcomer.file()
                .set("RaftJoin", "[]")
                .set(
                        "RaftNodes",
                        NodeFile.list(group.nodes().stream()
                                .map(ClusterNode::raftAddress)
                                .toList()));

        Outcome added = commands.runAgainst(contactNode, "add", newcomer.raftAddress(), "--data-center", "elsewhere");
        assertThat(added.output()).contains(id(newcomer)).contains("learner");
        assertThat(added.status()).isZero();
        Outcome tooEarly = commands.runAgainst(contactNode, "promote", id(newcomer));
        assertThat(tooEarly.status()).as(tooEarly.output()).isNotZero();
        newcomer.start();
        awaitVoters(group.nodes());
        assertThat(keyClient.read(newcomer, "kept")).isEqualTo("1");
        Outcome unknown = commands.runAgainst(contactNode, "remove", "nobody:1");
        assertThat(unknown.status()).isNotZero();
        assertThat(unknown.output()).contains("node nobody:1 is not a member of the Raft cluster");
    }

    private void transferLeadershipAndTakeSnapshot() {
        ClusterNode follower = group.anyFollower();
        // On a busy machine the first transfer may fail.
        group.await(
                follower + " is made the leader",
                () -> commands.runAgainst(follower, "transfer", id(follower))
                                .output()
                                .contains("Leader is " + id(follower))
                        || follower.isLeader());
        group.await(follower + " leads", follower::isLeader);
        Outcome snapshot = commands.runAgainst(follower, "snapshot");
        assertThat(snapshot.output()).containsPattern("Snapshot taken at index [1-9]");
        assertThat(RaftStats.stat(follower, "last_snapshot_index")).isNotEqualTo("0");
        Outcome running = commands.recover(follower);
        assertThat(running.status()).isNotZero();
        assertThat(running.output()).contains("in use").doesNotContain("\tat ");
    }

    private void recoverFromSingleSurvivor() {
        ClusterNode survivor = group.node(0);
        ClusterNode emptied = group.node(1);
        ClusterNode old = group.node(2);
        founders().forEach(ClusterNode::kill);
        Outcome dryRun = commands.recover(survivor);
        assertThat(dryRun.status()).as(dryRun.output()).isEqualTo(2);
        assertThat(dryRun.output()).contains("holds entries up to").contains("Nothing was changed");
        Outcome done = commands.recover(survivor, "--accept-data-loss");
        assertThat(done.status()).as(done.output()).isZero();

        survivor.start();
        group.await(survivor + " is the leader of a one-node cluster", survivor::isLeader);
        assertThat(keyClient.read(survivor, "kept")).isEqualTo("1");
        assertOldMemberIsRefused(survivor, old);

        emptied.wipe();
        old.wipe();
        assertThat(commands.runAgainst(survivor, "add", emptied.raftAddress()).status())
                .isZero();
        Stream.of(emptied, old).forEach(ClusterNode::start);
        awaitVoters(founders());
        assertThat(keyClient.read(old, "kept")).isEqualTo("1");
    }

    /** The old member is added again without being wiped. */
    private void assertOldMemberIsRefused(ClusterNode survivor, ClusterNode old) {
        assertThat(commands.runAgainst(survivor, "add", old.raftAddress()).status())
                .isZero();
        old.start();
        group.await(
                old + " is refused",
                () -> survivor.logOutput().contains("belongs to Raft cluster")
                        && old.logOutput().contains("belongs to Raft cluster"));
        assertThat(old.isHealthy()).isFalse();
        assertThat(RaftStats.voterHosts(survivor)).containsExactly(survivor.raftAddress());
        old.kill();
    }
}
