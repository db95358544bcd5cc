package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.plan.server.StartReplica;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Restarts;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Plans how to complete or roll back an interrupted takeover, based on the servers' current state. The target is the
 * replica that was chosen as the new primary. These plans never make the target writable, because the Quorate node
 * that began the takeover may still be running and may make the old primary writable again.
 */
public final class InterruptedTakeover {

    static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

    private final InstanceKey primary;
    private final InstanceKey target;

    /** The primary's replicas when the takeover began. */
    private final List<InstanceKey> siblings;

    /**
     * The replicas that were running when the takeover began, and that the takeover may have stopped for a move. If an
     * older Quorate release began the takeover, the list also includes replicas that an operator had stopped.
     */
    private final List<InstanceKey> pausedReplicas;

    private final boolean isFromOlderRelease;
    private final boolean wasPrimaryReadOnly;
    private final Instant startedAt;
    private final Topology freshTopology;
    private final TakeoverPolicy policy;

    private InterruptedTakeover(RecoveryRecord interruptedRecord, Topology freshTopology, TakeoverPolicy policy) {
        RecoveryRecord.RecoveryIntent recoveryIntent =
                interruptedRecord.intent().orElseThrow();
        this.primary = interruptedRecord.failure().key();
        this.target = recoveryIntent.successor().orElseThrow();
        this.siblings = interruptedRecord.failure().replicas();
        this.pausedReplicas = recoveryIntent.stoppedReplicas();
        this.isFromOlderRelease = TakeoverEvidence.isFromOlderRelease(interruptedRecord.failure());
        this.wasPrimaryReadOnly = TakeoverEvidence.wasPrimaryReadOnly(interruptedRecord.failure());
        this.startedAt = interruptedRecord.startedAt();
        this.freshTopology = freshTopology;
        this.policy = policy;
    }

    /** The target's current state. */
    public enum State {
        TARGET_WRITABLE,
        TARGET_READ_ONLY,
        TARGET_UNREACHABLE
    }

    /**
     * Reads the primary and the target from the record.
     *
     * @param interruptedRecord a takeover that had recorded its intent
     */
    public static InterruptedTakeover of(
            RecoveryRecord interruptedRecord, Topology freshTopology, TakeoverPolicy policy) {
        return new InterruptedTakeover(interruptedRecord, freshTopology, policy);
    }

    /**
     * All servers of the takeover, whichever cluster they are in now. A target that has dropped its source forms a
     * cluster of its own, with the replicas that were moved below it.
     *
     * @param knownTopology the old primary's cluster
     * @param lastObservation finds a server of another cluster
     */
    public static Topology serversToProbe(
            RecoveryRecord interruptedRecord,
            Topology knownTopology,
            Function<InstanceKey, Optional<Observation>> lastObservation) {
        Set<InstanceKey> keys = new TreeSet<>(interruptedRecord.failure().replicas());
        keys.add(interruptedRecord.failure().key());
        interruptedRecord.intent().ifPresent(recoveryIntent -> {
            keys.addAll(recoveryIntent.stoppedReplicas());
            recoveryIntent.successor().ifPresent(keys::add);
        });
        List<Observation> observations = new ArrayList<>(
                knownTopology.members().stream().map(Member::observation).toList());
        keys.stream()
                .filter(key -> knownTopology.member(key).isEmpty())
                .map(key -> lastObservation.apply(key).orElseGet(() -> Observation.unprobed(key)))
                .forEach(observations::add);
        return Topology.of(
                knownTopology.name(),
                observations,
                key -> knownTopology.member(key).map(Member::annotations).orElse(Annotations.NONE));
    }

    public InstanceKey primary() {
        return primary;
    }

    public InstanceKey target() {
        return target;
    }

    public State state() {
        return reachableInstance(target)
                .map(targetInstance -> targetInstance.isReadOnly() ? State.TARGET_READ_ONLY : State.TARGET_WRITABLE)
                .orElse(State.TARGET_UNREACHABLE);
    }

    /**
     * Whether the target was made writable and is read-only or unreachable now only because it has failed. A rollback would then
     * lose the writes that it took. Only after making the target writable does the takeover publish it, reset its
     * replication and point the old primary at it, so each of these proves that it was writable.
     */
    public boolean hasTargetBeenWritable(boolean isPublished) {
        boolean isPrimaryWritable = reachableInstance(primary)
                .filter(oldPrimary -> !oldPrimary.isReadOnly())
                .isPresent();
        return !isPrimaryWritable
                && (isPublished
                        || reachableInstance(target)
                                .filter(newPrimary -> !newPrimary.isReplica())
                                .isPresent()
                        || isOldPrimaryPointedAtTarget()
                        || isTargetAhead());
    }

    private boolean isOldPrimaryPointedAtTarget() {
        return reachableInstance(primary).flatMap(Instance::upstream).equals(Optional.of(target));
    }

    /**
     * Whether the target caught up with the read-only primary, committed more transactions and then restarted. If it
     * did not restart, its extra transactions are errant or come from another channel.
     */
    private boolean isTargetAhead() {
        boolean hasRestarted = freshTopology
                .member(target)
                .filter(member -> Restarts.mayHaveStartedAfter(member.observation(), startedAt))
                .isPresent();
        return hasRestarted
                && reachableInstance(primary)
                        .flatMap(oldPrimary -> oldPrimary.gtid().executed())
                        .flatMap(primaryGtids -> reachableInstance(target)
                                .flatMap(newPrimary -> newPrimary.gtid().executed())
                                .filter(targetGtids ->
                                        targetGtids.contains(primaryGtids) && !primaryGtids.contains(targetGtids)))
                        .isPresent();
    }

    List<InstanceKey> siblings() {
        return siblings;
    }

    public List<InstanceKey> pausedReplicas() {
        return pausedReplicas;
    }

    Optional<Instance> reachableInstance(InstanceKey key) {
        return freshTopology.member(key).filter(Member::isLastCheckValid).flatMap(Member::instance);
    }

    /** The plan that completes the takeover. */
    public RollForward rollForward() {
        return new RollForward(this, freshTopology, policy);
    }

    /**
     * Enables, on the given server, the scheduled events that the interrupted takeover had disabled on the old primary.
     */
    Plan enableEvents(InstanceKey server) {
        return reachableInstance(primary)
                .filter(oldPrimary -> policy.recovery().promotion().movesScheduledEvents())
                .map(oldPrimary -> EventHandover.setEnabledPlan(
                        server, oldPrimary.events().namesWithStatus(ScheduledEvents.Status.HANDED_OVER), true))
                .orElse(Plan.EMPTY);
    }

    /** Whether the old primary was already read-only when the takeover began; false if that was not recorded. */
    public boolean wasPrimaryReadOnly() {
        return wasPrimaryReadOnly;
    }

    /** Makes the old primary writable if it was writable before the takeover. Must be the first step of a rollback. */
    public Plan restoreWrites() {
        return wasPrimaryReadOnly
                ? Plan.EMPTY
                : singleStepPlan(
                        "Make " + primary + " writable again",
                        new Step.SetReadOnly(primary, /* readOnly= */ false, /* superReadOnly= */ false, STEP_TIMEOUT));
    }

    /** Restarts the target's replication, and moves back the replicas that the takeover moved below the target. */
    public Plan rollBack() {
        Plan plan = Plan.EMPTY;
        Optional<ReplicationChannel> targetChannel = reachableInstance(target)
                .flatMap(Instance::channel)
                .filter(c -> c.source().equals(primary));
        if (targetChannel.isPresent()) {
            plan = plan.then(singleStepPlan(
                    "Restore replication on " + target,
                    new Step.StartReplication(target, targetChannel.get().name(), Step.Threads.BOTH)));
        }
        List<InstanceKey> movedReplicas = freshTopology.replicasOf(target).stream()
                .map(Member::key)
                .filter(siblings::contains)
                .toList();
        return disableSemiSyncSourceOnTarget()
                .then(plan)
                .then(move(primary, movedReplicas, UnaryOperator.identity()))
                .then(enableEvents(primary));
    }

    /** The takeover may have enabled it, and the target's applier would wait unless it has semi-sync replicas of its own. */
    private Plan disableSemiSyncSourceOnTarget() {
        boolean hasOwnAcknowledger = freshTopology.replicasOf(target).stream()
                .filter(replica -> !siblings.contains(replica.key()))
                .flatMap(replica -> replica.instance().stream())
                .anyMatch(replica -> replica.semiSync().replicaEnabled());
        return reachableInstance(target)
                .filter(server -> server.semiSync().sourceEnabled() && !hasOwnAcknowledger)
                .map(server -> singleStepPlan(
                        "Disable source-side semi-sync on " + target,
                        new Step.SetSemiSync(target, Step.SetSemiSync.Side.SOURCE, false)))
                .orElse(Plan.EMPTY);
    }

    /** Must run after {@link #rollForward} or {@link #rollBack}, because they do not start a stopped replica. */
    public Plan restartPausedReplicas() {
        List<ServerSteps> restarts = pausedReplicas.stream()
                .filter(key -> reasonToStayStopped(key).isEmpty())
                .flatMap(key -> stoppedChannel(key).map(channel -> restart(key, channel.name())).stream())
                .toList();
        return restarts.isEmpty()
                ? Plan.EMPTY
                : Plan.of(new Stage(
                        "Restart the replicas that were stopped for a move",
                        restarts,
                        policy.operations().maxConcurrency()));
    }

    private ServerSteps restart(InstanceKey replica, String channel) {
        return ServerSteps.of(
                replica,
                FailurePolicy.REPORT_ONLY,
                new Step.StartReplication(replica, channel, Step.Threads.BOTH),
                new Step.AwaitReplicating(replica, channel, policy.operations().replicaTimeout()));
    }

    /** One error for each replica that the takeover may have stopped and that cannot be restarted. */
    public List<String> stoppedReplicaErrors() {
        return pausedReplicas.stream()
                .flatMap(key -> reasonToStayStopped(key).stream())
                .toList();
    }

    private Optional<String> reasonToStayStopped(InstanceKey key) {
        if (reachableInstance(key).isEmpty()) {
            return Optional.of(key + " is unreachable and may have been stopped for its move: check its source, and run"
                    + " start-replica on it");
        }
        if (stoppedChannel(key).isEmpty()) {
            return Optional.empty();
        }
        if (isFromOlderRelease) {
            return Optional.of(key + " stays stopped: an older Quorate version began the takeover, and did not record"
                    + " whether it was running; run start-replica on it if it should replicate");
        }
        // Apply the checks of start-replica. On MariaDB, starting replication could delete relay logs that hold the
        // only copy of a dead primary's last commits.
        return new StartReplica(key, /* isRestart= */ false)
                .plan(new PlanContext(freshTopology, policy.operations(), Instant.EPOCH))
                .fold(ready -> Optional.empty(), refusal -> Optional.of(key + " stays stopped: " + refusal.message()));
    }

    private Optional<ReplicationChannel> stoppedChannel(InstanceKey key) {
        return reachableInstance(key)
                .flatMap(Instance::channel)
                .filter(channel ->
                        channel.ioThread() == ThreadState.STOPPED || channel.sqlThread() == ThreadState.STOPPED);
    }

    Plan move(InstanceKey newSource, List<InstanceKey> replicas, UnaryOperator<ServerSteps> adjustment) {
        PlanContext planContext = new PlanContext(freshTopology, policy.operations(), Instant.EPOCH);
        return replicas.stream()
                .map(key -> new Relocate(key, newSource)
                        .plan(planContext)
                        .fold(ready -> ready.plan(), refusal -> Plan.EMPTY))
                .map(plan -> withoutAborting(plan, adjustment))
                .reduce(Plan.EMPTY, Plan::then);
    }

    /**
     * A copy of the plan in which failures are only reported, so that a replica that cannot be moved does not stop the
     * other moves.
     */
    private static Plan withoutAborting(Plan plan, UnaryOperator<ServerSteps> adjustment) {
        return new Plan(
                plan.stages().stream()
                        .map(stage -> new Stage(
                                stage.purpose(),
                                stage.stepsPerServer().stream()
                                        .map(adjustment)
                                        .map(s -> new ServerSteps(
                                                s.key(), FailurePolicy.REPORT_ONLY, s.steps(), s.rollback()))
                                        .toList(),
                                stage.maxConcurrency()))
                        .toList(),
                plan.finallySteps());
    }

    static Plan singleStepPlan(String purpose, Step step) {
        return Plan.of(Stage.of(purpose, ServerSteps.of(step.key(), FailurePolicy.REPORT_ONLY, step)));
    }
}
