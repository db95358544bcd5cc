package io.quorate.consensus.raft.core;

import static io.quorate.consensus.raft.core.ManualCluster.id;
import static io.quorate.consensus.raft.core.ManualCluster.incarnation;
import static io.quorate.consensus.raft.core.ManualCluster.learner;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.core.Output.ChangeAnswer;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.MembershipChange.AddLearner;
import io.quorate.consensus.raft.core.membership.MembershipChange.BindIncarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange.Promote;
import io.quorate.consensus.raft.core.membership.MembershipChange.Remove;
import io.quorate.consensus.raft.core.membership.MembershipChange.ReplaceIncarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests membership changes (Raft thesis §4) and incarnations ("storage identities" in error messages). */
class RaftPaperMembershipTest {

    private final ManualCluster cluster = ManualCluster.bootstrapped("a", "b", "c");
    private long lastRequestNumber;

    private ChangeAnswer requestChange(MembershipChange change) {
        cluster.step("a", new Input.ChangeMembership(++lastRequestNumber, change));
        cluster.deliverAll();
        List<ChangeAnswer> answers = cluster.node("a").collectOutputs(Output::membershipChangeAnswers);
        return answers.get(answers.size() - 1);
    }

    private String refusalReason(MembershipChange change) {
        return ((ChangeAnswer.Refused) requestChange(change)).reason();
    }

    private List<NodeId> voters(String name) {
        return cluster.state(name).configuration().orElseThrow().voters().stream()
                .map(Member::id)
                .toList();
    }

    @Test
    void aLearnerReceivesTheLogButDoesNotCountTowardsTheQuorum() {
        cluster.elect();
        cluster.start("d");
        assertThat(requestChange(new AddLearner(learner("d")))).isEqualTo(new ChangeAnswer.Done(1));
        cluster.run(Duration.ofMillis(300));
        assertThat(cluster.node("d").appliedEntries).hasSize(2);
        cluster.isolate("b", "c");
        long index = cluster.propose("a", "x");
        cluster.deliverAll();
        assertThat(cluster.state("a").commitIndex()).isLessThan(index);
    }

    @Test
    void aLearnerThatHasCaughtUpBecomesAVoter() {
        cluster.elect();
        requestChange(new AddLearner(learner("d")));
        assertThat(refusalReason(new Promote(id("d")))).contains("has not responded");
        cluster.start("d");
        cluster.run(Duration.ofMillis(300));
        assertThat(requestChange(new Promote(id("d")))).isInstanceOf(ChangeAnswer.Done.class);
        assertThat(voters("d")).hasSize(4);
    }

    @Test
    void aLearnerIsPromotedUnderContinuousWrites() {
        cluster.elect();
        requestChange(new AddLearner(learner("d")));
        cluster.start("d");
        for (int i = 0; i < 20; i++) {
            cluster.propose("a", "busy");
            cluster.run(ManualCluster.TICK);
        }
        cluster.dropFilter = packet -> packet.to().equals(id("d"));
        cluster.propose("a", "not yet replicated to d");
        assertThat(cluster.peer("a", "d").matchIndex())
                .isLessThan(cluster.state("a").log().lastIndex());
        cluster.step("a", new Input.ChangeMembership(99, new Promote(id("d"))));
        cluster.heal();
        cluster.run(Duration.ofMillis(300));
        assertThat(voters("a")).contains(id("d"));
    }

    /** Ongaro's 2015 correction to single-server membership changes. */
    @Test
    void aLeaderBeginsNoChangeBeforeAnEntryOfItsTermIsCommitted() {
        cluster.elect();
        cluster.node("a").crash();
        cluster.dropFilter = packet -> packet.message() instanceof AppendRequest request
                && !request.entries().isEmpty();
        while (cluster.leader().isEmpty()) {
            cluster.run(ManualCluster.TICK);
        }
        ManualNode newLeader = cluster.leader().get();
        Output output = newLeader.step(new Input.ChangeMembership(1, new Remove(id("a"))));
        assertThat(output.membershipChangeAnswers())
                .containsExactly(new ChangeAnswer.Deferred(1, "the leader has not committed an entry in its term yet"));
    }

    @Test
    void aSecondChangeWaitsUntilTheFirstIsCommitted() {
        cluster.elect();
        cluster.isolate("a");
        cluster.step("a", new Input.ChangeMembership(99, new AddLearner(learner("d"))));
        assertThat(requestChange(new AddLearner(learner("e"))))
                .isEqualTo(new ChangeAnswer.Deferred(1, "the previous membership change is not committed yet"));
    }

    /**
     * The actor repeats its request until the change starts. A repeated request must not be answered with
     * {@code Deferred} just because the change is not committed yet.
     */
    @Test
    void aRepeatedRequestForAPendingChangeGetsOneAnswer() {
        cluster.elect();
        Input.ChangeMembership request = new Input.ChangeMembership(1, new AddLearner(learner("d")));
        cluster.step("a", request);
        assertThat(cluster.step("a", request).membershipChangeAnswers()).isEmpty();
        cluster.deliverAll();
        assertThat(cluster.node("a").collectOutputs(Output::membershipChangeAnswers))
                .containsExactly(new ChangeAnswer.Done(1));
    }

    @Test
    void aConfigurationTakesEffectOnAppendAndIsRevertedOnTruncation() {
        cluster.elect();
        cluster.isolate("a");
        cluster.step("a", new Input.ChangeMembership(1, new Remove(id("b"))));
        assertThat(voters("a")).containsExactly(id("a"), id("c"));
        cluster.run(Duration.ofSeconds(4));
        assertThat(cluster.node("a").collectOutputs(Output::membershipChangeAnswers))
                .containsExactly(
                        new ChangeAnswer.Failed(1, "leadership was lost before the change was committed", true));
        cluster.heal();
        cluster.run(Duration.ofSeconds(2));
        assertThat(voters("a")).containsExactly(id("a"), id("b"), id("c"));
        assertThat(cluster.state("a").configurationIndex()).isEqualTo(1);
    }

    @Test
    void aLeaderThatRemovesItselfTransfersLeadershipAfterTheCommit() {
        ManualNode oldLeader = cluster.elect();
        assertThat(requestChange(new Remove(id("a")))).isInstanceOf(ChangeAnswer.Done.class);
        assertThat(oldLeader.state.role()).isEqualTo(Role.FOLLOWER);
        assertThat(cluster.leader())
                .as("a new leader exists without waiting for an election timeout")
                .isPresent();
        int packetsSentBefore = cluster.sentPackets.size();
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.sentPackets.subList(packetsSentBefore, cluster.sentPackets.size()))
                .noneMatch(p -> p.from().equals(id("a")));
    }

    @Test
    void aRemovedNodeDoesNotDisruptTheLeader() {
        ManualNode leader = cluster.elect();
        cluster.isolate("c");
        requestChange(new Remove(id("c")));
        cluster.run(Duration.ofSeconds(5));
        cluster.heal();
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.state("c").role())
                .as("c does not know that it was removed")
                .isEqualTo(Role.PRE_CANDIDATE);
        assertThat(cluster.leader()).contains(leader);
        assertThat(leader.state.term()).isEqualTo(1);
        assertThat(leader.state.holdsLeaseAt(cluster.now)).isTrue();
    }

    @Test
    void aReachableNodeLearnsOfItsRemoval() {
        cluster.elect();
        requestChange(new Remove(id("c")));
        assertThat(voters("c")).doesNotContain(id("c"));
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.state("c").role()).isEqualTo(Role.FOLLOWER);
    }

    /** A node whose removal is uncommitted may be the only one that can win an election (thesis §4.2.2). */
    @Test
    void aLeadersUncommittedSelfRemovalCompletesAfterAPartition() {
        ManualCluster twoNodeCluster = ManualCluster.bootstrapped("a", "b");
        twoNodeCluster.elect();
        twoNodeCluster.isolate("a");
        twoNodeCluster.step("a", new Input.ChangeMembership(1, new Remove(id("a"))));
        twoNodeCluster.run(Duration.ofSeconds(3));
        twoNodeCluster.heal();
        twoNodeCluster.run(Duration.ofSeconds(6));
        assertThat(twoNodeCluster.state("b").role()).isEqualTo(Role.LEADER);
        assertThat(twoNodeCluster.state("b").configuration().orElseThrow().voters())
                .hasSize(1);
    }

    @Test
    void invalidChangesAreRefusedWithTheReason() {
        cluster.elect();
        assertThat(refusalReason(new AddLearner(learner("b")))).contains("b is a member already");
        assertThat(refusalReason(new Remove(id("z")))).isEqualTo("z is not a member");
        assertThat(refusalReason(new Promote(id("b")))).isEqualTo("b is a voter already");
        assertThat(refusalReason(new ReplaceIncarnation(id("b"), incarnation("b"))))
                .isEqualTo("b already has that storage identity");
        assertThat(refusalReason(new BindIncarnation(id("b"), incarnation("other"))))
                .contains("already has a storage identity");
        assertThat(refusalReason(new ReplaceIncarnation(id("a"), incarnation("other"))))
                .contains("storage identity cannot be replaced");
        ManualCluster singleNodeCluster = ManualCluster.bootstrapped("a");
        singleNodeCluster.elect();
        assertThat(singleNodeCluster
                        .step("a", new Input.ChangeMembership(1, new Remove(id("a"))))
                        .membershipChangeAnswers()
                        .toString())
                .contains("a is the last voter");
    }

    @Test
    void aNewLeaderDefersAChangeUntilItKnowsWhichVotersAreReachable() {
        cluster.node("c").crash();
        cluster.elect();
        assertThat(requestChange(new Remove(id("b"))))
                .isEqualTo(new ChangeAnswer.Deferred(1, "after the change, only [a] of 2 voters would be reachable"));
        cluster.run(Duration.ofSeconds(2));
        assertThat(refusalReason(new Remove(id("b")))).contains("only [a] of 2 voters would be reachable");
    }

    @Test
    void refusesAChangeThatWouldLeaveNoReachableMajority() {
        cluster.elect();
        cluster.node("c").crash();
        cluster.run(Duration.ofSeconds(2));
        assertThat(refusalReason(new Remove(id("b")))).contains("only [a] of 2 voters would be reachable");
        assertThat(requestChange(new Remove(id("c")))).isInstanceOf(ChangeAnswer.Done.class);
    }

    @Test
    void aWipedNodeIsALearnerUntilItIsAdmittedAgain() {
        cluster.elect();
        cluster.start("c", incarnation("new disk"));
        cluster.run(Duration.ofSeconds(1));
        assertThat(cluster.peer("a", "c").isAdmitted()).isFalse();
        assertThat(requestChange(new ReplaceIncarnation(id("c"), incarnation("new disk"))))
                .isInstanceOf(ChangeAnswer.Done.class);
        assertThat(voters("a")).containsExactly(id("a"), id("b"));
        cluster.run(Duration.ofMillis(500));
        assertThat(requestChange(new Promote(id("c")))).isInstanceOf(ChangeAnswer.Done.class);
        assertThat(voters("a")).contains(id("c"));
    }

    @Test
    void aVoterCountsTowardsTheMajorityOnlyOnceItsIncarnationIsRecorded() {
        ManualCluster threeVoterCluster = new ManualCluster(ManualCluster.SETTINGS);
        threeVoterCluster.start("a");
        threeVoterCluster.start("b");
        threeVoterCluster.start("c");
        Member voterWithoutIncarnation = new Member(
                id("c"), Optional.empty(), ManualCluster.voter("c").suffrage(), 50, new java.util.TreeMap<>());
        Configuration configuration = ManualCluster.configuration("a", "b", "c").with(voterWithoutIncarnation);
        threeVoterCluster.step("a", new Input.Bootstrap(configuration));
        threeVoterCluster.elect();
        assertThat(threeVoterCluster.state("a").configuration()).contains(configuration);
        threeVoterCluster.node("b").crash();
        threeVoterCluster.run(Duration.ofSeconds(3));
        assertThat(threeVoterCluster.leader())
                .as("c does not count towards the majority before its incarnation is recorded")
                .isEmpty();
        threeVoterCluster.node("b").restart();
        ManualNode leader = threeVoterCluster.elect();
        leader.step(new Input.ChangeMembership(1, new BindIncarnation(id("c"), incarnation("c"))));
        threeVoterCluster.deliverAll();
        assertThat(leader.collectOutputs(Output::membershipChangeAnswers)).containsExactly(new ChangeAnswer.Done(1));
        threeVoterCluster.nodes.values().stream()
                .filter(n -> !n.equals(leader) && !n.id.equals(id("c")))
                .forEach(ManualNode::crash);
        threeVoterCluster.run(Duration.ofSeconds(2));
        assertThat(threeVoterCluster.leader())
                .as("c counts towards the majority after its incarnation is recorded")
                .contains(leader);
    }

    @Test
    void anEmptyNodeWithoutABootstrapNeverCampaigns() {
        ManualCluster unbootstrappedCluster = new ManualCluster(ManualCluster.SETTINGS);
        unbootstrappedCluster.start("a");
        unbootstrappedCluster.run(Duration.ofSeconds(10));
        assertThat(unbootstrappedCluster.sentPackets).isEmpty();
        assertThat(unbootstrappedCluster.state("a").role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void theFirstEntryIsTheConfiguration() {
        cluster.elect();
        cluster.run(Duration.ofMillis(100));
        assertThat(cluster.node("c").appliedEntries)
                .singleElement()
                .extracting(Entry::content)
                .isEqualTo(new Entry.Membership(ManualCluster.configuration("a", "b", "c")));
    }
}
