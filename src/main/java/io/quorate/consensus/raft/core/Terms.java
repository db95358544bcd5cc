package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.Incarnation;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.AppendResponse;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.ReadIndexRequest;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.util.Optional;

/**
 * Makes this node a follower when a response or read request carries a higher term (§5.1). Requests from candidates and
 * leaders are checked by their own handlers. A granted pre-vote is ignored because it carries a term that has not
 * started. A sender's term is trusted only if the configuration lists the sender's incarnation (storage identity).
 */
final class Terms {

    private Terms() {}

    static void observe(Step step, NodeId from, Incarnation incarnation, Message message) {
        boolean mayAdvanceTerm = message instanceof AppendResponse
                || message instanceof SnapshotAck
                || message instanceof ReadIndexRequest
                || (message instanceof VoteResponse vote && !(vote.preVote() && vote.granted()));
        if (mayAdvanceTerm && message.term() > step.state.term() && step.isAdmitted(from, incarnation)) {
            Roles.becomeFollower(step, message.term(), Optional.empty(), from + " is in term " + message.term());
        }
    }
}
