package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.Output.Outbound;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** One Raft core with its disk. */
final class ManualNode {

    private record UnsyncedBatch(long token, List<Write> writes, List<Outbound> messagesAfterSync) {}

    final ManualCluster cluster;
    final NodeId id;
    final Incarnation incarnation;
    final RaftCore core;
    final List<Output> outputs = new ArrayList<>();
    final List<Entry> appliedEntries = new ArrayList<>();
    private final Deque<UnsyncedBatch> unsyncedBatches = new ArrayDeque<>();

    DurableState disk = DurableState.EMPTY;
    RaftState state;
    boolean isUp = true;
    boolean isDiskStalled;

    ManualNode(ManualCluster cluster, NodeId id, Incarnation incarnation) {
        this.cluster = cluster;
        this.id = id;
        this.incarnation = incarnation;
        this.core = new RaftCore(cluster.settings, id, incarnation);
        this.state = core.start(disk, cluster.now, 42);
    }

    Output step(Input input) {
        RaftTransition transition = core.step(state, cluster.now, input);
        state = transition.state();
        Output output = transition.output();
        outputs.add(output);
        cluster.send(this, output.sendNow());
        if (!output.writes().isEmpty() || !output.sendAfterPersist().isEmpty()) {
            unsyncedBatches.addLast(new UnsyncedBatch(output.token(), output.writes(), output.sendAfterPersist()));
        }
        output.applyUpToIndex().ifPresent(this::apply);
        output.snapshotToRestore().ifPresent(meta -> step(new Input.Applied(meta.index())));
        output.snapshotTransfersToStart().forEach(this::sendSnapshot);
        output.receivedSnapshotChunk().ifPresent(chunk -> step(new Input.SnapshotReceived(chunk.snapshot())));
        if (input instanceof Input.Tick && cluster.now / ManualCluster.TICK.toNanos() % 20 == 0) {
            resendSnapshots();
        }
        if (!isDiskStalled) {
            sync();
        }
        return output;
    }

    /** Makes all pending writes durable. */
    void sync() {
        while (!unsyncedBatches.isEmpty()) {
            UnsyncedBatch batch = unsyncedBatches.removeFirst();
            for (Write write : batch.writes) {
                disk = disk.with(write);
            }
            cluster.send(this, batch.messagesAfterSync);
            step(new Input.Persisted(batch.token));
        }
    }

    /** Takes a snapshot at the applied index. */
    Output takeSnapshot() {
        return step(
                new Input.SnapshotTaken(state.snapshotAt(state.appliedIndex()).orElseThrow()));
    }

    void crash() {
        isUp = false;
        unsyncedBatches.clear();
    }

    void restart() {
        isUp = true;
        state = core.start(disk, cluster.now, outputs.size());
    }

    <T> List<T> collectOutputs(java.util.function.Function<Output, List<T>> extractor) {
        return outputs.stream()
                .flatMap(output -> extractor.apply(output).stream())
                .toList();
    }

    private void apply(long lastIndex) {
        for (long index = state.appliedIndex() + 1; index <= lastIndex; index++) {
            appliedEntries.add(state.log().entry(index));
        }
        step(new Input.Applied(lastIndex));
    }

    /** Resends unacknowledged snapshots, as the real actor does. */
    private void resendSnapshots() {
        state.peers().forEach((peer, status) -> {
            if (status.mode().equals("snapshot")) {
                sendSnapshot(peer);
            }
        });
    }

    private void sendSnapshot(NodeId to) {
        state.snapshot()
                .ifPresent(meta -> cluster.send(
                        this, List.of(new Outbound(to, ManualCluster.chunk(state.term(), meta, state.round())))));
    }

    Optional<Write> lastWrite() {
        return outputs.stream().flatMap(o -> o.writes().stream()).reduce((a, b) -> b);
    }
}
