package io.quorate.control.act.recovery.run.relocation;

import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.act.recovery.plan.relocation.RelocationPlanner;
import io.quorate.control.act.recovery.plan.relocation.RelocationRound;
import io.quorate.control.act.recovery.plan.relocation.RelocationState;
import io.quorate.control.act.recovery.run.Blockages;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.IntentWriter;
import io.quorate.control.act.recovery.run.Procedure;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.RecoveryIntent;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Gives the replicas of a failed server a new source. Probes the replicas and the possible sources, then moves the
 * replicas in the planner's rounds until all have moved or nothing is left to try. If the server is back before the
 * first round, nothing is changed.
 *
 * <p>A replica that cannot be moved is reported with the reason, and does not stop the others. Blocked replicas are
 * moved last, so that none becomes the source of an unblocked replica. They are retried in the background if their
 * replication cannot be stopped.
 */
public final class Relocation implements Procedure {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final Tasks tasks;
    private final RelocationPlanner planner;
    private final RelocationState diagnosedState;
    private final IntentWriter intentWriter;
    private final ReplicaMoves moves;
    private final Progress progress = new Progress();
    private final MoveHistory history = new MoveHistory();
    private final Map<InstanceKey, ReplicaPosition> blockedReplicas = new TreeMap<>();

    /** The replicas to retry in the background, each with the reason. */
    private final Map<InstanceKey, String> pendingRetries = new TreeMap<>();

    /** For each replica, the target of the last round that tried to move it. */
    private final Map<InstanceKey, InstanceKey> plannedSources = new TreeMap<>();

    public Relocation(RecoveryContext context, RelocationPlanner planner) {
        RecoveryRequest request = context.request();
        this.context = context;
        this.tasks = context.tasks();
        this.planner = planner;
        this.diagnosedState = new RelocationState(
                request.topology(),
                request.failure().key(),
                Set.of(),
                context.policy().otherFailures().operationPolicy(),
                context.policy().lostServers(),
                context.policy().constraints().lastResort(),
                context.startedAt());
        this.intentWriter = context.intent();
        this.moves = new ReplicaMoves(context, ReplicaMoves.GraceScope.UNTIL_STOPPED);
    }

    @Override
    public Optional<RecoveryRecord.Result> refusal() {
        if (planner.next(diagnosedState, List.of()).isPresent()) {
            return Optional.empty();
        }
        recordUnmoved(diagnosedState);
        return Optional.of(failed("no replica of " + diagnosedState.failed() + " can be moved"));
    }

    @Override
    public RecoveryRecord.Result failed(String reason) {
        progress.addError(reason);
        context.record(reason);
        return progress.failureResult();
    }

    @Override
    public ProcedureResult run() {
        Optional<List<InstanceKey>> inheritedReplicas =
                context.request().inheritedIntent().map(RecoveryIntent::stoppedReplicas);
        // Propose the intent now, so that its commit overlaps the probes.
        List<InstanceKey> runningReplicas = inheritedReplicas.orElseGet(() -> diagnosedState
                .withRestartableReplicas(diagnosedState, List.of())
                .runningReplicas());
        runningReplicas.forEach(key -> diagnosedState
                .topology()
                .instance(key)
                .ifPresent(replica -> intentWriter.add(replica, ServerIntent.Threads.BOTH)));
        intentWriter.proposeStop(runningReplicas);

        CompletionStage<Boolean> isFailedServerBack = tasks.fork(
                () -> !wasReachableAtDiagnosis() && context.failedServerPing().isReachable());
        RelocationState probedState = probe();
        Optional<String> evidenceOfReturn = tasks.await(isFailedServerBack)
                ? Optional.of(diagnosedState.failed() + " is reachable again")
                : probedState
                        .replicaReconnectedSince(diagnosedState)
                        .map(replica -> replica + " is connected to " + diagnosedState.failed() + " again");
        if (evidenceOfReturn.isPresent()) {
            converge(intentWriter.unsettled(), context.guard());
            return unsuccessful("the server came back before anything was done: " + evidenceOfReturn.get()
                    + "; nothing was changed");
        }
        RelocationState state =
                probedState.withRestartableReplicas(diagnosedState, inheritedReplicas.orElse(List.of()));
        addLateReplicasToIntent(state, runningReplicas);
        recordBlockedReplicas(probedState);
        if (intentWriter.awaitCommit() instanceof Verdict.Objection objection) {
            return interrupted(objection.reason());
        }
        finishInterruptedMoves(state, inheritedReplicas.orElse(List.of()));

        for (Optional<RelocationRound> round = nextRound(state); round.isPresent(); round = nextRound(state)) {
            PlanReport report = move(round.get());
            if (report.mayContinue() instanceof Verdict.Objection objection) {
                // A cancelled recovery may still restart the replicas that it has stopped.
                converge(intentWriter.unsettled(), context.lease());
                return interrupted(objection.reason());
            }
            state = afterRound(round.get(), report, state);
        }
        retryLater(state);
        return result(state);
    }

    /** A replica may have come back, or have been started, since the diagnosis or the interrupted attempt. */
    private void addLateReplicasToIntent(RelocationState state, List<InstanceKey> recorded) {
        List<InstanceKey> late = state.runningReplicas().stream()
                .filter(key -> !recorded.contains(key))
                .toList();
        if (!late.isEmpty()) {
            late.forEach(key -> state.topology()
                    .instance(key)
                    .ifPresent(replica -> intentWriter.add(replica, ServerIntent.Threads.BOTH)));
            intentWriter.proposeStop(
                    Stream.concat(recorded.stream(), late.stream()).toList());
        }
    }

    /**
     * Whether the server was reachable from this node at the diagnosis, and only its replicas could not connect. A
     * reply then does not mean that the failure is over.
     */
    private boolean wasReachableAtDiagnosis() {
        return diagnosedState
                .topology()
                .member(diagnosedState.failed())
                .map(Member::isLastCheckValid)
                .orElse(false);
    }

    private RelocationState probe() {
        Topology topology = context.probes()
                .refresh(diagnosedState.topology(), planner.serversToProbe(diagnosedState), PROBE_TIMEOUT);
        return diagnosedState.withTopology(topology, tasks.instant());
    }

    private void recordBlockedReplicas(RelocationState probedState) {
        List<ReplicaPosition> positions = probedState.pendingReplicas().stream()
                .flatMap(key -> probedState.topology().instance(key).stream())
                .map(ReplicaPosition::of)
                .toList();
        Map<InstanceKey, Blockage> blockages = Blockages.findAndRecord(positions, context);
        for (ReplicaPosition position : positions) {
            Blockage cause = blockages.get(position.key());
            if (cause != null) {
                blockedReplicas.put(position.key(), position.withBlockage(cause));
            }
        }
    }

    /** Counts the replicas that an interrupted recovery has moved, and starts those that it left stopped. */
    private void finishInterruptedMoves(RelocationState state, List<InstanceKey> replicas) {
        List<InstanceKey> moved = replicas.stream()
                .filter(intentWriter.unsettled()::contains)
                .filter(key -> state.topology()
                        .member(key)
                        .filter(Member::isLastCheckValid)
                        .flatMap(Member::channel)
                        .filter(channel -> !channel.source().equals(state.failed()))
                        .isPresent())
                .toList();
        RecoveryConvergence.Result result = converge(moved, context.guard());
        moved.stream()
                .filter(key ->
                        !result.waiting().containsKey(key) && !result.givenUp().containsKey(key))
                .forEach(key -> history.addAlreadyMoved(key, state.topology()));
    }

    private RecoveryConvergence.Result converge(List<InstanceKey> replicas, StepGuard guard) {
        RecoveryConvergence.Result result = new RecoveryConvergence(
                        context, guard, key -> key.equals(diagnosedState.failed()) || pendingRetries.containsKey(key))
                .run(replicas);
        progress.addParticipants(result.report());
        result.errors().forEach(progress::addError);
        return result;
    }

    private Optional<RelocationRound> nextRound(RelocationState state) {
        return planner.next(state.withSkippedReplicas(blockedReplicas.keySet()), history.rounds())
                .or(() -> planner.next(state, history.rounds()));
    }

    private PlanReport move(RelocationRound round) {
        context.record(round.describe());
        round.replicas().forEach(key -> plannedSources.put(key, round.target()));
        ReplicaMoves.MoveOutcome moveOutcome = moves.run(round.plan(), blockedReplicas);
        pendingRetries.putAll(moveOutcome.deferred());
        moveOutcome.deferred().forEach((key, reason) -> progress.addError(key + " is not moved yet: " + reason));
        progress.addParticipants(moveOutcome.report());
        history.add(round, moveOutcome.report());
        intentWriter.settle(MoveHistory.movedReplicas(moveOutcome.report()));
        return moveOutcome.report();
    }

    /**
     * Records the round's failures, and returns the state for the next round. That round skips the replicas that have
     * moved, will be retried in the background, or have an unknown source.
     */
    private RelocationState afterRound(RelocationRound round, PlanReport report, RelocationState state) {
        for (ServerStepsReport failedSteps : report.failures()) {
            context.record("not moved: " + failedSteps.describeState());
            progress.addError(failedSteps.describeState());
            if (ReplicaMoves.isStuck(failedSteps) && !failedSteps.isRolledBack()) {
                pendingRetries.put(failedSteps.key(), failedSteps.describeState());
            }
        }
        return state.withMovedReplicas(MoveHistory.movedReplicas(report), round.target())
                .withSkippedReplicas(MoveHistory.replicasWithUnknownSource(report))
                .withSkippedReplicas(pendingRetries.keySet());
    }

    private void retryLater(RelocationState state) {
        Map<InstanceKey, String> retries = new TreeMap<>(pendingRetries);
        if (history.successor().isPresent()) {
            state.topology().replicasOf(state.failed()).stream()
                    .filter(replica ->
                            state.unreachableReplicas().contains(replica.key()) && ReplicaMoves.isHung(replica))
                    .forEach(replica -> retries.put(replica.key(), "it is unreachable"));
        } else {
            recordPlannedSources();
        }
        tasks.await(moves.retryLater(retries));
        intentWriter.settle(state.pendingReplicas().stream()
                .filter(key -> context.request().predecessor().isEmpty() && !retries.containsKey(key))
                .toList());
    }

    /** Without a successor, the intent would put the replicas that are not moved yet back below the failed server. */
    private void recordPlannedSources() {
        pendingRetries
                .keySet()
                .forEach(key -> intentWriter.update(
                        key, entry -> entry.withWantedSource(Optional.ofNullable(plannedSources.get(key)))));
        intentWriter.proposeAdditions();
        intentWriter.awaitCommit().objection().ifPresent(progress::addError);
    }

    private ProcedureResult result(RelocationState state) {
        recordUnmoved(state);
        Optional<InstanceKey> successor = history.successor();
        if (successor.isEmpty()) {
            return unsuccessful("no replica of " + diagnosedState.failed() + " was moved");
        }
        int replicaCount = diagnosedState.pendingReplicas().size()
                + diagnosedState.unreachableReplicas().size();
        context.record(
                (replicaCount == 1 ? "the replica of " : history.movedCount() + " of " + replicaCount + " replicas of ")
                        + diagnosedState.failed() + (history.movedCount() == 1 ? " has" : " have") + " a new source");
        BinlogCoordinates binlogEnd = tasks.await(context.probes().readBinlogEnd(successor.get()));
        String alias = HookContexts.aliasOf(diagnosedState.topology().member(successor.get()));
        return new ProcedureResult(
                progress.successResult(successor.get(), alias, "NotMasterRecovery", binlogEnd), Verdict.allowed());
    }

    private void recordUnmoved(RelocationState state) {
        planner.reasonsNotMoved(state, history.rounds()).forEach((key, plannerReason) -> {
            String reason = plannerReason.isEmpty() ? "every attempt failed" : plannerReason;
            progress.addLostReplica(key, reason);
            context.record("source unchanged: " + key + ": " + reason);
            if (!state.unreachableReplicas().contains(key)) {
                progress.addError(key + " was not moved: " + reason);
            }
        });
        state.skippedReplicas().stream()
                .filter(key -> !pendingRetries.containsKey(key))
                .forEach(key -> progress.addLostReplica(key, "its move was interrupted"));
    }

    private ProcedureResult unsuccessful(String reason) {
        return new ProcedureResult(failed(reason), Verdict.allowed());
    }

    private ProcedureResult interrupted(String reason) {
        return new ProcedureResult(failed("interrupted: " + reason), Verdict.refused(reason));
    }
}
