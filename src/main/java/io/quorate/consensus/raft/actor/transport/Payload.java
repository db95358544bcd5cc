package io.quorate.consensus.raft.actor.transport;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.membership.NodeId;
import io.quorate.consensus.raft.core.message.LogReport;
import io.quorate.consensus.raft.core.message.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The body of a message between nodes: a Raft protocol message, or a message for the actors around the core. */
public sealed interface Payload {

    /** A Raft protocol message for the core. */
    record Protocol(Message message) implements Payload {}

    /**
     * Introduces the sender to another node.
     *
     * @param wantsAnswer whether the receiver should reply with its own hello
     * @param member whether the sender already belongs to a Raft cluster, that is, its log is not empty
     * @param nodes the sender's configured node list, sorted
     * @param labels the sender's labels, such as its address, HTTP URI and data center
     * @param log the position of the sender's log; absent in hello messages from older versions
     */
    record Hello(
            boolean wantsAnswer,
            boolean member,
            List<String> nodes,
            Map<String, String> labels,
            Optional<LogReport> log)
            implements Payload {
        public Hello {
            nodes = List.copyOf(nodes);
            labels = Map.copyOf(labels);
        }
    }

    /**
     * A proposal that a follower forwards to the leader. The follower learns of success by applying the entry, and of
     * failure from {@link ProposalRefused}.
     */
    record ForwardedProposal(RequestId request, Bytes data) implements Payload {}

    /** The forwarded proposal was not appended and never will be. */
    record ProposalRefused(String request, String reason) implements Payload {}

    /**
     * The leader's view of the members, so that followers can report it too. Sent periodically to reachable nodes, and
     * not answered.
     */
    record MembershipReport(long term, List<MemberEntry> members) implements Payload {

        /**
         * The activity of one member.
         *
         * @param ageMillis the time since its last response; empty if it has never responded
         * @param match the highest index up to which the member's log matches the leader's
         */
        public record MemberEntry(NodeId node, boolean active, Optional<Long> ageMillis, long match) {}

        public MembershipReport {
            members = List.copyOf(members);
        }
    }

    /** The leader's reply to a hello from a removed node. The committed configuration at this index omits the node. */
    record RemovalNotice(long index) implements Payload {}

    /** Asks the leader for a membership change. The {@link LeaderResponse} repeats the request {@code number}. */
    record ChangeRequest(long number, MembershipChange change) implements Payload {}

    /** Asks the leader to transfer leadership. The {@link LeaderResponse} repeats the request {@code number}. */
    record TransferRequest(long number, Optional<NodeId> to) implements Payload {}

    /**
     * The leader's reply to {@link ChangeRequest} or {@link TransferRequest}.
     *
     * @param number the number of the request
     * @param done whether the request succeeded
     * @param unknown whether the outcome is unknown, so that the request may still take effect
     * @param refused whether the leader refused the request; older nodes do not set this field
     * @param text the ID of the new leader, or the reason for the failure
     */
    record LeaderResponse(long number, boolean done, boolean unknown, boolean refused, String text) implements Payload {

        public static LeaderResponse done(long number, String text) {
            return new LeaderResponse(number, true, false, false, text);
        }

        public static LeaderResponse failed(long number, String reason, boolean unknown) {
            return new LeaderResponse(number, false, unknown, false, reason);
        }

        public static LeaderResponse refused(long number, String reason) {
            return new LeaderResponse(number, false, false, true, reason);
        }
    }
}
