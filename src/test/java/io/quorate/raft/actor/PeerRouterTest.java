package io.quorate.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.raft.actor.transport.Payload;
import io.quorate.raft.actor.transport.RaftTransport;
import io.quorate.raft.actor.transport.WireMessage;
import io.quorate.raft.core.Input;
import io.quorate.raft.core.RaftCore;
import io.quorate.raft.core.RaftState;
import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.membership.Configuration;
import io.quorate.raft.core.membership.Incarnation;
import io.quorate.raft.core.membership.Member;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.membership.RaftClusterId;
import io.quorate.raft.core.membership.Suffrage;
import io.quorate.raft.core.message.AppendRequest;
import io.quorate.raft.core.message.AppendResponse;
import io.quorate.raft.core.message.VoteRequest;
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
    private static final NodeId BOUND = new NodeId("127.0.0.1:2");
    private static final NodeId UNBOUND = new NodeId("127.0.0.1:3");
    private static final Incarnation INCARNATION = new Incarnation(new UUID(1, 1));
    private static final Incarnation OTHER_INCARNATION = new Incarnation(new UUID(2, 2));
    private static final RaftClusterId OWN_CLUSTER = new RaftClusterId(new UUID(3, 3));
    private static final RaftClusterId OTHER_CLUSTER = new RaftClusterId(new UUID(4, 4));

    private static final Payload HELLO = new Payload.Hello(true, true, List.of(), Map.of());
    private static final Payload ENTRIES = new Payload.Protocol(new AppendRequest(2, 1, 2, List.of(), 1, 1));
    private static final Payload APPEND_RESPONSE = new Payload.Protocol(new AppendResponse(2, true, 1, 0, 1));
    private static final Payload VOTE = new Payload.Protocol(new VoteRequest(2, false, 1, 2, OptionalLong.empty()));

    private final RaftNodeSettings settings =
            RaftNodeSettings.at("127.0.0.1", 1, List.of(SELF.text(), BOUND.text(), UNBOUND.text()));
    private final List<WireMessage> sent = new ArrayList<>();
    private final PeerRouter router = new PeerRouter(settings, INCARNATION, recordingTransport(), 1);
    private long sequence;

    private RaftTransport recordingTransport() {
        return new RaftTransport() {
            @Override
            public void send(String address, WireMessage message) {
                sent.add(message);
            }

            @Override
            public void receive(Consumer<WireMessage> sink) {}
        };
    }

    private static final Configuration MEMBERS = new Configuration(
            OWN_CLUSTER,
            List.of(
                    voter(SELF, Optional.of(INCARNATION)),
                    voter(BOUND, Optional.of(INCARNATION)),
                    voter(UNBOUND, Optional.empty())));

    /** A follower with the bootstrap entry in its log. */
    private RaftState bootstrapped(long commit) {
        return follower(commit, membership(1));
    }

    private RaftState follower(long commit, Entry... entries) {
        RaftCore core = new RaftCore(settings.raft(), SELF, INCARNATION);
        AppendRequest request = new AppendRequest(1, 0, 0, List.of(entries), commit, 1);
        return core.step(core.start(DurableState.EMPTY, 0, 1), 1, new Input.Received(BOUND, INCARNATION, request))
                .state();
    }

    private static Entry membership(long index) {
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
        router.sendTo(BOUND.text(), HELLO, 0);
        return sent.get(sent.size() - 1).header().clusterId();
    }

    @Test
    void membersMayUseAnotherClusterIdUntilTheBootstrapIsCommitted() {
        router.update(bootstrapped(0));
        assertThat(accepts(BOUND, INCARNATION, ENTRIES)).isTrue();
        assertThat(accepts(BOUND, OTHER_INCARNATION, ENTRIES)).isFalse();
        assertThat(accepts(UNBOUND, OTHER_INCARNATION, ENTRIES)).isTrue();
        assertThat(accepts(new NodeId("127.0.0.1:4"), INCARNATION, ENTRIES)).isFalse();
    }

    /** This happens after {@code raft recover}, when members of the old cluster are added again with their old logs. */
    @Test
    void anotherClusterIdIsRejectedOnceTheBootstrapIsCommitted() {
        router.update(bootstrapped(1));
        for (Payload payload : List.of(HELLO, VOTE, ENTRIES, APPEND_RESPONSE)) {
            assertThat(accepts(BOUND, INCARNATION, payload))
                    .as("member: %s", payload)
                    .isFalse();
            assertThat(accepts(UNBOUND, OTHER_INCARNATION, payload))
                    .as("member without a known incarnation: %s", payload)
                    .isFalse();
        }
    }

    /** After {@code raft recover}, the leader's log begins with the old cluster's ID. */
    @Test
    void anEmptyNodeAdoptsItsLeadersClusterIdRegardlessOfTheFirstEntry() {
        assertThat(accepts(BOUND, INCARNATION, ENTRIES)).isTrue();
        router.update(bootstrapped(1));
        assertThat(advertisedClusterId()).contains(OTHER_CLUSTER);
        assertThat(accepts(BOUND, INCARNATION, ENTRIES)).isTrue();
        assertThat(accepts(Optional.of(OWN_CLUSTER), BOUND, INCARNATION, ENTRIES))
                .isFalse();
    }

    /** The cluster that the other nodes bootstrapped replaces the node's uncommitted bootstrap entry. */
    @Test
    void aNodeWithAnUncommittedBootstrapAdoptsItsLeadersClusterId() {
        assertThat(accepts(Optional.of(OWN_CLUSTER), BOUND, INCARNATION, ENTRIES))
                .isTrue();
        router.update(bootstrapped(0));
        assertThat(accepts(UNBOUND, INCARNATION, ENTRIES)).isTrue();
        router.update(bootstrapped(1));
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
            router.update(bootstrapped(1));
            assertThat(accepts(Optional.empty(), UNBOUND, OTHER_INCARNATION, VOTE))
                    .isFalse();
            assertThat(log.list).isEmpty();
            assertThat(accepts(Optional.empty(), new NodeId("127.0.0.1:4"), INCARNATION, VOTE))
                    .isFalse();
            assertThat(log.list).singleElement().asString().contains("127.0.0.1:4");
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void aRestartedNodeInfersACommittedBootstrapFromASecondConfiguration() {
        router.update(follower(0, membership(1), membership(2)));
        assertThat(advertisedClusterId()).contains(OWN_CLUSTER);
        assertThat(accepts(BOUND, INCARNATION, ENTRIES)).isFalse();
    }

    @Test
    void theClusterIdIsAdvertisedOnceTheBootstrapIsCommitted() {
        router.update(bootstrapped(0));
        assertThat(advertisedClusterId()).isEmpty();
        router.update(bootstrapped(1));
        assertThat(advertisedClusterId()).contains(OWN_CLUSTER);
    }

    /**
     * Wiped nodes and nodes isolated during their bootstrap must be able to join, but their own bootstrap attempts are
     * ignored.
     */
    @Test
    void aNodeWithoutAClusterIdMayJoinButOnlyAMemberMayLead() {
        router.update(bootstrapped(1));
        Optional<RaftClusterId> none = Optional.empty();
        assertThat(accepts(none, UNBOUND, OTHER_INCARNATION, HELLO)).isTrue();
        assertThat(accepts(none, UNBOUND, OTHER_INCARNATION, APPEND_RESPONSE)).isTrue();
        assertThat(accepts(none, UNBOUND, OTHER_INCARNATION, VOTE)).isFalse();
        assertThat(accepts(none, UNBOUND, OTHER_INCARNATION, ENTRIES)).isFalse();
        assertThat(accepts(none, BOUND, INCARNATION, ENTRIES)).isTrue();
    }
}
