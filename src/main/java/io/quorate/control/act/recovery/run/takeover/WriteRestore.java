package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.WriteGate;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.WriteRequirements;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.UndoStore;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Makes the primary writable again after a takeover has failed during its write outage.
 *
 * <p>A node that has lost its lease may still do this for a few seconds, because there may be no other leader to do it.
 * Without the lease, the node acts only while both servers are as the takeover left them, because a new leader may have
 * promoted another server.
 */
final class WriteRestore {

    /** How long after the outage's time limit a node without a lease may still act. */
    private static final Duration GRACE_WITHOUT_LEASE = Duration.ofSeconds(5);

    /**
     * How long to wait beyond the outage's time limit. By then, a pending statement that sets the primary read-only
     * has certainly taken effect or timed out.
     */
    private static final Duration PENDING_STATEMENT_MARGIN = Duration.ofSeconds(2);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    private final RecoveryContext context;
    private final TakeoverPlan plan;
    private final Progress progress;
    private final Deadline outageDeadline;
    private final Instant outageStart;

    /**
     * @param failure why the primary may still be read-only
     * @param interruption why this node had to stop
     * @param hasRestarted a restarted primary may have lost transactions and its semi-sync settings, so it is left to the
     *     rules for any restart
     */
    record Result(Optional<String> failure, Optional<String> interruption, boolean hasRestarted) {

        boolean mayRetry() {
            return failure.isPresent() && interruption.isEmpty();
        }
    }

    WriteRestore(RecoveryContext context, TakeoverPlan plan, Progress progress, Deadline outageDeadline) {
        this.context = context;
        this.plan = plan;
        this.progress = progress;
        this.outageDeadline = outageDeadline;
        this.outageStart = context.tasks().instant().minus(outageDeadline.elapsed());
    }

    /**
     * Makes the primary writable and restores the target's replication. Returns the given reason, followed by the state
     * in which the primary is left.
     */
    String run(String reason, TakeoverAborted.Kind kind) {
        context.record("rolled back: " + reason);
        WriteRequirements required = requirements(
                context,
                outageStart,
                kind == TakeoverAborted.Kind.TARGET_STATEMENT_PENDING ? List.of(plan.target()) : List.of());
        Result result = retry(context, required, plan.restoreWrites(), this::reasonToStop);
        addErrors(context.run(plan.restoreTarget(), this::reasonToStop));
        String description = describe(reason, result);
        if (kind == TakeoverAborted.Kind.PRIMARY_STATEMENT_PENDING) {
            repeatAfterPendingStatement(required);
        }
        return description;
    }

    /**
     * Repeats the attempt for half a minute, because a read-only primary is an outage. Gives up once the lease is
     * lost, or a failover waits to replace the primary.
     */
    static Result retry(RecoveryContext context, WriteRequirements required, Plan restorePlan, StepGuard guard) {
        Deadline deadline = context.tasks().deadline(RETRY_TIMEOUT);
        Result result = attempt(context, required, restorePlan, guard);
        while (result.mayRetry() && !deadline.isExpired() && sleepUnlessPreempted(context, RETRY_INTERVAL)) {
            result = attempt(context, required, restorePlan, guard);
        }
        return result;
    }

    private static Result attempt(
            RecoveryContext context, WriteRequirements required, Plan restorePlan, StepGuard guard) {
        WriteGate gate = WriteGate.requiring(() -> required);
        PlanReport report = context.run(restorePlan, guard, gate);
        boolean hasRestarted = gate.refusedFor(WriteGate.Cause.RESTARTED).isPresent();
        return new Result(
                report.failures().stream()
                        .findFirst()
                        .filter(failure -> !hasRestarted)
                        .map(ServerStepsReport::describeState),
                report.guardRejection(),
                hasRestarted);
    }

    /**
     * @param since the time from which a restart of the primary counts
     * @param possibleWriters the target, if the statement that makes it writable may have been sent
     */
    static WriteRequirements requirements(RecoveryContext context, Instant since, List<InstanceKey> possibleWriters) {
        return WriteRequirements.sameServer(
                        context.request().topology(),
                        context.request().failure().key())
                .notRestartedSince(since)
                .withOtherWriters(possibleWriters, WriteRequirements.Proof.READ_ONLY);
    }

    /**
     * How much longer a former leader may make the primary writable; empty if none may. The primary must not be demoted
     * meanwhile, because that node could not tell the new demotion from its own.
     */
    static Optional<Duration> remainingTimeOfFormerLeaders(
            RecoveryServices services, InstanceKey primary, TakeoverPolicy policy) {
        Instant now = services.tasks().instant();
        Duration limit = policy.maxWriteOutage().plus(GRACE_WITHOUT_LEASE);
        return services.log().state().recoveries().endedAttemptsSince(primary, 0).stream()
                .filter(takeover -> takeover.isPlanned()
                        && takeover.wasAbandoned()
                        && takeover.intent().isPresent())
                .map(takeover -> Duration.between(takeover.ended().orElseThrow(), now))
                .filter(age -> age.abs().compareTo(limit) < 0)
                .map(limit::minus)
                .max(Comparator.naturalOrder());
    }

    /** Returns false if a failover pre-empts the takeover. */
    private static boolean sleepUnlessPreempted(RecoveryContext context, Duration duration) {
        context.waitUnlessPreempted(new CompletableFuture<>(), duration);
        return context.preemption().isEmpty();
    }

    private Optional<String> reasonToStop() {
        Duration timeLimit = outageDeadline.limit().plus(GRACE_WITHOUT_LEASE);
        return context.lease()
                .rejectionReason()
                .filter(leaseLossReason -> outageDeadline.elapsed().compareTo(timeLimit) >= 0 || !areRolesUnchanged());
    }

    /** Whether the target is still a read-only replica of the primary, and the primary does not replicate. */
    private boolean areRolesUnchanged() {
        try (ServerGateway target = context.services().gateways().forProbing(plan.target());
                ServerGateway primary = context.services().gateways().forProbing(plan.primary())) {
            ReplicationStatus status = target.readStatus();
            return status.isReadOnly()
                    && status.channels().stream()
                            .anyMatch(channel -> channel.source().equals(plan.primary()))
                    && primary.readStatus().channels().stream().noneMatch(ReplicationChannel::isReplicating);
        } catch (ServerException e) {
            return false;
        }
    }

    private String describe(String reason, Result result) {
        if (result.hasRestarted()) {
            return reason + "; " + describeRestart(plan.primary());
        }
        if (result.failure().isPresent()) {
            return reason + "; and " + plan.primary() + " COULD NOT BE MADE WRITABLE AGAIN: "
                    + result.failure().get() + ". "
                    + new UndoStore(context).deferTakeover(context.startedAt());
        }
        String message = plan.pair().oldPrimary().isReadOnly()
                ? describeReadOnly(plan.primary())
                : plan.primary() + " is writable again after "
                        + outageDeadline.elapsed().toMillis() + " ms";
        context.record(message);
        return reason + "; " + message;
    }

    static String describeRestart(InstanceKey primary) {
        return primary + " has restarted, and is not made writable; check it, and run set-writeable";
    }

    static String describeReadOnly(InstanceKey primary) {
        return primary + " was read-only before the takeover, and is not made writable";
    }

    /**
     * Makes the primary writable once more, after the pending statement that sets it read-only has ended. The server
     * abandons that statement at the time limit, but the statement may succeed just before. The wait happens within the
     * takeover, because once the takeover has ended, another recovery may set the server read-only on purpose.
     */
    private void repeatAfterPendingStatement(WriteRequirements required) {
        Duration wait = outageDeadline.limit().plus(PENDING_STATEMENT_MARGIN).minus(outageDeadline.elapsed());
        if (wait.isNegative() || sleepUnlessPreempted(context, wait)) {
            attempt(context, required, plan.restoreWrites(), context.lease())
                    .failure()
                    .ifPresent(progress::addError);
        }
    }

    private void addErrors(PlanReport report) {
        report.failures().forEach(steps -> progress.addError(steps.describeState()));
    }
}
