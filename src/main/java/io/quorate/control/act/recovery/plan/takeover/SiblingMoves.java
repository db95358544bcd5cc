package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.SemiSync;
import io.quorate.model.ThreadState;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Plans the moves of the primary's other replicas below the takeover's target. Most replicas move before the switch,
 * in which the primary is set read-only and the target is made writable. A replica whose semi-sync acknowledgements
 * the primary needs moves after the switch, as does a replica whose managed semi-sync role changes, so that a rollback
 * has no setting to restore. A replica that cannot be moved is left behind if it is downtimed, and
 * otherwise blocks the takeover.
 */
final class SiblingMoves {

    private final TakeoverPair pair;
    private final PlanContext planContext;
    private final boolean isByGtid;
    private final Optional<SemiSyncRoles> roles;
    private final List<ServerSteps> stepsBeforeSwitch = new ArrayList<>();
    private final List<ServerSteps> stepsAfterSwitch = new ArrayList<>();
    private final List<Plan> sequentialPlans = new ArrayList<>();
    private final List<InstanceKey> replicasMovedBeforeSwitch = new ArrayList<>();
    private final List<InstanceKey> pausedReplicas = new ArrayList<>();
    private final SortedMap<InstanceKey, String> replicasLeftBehind = new TreeMap<>();
    private final List<Refusal> obstacles = new ArrayList<>();
    private Prediction prediction;

    SiblingMoves(TakeoverPair pair, PlanContext planContext, Optional<SemiSyncRoles> roles) {
        this.roles = roles;
        this.pair = pair;
        this.planContext = planContext;
        this.isByGtid = pair.targetChannel().usesGtid();
        this.prediction = Prediction.of(pair.primary().key(), pair.target().key())
                .withoutSource(pair.target().key());
        planContext.replicasOf(pair.primary().key()).stream()
                .filter(member -> !member.key().equals(pair.target().key()))
                .forEach(this::planMove);
    }

    private void planMove(Member sibling) {
        new Relocate(sibling.key(), pair.target().key())
                .plan(planContext)
                .fold(
                        ready -> {
                            addMove(sibling, withoutNeedlessStop(sibling, ready.plan()));
                            return true;
                        },
                        refusal -> {
                            leaveBehind(sibling, refusal);
                            return false;
                        });
    }

    /** If an operator starts a stopped thread during the hooks, the move then fails instead of stopping it again. */
    private static Plan withoutNeedlessStop(Member sibling, Plan move) {
        ReplicationChannel channel = sibling.channel().orElse(null);
        if (channel == null || !channel.usesGtid() || areBothThreadsStarted(channel)) {
            return move;
        }
        ServerIntent.Threads started = ServerIntent.Threads.startedIn(channel);
        return new Plan(
                move.stages().stream()
                        .map(stage -> new Stage(
                                stage.purpose(),
                                stage.stepsPerServer().stream()
                                        .map(steps -> new ServerSteps(
                                                steps.key(),
                                                steps.failurePolicy(),
                                                stoppingOnly(started, steps.steps()),
                                                stoppingOnly(started, steps.rollback())))
                                        .toList(),
                                stage.maxConcurrency()))
                        .toList(),
                move.finallySteps());
    }

    private static List<Step> stoppingOnly(ServerIntent.Threads started, List<Step> steps) {
        List<Step> result = new ArrayList<>();
        for (Step step : steps) {
            if (!(step instanceof Step.StopReplication stop)) {
                result.add(step);
            } else if (started.io() || started.sql()) {
                Step.Threads thread = started.io() ? Step.Threads.IO : Step.Threads.SQL;
                result.add(new Step.StopReplication(stop.key(), stop.channel(), thread, stop.timeout()));
            }
        }
        return result;
    }

    /** Before the switch, the rollback of its failed move would fail too, and leave the running thread stopped. */
    private static boolean runsOneThread(Member sibling) {
        return sibling.channel()
                .map(ServerIntent.Threads::startedIn)
                .filter(started -> started.io() != started.sql())
                .isPresent();
    }

    private void addMove(Member sibling, Plan plan) {
        List<ServerSteps> stepsPerServer = plan.stages().stream()
                .flatMap(stage -> stage.stepsPerServer().stream())
                .toList();
        boolean changesOnlySibling = stepsPerServer.stream()
                .allMatch(serverSteps -> serverSteps.key().equals(sibling.key()));
        prediction = prediction.withSource(sibling.key(), pair.target().key());
        Optional<Step> roleChange = sibling.instance()
                .flatMap(replica -> roles.filter(assigned -> assigned.changesRoleOf(replica))
                        .flatMap(assigned -> assigned.replicaStep(replica)));
        boolean movesAfterSwitch = isByGtid
                && changesOnlySibling
                && (isNeededForSemiSync(sibling)
                        || roleChange.isPresent()
                        || isErrant(sibling)
                        || runsOneThread(sibling));
        if (movesAfterSwitch) {
            withFirstStep(roleChange, stepsPerServer).forEach(steps -> stepsAfterSwitch.add(afterSwitch(steps)));
        } else if (isByGtid && changesOnlySibling) {
            stepsPerServer.forEach(steps -> stepsBeforeSwitch.add(beforeSwitch(sibling, steps)));
        } else {
            sequentialPlans.add(plan);
        }
        if (!movesAfterSwitch) {
            replicasMovedBeforeSwitch.add(sibling.key());
        }
        if (sibling.channel().filter(SiblingMoves::areBothThreadsStarted).isPresent()) {
            pausedReplicas.add(sibling.key());
        }
    }

    /**
     * Waits until the target has what the replica has. If the primary fails now, its failover copies transactions only from direct
     * replicas.
     */
    private ServerSteps beforeSwitch(Member sibling, ServerSteps move) {
        if (move.steps().stream().anyMatch(Step.AwaitSourceCatchUp.class::isInstance)
                || sibling.instance()
                        .filter(replica -> replica.gtid().supportsOracleGtid())
                        .isEmpty()) {
            return move;
        }
        Duration limit = Collections.max(List.of(
                planContext.policy().replicaTimeout(),
                planContext.policy().thresholds().maintenanceLag()));
        List<Step> steps = new ArrayList<>();
        for (Step step : move.steps()) {
            if (step instanceof Step.ChangeSource) {
                steps.add(new Step.ReadPositions(move.key()));
                steps.add(new Step.AwaitSourceCatchUp(move.key(), pair.target().key(), limit));
            }
            steps.add(step);
        }
        return new ServerSteps(move.key(), move.failurePolicy(), steps, move.rollback());
    }

    /** The target never gets errant transactions, so such a replica could not wait for it before the switch. */
    private static boolean isErrant(Member sibling) {
        return sibling.instance()
                .filter(replica ->
                        replica.gtid().supportsOracleGtid() && replica.gtid().hasErrant())
                .isPresent();
    }

    private static List<ServerSteps> withFirstStep(Optional<Step> step, List<ServerSteps> move) {
        if (step.isEmpty() || move.isEmpty()) {
            return move;
        }
        ServerSteps first = move.get(0);
        List<Step> steps = new ArrayList<>(first.steps());
        steps.add(0, step.get());
        List<ServerSteps> result = new ArrayList<>(move);
        result.set(0, new ServerSteps(first.key(), first.failurePolicy(), steps, first.rollback()));
        return result;
    }

    /**
     * After the switch, a failed move only restarts the replica. If the target has failed, a replica that went back below
     * the old primary would be missing from the target's failover.
     *
     * <p>The target's commits wait for this replica, so the move must not depend on reaching the target, which has all
     * transactions by then.
     */
    static ServerSteps afterSwitch(ServerSteps move) {
        List<Step> steps = new ArrayList<>(move.steps());
        steps.removeIf(Step.AwaitSourceCatchUp.class::isInstance);
        List<Step> restart = move.rollback().stream()
                .filter(Step.StartReplication.class::isInstance)
                .toList();
        return new ServerSteps(move.key(), move.failurePolicy(), steps, restart);
    }

    private static boolean areBothThreadsStarted(ReplicationChannel channel) {
        return channel.ioThread() != ThreadState.STOPPED && channel.sqlThread() != ThreadState.STOPPED;
    }

    /**
     * Whether the replica must stay below the primary until the switch, because the primary's commits would hang
     * without its acknowledgements. With lossless semi-sync, every acknowledging replica stays: a move discards its relay
     * logs, so a failover of the primary could no longer prove that it loses no commit.
     */
    private boolean isNeededForSemiSync(Member sibling) {
        SemiSync primarySemiSync =
                pair.primary().instance().map(Instance::semiSync).orElse(SemiSync.NONE);
        SemiSync targetSemiSync =
                pair.target().instance().map(Instance::semiSync).orElse(SemiSync.NONE);
        boolean isTargetAckSufficient = targetSemiSync.replicaEnabled()
                && primarySemiSync.waitForReplicas() <= 1
                && SemiSyncVerdict.of(primarySemiSync).protection() != SemiSyncVerdict.Protection.LOSSLESS;
        boolean isSemiSyncReplica =
                sibling.instance().map(i -> i.semiSync().replicaEnabled()).orElse(false);
        // The record may still list a replica that does not acknowledge, and a failover relies on the record.
        boolean isRecorded = Acknowledgers.of(pair.primary())
                .filter(record -> record.isGuaranteed() && record.servers().contains(sibling.key()))
                .isPresent();
        return primarySemiSync.sourceEnabled() && !isTargetAckSufficient && (isSemiSyncReplica || isRecorded);
    }

    private void leaveBehind(Member sibling, Refusal refusal) {
        replicasLeftBehind.put(sibling.key(), refusal.message());
        if (!sibling.hasOwnDowntimeAt(planContext.now())) {
            obstacles.add(new Refusal(
                            refusal.code() == RefusalCode.NO_MOVE_METHOD
                                    ? RefusalCode.NO_MOVE_METHOD
                                    : RefusalCode.CANNOT_REPLICATE,
                            sibling.key() + " cannot be placed below "
                                    + pair.target().key() + ": " + refusal.reason(),
                            (refusal.remedy().isEmpty() ? "" : refusal.remedy() + ", or ")
                                    + "run begin-downtime on it to leave it behind")
                    .because(Cause.SIBLING_NOT_MOVABLE.of(pair.target().key())));
        }
    }

    List<Plan> movesBeforeSwitch() {
        List<Plan> plans = new ArrayList<>(sequentialPlans);
        if (!stepsBeforeSwitch.isEmpty()) {
            plans.add(stage("Place the other replicas below " + pair.target().key(), stepsBeforeSwitch));
        }
        return plans;
    }

    Plan movesAfterSwitch() {
        return stepsAfterSwitch.isEmpty()
                ? Plan.EMPTY
                : stage(
                        (stepsAfterSwitch.stream()
                                                .flatMap(steps -> planContext.member(steps.key()).stream())
                                                .anyMatch(sibling -> isErrant(sibling) || runsOneThread(sibling))
                                        ? "Place the remaining replicas of "
                                        : "Place the semi-sync replicas of ")
                                + pair.primary().key() + " below "
                                + pair.target().key(),
                        stepsAfterSwitch);
    }

    private Plan stage(String purpose, List<ServerSteps> stepsPerServer) {
        List<ServerSteps> stepsMarkingLost = stepsPerServer.stream()
                .map(s -> new ServerSteps(s.key(), ServerSteps.FailurePolicy.MARK_LOST, s.steps(), s.rollback()))
                .toList();
        return Plan.of(new Stage(purpose, stepsMarkingLost, planContext.policy().maxConcurrency()));
    }

    List<InstanceKey> replicasMovedBeforeSwitch() {
        return replicasMovedBeforeSwitch;
    }

    /** The running replicas that are stopped while they move, before or after the switch. */
    List<InstanceKey> pausedReplicas() {
        return pausedReplicas;
    }

    SortedMap<InstanceKey, String> replicasLeftBehind() {
        return replicasLeftBehind;
    }

    List<Refusal> obstacles() {
        return obstacles;
    }

    Prediction prediction() {
        return prediction.withSkipped(replicasLeftBehind);
    }
}
