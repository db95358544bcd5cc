package io.quorate.raft.sim;

import io.quorate.raft.core.Input;
import io.quorate.raft.core.Output;
import io.quorate.raft.core.log.SnapshotMeta;
import io.quorate.raft.core.membership.NodeId;
import io.quorate.raft.core.message.SnapshotAck;
import io.quorate.raft.core.message.SnapshotChunk;
import io.quorate.raft.core.transfer.ChunkReceiver;
import io.quorate.raft.core.transfer.ChunkSender;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Takes, sends and receives the snapshots of one process. */
final class SnapshotTraffic {

    private static final Duration RESEND = Duration.ofMillis(200);
    private static final long RETRY = 50 * Schedule.MILLI;
    private static final int MAX_BYTES = 1 << 20;

    private final World world;
    private final SimulatedMachine machine;
    private final RaftProcess raftProcess;
    private final Map<NodeId, ChunkSender> senders = new TreeMap<>();
    private final ChunkReceiver receiver = new ChunkReceiver(MAX_BYTES);
    private boolean isTakingSnapshot;

    SnapshotTraffic(World world, SimulatedMachine machine, RaftProcess raftProcess) {
        this.world = world;
        this.machine = machine;
        this.raftProcess = raftProcess;
    }

    void takeSnapshot() {
        Optional<SnapshotMeta> position = raftProcess.application().position();
        if (isTakingSnapshot || position.isEmpty()) {
            return;
        }
        isTakingSnapshot = true;
        StoredSnapshot snapshot = new StoredSnapshot(
                position.get(), raftProcess.application().store().snapshot());
        machine.store(snapshot, running -> {
            isTakingSnapshot = false;
            running.step(new Input.SnapshotTaken(snapshot.meta()));
        });
    }

    void start(List<NodeId> receivers) {
        for (NodeId node : receivers) {
            Optional<StoredSnapshot> newest =
                    raftProcess.state().snapshot().flatMap(meta -> machine.snapshot(meta.index()));
            if (newest.isPresent()) {
                StoredSnapshot snapshot = newest.get();
                senders.put(
                        node,
                        new ChunkSender(
                                snapshot.meta(),
                                snapshot.content(),
                                world.plan().chunkBytes(),
                                RESEND));
                sendDue(node);
            } else {
                machine.deliverLater(
                        RETRY, "no snapshot", node, running -> running.step(new Input.SnapshotSendFailed(node)));
            }
        }
    }

    void stop(List<NodeId> receivers) {
        receivers.forEach(senders::remove);
    }

    void acknowledged(NodeId from, SnapshotAck ack) {
        ChunkSender sender = senders.get(from);
        if (sender != null) {
            sender.onAck(ack, machine.clock().nanos());
            sendDue(from);
        }
    }

    /** Sends the chunks that are due to all receivers. */
    void send() {
        if (!raftProcess.isLeader()) {
            senders.clear();
        }
        List.copyOf(senders.keySet()).forEach(this::sendDue);
    }

    private void sendDue(NodeId node) {
        ChunkSender sender = senders.get(node);
        if (sender != null && raftProcess.isLeader()) {
            sender.next(
                            machine.clock().nanos(),
                            MAX_BYTES,
                            raftProcess.state().term(),
                            raftProcess.state().round())
                    .forEach(chunk -> raftProcess.send(new Output.Outbound(node, chunk)));
        }
    }

    void received(SnapshotChunk chunk) {
        receiver.onChunk(chunk).ifPresent(progress -> {
            acknowledge(chunk, progress.nextOffset());
            progress.complete().ifPresent(this::store);
        });
    }

    private void store(ChunkReceiver.Received received) {
        machine.store(
                new StoredSnapshot(received.snapshot(), received.content()),
                running -> running.step(new Input.SnapshotReceived(received.snapshot())));
    }

    private void acknowledge(SnapshotChunk chunk, long nextOffset) {
        raftProcess.state().leader().ifPresent(leader -> {
            SnapshotAck ack = new SnapshotAck(
                    raftProcess.state().term(), chunk.snapshot().index(), nextOffset, false, chunk.round());
            raftProcess.send(new Output.Outbound(leader, ack));
        });
    }
}
