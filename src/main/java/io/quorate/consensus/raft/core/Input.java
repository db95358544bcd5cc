package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.membership.Configuration;
import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.LogReport;
import io.quorate.consensus.raft.core.message.Message;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An event for the Raft core. The monotonic time is passed to {@code step} separately. */
public sealed interface Input {

    /** Time has passed. Send several ticks per heartbeat interval; the core treats a long gap as a process pause. */
    record Tick() implements Input {}

    /** A message arrived from a node of the same Raft cluster. */
    record Received(NodeId from, Incarnation incarnation, Message message) implements Input {}

    /**
     * Commands to append, in this order. Each is answered by one {@link Output.ProposalResult} with the same number.
     *
     * @param nowMillis the wall clock, used to timestamp the entries
     */
    record Propose(List<Proposal> proposals, long nowMillis) implements Input {
        public Propose {
            proposals = List.copyOf(proposals);
        }
    }

    /**
     * One command to append.
     *
     * @param requestNumber the caller's request number, unique on this node
     * @param isForwarded whether another node waits for the result, so that the commit must be announced at once
     *     instead of on the next tick
     */
    record Proposal(long requestNumber, Optional<RequestId> requestId, Bytes data, boolean isForwarded) {

        /** A proposal that originates on this node. */
        public Proposal(long requestNumber, Optional<RequestId> requestId, Bytes data) {
            this(requestNumber, requestId, data, false);
        }
    }

    /** All writes are on disk, up to and including those of the {@link Output} that has this token. */
    record Persisted(long token) implements Input {}

    /** The state machine has applied everything up to this index. */
    record Applied(long index) implements Input {}

    /** This node's own snapshot is durable, so the log before it may be discarded. */
    record SnapshotTaken(SnapshotMeta snapshot) implements Input {}

    /**
     * A leader's snapshot was completely received, verified and stored. The core responds with a
     * {@link io.quorate.consensus.raft.core.log.Write.Install} and {@link Output#snapshotToRestore}, or ignores the
     * snapshot if it is outdated.
     */
    record SnapshotReceived(SnapshotMeta snapshot) implements Input {}

    /** Sending a snapshot to the node failed or was abandoned. */
    record SnapshotSendFailed(NodeId to) implements Input {}

    /**
     * Requests the index at which a read is linearizable; answered by one {@link Output.ReadAnswer}. A follower asks
     * the leader.
     *
     * @param readId the caller's request number, unique on this node
     */
    record ReadIndex(long readId) implements Input {}

    /** Requests a membership change, on the leader only. Answered by one {@link Output.ChangeAnswer}. */
    record ChangeMembership(long requestNumber, MembershipChange change) implements Input {}

    /**
     * Requests a leadership transfer to the given node or, if none is given, to the most up-to-date voter. Answered by
     * one {@link Output.TransferAnswer}.
     */
    record Transfer(long requestNumber, Optional<NodeId> to) implements Input {}

    /** Lets a node with an empty log campaign with this configuration. The elected leader appends it as entry 1. */
    record Bootstrap(Configuration configuration) implements Input {}

    /** A hint from the transport that the node is currently unreachable. */
    record Unreachable(NodeId node) implements Input {}

    /**
     * Makes this node give up leadership and start no election for a while, for example because its backend is failing
     * or an operator asked it to yield.
     */
    record Abstain(long durationNanos) implements Input {}

    /**
     * Names the members that fail their health checks, replacing the previous set. Leadership is transferred to such a
     * member only if a request names that member, or if no other member can take over.
     */
    record AvoidAsTransferTargets(Set<NodeId> nodes) implements Input {
        public AvoidAsTransferTargets {
            nodes = Set.copyOf(nodes);
        }
    }

    /** The node has started, and is asking the other nodes for their {@link LogReport}s. */
    record Rejoining() implements Input {}

    /** Another node's log report has arrived in the transport's {@code Hello} message. */
    record LogReportReceived(NodeId from, LogReport report) implements Input {}

    /**
     * This node has taken a new incarnation (storage identity), because a leader reported that the previous incarnation
     * lost acknowledged entries.
     */
    record IncarnationRenewed() implements Input {}
}
