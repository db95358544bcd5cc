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

/** A node whose newest snapshot is damaged. */
class UnreadableSnapshotTest {

    private static final int WORDS = 30;

    @TempDir
    Path folder;

    /**
     * Uses a marker file as in production, to show that starting from an older snapshot is not mistaken for a restored
     * backup.
     */
    private UnaryOperator<RaftNodeSettings> withKeepEntries(int entries) {
        RaftSettings fast = Nodes.FAST;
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
    private static void fill(RaftNode<List<String>> node) {
        for (int i = 1; i <= WORDS; i++) {
            Nodes.propose(node, "word " + i);
            if (i % (WORDS / 3) == 0) {
                Nodes.get(node.snapshot());
            }
        }
    }

    private static void corruptSnapshots(Nodes nodes, String idQuery) throws SQLException {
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
        try (Nodes nodes = new Nodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            fill(leader(nodes, withKeepEntries(100)));
            nodes.stop(address);
            corruptSnapshots(nodes, NEWEST);

            RaftNode<List<String>> node = leader(nodes, withKeepEntries(100));
            Nodes.get(node.readBarrier());
            assertThat(node.state()).hasSize(WORDS).endsWith("word " + WORDS);

            Nodes.propose(node, "one more");
            Nodes.get(node.snapshot());
            Object configuration = node.raft().orElseThrow().configuration();
            nodes.stop(address);
            RaftNode<List<String>> again = leader(nodes, withKeepEntries(100));
            Nodes.get(again.readBarrier());
            assertThat(again.state()).hasSize(WORDS + 1).endsWith("one more");
            assertThat(again.raft().orElseThrow().configuration()).isEqualTo(configuration);
        }
    }

    @Test
    void replaysTheWholeLogWhenNoSnapshotIsReadable() throws SQLException {
        try (Nodes nodes = new Nodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            fill(leader(nodes, withKeepEntries(100)));
            nodes.stop(address);
            corruptSnapshots(nodes, ALL);

            RaftNode<List<String>> node = leader(nodes, withKeepEntries(100));
            Nodes.get(node.readBarrier());
            assertThat(node.state()).hasSize(WORDS).endsWith("word " + WORDS);
        }
    }

    @Test
    void stopsWithRebuildInstructionsWhenTheLogIsCompactedPastThePreviousSnapshot() throws SQLException {
        try (Nodes nodes = new Nodes(folder, 1)) {
            String address = nodes.addresses().get(0);
            RaftNode<List<String>> full = leader(nodes, withKeepEntries(2));
            fill(full);
            Nodes.until(
                    "the log is compacted past the previous snapshot",
                    () -> full.raft().orElseThrow().log().firstIndex() > WORDS * 2 / 3 + 3);
            Nodes.propose(full, "written after that");
            nodes.stop(address);
            corruptSnapshots(nodes, NEWEST);

            RaftNode<List<String>> node = nodes.start(address, withKeepEntries(2));
            assertThat(Nodes.get(node.failed()))
                    .contains("on which the Raft log depends, cannot be read")
                    .contains("the other nodes rebuild it");
        }
    }

    private static RaftNode<List<String>> leader(Nodes nodes, UnaryOperator<RaftNodeSettings> change) {
        RaftNode<List<String>> node = nodes.start(nodes.addresses().get(0), change);
        Nodes.until("the node is the leader", node::leadsNow);
        return node;
    }
}
