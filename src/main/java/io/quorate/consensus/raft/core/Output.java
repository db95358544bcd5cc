package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.log.SnapshotMeta;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.SnapshotChunk;
import java.util.List;
import java.util.Optional;

/**
 * The actions that the caller must carry out after one step. The order is fixed: pass {@link #writes} to the disk, send
 * {@link #sendNow} at once, and send {@link #sendAfterPersist} when the writes of this step and all earlier steps are
 * durable. Everything else depends only on durable state and may be done at once.
 *
 * @param token the sequence number of this step's writes. It increases by one if the step has {@code writes} or
 *     {@code sendAfterPersist} messages, and otherwise equals the previous step's token
 * @param writes to be made durable in this order, after those of all earlier steps
 * @param sendNow messages that need not wait for the disk
 * @param sendAfterPersist messages that report a vote, a term or stored entries, and must wait for the disk
 * @param applyUpToIndex the new commit index, up to which entries may be applied; empty if it has not changed
 * @param snapshotToRestore a snapshot that the state machine must restore before it applies further entries
 * @param receivedSnapshotChunk a snapshot chunk from the current leader, which the caller stores and acknowledges
 * @param snapshotTransfersToStart the nodes to which the caller must start sending the newest stored snapshot
 * @param snapshotTransfersToStop the nodes whose snapshot transfer must be cancelled
 * @param wantsSnapshot whether the log has grown enough for a snapshot of the applied state
 * @param leadership present if the role, term or leader has changed
 */
public record Output(
        long token,
        List<Write> writes,
        List<Outbound> sendNow,
        List<Outbound> sendAfterPersist,
        Optional<Long> applyUpToIndex,
        Optional<SnapshotMeta> snapshotToRestore,
        Optional<SnapshotChunk> receivedSnapshotChunk,
        List<NodeId> snapshotTransfersToStart,
        List<NodeId> snapshotTransfersToStop,
        boolean wantsSnapshot,
        Optional<Leadership> leadership,
        List<ProposalResult> proposalResults,
        List<ReadAnswer> readAnswers,
        List<ChangeAnswer> membershipChangeAnswers,
        List<TransferAnswer> leadershipTransferAnswers) {

    public record Outbound(NodeId to, Message message) {}

    /**
     * This node's role and term, and the leader that it knows.
     *
     * @param leader empty while unknown
     * @param reason the cause of the change, for the log file
     */
    public record Leadership(Role role, long term, Optional<NodeId> leader, String reason) {}

    /** Whether a proposal was appended to the log. */
    public sealed interface ProposalResult {
        long requestNumber();

        /**
         * The proposal was appended at this index. If an entry of another term is applied there, the proposal is lost.
         */
        record Appended(long requestNumber, long index, long term) implements ProposalResult {}

        /**
         * The proposal was not appended and never will be.
         *
         * @param leader the node to ask instead, if known
         */
        record Refused(long requestNumber, String reason, Optional<NodeId> leader) implements ProposalResult {}
    }

    /** Answers {@link Input.ReadIndex}. A granted read may proceed once {@code index} is applied. */
    public sealed interface ReadAnswer {
        long readId();

        record Granted(long readId, long index) implements ReadAnswer {}

        record Refused(long readId, String reason) implements ReadAnswer {}
    }

    /** Answers {@link Input.ChangeMembership}; {@code Done} once it is committed. */
    public sealed interface ChangeAnswer {
        long requestNumber();

        record Done(long requestNumber) implements ChangeAnswer {}

        /**
         * The change did not complete. If {@code isOutcomeUnknown} is set, leadership was lost first and the change may
         * still commit.
         */
        record Failed(long requestNumber, String reason, boolean isOutcomeUnknown) implements ChangeAnswer {}

        /** The current membership does not allow the change. */
        record Refused(long requestNumber, String reason) implements ChangeAnswer {}

        /** The change cannot be made yet, but a retry may succeed shortly. */
        record Deferred(long requestNumber, String reason) implements ChangeAnswer {}
    }

    /** Answers {@link Input.Transfer}; {@code Done} once another node is known to be the leader. */
    public sealed interface TransferAnswer {
        long requestNumber();

        record Done(long requestNumber, NodeId leader) implements TransferAnswer {}

        /** The leader refused the transfer, or the target did not take over in time. */
        record Refused(long requestNumber, String reason) implements TransferAnswer {}

        /** This node was not the leader, or won the election that the transfer caused. */
        record Failed(long requestNumber, String reason) implements TransferAnswer {}
    }
}
