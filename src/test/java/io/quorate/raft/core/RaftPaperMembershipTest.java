package io.quorate.raft.core;

import static io.quorate.raft.core.TinyGroup.id;
import static io.quorate.raft.core.TinyGroup.incarnation;
import static io.quorate.raft.core.TinyGroup.learner;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.core.Output.ChangeAnswer;
import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.Member;
import io.quorate.raft.core.membership.MembershipChange;
import io.quorate.raft.core.membership.MembershipChange.AddLearner;
import io.quorate.raft.core.membership.MembershipChange.Bind;
import io.quorate.raft.core.membership.MembershipChange.Promote;
import io.quorate.raft.core.membership.MembershipChange.Remove;
import io.quorate.raft.core.membership.MembershipChange.Replace;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.message.AppendRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests membership changes (Raft thesis §4) and storage identities. */
class RaftPaperMembershipTest {

    private final TinyGroup group = TinyGroup.bootstrapped("a", "b", "c");
    private long number;

    private ChangeAnswer change(MembershipChange change) {
        group.step("a", new Input.ChangeMembership(++number, change));
        group.settle();
        List<ChangeAnswer> answers = group.node("a").answers(Output::changes);
        return answers.get(answers.size() - 1);
    }

    private String refusal(MembershipChange change) {
        return ((ChangeAnswer.Refused) change(change)).reason();
    }

    private List<NodeId> voters(String name) {
        return group.state(name).configuration().orElseThrow().voters().stream()
                .map(Member::id)
                .toList();
    }

    @Test
    void aLearnerReceivesTheLogButDoesNotCountTowardsTheQuorum() {
        group.elect();
        group.start("d");
        assertThat(change(new AddLearner(learner("d")))).isEqualTo(new ChangeAnswer.Done(1));
        group.run(Duration.ofMillis(300));
        assertThat(group.node("d").applied).hasSize(2);
        group.isolate("b", "c");
        long index = group.propose("a", "x");
        group.settle();
        assertThat(group.state("a").commitIndex()).isLessThan(index);
    }

    @Test
    void aLearnerThatHasCaughtUpBecomesAVoter() {
        group.elect();
        change(new AddLearner(learner("d")));
        assertThat(refusal(new Promote(id("d")))).contains("has not responded");
        group.start("d");
        group.run(Duration.ofMillis(300));
        assertThat(change(new Promote(id("d")))).isInstanceOf(ChangeAnswer.Done.class);
        assertThat(voters("d")).hasSize(4);
    }

    @Test
    void aLearnerIsPromotedUnderContinuousWrites() {
        group.elect();
        change(new AddLearner(learner("d")));
        group.start("d");
        for (int i = 0; i < 20; i++) {
            group.propose("a", "busy");
            group.run(TinyGroup.TICK);
        }
        group.dropFilter = packet -> packet.to().equals(id("d"));
        group.propose("a", "not yet at d");
        assertThat(group.peer("a", "d").match())
                .isLessThan(group.state("a").log().lastIndex());
        group.step("a", new Input.ChangeMembership(99, new Promote(id("d"))));
        group.heal();
        group.run(Duration.ofMillis(300));
        assertThat(voters("a")).contains(id("d"));
    }

    /** Ongaro's 2015 correction to single-server membership changes. */
    @Test
    void aLeaderBeginsNoChangeBeforeAnEntryOfItsTermIsCommitted() {
        group.elect();
        group.node("a").crash();
        group.dropFilter = packet -> packet.message() instanceof AppendRequest request
                && !request.entries().isEmpty();
        while (group.leader().isEmpty()) {
            group.run(TinyGroup.TICK);
        }
        TinyNode next = group.leader().get();
        Output output = next.step(new Input.ChangeMembership(1, new Remove(id("a"))));
        assertThat(output.changes())
                .containsExactly(new ChangeAnswer.NotYet(1, "the leader has not committed an entry in its term yet"));
    }

    @Test
    void aSecondChangeWaitsUntilTheFirstIsCommitted() {
        group.elect();
        group.isolate("a");
        group.step("a", new Input.ChangeMembership(99, new AddLearner(learner("d"))));
        assertThat(change(new AddLearner(learner("e"))))
                .isEqualTo(new ChangeAnswer.NotYet(1, "the previous membership change is not committed yet"));
    }

    /**
     * The actor repeats its request until the change starts. A repetition must not get {@code NotYet} while the commit
     * is slow.
     */
    @Test
    void aRepeatedRequestForAPendingChangeGetsOneAnswer() {
        group.elect();
        Input.ChangeMembership asked = new Input.ChangeMembership(1, new AddLearner(learner("d")));
        group.step("a", asked);
        assertThat(group.step("a", asked).changes()).isEmpty();
        group.settle();
        assertThat(group.node("a").answers(Output::changes)).containsExactly(new ChangeAnswer.Done(1));
    }

    @Test
    void aConfigurationTakesEffectOnAppendAndIsRevertedOnTruncation() {
        group.elect();
        group.isolate("a");
        group.step("a", new Input.ChangeMembership(1, new Remove(id("b"))));
        assertThat(voters("a")).containsExactly(id("a"), id("c"));
        group.run(Duration.ofSeconds(4));
        assertThat(group.node("a").answers(Output::changes))
                .containsExactly(
                        new ChangeAnswer.Failed(1, "leadership was lost before the change was committed", true));
        group.heal();
        group.run(Duration.ofSeconds(2));
        assertThat(voters("a")).containsExactly(id("a"), id("b"), id("c"));
        assertThat(group.state("a").configurationIndex()).isEqualTo(1);
    }

    @Test
    void aLeaderThatRemovesItselfTransfersLeadershipAfterTheCommit() {
        TinyNode old = group.elect();
        assertThat(change(new Remove(id("a")))).isInstanceOf(ChangeAnswer.Done.class);
        assertThat(old.state.role()).isEqualTo(Role.FOLLOWER);
        assertThat(group.leader()).as("a new leader exists without waiting for an election timeout").isPresent();
        int sent = group.sent.size();
        group.run(Duration.ofSeconds(5));
        assertThat(group.sent.subList(sent, group.sent.size()))
                .noneMatch(p -> p.from().equals(id("a")));
    }

    @Test
    void aRemovedNodeDoesNotDisruptTheLeader() {
        TinyNode leader = group.elect();
        group.isolate("c");
        change(new Remove(id("c")));
        group.run(Duration.ofSeconds(5));
        group.heal();
        group.run(Duration.ofSeconds(10));
        assertThat(group.state("c").role()).as("c does not know that it was removed").isEqualTo(Role.PRE_CANDIDATE);
        assertThat(group.leader()).contains(leader);
        assertThat(leader.state.term()).isEqualTo(1);
        assertThat(leader.state.leadsAt(group.now)).isTrue();
    }

    @Test
    void aReachableNodeLearnsOfItsRemoval() {
        group.elect();
        change(new Remove(id("c")));
        assertThat(voters("c")).doesNotContain(id("c"));
        group.run(Duration.ofSeconds(5));
        assertThat(group.state("c").role()).isEqualTo(Role.FOLLOWER);
    }

    /** A node whose removal is uncommitted may be the only one that can win an election (thesis §4.2.2). */
    @Test
    void aLeadersUncommittedSelfRemovalCompletesAfterAPartition() {
        TinyGroup two = TinyGroup.bootstrapped("a", "b");
        two.elect();
        two.isolate("a");
        two.step("a", new Input.ChangeMembership(1, new Remove(id("a"))));
        two.run(Duration.ofSeconds(3));
        two.heal();
        two.run(Duration.ofSeconds(6));
        assertThat(two.state("b").role()).isEqualTo(Role.LEADER);
        assertThat(two.state("b").configuration().orElseThrow().voters()).hasSize(1);
    }

    @Test
    void invalidChangesAreRefusedWithTheReason() {
        group.elect();
        assertThat(refusal(new AddLearner(learner("b")))).contains("b is a member already");
        assertThat(refusal(new Remove(id("z")))).isEqualTo("z is not a member");
        assertThat(refusal(new Promote(id("b")))).isEqualTo("b is a voter already");
        assertThat(refusal(new Replace(id("b"), incarnation("b")))).isEqualTo("b already has that storage identity");
        assertThat(refusal(new Bind(id("b"), incarnation("other")))).contains("already has a storage identity");
        assertThat(refusal(new Replace(id("a"), incarnation("other")))).contains("storage identity cannot be replaced");
        TinyGroup one = TinyGroup.bootstrapped("a");
        one.elect();
        assertThat(one.step("a", new Input.ChangeMembership(1, new Remove(id("a"))))
                        .changes()
                        .toString())
                .contains("a is the last voter");
    }

    @Test
    void aNewLeaderDefersAChangeUntilItKnowsWhichVotersAreReachable() {
        group.node("c").crash();
        group.elect();
        assertThat(change(new Remove(id("b"))))
                .isEqualTo(new ChangeAnswer.NotYet(1, "afterwards only [a] of 2 voters would be reachable"));
        group.run(Duration.ofSeconds(2));
        assertThat(refusal(new Remove(id("b")))).contains("only [a] of 2 voters would be reachable");
    }

    @Test
    void refusesAChangeThatWouldLeaveNoReachableMajority() {
        group.elect();
        group.node("c").crash();
        group.run(Duration.ofSeconds(2));
        assertThat(refusal(new Remove(id("b")))).contains("only [a] of 2 voters would be reachable");
        assertThat(change(new Remove(id("c")))).isInstanceOf(ChangeAnswer.Done.class);
    }

    @Test
    void aWipedNodeIsALearnerUntilItIsAdmittedAgain() {
        group.elect();
        group.start("c", incarnation("new disk"));
        group.run(Duration.ofSeconds(1));
        assertThat(group.peer("a", "c").isAdmitted()).isFalse();
        assertThat(change(new Replace(id("c"), incarnation("new disk")))).isInstanceOf(ChangeAnswer.Done.class);
        assertThat(voters("a")).containsExactly(id("a"), id("b"));
        group.run(Duration.ofMillis(500));
        assertThat(change(new Promote(id("c")))).isInstanceOf(ChangeAnswer.Done.class);
        assertThat(voters("a")).contains(id("c"));
    }

    @Test
    void aVoterCountsOnlyOnceItsIncarnationIsBound() {
        TinyGroup cluster = new TinyGroup(TinyGroup.SETTINGS);
        cluster.start("a");
        cluster.start("b");
        cluster.start("c");
        Member unbound =
                new Member(id("c"), Optional.empty(), TinyGroup.voter("c").suffrage(), 50, new java.util.TreeMap<>());
        Configuration named = TinyGroup.configuration("a", "b", "c").with(unbound);
        cluster.step("a", new Input.Bootstrap(named));
        cluster.elect();
        assertThat(cluster.state("a").configuration()).contains(named);
        cluster.node("b").crash();
        cluster.run(Duration.ofSeconds(3));
        assertThat(cluster.leader()).as("c does not count towards the majority before it is bound").isEmpty();
        cluster.node("b").restart();
        TinyNode leader = cluster.elect();
        leader.step(new Input.ChangeMembership(1, new Bind(id("c"), incarnation("c"))));
        cluster.settle();
        assertThat(leader.answers(Output::changes)).containsExactly(new ChangeAnswer.Done(1));
        cluster.nodes.values().stream()
                .filter(n -> !n.equals(leader) && !n.id.equals(id("c")))
                .forEach(TinyNode::crash);
        cluster.run(Duration.ofSeconds(2));
        assertThat(cluster.leader()).as("c counts towards the majority after it is bound").contains(leader);
    }

    @Test
    void anEmptyNodeWithoutABootstrapNeverCampaigns() {
        TinyGroup empty = new TinyGroup(TinyGroup.SETTINGS);
        empty.start("a");
        empty.run(Duration.ofSeconds(10));
        assertThat(empty.sent).isEmpty();
        assertThat(empty.state("a").role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void theFirstEntryIsTheConfiguration() {
        group.elect();
        group.run(Duration.ofMillis(100));
        assertThat(group.node("c").applied)
                .singleElement()
                .extracting(Entry::content)
                .isEqualTo(new Entry.Membership(TinyGroup.configuration("a", "b", "c")));
    }
}
