package io.quorate.recovery.plan.takeover;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.gtid.GtidSet;
import io.quorate.operations.plan.EventHandover;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Prediction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * How two servers change places.
 *
 * @param gathering moves the other replicas below the target, each plan on its own; reversible
 * @param gathered whom it moves
 * @param following moves those that have to stay until the target takes writes, since the primary waits for them
 * @param left replicas that stay below the old primary, each with the reason
 * @param notes why this target, and what an operator should know
 */
public record TakeoverPlan(
        Pair pair,
        TakeoverRequest request,
        TakeoverSteps steps,
        List<Plan> gathering,
        List<InstanceKey> gathered,
        Plan following,
        SortedMap<InstanceKey, String> left,
        List<String> notes,
        Prediction prediction)
        implements TakeoverResult {

    public TakeoverPlan {
        gathering = List.copyOf(gathering);
        gathered = List.copyOf(gathered);
        left = Collections.unmodifiableSortedMap(new TreeMap<>(left));
        notes = List.copyOf(notes);
    }

    public InstanceKey primary() {
        return pair.primary().key();
    }

    public InstanceKey target() {
        return pair.target().key();
    }

    public boolean isByGtid() {
        return pair.link().usesGtid();
    }

    /** The old systems' word for it. */
    public String method() {
        return isByGtid() ? "MasterRecoveryGTID" : "NotMasterRecovery";
    }

    /** Whether a closed primary takes writes from nobody at all; MariaDB's read_only does not stop privileged accounts. */
    public boolean closesForAll() {
        return !pair.oldPrimary().version().isMariaDb();
    }

    /** For how long nobody may be able to write. */
    public Duration window() {
        return steps.window();
    }

    public EventHandover events() {
        return steps.events();
    }

    /** The beginning of the window. */
    public Plan closing(Duration limit) {
        return steps.closing(limit);
    }

    /** Until the target has executed all of that. */
    public Plan catchingUp(GtidSet all, Duration limit) {
        return steps.catchingUp(all, limit);
    }

    /** The same without GTIDs: up to the end of the primary's log. */
    public Plan catchingUp(BinlogCoordinates end, Duration limit) {
        return steps.catchingUp(end, limit);
    }

    /** The end of the window: the target takes writes. */
    public Plan opening() {
        return steps.opening();
    }

    /** Undoes {@link #closing}, whatever came of it. */
    public Plan reopening() {
        return steps.reopening();
    }

    /** Lets the target replicate as before, should it have been changed but not opened. */
    public Plan restoring() {
        return steps.restoring();
    }

    /** Takes the target off its source. */
    public Plan freeing() {
        return steps.freeing().then(steps.lending()).then(steps.forgetting());
    }

    /**
     * Places the old primary below the new one.
     *
     * @param from where the new primary's log ended before it took writes; empty when that is not known, which only
     *     matters without GTIDs
     */
    public Plan attaching(Optional<BinlogCoordinates> from) {
        return steps.attaching(from, request.startsOldPrimary());
    }

    /** All steps in their order, what is known only later in words; for a dry run. */
    public Plan whole() {
        List<Plan> parts = new ArrayList<>(gathering);
        parts.add(events().disabling());
        parts.add(closing(steps.window()));
        parts.add(steps.waiting());
        parts.add(opening());
        parts.add(freeing());
        parts.add(steps.attachingInWords(request.startsOldPrimary()));
        parts.add(following);
        parts.add(events().enabling());
        return parts.stream().reduce(Plan.NOTHING, Plan::then);
    }

    @Override
    public <T> T fold(Function<TakeoverPlan, T> plan, Function<Obstacles, T> obstacles) {
        return plan.apply(this);
    }
}
