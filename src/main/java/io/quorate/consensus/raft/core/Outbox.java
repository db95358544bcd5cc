package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.Output.Outbound;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Collects the output of one step. */
final class Outbox {

    final List<Write> writes = new ArrayList<>();
    final List<NodeId> snapshotTransfersToStart = new ArrayList<>();
    final List<NodeId> snapshotTransfersToStop = new ArrayList<>();
    final List<Output.ProposalResult> proposalResults = new ArrayList<>();
    final List<Output.ReadAnswer> readAnswers = new ArrayList<>();
    final List<Output.ChangeAnswer> membershipChangeAnswers = new ArrayList<>();
    final List<Output.TransferAnswer> leadershipTransferAnswers = new ArrayList<>();
    Optional<SnapshotMeta> snapshotToRestore = Optional.empty();
    Optional<SnapshotChunk> chunk = Optional.empty();
    boolean wantsSnapshot;
    /** Why the role or the leader changed. */
    String leadershipChangeReason = "";

    private final List<Outbound> immediateMessages = new ArrayList<>();
    private final List<Outbound> deferredMessages = new ArrayList<>();

    /** Adds a write. A write of the term and vote replaces a directly preceding write of the same kind. */
    void write(Write write) {
        if (write instanceof Write.HardState
                && !writes.isEmpty()
                && writes.get(writes.size() - 1) instanceof Write.HardState) {
            writes.remove(writes.size() - 1);
        }
        writes.add(write);
    }

    void sendNow(NodeId to, Message message) {
        immediateMessages.add(new Outbound(to, message));
    }

    void sendAfterPersist(NodeId to, Message message) {
        deferredMessages.add(new Outbound(to, message));
    }

    /** Whether the step has writes, or messages that wait for writes. */
    boolean needsToken() {
        return !writes.isEmpty() || !deferredMessages.isEmpty();
    }

    /** Sends the deferred messages at once. Call only when no write is pending. */
    void releaseDeferred() {
        immediateMessages.addAll(deferredMessages);
        deferredMessages.clear();
    }

    Output build(long token, Optional<Long> applyUpToIndex, Optional<Output.Leadership> leadership) {
        return new Output(
                token,
                List.copyOf(writes),
                List.copyOf(immediateMessages),
                List.copyOf(deferredMessages),
                applyUpToIndex,
                snapshotToRestore,
                chunk,
                List.copyOf(snapshotTransfersToStart),
                List.copyOf(snapshotTransfersToStop),
                wantsSnapshot,
                leadership,
                List.copyOf(proposalResults),
                List.copyOf(readAnswers),
                List.copyOf(membershipChangeAnswers),
                List.copyOf(leadershipTransferAnswers));
    }
}
