package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.Blockages;
import io.quorate.control.act.recovery.run.BlockingClients;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether a failover waits for replicas that are blocked, for example by a backup's lock, and waits until the
 * first of them becomes free. Waiting only for the best-ranked candidate would be worse: a backup can block that
 * replica for an hour while another is released within a second.
 */
final class BlockedCandidates {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private final RecoveryContext context;
    private final DeadPrimaryPlanner planner;
    private final Instant deadline;

    BlockedCandidates(RecoveryContext context, DeadPrimaryPlanner planner) {
        this.context = context;
        this.planner = planner;
        this.deadline = context.startedAt().plus(context.policy().catchUpTimeout());
    }

    /** Refuses if a wait until all I/O threads have stopped would give a better plan. That wait takes about a minute at most. */
    Verdict mayRunNow(PrimaryFailure failure, RecoveryPlan plan, Measurement measurement) {
        if (plan.leavesTransactionsBehind()) {
            return Verdict.refused("one replica has transactions that the others lack");
        }
        List<RecoveryPlan> alternativePlans = measurement.connectingReplicas().stream()
                .flatMap(key -> planIfUnblocked(failure, measurement, key).stream())
                .toList();
        if (plan.promotesFilteredReplica()
                && alternativePlans.stream().anyMatch(other -> !other.promotesFilteredReplica())) {
            return Verdict.refused("the other candidates have replication filters");
        }
        return isSuccessorBlocked(plan, measurement) && !alternativePlans.isEmpty()
                ? Verdict.refused("the other candidates are blocked")
                : Verdict.allowed();
    }

    /**
     * The replicas to wait for: the blocked successor, and the blocked replicas that would be promoted instead if they
     * became free. Empty if the successor is not blocked, there are no such other replicas, or the time for waiting is
     * over.
     */
    List<ReplicaPosition> replicasWorthAwaiting(PrimaryFailure failure, RecoveryPlan plan, Measurement measurement) {
        if (!isSuccessorBlocked(plan, measurement) || hasDeadlinePassed()) {
            return List.of();
        }
        List<ReplicaPosition> candidates = measurement.positions().values().stream()
                .filter(position -> position.blockage().isPresent())
                .filter(position -> !measurement.connectingReplicas().contains(position.key()))
                .filter(position ->
                        planIfUnblocked(failure, measurement, position.key()).isPresent())
                .toList();
        return candidates.stream().allMatch(position -> position.key().equals(plan.successor()))
                ? List.of()
                : candidates;
    }

    /**
     * Whether the successor is blocked. An idle {@code LOCK TABLES} does not count, because it affects only the locked
     * tables.
     */
    private static boolean isSuccessorBlocked(RecoveryPlan plan, Measurement measurement) {
        return Optional.ofNullable(measurement.positions().get(plan.successor()))
                .flatMap(ReplicaPosition::blockage)
                .filter(cause -> cause != Blockage.TABLE_LOCK)
                .isPresent();
    }

    /**
     * The plan that would apply if the replica were not blocked; empty if the replica would not be promoted even then.
     */
    private Optional<RecoveryPlan> planIfUnblocked(
            PrimaryFailure failure, Measurement measurement, InstanceKey replica) {
        return planner.decide(failure, measurement.withoutBlockage(replica))
                .<Optional<RecoveryPlan>>fold(Optional::of, refusal -> Optional.empty())
                .filter(plan -> plan.successor().equals(replica));
    }

    /**
     * Waits until at least one candidate is no longer blocked or no longer answers, and returns those candidates.
     * Returns an empty list at the deadline, if the primary is back, or if the recovery must stop.
     */
    List<InstanceKey> awaitAnyUnblocked(List<ReplicaPosition> candidates, FailedPrimary.ReturnPoll returnPoll) {
        List<InstanceKey> keys =
                candidates.stream().map(ReplicaPosition::key).sorted().toList();
        boolean mayWaitForClient = candidates.stream()
                .flatMap(candidate -> candidate.blockage().stream())
                .anyMatch(cause -> cause.isLock() || cause == Blockage.APPLIER_WAITING);
        context.record("all candidates are blocked; writes are unavailable until one is unblocked: " + keys
                + (mayWaitForClient
                        ? "; to continue, end the backup or kill the blocking session on one of them"
                        : ""));
        BlockingClients blockingClients = new BlockingClients(context.gateways(), context::record);
        Deadline gracePeriod = context.tasks().deadline(BlockingClients.GRACE_PERIOD);
        while (true) {
            Map<InstanceKey, Blockage> blockages = Blockages.find(candidates, context);
            List<InstanceKey> unblockedKeys =
                    keys.stream().filter(key -> !blockages.containsKey(key)).toList();
            if (!unblockedKeys.isEmpty()
                    || hasDeadlinePassed()
                    || !returnPoll.mayWait().isAllowed()
                    || context.mustStop()) {
                return unblockedKeys;
            }
            if (gracePeriod.isExpired()) {
                blockages.forEach(
                        (key, blockage) -> blockingClients.release(key, blockage, context.permissionToDisconnect()));
                gracePeriod = context.tasks().deadline(BlockingClients.GRACE_PERIOD);
            }
            context.tasks().sleep(CHECK_INTERVAL);
        }
    }

    private boolean hasDeadlinePassed() {
        return !context.tasks().instant().isBefore(deadline);
    }
}
