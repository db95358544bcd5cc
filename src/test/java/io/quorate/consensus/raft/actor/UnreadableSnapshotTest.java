package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.RaftSettings;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a node starts when its newest snapshot is damaged. */
class UnreadableSnapshotTest {

    private static final int WORD_COUNT = 30;

    @TempDir
    Path folder;

    /**
     * Also sets the data folder, as in production. The node keeps a file there to detect a restored backup, and must
     * not mistake a start from an older snapshot for such a restore.
     */
    private UnaryOperator<RaftNodeSettings> withRetainedEntries(int entries) {
        RaftSettings defaults = InProcessNodes.FAST_SETTINGS;
        return settings -> RaftNodeSettingsFixtures.withDataFolder(settings, folder)
                .withRaft(new RaftSettings(
                        defaults.electionTimeout(),
                        defaults.heartbeat(),
                        defaults.lease(),
                        defaults.leaseReads(),
                        defaults.maxAppendBytes(),
                        defaults.maxAppendEntries(),
                        defaults.maxInflightMessages(),
                        defaults.maxInflightBytes(),
                        defaults.maxPendingProposals(),
                        defaults.maxPendingBytes(),
                        defaults.snapshotEntries(),
                        defaults.snapshotBytes(),
                        entries));
    }

    /** Proposes 30 commands of one word each, and takes a snapshot after every ten. */
    private static void proposeWordsAndTakeSnapshots(RaftNode<List<String>> node) {
        for (int i = 1; i <= WORD_COUNT; i++) {
            InProcessNodes.propose(node, "word " + i);
            if (i % (WORD_COUNT / 3) == 0) {
                InProcessNodes.awaitResult(node.takeSnapshot());
            }
        }
    }

    private static void corruptSnapshots(InProcessNodes nodes, String idQuery) throws SQLException {
        String url = "jdbc:sqlite:" + nodes.database(nodes.addresses().get(0));
        try (Connection connection = DriverManager.getConnection(url);
                var statement = connection.createStatement()) {
            assertThat(statement.executeUpdate(
                            "UPDATE journal_snapshot_chunk SET bytes = zeroblob(length(bytes)) WHERE snapshot_id IN ("
                                    + idQuery + ")"))
                    .isPositive();
        }
    }

    private static final String NEWEST_SNAPSHOT_QUERY = "SELECT MAX(id) FROM journal_snapshot";
    private static final String ALL_SNAPSHOTS_QUERY = "SELECT id FROM journal_snapshot";

    @Test
    void recoversFromThePreviousSnapshotAndTheLog() throws SQLException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            proposeWordsAndTakeSnapshots(startAsLeader(nodes, withRetainedEntries(100)));
            nodes.stop(address);
            corruptSnapshots(nodes, NEWEST_SNAPSHOT_QUERY);

            RaftNode<List<String>> node = startAsLeader(nodes, withRetainedEntries(100));
            InProcessNodes.awaitResult(node.readBarrier());
            assertThat(node.state()).hasSize(WORD_COUNT).endsWith("word " + WORD_COUNT);

            InProcessNodes.propose(node, "one more");
            InProcessNodes.awaitResult(node.takeSnapshot());
            Object configuration = node.raftState().orElseThrow().configuration();
            nodes.stop(address);
            RaftNode<List<String>> restartedNode = startAsLeader(nodes, withRetainedEntries(100));
            InProcessNodes.awaitResult(restartedNode.readBarrier());
            assertThat(restartedNode.state()).hasSize(WORD_COUNT + 1).endsWith("one more");
            assertThat(restartedNode.raftState().orElseThrow().configuration()).isEqualTo(configuration);
        }
    }

    @Test
    void replaysTheWholeLogWhenNoSnapshotIsReadable() throws SQLException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            proposeWordsAndTakeSnapshots(startAsLeader(nodes, withRetainedEntries(100)));
            nodes.stop(address);
            corruptSnapshots(nodes, ALL_SNAPSHOTS_QUERY);

            RaftNode<List<String>> node = startAsLeader(nodes, withRetainedEntries(100));
            InProcessNodes.awaitResult(node.readBarrier());
            assertThat(node.state()).hasSize(WORD_COUNT).endsWith("word " + WORD_COUNT);
        }
    }

    @Test
    void stopsWithRebuildInstructionsWhenTheLogIsCompactedPastThePreviousSnapshot() throws SQLException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            RaftNode<List<String>> originalNode = startAsLeader(nodes, withRetainedEntries(2));
            proposeWordsAndTakeSnapshots(originalNode);
            InProcessNodes.waitUntil(
                    "the log is compacted past the previous snapshot",
                    () -> originalNode.raftState().orElseThrow().log().firstIndex() > WORD_COUNT * 2 / 3 + 3);
            InProcessNodes.propose(originalNode, "written after the compaction");
            nodes.stop(address);
            corruptSnapshots(nodes, NEWEST_SNAPSHOT_QUERY);

            RaftNode<List<String>> node = nodes.start(address, withRetainedEntries(2));
            assertThat(InProcessNodes.awaitResult(node.failed()))
                    .contains("on which the Raft log depends, cannot be read")
                    .contains("the other nodes rebuild it");
        }
    }

    private static RaftNode<List<String>> startAsLeader(
            InProcessNodes nodes, UnaryOperator<RaftNodeSettings> customizer) {
        RaftNode<List<String>> node = nodes.start(nodes.addresses().get(0), customizer);
        InProcessNodes.waitUntil("the node is the leader", node::holdsLeaderLease);
        return node;
    }
}
