package io.quorate.consensus.raft.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import io.quorate.consensus.raft.actor.storage.LogWriter;
import io.quorate.consensus.raft.actor.storage.SnapshotWriter;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.actor.transport.RaftTransport;
import io.quorate.consensus.raft.actor.transport.WireMessage;
import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.RaftCore;
import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.Member;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.membership.RaftClusterId;
import io.quorate.consensus.raft.core.membership.Suffrage;
import io.quorate.consensus.raft.core.message.AppendRequest;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import io.quorate.consensus.raft.core.transfer.ChunkSender;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests how a follower with a slow disk stores the snapshots that it takes or receives. The test simulates the disk,
 * the leader and the applier.
 */
class CoreDriverSnapshotTest {

    private static final int MIB = 1024 * 1024;
    private static final NodeId SELF = new NodeId("127.0.0.1:1");
    private static final NodeId LEADER = new NodeId("127.0.0.1:2");
    private static final Incarnation INCARNATION = new Incarnation(new UUID(1, 1));
    private static final Incarnation LEADER_INCARNATION = new Incarnation(new UUID(2, 2));
    private static final Configuration MEMBERS = new Configuration(
            new RaftClusterId(new UUID(3, 3)), List.of(voter(SELF, INCARNATION), voter(LEADER, LEADER_INCARNATION)));

    private final TestInbox<LogWriter.Command> logWriter = TestInbox.create();
    private final TestInbox<SnapshotWriter.Command> snapshotWriter = TestInbox.create();
    private final TestInbox<Applier.Command> applier = TestInbox.create();
    private final CoreDriver coreDriver = coreDriver();

    private static Member voter(NodeId node, Incarnation incarnation) {
        return new Member(node, Optional.of(incarnation), Suffrage.VOTER, 0, new TreeMap<>());
    }

    private CoreDriver coreDriver() {
        RaftNodeSettings settings =
                RaftNodeSettingsFixtures.defaults("127.0.0.1", 1, List.of(SELF.text(), LEADER.text()));
        RaftCore core = new RaftCore(settings.raft(), SELF, INCARNATION);
        return new CoreDriver(
                settings,
                core,
                core.start(DurableState.EMPTY, System.nanoTime(), 1),
                new PublishedState<>(List.of()),
                new CoreDriver.Children(
                        logWriter.getRef(),
                        applier.getRef(),
                        snapshotWriter.getRef(),
                        TestInbox.<SnapshotWriter.Answer>create().getRef(),
                        TestInbox.<Applier.Event>create().getRef(),
                        index -> {}),
                new PeerRouter(settings, INCARNATION, noOpTransport(), 1, _ -> Verdict.allowed()),
                new MembershipPlanner(settings, INCARNATION));
    }

    private static RaftTransport noOpTransport() {
        return new RaftTransport() {
            @Override
            public void send(String address, WireMessage message) {}

            @Override
            public void setReceiver(Consumer<WireMessage> sink) {}
        };
    }

    @Test
    void aSnapshotIsStoredOnlyAfterItsEntriesAreDurable() {
        CompletableFuture<Long> result = new CompletableFuture<>();
        receiveFromLeader(new AppendRequest(
                1,
                0,
                0,
                List.of(
                        new Entry(1, 1, 0, new Entry.Membership(MEMBERS)),
                        new Entry(2, 1, 0, new Entry.Command(Optional.empty(), Bytes.EMPTY))),
                2,
                1));
        coreDriver.takeSnapshot(Optional.of(result));
        SnapshotMeta appliedSnapshot = snapshot(2);
        coreDriver.onSnapshotCaptured(
                new Applier.Captured(Optional.of(appliedSnapshot), () -> new StoredSnapshot(Bytes.EMPTY)));
        assertThat(coreDriver.state().commitIndex()).isEqualTo(2);
        assertThat(snapshotsSentToWriter()).isEmpty();
        completePendingLogWrites();
        assertThat(snapshotsSentToWriter()).containsExactly(appliedSnapshot);
        coreDriver.onSnapshotStored(appliedSnapshot, 1);
        assertThat(coreDriver.state().snapshot()).contains(appliedSnapshot);
        assertThat(result).isCompletedWithValue(2L);
    }

    /** A new leader sends its snapshot while the former leader's snapshot is still being stored. */
    @Test
    void aReceivedSnapshotIsDiscardedWhenANewerSnapshotSupersedesIt() {
        SnapshotMeta first = snapshot(10);
        SnapshotMeta second = snapshot(20);
        receiveFromLeader(singleChunk(first));
        receiveFromLeader(singleChunk(second));
        assertThat(snapshotsSentToWriter()).containsExactly(first, second);
        coreDriver.onSnapshotStored(first, 1);
        assertThat(coreDriver.failure()).isEmpty();
        assertThat(coreDriver.state().snapshot()).isEmpty();
        coreDriver.onSnapshotStored(second, 1);
        assertThat(coreDriver.failure()).isEmpty();
        assertThat(coreDriver.state().snapshot()).contains(second);
    }

    @Test
    void theNextSnapshotOfALargeStateWaitsUntilTheLogReachesAQuarterOfTheStateSize() {
        receiveFromLeader(new AppendRequest(1, 0, 0, List.of(new Entry(1, 1, 0, new Entry.Membership(MEMBERS))), 1, 1));
        completePendingLogWrites();
        coreDriver.takeSnapshot(Optional.empty());
        coreDriver.onSnapshotCaptured(
                new Applier.Captured(Optional.of(snapshot(1)), () -> new StoredSnapshot(Bytes.EMPTY)));
        coreDriver.onSnapshotStored(snapshot(1), 100 * MIB);
        applier.getAllReceived();
        for (int index = 2; index <= 4; index++) {
            assertThat(receivedMessages(applier, Applier.Capture.class)).isEmpty();
            Entry largeEntry =
                    new Entry(index, 1, 0, new Entry.Command(Optional.empty(), Bytes.wrap(new byte[9 * MIB])));
            receiveFromLeader(new AppendRequest(1, index - 1, 1, List.of(largeEntry), index, index));
            completePendingLogWrites();
            coreDriver.step(new Input.Applied(index));
        }
        assertThat(receivedMessages(applier, Applier.Capture.class)).hasSize(1);
    }

    private static SnapshotMeta snapshot(long index) {
        return new SnapshotMeta(index, 1, 0, MEMBERS, 1);
    }

    private static SnapshotChunk singleChunk(SnapshotMeta snapshot) {
        return new ChunkSender(snapshot, WordListStateMachine.bytes("state"), 100, Duration.ofSeconds(1))
                .nextChunks(0, 100, 1, 1)
                .get(0);
    }

    private void receiveFromLeader(Message message) {
        coreDriver.step(new Input.Received(LEADER, LEADER_INCARNATION, message));
    }

    private List<SnapshotMeta> snapshotsSentToWriter() {
        return receivedMessages(snapshotWriter, SnapshotWriter.Save.class)
                .map(SnapshotWriter.Save::meta)
                .toList();
    }

    private void completePendingLogWrites() {
        receivedMessages(logWriter, LogWriter.Append.class).forEach(append -> {
            coreDriver.onWritten(append.token());
            completePendingLogWrites();
        });
    }

    private static <T, M extends T> Stream<M> receivedMessages(TestInbox<T> inbox, Class<M> messageType) {
        return inbox.getAllReceived().stream().filter(messageType::isInstance).map(messageType::cast);
    }
}
