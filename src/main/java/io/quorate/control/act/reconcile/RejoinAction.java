package io.quorate.control.act.reconcile;

import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.RewindStep;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.plan.provision.Rewind;
import io.quorate.control.act.operations.plan.server.StopReplica;
import io.quorate.control.act.operations.plan.server.StopReplicaNicely;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.reconcile.plan.ReplicaRepair;
import io.quorate.control.act.reconcile.plan.ServerRepair;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.PendingCopy;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Attaches a server to the current primary when the server returns after a failover, and stores the result in the
 * server's status. Runs the same {@code rejoin} operation that an operator would request, with its locks and refusals.
 * Blocks the calling thread, possibly for as long as a clone takes.
 */
final class RejoinAction {

    private static final Logger LOG = LoggerFactory.getLogger(RejoinAction.class);
    private static final String LOCK_OWNER = "automatic rejoin";

    private static final Set<RefusalCode> REFUSALS_FIXED_BY_CLONE =
            EnumSet.of(RefusalCode.ERRANT_TRANSACTIONS, RefusalCode.PURGED);

    /** A failed step may have had a passing cause, such as a server that restarts. */
    private static final int MAX_ATTEMPTS = 5;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    /**
     * For this long after the node starts, a rejoin that is refused because no replication credentials are known is
     * retried. The node may not yet have probed every server from which it can read the credentials.
     */
    private static final Duration STARTUP_PERIOD = Duration.ofSeconds(30);

    /** For this long after the server's status changed, such a rejoin is also retried if durability is managed. */
    private static final Duration RECONNECT_PERIOD = Duration.ofMinutes(1);

    /** What the earlier rejoins of the server have done. */
    static final class Attempts {
        private final Map<String, Integer> failuresByRecoveryUid = new HashMap<>();

        /** The UID of the recovery whose timeline already says that the server will be cloned. */
        private String cloneAnnouncedRecoveryUid = "";

        private ServerRepair.@Nullable RejoinServer lastEnded;

        /** Prevents a second rejoin if the first did not change the stored status. */
        private boolean hasEnded(ServerRepair.RejoinServer repair) {
            return lastEnded != null
                    && lastEnded.status().recoveryUid().equals(repair.status().recoveryUid())
                    && lastEnded.status().primary().equals(repair.status().primary())
                    && (lastEnded.isAfterRestart() || !repair.isAfterRestart());
        }
    }

    private final RecoveryServices services;
    private final ServerRepair.RejoinServer repair;
    private final ServerStatus status;
    private final InstanceKey key;
    private final Attempts attempts;
    private final Function<OperationRequest, OperationReport> operationRunner;
    private final Instant nodeStartedAt;
    private boolean isCopying;

    RejoinAction(
            RecoveryServices services,
            ServerRepair.RejoinServer repair,
            Attempts attempts,
            Function<OperationRequest, OperationReport> operationRunner,
            Instant nodeStartedAt) {
        this.services = services;
        this.repair = repair;
        this.status = repair.status();
        this.key = status.key();
        this.attempts = attempts;
        this.operationRunner = operationRunner;
        this.nodeStartedAt = nodeStartedAt;
    }

    /** Makes one attempt, and returns the minimum time until the next attempt. */
    Duration run() {
        if (attempts.hasEnded(repair)) {
            return RETRY_DELAY;
        }
        LOG.info("{} is reachable again; rejoining it below {}", key, status.primary());
        try {
            if (repair.replicatesFromFailedPrimary()) {
                return stopReplication() ? Duration.ZERO : RETRY_DELAY;
            }
            rejoin();
        } catch (RuntimeException e) {
            LOG.warn("Automatic rejoin of {} failed", key, e);
        }
        return RETRY_DELAY;
    }

    /**
     * Stops a replica that has reconnected to the failed primary. The replica may be receiving transactions that no
     * other server has, so it is not moved while it runs. Once it has stopped, it rejoins like any other server.
     */
    private boolean stopReplication() {
        // A rewind cannot undo what is still in the relay logs.
        return (mayRewind() && isDone(new StopReplicaNicely(key, StopReplicaNicely.DEFAULT_TIMEOUT)))
                || isDone(new StopReplica(key));
    }

    private boolean isDone(Operation operation) {
        return runOperation(operation) instanceof OperationReport.FinishedRun ended && ended.isDone();
    }

    private boolean hasFailedLosslessPrimary() {
        return services.state().metadata().losslessEndOf(status.failed()).isPresent();
    }

    private void rejoin() {
        OperationReport report = runOperation(new Rejoin(key, status.primary()));
        Optional<Operation> copy = allowedCopy();
        if (report instanceof OperationReport.Refused refused
                && refused.refusal().code() == RefusalCode.ERRANT_TRANSACTIONS
                && mayRewind()) {
            rewind();
        } else if (report instanceof OperationReport.Refused refused
                && REFUSALS_FIXED_BY_CLONE.contains(refused.refusal().code())
                && copy.isPresent()) {
            copy(copy.get(), refused.refusal().reason()).ifPresent(this::handleReport);
        } else {
            handleReport(report);
        }
    }

    /** Falls back to a copy, which the erasure gate admits only with the proof that the rewind needs. */
    private void rewind() {
        OperationReport report = runOperation(new Rewind(key, status.primary(), /* isAutomatic= */ true));
        String obstacle = finalRefusalOfRewind(report).map(Refusal::reason).orElse(null);
        if (obstacle == null || !mayRewind()) {
            handleReport(report);
            return;
        }
        int bandwidth = policy().values().get(RecoveryKeys.AUTOMATIC_REBUILD_BANDWIDTH);
        copy(new Rebuild(key, status.primary(), CopyOptions.insteadOfRewind(bandwidth)), obstacle)
                .map(result -> result instanceof OperationReport.Refused refused ? after(obstacle, refused) : result)
                .ifPresent(this::handleReport);
    }

    /** Why the errant transactions stay. Empty if the rewind has changed rows, or if another attempt may succeed. */
    private Optional<Refusal> finalRefusalOfRewind(OperationReport report) {
        if (report instanceof OperationReport.Refused refused) {
            return Optional.of(refused.refusal()).filter(refusal -> refusal.code() == RefusalCode.ERRANT_TRANSACTIONS);
        }
        boolean isLastAttempt =
                attempts.failuresByRecoveryUid.getOrDefault(status.recoveryUid(), 0) >= MAX_ATTEMPTS - 1;
        boolean isUnderWay = services.state().recordOf(key).has(PendingCopy.class);
        if (!(report instanceof OperationReport.FinishedRun ended) || !isLastAttempt || isUnderWay) {
            return Optional.empty();
        }
        return ended.report().failures().stream()
                .flatMap(server -> server.failure().stream())
                .filter(step -> step.step() instanceof RewindStep.UndoErrant)
                .map(step -> Refusal.of(RefusalCode.ERRANT_TRANSACTIONS, step.describe()))
                .findFirst();
    }

    private static OperationReport after(String obstacleToRewind, OperationReport.Refused copy) {
        Refusal refusal = copy.refusal();
        return new OperationReport.Refused(
                copy.operation(),
                new Refusal(
                        refusal.code(),
                        obstacleToRewind + ". A copy is refused too: " + refusal.reason(),
                        refusal.remedy(),
                        refusal.causes()));
    }

    /** Empty if the period for an automatic rejoin has ended meanwhile. */
    private Optional<OperationReport> copy(Operation copy, String reason) {
        // The dry run keeps the timeline from announcing an erasure that the gate refuses.
        OperationReport preview =
                operationRunner.apply(new OperationRequest(copy, LOCK_OWNER, /* isDryRun= */ true, Optional.empty()));
        if (!(preview instanceof OperationReport.Previewed)) {
            return Optional.of(preview);
        }
        announceClone(reason);
        if (!now().isBefore(repair.deadline())) {
            return Optional.empty();
        }
        isCopying = true;
        return Optional.of(runOperation(copy));
    }

    /**
     * The operation that overwrites the server, if the policy allows one. The policy is read at the last moment, so that no
     * data is deleted if an operator has just turned cloning off.
     */
    private Optional<Operation> allowedCopy() {
        ClusterPolicy policy = policy();
        if (status.has(ServerStatus.Flag.REJOIN_REFUSED)
                || policy.recovery().lostServers().rejoinMode() != RejoinMode.REBUILD) {
            return Optional.empty();
        }
        int bandwidth = policy.values().get(RecoveryKeys.AUTOMATIC_REBUILD_BANDWIDTH);
        return Optional.of(new Rebuild(key, status.primary(), CopyOptions.automatic(bandwidth)));
    }

    private boolean mayRewind() {
        return policy().recovery().lostServers().rejoinMode() == RejoinMode.REWIND
                && !status.has(ServerStatus.Flag.REJOIN_REFUSED)
                && (status.failed().equals(key) || hasFailedLosslessPrimary())
                && now().isBefore(repair.deadline());
    }

    private ClusterPolicy policy() {
        return services.policies().of(status.primary().toString());
    }

    /**
     * Records in the recovery's timeline that the server will be overwritten by a clone. No data is deleted before that
     * entry is committed.
     */
    private void announceClone(String reason) {
        if (attempts.cloneAnnouncedRecoveryUid.equals(status.recoveryUid())) {
            return;
        }
        String message =
                key + " will be erased and rebuilt once its errant transactions are exported, because " + reason;
        LOG.warn("{}", message);
        recordSteps(List.of(new RecordSteps.Step(now(), message)));
        attempts.cloneAnnouncedRecoveryUid = status.recoveryUid();
    }

    private void handleReport(OperationReport report) {
        if (report instanceof OperationReport.Refused refused) {
            if (isTemporary(refused.refusal())) {
                LOG.info("{} cannot rejoin yet: {}", key, refused.refusal().message());
            } else {
                storeOutcome(List.of(), Optional.of(refused.refusal().message()));
            }
        } else if (!(report instanceof OperationReport.FinishedRun ended)) {
            storeOutcome(List.of(), Optional.of("internal error; see the log file"));
        } else if (mayRepeat(ended)) {
            LOG.info("The rejoin of {} has failed, and is repeated: {}", key, String.join("; ", ended.errors()));
        } else if (ended.report().mayContinue().isAllowed()) {
            List<RecordSteps.Step> steps = ended.report().all().stream()
                    .flatMap(server -> server.steps().stream())
                    .map(step -> new RecordSteps.Step(step.startedAt(), step.describe()))
                    .toList();
            storeOutcome(steps, ended.isDone() ? Optional.empty() : Optional.of(String.join("; ", ended.errors())));
        }
    }

    /** Counts the attempt. A copy is never repeated here, and neither is a check that has failed on a running primary. */
    private boolean mayRepeat(OperationReport.FinishedRun ended) {
        boolean hasFailedStatement = ended.report().mayContinue().isAllowed()
                && ended.report().failures().stream()
                        .flatMap(server -> server.failure().stream())
                        .anyMatch(step -> step.outcome().isEffectUnknown()
                                || step.step().changesServer()
                                || step.step() instanceof Step.ReadPositions
                                || !isPrimaryReachable());
        return !isCopying
                && hasFailedStatement
                && attempts.failuresByRecoveryUid.merge(status.recoveryUid(), 1, Integer::sum) < MAX_ATTEMPTS;
    }

    private boolean isPrimaryReachable() {
        try (ServerGateway primary = services.gateways().forProbing(status.primary())) {
            return primary.answersPing(Duration.ofSeconds(1));
        }
    }

    private boolean isTemporary(Refusal refusal) {
        RefusalCode code = refusal.code();
        boolean isStarting = now().isBefore(nodeStartedAt.plus(STARTUP_PERIOD));
        // Managed durability restarts I/O threads, so the only other replica may have been stopped for a moment.
        boolean mayBeReconnecting = policy().recovery().durability().isManaged()
                && now().isBefore(status.since().plus(RECONNECT_PERIOD));
        // A primary that was stalled still lists its former replicas for a while.
        boolean mayListFormerReplicas = now().isBefore(status.since().plus(RECONNECT_PERIOD))
                && refusal.causes().stream().anyMatch(detail -> detail.cause() == Cause.HAS_REPLICAS);
        return ReplicaRepair.isTemporary(refusal)
                || mayListFormerReplicas
                || (code == RefusalCode.WRONG_STATE && hasReconnectedToFailedPrimary())
                || (code == RefusalCode.NO_SUITABLE_SERVER && (isStarting || mayBeReconnecting));
    }

    /** A restarted replica can connect just after the probe that led to this attempt. The next attempt stops it first. */
    private boolean hasReconnectedToFailedPrimary() {
        try (ServerGateway server = services.gateways().forProbing(key)) {
            return server.readStatus().channels().stream()
                    .anyMatch(channel ->
                            channel.isReplicating() && channel.source().equals(status.failed()));
        } catch (ServerException unreachable) {
            return false;
        }
    }

    private void storeOutcome(List<RecordSteps.Step> steps, Optional<String> failureReason) {
        String message = key
                + failureReason
                        .map(reason -> " was not rejoined automatically: " + reason)
                        .orElse(" rejoined: it replicates from " + status.primary());
        LOG.info("{}", message);
        ServerStatus.Event event =
                failureReason.isPresent() ? ServerStatus.Event.REJOIN_REFUSED : ServerStatus.Event.REJOINED;
        recordSteps(steps);
        services.tasks().await(new StatusWriter(services.log(), services.tasks()).commit(status, event, message));
        attempts.lastEnded = repair;
    }

    private void recordSteps(List<RecordSteps.Step> steps) {
        services.commit(new RecordSteps(status.recoveryUid(), steps));
    }

    private OperationReport runOperation(Operation operation) {
        return operationRunner.apply(OperationRequest.of(operation, LOCK_OWNER));
    }

    private Instant now() {
        return services.now();
    }
}
