package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Outcome;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.failover.AcknowledgerQuorum;
import io.quorate.control.act.recovery.plan.failover.FencingSteps;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.run.PausedWrites;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.failover.FailoverAborted.Undo;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.IntactRestart;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.ServerIdentity;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.intent.WritesToRestore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Stops writes on a primary that may still be running during its failover, and re-enables them if no replica is
 * promoted. This applies to a forced failover, to a primary that cannot commit, and to a primary that refuses new
 * connections.
 */
final class LivePrimary {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final RecoveryContext context;
    private final RecoveryRequest request;
    private final FailoverState state;
    /** Whether this recovery, or the interrupted one that it resumes, may have set the primary read-only. */
    private boolean mayBeReadOnly;

    /** Whether this recovery, or the interrupted one that it resumes, may have enabled {@code offline_mode}. */
    private boolean mayBeOffline;

    private boolean hasStoppedWrites;
    private boolean hasConfirmedReadOnly;

    LivePrimary(RecoveryContext context, FailoverState state) {
        this.context = context;
        this.request = context.request();
        this.state = state;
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
    List<InstanceKey> unstoppedAcknowledgers() {
        PrimaryFailure failure = state.failure;
        Topology topology = failure.topology();
        boolean mayAwaitAcknowledgements = request.primaryMayBeRunning()
                && !hasStoppedWrites
                && topology.member(failure.failed())
                        .filter(primary -> SemiSyncCluster.semiSync(primary).sourceEnabled())
                        .isPresent();
        return topology.replicasOf(failure.failed()).stream()
                .filter(replica -> mayAwaitAcknowledgements && SemiSyncCluster.isAcknowledging(replica))
                .map(Member::key)
                .filter(state.measurement.connectingReplicas()::contains)
                .toList();
    }

    /**
     * Sets the primary read-only. If that fails, a forced failover continues on the operator's authority. On a primary
     * that cannot commit, {@code read_only} waits for the hung commits, so {@code offline_mode} is the fallback. MariaDB
     * has no such mode, and is replaced only if lossless semi-sync stops its commits.
     *
     * @throws FailoverAborted if the primary may still take writes and the failover is not forced
     */
    void stopWrites() throws FailoverAborted {
        PrimaryFailure failure = state.failure;
        boolean cannotCommit = request.primaryCannotWrite();
        boolean refusesClients = request.primaryRefusesClients();
        mayBeReadOnly = true;
        Instant startedAt = context.tasks().instant();
        boolean isForced = !cannotCommit && !refusesClients;
        Member primary = failure.topology().member(failure.failed()).orElseThrow();
        // An operator may have set the primary read-only just before forcing the failover.
        Optional<Instance> probed = isForced ? context.probes().probe(primary.key(), PROBE_TIMEOUT) : Optional.empty();
        Optional<Duration> uptime =
                probed.filter(server -> !server.isReadOnly()).map(Instance::uptime);
        if (uptime.filter(time -> time.compareTo(WritesToRestore.MIN_UPTIME) < 0)
                .isPresent()) {
            context.tasks().sleep(WritesToRestore.MIN_UPTIME.minus(uptime.get()));
            startedAt = context.tasks().instant();
            probed = context.probes().probe(primary.key(), PROBE_TIMEOUT);
        }
        boolean wasWritable = isForced
                && probed.or(primary::instance)
                        .filter(server -> !server.isReadOnly())
                        .isPresent();
        boolean isReachable = probed.isPresent() || primary.isLastCheckValid();
        if (wasWritable && isReachable) {
            recordWritesToRestore(startedAt);
        }
        PlanReport report = context.run(readOnlyPlan());
        if (report.mayContinue() instanceof Verdict.Objection objection) {
            throw FailoverAborted.interrupted(objection.reason());
        }
        if (report.failures().isEmpty()) {
            hasStoppedWrites = true;
            hasConfirmedReadOnly = true;
            state.primaryWritableAt = Optional.ofNullable(report.statuses().get(failure.failed()))
                    .filter(status -> !status.isReadOnly())
                    .map(status -> context.tasks().instant());
            if (wasWritable && !isReachable) {
                recordWritesToRestore(startedAt);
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
                state.progress.addError(warning + ": " + failedSteps.describeState());
                context.record(warning);
            }
        }
    }

    private Plan readOnlyPlan() {
        FencingSteps steps = state.fencing();
        if (request.primaryCannotWrite()) {
            return steps.setReadOnlyQuickly();
        }
        return request.primaryRefusesClients() ? steps.setReadOnly() : steps.readStatusAndSetReadOnly();
    }

    /** Probes cannot judge a later restart if a replica fetches the server's new commits first. */
    void recordIntactRestart() {
        PrimaryFailure failure = state.failure;
        Member primary = failure.topology().member(failure.failed()).orElseThrow();
        failure.finalWrites()
                .filter(writes -> hasConfirmedReadOnly && !LostTransactions.hasIntactRestart(primary))
                .flatMap(writes -> writes.startAfterIntactRestart(
                        primary, failure.topology().serversBelow(primary.key())))
                .ifPresent(start -> context.records().put(primary.key(), new IntactRestart(start.id())));
    }

    /** For a resumed promotion: the first attempt may have failed to stop the writes, or the primary may have restarted. */
    void stopWritesAgain() throws FailoverAborted {
        PrimaryFailure failure = state.failure;
        if (!request.primaryMayBeRunning()
                || request.primaryCannotWrite()
                || context.probes()
                        .probe(failure.failed(), PROBE_TIMEOUT)
                        .map(Instance::isReadOnly)
                        .orElse(true)) {
            return;
        }
        state.recordError(failure.failed() + " was still writable, so the successor may lack its last commits");
        PlanReport report = context.run(state.fencing().setReturnedPrimaryReadOnly());
        FailoverAborted.throwIfInterrupted(report.mayContinue());
        report.failures()
                .forEach(steps -> state.recordError(failure.failed()
                        + " could not be set read-only and may still accept writes: " + steps.describeState()));
    }

    private void recordWritesToRestore(Instant since) throws FailoverAborted {
        FailoverAborted.throwIfInterrupted(new PausedWrites(context).commit(since, /* needsSemiSync= */ false));
    }

    private void stopWritesWithoutReadOnly(PrimaryFailure failure) throws FailoverAborted {
        if (failure.topology()
                .instance(failure.failed())
                .filter(server -> server.version().isMariaDb())
                .isEmpty()) {
            recordOfflineMode(failure.failed());
            mayBeOffline = true;
            hasStoppedWrites =
                    context.run(state.fencing().enableOfflineMode()).failures().isEmpty();
        }
        if (hasStoppedWrites) {
            return;
        }
        if (AcknowledgerQuorum.of(failure, context.policy()).isEmpty()
                || !failure.neededAcknowledgementFrom(context.policy(), Member::isLastCheckValid)) {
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
     * Restores the writes that a failover without a successor has stopped, because a faulty primary is better than none.
     * Objects if the steps were interrupted.
     *
     * @param phase the phase in which the failover has ended
     */
    Verdict restoreWrites(Undo undo, FailoverPhase phase) {
        PausedWrites writes = new PausedWrites(context);
        if (!undo.restoresWrites() && phase.mayHaveResetCandidate()) {
            // The failover's error tells the operator to use its candidate.
            writes.cancel();
            return Verdict.allowed();
        }
        Instance closed = closedByPredecessor().orElse(null);
        if (closed != null) {
            state.hasPrimaryReturnedLate = true;
            return recordClosure(writes, closed).and(() -> restoreRecordedWrites(writes));
        }
        if (!undo.restoresWrites() && !state.hasPrimaryReturnedLate) {
            return Verdict.allowed();
        }
        return restoreFaultyPrimary(writes)
                .and(() -> state.hasPrimaryReturnedLate ? recordLateReturn(writes) : recordWritableRestart(writes))
                .and(() -> restoreRecordedWrites(writes));
    }

    /** The primary, if an interrupted attempt may have set it read-only on its return. That attempt has left no record of it. */
    private Optional<Instance> closedByPredecessor() {
        if (state.hasPrimaryReturnedLate
                || request.primaryMayBeRunning()
                || request.predecessor().filter(RecoveryRecord::isRunning).isEmpty()
                || request.inheritedIntent().flatMap(RecoveryIntent::successor).isEmpty()
                || !context.intent().current().primary().equals(state.failure.failed())
                || !context.failedServerPing().isReachable()) {
            return Optional.empty();
        }
        return context.probes()
                .probe(state.failure.failed(), PROBE_TIMEOUT)
                .filter(server -> server.isReadOnly() && !context.isReadOnlyAfterRestart(server));
    }

    /** Leaves the primary to an operator if nothing shows whether that attempt has also disabled its semi-sync. */
    private Verdict recordClosure(PausedWrites writes, Instance closed) {
        Topology topology = request.topology();
        Member primary = topology.member(closed.key()).orElseThrow();
        boolean wasSeenWritable =
                primary.instance().filter(server -> !server.isReadOnly()).isPresent();
        boolean needsSemiSync = SemiSyncCluster.semiSync(primary).sourceEnabled()
                || Acknowledgers.of(primary).filter(Acknowledgers::isGuaranteed).isPresent();
        boolean isSemiSyncUnknown = !wasSeenWritable
                && !needsSemiSync
                && !context.policy().durability().isManaged()
                && topology.replicasOf(closed.key()).stream()
                        .anyMatch(replica -> SemiSyncCluster.semiSync(replica).replicaEnabled());
        return isSemiSyncUnknown ? Verdict.allowed() : writes.commit(context.firstAttemptAt(), needsSemiSync);
    }

    /** Needs no probe, which a primary that cannot commit or refuses clients may not answer. */
    private Verdict restoreFaultyPrimary(PausedWrites writes) {
        if (!mayBeReadOnly || !(request.primaryCannotWrite() || request.primaryRefusesClients())) {
            return Verdict.allowed();
        }
        PausedWrites.Result result =
                writes.restore(state.fencing().restoreWrites(mayBeOffline), context.guard(), Duration.ZERO);

        if (!result.isRestored()) {
            state.recordError(result.description());
        }
        return result.mayContinue();
    }

    /** Setting a returned primary read-only suspends its semi-sync if commits are waiting, and may fail to restore it. */
    private Verdict recordLateReturn(PausedWrites writes) {
        Member primary = request.topology().member(state.failure.failed()).orElse(null);
        if (primary == null) {
            return Verdict.allowed();
        }
        Instance before =
                primary.instance().filter(server -> !server.isReadOnly()).orElse(null);
        Instant seenAt = primary.observation().lastSeen().orElse(null);
        if (before == null || seenAt == null) {
            return Verdict.allowed();
        }
        Instant since = state.primaryWritableAt
                .flatMap(writableAt -> afterWritableRestart(before, seenAt, writableAt))
                .orElse(seenAt);
        return writes.commit(since, before.semiSync().sourceEnabled());
    }

    /** The tag of a forced failover can predate the process that the failover has set read-only. */
    private Verdict recordWritableRestart(PausedWrites writes) {
        Observation last = request.topology()
                .member(state.failure.failed())
                .map(Member::observation)
                .orElse(null);
        if (last == null || last.instance().isEmpty() || last.lastSeen().isEmpty()) {
            return Verdict.allowed();
        }
        Instance before = last.instance().get();
        return state.primaryWritableAt
                .flatMap(writableAt ->
                        afterWritableRestart(before, last.lastSeen().get(), writableAt))
                .map(since -> writes.commit(since, before.semiSync().sourceEnabled()))
                .orElseGet(Verdict::allowed);
    }

    /**
     * If the primary has restarted writable with all its transactions, returns a time at which that process was certainly
     * running. The undo then treats it as a primary that never stopped.
     */
    private Optional<Instant> afterWritableRestart(Instance before, Instant seenAt, Instant writableAt) {
        Tasks tasks = context.tasks();
        Instance server = context.probes().probe(before.key(), PROBE_TIMEOUT).orElse(null);
        if (server == null || !ServerIdentity.of(before).matches(server)) {
            return Optional.empty();
        }
        Instant now = tasks.instant();
        Instant startedAt = now.minus(server.uptime());
        boolean hasLostTransactions = state.failure.topology().replicasOf(before.key()).stream()
                .flatMap(replica -> replica.instance().flatMap(LostTransactions::receivedGtids).stream())
                .anyMatch(received ->
                        LostTransactions.missingAtStart(server, received).isPresent());
        if (startedAt.plus(WritesToRestore.MIN_UPTIME).isBefore(seenAt)
                || startedAt.isAfter(writableAt.plusSeconds(1))
                || hasLostTransactions) {
            return Optional.empty();
        }
        if (server.uptime().compareTo(WritesToRestore.MIN_UPTIME) < 0) {
            tasks.sleep(WritesToRestore.MIN_UPTIME.minus(server.uptime()));
        }
        return Optional.of(tasks.instant());
    }

    private Verdict restoreRecordedWrites(PausedWrites writes) {
        if (!request.primaryMayBeRunning() && !state.hasPrimaryReturnedLate) {
            return Verdict.allowed();
        }
        Optional<PausedWrites.Result> result = writes.restoreIfRecorded(state.failure.topology());
        result.map(PausedWrites.Result::description).ifPresent(state::recordError);
        return result.map(PausedWrites.Result::mayContinue).orElseGet(Verdict::allowed);
    }
}
