package io.quorate.control.act.recovery.run.control;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryOutcome.NotAttempted;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Verdict;
import io.quorate.model.claims.Claim;
import io.quorate.model.claims.ClaimPriority;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts every recovery of this node: automatic, requested, forced, planned and resumed. Tracks which recoveries are
 * running, and cancels those that a failover pre-empts. Thread-safe.
 */
public final class RecoveryRunner {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryRunner.class);
    private static final int MAX_ATTEMPTS_PER_LEADER = 4;

    private final RecoveryServices services;
    private final Function<RecoveryContext, Procedure> takeoverResumer;
    private final Map<String, RecoveryLifecycle> runningByUid = new ConcurrentSkipListMap<>();

    /**
     * Maps each recovery UID to a future that completes when this node's work on that recovery has ended. Also covers
     * pending hooks that this node runs for an earlier leader.
     */
    private final Map<String, CompletableFuture<?>> completionsByUid = new ConcurrentHashMap<>();

    /**
     * The UIDs of recoveries that this leader must not resume. If the task of such a recovery exits while the Raft log
     * still shows the recovery as running, the leader abandons it.
     */
    private final Set<String> notResumableUids = ConcurrentHashMap.newKeySet();

    private final RecoveryPacer pacer;
    private volatile Optional<String> stopReason = Optional.empty();

    /** @param takeoverResumer creates the procedure that finishes an interrupted takeover */
    public RecoveryRunner(RecoveryServices services, Function<RecoveryContext, Procedure> takeoverResumer) {
        this.services = services;
        this.takeoverResumer = takeoverResumer;
        this.pacer = new RecoveryPacer(services.tasks(), completionsByUid::size);
    }

    public RecoveryPacer pacer() {
        return pacer;
    }

    /** A UID in orchestrator's form: nanoseconds, a colon and 64 hexadecimal digits. */
    public String newUid() {
        Instant now = services.now();
        byte[] random = new byte[32];
        services.tasks().random().nextBytes(random);
        return now.getEpochSecond() * 1_000_000_000L + now.getNano() + ":"
                + HexFormat.of().formatHex(random);
    }

    /** Starts the recovery in the background. The returned stage never completes exceptionally. */
    public CompletionStage<RecoveryOutcome> start(RecoveryRequest request) {
        FailureSummary failure = request.failure();
        LOG.info(
                "{} of {}: {} [recoveryId={}]",
                failure.analysis(),
                failure.key(),
                failure.description(),
                request.uid());
        RecoveryLifecycle recovery = admit(request, procedureFor(request));
        // A request without a kind only runs the detection hooks. A large outage causes many such requests at once, so
        // they use the bounded hook pool.
        Executor executor = request.kind().isPresent() ? services.tasks() : services.hookExecutor();
        try {
            return CompletableFuture.supplyAsync(() -> runAdmitted(recovery), executor)
                    .exceptionally(error -> onUnexpectedExit(request, error));
        } catch (RejectedExecutionException nodeIsStopping) {
            release(request.uid());
            return CompletableFuture.completedStage(new NotAttempted(request.uid(), "this node is stopping"));
        }
    }

    /** Blocks until the recovery has ended. */
    public RecoveryOutcome run(RecoveryRequest request) {
        return run(request, procedureFor(request));
    }

    /** Runs a procedure that was planned beforehand, and blocks until it has ended. */
    public RecoveryOutcome run(RecoveryRequest request, Function<RecoveryContext, Procedure> procedure) {
        return runAdmitted(admit(request, procedure));
    }

    private Function<RecoveryContext, Procedure> procedureFor(RecoveryRequest request) {
        return request.isTakeover() ? takeoverResumer : Procedures::of;
    }

    private RecoveryLifecycle admit(RecoveryRequest request, Function<RecoveryContext, Procedure> procedure) {
        RecoveryLifecycle recovery = new RecoveryLifecycle(
                request,
                services,
                procedure,
                () -> stopReason.map(Verdict::refused).orElseGet(Verdict::allowed));
        completionsByUid.put(request.uid(), new CompletableFuture<>());
        runningByUid.put(request.uid(), recovery);
        return recovery;
    }

    private RecoveryOutcome runAdmitted(RecoveryLifecycle recovery) {
        RecoveryRequest request = recovery.request();
        try {
            RecoveryOutcome outcome = recovery.run();
            // The registration may have been committed although its reply was lost. The operator has been told that
            // nothing was attempted, so the recovery must not be resumed later.
            if (outcome instanceof NotAttempted && isOperatorCommand(request)) {
                notResumableUids.add(request.uid());
            }
            return outcome;
        } catch (RuntimeException e) {
            return onUnexpectedExit(request, e);
        } finally {
            release(request.uid());
        }
    }

    private static RecoveryOutcome onUnexpectedExit(RecoveryRequest request, Throwable error) {
        LOG.error(
                "Recovery {} of {} exited unexpectedly",
                request.uid(),
                request.failure().key(),
                error);
        return new RecoveryOutcome.Interrupted(request.uid(), "internal error: " + error);
    }

    private void release(String uid) {
        runningByUid.remove(uid);
        notResumableUids.removeIf(otherUid -> !otherUid.equals(uid)
                && !runningByUid.containsKey(otherUid)
                && history()
                        .recovery(otherUid)
                        .filter(RecoveryRecord::isRunning)
                        .isEmpty());
        Optional.ofNullable(completionsByUid.remove(uid)).ifPresent(completion -> completion.complete(null));
    }

    /** Runs the post-recovery hooks that an earlier leader left pending. Does not block. */
    void runPendingHooks(RecoveryRecord recovery, Runnable onInterruption) {
        completionsByUid.put(recovery.uid(), new CompletableFuture<>());
        services.hookExecutor().execute(() -> {
            try {
                PostHooks.runPending(recovery, services, onInterruption);
            } finally {
                release(recovery.uid());
            }
        });
    }

    /** Whether this node is currently running the recovery or its hooks. */
    boolean isRunning(String uid) {
        return completionsByUid.containsKey(uid);
    }

    /**
     * Whether the recovery may be resumed. The attempts of each leader are limited, so that a recurring error does not
     * cause an endless series of them.
     */
    boolean mayResume(RecoveryRecord recovery) {
        long epoch = services.log().leadership().epoch();
        long attemptCount = history().attemptsUpTo(recovery).stream()
                .filter(attempt -> attempt.epoch() == epoch)
                .count();
        return recovery.epoch() != epoch
                || (attemptCount < MAX_ATTEMPTS_PER_LEADER && !notResumableUids.contains(recovery.uid()));
    }

    /**
     * Whether this node is running the detection hooks or a recovery for the server. If the wanted recovery is a
     * failover, a recovery that the failover pre-empts does not count.
     */
    public boolean isBusy(InstanceKey failedServer, Optional<RecoveryKind> wantedKind) {
        boolean isFailover = wantedKind.filter(RecoveryKind::replacesPrimary).isPresent();
        return requestsFor(failedServer).anyMatch(other -> !(isFailover && yieldsToFailover(other)));
    }

    /**
     * The running requests for the server, without planned takeovers and forced failovers. The Raft log already blocks
     * other recoveries while those run, and their post-recovery hooks must not delay a new recovery.
     */
    private Stream<RecoveryRequest> requestsFor(InstanceKey failedServer) {
        return runningByUid.values().stream()
                .map(RecoveryLifecycle::request)
                .filter(request -> request.failure().key().equals(failedServer) && !isOperatorCommand(request));
    }

    /** A planned takeover or a forced failover. */
    private static boolean isOperatorCommand(RecoveryRequest request) {
        return request.failure().trigger() != FailureSummary.Trigger.DIAGNOSIS
                && request.predecessor().isEmpty();
    }

    private static boolean yieldsToFailover(RecoveryRequest request) {
        return request.kind()
                .map(ClaimPriority::of)
                .filter(ClaimPriority.FAILOVER::preempts)
                .isPresent();
    }

    /**
     * Like {@link #preempt}. Refuses while cancelled work, or the detection hooks of a request for the same server, are still
     * running. Both should end shortly.
     */
    public Verdict cancelAndCheckIdle(InstanceKey failedServer, String clusterName, RecoveryKind kind) {
        Verdict cancellation = preempt(failedServer, clusterName, kind);
        return requestsFor(failedServer)
                        .anyMatch(other -> history().recovery(other.uid()).isEmpty())
                ? Verdict.refused(
                        "its failure detection hooks are still running (" + HookPoint.ON_FAILURE_DETECTION.key() + ")")
                : cancellation;
    }

    /**
     * Cancels the takeovers and recoveries of a lower priority than this kind, so that a cluster without a primary does
     * not wait for them. Does not block.
     *
     * @return an objection while the Raft log still shows a cancelled recovery as running
     */
    public Verdict preempt(InstanceKey failedServer, String clusterName, RecoveryKind kind) {
        List<RecoveryRecord> lowerRecoveries = history().running().stream()
                .filter(other -> ClaimPriority.of(kind).preempts(ClaimPriority.of(other.kind()))
                        && Claim.covers(other, clusterName, failedServer))
                .toList();
        if (lowerRecoveries.isEmpty()) {
            return Verdict.allowed();
        }
        Set<String> blockingUids =
                lowerRecoveries.stream().map(RecoveryRecord::uid).collect(Collectors.toSet());
        runningByUid.values().stream()
                .filter(other -> yieldsToFailover(other.request()))
                .filter(other -> blockingUids.contains(other.request().uid())
                        || other.request().failure().clusterName().equals(clusterName))
                .forEach(other -> other.cancel("the failure of " + failedServer + " takes priority"));
        // If the reply to a registration is lost, the Raft log shows a running recovery that no task works on. Abandon
        // such a recovery, unless it is a takeover: InterruptedRecoveries must finish or undo that.
        lowerRecoveries.stream()
                .filter(other -> !other.isPlanned()
                        && other.epoch() == services.log().leadership().epoch())
                .filter(other -> requestsFor(other.failure().key()).findAny().isEmpty())
                .forEach(orphan -> services.log().propose(Abandonment.of(orphan, services.now())));
        RecoveryRecord firstCancelled = lowerRecoveries.get(0);
        return Verdict.refused("recovery " + firstCancelled.id() + " of "
                + firstCancelled.failure().key() + " ("
                + firstCancelled.failure().analysis() + ") was cancelled but is still running");
    }

    /** Cancels one recovery, if it is running on this node. */
    public void cancel(String uid, String reason) {
        Optional.ofNullable(runningByUid.get(uid)).ifPresent(recovery -> recovery.cancel(reason));
    }

    /** Completes when the recoveries that are running now have ended, with their hooks. */
    public CompletionStage<Void> allEnded() {
        return CompletableFuture.allOf(completionsByUid.values().toArray(CompletableFuture[]::new));
    }

    /**
     * Prevents all recoveries of this node from changing any more servers. Unfinished recoveries are left to the next
     * leader.
     */
    public void stop() {
        stopReason = Optional.of("the recovery was stopped");
    }

    private RecoveryHistory history() {
        return services.state().recoveries();
    }
}
