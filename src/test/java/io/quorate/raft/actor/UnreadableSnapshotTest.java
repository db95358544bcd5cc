package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.RaftSettings;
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

    private static final int WORDS = 30;

    @TempDir
    Path folder;

    /**
     * Uses a marker file as in production, to show that starting from an older snapshot is not mistaken for a restored
     * backup.
     */
    private UnaryOperator<RaftNodeSettings> withKeepEntries(int entries) {
        RaftSettings fast = InProcessNodes.FAST;
        return settings -> settings.withDataFolder(folder)
                .withRaft(new RaftSettings(
                        fast.electionTimeout(),
                        fast.heartbeat(),
                        fast.lease(),
                        fast.leaseReads(),
                        fast.maxAppendBytes(),
                        fast.maxAppendEntries(),
                        fast.maxInflightMessages(),
                        fast.maxInflightBytes(),
                        fast.maxPendingProposals(),
                        fast.maxPendingBytes(),
                        fast.snapshotEntries(),
                        fast.snapshotBytes(),
                        entries));
    }

    /** Writes words, and takes a snapshot after each third of them. */
    private static void writeWordsAndSnapshots(RaftNode<List<String>> node) {
        for (int i = 1; i <= WORDS; i++) {
            InProcessNodes.propose(node, "word " + i);
            if (i % (WORDS / 3) == 0) {
                InProcessNodes.get(node.snapshot());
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

    private static final String NEWEST = "SELECT MAX(id) FROM journal_snapshot";
    private static final String ALL = "SELECT id FROM journal_snapshot";

    @Test
    void recoversFromThePreviousSnapshotAndTheLog() throws SQLException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            writeWordsAndSnapshots(startAsLeader(nodes, withKeepEntries(100)));
            nodes.stop(address);
            corruptSnapshots(nodes, NEWEST);

            RaftNode<List<String>> node = startAsLeader(nodes, withKeepEntries(100));
            InProcessNodes.get(node.readBarrier());
            assertThat(node.state()).hasSize(WORDS).endsWith("word " + WORDS);

            InProcessNodes.propose(node, "one more");
            InProcessNodes.get(node.snapshot());
            Object configuration = node.raft().orElseThrow().configuration();
            nodes.stop(address);
            RaftNode<List<String>> restarted = startAsLeader(nodes, withKeepEntries(100));
            InProcessNodes.get(restarted.readBarrier());
            assertThat(restarted.state()).hasSize(WORDS + 1).endsWith("one more");
            assertThat(restarted.raft().orElseThrow().configuration()).isEqualTo(configuration);
        }
    }

    @Test
    void replaysTheWholeLogWhenNoSnapshotIsReadable() throws SQLException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            writeWordsAndSnapshots(startAsLeader(nodes, withKeepEntries(100)));
            nodes.stop(address);
            corruptSnapshots(nodes, ALL);

            RaftNode<List<String>> node = startAsLeader(nodes, withKeepEntries(100));
            InProcessNodes.get(node.readBarrier());
            assertThat(node.state()).hasSize(WORDS).endsWith("word " + WORDS);
        }
    }

    @Test
    void stopsWithRebuildInstructionsWhenTheLogIsCompactedPastThePreviousSnapshot() throws SQLException {
        try (InProcessNodes nodes = new InProcessNodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            RaftNode<List<String>> originalNode = startAsLeader(nodes, withKeepEntries(2));
            writeWordsAndSnapshots(originalNode);
            InProcessNodes.waitUntil(
                    "the log is compacted past the previous snapshot",
                    () -> originalNode.raft().orElseThrow().log().firstIndex() > WORDS * 2 / 3 + 3);
            InProcessNodes.propose(originalNode, "written after the compaction");
            nodes.stop(address);
            corruptSnapshots(nodes, NEWEST);

            RaftNode<List<String>> node = nodes.start(address, withKeepEntries(2));
            assertThat(InProcessNodes.get(node.failed()))
                    .contains("on which the Raft log depends, cannot be read")
                    .contains("the other nodes rebuild it");
        }
    }

    private static RaftNode<List<String>> startAsLeader(InProcessNodes nodes, UnaryOperator<RaftNodeSettings> change) {
        RaftNode<List<String>> node = nodes.start(nodes.addresses().get(0), change);
        InProcessNodes.waitUntil("the node is the leader", node::leadsNow);
        return node;
    }
}
