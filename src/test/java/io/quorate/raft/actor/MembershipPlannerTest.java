package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.actor.transport.Payload;
import io.quorate.raft.actor.transport.WireMessage;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.Incarnation;
import io.quorate.raft.core.membership.Member;
import io.quorate.raft.core.membership.MembershipChange;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.membership.RaftClusterId;
import io.quorate.raft.core.membership.Suffrage;
import io.quorate.raft.core.message.AppendRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MembershipPlannerTest {

    private static final String SELF = "127.0.0.1:1";
    private static final String OTHER = "127.0.0.1:2";
    private static final String LOST = "127.0.0.1:3";
    private static final String NEWCOMER = "127.0.0.1:4";
    private static final List<String> NEW_LIST = List.of(SELF, OTHER, NEWCOMER);
    private static final RaftClusterId CLUSTER_ID = new RaftClusterId(new UUID(9, 9));
    private static final long NOW = 1;

    private final RaftNodeSettings settings = RaftNodeSettings.at("127.0.0.1", 1, NEW_LIST);
    private final MembershipPlanner membershipPlanner = new MembershipPlanner(settings, incarnation(SELF));

    @Test
    void addsTheReplacementOfALostNodeIfNoEarlierListWasRecorded() {
        RaftState bootstrapped = stateWithVoters(SELF, OTHER, LOST);
        receiveHelloFrom(OTHER);
        receiveHelloFrom(NEWCOMER);

        assertThat(membershipPlanner.canRecordList(bootstrapped.configuration().orElseThrow(), Optional.empty(), NOW))
                .isFalse();
        assertThat(membershipPlanner.nextChange(bootstrapped, Optional.empty(), NOW))
                .containsInstanceOf(MembershipChange.AddLearner.class)
                .map(MembershipChange::node)
                .contains(new NodeId(NEWCOMER));
    }

    @Test
    void manualMembershipChangesAreKeptWhileTheNodeListIsUnchanged() {
        RaftState changed = stateWithVoters(SELF, OTHER, LOST);
        receiveHelloFrom(OTHER);
        receiveHelloFrom(NEWCOMER);

        assertThat(membershipPlanner.nextChange(changed, Optional.of(membershipPlanner.listText()), NOW))
                .isEmpty();
    }

    @Test
    void theNodeListCanBeRecordedWhenTheMembersMatchIt() {
        receiveHelloFrom(OTHER);

        assertThat(membershipPlanner.canRecordList(
                        stateWithVoters(SELF, OTHER, NEWCOMER).configuration().orElseThrow(), Optional.empty(), NOW))
                .isTrue();
    }

    /** Otherwise a restarted node could not tell whether its bootstrap entry was ever committed. */
    @Test
    void aCommittedBootstrapIsConfirmedByASecondConfiguration() {
        RaftState bootstrapped = bootstrapped(
                stateWithVoters(SELF, OTHER, NEWCOMER).configuration().orElseThrow());

        assertThat(membershipPlanner.nextChange(bootstrapped, Optional.of(membershipPlanner.listText()), NOW))
                .contains(new MembershipChange.Relabel(settings.node(), settings.labels()));
    }

    /** One of the bootstrapping nodes may have died since, so the majority may depend on the missing node. */
    @Test
    void aNodeMissingAtBootstrapIsBoundBeforeAnyOtherChange() {
        Configuration members = stateWithVoters(SELF, OTHER).configuration().orElseThrow();
        RaftState bootstrapped = bootstrapped(
                members.with(new Member(new NodeId(NEWCOMER), Optional.empty(), Suffrage.VOTER, 0, labels(NEWCOMER))));
        Optional<String> appliedList = Optional.of(membershipPlanner.listText());

        assertThat(membershipPlanner.nextChange(bootstrapped, appliedList, NOW)).isEmpty();
        receiveHelloFrom(NEWCOMER);
        assertThat(membershipPlanner.nextChange(bootstrapped, appliedList, NOW))
                .contains(new MembershipChange.Bind(new NodeId(NEWCOMER), incarnation(NEWCOMER)));
    }

    /**
     * The unreachable member may only be restarting. A new bootstrap would then create a cluster without the existing
     * data.
     */
    @Test
    void aKnownClusterBlocksBootstrapUntilItsMemberReportsAnEmptyLog() {
        long later = NOW + Duration.ofMinutes(5).toNanos();
        receiveHelloFrom(OTHER);
        assertThat(membershipPlanner.bootstrapObstacle(NOW))
                .hasValueSatisfying(
                        why -> assertThat(why).endsWith("already belongs to a Raft cluster, which must add this node"));

        receiveHelloFrom(NEWCOMER, Optional.empty(), false, later);
        assertThat(membershipPlanner.bootstrapObstacle(later))
                .hasValueSatisfying(why -> assertThat(why).contains(OTHER, "is now unreachable", "restart this node"));

        receiveHelloFrom(OTHER, Optional.empty(), false, later);
        assertThat(membershipPlanner.bootstrapObstacle(later)).isEmpty();
    }

    /** Returns the state of a follower whose bootstrap entry is committed. */
    private RaftState bootstrapped(Configuration members) {
        Entry bootstrapEntry = new Entry(1, 1, 0, new Entry.Membership(members));
        AppendRequest request = new AppendRequest(1, 0, 0, List.of(bootstrapEntry), 1, 1);
        return core().step(
                        core().start(DurableState.EMPTY, NOW, 1),
                        NOW,
                        new Input.Received(new NodeId(OTHER), incarnation(OTHER), request))
                .state();
    }

    private void receiveHelloFrom(String node) {
        receiveHelloFrom(node, Optional.of(CLUSTER_ID), true, NOW);
    }

    private void receiveHelloFrom(String node, Optional<RaftClusterId> clusterId, boolean isMember, long now) {
        WireMessage.Header header = new WireMessage.Header(
                clusterId, new NodeId(node), incarnation(node), node, Optional.of(new NodeId(SELF)), 1, 1, now);
        List<String> nodes = NEW_LIST.stream().sorted().toList();
        membershipPlanner.onHello(header, new Payload.Hello(false, isMember, nodes, labels(node)), now);
    }

    private RaftCore core() {
        return new RaftCore(settings.raft(), settings.node(), incarnation(SELF));
    }

    private RaftState stateWithVoters(String... nodes) {
        List<Member> members = List.of(nodes).stream()
                .map(node ->
                        new Member(new NodeId(node), Optional.of(incarnation(node)), Suffrage.VOTER, 0, labels(node)))
                .toList();
        RaftState empty = core().start(DurableState.EMPTY, NOW, 1);
        return core().step(empty, NOW, new Input.Bootstrap(new Configuration(CLUSTER_ID, members)))
                .state();
    }

    private static SortedMap<String, String> labels(String node) {
        return new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, node));
    }

    private static Incarnation incarnation(String node) {
        return new Incarnation(new UUID(0, node.hashCode()));
    }
}
