package io.quorate.consensus.raft.actor;

import static io.quorate.consensus.raft.actor.transport.PayloadFixtures.hello;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.quorate.consensus.raft.actor.storage.LogWriter;
import io.quorate.consensus.raft.actor.storage.SnapshotLoader;
import io.quorate.consensus.raft.actor.storage.SnapshotWriter;
import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.RaftCore;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.ReadIndexRequest;
import io.quorate.consensus.raft.core.message.ReadIndexResponse;
import io.quorate.consensus.raft.core.message.TimeoutNow;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the actor handles every message type, without threads, disk or network. */
class RaftActorTest {

    private static final String SELF = "127.0.0.1:1";
    private static final String OTHER = "127.0.0.1:2";
    private static final String THIRD = "127.0.0.1:3";
    private static final AtomicLong SEQUENCE = new AtomicLong();
    private static final Incarnation INCARNATION = new Incarnation(new UUID(1, 1));
    private static final Incarnation PEER_INCARNATION = new Incarnation(new UUID(2, 2));
    private static final SnapshotMeta SNAPSHOT =
            new SnapshotMeta(7, 1, 0, new Configuration(new RaftClusterId(new UUID(3, 3)), List.of()), 1);

    private final TestInbox<LogWriter.Command> logWriter = TestInbox.create();

    private final List<WireMessage> sentMessages = new ArrayList<>();
    private final PublishedState<List<String>> publishedState = new PublishedState<>(List.of());
    /** The actor starts with an empty log and has had no contact with its peers. */
    private final BehaviorTestKit<RaftActor.Command> actor = BehaviorTestKit.create(Behaviors.setup(context -> {
        RaftNodeSettings settings = RaftNodeSettingsFixtures.defaults("127.0.0.1", 1, List.of(SELF, OTHER, THIRD))
                .withRaft(InProcessNodes.FAST_SETTINGS);
        RaftCore core = new RaftCore(settings.raft(), settings.node(), INCARNATION);
        CoreDriver.Children children = new CoreDriver.Children(
                logWriter.getRef(),
                TestInbox.<Applier.Command>create().getRef(),
                TestInbox.<SnapshotWriter.Command>create().getRef(),
                TestInbox.<SnapshotWriter.Answer>create().getRef(),
                TestInbox.<Applier.Event>create().getRef(),
                index -> {});
        CoreDriver coreDriver = new CoreDriver(
                settings,
                core,
                core.start(DurableState.EMPTY, System.nanoTime(), 1),
                publishedState,
                children,
                new PeerRouter(settings, INCARNATION, recordingTransport(), 1, _ -> Verdict.allowed()),
                new MembershipPlanner(settings, INCARNATION));
        return RaftActor.create(context, coreDriver, new Deadlines(Duration.ofSeconds(10)), Duration.ofMillis(10));
    }));

    private RaftTransport recordingTransport() {
        return new RaftTransport() {
            @Override
            public void send(String address, WireMessage message) {
                sentMessages.add(message);
            }

            @Override
            public void setReceiver(Consumer<WireMessage> sink) {
                throw new AssertionError("RaftActor must not register a receiver with the transport");
            }
        };
    }

    private static Stream<RaftActor.Command> commands() {
        return Stream.of(
                new RaftActor.Propose(
                        Optional.empty(),
                        new LogCommand.ForStateMachine(WordListStateMachine.bytes("word")).encode(),
                        new CompletableFuture<>()),
                new RaftActor.ProposeInGroup(new RaftActor.Propose(
                        Optional.empty(), WordListStateMachine.bytes("word"), new CompletableFuture<>())),
                new RaftActor.ReadBarrier(new CompletableFuture<>()),
                new RaftActor.RequestMembershipChange(
                        new MembershipChange.Remove(new NodeId(OTHER)), new CompletableFuture<>()),
                new RaftActor.TransferLeadership(Optional.empty(), new CompletableFuture<>()),
                new RaftActor.TakeSnapshot(new CompletableFuture<>()),
                new RaftActor.AvoidAsLeader(Set.of(new NodeId(OTHER))),
                new RaftActor.LeaderPortClosed(new NodeId(OTHER)),
                new RaftActor.Inbound(
                        wireMessage(hello(/* wantsAnswer= */ true, /* isClusterMember= */ false, List.of(), Map.of()))),
                new RaftActor.FromLogWriter(new LogWriter.Written(0)),
                new RaftActor.FromSnapshotWriter(new SnapshotWriter.StoreFailed(SNAPSHOT, "the disk is full")),
                new RaftActor.FromSnapshotLoader(new SnapshotLoader.LoadFailed(7, "the snapshot does not exist")),
                new RaftActor.FromApplier(new Applier.AppliedTo(0)),
                new RaftActor.ChildStopped("applier"),
                RaftActor.Tick.INSTANCE,
                RaftActor.Flush.INSTANCE);
    }

    private static Stream<Payload> payloads() {
        return Stream.of(
                new Payload.Protocol(new TimeoutNow(1, 1)),
                hello(/* wantsAnswer= */ true, /* isClusterMember= */ true, List.of(SELF, OTHER), Map.of()),
                new Payload.ForwardedProposal(new RequestId("request"), WordListStateMachine.bytes("word")),
                new Payload.ProposalRefused("request", "no leader"),
                new Payload.MembershipReport(1, List.of()),
                new Payload.RemovalNotice(1),
                new Payload.ChangeRequest(1, new MembershipChange.Remove(new NodeId(OTHER))),
                new Payload.TransferRequest(1, Optional.empty()),
                Payload.LeaderResponse.done(1, OTHER));
    }

    private static WireMessage wireMessage(Payload payload) {
        return wireMessage(OTHER, payload);
    }

    private static WireMessage wireMessage(String node, Payload payload) {
        return wireMessage(node, Optional.empty(), payload);
    }

    private static WireMessage wireMessage(String node, Optional<RaftClusterId> clusterId, Payload payload) {
        return new WireMessage(
                new WireMessage.Header(
                        clusterId,
                        new NodeId(node),
                        PEER_INCARNATION,
                        node,
                        Optional.of(new NodeId(SELF)),
                        1,
                        SEQUENCE.incrementAndGet(),
                        System.nanoTime()),
                payload);
    }

    @Test
    void theTestDataCoversEveryCommandAndPayloadType() {
        assertThat(commands().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrder(RaftActor.Command.class.getPermittedSubclasses());
        assertThat(payloads().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrder(Payload.class.getPermittedSubclasses());
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandIsHandled(RaftActor.Command command) {
        actor.run(command);
        assertThat(Behavior.isUnhandled(actor.returnedBehavior())).isFalse();
        assertThat(actor.isAlive()).isEqualTo(!(command instanceof RaftActor.ChildStopped));
    }

    @ParameterizedTest
    @MethodSource("payloads")
    void noPeerMessageStopsTheActor(Payload payload) {
        actor.run(new RaftActor.Inbound(wireMessage(payload)));
        if (actor.selfInbox().hasMessages()) {
            actor.runOne();
        }
        assertThat(actor.isAlive()).isTrue();
        assertThat(publishedState.isStopped()).isFalse();
    }

    @Test
    void requestsAreRefusedWithoutALeader() {
        CompletableFuture<Bytes> proposal = new CompletableFuture<>();
        CompletableFuture<Void> barrier = new CompletableFuture<>();
        CompletableFuture<Void> change = new CompletableFuture<>();
        CompletableFuture<NodeId> transfer = new CompletableFuture<>();
        actor.run(new RaftActor.Propose(Optional.empty(), WordListStateMachine.bytes("word"), proposal));
        actor.run(new RaftActor.ReadBarrier(barrier));
        actor.run(new RaftActor.RequestMembershipChange(new MembershipChange.Remove(new NodeId(OTHER)), change));
        actor.run(new RaftActor.TransferLeadership(Optional.empty(), transfer));
        actor.run(RaftActor.Flush.INSTANCE);
        for (CompletableFuture<?> answer : List.of(proposal, barrier, change, transfer)) {
            assertThatThrownBy(answer::join).hasCauseInstanceOf(NotProposed.class);
        }
    }

    private static Stream<RaftActor.Command> fatalEvents() {
        return Stream.of(
                new RaftActor.FromLogWriter(new LogWriter.Failed("the log writer: the disk is full")),
                new RaftActor.FromLogWriter(new LogWriter.Recovered(INCARNATION, DurableState.EMPTY, Optional.empty())),
                new RaftActor.FromApplier(new Applier.Failed("an entry from the log writer cannot be applied")),
                new RaftActor.ChildStopped("log writer"));
    }

    @ParameterizedTest
    @MethodSource("fatalEvents")
    void anUnrecoverableFailureStopsTheNodeWithAReason(RaftActor.Command fatalEvent) {
        CompletableFuture<Long> snapshot = new CompletableFuture<>();
        actor.run(new RaftActor.TakeSnapshot(snapshot));
        actor.run(fatalEvent);
        assertThat(actor.isAlive()).isFalse();
        assertThat(publishedState.isStopped()).isTrue();
        assertThat(publishedState.failureFuture())
                .isCompletedWithValueMatching(reason -> reason.contains("log writer"));
        assertThatThrownBy(snapshot::join).hasCauseInstanceOf(NotProposed.class);
    }

    /** The reply to a hello does not depend on durable state, so it needs no disk write. */
    @Test
    void aHelloIsAnsweredAtOnce() {
        actor.run(new RaftActor.Inbound(
                wireMessage(hello(/* wantsAnswer= */ true, /* isClusterMember= */ false, List.of(), Map.of()))));
        assertThat(sentMessages)
                .singleElement()
                .satisfies(message -> assertThat(message.payload()).isInstanceOf(Payload.Hello.class));
        assertThat(logWriter.hasMessages()).isFalse();
    }

    /** Two wiped nodes are a majority of the node list, but the third node still has the committed entries. */
    @Test
    void anEmptyNodeThatKnowsOfAClusterDoesNotVoteForANewBootstrap() {
        VoteRequest bootstrapVote = new VoteRequest(1, true, 0, 0, OptionalLong.empty());
        deliverFrom(THIRD, bootstrapVote);
        assertThat(sentTo(THIRD, Payload.Protocol.class)).hasSize(1);

        Payload memberHello =
                hello(/* wantsAnswer= */ false, /* isClusterMember= */ true, List.of(SELF, OTHER, THIRD), Map.of());
        actor.run(new RaftActor.Inbound(
                wireMessage(OTHER, Optional.of(SNAPSHOT.configuration().clusterId()), memberHello)));
        deliverFrom(THIRD, bootstrapVote);
        assertThat(sentTo(THIRD, Payload.Protocol.class)).hasSize(1);

        deliverFrom(OTHER, new VoteRequest(8, true, 9, 7, OptionalLong.empty()));
        assertThat(sentTo(OTHER, Payload.Protocol.class)).hasSize(1);
    }

    /** The barrier is needed because the proposal may already be committed, and its request ID already evicted. */
    @Test
    void aForwardedProposalIsResentToTheNewLeaderAfterAReadBarrier() {
        deliverFrom(OTHER, new AppendRequest(1, 0, 0, List.of(), 0, 1));
        actor.run(RaftActor.Tick.INSTANCE);
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        actor.run(new RaftActor.Propose(Optional.empty(), WordListStateMachine.bytes("word"), answer));
        actor.run(RaftActor.Flush.INSTANCE);
        assertThat(sentTo(OTHER, Payload.ForwardedProposal.class)).hasSize(1);

        deliverFrom(THIRD, new AppendRequest(2, 0, 0, List.of(), 0, 1));
        actor.run(RaftActor.Tick.INSTANCE);
        assertThat(sentTo(THIRD, Payload.ForwardedProposal.class)).isEmpty();
        ReadIndexRequest readIndexRequest = sentTo(THIRD, Payload.Protocol.class)
                .map(Payload.Protocol::message)
                .filter(ReadIndexRequest.class::isInstance)
                .map(ReadIndexRequest.class::cast)
                .findFirst()
                .orElseThrow();

        deliverFrom(THIRD, new ReadIndexResponse(2, readIndexRequest.context(), true, 0));
        actor.run(RaftActor.Tick.INSTANCE);
        Payload.ForwardedProposal resentProposal =
                sentTo(THIRD, Payload.ForwardedProposal.class).findFirst().orElseThrow();

        Payload refusal = new Payload.ProposalRefused(resentProposal.request().text(), "this node is not the leader");
        actor.run(new RaftActor.Inbound(wireMessage(OTHER, refusal)));
        assertThat(answer).as("a refusal from the former leader is ignored").isNotDone();
        actor.run(new RaftActor.Inbound(wireMessage(THIRD, refusal)));
        assertThat(answer).isCompletedExceptionally();
    }

    private void deliverFrom(String node, Message message) {
        actor.run(new RaftActor.Inbound(wireMessage(node, new Payload.Protocol(message))));
    }

    private <P extends Payload> Stream<P> sentTo(String node, Class<P> payloadType) {
        return sentMessages.stream()
                .filter(message -> message.header().to().equals(Optional.of(new NodeId(node))))
                .map(WireMessage::payload)
                .filter(payloadType::isInstance)
                .map(payloadType::cast);
    }
}
