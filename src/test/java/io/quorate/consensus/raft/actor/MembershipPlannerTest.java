package io.quorate.consensus.raft.actor;

import static io.quorate.consensus.raft.actor.transport.PayloadFixtures.hello;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.RaftCore;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import io.quorate.consensus.raft.core.message.AppendRequest;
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
    private static final String LOST_NODE = "127.0.0.1:3";
    private static final String NEW_NODE = "127.0.0.1:4";
    private static final List<String> NEW_NODE_LIST = List.of(SELF, OTHER, NEW_NODE);
    private static final RaftClusterId CLUSTER_ID = new RaftClusterId(new UUID(9, 9));
    private static final long NOW = 1;

    private final RaftNodeSettings settings = RaftNodeSettingsFixtures.defaults("127.0.0.1", 1, NEW_NODE_LIST);
    private final MembershipPlanner membershipPlanner = new MembershipPlanner(settings, incarnation(SELF));

    @Test
    void addsTheReplacementOfALostNodeIfNoNodeListIsRecordedYet() {
        RaftState bootstrappedState = stateWithVoters(SELF, OTHER, LOST_NODE);
        receiveHelloFrom(OTHER);
        receiveHelloFrom(NEW_NODE);

        assertThat(membershipPlanner.canRecordNodeList(
                        bootstrappedState.configuration().orElseThrow(), Optional.empty(), NOW))
                .isFalse();
        assertThat(membershipPlanner.nextChange(bootstrappedState, Optional.empty(), NOW))
                .containsInstanceOf(MembershipChange.AddLearner.class)
                .map(MembershipChange::node)
                .contains(new NodeId(NEW_NODE));
    }

    @Test
    void manualMembershipChangesAreKeptWhileTheNodeListIsUnchanged() {
        RaftState manuallyChangedState = stateWithVoters(SELF, OTHER, LOST_NODE);
        receiveHelloFrom(OTHER);
        receiveHelloFrom(NEW_NODE);

        assertThat(membershipPlanner.nextChange(
                        manuallyChangedState, Optional.of(membershipPlanner.nodeListText()), NOW))
                .isEmpty();
    }

    @Test
    void theNodeListCanBeRecordedWhenTheMembersMatchIt() {
        receiveHelloFrom(OTHER);

        assertThat(membershipPlanner.canRecordNodeList(
                        stateWithVoters(SELF, OTHER, NEW_NODE).configuration().orElseThrow(), Optional.empty(), NOW))
                .isTrue();
    }

    /** Without the second configuration, a restarted node could not tell whether its bootstrap entry was committed. */
    @Test
    void aCommittedBootstrapIsConfirmedByASecondConfiguration() {
        RaftState bootstrappedState = bootstrappedState(
                stateWithVoters(SELF, OTHER, NEW_NODE).configuration().orElseThrow());

        assertThat(membershipPlanner.nextChange(bootstrappedState, Optional.of(membershipPlanner.nodeListText()), NOW))
                .contains(new MembershipChange.Relabel(settings.node(), settings.labels()));
    }

    /**
     * One of the nodes that bootstrapped the cluster may have died. The node that was missing at bootstrap is then
     * needed for a majority.
     */
    @Test
    void theIncarnationOfANodeMissingAtBootstrapIsRecordedBeforeAnyOtherChange() {
        Configuration members = stateWithVoters(SELF, OTHER).configuration().orElseThrow();
        RaftState bootstrappedState = bootstrappedState(
                members.with(new Member(new NodeId(NEW_NODE), Optional.empty(), Suffrage.VOTER, 0, labels(NEW_NODE))));
        Optional<String> recordedNodeList = Optional.of(membershipPlanner.nodeListText());

        assertThat(membershipPlanner.nextChange(bootstrappedState, recordedNodeList, NOW))
                .isEmpty();
        receiveHelloFrom(NEW_NODE);
        assertThat(membershipPlanner.nextChange(bootstrappedState, recordedNodeList, NOW))
                .contains(new MembershipChange.BindIncarnation(new NodeId(NEW_NODE), incarnation(NEW_NODE)));
    }

    /**
     * A peer that has become unreachable may just be restarting. A new bootstrap would then create a cluster without
     * the existing data.
     */
    @Test
    void aPeerInAnExistingClusterBlocksBootstrapUntilItReportsAnEmptyLog() {
        long later = NOW + Duration.ofMinutes(5).toNanos();
        receiveHelloFrom(OTHER);
        assertThat(membershipPlanner.reasonCannotBootstrap(NOW))
                .hasValueSatisfying(reason ->
                        assertThat(reason).endsWith("already belongs to a Raft cluster, which must add this node"));

        receiveHelloFrom(NEW_NODE, Optional.empty(), /* isMember= */ false, later);
        assertThat(membershipPlanner.reasonCannotBootstrap(later))
                .hasValueSatisfying(
                        reason -> assertThat(reason).contains(OTHER, "is now unreachable", "restart this node"));

        receiveHelloFrom(OTHER, Optional.empty(), /* isMember= */ false, later);
        assertThat(membershipPlanner.reasonCannotBootstrap(later)).isEmpty();
    }

    /** Returns the state of a follower whose bootstrap entry is committed. */
    private RaftState bootstrappedState(Configuration members) {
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
        List<String> nodes = NEW_NODE_LIST.stream().sorted().toList();
        membershipPlanner.onHello(header, hello(/* wantsAnswer= */ false, isMember, nodes, labels(node)), now);
    }

    private RaftCore core() {
        return new RaftCore(settings.raft(), settings.node(), incarnation(SELF));
    }

    private RaftState stateWithVoters(String... nodes) {
        List<Member> members = List.of(nodes).stream()
                .map(node ->
                        new Member(new NodeId(node), Optional.of(incarnation(node)), Suffrage.VOTER, 0, labels(node)))
                .toList();
        RaftState emptyState = core().start(DurableState.EMPTY, NOW, 1);
        return core().step(emptyState, NOW, new Input.Bootstrap(new Configuration(CLUSTER_ID, members)))
                .state();
    }

    private static SortedMap<String, String> labels(String node) {
        return new TreeMap<>(Map.of(RaftNodeSettings.ADDRESS, node));
    }

    private static Incarnation incarnation(String node) {
        return new Incarnation(new UUID(0, node.hashCode()));
    }
}
