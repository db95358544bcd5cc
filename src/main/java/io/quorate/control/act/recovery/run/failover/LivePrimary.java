package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.control.diagnose.analysis.StallPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Stops writes on a primary that may still be running during its failover, and re-enables them if no replica is
 * promoted. This applies to a forced failover, to a primary that cannot commit, and to a primary that refuses new
 * connections.
 */
final class LivePrimary {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final DeadPrimaryPlanner planner;
    private final Progress progress;
    /** Whether this recovery, or the interrupted one that it resumes, may have set the primary read-only. */
    private boolean mayBeReadOnly;

    /** Whether this recovery, or the interrupted one that it resumes, may have enabled {@code offline_mode}. */
    private boolean mayBeOffline;

    private boolean hasStoppedWrites;
    private boolean hasConfirmedReadOnly;

    LivePrimary(RecoveryContext context, DeadPrimaryPlanner planner, Progress progress) {
        this.context = context;
        this.request = context.request();
        this.planner = planner;
        this.progress = progress;
        this.mayBeReadOnly = request.inheritedIntent().isPresent();
        this.mayBeOffline = mayBeReadOnly;
    }

    /** Whether the primary has confirmed that it takes no writes. If it has not, it may still accept writes. */
    boolean hasStoppedWrites() {
        return hasStoppedWrites;
    }

    boolean hasConfirmedReadOnly() {
        return hasConfirmedReadOnly;
    }

    /** The semi-sync replicas that the freeze could not stop, if the primary may still be taking writes. */
    List<InstanceKey> unstoppedAcknowledgers(PrimaryFailure failure, Measurement measurement) {
        Topology topology = failure.topology();
        boolean mayAwaitAcknowledgements = request.primaryMayBeRunning()
                && !hasStoppedWrites
                && topology.member(failure.failed())
                        .filter(primary -> SemiSyncCluster.semiSync(primary).sourceEnabled())
                        .isPresent();
        return topology.replicasOf(failure.failed()).stream()
                .filter(replica -> mayAwaitAcknowledgements && SemiSyncCluster.isAcknowledging(replica))
                .map(Member::key)
                .filter(measurement.connectingReplicas()::contains)
                .toList();
    }

    /**
     * Sets the primary read-only. If that fails, a forced failover continues on the operator's authority. On a primary
     * that cannot commit, {@code read_only} waits for the hung commits, so {@code offline_mode} is the fallback. MariaDB
     * has no such mode, and is replaced only if lossless semi-sync stops its commits.
     *
     * @throws FailoverAborted if the primary may still take writes and the failover is not forced
     */
    void stopWrites(PrimaryFailure failure) throws FailoverAborted {
        boolean cannotCommit = request.primaryCannotWrite();
        boolean refusesClients = request.primaryRefusesClients();
        mayBeReadOnly = true;
        Instant startedAt = context.tasks().instant();
        boolean isForced = !cannotCommit && !refusesClients;
        Member primary = failure.topology().member(failure.failed()).orElseThrow();
        // An operator may have set the primary read-only just before forcing the failover.
        Optional<Instance> probed = isForced ? context.probe(primary.key(), PROBE_TIMEOUT) : Optional.empty();
        boolean wasWritable = isForced
                && probed.or(primary::instance)
                        .filter(server -> !server.isReadOnly())
                        .isPresent();
        boolean isReachable = probed.isPresent() || primary.isLastCheckValid();
        if (wasWritable && isReachable) {
            recordPendingUndo(failure, startedAt);
        }
        PlanReport report =
                context.run(cannotCommit ? planner.setReadOnlyQuickly(failure) : planner.setReadOnly(failure));
        if (report.guardRejection().isPresent()) {
            throw FailoverAborted.interrupted(report.guardRejection().get());
        }
        if (report.failures().isEmpty()) {
            hasStoppedWrites = true;
            hasConfirmedReadOnly = true;
            if (wasWritable && !isReachable) {
                recordPendingUndo(failure, startedAt);
            }

        } else if (cannotCommit) {
            stopWritesWithoutReadOnly(failure);
        } else if (refusesClients) {
            throw new FailoverAborted(
                    Undo.RESTORE_WRITES,
                    failure.failed() + " refuses new connections but still serves existing ones, and could not be set"
                            + " read-only; no replica is promoted");
        } else {
            String warning = failure.failed() + " could not be set read-only and may still accept writes";
            for (ServerStepsReport failedSteps : report.failures()) {
                progress.addError(warning + ": " + failedSteps.describeState());
                context.record(warning);
            }
        }
    }

    /** For a resumed promotion: the first attempt may have failed to stop the writes, or the primary may have restarted. */
    void stopWritesAgain(PrimaryFailure failure) throws FailoverAborted {
        if (!request.primaryMayBeRunning()
                || request.primaryCannotWrite()
                || context.probe(failure.failed(), PROBE_TIMEOUT)
                        .map(Instance::isReadOnly)
                        .orElse(true)) {
            return;
        }
        warn(failure.failed() + " was still writable, so the successor may lack its last commits");
        PlanReport report = context.run(planner.setReturnedPrimaryReadOnly(failure));
        FailoverAborted.throwIfInterrupted(report.guardRejection());
        report.failures()
                .forEach(steps -> warn(failure.failed() + " could not be set read-only and may still accept writes: "
                        + steps.describeState()));
    }

    private void recordPendingUndo(PrimaryFailure failure, Instant since) throws FailoverAborted {
        FailoverAborted.throwIfInterrupted(
                new PausedWrites(context).commit(failure.failed(), since, /* needsSemiSync= */ false));
    }

    private void stopWritesWithoutReadOnly(PrimaryFailure failure) throws FailoverAborted {
        if (failure.topology()
                .member(failure.failed())
                .flatMap(Member::instance)
                .filter(server -> server.version().isMariaDb())
                .isEmpty()) {
            recordOfflineMode(failure.failed());
            mayBeOffline = true;
            hasStoppedWrites =
                    context.run(planner.enableOfflineMode(failure)).failures().isEmpty();
        }
        if (hasStoppedWrites) {
            return;
        }
        if (AcknowledgerQuorum.of(failure, context.policy()).isEmpty()
                || !StallPolicy.needsAcknowledgementFrom(
                        failure.topology(), failure.failed(), Member::isLastCheckValid)) {
            throw new FailoverAborted(
                    Undo.RESTORE_WRITES,
                    failure.failed()
                            + " is reachable but cannot commit, and neither read_only nor offline_mode could be set;"
                            + " no replica is promoted. Stop the server, so that it is replaced");
        }
        context.record(
                failure.failed()
                        + " stays writable, but lossless semi-sync keeps it from acknowledging commits once its replicas are stopped");
    }

    /** Records {@code offline_mode} in the server's status, so that it is turned off when the server rejoins. */
    private void recordOfflineMode(InstanceKey primary) throws FailoverAborted {
        Tasks tasks = context.tasks();
        Outcome outcome;
        try {
            outcome = tasks.await(new StatusWriter(context.services().log(), tasks)
                    .commit(request.uid(), primary, ServerStatus.Event.OFFLINE_MODE, ""));
        } catch (RuntimeException e) {
            throw FailoverAborted.interrupted("failed to record offline_mode for " + primary + ": " + e.getMessage());
        }
        if (outcome instanceof Outcome.Refused refused) {
            throw new FailoverAborted(
                    Undo.RESTORE_WRITES,
                    primary + " is reachable but cannot commit, read_only could not be set, and offline_mode was not"
                            + " enabled because " + refused.reason() + "; no replica is promoted");
        }
    }

    /**
     * Undoes {@link #stopWrites}, because a faulty primary is better than none. A fenced primary stays as it is,
     * because its successor may have taken writes. A forced failover is undone by {@link FailoverUndo}.
     *
     * @return why the step was interrupted, such as a lost lease; empty if it was not interrupted
     */
    Optional<String> restoreWrites(PrimaryFailure failure, Set<InstanceKey> possibleWriters) {
        if (mayBeReadOnly && (request.primaryCannotWrite() || request.primaryRefusesClients())) {
            PausedWrites writes = new PausedWrites(context);
            PausedWrites.Result result = writes.restore(
                    planner.restoreWrites(failure, mayBeOffline),
                    writes.requirements(context.firstAttemptAt(), possibleWriters),
                    context.guard(),
                    Duration.ZERO);
            if (!result.isRestored()) {
                warn(result.description());
            }
            return result.interruption();
        }
        return Optional.empty();
    }

    private void warn(String message) {
        progress.addError(message);
        context.record(message);
    }
}
