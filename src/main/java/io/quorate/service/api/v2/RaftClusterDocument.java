package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Defines only the OpenAPI schema; {@link io.quorate.service.api.RaftStatusJson} writes the document. */
@ApiDoc("This node's view of the Raft cluster.")
public record RaftClusterDocument(
        @JsonProperty("group") @ApiDoc("The Raft cluster ID; null until this node learns it.")
        Optional<String> raftClusterId,

        @ApiDoc("The ID of the responding node.") String self,
        String bind,
        String advertise,
        @ApiDoc("Leader, Follower, Candidate or Learner.") String role,
        boolean healthy,
        long term,
        @ApiDoc("Null while no leader is known.") Optional<String> leader,
        @ApiDoc("The leader's HTTP address.") Optional<String> leaderUri,
        Optional<String> leadingSince,

        @ApiDoc(
                "Time since this node's last contact with the leader. The leader reports its last contact with a majority.")
        Optional<Long> lastContactMillis,

        RaftLogDocument log,
        long pendingProposals,
        Optional<RaftDiskDocument> disk,

        @JsonProperty("removed") @ApiDoc("Why this node was removed; null while it is a member.")
        Optional<String> removalReason,

        @ApiDoc("The health checks that the responding node fails, worst first.")
        List<NodeProblem> problems,

        @ApiDoc("The number of additional node failures that Quorate can tolerate and still run a failover.")
        int survivableFailures,

        List<RaftMemberDocument> members) {

    @ApiDoc("The node's Raft log.")
    public record RaftLogDocument(
            long firstIndex,
            long lastIndex,
            long lastTerm,
            long commitIndex,
            long appliedIndex,
            long snapshotIndex,
            long snapshotTerm,
            long configurationIndex) {}

    @ApiDoc("The node's disk latency.")
    public record RaftDiskDocument(Optional<Long> lastAppendMillis, long slowAppends, Optional<Long> slowestMillis) {}

    @ApiDoc("This node's view of a member. A field is null if its value is unknown.")
    public record RaftMemberDocument(
            String id,
            String address,
            Optional<String> httpUri,
            @JsonProperty("leads") boolean isLeader,
            boolean voter,
            boolean admitted,
            boolean active,
            Optional<Long> lastContactMillis,
            int priority,
            Optional<Long> matchIndex,

            @JsonProperty("behind") @ApiDoc("The number of log entries that the member lacks.")
            Optional<Long> logLag,

            Optional<String> version,
            Map<String, String> labels,

            @ApiDoc("The health checks that the member fails; null if it has not reported.")
            Optional<List<NodeProblem>> problems) {}

    @ApiDoc("A completed change to the Raft cluster.")
    public record RaftChangeDocument(
            @ApiDoc("A description of the change, for display.")
            String message,

            @ApiDoc("The affected member or new leader; null for a snapshot.")
            Optional<String> member,

            @ApiDoc("The snapshot's log index; null for other changes.")
            Optional<Long> index) {}
}
