package io.quorate.control.act.recovery.plan.takeover;

import io.quorate.control.act.operations.plan.EventHandover;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.recovery.plan.SemiSyncRoles;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The plan of a takeover. In the "switch", the primary is set read-only and the target is made writable. Between
 * those two steps, no server takes writes.
 *
 * @param movesBeforeSwitch independent, reversible plans that move other replicas below the target
 * @param replicasMovedBeforeSwitch the replicas that those plans move
 * @param movesAfterSwitch the plan that moves the replicas whose semi-sync acknowledgements the primary needed
 * @param pausedReplicas the running replicas that are stopped while they move, before or after the switch
 * @param replicasLeftBehind replicas that stay below the old primary, each with the reason
 * @param notes why this target was chosen, and risks that the operator should know
 */
public record TakeoverPlan(
        TakeoverPair pair,
        TakeoverRequest request,
        TakeoverSteps steps,
        List<Plan> movesBeforeSwitch,
        List<InstanceKey> replicasMovedBeforeSwitch,
        Plan movesAfterSwitch,
        List<InstanceKey> pausedReplicas,
        SortedMap<InstanceKey, String> replicasLeftBehind,
        List<String> notes,
        Prediction prediction)
        implements TakeoverResult {

    public TakeoverPlan {
        movesBeforeSwitch = List.copyOf(movesBeforeSwitch);
        replicasMovedBeforeSwitch = List.copyOf(replicasMovedBeforeSwitch);
        pausedReplicas = List.copyOf(pausedReplicas);
        replicasLeftBehind = Collections.unmodifiableSortedMap(new TreeMap<>(replicasLeftBehind));
        notes = List.copyOf(notes);
    }

    public TakeoverPlan withRisks(List<String> risks) {
        return new TakeoverPlan(
                pair,
                request,
                steps,
                movesBeforeSwitch,
                replicasMovedBeforeSwitch,
                movesAfterSwitch,
                pausedReplicas,
                replicasLeftBehind,
                Stream.concat(notes.stream(), risks.stream()).toList(),
                prediction.withRisks(risks));
    }

    public InstanceKey primary() {
        return pair.primary().key();
    }

    public InstanceKey target() {
        return pair.target().key();
    }

    public boolean isByGtid() {
        return pair.targetChannel().usesGtid();
    }

    /**
     * Whether the read-only primary rejects every write. MariaDB's {@code read_only} does not stop privileged accounts.
     */
    public boolean blocksAllWriters() {
        return !pair.oldPrimary().version().isMariaDb();
    }

    public Duration maxWriteOutage() {
        return steps.maxWriteOutage();
    }

    /** Empty unless the durability policy manages semi-sync. */
    public Optional<SemiSyncRoles> semiSyncRoles() {
        return steps.semiSyncRoles();
    }

    public EventHandover events() {
        return steps.eventHandover();
    }

    /** Sets the old primary read-only, which starts the write outage. */
    public Plan setPrimaryReadOnly(Duration timeout) {
        return steps.setPrimaryReadOnly(timeout);
    }

    /** Waits until the target has executed the given GTIDs. */
    public Plan catchUp(GtidSet gtids, Duration timeout) {
        return steps.catchUp(gtids, timeout);
    }

    /** Without GTIDs: runs the target up to the end of the primary's binary log. */
    public Plan catchUp(BinlogCoordinates binlogEnd, Duration timeout) {
        return steps.catchUp(binlogEnd, timeout);
    }

    /** Makes the target writable, which ends the write outage. */
    public Plan makeTargetWritable() {
        return steps.makeTargetWritable();
    }

    /** Undoes {@link #setPrimaryReadOnly}, whether or not that succeeded. */
    public Plan restoreWrites() {
        return steps.restoreWrites();
    }

    /** Restores the replication and the semi-sync settings of a target that was not made writable. */
    public Plan restoreTarget() {
        return steps.restoreTarget();
    }

    /** Stops and resets the target's replication, after copying its replication account to the old primary. */
    public Plan detachTarget() {
        return steps.stopTargetReplication()
                .then(steps.copyReplicationAccount())
                .then(steps.resetTargetReplication());
    }

    /** Copies the replication account before the switch if only the target has it, and could take it along when it fails. */
    public Plan saveOnlyAccount() {
        Instance primary = pair.oldPrimary();
        return pausedReplicas.isEmpty()
                        && primary.channels().isEmpty()
                        && !primary.replicationCredentialsAvailable()
                        && pair.newPrimary().replicationCredentialsAvailable()
                        && pair.targetChannel().name().isEmpty()
                ? steps.saveAccount()
                : Plan.EMPTY;
    }

    /**
     * Makes the old primary a replica of the new one.
     *
     * @param startCoordinates the end of the new primary's binary log before it took writes; empty if unknown, which
     *     matters only without GTIDs
     */
    public Plan attachOldPrimary(Optional<BinlogCoordinates> startCoordinates) {
        return steps.attachOldPrimary(startCoordinates, request.startsOldPrimary());
    }

    /** All steps in order, for a dry run. Positions that are known only later appear as descriptions. */
    public Plan preview() {
        List<Plan> parts = new ArrayList<>(List.of(saveOnlyAccount()));
        parts.addAll(movesBeforeSwitch);
        parts.add(events().disablePlan());
        parts.add(setPrimaryReadOnly(steps.maxWriteOutage()));
        parts.add(steps.previewCatchUp());
        parts.add(makeTargetWritable());
        parts.add(detachTarget());
        parts.add(steps.previewAttachOldPrimary(request.startsOldPrimary()));
        parts.add(movesAfterSwitch);
        parts.add(events().enablePlan());
        return parts.stream().reduce(Plan.EMPTY, Plan::then);
    }

    @Override
    public <T> T fold(Function<TakeoverPlan, T> plan, Function<Obstacles, T> obstacles) {
        return plan.apply(this);
    }
}
