package io.quorate.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cluster.Commands.Outcome;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an operator does with a group: let nodes in and remove them, look, hand over, and save what is left of it. */
class MembershipIT {

    private static final int SIZE = 3;

    private final Network network = new LoopbackNetwork(SIZE + 1);
    private final NodeGroup group = NodeGroup.of(network, NodeOptions.classes());
    private final GroupCommands commands = new GroupCommands(NodeOptions.classes());
    private final Keys keys = new Keys(group);
    private final ClusterNode newcomer = group.node(SIZE);

    @BeforeEach
    void listFounders() {
        String nodes =
                NodeFile.list(founders().stream().map(ClusterNode::raftAddress).toList());
        founders().forEach(node -> node.file().set("RaftNodes", nodes));
        newcomer.file().set("RaftNodes", "[]");
    }

    @AfterEach
    void end() {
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
                "all say that the voters are " + hosts,
                () -> expected.stream().allMatch(node -> hosts.equals(Statistics.voterHosts(node))));
    }

    @Test
    void aNodeThatFindsNoGroupEndsInTimeAndSaysWhomItTried() {
        ClusterNode founder = group.node(0);
        newcomer.file().set("RaftJoin", NodeFile.list(List.of(http(group.node(1)), id(group.node(2)))));
        for (ClusterNode node : List.of(founder, newcomer)) {
            node.file().set("RaftJoinTimeoutSeconds", "8");
            node.start();
        }
        assertThat(lastSentence(newcomer))
                .contains("within 8 s (RaftJoinTimeoutSeconds)", "this node is " + id(newcomer))
                .contains(http(group.node(1)) + " (cannot be reached", id(group.node(2)) + " (")
                .contains("in RaftJoin", "quorate raft add");
        assertThat(lastSentence(founder))
                .contains("within 8 s (RaftJoinTimeoutSeconds)", "this node is " + id(founder))
                .contains(id(group.node(1)) + ", " + id(group.node(2)) + " (RaftNodes)");
    }

    private String lastSentence(ClusterNode node) {
        group.await(node + " ends", () -> !node.isRunning());
        assertThat(node.process().exitValue()).isEqualTo(1);
        List<String> sentences =
                node.said().lines().filter(line -> line.startsWith("quorate: ")).toList();
        assertThat(sentences).hasSize(1);
        return sentences.get(0);
    }

    @Test
    void membersComeAndGoByCommandAndWhatIsLeftOfALostQuorumIsSaved() {
        group.start(founders());
        ClusterNode asked = group.node(0);
        keys.write(asked, "kept", "1");

        aNodeJoinsByTheAddressesItWasGiven(asked);
        aMemberIsRemovedAndAddedAgain(asked);
        leadershipIsHandedOverAndASnapshotTaken();
        assertThat(commands.at(asked, "remove", id(newcomer)).status()).isZero();
        newcomer.kill();
        awaitVoters(founders());

        whatIsLeftBecomesAGroupOfItsOwn();
    }

    private void aNodeJoinsByTheAddressesItWasGiven(ClusterNode asked) {
        newcomer.file()
                .set("RaftJoin", NodeFile.list(List.of("http://127.0.0.1:1", http(asked))))
                .set("RaftJoinTimeoutSeconds", "60");
        newcomer.start();
        awaitVoters(group.nodes());
        assertThat(keys.read(newcomer, "kept")).isEqualTo("1");

        Outcome status = commands.at(newcomer, "status");
        assertThat(status.status()).as(status.output()).isZero();
        assertThat(status.output().lines().filter(line -> line.startsWith("127.")))
                .hasSize(SIZE + 1)
                .anyMatch(line -> line.startsWith(id(newcomer)) && line.contains("voter"));
        assertThat(commands.at(newcomer, "status", "--json").output()).contains("\"members\"");
    }

    /** Before it is started again, its disk is emptied: it waits to be let in. */
    private void aMemberIsRemovedAndAddedAgain(ClusterNode asked) {
        Outcome removed = commands.at(newcomer, "remove", id(newcomer));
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

        Outcome added = commands.at(asked, "add", newcomer.raftAddress(), "--data-center", "elsewhere");
        assertThat(added.output()).contains(id(newcomer)).contains("learner");
        assertThat(added.status()).isZero();
        Outcome tooEarly = commands.at(asked, "promote", id(newcomer));
        assertThat(tooEarly.status()).as(tooEarly.output()).isNotZero();
        newcomer.start();
        awaitVoters(group.nodes());
        assertThat(keys.read(newcomer, "kept")).isEqualTo("1");
        Outcome unknown = commands.at(asked, "remove", "nobody:1");
        assertThat(unknown.status()).isNotZero();
        assertThat(unknown.output()).contains("node nobody:1 is not a member of the Raft cluster");
    }

    private void leadershipIsHandedOverAndASnapshotTaken() {
        ClusterNode follower = group.aFollower();
        // On a busy machine the first attempt may come to nothing.
        group.await(
                follower + " is made the leader",
                () -> commands.at(follower, "transfer", id(follower)).output().contains("Leader is " + id(follower))
                        || follower.saysItLeads());
        group.await(follower + " leads", follower::saysItLeads);
        Outcome snapshot = commands.at(follower, "snapshot");
        assertThat(snapshot.output()).containsPattern("Snapshot taken at index [1-9]");
        assertThat(Statistics.stat(follower, "last_snapshot_index")).isNotEqualTo("0");
        Outcome running = commands.recover(follower);
        assertThat(running.status()).isNotZero();
        assertThat(running.output()).contains("in use").doesNotContain("\tat ");
    }

    private void whatIsLeftBecomesAGroupOfItsOwn() {
        ClusterNode left = group.node(0);
        ClusterNode emptied = group.node(1);
        ClusterNode old = group.node(2);
        founders().forEach(ClusterNode::kill);
        Outcome looked = commands.recover(left);
        assertThat(looked.status()).as(looked.output()).isEqualTo(2);
        assertThat(looked.output()).contains("holds entries up to").contains("Nothing was changed");
        Outcome done = commands.recover(left, "--accept-data-loss");
        assertThat(done.status()).as(done.output()).isZero();

        left.start();
        group.await(left + " leads alone", left::saysItLeads);
        assertThat(keys.read(left, "kept")).isEqualTo("1");
        anOldMemberIsRefused(left, old);

        emptied.wipe();
        old.wipe();
        assertThat(commands.at(left, "add", emptied.raftAddress()).status()).isZero();
        Stream.of(emptied, old).forEach(ClusterNode::start);
        awaitVoters(founders());
        assertThat(keys.read(old, "kept")).isEqualTo("1");
    }

    /** It was let in, but nobody emptied its disk. */
    private void anOldMemberIsRefused(ClusterNode left, ClusterNode old) {
        assertThat(commands.at(left, "add", old.raftAddress()).status()).isZero();
        old.start();
        group.await(
                old + " is refused",
                () -> left.said().contains("belongs to Raft cluster")
                        && old.said().contains("belongs to Raft cluster"));
        assertThat(old.isHealthy()).isFalse();
        assertThat(Statistics.voterHosts(left)).containsExactly(left.raftAddress());
        old.kill();
    }
}
