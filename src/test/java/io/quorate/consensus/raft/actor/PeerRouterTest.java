package io.quorate.consensus.raft.actor;

import static io.quorate.consensus.raft.actor.transport.PayloadFixtures.hello;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.consensus.log.ReplicatedStateMachine;
import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.RaftCore;
import io.quorate.consensus.raft.core.RaftState;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.AppendResponse;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.model.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Tests which messages a member accepts when they carry another cluster ID or none. The member's own bootstrap entry
 * may never have been committed. A voter is "bound" if the configuration records its incarnation.
 */
class PeerRouterTest {

    private static final NodeId SELF = new NodeId("127.0.0.1:1");
    private static final NodeId BOUND_VOTER = new NodeId("127.0.0.1:2");
    private static final NodeId UNBOUND_VOTER = new NodeId("127.0.0.1:3");
    private static final Incarnation INCARNATION = new Incarnation(new UUID(1, 1));
    private static final Incarnation OTHER_INCARNATION = new Incarnation(new UUID(2, 2));
    private static final RaftClusterId OWN_CLUSTER = new RaftClusterId(new UUID(3, 3));
    private static final RaftClusterId OTHER_CLUSTER = new RaftClusterId(new UUID(4, 4));

    private static final Payload HELLO = hello(true, true, List.of(), Map.of());
    private static final Payload APPEND_REQUEST = new Payload.Protocol(new AppendRequest(2, 1, 2, List.of(), 1, 1));
    private static final Payload APPEND_RESPONSE = new Payload.Protocol(new AppendResponse(2, true, 1, 0, 1));
    private static final Payload VOTE_REQUEST =
            new Payload.Protocol(new VoteRequest(2, false, 1, 2, OptionalLong.empty()));

    private final RaftNodeSettings settings = RaftNodeSettingsFixtures.defaults(
            "127.0.0.1", 1, List.of(SELF.text(), BOUND_VOTER.text(), UNBOUND_VOTER.text()));
    private final List<WireMessage> sentMessages = new ArrayList<>();
    private PeerRouter router = new PeerRouter(settings, INCARNATION, recordingTransport(), 1, _ -> Verdict.allowed());
    private long sequence;

    private RaftTransport recordingTransport() {
        return new RaftTransport() {
            @Override
            public void send(String address, WireMessage message) {
                sentMessages.add(message);
            }

            @Override
            public void setReceiver(Consumer<WireMessage> sink) {}
        };
    }

    private static final Configuration MEMBERS = new Configuration(
            OWN_CLUSTER,
            List.of(
                    voter(SELF, Optional.of(INCARNATION)),
                    voter(BOUND_VOTER, Optional.of(INCARNATION)),
                    voter(UNBOUND_VOTER, Optional.empty())));

    /** A follower with the bootstrap entry in its log. */
    private RaftState bootstrappedState(long commitIndex) {
        return followerState(commitIndex, membershipEntry(1));
    }

    private RaftState followerState(long commitIndex, Entry... entries) {
        RaftCore core = new RaftCore(settings.raft(), SELF, INCARNATION);
        AppendRequest request = new AppendRequest(1, 0, 0, List.of(entries), commitIndex, 1);
        return core.step(core.start(DurableState.EMPTY, 0, 1), 1, new Input.Received(BOUND_VOTER, INCARNATION, request))
                .state();
    }

    private static Entry membershipEntry(long index) {
        return new Entry(index, 1, 0, new Entry.Membership(MEMBERS));
    }

    private static Member voter(NodeId node, Optional<Incarnation> incarnation) {
        return new Member(node, incarnation, Suffrage.VOTER, 0, new TreeMap<>());
    }

    private boolean accepts(NodeId from, Incarnation incarnation, Payload payload) {
        return accepts(Optional.of(OTHER_CLUSTER), from, incarnation, payload);
    }

    private boolean accepts(Optional<RaftClusterId> clusterId, NodeId from, Incarnation incarnation, Payload payload) {
        WireMessage.Header header = new WireMessage.Header(
                clusterId,
                from,
                incarnation,
                from.text(),
                Optional.of(SELF),
                incarnation.id().getLeastSignificantBits(),
                ++sequence,
                0);
        return router.accepts(new WireMessage(header, payload), 0);
    }

    private Optional<RaftClusterId> advertisedClusterId() {
        router.sendToAddress(BOUND_VOTER.text(), HELLO, 0);
        return sentMessages.get(sentMessages.size() - 1).header().clusterId();
    }

    @Test
    void membersMayUseAnotherClusterIdUntilTheBootstrapIsCommitted() {
        router.update(bootstrappedState(0));
        assertThat(accepts(BOUND_VOTER, INCARNATION, APPEND_REQUEST)).isTrue();
        assertThat(accepts(BOUND_VOTER, OTHER_INCARNATION, APPEND_REQUEST)).isFalse();
        assertThat(accepts(UNBOUND_VOTER, OTHER_INCARNATION, APPEND_REQUEST)).isTrue();
        assertThat(accepts(new NodeId("127.0.0.1:4"), INCARNATION, APPEND_REQUEST))
                .isFalse();
    }

    @Test
    void anIncompatibleMemberExchangesOnlyHellosUntilItIsUpgraded() {
        router =
                new PeerRouter(settings, INCARNATION, recordingTransport(), 1, new ReplicatedStateMachine()::checkPeer);
        router.update(bootstrappedState(1));
        Optional<RaftClusterId> cluster = Optional.of(OWN_CLUSTER);
        assertThat(router.send(BOUND_VOTER, APPEND_REQUEST, 0))
                .as("by its recorded labels")
                .isFalse();
        assertThat(router.refusedPeers(0)).isEmpty();

        assertThat(accepts(cluster, BOUND_VOTER, INCARNATION, hello(true, true, List.of(), Map.of("format", "6"))))
                .isTrue();
        assertThat(router.send(BOUND_VOTER, APPEND_REQUEST, 0)).isFalse();
        assertThat(accepts(cluster, BOUND_VOTER, INCARNATION, VOTE_REQUEST)).isFalse();
        assertThat(router.refusedPeers(0)).containsExactly(BOUND_VOTER);
        assertThat(router.refusedPeers(MembershipPlanner.HELLO_TTL_NANOS))
                .as("it has been stopped")
                .isEmpty();
        assertThat(sentMessages).isEmpty();

        assertThat(accepts(cluster, BOUND_VOTER, INCARNATION, hello(true, true, List.of(), Map.of("format", "7"))))
                .isTrue();
        assertThat(router.send(BOUND_VOTER, APPEND_REQUEST, 0)).isTrue();
        assertThat(accepts(cluster, BOUND_VOTER, INCARNATION, VOTE_REQUEST)).isTrue();
        assertThat(router.refusedPeers(0)).isEmpty();
    }

    /** This happens after {@code raft recover}, when members of the old cluster are added again with their old logs. */
    @Test
    void anotherClusterIdIsRejectedOnceTheBootstrapIsCommitted() {
        router.update(bootstrappedState(1));
        for (Payload payload : List.of(HELLO, VOTE_REQUEST, APPEND_REQUEST, APPEND_RESPONSE)) {
            assertThat(accepts(BOUND_VOTER, INCARNATION, payload))
                    .as("member: %s", payload)
                    .isFalse();
            assertThat(accepts(UNBOUND_VOTER, OTHER_INCARNATION, payload))
                    .as("member without a known incarnation: %s", payload)
                    .isFalse();
        }
    }

    /** After {@code raft recover}, the leader's log begins with the old cluster's ID. */
    @Test
    void anEmptyNodeAdoptsItsLeadersClusterIdRegardlessOfTheFirstEntry() {
        assertThat(accepts(BOUND_VOTER, INCARNATION, APPEND_REQUEST)).isTrue();
        router.update(bootstrappedState(1));
        assertThat(advertisedClusterId()).contains(OTHER_CLUSTER);
        assertThat(accepts(BOUND_VOTER, INCARNATION, APPEND_REQUEST)).isTrue();
        assertThat(accepts(Optional.of(OWN_CLUSTER), BOUND_VOTER, INCARNATION, APPEND_REQUEST))
                .isFalse();
    }

    /** The other nodes have bootstrapped a cluster, and their bootstrap entry replaces this node's entry. */
    @Test
    void aNodeWithAnUncommittedBootstrapAdoptsItsLeadersClusterId() {
        assertThat(accepts(Optional.of(OWN_CLUSTER), BOUND_VOTER, INCARNATION, APPEND_REQUEST))
                .isTrue();
        router.update(bootstrappedState(0));
        assertThat(accepts(UNBOUND_VOTER, INCARNATION, APPEND_REQUEST)).isTrue();
        router.update(bootstrappedState(1));
        assertThat(advertisedClusterId()).contains(OTHER_CLUSTER);
    }

    /** A node in the node list is about to be admitted, so its unknown incarnation is not logged. */
    @Test
    void onlyAnUnlistedNodeIsLoggedAsUnknown() {
        Logger logger = (Logger) LoggerFactory.getLogger(PeerRouter.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            router.update(bootstrappedState(1));
            assertThat(accepts(Optional.empty(), UNBOUND_VOTER, OTHER_INCARNATION, VOTE_REQUEST))
                    .isFalse();
            assertThat(log.list).isEmpty();
            assertThat(accepts(Optional.empty(), new NodeId("127.0.0.1:4"), INCARNATION, VOTE_REQUEST))
                    .isFalse();
            assertThat(log.list).singleElement().asString().contains("127.0.0.1:4");
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void aRestartedNodeTreatsTheBootstrapAsCommittedIfItsLogHasASecondConfiguration() {
        router.update(followerState(0, membershipEntry(1), membershipEntry(2)));
        assertThat(advertisedClusterId()).contains(OWN_CLUSTER);
        assertThat(accepts(BOUND_VOTER, INCARNATION, APPEND_REQUEST)).isFalse();
    }

    @Test
    void theClusterIdIsAdvertisedOnceTheBootstrapIsCommitted() {
        router.update(bootstrappedState(0));
        assertThat(advertisedClusterId()).isEmpty();
        router.update(bootstrappedState(1));
        assertThat(advertisedClusterId()).contains(OWN_CLUSTER);
    }

    /**
     * Wiped nodes and nodes isolated during their bootstrap must be able to join, but their own bootstrap attempts are
     * ignored.
     */
    @Test
    void aNodeWithoutAClusterIdMayJoinButOnlyAMemberMayLead() {
        router.update(bootstrappedState(1));
        Optional<RaftClusterId> noClusterId = Optional.empty();
        assertThat(accepts(noClusterId, UNBOUND_VOTER, OTHER_INCARNATION, HELLO))
                .isTrue();
        assertThat(accepts(noClusterId, UNBOUND_VOTER, OTHER_INCARNATION, APPEND_RESPONSE))
                .isTrue();
        assertThat(accepts(noClusterId, UNBOUND_VOTER, OTHER_INCARNATION, VOTE_REQUEST))
                .isFalse();
        assertThat(accepts(noClusterId, UNBOUND_VOTER, OTHER_INCARNATION, APPEND_REQUEST))
                .isFalse();
        assertThat(accepts(noClusterId, BOUND_VOTER, INCARNATION, APPEND_REQUEST))
                .isTrue();
    }
}
