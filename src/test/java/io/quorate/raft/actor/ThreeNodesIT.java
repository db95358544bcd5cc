package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.core.log.RequestId;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three nodes with real actor systems, Artery on the loopback interface and SQLite journals. */
class ThreeNodesIT {

    @TempDir
    Path folder;

    @Test
    void emptyNodesBootstrapElectALeaderAndReplicate() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            assertThat(Nodes.propose(leader, "one")).isEqualTo("1");
            assertThat(Nodes.propose(leader, "two")).isEqualTo("2");
            Nodes.until(
                    "all nodes have both entries",
                    () -> nodes.all().stream().allMatch(node -> node.state().equals(List.of("one", "two"))));
        }
    }

    @Test
    void aProposalOnAFollowerCompletesOnceTheFollowerHasAppliedIt() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> follower = nodes.follower();
            assertThat(Nodes.propose(follower, "one")).isEqualTo("1");
            assertThat(follower.state()).containsExactly("one");
            RequestId id = new RequestId("r-1");
            String first = Words.text(Nodes.retryWhileNotProposed(
                    () -> Nodes.get(follower.propose(Words.bytes("two"), Optional.of(id)))));
            String again = Words.text(Nodes.retryWhileNotProposed(
                    () -> Nodes.get(nodes.leader().propose(Words.bytes("two"), Optional.of(id)))));
            assertThat(first).isEqualTo("2").isEqualTo(again);
            assertThat(nodes.leader().state()).containsExactly("one", "two");
        }
    }

    @Test
    void theLargestCommandIsReplicatedAndALargerOneRefused() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            String largest = "x".repeat(RaftNode.MAX_COMMAND_BYTES);
            assertThat(Nodes.propose(nodes.follower(), largest)).isEqualTo("1");
            assertThatThrownBy(() -> Nodes.propose(nodes.leader(), largest + "x"))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aStoppedLeaderIsReplacedAndCatchesUpAfterARestart() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            Nodes.propose(leader, "one");
            String address = leader.settings().address();
            nodes.stop(address);
            RaftNode<List<String>> next = nodes.leader();
            Nodes.propose(next, "two");
            RaftNode<List<String>> back = nodes.start(address);
            Nodes.until("the restarted node has caught up", () -> back.state().equals(List.of("one", "two")));
        }
    }

    @Test
    void theStateSurvivesARestartOfAllNodes() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            for (int i = 0; i < 50; i++) {
                Nodes.propose(nodes.leader(), "word " + i);
            }
            nodes.addresses().forEach(nodes::stop);
            nodes.startAll();
            RaftNode<List<String>> follower = nodes.follower();
            Nodes.retryWhileNotProposed(() -> Optional.ofNullable(Nodes.get(follower.readBarrier())));
            assertThat(follower.state()).hasSize(50);
        }
    }

    @Test
    void aFollowerReportsTheLeadersViewOfMemberActivity() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> follower = nodes.follower();
            RaftNode<List<String>> leader = nodes.leader();
            Nodes.propose(leader, "one");
            long last = leader.applied().index();
            Nodes.until(
                    "all members are reported as active and caught up",
                    () -> follower.memberActivity().size() == 3
                            && follower.memberActivity().stream().allMatch(s -> s.active() && s.match() >= last));
            RaftNode<List<String>> third = nodes.all().stream()
                    .filter(node -> node != follower && node != leader)
                    .findFirst()
                    .orElseThrow();
            nodes.stop(third.settings().address());
            Nodes.until(
                    "the stopped node is reported as inactive",
                    () -> follower.memberActivity().stream()
                            .anyMatch(s -> s.node().equals(third.settings().node())
                                    && !s.active()
                                    && s.age()
                                            .filter(age -> age.compareTo(Nodes.FAST.electionTimeout()) > 0)
                                            .isPresent()));
            nodes.stop(leader.settings().address());
            Nodes.until(
                    "the follower reports no member activity without a leader",
                    () -> follower.memberActivity().isEmpty());
        }
    }

    @Test
    void theAkkaClusterFormsAfterTheElectionAndTakesARestartedNodeBack() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.addresses().forEach(address -> nodes.start(address, RaftNodeSettings::withAkkaCluster));
            Nodes.until("all three nodes are up in the Akka cluster", () -> nodes.addresses().stream().allMatch(a -> nodes.clusterSize(a) == 3));
            String address = nodes.leader().settings().address();
            nodes.stop(address);
            Nodes.propose(nodes.leader(), "one");
            nodes.start(address, RaftNodeSettings::withAkkaCluster);
            Nodes.until("the restarted node has rejoined the Akka cluster", () -> nodes.clusterSize(address) == 3);
        }
    }

    @Test
    void aListedNodeThatStartsLateCountsTowardsTheQuorum() {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.start(nodes.addresses().get(0));
            nodes.start(nodes.addresses().get(1));
            Nodes.propose(nodes.leader(), "one");
            RaftNode<List<String>> late = nodes.start(nodes.addresses().get(2));
            Nodes.until("the late node has the log", () -> late.state().equals(List.of("one")));
            Nodes.until(
                    "all peers are admitted",
                    () -> nodes.leader().raft().orElseThrow().peers().values().stream()
                            .allMatch(peer -> peer.isAdmitted()));
            nodes.stop(nodes.addresses().get(0));
            assertThat(Nodes.propose(nodes.leader(), "two")).isEqualTo("2");
        }
    }

    @Test
    void aNodeThatCannotWriteItsJournalStopsAndSaysWhy() throws SQLException {
        try (Nodes nodes = new Nodes(folder, 3)) {
            nodes.startAll();
            RaftNode<List<String>> leader = nodes.leader();
            Nodes.propose(leader, "one");
            String url = "jdbc:sqlite:" + nodes.database(leader.settings().address());
            try (Connection other = DriverManager.getConnection(url);
                    Statement statement = other.createStatement()) {
                statement.execute("BEGIN IMMEDIATE");
                // The two followers store the entry, and they are a majority.
                assertThat(Nodes.propose(leader, "two")).isEqualTo("2");
                assertThat(Nodes.get(leader.failed()))
                        .contains("cannot be written")
                        .contains("another program keeps the file locked");
                assertThat(leader.leadsNow()).isFalse();
                statement.execute("ROLLBACK");
            }
            Nodes.until("another node is the leader", () -> nodes.all().stream().anyMatch(n -> n != leader && n.leadsNow()));
            Nodes.until(
                    "the other nodes have both acknowledged entries",
                    () -> nodes.all().stream()
                            .filter(n -> n != leader)
                            .allMatch(n -> n.state().equals(List.of("one", "two"))));
        }
    }
}
