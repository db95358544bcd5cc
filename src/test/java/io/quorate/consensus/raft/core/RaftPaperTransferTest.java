package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.Output.TransferAnswer;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.message.TimeoutNow;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests leadership transfer (Raft thesis §3.10), leader priorities, and nodes that abstain from leadership. */
class RaftPaperTransferTest {

    private final ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");

    private void transfer(String from, String to) {
        cluster.step(from, new Input.Transfer(1, Optional.of(id(to))));
    }

    @Test
    void theTargetLeadsWithoutWaitingForAnyTimeout() {
        ManualNode oldLeader = cluster.elect();
        transfer("a", "b");
        cluster.deliverAll();
        assertThat(cluster.state("b").role()).isEqualTo(Role.LEADER);
        assertThat(cluster.state("b").holdsLeaseAt(cluster.now)).isTrue();
        assertThat(oldLeader.collectOutputs(Output::leadershipTransferAnswers))
                .containsExactly(new TransferAnswer.Done(1, id("b")));
    }

    @Test
    void aTransferWaitsForALaggingTargetAndBlocksProposals() {
        cluster.elect();
        cluster.isolate("b");
        cluster.propose("a", "x");
        cluster.deliverAll();
        transfer("a", "b");
        assertThat(cluster.sentTo("b", TimeoutNow.class)).isEmpty();
        Output proposalOutput = cluster.step(
                "a",
                new Input.Propose(
                        java.util.List.of(new Input.Proposal(1, Optional.empty(), ManualCluster.bytes("y"))), 0));
        assertThat(proposalOutput.proposalResults())
                .containsExactly(
                        new Output.ProposalResult.Refused(1, "leadership is being transferred to b", Optional.empty()));
        cluster.heal();
        cluster.run(Duration.ofMillis(500));
        assertThat(cluster.state("b").role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aTransferIsAbortedAfterAnElectionTimeout() {
        ManualNode leader = cluster.elect();
        cluster.isolate("b");
        transfer("a", "b");
        cluster.run(Duration.ofMillis(1100));
        assertThat(leader.collectOutputs(Output::leadershipTransferAnswers))
                .containsExactly(new TransferAnswer.Refused(1, "b did not take over within an election timeout"));
        assertThat(leader.state.role()).isEqualTo(Role.LEADER);
        assertThat(cluster.propose("a", "again")).isPositive();
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
    }

    @Test
    void theLeaseEndsWhenTimeoutNowIsSent() {
        ManualNode leader = cluster.elect();
        transfer("a", "b");
        assertThat(leader.state.role()).isEqualTo(Role.LEADER);
        assertThat(leader.state.leaseUntilNanos()).isEmpty();
    }

    /** The {@code TimeoutNow} arrives after the leader has aborted the transfer and regained its lease. */
    @Test
    void aTimeoutNowFromAnAbortedTransferDoesNotElectTheTarget() {
        ManualNode leader = cluster.elect();
        cluster.dropFilter = packet -> packet.to().equals(id("b"));
        transfer("a", "b");
        TimeoutNow delayedTimeoutNow = cluster.sentTo("b", TimeoutNow.class).get(0);
        cluster.run(Duration.ofMillis(1200));
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
        cluster.heal();
        cluster.packetsInFlight.clear();
        cluster.deliver("b", "a", delayedTimeoutNow);
        cluster.packetsInFlight.removeIf(packet -> !packet.from().equals(id("b")));
        cluster.deliverAll();
        assertThat(cluster.leaseHolders()).hasSizeLessThanOrEqualTo(1).doesNotContain(id("b"));
    }

    /** Later heartbeats from the leader also stop the target from voting for itself. */
    @Test
    void theTargetIgnoresATimeoutNowFromAnAbortedTransfer() {
        cluster.elect();
        cluster.dropFilter = packet -> packet.message() instanceof TimeoutNow;
        transfer("a", "b");
        TimeoutNow delayedTimeoutNow = cluster.sentTo("b", TimeoutNow.class).get(0);
        cluster.run(Duration.ofMillis(1200));
        cluster.deliver("b", "a", delayedTimeoutNow);
        assertThat(cluster.state("b").role()).isEqualTo(Role.FOLLOWER);
        assertThat(cluster.state("b").term()).isEqualTo(1);
    }

    @Test
    void aTransferToANonMemberOrFromAFollowerIsRefused() {
        ManualNode leader = cluster.elect();
        transfer("a", "z");
        transfer("b", "c");
        assertThat(leader.collectOutputs(Output::leadershipTransferAnswers))
                .containsExactly(new TransferAnswer.Refused(1, "z is not a member"));
        assertThat(cluster.node("b").collectOutputs(Output::leadershipTransferAnswers))
                .containsExactly(new TransferAnswer.Failed(1, "this node is not the leader"));
    }

    @Test
    void aTransferToTheCurrentLeaderSucceedsAtOnce() {
        ManualNode leader = cluster.elect();
        transfer("a", "a");
        assertThat(leader.collectOutputs(Output::leadershipTransferAnswers))
                .containsExactly(new TransferAnswer.Done(1, id("a")));
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
    }

    @Test
    void aTransferWithoutATargetPicksTheMostUpToDateVoter() {
        cluster.elect();
        cluster.isolate("b");
        cluster.propose("a", "x");
        cluster.deliverAll();
        cluster.step("a", new Input.Transfer(1, Optional.empty()));
        cluster.deliverAll();
        cluster.heal();
        cluster.run(Duration.ofMillis(300));
        assertThat(cluster.state("c").role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aVoterOfHigherPriorityTakesOverAfterAStablePeriod() {
        ManualNode leader = cluster.elect();
        cluster.step("a", new Input.ChangeMembership(1, new MembershipChange.SetPriority(id("c"), 90)));
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.leader()).contains(leader);
        cluster.run(Duration.ofSeconds(8));
        assertThat(cluster.leader()).contains(cluster.node("c"));
        cluster.run(Duration.ofSeconds(30));
        assertThat(cluster.leader()).contains(cluster.node("c"));
    }

    @Test
    void anAbstainingLeaderTransfersLeadershipAndDoesNotCampaign() {
        cluster.elect();
        cluster.step("a", new Input.Abstain(Duration.ofSeconds(10).toNanos()));
        cluster.deliverAll();
        cluster.run(Duration.ofMillis(100));
        ManualNode newLeader = cluster.leader().orElseThrow();
        assertThat(newLeader.id).isNotEqualTo(id("a"));
        newLeader.crash();
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.leader().orElseThrow().id).isNotIn(id("a"), newLeader.id);
    }

    @Test
    void anAbstainingLeaderStepsDownEvenWithoutASuccessor() {
        cluster.elect();
        cluster.isolate("a");
        cluster.step("a", new Input.Abstain(Duration.ofSeconds(10).toNanos()));
        cluster.run(Duration.ofMillis(1100));
        assertThat(cluster.state("a").role()).isEqualTo(Role.FOLLOWER);
    }
}
