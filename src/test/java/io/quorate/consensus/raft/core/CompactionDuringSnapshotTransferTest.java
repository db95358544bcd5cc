package io.quorate.consensus.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The leader compacts its log again while a follower receives the previous snapshot. */
class CompactionDuringSnapshotTransferTest {

    private static final RaftSettings NO_RETAINED_ENTRIES = new RaftSettings(
            Duration.ofSeconds(1),
            Duration.ofMillis(100),
            Duration.ofMillis(800),
            false,
            64_000,
            16,
            16,
            64_000,
            64,
            64_000,
            1_000,
            64_000,
            0);

    @Test
    void theLeaderSendsANewerSnapshotAfterCompactingDuringATransfer() {
        ManualCluster cluster = ManualCluster.bootstrapped(NO_RETAINED_ENTRIES, "a", "b", "c");
        cluster.elect("a");
        cluster.isolate("c");
        proposeAndCompact(cluster);
        SnapshotMeta firstSnapshot = cluster.state("a").snapshot().orElseThrow();
        cluster.dropFilter = packet -> packet.message() instanceof SnapshotChunk;
        cluster.run(Duration.ofMillis(500));
        assertThat(cluster.state("a").peers())
                .hasEntrySatisfying(
                        ManualCluster.id("c"), peer -> assertThat(peer.mode()).isEqualTo("snapshot"));

        proposeAndCompact(cluster);
        SnapshotAck installationAck = new SnapshotAck(
                cluster.state("a").term(),
                firstSnapshot.index(),
                0,
                true,
                cluster.state("a").round());
        Output output = cluster.step(
                "a", new Input.Received(ManualCluster.id("c"), ManualCluster.incarnation("c"), installationAck));

        assertThat(output.snapshotTransfersToStart()).containsExactly(ManualCluster.id("c"));
    }

    private static void proposeAndCompact(ManualCluster cluster) {
        for (int i = 0; i < 5; i++) {
            cluster.propose("a", "x" + i);
            cluster.deliverAll();
        }
        cluster.node("a").takeSnapshot();
    }
}
