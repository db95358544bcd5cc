package io.quorate.control.diagnose.supervision.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.control.diagnose.supervision.peers.FakePeers.FakeNode;
import io.quorate.control.observe.probing.ProbeSharing;
import io.quorate.model.GtidState;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.nodes.Tally;
import io.quorate.model.nodes.Tally.Verdict;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeersTest {

    private static final InstanceKey DB1 = Topologies.key("db1");

    private final FakePeers fakePeers = new FakePeers();
    private final FakeNode leader = fakePeers.nodes.get(0);
    private final FakeNode secondNode = fakePeers.nodes.get(1);
    private final FakeNode thirdNode = fakePeers.nodes.get(2);
    private final Observation healthyObservation =
            Topologies.parse("db1 primary dc=dc2").member(DB1).orElseThrow().observation();
    private Observation failedObservation = failure(ProbeFailure.Kind.TIMEOUT);

    private Observation failure(ProbeFailure.Kind kind) {
        return healthyObservation.failed(new ProbeFailure(kind, "error", false), leader.time(), leader.time());
    }

    private Tally pollVotes() {
        return leader.peers.agreement().openVote(failedObservation, () -> {}).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "REFUSED, CONFIRMED",
        "TIMEOUT, CONFIRMED",
        "TOO_MANY_CONNECTIONS, REFUTED",
        "ACCESS_DENIED, REFUTED",
        "UNKNOWN_HOST, OPEN"
    })
    void onlyAnUnreachableServerCountsAsFailed(ProbeFailure.Kind kind, Verdict expected) {
        secondNode.probeResult.complete(failure(kind));
        thirdNode.probeResult.complete(healthyObservation);
        assertThat(pollVotes().verdict()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"10, 11", "11, 3"})
    void inALargeOutageOnlyANodeThatHasNotConfirmedIsAskedOften(int failedCount, int requestsAfterConfirming) {
        secondNode.probeResult.complete(failedObservation);
        thirdNode.probeResult.complete(healthyObservation);
        for (int i = 0; i < failedCount; i++) {
            leader.peers.agreement().openVote(failedObservation.withKey(Topologies.key("db" + i)), () -> {});
        }

        fakePeers.advanceSeconds(2);

        assertThat(secondNode.requestedProbeCount).isEqualTo(requestsAfterConfirming * failedCount);
        assertThat(thirdNode.requestedProbeCount).isEqualTo(11 * failedCount);
        assertThat(leader.peers.report().tallies()).allMatch(tally -> tally.verdict() == Verdict.CONFIRMED);
    }

    @Test
    void aVoteExpires() {
        secondNode.probeResult.complete(failedObservation);
        assertThat(pollVotes().verdict()).isEqualTo(Verdict.CONFIRMED);
        secondNode.probeResult = new CompletableFuture<>();
        fakePeers.advanceSeconds(3);
        assertThat(pollVotes().verdict()).isEqualTo(Verdict.OPEN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLateVoteDoesNotCountForAnotherFailureOrEpoch(boolean isNewEpoch) {
        CompletableFuture<Observation> lateVote = secondNode.probeResult;
        pollVotes();
        secondNode.probeResult = new CompletableFuture<>();
        fakePeers.advanceSeconds(1);
        if (isNewEpoch) {
            fakePeers.epoch++;
        } else {
            failedObservation = failure(ProbeFailure.Kind.TIMEOUT);
        }
        pollVotes();
        lateVote.complete(failedObservation);
        assertThat(pollVotes().verdict()).isEqualTo(Verdict.OPEN);
    }

    @Test
    void aTiedVoteIsAuditedOnceAndReportedByFollowers() {
        secondNode.probeResult.complete(healthyObservation);
        thirdNode.isUp = false;
        assertThat(pollVotes().isOverdue()).isFalse();
        for (int i = 0; i < 20; i++) {
            fakePeers.advanceSeconds(1);
            pollVotes();
        }
        assertThat(fakePeers.auditEvents).containsExactly("no-agreement");
        assertThat(secondNode.peers.report().tallies()).containsExactly(pollVotes());
    }

    private void failAllProbes(FakeNode node) {
        node.peers.probeSharing().assignRole(failedObservation, /* isSource= */ true);
        node.peers.probeSharing().onProbed(failedObservation);
        node.probeResult.complete(failedObservation);
    }

    @Test
    void theLeaderLosesItsVoteAndTransfersLeadershipIfItIsTheOnlyNodeThatCannotReachMostServers() {
        failAllProbes(leader);
        secondNode.probeResult.complete(failedObservation);
        fakePeers.advanceSeconds(30);
        assertThat(pollVotes().verdict()).isEqualTo(Verdict.OPEN);
        assertThat(leader.leadershipTransferCount).isEqualTo(1);
    }

    @Test
    void theLeaderKeepsItsVoteAndLeadershipIfAnotherNodeAlsoCannotReachMostServers() {
        failAllProbes(leader);
        failAllProbes(secondNode);
        fakePeers.advanceSeconds(30);
        assertThat(pollVotes().verdict()).isEqualTo(Verdict.CONFIRMED);
        assertThat(leader.leadershipTransferCount).isZero();
    }

    @Test
    void everyNodeReportsTheServersThatTheLeaderCannotReach() {
        leader.peers.probeSharing().onPinged(DB1, false);
        fakePeers.advanceSeconds(2);
        assertThat(fakePeers.nodes)
                .allMatch(node -> node.peers.report().unreachableFromLeader().equals(Set.of(DB1)));

        leader.peers.probeSharing().onPinged(DB1, true);
        secondNode.peers.probeSharing().onPinged(DB1, false);
        fakePeers.advanceSeconds(2);
        assertThat(fakePeers.nodes)
                .allMatch(node -> node.peers.report().unreachableFromLeader().isEmpty());
    }

    private List<FakeNode> probeOwners() {
        return fakePeers.nodes.stream()
                .filter(node -> node.peers.probeSharing().assignRole(healthyObservation, /* isSource= */ false)
                        == ProbeSharing.Role.OWNER)
                .toList();
    }

    @Test
    void aNodeThatWasUnreachableIsAssignedProbesOnlyAfterItHasStayedReachable() {
        assertThat(probeOwners()).containsExactly(thirdNode);
        thirdNode.isReachable = false;
        fakePeers.advanceSeconds(2);
        thirdNode.isReachable = true;
        fakePeers.advanceSeconds(5);
        assertThat(probeOwners()).hasSize(1).doesNotContain(thirdNode);
        fakePeers.advanceSeconds(7);
        assertThat(probeOwners()).containsExactly(thirdNode);
    }

    @Test
    void clockSkewNeverMakesADelayedProbeResultAppearNewer() {
        Instant probeTime = leader.time();
        thirdNode
                .peers
                .probeSharing()
                .onProbed(healthyObservation.succeeded(
                        healthyObservation.instance().orElseThrow(), thirdNode.time(), thirdNode.time()));
        fakePeers.replyDelay = Duration.ofMillis(300);
        fakePeers.advanceSeconds(10);
        assertThat(leader.receivedResults).singleElement().satisfies(result -> {
            assertThat(result.observer()).contains("2");
            assertThat(result.lastSeen()).contains(probeTime);
            assertThat(result.lastChecked()).contains(probeTime.plusMillis(300));
        });
    }

    @Test
    void probeResultsSentInSeveralBatchesArriveUnchangedAndExactlyOnce() {
        Topology topology = Topologies.parse("db0 primary semi-sync-active"
                + IntStream.range(1, 300)
                        .mapToObj(i -> "\n+ db" + i + (i % 2 == 0 ? " io-error" : ""))
                        .collect(Collectors.joining()));
        GtidState mixedFlavorGtids = new GtidState(
                "ON",
                Optional.of(MariaDbGtidSet.parse("0-1-5,0-2-9")),
                Optional.of(MariaDbGtidSet.empty()),
                Optional.of(GtidSet.parse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5:7")));
        List<Instance> sentInstances = topology.members().stream()
                .map(member -> member.instance().orElseThrow().withGtid(mixedFlavorGtids))
                .toList();
        sentInstances.forEach(server -> thirdNode
                .peers
                .probeSharing()
                .onProbed(Observation.unprobed(server.key()).succeeded(server, thirdNode.time(), thirdNode.time())));
        fakePeers.advanceSeconds(1);
        assertThat(leader.receivedResults.stream()
                        .map(result -> result.instance().orElseThrow()))
                .isEqualTo(sentInstances);
    }

    @Test
    void aMessageWithAMissingFieldIsRejected() {
        assertThatThrownBy(() -> PeerCodec.decode(PeerCodec.encode(Map.of("feed", "a")), ResultFeed.Cursor.class))
                .isInstanceOf(UncheckedIOException.class);
    }
}
