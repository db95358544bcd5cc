package io.quorate.control.act.recovery.run.failover;

import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Measurement;
import io.quorate.control.act.recovery.plan.RecoveryPlan;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.converge.PromotionPoint;
import io.quorate.control.act.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.control.act.recovery.plan.failover.PrimaryFailure;
import io.quorate.control.act.recovery.plan.failover.RestartedReplicas;
import io.quorate.control.act.recovery.run.HookContexts;
import io.quorate.control.act.recovery.run.Procedure.ProcedureResult;
import io.quorate.control.act.recovery.run.Progress;
import io.quorate.control.act.recovery.run.PromotionChanges;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryConvergence;
import io.quorate.control.act.recovery.run.ReplicaMoves;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The last phase of a {@link PrimaryFailover}: fences the old primary, publishes the new primary, repoints the replicas
 * and checks that commits work. The promotion is never undone here; problems are reported in the result.
 *
 * <p>The replicas that the freeze has measured run the planned steps, which need no further reading. Every other server of the
 * intent converges. A replica that cannot be repointed yet is retried in the background, and one that never can is detached.
 */
final class Repointing {

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final Tasks tasks;
    private final DeadPrimaryPlanner planner;
    private final FailoverState state;
    private final ChosenCandidate candidate;
    private final Progress progress;
    private final PrimaryFailure failure;
    private final RecoveryPlan plan;
    private final Measurement measurement;
    private final InstanceKey successor;

    /** Leaves out the replicas whose I/O thread could not be stopped, because they may be ahead of the successor by now. */
    private final Plan plannedMoves;

    private final PromotionChanges changes;
    private final ReplicaMoves moves;
    private final SuccessorCommits commits;

    /** The replicas to retry in the background, each with the reason. */
    private final Map<InstanceKey, String> pendingRetries = new TreeMap<>();

    private final List<InstanceKey> replicasToDetach = new ArrayList<>();

    Repointing(RecoveryContext context, DeadPrimaryPlanner planner, FailoverState state, ChosenCandidate candidate) {
        this.context = context;
        this.tasks = context.tasks();
        this.planner = planner;
        this.state = state;
        this.candidate = candidate;
        this.progress = state.progress;
        this.failure = state.failure;
        this.plan = candidate.plan;
        this.measurement = state.measurement;
        this.successor = plan.successor();
        this.plannedMoves = plan.repointing()
                .restrictTo(key -> !state.measurement.connectingReplicas().contains(key));
        this.changes = new PromotionChanges(context.request(), context.policy());
        this.moves = new ReplicaMoves(context, ReplicaMoves.GraceScope.ALL_STEPS);
        this.commits = new SuccessorCommits(context, state, plan);
    }

    ProcedureResult run() {
        // A successor that has lost transactions must not lower the required GTIDs.
        Optional<GtidSet> held = candidate.executedGtids.filter(gtids -> candidate.restartLoss.isEmpty());
        context.record(successor + " is promoted");
        switchProxies();
        // Runs in the background, so that a hung server cannot delay the recovery. The fence is retried if it fails.
        context.services().activity().fences().fence(context, plan.fencing());
        recordPlannedLosses();
        commits.recordMissingSemiSync();
        state.publish(successor, held);
        CompletionStage<BinlogCoordinates> binlogEndRead = areAllMovesByGtid()
                ? context.probes().readBinlogEndOnOpenConnection(successor)
                : context.probes().readBinlogEnd(successor);

        ReplicaMoves.MoveOutcome moveOutcome = moves.run(plannedMoves, measurement.positions());
        progress.addParticipants(moveOutcome.report());
        BinlogCoordinates binlogEnd = tasks.await(binlogEndRead);
        rememberPromotionPoint(key -> moveOutcome.report().servers().stream()
                .anyMatch(steps -> steps.key().equals(key) && steps.failure().isEmpty()));
        RecoveryConvergence.Result convergence = convergeUnplannedServers();
        Verdict mayContinue = moveOutcome.report().mayContinue().and(convergence::mayContinue);
        if (mayContinue instanceof Verdict.Objection objection) {
            progress.addError("not all replicas were repointed: " + objection.reason());
            return new ProcedureResult(result(binlogEnd), mayContinue);
        }

        CompletionStage<List<String>> commitProblems = commits.startCommitCheck(
                moveOutcome.report().then(convergence.report()),
                moveOutcome.deferred().keySet());
        classifyUnmovedReplicas(moveOutcome);

        if (candidate.keepsChannel) {
            new RecoveryConvergence(context, context.guard(), failure.failed()::equals)
                    .run(List.of(successor))
                    .errors()
                    .forEach(context::record);
        } else {
            context.intent().settle(List.of(successor));
        }
        settle();
        recordOutcome();
        context.propose(changes.downtimes(progress.lostReplicas().keySet(), tasks.instant()));
        CompletionStage<Void> retriesStored = moves.retryLater(pendingRetries);
        mayContinue = detachLostReplicas();
        tasks.await(retriesStored);
        if (!pendingRetries.isEmpty()) {
            // A deposed leader cannot store the retries, so the next leader must resume the recovery.
            mayContinue = mayContinue.and(context.lease()::check);
        }
        enableEvents();
        return new ProcedureResult(commits.withProblems(result(binlogEnd), tasks.await(commitProblems)), mayContinue);
    }

    /** In a resumed promotion, these are all servers. */
    private RecoveryConvergence.Result convergeUnplannedServers() {
        List<InstanceKey> servers = context.intent().unsettled().stream()
                .filter(key -> !key.equals(successor)
                        && !plannedMoves.servers().contains(key)
                        && !progress.lostReplicas().containsKey(key))
                .toList();
        Verdict commit =
                servers.isEmpty() ? Verdict.allowed() : context.intent().awaitCommit();
        if (servers.isEmpty() || !commit.isAllowed()) {
            return new RecoveryConvergence.Result(RecoveryConvergence.Result.NONE.report(), Map.of(), Map.of(), commit);
        }
        RecoveryConvergence.Result result =
                new RecoveryConvergence(context, context.guard(), failure.failed()::equals).run(servers);
        progress.addParticipants(result.report());
        pendingRetries.putAll(result.waiting());
        result.waiting().forEach((key, reason) -> {
            if (context.intent().current().server(key).orElseThrow().role() == ServerIntent.Role.CANDIDATE) {
                progress.addLostReplica(key, reason);
            }
        });
        result.givenUp().forEach(progress::addLostReplica);
        result.givenUp().keySet().stream().filter(this::mayDetach).forEach(replicasToDetach::add);
        return result;
    }

    /** Detaching a replica discards its relay logs, and is pointless once it has another source. */
    private boolean mayDetach(InstanceKey replica) {
        Instance server = context.probes().probe(replica, PROBE_TIMEOUT).orElse(null);
        return server != null
                && server.channel()
                        .filter(channel -> channel.source().equals(failure.failed()) && channel.isSqlThreadUpToDate())
                        .isPresent()
                && candidate
                        .executedGtids
                        .flatMap(held -> server.executedGtids().map(held::contains))
                        .orElse(true);
    }

    /** Other moves may have to search the successor's binary log. */
    private boolean areAllMovesByGtid() {
        return stepsPerServer(plan.repointing())
                .flatMap(replica -> replica.steps().stream())
                .noneMatch(step -> step instanceof Step.ChangeSource change
                        && change.position().isPresent());
    }

    /** Never waits for a proxy. The leader's periodic check corrects a proxy that misses the switch. */
    private void switchProxies() {
        context.services()
                .activity()
                .proxiesOf(failure.failed())
                .switchTo(successor, context)
                .thenAccept(failures -> failures.forEach(problem -> context.record("not switched yet: " + problem)));
    }

    private void recordPlannedLosses() {
        plan.lossDescriptions().forEach(progress::addError);
        RestartedReplicas.of(failure).warnings().forEach(progress::addError);
        progress.setLoss(plan.loss());
        plan.lostReplicas().forEach(progress::addLostReplica);
    }

    /**
     * Sorts the replicas that do not follow the successor into {@link #pendingRetries} and {@link #replicasToDetach}.
     */
    private void classifyUnmovedReplicas(ReplicaMoves.MoveOutcome moveOutcome) {
        pendingRetries.putAll(moveOutcome.deferred());
        pendingRetries.forEach(
                (key, reason) -> progress.addError(key + " does not follow " + successor + " yet: " + reason));

        plan.lostReplicas().forEach((key, reason) -> {
            boolean willReturn = failure.topology()
                    .member(key)
                    .filter(replica -> ReplicaMoves.isHung(replica)
                            || (replica.record().has(PendingRestart.class) && !replica.isLastCheckValid()))
                    .isPresent();
            if (willReturn
                    || measurement.failures().containsKey(key)
                    || isInForcedReconnect(key)
                    || candidate.overtakenReplicas.contains(key)) {
                pendingRetries.put(key, reason);
            } else if (!plan.replicasAhead().contains(key)) {
                // Do not detach a replica with transactions that the successor lacks. Detaching deletes the relay logs,
                // which may hold the only copy.
                replicasToDetach.add(key);
            }
        });

        for (ServerStepsReport failedSteps : moveOutcome.report().failures()) {
            if (convergesAfter(failedSteps)) {
                continue;
            }
            progress.addError(failedSteps.describeState());
            boolean isOnlyNotStarted =
                    failedSteps.hasCompleted(Step.ChangeSource.class) && !Progress.isRepointedAndStarted(failedSteps);
            boolean mayBeStartedByHand = state.startedByHand.contains(failedSteps.key())
                    || context.intent()
                            .current()
                            .server(failedSteps.key())
                            .filter(ServerIntent::isStoppedReplica)
                            .isPresent();
            if (ReplicaMoves.isStuck(failedSteps) || isOnlyNotStarted || mayBeStartedByHand) {
                pendingRetries.put(failedSteps.key(), failedSteps.describeState());
            } else if (!Progress.isRepointedAndStarted(failedSteps)) {
                progress.addLostReplica(failedSteps.key(), failedSteps.describeState());
                // With semi-sync, the successor's commits may wait for this replica.
                if (commits.mayUseSemiSync()
                        || failedSteps
                                .failure()
                                .filter(step -> step.outcome().isEffectUnknown())
                                .isPresent()) {
                    pendingRetries.put(failedSteps.key(), failedSteps.describeState());
                } else {
                    replicasToDetach.add(failedSteps.key());
                }
            }
        }
    }

    /** Whether a replica that has rejected its move by GTID now converges. The error may have passed, or the replica changed. */
    private boolean convergesAfter(ServerStepsReport failedSteps) {
        if (!Progress.hasRejectedSource(failedSteps)
                || context.intent().current().server(failedSteps.key()).isEmpty()) {
            return false;
        }
        state.adoptStartByHand(failedSteps.key());
        if (!context.intent().awaitCommit().isAllowed()) {
            // The next leader would not know that a stopped replica has to be started again.
            return false;
        }
        RecoveryConvergence.Result result = new RecoveryConvergence(context, context.guard(), failure.failed()::equals)
                .runTowards(context.intent().current(), List.of(failedSteps.key()));
        progress.addParticipants(result.report());
        if (result.waiting().isEmpty()
                || result.report().servers().stream().noneMatch(steps -> steps.hasCompleted(Step.ChangeSource.class))) {
            return result.isComplete();
        }
        pendingRetries.putAll(result.waiting());
        result.errors().forEach(progress::addError);
        return true;
    }

    /** Such a replica has answered since the diagnosis, and Quorate may have stopped its I/O thread. */
    private boolean isInForcedReconnect(InstanceKey replica) {
        return context.records().of(replica).has(ReconnectIntent.class)
                && !measurement.positions().containsKey(replica);
    }

    /** The servers that this failover has not read, or could not finish with, keep their entries in the intent. */
    private void settle() {
        context.intent()
                .settle(Stream.concat(
                                plannedMoves.servers().stream(),
                                plan.lostReplicas().keySet().stream().filter(measurement.positions()::containsKey))
                        .filter(key -> !pendingRetries.containsKey(key))
                        .toList());
    }

    private void recordOutcome() {
        progress.lostReplicas().forEach((key, reason) -> context.record("lost: " + key + ": " + reason));
        progress.lostReplicas().keySet().forEach(this::reportReplicasOf);
        context.record("finished repointing the other replicas");
        stepsPerServer(plan.repointing())
                .filter(replica -> !progress.lostReplicas().containsKey(replica.key()))
                .filter(replica -> replica.steps().stream().noneMatch(Step.StartReplication.class::isInstance))
                .filter(replica -> !state.startedByHand.contains(replica.key()))
                .forEach(replica -> context.record(replica.key()
                        + " was stopped before the recovery and stays stopped; run start-replica to replicate from "
                        + successor));
    }

    /**
     * Reports the replicas that stay below a lost server. If that server was already unreachable at the diagnosis,
     * its replicas are repointed, so there is nothing to report.
     */
    private void reportReplicasOf(InstanceKey lostServer) {
        if (failure.topology()
                .member(lostServer)
                .filter(Member::isLastCheckValid)
                .isEmpty()) {
            return;
        }
        failure.topology().replicasOf(lostServer).stream()
                .map(Member::key)
                .filter(replica -> !replica.equals(failure.failed())
                        && !measurement.positions().containsKey(replica))
                .forEach(replica -> reportReplicaOfLostServer(replica, lostServer));
    }

    private void reportReplicaOfLostServer(InstanceKey replica, InstanceKey lostServer) {
        String warning = replica + " replicates from the lost server " + lostServer + ", and does not follow "
                + successor + " until " + lostServer + " replicates again";
        progress.addError(warning);
        context.record(warning);
    }

    /**
     * Stores the coordinates at which a replica without GTIDs can start when it is repointed later. The matching
     * position in the old primary's binary log comes from such a replica. That replica must be
     * planned to start at the end of the successor's binary log, which means that it has read exactly as far as the
     * successor.
     */
    private void rememberPromotionPoint(Predicate<InstanceKey> isMoved) {
        Optional<Position> binlogEnd = Optional.of(new Position.EndOfLog(successor));
        stepsPerServer(plan.repointing().restrictTo(key -> !isMoved.test(key)))
                .flatMap(replica -> replica.steps().stream())
                .flatMap(step -> step instanceof Step.ChangeSource change
                                && change.position().equals(binlogEnd)
                        ? channelAtIoThreadStop(change)
                        : Stream.empty())
                .findFirst()
                .flatMap(channel -> context.lastReadBinlogEnd(successor)
                        .map(end -> new PromotionPoint(channel.readCoordinates(), successor, end)))
                .ifPresent(point -> context.services()
                        .activity()
                        .promotionPoints()
                        .put(context.request().uid(), point));
    }

    private Stream<ReplicationChannel> channelAtIoThreadStop(Step.ChangeSource change) {
        return Stream.ofNullable(measurement.positions().get(change.key()))
                .flatMap(position -> position.channels().stream())
                .filter(channel -> channel.name().equals(change.channel()));
    }

    /** Objects if the detaching was interrupted. */
    private Verdict detachLostReplicas() {
        ReplicaMoves.MoveOutcome detachOutcome =
                moves.run(planner.detach(failure, replicasToDetach), measurement.positions());
        detachOutcome.deferred().forEach((key, reason) -> context.record(key + " is not detached: " + reason));
        return detachOutcome.report().mayContinue();
    }

    /** Enables on the successor the scheduled events that ran on the old primary. */
    private void enableEvents() {
        RecoveryPolicy.Promotion promotion = context.policy().promotion();
        if (!promotion.appliesMySqlPromotion() || !promotion.movesScheduledEvents()) {
            return;
        }
        failure.topology()
                .member(failure.failed())
                .map(PrimaryRole::intendedEvents)
                .filter(events -> !events.isEmpty())
                .ifPresent(events -> context.run(EventHandover.setEnabledPlan(successor, events, true))
                        .failures()
                        .forEach(failedSteps -> progress.addError(failedSteps.describeState())));
    }

    private RecoveryRecord.Result result(BinlogCoordinates binlogEnd) {
        String alias = HookContexts.aliasOf(failure.topology().member(successor));
        return progress.successResult(successor, alias, plan.method(), binlogEnd);
    }

    private static Stream<ServerSteps> stepsPerServer(Plan plan) {
        return plan.stages().stream().flatMap(stage -> stage.stepsPerServer().stream());
    }
}
