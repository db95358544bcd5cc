package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.app.cluster.Commands.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the operator's commands: adding and removing nodes, status, leadership transfer and recovery from a lost
 * quorum.
 */
@Tag(Rotation.TAG)
class MembershipIT {

    private static final int INITIAL_MEMBER_COUNT = 3;

    private final Network network = new LoopbackNetwork(INITIAL_MEMBER_COUNT + 1);
    private final QuorateCluster raftCluster = QuorateCluster.of(network, NodeOptions.fromClasspath());
    private final RaftCommandRunner commands = new RaftCommandRunner(NodeOptions.fromClasspath());
    private final KeyClient keyClient = new KeyClient(raftCluster);
    private final ClusterNode joiningNode = raftCluster.node(INITIAL_MEMBER_COUNT);

    @BeforeEach
    void configureRaftNodes() {
        String nodes = NodeConfigFile.jsonArray(
                initialMembers().stream().map(ClusterNode::raftAddress).toList());
        initialMembers().forEach(node -> node.configFile().set("RaftNodes", nodes));
        joiningNode.configFile().set("RaftNodes", "[]");
    }

    @AfterEach
    void stop() {
        raftCluster.close();
        network.close();
    }

    private List<ClusterNode> initialMembers() {
        return raftCluster.nodes().subList(0, INITIAL_MEMBER_COUNT);
    }

    private String id(ClusterNode node) {
        return node.raftAddress() + ":" + network.raftPort();
    }

    private String httpUrl(ClusterNode node) {
        return "http://" + node.httpAddress().getHostString() + ":"
                + node.httpAddress().getPort();
    }

    private void awaitVoters(List<ClusterNode> expected) {
        List<String> hosts =
                expected.stream().map(ClusterNode::raftAddress).sorted().toList();
        raftCluster.awaitHealthy(expected);
        raftCluster.await(
                "every node lists the voters " + hosts,
                () -> expected.stream().allMatch(node -> hosts.equals(RaftStats.voterHosts(node))));
    }

    @Test
    void aNodeThatFindsNoClusterExitsAndListsTheAddressesItTried() {
        ClusterNode initialMember = raftCluster.node(0);
        joiningNode
                .configFile()
                .set(
                        "RaftJoin",
                        NodeConfigFile.jsonArray(List.of(httpUrl(raftCluster.node(1)), id(raftCluster.node(2)))));
        for (ClusterNode node : List.of(initialMember, joiningNode)) {
            node.configFile().set("RaftJoinTimeoutSeconds", "8");
            node.start();
        }
        assertThat(awaitExitMessage(joiningNode))
                .contains("within 8 s (RaftJoinTimeoutSeconds)", "this node is " + id(joiningNode))
                .contains(httpUrl(raftCluster.node(1)) + " (cannot be reached", id(raftCluster.node(2)) + " (")
                .contains("in RaftJoin", "quorate raft add");
        assertThat(awaitExitMessage(initialMember))
                .contains("within 8 s (RaftJoinTimeoutSeconds)", "this node is " + id(initialMember))
                .contains(id(raftCluster.node(1)) + ", " + id(raftCluster.node(2)) + " (RaftNodes)");
    }

    private String awaitExitMessage(ClusterNode node) {
        raftCluster.await(node + " exits", () -> !node.isRunning());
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
        raftCluster.start(initialMembers());
        ClusterNode contactNode = raftCluster.node(0);
        keyClient.write(contactNode, "persisted", "1");

        joinUsingRaftJoinSetting(contactNode);
        removeAndReaddMember(contactNode);
        transferLeadershipAndTakeSnapshot();
        assertThat(commands.runAgainst(contactNode, "remove", id(joiningNode)).status())
                .isZero();
        joiningNode.kill();
        awaitVoters(initialMembers());

        recoverFromSingleSurvivor();
    }

    private void joinUsingRaftJoinSetting(ClusterNode contactNode) {
        joiningNode
                .configFile()
                .set("RaftJoin", NodeConfigFile.jsonArray(List.of("http://127.0.0.1:1", httpUrl(contactNode))))
                .set("RaftJoinTimeoutSeconds", "60");
        joiningNode.start();
        awaitVoters(raftCluster.nodes());
        assertThat(keyClient.read(joiningNode, "persisted")).isEqualTo("1");

        Outcome statusOutcome = commands.runAgainst(joiningNode, "status");
        assertThat(statusOutcome.status()).as(statusOutcome.output()).isZero();
        assertThat(statusOutcome.output().lines().filter(line -> line.startsWith("127.")))
                .hasSize(INITIAL_MEMBER_COUNT + 1)
                .anyMatch(line -> line.startsWith(id(joiningNode)) && line.contains("voter"));
        assertThat(commands.runAgainst(joiningNode, "status", "--json").output())
                .contains("\"members\"");
    }

    /** The member is wiped before its restart, so it waits to be added. */
    private void removeAndReaddMember(ClusterNode contactNode) {
        Outcome removeOutcome = commands.runAgainst(joiningNode, "remove", id(joiningNode));
        assertThat(removeOutcome.status()).as(removeOutcome.output()).isZero();
        awaitVoters(initialMembers());
        joiningNode.kill();
        joiningNode.wipe();
        joiningNode
                .configFile()
                .set("RaftJoin", "[]")
                .set(
                        "RaftNodes",
                        NodeConfigFile.jsonArray(raftCluster.nodes().stream()
                                .map(ClusterNode::raftAddress)
                                .toList()));

        Outcome addOutcome =
                commands.runAgainst(contactNode, "add", joiningNode.raftAddress(), "--data-center", "elsewhere");
        assertThat(addOutcome.output()).contains(id(joiningNode)).contains("learner");
        assertThat(addOutcome.status()).isZero();
        Outcome prematurePromotion = commands.runAgainst(contactNode, "promote", id(joiningNode));
        assertThat(prematurePromotion.status()).as(prematurePromotion.output()).isNotZero();
        joiningNode.start();
        awaitVoters(raftCluster.nodes());
        assertThat(keyClient.read(joiningNode, "persisted")).isEqualTo("1");
        Outcome unknownMemberOutcome = commands.runAgainst(contactNode, "remove", "nobody:1");
        assertThat(unknownMemberOutcome.status()).isNotZero();
        assertThat(unknownMemberOutcome.output()).contains("node nobody:1 is not a member of the Raft cluster");
    }

    private void transferLeadershipAndTakeSnapshot() {
        ClusterNode follower = raftCluster.anyFollower();
        // On a busy machine the first transfer may fail.
        raftCluster.await(
                follower + " is made the leader",
                () -> commands.runAgainst(follower, "transfer", id(follower))
                                .output()
                                .contains("Leader is " + id(follower))
                        || follower.isLeader());
        raftCluster.await(follower + " leads", follower::isLeader);
        Outcome snapshotOutcome = commands.runAgainst(follower, "snapshot");
        assertThat(snapshotOutcome.output()).containsPattern("Snapshot taken at index [1-9]");
        assertThat(RaftStats.stat(follower, "last_snapshot_index")).isNotEqualTo("0");
        Outcome recoverWhileRunning = commands.recover(follower);
        assertThat(recoverWhileRunning.status()).isNotZero();
        assertThat(recoverWhileRunning.output()).contains("in use").doesNotContain("\tat ");
    }

    private void recoverFromSingleSurvivor() {
        ClusterNode survivor = raftCluster.node(0);
        ClusterNode wipedMember = raftCluster.node(1);
        ClusterNode staleMember = raftCluster.node(2);
        initialMembers().forEach(ClusterNode::kill);
        Outcome dryRun = commands.recover(survivor);
        assertThat(dryRun.status()).as(dryRun.output()).isEqualTo(2);
        assertThat(dryRun.output()).contains("holds entries up to").contains("Nothing was changed");
        Outcome recoverOutcome = commands.recover(survivor, "--accept-data-loss");
        assertThat(recoverOutcome.status()).as(recoverOutcome.output()).isZero();

        survivor.start();
        raftCluster.await(survivor + " is the leader of a one-node cluster", survivor::isLeader);
        assertThat(keyClient.read(survivor, "persisted")).isEqualTo("1");
        assertOldMemberIsRefused(survivor, staleMember);

        wipedMember.wipe();
        staleMember.wipe();
        assertThat(commands.runAgainst(survivor, "add", wipedMember.raftAddress())
                        .status())
                .isZero();
        Stream.of(wipedMember, staleMember).forEach(ClusterNode::start);
        awaitVoters(initialMembers());
        assertThat(keyClient.read(staleMember, "persisted")).isEqualTo("1");
    }

    /** The old member is added again without being wiped. */
    private void assertOldMemberIsRefused(ClusterNode survivor, ClusterNode staleMember) {
        assertThat(commands.runAgainst(survivor, "add", staleMember.raftAddress())
                        .status())
                .isZero();
        staleMember.start();
        raftCluster.await(
                staleMember + " is refused",
                () -> survivor.logOutput().contains("belongs to Raft cluster")
                        && staleMember.logOutput().contains("belongs to Raft cluster"));
        assertThat(staleMember.isHealthy()).isFalse();
        assertThat(RaftStats.voterHosts(survivor)).containsExactly(survivor.raftAddress());
        staleMember.kill();
    }
}
