package io.quorate.recovery.run.failover;

import io.quorate.analysis.StallPolicy;
import io.quorate.concurrent.Tasks;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.operations.executor.ServerStepsReport;
import io.quorate.operations.plan.EventHandover;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Position;
import io.quorate.operations.plan.ServerSteps;
import io.quorate.operations.plan.Step;
import io.quorate.recovery.plan.Measurement;
import io.quorate.recovery.plan.RecoveryPlan;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.failover.DeadPrimaryPlanner;
import io.quorate.recovery.plan.failover.PrimaryFailure;
import io.quorate.recovery.plan.failover.RestartedReplicas;
import io.quorate.recovery.plan.retry.PromotionPoint;
import io.quorate.recovery.run.HookContexts;
import io.quorate.recovery.run.Procedure.Finished;
import io.quorate.recovery.run.Progress;
import io.quorate.recovery.run.PromotionChanges;
import io.quorate.recovery.run.RecoveryContext;
import io.quorate.recovery.run.ReplicaMoves;
import io.quorate.statemachine.MetadataChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The last phase of a {@link PrimaryFailover}: fences the old primary, publishes the new primary, repoints the replicas
 * and checks that commits work. The promotion is never undone here; problems are reported in the result.
 *
 * <p>A replica that cannot be repointed yet is retried in the background after the recovery. A replica that can never
 * be repointed is detached.
 */
final class Repointing {

    private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);

    private final RecoveryContext context;
    private final Tasks tasks;
    private final DeadPrimaryPlanner planner;
    private final Progress progress;
    private final PrimaryFailure failure;
    private final RecoveryPlan plan;
    private final Measurement measurement;
    private final InstanceKey successor;
    private final PromotionChanges changes;
    private final ReplicaMoves moves;

    /** The replicas to retry in the background, each with the reason. */
    private final Map<InstanceKey, String> pending = new TreeMap<>();

    private final List<InstanceKey> toDetach = new ArrayList<>();

    Repointing(
            RecoveryContext context,
            DeadPrimaryPlanner planner,
            Progress progress,
            PrimaryFailure failure,
            RecoveryPlan plan,
            Measurement measurement) {
        this.context = context;
        this.tasks = context.tasks();
        this.planner = planner;
        this.progress = progress;
        this.failure = failure;
        this.plan = plan;
        this.measurement = measurement;
        this.successor = plan.successor();
        this.changes = new PromotionChanges(context.request(), context.policy());
        this.moves = new ReplicaMoves(context, ReplicaMoves.Limit.ALL_STEPS);
    }

    Finished run() {
        context.recordSinceBegun(successor + " is promoted");
        // Runs in the background, so that a hung server cannot delay the recovery. The reconciler retries.
        context.services().activity().fences().fence(context, plan.fencing());
        notePlannedLosses();
        deferSemiSync();
        context.propose(changes.ofPromotion(successor, context.services()));
        CompletionStage<BinlogCoordinates> binlogEnd = context.readBinlogEnd(successor);

        ReplicaMoves.Moved moved = moves.run(plan.repointing(), measurement.positions());
        progress.add(moved.report());
        Optional<String> interruption = moved.report().interruption();
        if (interruption.isPresent()) {
            progress.error("not all replicas were repointed: " + interruption.get());
            return new Finished(result(tasks.await(binlogEnd)), interruption);
        }

        CompletionStage<List<String>> commitProblems = startCommitCheck(moved);
        classifyLeftBehind(moved);
        context.request().inherited().ifPresent(this::loseEarlierCandidates);
        recordOutcome();
        rememberPromotionPoint();
        context.propose(changes.downtimes(progress.lost().keySet(), tasks.instant()));
        CompletionStage<Void> retriesStored = moves.retryLater(pending);
        interruption = detachLostReplicas();
        tasks.await(retriesStored);
        enableEvents();
        return new Finished(result(tasks.await(binlogEnd)).withFailure(tasks.await(commitProblems)), interruption);
    }

    private void notePlannedLosses() {
        plan.lossNotes().forEach(progress::error);
        RestartedReplicas.of(failure).warnings().forEach(progress::error);
        progress.setLoss(plan.loss());
        plan.lost().forEach(progress::addLostReplica);
    }

    /**
     * If the old primary used semi-sync and the successor may not, stores the old settings in a tag on the successor.
     * The leader applies them once enough semi-sync replicas are connected.
     */
    private void deferSemiSync() {
        Optional<SemiSync> old = failure.topology()
                .member(failure.failed())
                .flatMap(PrimaryRole::withIntendedSemiSync)
                .map(Instance::semiSync)
                .filter(SemiSync::sourceEnabled);
        // In a resumed recovery, neither the plan nor the topology shows whether the promotion has enabled semi-sync,
        // so the tag is always set.
        if (old.isEmpty() || !context.policy().promotion().isApplied() || !(isResumed() || isSemiSyncOff())) {
            return;
        }
        context.propose(List.of(new MetadataChange.PutTag(
                successor,
                SemiSyncSettings.PENDING_TAG,
                SemiSyncSettings.of(old.get()).toTag())));
        if (!isResumed()) {
            String warning = successor + " commits without semi-sync until it has the plugins and enough acknowledging"
                    + " replicas; semi-sync is then enabled, unless you remove its tag " + SemiSyncSettings.PENDING_TAG;
            progress.error(warning);
            context.record(warning);
        }
    }

    /**
     * Checks in the background that the successor can commit, and returns the problems found. Sends no query if the
     * successor was not blocked and has no semi-sync.
     */
    private CompletionStage<List<String>> startCommitCheck(ReplicaMoves.Moved moved) {
        if (!context.policy().promotion().isApplied()) {
            return CompletableFuture.completedFuture(List.of());
        }
        boolean mayUseSemiSync = isResumed() || !isSemiSyncOff();
        boolean expectsReplicas =
                moved.report().servers().stream().anyMatch(steps -> steps.hasDone(Step.StartReplication.class))
                        || moved.deferred().keySet().stream()
                                .anyMatch(context.services().activity()::isMoving);
        CommitCheck check = new CommitCheck(context, successor);
        return tasks.fork(() -> {
            Optional<String> problem = check.blockingLock(measurement);
            if (problem.isEmpty() && mayUseSemiSync) {
                problem = check.missingAcknowledgements(expectsReplicas);
            }
            problem.ifPresent(context::record);
            return problem.stream().toList();
        });
    }

    /** Sorts the replicas that do not follow the successor into {@link #pending} and {@link #toDetach}. */
    private void classifyLeftBehind(ReplicaMoves.Moved moved) {
        pending.putAll(moved.deferred());
        pending.forEach((key, reason) -> progress.error(key + " does not follow " + successor + " yet: " + reason));

        plan.lost().forEach((key, reason) -> {
            boolean isHung =
                    failure.topology().member(key).filter(ReplicaMoves::isHung).isPresent();
            if (isHung || measurement.failures().containsKey(key)) {
                pending.put(key, reason);
            } else if (!plan.holders().contains(key)) {
                // Do not detach a replica with transactions that the successor lacks. Detaching deletes the relay logs,
                // which may hold the only copy.
                toDetach.add(key);
            }
        });

        for (ServerStepsReport failed : moved.report().failures()) {
            progress.error(failed.describeState());
            if (ReplicaMoves.isStuck(failed)) {
                pending.put(failed.key(), failed.describeState());
            } else if (!Progress.isRepointedAndStarted(failed)) {
                progress.addLostReplica(failed.key(), failed.describeState());
                if (failed.failure()
                        .filter(step -> step.outcome().isEffectUnknown())
                        .isPresent()) {
                    pending.put(failed.key(), failed.describeState());
                } else {
                    toDetach.add(failed.key());
                }
            }
        }
    }

    /**
     * A candidate that the interrupted recovery reset and then abandoned looks like the read-only primary of another
     * cluster. Marking it as lost gives it a downtime, which keeps other recoveries from making it writable.
     */
    private void loseEarlierCandidates(RecoveryRecord.RecoveryIntent inherited) {
        List<InstanceKey> unaccounted = inherited.cutOff().stream()
                .filter(key ->
                        !key.equals(successor) && failure.topology().member(key).isEmpty())
                .toList();
        context.probeAll(unaccounted, PROBE_LIMIT).forEach((key, server) -> {
            if (server.channels().isEmpty()) {
                progress.addLostReplica(key, "the interrupted recovery reset its replication and did not promote it");
                server.replicas().forEach(replica -> reportBelowLost(replica, key));
            }
        });
    }

    private void recordOutcome() {
        progress.lost().forEach((key, reason) -> context.record("lost: " + key + ": " + reason));
        progress.lost().keySet().forEach(this::reportReplicasOf);
        context.recordSinceBegun("finished repointing the other replicas");
        stepsPerServer(plan.repointing())
                .filter(replica -> !progress.lost().containsKey(replica.key()))
                .filter(replica -> replica.steps().stream().noneMatch(Step.StartReplication.class::isInstance))
                .forEach(replica -> context.record(replica.key()
                        + " was stopped before the recovery and stays stopped; run start-replica to replicate from "
                        + successor));
    }

    /**
     * Reports the replicas that stay below a lost server. If that server was already unreachable at the diagnosis,
     * its replicas are repointed, so there is nothing to report.
     */
    private void reportReplicasOf(InstanceKey lost) {
        if (failure.topology().member(lost).filter(Member::isLastCheckValid).isEmpty()) {
            return;
        }
        failure.topology().replicasOf(lost).stream()
                .map(Member::key)
                .filter(replica -> !replica.equals(failure.failed())
                        && !measurement.positions().containsKey(replica))
                .forEach(replica -> reportBelowLost(replica, lost));
    }

    private void reportBelowLost(InstanceKey replica, InstanceKey lost) {
        String warning = replica + " replicates from the lost server " + lost + ", and does not follow " + successor
                + " until that server does";
        progress.error(warning);
        context.record(warning);
    }

    /**
     * Stores the coordinates at which a replica without GTIDs can start when it is repointed later. The position in the
     * old primary's log is taken from a pending replica that the plan starts at the end of the successor's binary log,
     * because such a replica has read exactly as far as the successor.
     */
    private void rememberPromotionPoint() {
        Optional<Position> binlogEnd = Optional.of(new Position.EndOfLog(successor));
        stepsPerServer(plan.repointing().restrictTo(pending::containsKey))
                .flatMap(replica -> replica.steps().stream())
                .flatMap(step -> step instanceof Step.ChangeSource change
                                && change.position().equals(binlogEnd)
                        ? frozenChannel(change)
                        : Stream.empty())
                .findFirst()
                .flatMap(channel -> context.logEndRead(successor)
                        .map(end -> new PromotionPoint(channel.readCoordinates(), successor, end)))
                .ifPresent(point -> context.services()
                        .activity()
                        .promotionPoints()
                        .put(context.request().uid(), point));
    }

    private Stream<ReplicationChannel> frozenChannel(Step.ChangeSource change) {
        return Stream.ofNullable(measurement.positions().get(change.key()))
                .flatMap(position -> position.channels().stream())
                .filter(channel -> channel.name().equals(change.channel()));
    }

    /** Returns why the detaching was interrupted, if it was. */
    private Optional<String> detachLostReplicas() {
        ReplicaMoves.Moved detached = moves.run(planner.detach(failure, toDetach), measurement.positions());
        detached.deferred().forEach((key, reason) -> context.record(key + " is not detached: " + reason));
        return detached.report().interruption();
    }

    /** Enables on the successor the scheduled events that ran on the old primary. */
    private void enableEvents() {
        RecoveryPolicy.Promotion promotion = context.policy().promotion();
        if (!promotion.isApplied() || !promotion.movesEvents()) {
            return;
        }
        failure.topology()
                .member(failure.failed())
                .map(PrimaryRole::intendedEvents)
                .filter(events -> !events.isEmpty())
                .ifPresent(events -> context.run(EventHandover.switchPlan(successor, events, true))
                        .failures()
                        .forEach(failed -> progress.error(failed.describeState())));
    }

    /** A promotion that may have lost acknowledged commits is reported as a failure. */
    private RecoveryRecord.Result result(BinlogCoordinates binlogEnd) {
        String alias = HookContexts.aliasOf(failure.topology().member(successor));
        return progress.succeeded(successor, alias, plan.method(), binlogEnd)
                .withFailure(missingCommits())
                .withFailure(RestartedReplicas.of(failure).failures());
    }

    /**
     * Describes transactions that the successor lacks and a replica has or may have. Empty if none are known, or if
     * semi-sync guarantees that no client saw them commit.
     */
    private List<String> missingCommits() {
        List<InstanceKey> restarted = RestartedReplicas.of(failure).keys();
        Predicate<Member> isAccountedFor = replica -> replica.isLastCheckValid()
                && !plan.lost().containsKey(replica.key())
                && !restarted.contains(replica.key());
        if (StallPolicy.needsAcknowledgementFrom(failure.topology(), failure.failed(), isAccountedFor)) {
            return List.of();
        }
        if (plan.leavesTransactionsBehind()) {
            return List.of(successor + " is promoted but lacks transactions that only " + plan.holders()
                    + " received. Save them from the relay logs or tables there before repointing or restarting"
                    + " those replicas");
        }
        boolean hasUnreachableReplica = failure.topology().replicasOf(failure.failed()).stream()
                .anyMatch(replica -> !replica.isLastCheckValid());
        if (plan.loss().isEmpty() || !hasUnreachableReplica) {
            return List.of();
        }
        return List.of(successor + " is promoted but lacks transactions that an unreachable replica may hold: "
                + plan.loss().get().transactions() + ". Save them from there or from " + failure.failed()
                + " before rebuilding those servers; FailMasterPromotionOnKnownLoss refuses such a failover");
    }

    private boolean isResumed() {
        return context.request().inherited().isPresent();
    }

    /** Whether the successor is known to have had semi-sync off, and the promotion did not enable it. */
    private boolean isSemiSyncOff() {
        boolean isEnabledByPlan = stepsPerServer(plan.promotion())
                .flatMap(server -> server.steps().stream())
                .anyMatch(Step.SetSemiSync.class::isInstance);
        return !isEnabledByPlan
                && failure.topology()
                        .member(successor)
                        .flatMap(Member::instance)
                        .filter(server -> !server.semiSync().sourceEnabled())
                        .isPresent();
    }

    private static Stream<ServerSteps> stepsPerServer(Plan plan) {
        return plan.stages().stream().flatMap(stage -> stage.stepsPerServer().stream());
    }
}
