package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.StepReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a failover's plan to fence one server. The plan may be retried for a minute, even after the recovery has ended.
 * Beyond that minute, the fence is enforced from the server's status in the replicated state. A host that stays
 * unreachable can only be fenced by a hook.
 */
public final class FenceAttempt {

    private static final Duration MAX_RETRY_DURATION = Duration.ofMinutes(1);

    private final RecoveryServices services;
    private final Plan plan;
    private final InstanceKey server;
    private final StepGuard lease;
    private final StepGuard isStillFenced;
    private final Consumer<String> timeline;
    private final Instant deadline;

    /** @param plan changes exactly one server */
    public FenceAttempt(RecoveryServices services, Plan plan, StepGuard lease, Consumer<String> timeline) {
        this.services = services;
        this.plan = plan;
        this.server = plan.servers().iterator().next();
        this.lease = lease;
        this.isStillFenced = isNeitherRejoinedNorReleased() ? this::reasonToStopFencing : StepGuard.ALLOW_ALL;
        this.timeline = timeline;
        this.deadline = services.tasks().instant().plus(MAX_RETRY_DURATION);
    }

    public InstanceKey server() {
        return server;
    }

    /** Runs the plan once, and returns false if it should be run again. Blocks. */
    public boolean run() {
        PlanReport report;
        try (FenceAttempts.FenceLock fenceLock = services.activity().fences().acquireLock(server, services.tasks());
                ServerWriters writers = services.writers(WriteClaim.Kind.FENCE, "fence", lease, isStillFenced)) {
            report = new PlanExecutor(writers, services.tasks())
                    .run(plan, lease.and(isStillFenced), this::recordSuccess);
        }
        // Stop if the plan succeeded or was interrupted. An interruption is not recorded, because a node that has lost
        // its leadership cannot write to the timeline.
        if (report.failures().isEmpty() || report.guardRejection().isPresent()) {
            return true;
        }
        // Retry only while the server is not yet read-only. A failure of a later step does not justify running the
        // whole plan again.
        boolean isReadOnly = report.servers().stream().anyMatch(steps -> steps.hasCompleted(Step.SetReadOnly.class));
        if (!isReadOnly && !services.tasks().instant().isAfter(deadline)) {
            return false;
        }
        timeline.accept((isReadOnly
                        ? "the server is read-only, but not fully fenced: "
                        : "failed to set the server read-only: ")
                + report.failures().get(0).describeState());
        return true;
    }

    private void recordSuccess(StepReport step) {
        if (step.outcome().isSuccessful()) {
            timeline.accept(step.describe());
        }
    }

    /**
     * Returns a reason to stop fencing once the server has rejoined, was released by an operator or is being promoted
     * again.
     */
    private Optional<String> reasonToStopFencing() {
        return isNeitherRejoinedNorReleased() ? Optional.empty() : Optional.of(server + " is no longer fenced");
    }

    private boolean isNeitherRejoinedNorReleased() {
        return services.log()
                .state()
                .recoveries()
                .serverStatuses()
                .of(server)
                .filter(ServerStatus::isUnresolved)
                .isPresent();
    }
}
