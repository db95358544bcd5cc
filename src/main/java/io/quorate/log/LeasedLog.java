package io.quorate.log;

import io.quorate.statemachine.Change;
import io.quorate.statemachine.Outcome;
import io.quorate.statemachine.ReplicatedState;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A view of the replicated log that reports leadership only while the leader lease is valid. Code that changes MySQL
 * servers uses this view, so that a paused or partitioned leader notices the loss of leadership before it acts.
 */
public final class LeasedLog implements ReplicatedLog {

    private final ReplicatedLog log;
    private final NodeCluster nodeCluster;

    public LeasedLog(ReplicatedLog log, NodeCluster nodeCluster) {
        this.log = log;
        this.nodeCluster = nodeCluster;
    }

    @Override
    public CompletionStage<Outcome> propose(Change change) {
        return log.propose(change);
    }

    @Override
    public CompletionStage<Outcome> propose(Change change, String requestId) {
        return log.propose(change, requestId);
    }

    @Override
    public CompletionStage<Outcome> proposeForClient(Change change, Optional<String> requestId) {
        return log.proposeForClient(change, requestId);
    }

    @Override
    public boolean supports(int format) {
        return log.supports(format);
    }

    @Override
    public ReplicatedState state() {
        return log.state();
    }

    @Override
    public Leadership leadership() {
        Leadership reportedLeadership = log.leadership();
        boolean isLeader = reportedLeadership.isLeader() && nodeCluster.holdsLeaderLease();
        return new Leadership(isLeader, reportedLeadership.epoch(), reportedLeadership.leader());
    }

    @Override
    public Subscription onApplied(Consumer<ReplicatedState> listener) {
        return log.onApplied(listener);
    }

    @Override
    public Subscription onLeadership(Consumer<Leadership> listener) {
        return log.onLeadership(listener);
    }

    @Override
    public Subscription onCurrentAndFutureLeadership(Consumer<Leadership> listener) {
        return log.onCurrentAndFutureLeadership(listener);
    }
}
