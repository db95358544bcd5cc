package io.quorate.control.diagnose.supervision.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.diagnose.supervision.peers.FakePeers.FakeNode;
import io.quorate.model.nodes.NodesReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerClocksTest {

    private final FakePeers fakePeers = new FakePeers();
    private final FakeNode firstNode = fakePeers.nodes.get(0);
    private final FakeNode secondNode = fakePeers.nodes.get(1);
    private final FakeNode thirdNode = fakePeers.nodes.get(2);

    private static List<Optional<Long>> skews(FakeNode node) {
        return node.peers.report().nodes().stream()
                .map(entry -> entry.clockSkew().map(Duration::toSeconds))
                .toList();
    }

    @Test
    void reportsTheSkewOfEachNodeThatAnswers() {
        assertThat(skews(secondNode)).containsExactly(Optional.of(-3600L), Optional.of(0L), Optional.of(3600L));
        assertThat(secondNode.peers.report().nodes())
                .map(NodesReport.Entry::isSkewed)
                .containsExactly(true, false, true);

        thirdNode.isUp = false;
        fakePeers.advanceSeconds(2);
        assertThat(skews(secondNode)).containsExactly(Optional.of(-3600L), Optional.of(0L), Optional.empty());
    }

    @Test
    void slowRepliesAreNotMistakenForClockSkew() {
        fakePeers.nodes.forEach(node -> node.clockSkew = Duration.ZERO);
        fakePeers.advanceSeconds(2);
        fakePeers.replyDelay = Duration.ofSeconds(20);
        fakePeers.advanceSeconds(300);

        assertThat(skews(firstNode)).containsOnly(Optional.of(0L));
        assertThat(firstNode.peers.report().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void onlyTheSkewedNodeAdjustsItsClockToMatchTheMajority(int hours) {
        FakePeers raftCluster = new FakePeers();
        raftCluster.nodes.get(2).isUp = false;
        raftCluster.nodes.get(0).clockSkew = Duration.ofHours(hours);
        raftCluster.nodes.get(1).clockSkew = Duration.ZERO;
        raftCluster.nodes.get(2).clockSkew = Duration.ofSeconds(3);
        raftCluster.advanceSeconds(3);
        assertThat(raftCluster.nodes)
                .as("no clock is shifted while only two nodes are up")
                .allMatch(node -> node.clockCorrection.isEmpty());

        raftCluster.nodes.get(2).isUp = true;
        raftCluster.advanceSeconds(3);
        assertThat(raftCluster.nodes)
                .map(node -> node.clockCorrection)
                .containsExactly(Optional.of(Duration.ofHours(-hours)), Optional.empty(), Optional.empty());
    }

    @Test
    void shiftsNoClockIfAllThreeClocksDiffer() {
        assertThat(fakePeers.nodes).allMatch(node -> node.clockCorrection.isEmpty());
        assertThat(firstNode.peers.report().nodes())
                .map(NodesReport.Entry::hasNodeClockMismatch)
                .containsExactly(false, true, true);
    }

    @Test
    void aNodeStatusIsReadableWithOrWithoutClockFields() {
        byte[] reply = firstNode
                .ask("1", NodeStatuses.TOPIC, new byte[0], Duration.ZERO)
                .toCompletableFuture()
                .join();
        byte[] replyWithoutClocks = PeerCodec.encode(PeerCodec.decode(reply, NodeStatuses.Status.class));
        secondNode.registerHandler(
                NodeStatuses.TOPIC, request -> CompletableFuture.completedFuture(replyWithoutClocks));
        fakePeers.advanceSeconds(2);

        NodesReport.Entry olderReleaseEntry = firstNode.peers.report().nodes().get(1);
        assertThat(olderReleaseEntry.canVote()).isTrue();
        assertThat(olderReleaseEntry.clockSkew()).isEmpty();
    }
}
