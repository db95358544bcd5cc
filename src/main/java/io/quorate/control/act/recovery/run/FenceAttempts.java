package io.quorate.control.act.recovery.run;

import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Makes a failover's first attempt to fence a server, and hands a failed attempt to the reconciler. The failover and
 * the reconciler both take a per-server lock here, so that their statements normally do not interleave. An overlap is
 * safe: each attempt only restricts the server, and never kills sessions of Quorate's account. Each Quorate node has
 * one instance of this class. Thread-safe.
 */
public final class FenceAttempts {

    /**
     * The longest wait for another task that is fencing the same server. This is several times what fencing a
     * responsive server takes. A slower task is probably stuck on a dead connection, and the server must not stay
     * writable because of that.
     */
    private static final Duration LOCK_TIMEOUT = Duration.ofMillis(500);

    /** The exclusive right to fence a server. Closing the lock lets the next task proceed. */
    public interface FenceLock extends AutoCloseable {
        @Override
        void close();
    }

    private final Map<InstanceKey, CompletableFuture<Boolean>> releaseOfLatestLockByServer = new ConcurrentHashMap<>();
    private volatile Consumer<FenceAttempt> retryHandler = attempt -> {};

    /** The timeline message that explains why {@link #fenceCandidate} is called. */
    public static String candidateFenceMessage(InstanceKey candidate) {
        return candidate + " became unreachable during promotion and may be writable; fencing it";
    }

    /** Sets the callback that receives failed attempts and retries them. The callback must not block. */
    public void setRetryHandler(Consumer<FenceAttempt> reconciler) {
        retryHandler = reconciler;
    }

    /** Runs the plan in the background, so that a hung server cannot delay the recovery. */
    public void fence(RecoveryContext context, Plan fencingPlan) {
        if (!fencingPlan.isEmpty()) {
            start(new FenceAttempt(context.services(), fencingPlan, context.lease(), context::record), context.tasks());
        }
    }

    /** Makes the first attempt in the background. */
    public void start(FenceAttempt attempt, Tasks tasks) {
        try {
            tasks.execute(() -> {
                if (!attempt.run()) {
                    retryHandler.accept(attempt);
                }
            });
        } catch (RejectedExecutionException nodeIsStopping) {
            // The fence is already committed, so the next leader enforces it.
        }
    }

    /**
     * Fences a candidate that became unreachable during its promotion and may be writable. The fence is first proposed
     * to the Raft log, where it precedes the promotion of any other candidate, and is then applied to the server in the
     * background.
     */
    public void fenceCandidate(RecoveryContext context, InstanceKey candidate, Plan fencingPlan) {
        var _ = new StatusWriter(context.services().log(), context.tasks())
                .commit(context.request().uid(), candidate, ServerStatus.Event.FENCE, candidateFenceMessage(candidate))
                .whenComplete((outcome, failure) -> {
                    if (failure != null) {
                        context.record("Failed to store the fence of " + candidate
                                + "; check that it is read-only when it returns: " + failure.getMessage());
                    }
                    fence(context, fencingPlan);
                });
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
