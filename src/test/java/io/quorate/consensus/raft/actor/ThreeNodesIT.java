package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Rotation;
import io.quorate.consensus.raft.core.log.RequestId;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes with real actor systems, Artery on the loopback interface and SQLite journals. */
@Tag(Rotation.TAG)
class ThreeNodesIT {

    @TempDir
    Path folder;

    @Test
    void emptyNodesBootstrapElectALeaderAndReplicate() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            assertThat(InProcessNodes.propose(leader, "one")).isEqualTo("1");
            assertThat(InProcessNodes.propose(leader, "two")).isEqualTo("2");
            InProcessNodes.waitUntil(
                    "all nodes have both entries",
                    () -> nodes.allNodes().stream()
                            .allMatch(node -> node.state().equals(List.of("one", "two"))));
        }
    }

    @Test
    void aProposalOnAFollowerCompletesOnceTheFollowerHasAppliedIt() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> follower = nodes.follower();
            assertThat(InProcessNodes.propose(follower, "one")).isEqualTo("1");
            assertThat(follower.state()).containsExactly("one");
            RequestId id = new RequestId("r-1");
            String firstResult = WordListStateMachine.text(InProcessNodes.retryUntilAccepted(() ->
                    InProcessNodes.awaitResult(follower.propose(WordListStateMachine.bytes("two"), Optional.of(id)))));
            String retryResult =
                    WordListStateMachine.text(InProcessNodes.retryUntilAccepted(() -> InProcessNodes.awaitResult(
                            nodes.leader().propose(WordListStateMachine.bytes("two"), Optional.of(id)))));
            assertThat(firstResult).isEqualTo("2").isEqualTo(retryResult);
            assertThat(nodes.leader().state()).containsExactly("one", "two");
        }
    }

    @Test
    void groupedProposalsAreAppliedInOrderWithTheOthers() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            InProcessNodes.propose(leader, "one");

            var two = leader.proposeInGroup(WordListStateMachine.bytes("two"), Optional.empty());
            var three = leader.propose(WordListStateMachine.bytes("three"), Optional.empty());
            var four = leader.proposeInGroup(WordListStateMachine.bytes("four"), Optional.empty());
            List.of(two, three, four).forEach(InProcessNodes::awaitResult);
            // Nothing but the timer flushes this one.
            InProcessNodes.awaitResult(leader.proposeInGroup(WordListStateMachine.bytes("five"), Optional.empty()));

            assertThat(leader.state()).containsExactly("one", "two", "three", "four", "five");
        }
    }

    @Test
    void theLargestCommandIsReplicatedAndALargerOneRefused() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            String largestCommand = "x".repeat(RaftNode.MAX_COMMAND_BYTES);
            assertThat(InProcessNodes.propose(nodes.follower(), largestCommand)).isEqualTo("1");
            assertThatThrownBy(() -> InProcessNodes.propose(nodes.leader(), largestCommand + "x"))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aStoppedLeaderIsReplacedAndCatchesUpAfterARestart() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            InProcessNodes.propose(leader, "one");
            String address = leader.settings().address();
            nodes.stop(address);
            RaftNode<List<String>> newLeader = nodes.leader();
            InProcessNodes.propose(newLeader, "two");
            RaftNode<List<String>> restartedNode = nodes.start(address);
            InProcessNodes.waitUntil(
                    "the restarted node has caught up",
                    () -> restartedNode.state().equals(List.of("one", "two")));
        }
    }

    @Test
    void theStateSurvivesARestartOfAllNodes() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            for (int i = 0; i < 50; i++) {
                InProcessNodes.propose(nodes.leader(), "word " + i);
            }
            nodes.addresses().forEach(nodes::stop);
            nodes.startAll();
            RaftNode<List<String>> follower = nodes.follower();
            InProcessNodes.retryUntilAccepted(
                    () -> Optional.ofNullable(InProcessNodes.awaitResult(follower.readBarrier())));
            assertThat(follower.state()).hasSize(50);
        }
    }

    @Test
    void aFollowerReportsTheLeadersViewOfMemberActivity() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> follower = nodes.follower();
            RaftNode<List<String>> leader = nodes.leader();
            InProcessNodes.propose(leader, "one");
            long lastIndex = leader.stateAtIndex().index();
            InProcessNodes.waitUntil(
                    "all members are reported as active and caught up",
                    () -> follower.memberActivity().size() == 3
                            && follower.memberActivity().stream()
                                    .allMatch(activity -> activity.active() && activity.matchIndex() >= lastIndex));
            RaftNode<List<String>> thirdNode = nodes.allNodes().stream()
                    .filter(node -> node != follower && node != leader)
                    .findFirst()
                    .orElseThrow();
            nodes.stop(thirdNode.settings().address());
            InProcessNodes.waitUntil(
                    "the stopped node is reported as inactive",
                    () -> follower.memberActivity().stream()
                            .anyMatch(activity -> activity.node()
                                            .equals(thirdNode.settings().node())
                                    && !activity.active()
                                    && activity.timeSinceResponse()
                                            .filter(age ->
                                                    age.compareTo(InProcessNodes.FAST_SETTINGS.electionTimeout()) > 0)
                                            .isPresent()));
            nodes.stop(leader.settings().address());
            InProcessNodes.waitUntil(
                    "the follower reports no member activity without a leader",
                    () -> follower.memberActivity().isEmpty());
        }
    }

    @Test
    void theAkkaClusterFormsAfterTheElectionAndReadmitsARestartedNode() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.addresses().forEach(address -> nodes.start(address, RaftNodeSettingsFixtures::withAkkaCluster));
            InProcessNodes.waitUntil(
                    "all three nodes are up in the Akka cluster",
                    () -> nodes.addresses().stream().allMatch(nodeAddress -> nodes.akkaClusterSize(nodeAddress) == 3));
            String address = nodes.leader().settings().address();
            nodes.stop(address);
            InProcessNodes.propose(nodes.leader(), "one");
            nodes.start(address, RaftNodeSettingsFixtures::withAkkaCluster);
            InProcessNodes.waitUntil(
                    "the restarted node has rejoined the Akka cluster", () -> nodes.akkaClusterSize(address) == 3);
        }
    }

    @Test
    void aListedNodeThatStartsLateCountsTowardsTheQuorum() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.start(nodes.addresses().get(0));
            nodes.start(nodes.addresses().get(1));
            InProcessNodes.propose(nodes.leader(), "one");
            RaftNode<List<String>> lateNode = nodes.start(nodes.addresses().get(2));
            InProcessNodes.waitUntil(
                    "the late node has the log", () -> lateNode.state().equals(List.of("one")));
            InProcessNodes.waitUntil(
                    "all peers are admitted",
                    () -> nodes.leader().raftState().orElseThrow().peers().values().stream()
                            .allMatch(peer -> peer.isAdmitted()));
            nodes.stop(nodes.addresses().get(0));
            assertThat(InProcessNodes.propose(nodes.leader(), "two")).isEqualTo("2");
        }
    }

    @Test
    void aNodeThatCannotWriteItsJournalStopsAndReportsTheReason() throws SQLException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            InProcessNodes.propose(leader, "one");
            String url = "jdbc:sqlite:" + nodes.database(leader.settings().address());
            try (Connection lockingConnection = DriverManager.getConnection(url);
                    Statement statement = lockingConnection.createStatement()) {
                statement.execute("BEGIN IMMEDIATE");
                // The two followers store the entry, and they are a majority.
                assertThat(InProcessNodes.propose(leader, "two")).isEqualTo("2");
                assertThat(InProcessNodes.awaitResult(leader.failed()))
                        .contains("cannot be written")
                        .contains("another program has locked the file");
                assertThat(leader.holdsLeaderLease()).isFalse();
                statement.execute("ROLLBACK");
            }
            InProcessNodes.waitUntil(
                    "another node is the leader",
                    () -> nodes.allNodes().stream().anyMatch(n -> n != leader && n.holdsLeaderLease()));
            InProcessNodes.waitUntil(
                    "the other nodes have applied the two committed entries",
                    () -> nodes.allNodes().stream()
                            .filter(n -> n != leader)
                            .allMatch(n -> n.state().equals(List.of("one", "two"))));
        }
    }
}
