package io.quorate.raft.core;

import io.quorate.raft.core.Output.Outbound;
import io.quorate.raft.core.log.DurableState;
import io.quorate.raft.core.log.Entry;
import io.quorate.raft.core.log.Write;
import io.quorate.raft.core.membership.Incarnation;
import io.quorate.raft.core.membership.NodeId;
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
    final List<Entry> applied = new ArrayList<>();
    private final Deque<UnsyncedBatch> unsyncedBatch = new ArrayDeque<>();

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
        Transition transition = core.step(state, cluster.now, input);
        state = transition.state();
        Output output = transition.output();
        outputs.add(output);
        cluster.send(this, output.sendNow());
        if (!output.writes().isEmpty() || !output.sendAfter().isEmpty()) {
            unsyncedBatch.addLast(new UnsyncedBatch(output.token(), output.writes(), output.sendAfter()));
        }
        output.applyTo().ifPresent(this::apply);
        output.restore().ifPresent(meta -> step(new Input.Applied(meta.index())));
        output.sendSnapshot().forEach(this::sendSnapshot);
        output.chunk().ifPresent(chunk -> step(new Input.SnapshotReceived(chunk.snapshot())));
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
        while (!unsyncedBatch.isEmpty()) {
            UnsyncedBatch batch = unsyncedBatch.removeFirst();
            for (Write write : batch.writes) {
                disk = disk.with(write);
            }
            cluster.send(this, batch.messagesAfterSync);
            step(new Input.Persisted(batch.token));
        }
    }

    /** Takes a snapshot at the applied index. */
    Output snapshot() {
        return step(
                new Input.SnapshotTaken(state.snapshotAt(state.appliedIndex()).orElseThrow()));
    }

    void crash() {
        isUp = false;
        unsyncedBatch.clear();
    }

    void restart() {
        isUp = true;
        state = core.start(disk, cluster.now, outputs.size());
    }

    <T> List<T> collectOutputs(java.util.function.Function<Output, List<T>> kind) {
        return outputs.stream().flatMap(output -> kind.apply(output).stream()).toList();
    }

    private void apply(long to) {
        for (long index = state.appliedIndex() + 1; index <= to; index++) {
            applied.add(state.log().entry(index));
        }
        step(new Input.Applied(to));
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
