package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.IntentChange;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.reconcile.plan.ConvergenceRule;
import io.quorate.control.act.reconcile.plan.ReplicaRepair;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.converge.NextAction;
import io.quorate.control.act.recovery.plan.converge.NextAction.Adopt;
import io.quorate.control.act.recovery.plan.converge.NextAction.Done;
import io.quorate.control.act.recovery.plan.converge.NextAction.NeedsOperator;
import io.quorate.control.act.recovery.plan.converge.NextAction.RejoinBelow;
import io.quorate.control.act.recovery.plan.converge.NextAction.Wait;
import io.quorate.control.act.recovery.run.ConvergenceLoop;
import io.quorate.control.act.recovery.run.LoweredTimeouts;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.StepJournal;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecordEntry.ReplacedSource;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.intent.ServerIntent;
import io.quorate.model.intent.ServerIntent.Role;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Brings one server to its intent after its recovery has ended. The same object makes every attempt for one recovery.
 * Blocks the calling thread. Not for concurrent use.
 */
final class ConvergenceAction {

    static final String CLAIM_HOLDER = "convergence";

    private static final int MAX_BACKOFF_SECONDS = 30;
    private static final Duration REJOIN_RETRY_DELAY = Duration.ofSeconds(10);

    /** Retries can last for days, and must not fill the recovery's timeline. */
    private static final int MAX_TIMELINE_ENTRIES = 10;

    private final RecoveryServices services;
    private final InstanceKey key;
    private final String recoveryUid;
    private final Predicate<InstanceKey> isUnreachable;
    private final Function<OperationRequest, OperationReport> operationRunner;
    private final StepJournal journal;
    private final AwaitedAcknowledger awaitedAcknowledger;
    private final Set<String> recordedReasons = new HashSet<>();

    /** Whether the replica was found running, although no stored entry says so. An attempt that fails half-way leaves it stopped. */
    private boolean wasRunning;

    private boolean isReplicating;
    private int planCount;
    private int failureCount;
    private Duration retryDelay = Duration.ZERO;

    ConvergenceAction(
            RecoveryServices services,
            ServerRepair.Converge repair,
            Predicate<InstanceKey> isUnreachable,
            Function<OperationRequest, OperationReport> operationRunner) {
        this.services = services;
        this.key = repair.key();
        this.recoveryUid = repair.entry().recoveryUid();
        this.isUnreachable = isUnreachable;
        this.operationRunner = operationRunner;
        this.journal = new StepJournal(recoveryUid, services.log(), services.tasks());
        this.awaitedAcknowledger = new AwaitedAcknowledger(services, journal::record);
        journal.open();
    }

    String recoveryUid() {
        return recoveryUid;
    }

    /** Makes one attempt, and returns the minimum time until the next. */
    Duration attempt(ServerRepair.Converge repair, LeaderLease lease) {
        retryDelay = Duration.ZERO;
        StepGuard guard = lease.and(() ->
                ConvergenceRule.mayChange(repair, state(), services.activity().isMoving(key), services.now()));
        if (!guard.allows()) {
            return retryDelay;
        }
        awaitedAcknowledger.watch(repair);
        int earlierPlans = planCount;
        NextAction action = converge(repair, guard);
        if (!guard.allows()) {
            return retryDelay;
        }
        if (planCount > earlierPlans) {
            backOff();
        }
        if (action instanceof RejoinBelow rejoin) {
            action = rejoin(rejoin.source());
        }
        if (action instanceof Wait wait) {
            recordWait(wait.reason());
            awaitedAcknowledger.releaseIfOverdue(repair, guard);
        } else {
            finish(repair.entry(), action);
        }
        return retryDelay;
    }

    private NextAction converge(ServerRepair.Converge repair, StepGuard guard) {
        RecoveryPolicy policy =
                services.policies().of(repair.intent().primary().toString()).recovery();
        try {
            return new ConvergenceLoop(
                            services,
                            services.gateways(),
                            policy,
                            /* isInRecovery= */ false,
                            isUnreachable,
                            replica -> Optional.empty(),
                            plan -> run(plan, repair, guard))
                    .run(key, planCount > 0, server -> {
                        isReplicating = server.isReplicating();
                        wasRunning |= (repair.entry().previous().isEmpty()
                                        || (repair.entry().isOfFailover()
                                                && repair.entry().isStoppedReplica()))
                                && isRunning(server, repair.entry());
                        return repair.intent().with(key, entry(repair));
                    });
        } catch (ServerException e) {
            backOff();
            boolean isLost = e.failure().kind() == ProbeFailure.Kind.REFUSED
                    && repair.entry().role() == Role.REPLICA
                    && repair.entry().previous().isEmpty()
                    && state().recordOf(key).get(PendingRestart.class).isEmpty()
                    && state().recoveries()
                            .recovery(recoveryUid)
                            .flatMap(RecoveryRecord::result)
                            .filter(result -> result.lostReplicas().contains(key))
                            .isPresent();
            return isLost ? new NeedsOperator("it is down") : new Wait("it is unreachable");
        }
    }

    private boolean isRunning(Instance server, ServerIntent entry) {
        return server.channels().stream()
                .filter(channel -> entry.knownSources().contains(channel.source()))
                .anyMatch(channel -> !channel.isStoppedByOperator()
                        || (channel.sqlThread().isRunning()
                                && state().recordOf(key)
                                        .get(ReconnectIntent.class)
                                        .isPresent()));
    }

    private ServerIntent entry(ServerRepair.Converge repair) {
        return wasRunning ? repair.entry().withThreads(ServerIntent.Threads.BOTH) : repair.entry();
    }

    private PlanReport run(Plan plan, ServerRepair.Converge repair, StepGuard guard) {
        if (wasRunning && guard.allows()) {
            storedEntry()
                    .filter(stored -> stored.equals(repair.entry()) && stored.isStoppedReplica())
                    .ifPresent(stored ->
                            services.commit(new IntentChange.DropServerIntent(key, stored, /* isRolledBack= */ false)));
            if (storedEntry().isEmpty()) {
                services.commit(new IntentChange.AddServerIntent(repair.intent().primary(), key, entry(repair)));
            }
        }
        try (ServerWriters writers = services.writers(WriteClaim.Kind.REPAIR, CLAIM_HOLDER, guard, guard)) {
            PlanReport report = new PlanExecutor(
                            writers,
                            services.tasks(),
                            LoweredTimeouts.forStartsIn(
                                    repair.intent().primary().toString(), services))
                    .run(plan, guard, step -> {});
            planCount++;
            if (report.ranToCompletion() && failureCount < MAX_TIMELINE_ENTRIES) {
                report.servers().forEach(server -> server.steps().forEach(step -> journal.record(step.describe())));
            }
            return report;
        }
    }

    private NextAction rejoin(InstanceKey source) {
        retryDelay = REJOIN_RETRY_DELAY;
        OperationReport report =
                operationRunner.apply(OperationRequest.of(new Rejoin(key, source), WritesToRestore.TAG));
        if (report instanceof OperationReport.Refused refused) {
            return ReplicaRepair.isTemporary(refused.refusal())
                            || List.of(RefusalCode.NO_SUITABLE_SERVER, RefusalCode.WRONG_STATE)
                                    .contains(refused.refusal().code())
                    ? new Wait(refused.refusal().message())
                    : new NeedsOperator(refused.refusal().message());
        }
        planCount++;
        return report instanceof OperationReport.FinishedRun run && run.isDone()
                ? new Done()
                : new Wait("its rejoin has failed");
    }

    /** Records the result, and removes the entry with the status that announces it. */
    private void finish(ServerIntent entry, NextAction action) {
        String message = describe(entry, action);
        Optional<ServerStatus> pending = state().serverStatuses().of(key).filter(ServerStatus::isRepointPending);
        if (pending.isPresent()) {
            services.tasks()
                    .await(new StatusWriter(services.log(), services.tasks())
                            .commit(
                                    pending.get(),
                                    action instanceof Done || (action instanceof Adopt && isReplicating)
                                            ? ServerStatus.Event.REJOINED
                                            : ServerStatus.Event.LOST,
                                    message));
        } else if (action instanceof NeedsOperator
                && entry.role() == Role.CANDIDATE
                && entry.wantedSource().isPresent()
                && !state().serverStatuses().isFenced(key)) {
            // Without a source and a status, the server would look like a cluster of its own.
            services.tasks()
                    .await(new StatusWriter(services.log(), services.tasks())
                            .commit(recoveryUid, key, ServerStatus.Event.LOST, message));
        } else if (planCount > 0 || !(action instanceof Done)) {
            journal.record(message);
        }
        if (action instanceof Adopt) {
            RepairAudit.record(services, "adopt-change", key, message);
        } else if (action instanceof Done
                && planCount > 0
                && entry.wantedSource().isPresent()
                && (entry.isRollback() || entry.role() == Role.CANDIDATE)) {
            RepairAudit.record(services, "undo-recovery", key, message);
        }
        storedEntry()
                .filter(stored -> stored.recoveryUid().equals(recoveryUid)
                        && stored.wantedSource().equals(entry.wantedSource()))
                .ifPresent(stored -> services.commit(
                        new IntentChange.DropServerIntent(key, stored, action instanceof Done && entry.isRollback())));
        if (entry.role() == Role.CANDIDATE && storedEntry().isEmpty()) {
            // A leader of the last release has stored this tag, and the migration would revive the work from it.
            RecordChange.remove(
                            key,
                            state().recordOf(key),
                            entry.isOfFailover() ? WritesToRestore.class : ReplacedSource.class)
                    .ifPresent(services::commit);
        }
    }

    private String describe(ServerIntent entry, NextAction action) {
        if (action instanceof Adopt adopt) {
            return key + " keeps a change that Quorate did not make: " + adopt.change();
        }
        if (action instanceof NeedsOperator needed) {
            return key + " cannot be repointed and keeps its source: " + needed.reason();
        }
        if (entry.wantedSource().isEmpty()) {
            return key + " is disconnected from the old primary";
        }
        return entry.isRollback()
                ? "the replication of " + key + " is restored"
                : "background repointing of " + key + " is complete";
    }

    private void recordWait(String reason) {
        if (recordedReasons.size() < MAX_TIMELINE_ENTRIES && recordedReasons.add(reason)) {
            journal.record(key + " is not repointed yet: " + reason);
        }
    }

    private void backOff() {
        failureCount = Math.min(failureCount + 1, MAX_BACKOFF_SECONDS);
        retryDelay = Duration.ofSeconds(failureCount);
    }

    private Optional<ServerIntent> storedEntry() {
        return state().clusterIntents().entryOf(key);
    }

    private ReplicatedState state() {
        return services.state();
    }
}
