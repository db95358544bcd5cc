package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Deadline;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * Makes the primary writable again after a takeover has failed during its write outage.
 *
 * <p>A node that has lost its lease may still do this for a few seconds, because there may be no other leader to do it.
 * Without the lease, the node acts only while both servers are as the takeover left them, because a new leader may have
 * promoted another server.
 */
final class OutageRollback {

    /** How long after the outage's time limit a node without a lease may still act. */
    private static final Duration GRACE_WITHOUT_LEASE = Duration.ofSeconds(5);

    /**
     * How long to wait beyond the outage's time limit. By then, a pending statement that sets the primary read-only
     * has certainly taken effect or timed out.
     */
    private static final Duration PENDING_STATEMENT_MARGIN = Duration.ofSeconds(2);

    /** Long, because a read-only primary is an outage. */
    static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    private final RecoveryContext context;
    private final TakeoverPlan plan;
    private final Progress progress;
    private final Deadline outageDeadline;

    OutageRollback(RecoveryContext context, TakeoverPlan plan, Progress progress, Deadline outageDeadline) {
        this.context = context;
        this.plan = plan;
        this.progress = progress;
        this.outageDeadline = outageDeadline;
    }

    /**
     * Makes the primary writable and restores the target's replication. Returns the given reason, followed by the state
     * in which the primary is left.
     */
    String run(String reason, TakeoverAborted.Kind kind) {
        context.record("rolled back: " + reason);

        PausedWrites.Result result =
                new PausedWrites(context).restore(plan.restoreWrites(), this::mayContinue, RETRY_TIMEOUT);
        addErrors(context.run(plan.restoreTarget(), this::mayContinue));
        String state = result.description()
                + (result.isRestored() ? " after " + outageDeadline.elapsed().toMillis() + " ms" : "");
        context.record(state);
        boolean isRestored = kind == TakeoverAborted.Kind.PRIMARY_STATEMENT_PENDING
                ? repeatAfterPendingStatement()
                : result.isRestored();
        if (isRestored) {
            new PausedWrites(context).cancel();
        }
        return reason + "; " + state;
    }

    /**
     * How much longer a former leader may make the primary writable; empty if none may. The primary must not be demoted
     * meanwhile, because that node could not tell the new demotion from its own.
     */
    static Optional<Duration> remainingTimeOfFormerLeaders(
            RecoveryServices services, InstanceKey primary, TakeoverPolicy policy) {
        Instant now = services.now();
        Duration limit = policy.maxWriteOutage().plus(GRACE_WITHOUT_LEASE);
        return services.state().recoveries().endedAttemptsSince(primary, 0).stream()
                .filter(takeover -> takeover.isPlanned()
                        && takeover.wasAbandoned()
                        && takeover.intent().isPresent())
                .map(takeover -> Duration.between(takeover.ended().orElseThrow(), now))
                .filter(age -> age.abs().compareTo(limit) < 0)
                .map(limit::minus)
                .max(Comparator.naturalOrder());
    }

    private Verdict mayContinue() {
        Duration timeLimit = outageDeadline.limit().plus(GRACE_WITHOUT_LEASE);
        return context.lease()
                .check()
                .objection()
                .filter(_ -> outageDeadline.elapsed().compareTo(timeLimit) >= 0 || !areRolesUnchanged())
                .map(Verdict::refused)
                .orElseGet(Verdict::allowed);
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

    /**
     * Makes the primary writable once more, after the pending statement that sets it read-only has ended. The server
     * abandons that statement at the time limit, but the statement may succeed just before. The wait happens within the
     * takeover, because once the takeover has ended, another recovery may set the server read-only on purpose.
     *
     * @return whether the primary is writable
     */
    private boolean repeatAfterPendingStatement() {
        Duration wait = outageDeadline.limit().plus(PENDING_STATEMENT_MARGIN).minus(outageDeadline.elapsed());
        if (wait.isNegative() || context.sleepUnlessPreempted(wait)) {
            PausedWrites.Result result =
                    new PausedWrites(context).restore(plan.restoreWrites(), context.lease(), Duration.ZERO);
            if (!result.isRestored()) {
                progress.addError(result.description());
            }
            return result.isRestored();
        }
        return false;
    }

    private void addErrors(PlanReport report) {
        report.failures().forEach(steps -> progress.addError(steps.describeState()));
    }
}
