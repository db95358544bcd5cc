package io.quorate.consensus.raft.sim;

import io.quorate.consensus.raft.core.Input;
import io.quorate.consensus.raft.core.Output;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import io.quorate.consensus.raft.core.transfer.ChunkReceiver;
import io.quorate.consensus.raft.core.transfer.ChunkSender;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Takes, sends and receives the snapshots of one simulated Raft process. */
final class SimulatedSnapshotManager {

    private static final Duration RESEND_INTERVAL = Duration.ofMillis(200);
    private static final long RETRY_DELAY_NANOS = 50 * Schedule.MILLI;
    private static final int MAX_BYTES = 1 << 20;

    private final World world;
    private final SimulatedMachine machine;
    private final RaftProcess raftProcess;
    private final Map<NodeId, ChunkSender> senders = new TreeMap<>();
    private final ChunkReceiver receiver = new ChunkReceiver(MAX_BYTES);
    private boolean isTakingSnapshot;

    SimulatedSnapshotManager(World world, SimulatedMachine machine, RaftProcess raftProcess) {
        this.world = world;
        this.machine = machine;
        this.raftProcess = raftProcess;
    }

    void takeSnapshot() {
        Optional<SnapshotMeta> position = raftProcess.applier().appliedPosition();
        if (isTakingSnapshot || position.isEmpty()) {
            return;
        }
        isTakingSnapshot = true;
        StoredSnapshot snapshot =
                new StoredSnapshot(position.get(), raftProcess.applier().store().snapshot());
        machine.storeSnapshot(snapshot, runningProcess -> {
            isTakingSnapshot = false;
            runningProcess.step(new Input.SnapshotTaken(snapshot.meta()));
        });
    }

    void startTransfers(List<NodeId> receivers) {
        for (NodeId node : receivers) {
            Optional<StoredSnapshot> newestSnapshot =
                    raftProcess.state().snapshot().flatMap(meta -> machine.snapshot(meta.index()));
            if (newestSnapshot.isPresent()) {
                StoredSnapshot snapshot = newestSnapshot.get();
                senders.put(
                        node,
                        new ChunkSender(
                                snapshot.meta(),
                                snapshot.content(),
                                world.plan().chunkBytes(),
                                RESEND_INTERVAL));
                sendDueChunks(node);
            } else {
                machine.deliverLater(
                        RETRY_DELAY_NANOS,
                        "no snapshot",
                        node,
                        runningProcess -> runningProcess.step(new Input.SnapshotSendFailed(node)));
            }
        }
    }

    void stopTransfers(List<NodeId> receivers) {
        receivers.forEach(senders::remove);
    }

    void onAck(NodeId from, SnapshotAck ack) {
        ChunkSender sender = senders.get(from);
        if (sender != null) {
            sender.onAck(ack, machine.clock().nanos());
            sendDueChunks(from);
        }
    }

    /** Sends the chunks that are due to all receivers. */
    void sendAllDueChunks() {
        if (!raftProcess.isLeader()) {
            senders.clear();
        }
        List.copyOf(senders.keySet()).forEach(this::sendDueChunks);
    }

    private void sendDueChunks(NodeId node) {
        ChunkSender sender = senders.get(node);
        if (sender != null && raftProcess.isLeader()) {
            sender.nextChunks(
                            machine.clock().nanos(),
                            MAX_BYTES,
                            raftProcess.state().term(),
                            raftProcess.state().round())
                    .forEach(chunk -> raftProcess.send(new Output.Outbound(node, chunk)));
        }
    }

    void onChunk(SnapshotChunk chunk) {
        receiver.onChunk(chunk).ifPresent(progress -> {
            acknowledge(chunk, progress.nextOffset());
            progress.completedSnapshot().ifPresent(this::store);
        });
    }

    private void store(ChunkReceiver.ReceivedSnapshot received) {
        machine.storeSnapshot(
                new StoredSnapshot(received.snapshot(), received.content()),
                runningProcess -> runningProcess.step(new Input.SnapshotReceived(received.snapshot())));
    }

    private void acknowledge(SnapshotChunk chunk, long nextOffset) {
        raftProcess.state().leader().ifPresent(leader -> {
            SnapshotAck ack = new SnapshotAck(
                    raftProcess.state().term(),
                    chunk.snapshot().index(),
                    nextOffset,
                    /* installed= */ false,
                    chunk.round());
            raftProcess.send(new Output.Outbound(leader, ack));
        });
    }
}
