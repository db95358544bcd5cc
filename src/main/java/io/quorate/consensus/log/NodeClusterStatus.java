package io.quorate.consensus.log;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node's view of the cluster of Quorate nodes at one instant.
 *
 * @param clusterId empty until the node belongs to a Raft cluster
 * @param self this node's ID
 * @param role {@code Leader}, {@code Follower} or {@code Candidate}; {@code Shutdown} once stopped
 * @param leader the leader's ID, if known
 * @param leaderUri the leader's HTTP URI
 * @param healthy whether this node holds the leader's lease or has recently heard from the leader. The
 *     {@code raft-health} check reports this value
 * @param members the members in the current configuration, sorted by ID
 * @param lastContact the time since the leader's last message; zero on the leader, and empty if there was none
 * @param pendingProposals the entries that this leader has appended but not yet applied or stored
 * @param disk this node's append latency; empty if it is not measured
 * @param removalMessage explains that this node was removed from the Raft cluster, and what to do; empty for a
 *     member
 * @param notReadyReason why the Raft cluster cannot rely on this node yet; empty for a leader and for a voter that has
 *     caught up
 */
public record NodeClusterStatus(
        Optional<String> clusterId,
        String self,
        String role,
        long term,
        Optional<String> leader,
        Optional<String> leaderUri,
        boolean healthy,
        List<MemberStatus> members,
        long configurationIndex,
        long firstIndex,
        long lastIndex,
        long lastTerm,
        long commitIndex,
        long appliedIndex,
        long snapshotIndex,
        long snapshotTerm,
        Optional<Duration> lastContact,
        int pendingProposals,
        Optional<AppendLatency> disk,
        Optional<String> removalMessage,
        Optional<String> notReadyReason) {

    /** Creates a status without a {@code notReadyReason}. */
    public NodeClusterStatus(
            Optional<String> clusterId,
            String self,
            String role,
            long term,
            Optional<String> leader,
            Optional<String> leaderUri,
            boolean healthy,
            List<MemberStatus> members,
            long configurationIndex,
            long firstIndex,
            long lastIndex,
            long lastTerm,
            long commitIndex,
            long appliedIndex,
            long snapshotIndex,
            long snapshotTerm,
            Optional<Duration> lastContact,
            int pendingProposals,
            Optional<AppendLatency> disk,
            Optional<String> removalMessage) {
        this(
                clusterId,
                self,
                role,
                term,
                leader,
                leaderUri,
                healthy,
                members,
                configurationIndex,
                firstIndex,
                lastIndex,
                lastTerm,
                commitIndex,
                appliedIndex,
                snapshotIndex,
                snapshotTerm,
                lastContact,
                pendingProposals,
                disk,
                removalMessage,
                Optional.empty());
    }

    public NodeClusterStatus {
        members = List.copyOf(members);
    }

    /**
     * The latency of appends to the log.
     *
     * @param lastAppend the duration of the last append; empty before the first
     * @param slowAppends the number of appends since the node started that took 500 ms or more
     * @param slowestAppend the longest duration in the current series of slow appends; empty if no append was slow in
     * the last minute
     */
    public record AppendLatency(Optional<Duration> lastAppend, long slowAppends, Optional<Duration> slowestAppend) {}

    /**
     * The status of one member.
     *
     * @param address the {@code host:port} at which other nodes reach the member
     * @param httpUri the member's HTTP {@code scheme://host:port}, if known
     * @param voter false for a learner
     * @param admitted whether the Raft configuration records the identity of the member's storage; false for a node
     *     that has never made contact
     * @param active whether the member responded to the leader within an election timeout; a follower uses the leader's
     *     last report
     * @param lastContact the time since the member's last response to the leader; empty if there was none, or if no
     *     leader is known
     * @param matchIndex the index up to which the member's log is known to match the leader's
     * @param labels all of the member's labels in the configuration, including {@code dataCenter}
     */
    public record MemberStatus(
            String id,
            String address,
            Optional<String> httpUri,
            boolean voter,
            boolean admitted,
            boolean active,
            Optional<Duration> lastContact,
            Optional<Long> matchIndex,
            int priority,
            Map<String, String> labels) {

        public MemberStatus {
            labels = Map.copyOf(labels);
        }
    }
}
