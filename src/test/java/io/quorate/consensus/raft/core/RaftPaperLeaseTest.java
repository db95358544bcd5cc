package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.Output.ReadAnswer;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.ReadIndexResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests ReadIndex reads (Raft thesis §6.4), leases (§6.4.1), and leaders that step down without a majority (§6.2). */
class RaftPaperLeaseTest {

    private final ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");

    @Test
    void aReadWaitsForAHeartbeatRoundThatStartsAfterTheRead() {
        ManualNode leader = cluster.elect();
        long index = cluster.propose("a", "x");
        cluster.deliverAll();
        Output output = cluster.step("a", new Input.ReadIndex(7));
        assertThat(output.readAnswers()).isEmpty();
        cluster.deliverAll();
        assertThat(leader.collectOutputs(Output::readAnswers)).containsExactly(new ReadAnswer.Granted(7, index));
    }

    @Test
    void readsThatArriveDuringAHeartbeatRoundShareTheNextRound() {
        ManualNode leader = cluster.elect();
        int requestsSentBefore = cluster.sentTo("b", AppendRequest.class).size();
        for (int i = 0; i < 100; i++) {
            cluster.step("a", new Input.ReadIndex(i));
        }
        cluster.deliverAll();
        assertThat(leader.collectOutputs(Output::readAnswers)).hasSize(100);
        assertThat(cluster.sentTo("b", AppendRequest.class)).hasSizeLessThanOrEqualTo(requestsSentBefore + 2);
    }

    @Test
    void aLeaderThatWasReplacedAnswersNoRead() {
        ManualNode leader = cluster.elect();
        cluster.isolate("a");
        cluster.step("a", new Input.ReadIndex(1));
        cluster.run(Duration.ofSeconds(4));
        assertThat(leader.collectOutputs(Output::readAnswers))
                .containsExactly(new ReadAnswer.Refused(1, "leadership was lost"));
    }

    @Test
    void aNewLeaderServesReadsOnlyAfterCommittingAnEntryOfItsTerm() {
        cluster.elect();
        long index = cluster.propose("a", "only node a knows that this entry is committed");
        cluster.deliverAll();
        cluster.node("a").crash();
        cluster.dropFilter = packet -> packet.message() instanceof AppendRequest request
                && !request.entries().isEmpty();
        while (cluster.leader().isEmpty()) {
            cluster.run(ManualCluster.TICK);
        }
        ManualNode newLeader = cluster.leader().get();
        newLeader.step(new Input.ReadIndex(1));
        cluster.deliverAll();
        assertThat(newLeader.collectOutputs(Output::readAnswers)).isEmpty();
        assertThat(newLeader.state.leaseUntilNanos()).isEmpty();
        cluster.heal();
        cluster.run(Duration.ofMillis(300));
        assertThat(newLeader.collectOutputs(Output::readAnswers)).containsExactly(new ReadAnswer.Granted(1, index + 1));
        assertThat(newLeader.state.holdsLeaseAt(cluster.now)).isTrue();
    }

    @Test
    void aFollowerRetriesAReadIndexRequest() {
        cluster.elect();
        long index = cluster.propose("a", "x");
        cluster.deliverAll();
        cluster.dropFilter = packet -> packet.message() instanceof ReadIndexResponse;
        cluster.step("b", new Input.ReadIndex(3));
        cluster.deliverAll();
        assertThat(cluster.node("b").collectOutputs(Output::readAnswers)).isEmpty();
        cluster.heal();
        cluster.run(Duration.ofMillis(400));
        assertThat(cluster.node("b").collectOutputs(Output::readAnswers))
                .containsExactly(new ReadAnswer.Granted(3, index));
    }

    @Test
    void aFollowersReadIndexRequestExpires() {
        cluster.elect();
        cluster.isolate("b");
        cluster.step("b", new Input.ReadIndex(3));
        cluster.run(Duration.ofMillis(3100));
        assertThat(cluster.node("b").collectOutputs(Output::readAnswers))
                .singleElement()
                .isInstanceOf(ReadAnswer.Refused.class);
        cluster.run(Duration.ofSeconds(2));
        assertThat(cluster.step("b", new Input.ReadIndex(4)).readAnswers())
                .containsExactly(new ReadAnswer.Refused(4, "no leader is known"));
    }

    @Test
    void theLeaseExpiresBeforeAnotherLeaderCanBeElected() {
        ManualNode leader = cluster.elect();
        cluster.run(Duration.ofSeconds(1));
        cluster.isolate("a");
        long isolatedAt = cluster.now;
        while (leader.state.holdsLeaseAt(cluster.now)) {
            cluster.run(ManualCluster.TICK);
        }
        assertThat(Duration.ofNanos(cluster.now - isolatedAt)).isLessThanOrEqualTo(Duration.ofMillis(810));
        assertThat(cluster.leaseHolders()).isEmpty();
        while (cluster.leaseHolders().isEmpty()) {
            cluster.run(ManualCluster.TICK);
        }
        assertThat(Duration.ofNanos(cluster.now - isolatedAt)).isGreaterThan(Duration.ofMillis(900));
    }

    /**
     * Even the only remaining voter must wait after a restart, because the removal of the other voter may not be
     * committed yet.
     */
    @Test
    void theLastVoterDoesNotLeadWhileTheDepartingLeaderHoldsALease() {
        ManualCluster twoNodeCluster = ManualCluster.bootstrapped("a", "b");
        ManualNode leader = twoNodeCluster.elect();
        twoNodeCluster.run(Duration.ofSeconds(1));
        twoNodeCluster.step(
                "a",
                new Input.ChangeMembership(
                        1, new io.quorate.consensus.raft.core.membership.MembershipChange.Remove(id("a"))));
        twoNodeCluster.dropFilter = packet -> packet.to().equals(id("a"));
        twoNodeCluster.deliverAll();
        twoNodeCluster.node("b").crash();
        twoNodeCluster.node("b").restart();
        while (leader.state.holdsLeaseAt(twoNodeCluster.now)) {
            assertThat(twoNodeCluster.state("b").role()).isEqualTo(Role.FOLLOWER);
            twoNodeCluster.run(ManualCluster.TICK);
        }
    }

    @Test
    void aLeaderWithoutAMajorityStepsDown() {
        ManualNode leader = cluster.elect();
        cluster.isolate("a");
        cluster.run(Duration.ofMillis(2100));
        assertThat(leader.state.role()).isNotEqualTo(Role.LEADER);
        assertThat(leader.state.term()).isEqualTo(1);
    }

    /** No other node can be elected meanwhile, because the followers keep receiving heartbeats. */
    @Test
    void aLeaderRegainsItsLeaseWhenFollowersRespondLate() {
        ManualNode leader = cluster.elect();
        cluster.run(Duration.ofSeconds(1));
        cluster.dropFilter = packet -> packet.to().equals(leader.id);
        cluster.run(Duration.ofMillis(1500));
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isFalse();
        cluster.heal();
        cluster.run(Duration.ofMillis(200));
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
        assertThat(leader.state.term()).isEqualTo(1);
    }

    /** The network delayed a request that the leader sent in an earlier term, with a higher heartbeat round number. */
    @Test
    void aResponseToARequestOfAnEarlierTermDoesNotExtendTheLease() {
        ManualNode leader = cluster.elect();
        cluster.deliver("b", "a", new AppendRequest(leader.state.term() - 1, 0, 0, List.of(), 0, 1_000_000));
        cluster.run(Duration.ofMillis(500));
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
        cluster.isolate("a");
        cluster.run(Duration.ofSeconds(1));
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isFalse();
    }

    @Test
    void anIsolatedNodeRejoinsWithoutAnElection() {
        ManualNode leader = cluster.elect();
        cluster.isolate("c");
        cluster.run(Duration.ofMinutes(1));
        cluster.heal();
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.leader()).contains(leader);
        assertThat(leader.state.term()).isEqualTo(1);
        assertThat(cluster.state("c").leader()).contains(id("a"));
    }

    @Test
    void afterAPauseTheLeaseMustBeConfirmedAgain() {
        ManualNode leader = cluster.elect();
        cluster.run(Duration.ofSeconds(1));
        leader.step(new Input.Tick());
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
        cluster.now += Duration.ofMillis(550).toNanos();
        leader.step(new Input.Tick());
        assertThat(leader.state.leaseUntilNanos()).isEmpty();
        assertThat(leader.state.role()).isEqualTo(Role.LEADER);
        cluster.deliverAll();
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
    }

    @Test
    void aLeaseReadNeedsNoHeartbeatRound() {
        RaftSettings defaults = ManualCluster.SETTINGS;
        RaftSettings leaseReadSettings = new RaftSettings(
                defaults.electionTimeout(),
                defaults.heartbeat(),
                defaults.lease(),
                /* leaseReads= */ true,
                1000,
                10,
                10,
                1000,
                10,
                1000,
                10,
                1000,
                10);
        ManualCluster leaseReadCluster = ManualCluster.bootstrapped(leaseReadSettings, "a", "b", "c");
        leaseReadCluster.elect();
        assertThat(leaseReadCluster.step("a", new Input.ReadIndex(1)).readAnswers())
                .containsExactly(new ReadAnswer.Granted(1, 1));
    }

    /** A response to a request from before the restart must not match a new request. */
    @Test
    void readIndexContextsDifferAcrossRestarts() {
        cluster.elect();
        cluster.isolate("b");
        cluster.step("b", new Input.ReadIndex(1));
        cluster.node("b").crash();
        cluster.node("b").restart();
        cluster.heal();
        cluster.run(Duration.ofMillis(300));
        cluster.step("b", new Input.ReadIndex(1));
        assertThat(cluster.sentPackets.stream()
                        .filter(p -> p.message() instanceof io.quorate.consensus.raft.core.message.ReadIndexRequest)
                        .map(p -> ((io.quorate.consensus.raft.core.message.ReadIndexRequest) p.message()).context())
                        .distinct())
                .hasSize(2);
        assertThat(cluster.state("b").leader()).contains(id("a"));
    }
}
