package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.consensus.log.RecordWriter;
import io.quorate.control.act.operations.executor.LeaderLease;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.reconcile.plan.ReplicaRepair;
import io.quorate.control.act.reconcile.plan.ReplicationRepairRule;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.RepairProgress;
import io.quorate.model.RepairProgress.State;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one attempt of {@code RepairReplication}, and stores and audits the result. Blocks the calling thread. */
final class ReplicationRepairAction {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationRepairAction.class);
    private static final String AUDIT_TYPE = "repair-replication";
    private static final String LOCK_OWNER = "RepairReplication";
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    private final RecoveryServices services;
    private final InstanceKey key;
    private final LeaderLease lease;
    private final Function<OperationRequest, OperationReport> operationRunner;

    ReplicationRepairAction(
            RecoveryServices services,
            InstanceKey key,
            LeaderLease lease,
            Function<OperationRequest, OperationReport> operationRunner) {
        this.services = services;
        this.key = key;
        this.lease = lease;
        this.operationRunner = operationRunner;
    }

    /** Returns the minimum time until the rule's next repair. The rule itself spaces the attempts that count. */
    Duration attempt(ServerRepair.RepairReplication repair) {
        ReplicaRepair operation = repair.operation();
        RepairProgress before = repair.progress();
        if (checkNoLock() instanceof Verdict.Objection lock) {
            store(before.with(State.WAITING, lock.reason()));
            return repair.retryDelay();
        }
        boolean isRepoint = operation.discardsRelayLogs();
        RepairProgress attempt =
                before.withNextAttempt().withStoppedThreads(isRepoint || before.mayHaveStoppedThreads());
        // Commit first, so that the attempt counts even if this node dies, and the next leader can finish a repoint.
        if (!put(attempt)) {
            return repair.retryDelay();
        }
        OperationReport report = run(isRepoint ? operation.firstHalf() : operation);
        RepairProgress ifRefused = before;
        if (isRepoint && isDone(report)) {
            ifRefused = before.withStoppedThreads(true);
            report = run(operation.secondHalf());
        }
        if (report instanceof OperationReport.Refused refused) {
            Refusal refusal = refused.refusal();
            store(ifRefused.with(ReplicaRepair.isTemporary(refusal) ? State.WAITING : State.FAILED, refusal.reason()));
            return repair.retryDelay();
        }
        if (isDone(report)) {
            recordSuccess(operation);
            put(attempt.withStoppedThreads(false));
        } else {
            recordFailure("attempt " + attempt.attempts() + " of " + ReplicationRepairRule.MAX_ATTEMPTS + " to "
                    + operation.describe() + " ended" + failedStep(report));
        }
        return Duration.ZERO;
    }

    /** Backup tools hold such locks. MySQL 5.7 shows none by default, and MariaDB only those that block commits. */
    private Verdict checkNoLock() {
        try (ServerGateway gateway = services.gateways().withTimeout(key, REPLY_TIMEOUT)) {
            // An SQL thread that waits may be waiting for a backup's lock, so every blockage counts.
            return gateway.clients()
                    .findBlockage(/* hasBacklog= */ false)
                    .map(Blockage::describe)
                    .map(Verdict::refused)
                    .orElseGet(Verdict::allowed);
        } catch (ServerException e) {
            LOG.warn("Cannot look for a running backup on {}: {}", key, e.getMessage());
            return Verdict.unknown("its locks cannot be read");
        }
    }

    private OperationReport run(ReplicaRepair operation) {
        // A whole failover may have run since the rule was evaluated. The operation sees only running recoveries.
        return operation.isBlockedBy(services.state().serverStatuses())
                ? new OperationReport.Refused(
                        operation, Refusal.of(RefusalCode.TOPOLOGY_CHANGED, ReplicaRepair.UNRESOLVED_RECOVERY))
                : operationRunner.apply(OperationRequest.of(operation, LOCK_OWNER));
    }

    private static boolean isDone(OperationReport report) {
        return report instanceof OperationReport.FinishedRun run && run.isDone();
    }

    /** Leaves out the step's error, which the operation has written to the log file. */
    private static String failedStep(OperationReport report) {
        if (!(report instanceof OperationReport.FinishedRun run)) {
            return " early; see the log file";
        }
        return run.report().failures().stream()
                .flatMap(server -> server.failure().stream())
                .findFirst()
                .map(step -> " at the step \"" + step.step().describe() + "\"")
                .orElse(" early");
    }

    private void recordSuccess(ReplicaRepair operation) {
        String message = switch (operation.problem()) {
            case WRITABLE -> "Set the writable replica " + key + " read-only; check it for errant transactions";
            case FORMER_PRIMARY ->
                "Repointed " + key + " from the former primary " + operation.source() + " to " + operation.primary();
            case STOPPED ->
                "Restarted replication on " + key
                        + (operation.discardsRelayLogs() ? " and fetched its unreadable relay logs again" : "");
        };
        LOG.warn("{}", message);
        RepairAudit.record(services, AUDIT_TYPE, key, message);
    }

    private void recordFailure(String message) {
        LOG.warn("Automatic repair: {}", message);
        RepairAudit.recordFailure(services, AUDIT_TYPE, key, message);
    }

    /** Stores that the repair waits, has failed or has no obstacle any more, unless the tag already says so. */
    void store(RepairProgress progress) {
        if (stored().equals(Optional.of(progress)) || !put(progress)) {
            return;
        }
        String repair = progress.problem().describeRepair(key);
        if (progress.state() == State.FAILED) {
            recordFailure("cannot " + repair + ": " + progress.reason());
        } else if (progress.state() == State.WAITING) {
            LOG.info("Waiting to {}: {}", repair, progress.reason());
        }
    }

    private Optional<RepairProgress> stored() {
        return services.state().recordOf(key).get(RepairProgress.class);
    }

    /** Returns whether the tag is known to have this value. Otherwise the rule decides again after the next probe. */
    private boolean put(RepairProgress progress) {
        if (!lease.allows()) {
            return false;
        }
        return stored().equals(Optional.of(progress))
                || services.tasks()
                        .await(new RecordWriter(services.log())
                                .put(key, progress)
                                .handle((outcome, failure) -> failure == null && outcome.isDone()));
    }
}
