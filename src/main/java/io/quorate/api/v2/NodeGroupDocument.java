package io.quorate.api.v2;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The group as one node knows it, as {@link io.quorate.api.GroupJson} writes it; here only described. */
@Says("This node's view of the Raft cluster.")
public record NodeGroupDocument(
        @Says("The Raft cluster ID; null until this node learns it.")
        Optional<String> group,

        @Says("The ID of the responding node.") String self,
        String bind,
        String advertise,
        @Says("Leader, Follower, Candidate or Learner.") String role,
        boolean healthy,
        long term,
        @Says("Null while none is known.") Optional<String> leader,
        @Says("The leader's HTTP address.") Optional<String> leaderUri,
        Optional<String> leadingSince,

        @Says("Time since the last contact with the leader or, on the leader, with a majority.")
        Optional<Long> lastContactMillis,

        GroupLog log,
        long pendingProposals,
        Optional<GroupDisk> disk,

        @Says("Why this node was removed; null while it is a member.")
        Optional<String> removed,

        @Says("The health checks that the responding node fails, worst first.")
        List<NodeProblem> problems,

        @Says("How many more nodes may fail before no failover is possible.")
        int survivableFailures,

        List<GroupMember> members) {

    /** What the node has of the log. */
    @Says("The node's Raft log.")
    public record GroupLog(
            long firstIndex,
            long lastIndex,
            long lastTerm,
            long commitIndex,
            long appliedIndex,
            long snapshotIndex,
            long snapshotTerm,
            long configurationIndex) {}

    /** How fast its disk is. */
    @Says("The node's disk latency.")
    public record GroupDisk(Optional<Long> lastAppendMillis, long slowAppends, Optional<Long> slowestMillis) {}

    /** One of its members. */
    @Says("This node's view of a member; null means unknown.")
    public record GroupMember(
            String id,
            String address,
            Optional<String> httpUri,
            boolean leads,
            boolean voter,
            boolean admitted,
            boolean active,
            Optional<Long> lastContactMillis,
            int priority,
            Optional<Long> matchIndex,

            @Says("The number of log entries that the member lacks.")
            Optional<Long> behind,

            Optional<String> version,
            Map<String, String> labels,

            @Says("The health checks that the member fails; null if it has not reported.")
            Optional<List<NodeProblem>> problems) {}

    /** A change of the group was carried out. */
    @Says("A completed change to the Raft cluster.")
    public record GroupChanged(
            @Says("For people.") String message,

            @Says("The affected member or new leader; null for a snapshot.")
            Optional<String> member,

            @Says("The snapshot's log index; null for other changes.")
            Optional<Long> index) {}
}
