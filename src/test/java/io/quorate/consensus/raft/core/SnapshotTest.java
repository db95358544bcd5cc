package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.chunk;
import static io.quorate.consensus.raft.core.ManualCluster.configuration;
import static io.quorate.consensus.raft.core.ManualCluster.diskWithLog;
import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests snapshots and log compaction (Raft paper §7; thesis §5). */
class SnapshotTest {

    private static SnapshotMeta snapshotMeta(long index, long term) {
        return new SnapshotMeta(index, term, 0, configuration("a", "b", "c"), 1);
    }

    private final ManualCluster cluster = ManualCluster.bootstrapped(ManualCluster.settings(10, 5), "a", "b", "c");

    private void propose(int commandCount) {
        for (int i = 0; i < commandCount; i++) {
            cluster.propose("a", "x");
            cluster.deliverAll();
        }
    }

    @Test
    void aSnapshotIsRequestedAtTheEntryThresholdAndALogTailIsKept() {
        ManualNode leader = cluster.elect();
        propose(8);
        assertThat(leader.outputs).noneMatch(Output::wantsSnapshot);
        propose(2);
        assertThat(leader.outputs).anyMatch(Output::wantsSnapshot);
        leader.takeSnapshot();
        assertThat(leader.state.snapshot().orElseThrow().index()).isEqualTo(11);
        assertThat(leader.state.log().firstIndex()).isEqualTo(7);
        assertThat(leader.disk.log().firstIndex()).isEqualTo(7);
    }

    @Test
    void aLongerTailIsKeptWhileAFollowerCatchesUp() {
        ManualNode leader = cluster.elect();
        cluster.dropFilter = packet -> packet.message() instanceof AppendRequest request
                && packet.to().equals(id("c"))
                && !request.entries().isEmpty();
        propose(30);
        leader.takeSnapshot();
        assertThat(leader.state.log().firstIndex()).isEqualTo(31 + 1 - 20);
    }

    /** The log tail is kept in memory, so thousands of large entries would exhaust the heap. */
    @Test
    void theRetainedLogTailIsLimitedInBytes() {
        ManualCluster byteLimitedCluster =
                ManualCluster.bootstrapped(settingsWithSnapshotThresholdBytes(10_000), "a", "b", "c");
        ManualNode leader = byteLimitedCluster.elect();
        String command = "x".repeat(1_000);
        for (int i = 0; i < 200; i++) {
            byteLimitedCluster.propose("a", command);
            byteLimitedCluster.deliverAll();
        }
        assertThat(leader.outputs).anyMatch(Output::wantsSnapshot);
        leader.takeSnapshot();
        assertThat(logBytes(leader)).isBetween(38_000L, 40_000L);

        byteLimitedCluster.dropFilter = packet -> packet.message() instanceof AppendRequest request
                && packet.to().equals(id("c"))
                && !request.entries().isEmpty();
        for (int i = 0; i < 200; i++) {
            byteLimitedCluster.propose("a", command);
            byteLimitedCluster.deliverAll();
        }
        leader.takeSnapshot();
        assertThat(logBytes(leader)).as("log size while c catches up").isBetween(158_000L, 160_000L);
    }

    private static long logBytes(ManualNode node) {
        return node.state.log().totalBytes(0, node.state.log().lastIndex());
    }

    private static RaftSettings settingsWithSnapshotThresholdBytes(int bytes) {
        RaftSettings defaults = ManualCluster.SETTINGS;
        return new RaftSettings(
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
                bytes,
                defaults.retainedEntries());
    }

    @Test
    void aFollowerThatNeedsCompactedEntriesGetsTheSnapshot() {
        ManualNode leader = cluster.elect();
        cluster.node("c").crash();
        propose(40);
        leader.takeSnapshot();
        cluster.node("c").restart();
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.node("c").outputs)
                .anyMatch(output -> output.snapshotToRestore().isPresent());
        assertThat(cluster.state("c").commitIndex()).isEqualTo(41);
        propose(1);
        assertThat(cluster.state("c").log().lastIndex()).isEqualTo(42);
        assertThat(cluster.peer("a", "c").mode()).isEqualTo("replicate");
    }

    @Test
    void anOutdatedSnapshotIsIgnoredAndAcknowledged() {
        cluster.elect();
        propose(5);
        Output output = cluster.node("b").step(new Input.SnapshotReceived(snapshotMeta(3, 1)));
        assertThat(output.writes()).isEmpty();
        assertThat(output.snapshotToRestore()).isEmpty();
        assertThat(cluster.sentTo("a", SnapshotAck.class))
                .last()
                .extracting(SnapshotAck::installed)
                .isEqualTo(true);
    }

    @Test
    void aSnapshotIsAcknowledgedOnceItIsDurable() {
        ManualCluster unbootstrappedCluster = new ManualCluster(ManualCluster.SETTINGS);
        unbootstrappedCluster.start("b");
        ManualNode node = unbootstrappedCluster.start("a", diskWithLog(configuration("a", "b", "c"), 1, 1));
        unbootstrappedCluster.deliver("a", "b", new AppendRequest(2, 2, 1, List.of(), 0, 1));
        node.isDiskStalled = true;
        unbootstrappedCluster.deliver("a", "b", chunk(2, snapshotMeta(9, 2), 1));
        assertThat(unbootstrappedCluster.sentTo("b", SnapshotAck.class)).isEmpty();
        assertThat(node.state.log().lastIndex()).isEqualTo(9);
        assertThat(node.state.durableIndex()).isLessThan(9);
        node.sync();
        assertThat(unbootstrappedCluster.sentTo("b", SnapshotAck.class))
                .singleElement()
                .extracting(SnapshotAck::installed)
                .isEqualTo(true);
        assertThat(node.state.durableIndex()).isEqualTo(9);
        assertThat(node.state.appliedIndex()).isEqualTo(9);
    }

    @Test
    void aChunkOfTheCurrentTermCountsAsLeaderContactAndIsPassedToTheActor() {
        ManualCluster unbootstrappedCluster = new ManualCluster(ManualCluster.SETTINGS);
        unbootstrappedCluster.start("b");
        ManualNode node = unbootstrappedCluster.start("a", diskWithLog(configuration("a", "b", "c"), 1, 1));
        SnapshotChunk chunk = chunk(2, snapshotMeta(9, 2), 1);
        RaftTransition currentTermTransition = node.core.step(
                node.state,
                unbootstrappedCluster.now,
                new Input.Received(id("b"), ManualCluster.incarnation("b"), chunk));
        assertThat(currentTermTransition.output().receivedSnapshotChunk()).contains(chunk);
        assertThat(currentTermTransition.state().leader()).contains(id("b"));
        assertThat(currentTermTransition.state().lastLeaderContactAtNanos()).hasValue(unbootstrappedCluster.now);
        RaftTransition staleTermTransition = node.core.step(
                currentTermTransition.state(),
                unbootstrappedCluster.now,
                new Input.Received(id("c"), ManualCluster.incarnation("c"), chunk(1, snapshotMeta(9, 2), 1)));
        assertThat(staleTermTransition.output().receivedSnapshotChunk()).isEmpty();
        assertThat(staleTermTransition.output().sendNow())
                .singleElement()
                .extracting(outbound -> outbound.message().term())
                .isEqualTo(2L);
    }

    /** A snapshot carries its configuration, which applies when the log contains none. */
    @Test
    void theConfigurationInAnInstalledSnapshotTakesEffect() {
        ManualCluster unbootstrappedCluster = new ManualCluster(ManualCluster.SETTINGS);
        unbootstrappedCluster.start("b");
        ManualNode node = unbootstrappedCluster.start("a");
        unbootstrappedCluster.deliver("a", "b", chunk(2, snapshotMeta(9, 2), 1));
        assertThat(node.state.configuration()).contains(configuration("a", "b", "c"));
        assertThat(node.disk
                        .with(new Write.HardState(9, java.util.Optional.empty()))
                        .snapshotIndex())
                .isEqualTo(9);
        node.crash();
        node.restart();
        assertThat(node.state.configuration()).contains(configuration("a", "b", "c"));
        assertThat(node.state.commitIndex()).isEqualTo(9);
    }

    @Test
    void aSecondSnapshotIsSentWhenTheLogWasCompactedPastTheFirst() {
        ManualNode leader = cluster.elect();
        cluster.node("c").crash();
        propose(40);
        leader.takeSnapshot();
        SnapshotMeta firstSnapshot = leader.state.snapshot().orElseThrow();
        cluster.dropFilter = packet -> packet.message() instanceof SnapshotChunk;
        cluster.node("c").restart();
        cluster.run(Duration.ofMillis(300));
        assertThat(cluster.peer("a", "c").mode()).isEqualTo("snapshot");
        propose(60);
        leader.takeSnapshot();
        cluster.heal();
        cluster.deliver("c", "a", chunk(leader.state.term(), firstSnapshot, leader.state.round()));
        cluster.deliverAll();
        cluster.run(Duration.ofMillis(50));
        assertThat(cluster.state("c").commitIndex()).isEqualTo(101);
    }

    @Test
    void aFailedSnapshotTransferIsRetried() {
        ManualNode leader = cluster.elect();
        cluster.node("c").crash();
        propose(40);
        leader.takeSnapshot();
        cluster.dropFilter = packet -> packet.message() instanceof SnapshotChunk;
        cluster.node("c").restart();
        cluster.run(Duration.ofMillis(500));
        int snapshotsSentBefore =
                leader.collectOutputs(Output::snapshotTransfersToStart).size();
        assertThat(snapshotsSentBefore).isPositive();
        leader.step(new Input.SnapshotSendFailed(id("c")));
        cluster.heal();
        cluster.run(Duration.ofMillis(500));
        assertThat(leader.collectOutputs(Output::snapshotTransfersToStart).size())
                .isGreaterThan(snapshotsSentBefore);
        assertThat(cluster.state("c").commitIndex()).isEqualTo(41);
    }
}
