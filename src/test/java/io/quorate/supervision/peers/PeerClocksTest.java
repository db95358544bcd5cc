package io.quorate.supervision.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.nodes.NodesReport;
import io.quorate.supervision.peers.FakePeers.FakeNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerClocksTest {

    private final FakePeers all = new FakePeers();
    private final FakeNode first = all.nodes.get(0);
    private final FakeNode second = all.nodes.get(1);
    private final FakeNode third = all.nodes.get(2);

    private static List<Optional<Long>> skews(FakeNode node) {
        return node.peers.report().nodes().stream()
                .map(entry -> entry.clockSkew().map(Duration::toSeconds))
                .toList();
    }

    @Test
    void reportsTheSkewOfEachNodeThatAnswers() {
        assertThat(skews(second)).containsExactly(Optional.of(-3600L), Optional.of(0L), Optional.of(3600L));
        assertThat(second.peers.report().nodes())
                .map(NodesReport.Entry::isSkewed)
                .containsExactly(true, false, true);

        third.isUp = false;
        all.pass(2);
        assertThat(skews(second)).containsExactly(Optional.of(-3600L), Optional.of(0L), Optional.empty());
    }

    @Test
    void slowRepliesShowNoSkew() {
        all.nodes.forEach(node -> node.clockAhead = Duration.ZERO);
        all.pass(2);
        all.replyDelay = Duration.ofSeconds(20);
        all.pass(300);

        assertThat(skews(first)).containsOnly(Optional.of(0L));
        assertThat(first.peers.report().warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {-2, 2})
    void onlyTheDeviatingNodeFollowsTheMajority(int hours) {
        FakePeers group = new FakePeers();
        group.nodes.get(2).isUp = false;
        group.nodes.get(0).clockAhead = Duration.ofHours(hours);
        group.nodes.get(1).clockAhead = Duration.ZERO;
        group.nodes.get(2).clockAhead = Duration.ofSeconds(3);
        group.pass(3);
        assertThat(group.nodes).as("no clock is shifted while only two nodes are up").allMatch(node -> node.shift.isEmpty());

        group.nodes.get(2).isUp = true;
        group.pass(3);
        assertThat(group.nodes)
                .map(node -> node.shift)
                .containsExactly(Optional.of(Duration.ofHours(-hours)), Optional.empty(), Optional.empty());
    }

    @Test
    void threeDifferentTimesAreReportedAndMoveNoClock() {
        assertThat(all.nodes).allMatch(node -> node.shift.isEmpty());
        assertThat(first.peers.report().nodes())
                .map(NodesReport.Entry::countsOtherTime)
                .containsExactly(false, true, true);
    }

    @Test
    void statusesWithAndWithoutClocksAreBothReadable() {
        byte[] reply = first.ask("1", NodeStatuses.TOPIC, new byte[0], Duration.ZERO)
                .toCompletableFuture()
                .join();
        byte[] withoutClocks = PeerCodec.encode(PeerCodec.decode(reply, NodeStatuses.Status.class));
        second.serve(NodeStatuses.TOPIC, request -> CompletableFuture.completedFuture(withoutClocks));
        all.pass(2);

        NodesReport.Entry older = first.peers.report().nodes().get(1);
        assertThat(older.canVote()).isTrue();
        assertThat(older.clockSkew()).isEmpty();
    }
}
