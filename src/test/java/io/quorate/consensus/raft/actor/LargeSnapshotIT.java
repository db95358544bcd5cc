package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Rotation;
import io.quorate.consensus.raft.core.RaftSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot of 100 MB reaches an empty node while proposals continue, without causing an election. */
@Tag(Rotation.TAG)
class LargeSnapshotIT {

    private static final int WORD_COUNT = 1_000;
    private static final String WORD = "x".repeat(100_000);

    @TempDir
    Path folder;

    @Test
    void aLargeSnapshotReachesAnEmptyNodeWithoutBlockingProposals() {
        try (InProcessNodes nodes = new InProcessNodes(folder, 3)) {
            nodes.start(nodes.addresses().get(0), LargeSnapshotIT::withLongTimeouts);
            nodes.start(nodes.addresses().get(1), LargeSnapshotIT::withLongTimeouts);
            RaftNode<List<String>> leader = nodes.leader();
            for (int i = 0; i < WORD_COUNT; i++) {
                InProcessNodes.propose(leader, WORD);
            }
            // On a busy machine, this request times out while 100 MB are stored, but the snapshot is still taken.
            var _ = leader.takeSnapshot();
            InProcessNodes.waitUntil(
                    "the leader has compacted its log",
                    () -> leader.raftState().orElseThrow().log().firstIndex() > WORD_COUNT / 2);
            long term = leader.leaderInfo().term();
            RaftNode<List<String>> emptyNode = nodes.start(nodes.addresses().get(2), LargeSnapshotIT::withLongTimeouts);
            int smallProposals = 0;
            CompletableFuture<?> pendingProposal = CompletableFuture.completedFuture(null);
            while (emptyNode.state().size() < WORD_COUNT) {
                InProcessNodes.awaitResult(pendingProposal);
                pendingProposal =
                        leader.propose(WordListStateMachine.bytes("small " + smallProposals++), Optional.empty());
                assertThat(leader.holdsLeaderLease())
                        .as("the leader keeps its lease")
                        .isTrue();
            }
            InProcessNodes.awaitResult(pendingProposal);
            int totalEntries = WORD_COUNT + smallProposals;
            InProcessNodes.waitUntil(
                    "the new node has applied every entry",
                    () -> emptyNode.state().size() == totalEntries);
            assertThat(smallProposals)
                    .as("proposals completed during the snapshot transfer")
                    .isGreaterThan(20);
            assertThat(leader.leaderInfo().term())
                    .as("the term is unchanged, so no election took place")
                    .isEqualTo(term);
        }
    }

    /**
     * Uses timeouts that suit three nodes in one busy process. Takes snapshots only on demand, and keeps few entries
     * after them.
     */
    private static RaftNodeSettings withLongTimeouts(RaftNodeSettings settings) {
        RaftSettings defaults = RaftSettings.of(Duration.ofSeconds(3));
        return settings.withRaft(new RaftSettings(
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
                1_000_000,
                1 << 30,
                10));
    }
}
