package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Restarts;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Tells from the servers' current state whether an interrupted takeover must be completed or rolled back. The target is
 * never made writable, because the node that began the takeover may still make the old primary writable again.
 */
public final class InterruptedTakeover {

    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

    private final InstanceKey primary;
    private final InstanceKey target;

    private final boolean wasPrimaryReadOnly;
    private final Instant startedAt;
    private final Topology freshTopology;
    private final TakeoverPolicy policy;

    private InterruptedTakeover(RecoveryRecord interruptedRecord, Topology freshTopology, TakeoverPolicy policy) {
        RecoveryRecord.RecoveryIntent recoveryIntent =
                interruptedRecord.intent().orElseThrow();
        this.primary = interruptedRecord.failure().key();
        this.target = recoveryIntent.successor().orElseThrow();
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

    public Optional<Instance> reachableInstance(InstanceKey key) {
        return freshTopology.member(key).filter(Member::isLastCheckValid).flatMap(Member::instance);
    }

    /**
     * Enables, on the given server, the scheduled events that the interrupted takeover had disabled on the old primary.
     */
    public Plan enableEvents(InstanceKey server) {
        return reachableInstance(primary)
                .filter(oldPrimary -> policy.recovery().promotion().movesScheduledEvents())
                .map(oldPrimary -> EventHandover.setEnabledPlan(
                        server, oldPrimary.events().namesWithStatus(ScheduledEvents.Status.HANDED_OVER), true))
                .orElse(Plan.EMPTY);
    }

    public Plan setPrimaryReadOnly() {
        return singleStepPlan(
                "Set " + primary + " read-only",
                new Step.SetReadOnly(primary, /* readOnly= */ true, /* superReadOnly= */ true, STEP_TIMEOUT));
    }

    /** Whether the old primary answers, and can be placed below the target without reading the target's position. */
    public boolean isByGtid() {
        return reachableInstance(primary)
                .filter(server -> server.gtid().supportsOracleGtid()
                        || (server.version().isMariaDb()
                                && freshTopology.members().stream()
                                        .flatMap(member -> member.channel().stream())
                                        .allMatch(ReplicationChannel::usesGtid)))
                .isPresent();
    }

    public Topology topology() {
        return freshTopology;
    }

    /** Makes the old primary writable if it was writable before the takeover. Must be the first step of a rollback. */
    public Plan restoreWrites() {
        return wasPrimaryReadOnly
                ? Plan.EMPTY
                : singleStepPlan(
                        "Make " + primary + " writable again",
                        new Step.SetReadOnly(primary, /* readOnly= */ false, /* superReadOnly= */ false, STEP_TIMEOUT));
    }

    private static Plan singleStepPlan(String purpose, Step step) {
        return Plan.of(Stage.of(purpose, ServerSteps.of(step.key(), FailurePolicy.REPORT_ONLY, step)));
    }
}
