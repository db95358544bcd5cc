package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.executor.ClaimGuard;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.reconcile.plan.SemiSyncRules;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncGoal;
import io.quorate.control.act.recovery.run.LoweredTimeouts;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.act.recovery.run.semisync.SemiSyncExecutor;
import io.quorate.control.act.recovery.run.semisync.SemiSyncSchedule;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out each kind of {@link ServerRepair}. Blocks the calling thread. */
final class RepairActions {

    private static final Logger LOG = LoggerFactory.getLogger(RepairActions.class);
    private static final Duration RESTORE_RETRY_INTERVAL = Duration.ofSeconds(3);

    private final RecoveryServices services;
    private final ForcedReconnects reconnects;
    private final Function<OperationRequest, CompletionStage<OperationReport>> startOperation;
    private final Consumer<RecoveryRecord> resumeRecovery;
    private final Consumer<Set<InstanceKey>> probeNow;
    private final Predicate<InstanceKey> isUnreachable;
    private final Instant startedAt;
    private final SemiSyncSchedule semiSyncSchedule = new SemiSyncSchedule();
    private volatile boolean isStopped;

    RepairActions(
            RecoveryServices services,
            ForcedReconnects reconnects,
            Function<OperationRequest, CompletionStage<OperationReport>> startOperation,
            Consumer<RecoveryRecord> resumeRecovery,
            Consumer<Set<InstanceKey>> probeNow,
            Predicate<InstanceKey> isUnreachable) {
        this.services = services;
        this.reconnects = reconnects;
        this.startOperation = startOperation;
        this.resumeRecovery = resumeRecovery;
        this.probeNow = probeNow;
        this.isUnreachable = isUnreachable;
        this.startedAt = services.now();
        services.activity().setReconnector(reconnects::startRepair);
    }

    void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    /**
     * @param lease this node's leadership when the rule was evaluated
     * @return the minimum time until the same rule may repair this server again
     */
    Duration run(ServerRepair repair, RepairMemory memory, LeaderLease lease) {
        if (!lease.allows()) {
            return Duration.ZERO;
        }
        switch (repair) {
            case ServerRepair.FenceRepair fence -> new StatusAction(services, fence, lease, isUnreachable).run(memory);
            case ServerRepair.ResolveUnfinishedFailover resolution ->
                new UnfinishedFailoverAction(services, resolution, lease, isUnreachable).run(memory);
            case ServerRepair.FinishReconnect finish ->
                reconnects.finishOrphanedReconnect(
                        finish.replica(),
                        finish.channel(),
                        endedReconnect -> probeNow.accept(Set.of(endedReconnect.replica())));
            case ServerRepair.RestoreNetTimeout restore -> {
                restoreNetTimeout(restore, lease);
                return RESTORE_RETRY_INTERVAL;
            }
            case ServerRepair.EndIsolationFence endFence -> new IsolationAction(services, endFence, lease).run();
            case ServerRepair.Converge converge -> {
                return converge(converge, memory, lease);
            }
            case ServerRepair.Commit commit -> services.commit(commit.change());
            case ServerRepair.ReadRestart read -> {
                return new RestartReader(services, read.server(), read.end()).run(probeNow);
            }
            case ServerRepair.CompareRestart compare -> {
                return new HistoryComparison(services, probeNow).run(compare);
            }
            case ServerRepair.CompareReplica compare -> {
                return new HistoryComparison(services, probeNow).run(compare);
            }
            case ServerRepair.RejoinServer rejoin -> {
                return new RejoinAction(services, rejoin, memory.rejoins, this::runAndAwait, startedAt).run();
            }
            case ServerRepair.MaintainSemiSync maintain -> maintainSemiSync(maintain, lease);
            case ServerRepair.RepairReplication attempt -> {
                return new ReplicationRepairAction(services, attempt.operation().key(), lease, this::runAndAwait)
                        .attempt(attempt);
            }
            case ServerRepair.StoreRepairProgress store ->
                new ReplicationRepairAction(services, store.replica(), lease, this::runAndAwait)
                        .store(store.progress());
            case ServerRepair.ResumeRecovery resume -> {
                resumeRecovery.accept(resume.recovery());
                return resume.retryDelay();
            }
            case ServerRepair.FinishUndo finish -> {
                RepairAudit.record(services, "undo-recovery", finish.server(), finish.message());
                services.commit(new RemoveEntry(finish.server(), finish.undo()));
            }
            case ServerRepair.RunOperation operation -> {
                runOperation(operation, memory, lease);
                return operation.retryDelay();
            }
            case ServerRepair.AfterGracePeriod _ ->
                throw new IllegalArgumentException("Internal error: no action for " + repair);
        }
        return Duration.ZERO;
    }

    /**
     * Restores the {@code replica_net_timeout} stored in the replica's record, unless an operator has set another value
     * since. After a failure the entry is kept for the next attempt.
     */
    private void restoreNetTimeout(ServerRepair.RestoreNetTimeout repair, LeaderLease lease) {
        InstanceKey replica = repair.replica();
        try (ServerWriters writers = services.writers(
                WriteClaim.Kind.REPAIR,
                OriginalNetTimeout.TAG,
                lease,
                ClaimGuard.unlessRecovering(services.log(), replica))) {
            ServerWriter gateway = writers.to(replica);
            // Connect before checking the entry, the lease and the claims. Connecting can take seconds, in which any of
            // them can change.
            gateway.readStatus();
            long currentTimeout = gateway.netTimeout();
            if (services.state().recordOf(replica).entries().contains(repair.entry())
                    && lease.allows()
                    && Claims.recoveryOn(services.state(), replica).isEmpty()) {
                if (LoweredTimeouts.isLoweredValue(currentTimeout)) {
                    gateway.restoreNetTimeout(currentTimeout, repair.seconds());
                }
                services.commit(new RemoveEntry(replica, repair.entry()));
            }
        } catch (ServerException e) {
            LOG.warn("Cannot restore replica_net_timeout on {}: {}", replica, e.getMessage());
        }
    }

    private void maintainSemiSync(ServerRepair.MaintainSemiSync repair, LeaderLease lease) {
        Instant begunAt = services.now();
        SemiSyncGoal goal = repair.goal();
        SemiSyncExecutor.Owner owner = new SemiSyncExecutor.Owner(
                WriteClaim.Kind.REPAIR,
                "semi-sync",
                lease,
                () -> SemiSyncRules.mayContinue(services.state(), services.policies(), repair, begunAt)
                        .and(lease::check),
                server -> SemiSyncRules.mayChange(services.state(), repair.topology(), server, services.now()),
                _ -> {},
                probeNow);
        SemiSyncExecutor executor =
                new SemiSyncExecutor(services, semiSyncSchedule, owner, goal.source(), repair.topology());
        if (executor.hasWork(goal) && semiSyncSchedule.tryStart(goal.source(), repair.canWait(), begunAt)) {
            try {
                executor.run(_ -> goal);
            } finally {
                semiSyncSchedule.end(goal.source(), services.now());
            }
        }
    }

    private Duration converge(ServerRepair.Converge repair, RepairMemory memory, LeaderLease lease) {
        if (reconnects.isRunning(repair.key())) {
            // The reconnect could start the I/O thread again, and fetch events from the old primary.
            return Duration.ZERO;
        }
        ConvergenceAction action = memory.convergence
                .filter(earlier -> earlier.recoveryUid().equals(repair.entry().recoveryUid()))
                .orElseGet(() -> new ConvergenceAction(services, repair, isUnreachable, this::runAndAwait));
        memory.convergence = Optional.of(action);
        Duration delay = action.attempt(repair, lease);
        ReplicatedState state = services.state();
        if (state.clusterIntents().changing(repair.key()).isEmpty()) {
            // Without the intent, an older probe would look like a change by hand.
            probeNow.accept(Set.of(repair.key()));
        }
        return delay;
    }

    private void runOperation(ServerRepair.RunOperation repair, RepairMemory memory, LeaderLease lease) {
        ServerRepair.LogMessages messages = repair.messages();
        OperationReport report;
        try {
            report = runAndAwait(OperationRequest.of(repair.operation(), repair.lockOwner()));
        } catch (RuntimeException e) {
            LOG.warn("{}", messages.failureMessage(), e);
            return;
        }
        if (report instanceof OperationReport.FinishedRun ended && ended.isDone()) {
            if (messages.logsSuccessAsWarning()) {
                LOG.warn("{}", messages.successMessage());
            } else {
                LOG.info("{}", messages.successMessage());
            }
            repair.onSuccess().ifPresent(followUpRepair -> run(followUpRepair, memory, lease));
        } else if (report instanceof OperationReport.Refused refused) {
            LOG.info("{}: {}", messages.refusalMessage(), refused.refusal().message());
        } else {
            LOG.warn("{}", messages.failureMessage());
        }
    }

    private OperationReport runAndAwait(OperationRequest request) {
        OperationReport report = services.tasks().await(startOperation.apply(request));
        if (isStopped) {
            // The shutdown may have interrupted the operation, so the next leader decides again.
            throw new CancellationException("this node is shutting down");
        }
        return report;
    }
}
