package io.quorate.control.act.recovery.run;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.executor.StepOutcome;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the fences of this node: those of recoveries, of the reconciler, and of an isolated data center. Fences of one
 * server take turns, so that their statements normally do not interleave. An overlap is safe: each attempt only
 * restricts the server, and never kills sessions of Quorate's account. Thread-safe.
 */
public final class FenceExecutor {

    private static final Logger LOG = LoggerFactory.getLogger(FenceExecutor.class);

    /** How long the statement of {@link #setReadOnly} may wait for locks. */
    public static final Duration READ_ONLY_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The longest wait for another task that is fencing the same server. This is several times what fencing a
     * responsive server takes. A slower task is probably stuck on a dead connection, and the server must not stay
     * writable because of that.
     */
    private static final Duration LOCK_TIMEOUT = Duration.ofMillis(500);

    /** Retries wait for no probe, because a hung server can resume, and a crashed one can restart, at any moment. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

    /** After this time, the reconciler alone enforces the fence, from the server's status. */
    private static final Duration RETRY_PERIOD = Duration.ofMinutes(1);

    /** The server may still be writable. */
    public static final class Failed extends Exception {
        private static final long serialVersionUID = 1;

        public final boolean isEffectUnknown;

        public Failed(String reason, boolean isEffectUnknown) {
            super(reason);
            this.isEffectUnknown = isEffectUnknown;
        }
    }

    /** Whether a retry that is due should run. */
    public enum Retry {
        NOW,
        LATER,
        NEVER
    }

    /** The exclusive right to fence a server. Closing the lock lets the next task proceed. */
    public interface FenceLock extends AutoCloseable {
        @Override
        void close();
    }

    private final Map<InstanceKey, CompletableFuture<Boolean>> releaseOfLatestLockByServer = new ConcurrentHashMap<>();
    private volatile Function<InstanceKey, Retry> retryRule = _ -> Retry.NEVER;

    /** The timeline message that explains why {@link #fenceCandidate} is called. */
    public static String candidateFenceMessage(InstanceKey candidate) {
        return candidate + " became unreachable during promotion and may be writable; fencing it";
    }

    static Plan readOnlyPlan(InstanceKey key, Duration timeout, Optional<Step> laterStep) {
        Step fence = new Step.SetReadOnly(
                key, /* readOnly= */ true, /* superReadOnly= */ true, timeout, /* isForced= */ true);
        List<Step> steps = Stream.concat(Stream.of(fence), laterStep.stream()).toList();
        return Plan.of("Set " + key + " read-only", new ServerSteps(key, ServerSteps.FailurePolicy.REPORT_ONLY, steps));
    }

    public void setRetryRule(Function<InstanceKey, Retry> rule) {
        retryRule = rule;
    }

    /**
     * Sets {@code super_read_only} even if commits are waiting for semi-sync, and then runs the later step, whose failure
     * is only logged. Makes one attempt, and blocks. Returns false if the guard has rejected a step.
     */
    public boolean setReadOnly(
            RecoveryServices services, InstanceKey key, Optional<Step> laterStep, WriteClaim claim, StepGuard guard)
            throws Failed {
        return run(services, readOnlyPlan(key, READ_ONLY_TIMEOUT, laterStep), claim, guard, _ -> {});
    }

    private boolean run(
            RecoveryServices services, Plan plan, WriteClaim claim, StepGuard guard, Consumer<String> timeline)
            throws Failed {
        PlanReport report;
        try (FenceLock _ = acquireLock(serverOf(plan), services.tasks());
                ServerWriters writers = new ServerWriters(services.gateways(), services.tasks(), claim)) {
            report = new PlanExecutor(writers, services.tasks()).run(plan, guard, step -> {
                if (step.outcome().isSuccessful()) {
                    timeline.accept(step.describe());
                }
            });
        }
        // A rejection is not recorded, because a node that has lost its leadership cannot write to the timeline.
        if (report.failures().isEmpty() || !report.mayContinue().isAllowed()) {
            return report.mayContinue().isAllowed();
        }
        ServerStepsReport steps = report.failures().getFirst();
        if (!steps.hasCompleted(Step.SetReadOnly.class)) {
            StepOutcome outcome = steps.failure().orElseThrow().outcome();
            throw new Failed(
                    steps.describeState(), outcome instanceof StepOutcome.Failed failed && failed.isEffectUnknown());
        }
        LOG.warn("{} is read-only, but not fully fenced: {}", steps.key(), steps.describeState());
        timeline.accept("the server is read-only, but not fully fenced: " + steps.describeState());
        return true;
    }

    /**
     * Runs the plan in the background, so that a hung server cannot delay the recovery. The retries outlast the recovery.
     * A host that stays unreachable can only be fenced by a hook.
     */
    public void fence(RecoveryContext context, Plan plan) {
        if (!plan.isEmpty()) {
            start(context.services(), plan, context.lease(), context::record);
        }
    }

    public void start(RecoveryServices services, Plan plan, StepGuard lease, Consumer<String> timeline) {
        BooleanSupplier attempt = recoveryAttempt(services, plan, lease, timeline);
        try {
            services.tasks().execute(() -> {
                if (!attempt.getAsBoolean()) {
                    retry(attempt, serverOf(plan), services.tasks());
                }
            });
        } catch (RejectedExecutionException nodeIsStopping) {
            // The fence is already committed, so the next leader enforces it.
        }
    }

    private void retry(BooleanSupplier attempt, InstanceKey server, Tasks tasks) {
        tasks.schedule(RETRY_INTERVAL, () -> {
            Retry retry = retryRule.apply(server);
            if (retry == Retry.LATER || (retry == Retry.NOW && !attempt.getAsBoolean())) {
                retry(attempt, server, tasks);
            }
        });
    }

    /** The attempt returns false if it should be repeated. It stops once the server has rejoined, is released or is promoted again. */
    BooleanSupplier recoveryAttempt(RecoveryServices services, Plan plan, StepGuard lease, Consumer<String> timeline) {
        InstanceKey server = serverOf(plan);
        boolean hadStatus = hasUnresolvedStatus(services, server);
        StepGuard isWanted = () ->
                Verdict.refusedIf(hadStatus && !hasUnresolvedStatus(services, server), server + " is no longer fenced");
        WriteClaim claim = new WriteClaim(WriteClaim.Kind.FENCE, "fence", lease, isWanted);
        Instant deadline = services.now().plus(RETRY_PERIOD);
        return () -> {
            try {
                run(services, plan, claim, lease.and(isWanted), timeline);
            } catch (Failed e) {
                if (!services.now().isAfter(deadline)) {
                    return false;
                }
                timeline.accept("failed to set the server read-only: " + e.getMessage());
            }
            return true;
        };
    }

    private static boolean hasUnresolvedStatus(RecoveryServices services, InstanceKey server) {
        ServerStatuses statuses = services.state().serverStatuses();
        return statuses.of(server).filter(ServerStatus::isUnresolved).isPresent();
    }

    private static InstanceKey serverOf(Plan plan) {
        return plan.servers().iterator().next();
    }

    /**
     * Fences a candidate that became unreachable during its promotion and may be writable. Waits for the fence's commit,
     * which precedes the promotion of any other candidate. The fence is then applied in the background, even if that commit has failed.
     */
    public Verdict fenceCandidate(RecoveryContext context, InstanceKey candidate, Plan fencingPlan) {
        Verdict stored = context.tasks()
                .await(new StatusWriter(context.services().log(), context.tasks())
                        .commit(
                                context.request().uid(),
                                candidate,
                                ServerStatus.Event.FENCE,
                                candidateFenceMessage(candidate))
                        .handle((_, failure) -> failure == null
                                ? Verdict.allowed()
                                : Verdict.unknown(
                                        "failed to store the fence of " + candidate + ": " + failure.getMessage())));
        fence(context, fencingPlan);
        return stored;
    }

    /** Waits briefly until no other task of this node is fencing the server. */
    public FenceLock acquireLock(InstanceKey server, Tasks tasks) {
        CompletableFuture<Boolean> lockReleased = new CompletableFuture<>();
        CompletableFuture<Boolean> previousRelease = releaseOfLatestLockByServer.put(server, lockReleased);
        if (previousRelease != null) {
            tasks.waitFor(previousRelease, LOCK_TIMEOUT);
        }
        return () -> {
            releaseOfLatestLockByServer.remove(server, lockReleased);
            lockReleased.complete(true);
        };
    }
}
