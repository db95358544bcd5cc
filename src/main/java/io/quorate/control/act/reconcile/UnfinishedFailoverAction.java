package io.quorate.control.act.reconcile;

import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.reconcile.plan.FenceEvidence;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.run.FenceExecutor;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.State;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a primary whose failover ended without a successor stays the primary, or is fenced because its candidate
 * has been promoted after all. Blocks the calling thread.
 *
 * @param isUnreachable matches servers that are known to be unreachable
 */
record UnfinishedFailoverAction(
        RecoveryServices services,
        ServerRepair.ResolveUnfinishedFailover repair,
        LeaderLease lease,
        Predicate<InstanceKey> isUnreachable) {

    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedFailoverAction.class);

    void run(RepairMemory memory) {
        Optional<Instance> candidate = probeCandidate();
        ServerStatus candidateFence = repair.candidateFence().orElse(null);
        if (candidateFence != null && isPromoted(candidate) && isFenceDue(candidateFence, candidate.orElseThrow())) {
            enforce(candidateFence, candidate.orElseThrow());
            candidate = probeCandidate();
        }
        boolean isSilent = repair.candidateHasReplicas() && candidate.isEmpty();
        if (isSilent && repair.toPause().filter(this::pauseWrites).isPresent()) {
            return;
        }
        boolean isReplaced = isSilent || isPromoted(candidate);
        ServerRepair.ChangeStatus change =
                new ServerRepair.ChangeStatus(repair.status(), isReplaced ? Event.FENCE : Event.REJOINED, "");
        new StatusAction(services, change, lease, isUnreachable).run(memory);
    }

    /** Returns false if the server may still be writable, and so needs a fence. */
    private boolean pauseWrites(Instance primary) {
        try {
            new StatusAction(services, new ServerRepair.PauseWrites(repair.status(), primary), lease, isUnreachable)
                    .applyWithRetry();
            return true;
        } catch (FenceExecutor.Failed e) {
            LOG.warn(
                    "Failed to set {} read-only; fencing it: {}",
                    repair.status().key(),
                    e.getMessage());
            return false;
        }
    }

    /** The silence of a candidate with replicas closes the old primary, so an outdated probe must not decide that. */
    private Optional<Instance> probeCandidate() {
        InstanceKey candidate = repair.status().primary();
        boolean isWorthProbing = !candidate.equals(repair.status().key()) && !isUnreachable.test(candidate);
        return isWorthProbing || repair.candidateHasReplicas()
                ? StatusAction.probe(services, candidate)
                : Optional.empty();
    }

    private boolean isPromoted(Optional<Instance> candidate) {
        return new FenceEvidence(repair.status(), key -> candidate).isCandidatePromoted();
    }

    /** A candidate that is writable only for this reason has not been promoted. Taking it for the primary would fence both servers. */
    private boolean isFenceDue(ServerStatus fence, Instance candidate) {
        return fence.state() == State.FENCE_PENDING
                || services.now().minus(candidate.uptime()).isAfter(fence.since());
    }

    private void enforce(ServerStatus fence, Instance candidate) {
        ServerRepair.EnforceFence enforce =
                new ServerRepair.EnforceFence(fence, candidate, /* wasChangedBySql= */ false);
        try {
            new StatusAction(services, enforce, lease, isUnreachable).applyWithRetry();
        } catch (FenceExecutor.Failed e) {
            LOG.warn(
                    "Failed to set the candidate {} read-only. If it stays writable, {} is fenced; check both servers: {}",
                    fence.key(),
                    repair.status().key(),
                    e.getMessage());
        }
    }
}
