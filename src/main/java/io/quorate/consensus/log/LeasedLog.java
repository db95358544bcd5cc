package io.quorate.consensus.log;

/**
 * A view of the replicated log that reports leadership only while the leader lease is valid. Code that changes MySQL
 * servers uses this view, so that a paused or partitioned leader notices the loss of leadership before it acts.
 */
public record LeasedLog(ReplicatedLog log, NodeCluster nodeCluster) implements ForwardingLog {

    @Override
    public Leadership leadership() {
        Leadership reportedLeadership = log.leadership();
        boolean isLeader = reportedLeadership.isLeader() && nodeCluster.holdsLeaderLease();
        return new Leadership(isLeader, reportedLeadership.epoch(), reportedLeadership.leader());
    }
}
