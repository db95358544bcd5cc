package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.ScheduledEvents.Access;
import io.quorate.model.ScheduledEvents.Name;
import io.quorate.model.ServerVersion;
import io.quorate.model.Verdict;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Plans the move of scheduled events from the old primary to the new primary, and reports anything that prevents the
 * move.
 */
public final class EventHandover {

    private final Instance oldPrimary;
    private final Instance newPrimary;
    private final boolean shouldMove;
    private final List<Name> events;

    /**
     * Determines the events to move.
     *
     * @param shouldMove the cluster's {@code moveScheduledEvents} setting
     */
    public EventHandover(Instance oldPrimary, Instance newPrimary, boolean shouldMove) {
        this.oldPrimary = oldPrimary;
        this.newPrimary = newPrimary;
        this.shouldMove = shouldMove;
        // An event that already runs on both servers is not tied to the primary role, so it is not moved.
        Set<Name> runningOnNewPrimary = Set.copyOf(newPrimary.events().running());
        this.events = oldPrimary.events().running().stream()
                .filter(name -> !runningOnNewPrimary.contains(name))
                .toList();
    }

    /** Also allowed if there is nothing to move. */
    public Verdict mayMove() {
        if (!shouldMove || events.isEmpty()) {
            return Verdict.allowed();
        }
        return checkServers()
                .withReason(cause -> "scheduled events of " + oldPrimary.key() + " cannot move to " + newPrimary.key()
                        + ": " + cause);
    }

    private Verdict checkServers() {
        for (Instance server : List.of(newPrimary, oldPrimary)) {
            if (server.events().access() != Access.FULL) {
                return Verdict.refused("the account needs " + requiredPrivileges(server) + " on " + server.key());
            }
        }
        if (newPrimary.events().scheduler() == ScheduledEvents.Scheduler.DISABLED) {
            return Verdict.refused(
                    "the new primary's event_scheduler cannot be started (it is DISABLED, or the account lacks SUPER on MariaDB); set it to ON");
        }
        Set<Name> existingEvents = newPrimary.events().events().stream()
                .map(ScheduledEvents.Event::name)
                .collect(Collectors.toSet());
        List<Name> missingEvents =
                events.stream().filter(name -> !existingEvents.contains(name)).toList();
        return missingEvents.isEmpty()
                ? Verdict.allowed()
                : Verdict.refused("the new primary lacks " + missingEvents + "; create these events there");
    }

    /** Returns why events may stop running after the change of primary, including any objection of {@link #mayMove}. */
    public Optional<String> warning() {
        if (!shouldMove) {
            return events.isEmpty()
                    ? Optional.empty()
                    : Optional.of("scheduled events " + events + " of " + oldPrimary.key() + " would not run on "
                            + newPrimary.key()
                            + ": moveScheduledEvents (or ApplyMySQLPromotionAfterMasterFailover) is off");
        }
        boolean mayHaveHiddenEvents = oldPrimary.events().access() == Access.HIDDEN
                && oldPrimary.events().scheduler() == ScheduledEvents.Scheduler.ON;
        return mayMove()
                .objection()
                .or(() -> mayHaveHiddenEvents
                        ? Optional.of(
                                "scheduled events of " + oldPrimary.key() + ", if it has any, would not move: grant "
                                        + requiredPrivileges(oldPrimary) + ", or turn moveScheduledEvents off")
                        : Optional.empty());
    }

    private static String requiredPrivileges(Instance server) {
        ServerVersion version = server.version();
        if (version.isMariaDb()) {
            return "EVENT and SET USER";
        }
        if (version.isAtLeast(8, 2, 0)) {
            return "EVENT and SET_ANY_DEFINER";
        }
        return version.isAtLeast(8, 0, 0) ? "EVENT and SET_USER_ID" : "EVENT and SUPER";
    }

    /** Disables the events on the old primary. */
    public Plan disablePlan() {
        return shouldMove ? setEnabledPlan(oldPrimary.key(), events, false) : Plan.EMPTY;
    }

    /** Undoes {@link #disablePlan}. */
    public Plan restorePlan() {
        return shouldMove ? setEnabledPlan(oldPrimary.key(), events, true) : Plan.EMPTY;
    }

    /** Enables the events on the new primary. Run this plan after the server has been made writable. */
    public Plan enablePlan() {
        return shouldMove ? setEnabledPlan(newPrimary.key(), events, true) : Plan.EMPTY;
    }

    /**
     * Returns the scheduled events to disable when a former primary is fenced. Only MariaDB needs this: it has no
     * {@code super_read_only}, so events with a privileged definer keep writing on a read-only server.
     */
    public static List<Name> eventsToDisableWhenFenced(Instance oldPrimary) {
        return oldPrimary.version().isMariaDb() && oldPrimary.events().access() == Access.FULL
                ? oldPrimary.events().running()
                : List.of();
    }

    public static Optional<Step> disableEventsStep(Instance oldPrimary) {
        return Optional.of(eventsToDisableWhenFenced(oldPrimary))
                .filter(events -> !events.isEmpty())
                .map(events -> new SettingStep.SetEventsEnabled(oldPrimary.key(), events, false));
    }

    /** Returns a plan that enables or disables the events. Its failure is reported but does not abort later stages. */
    public static Plan setEnabledPlan(InstanceKey server, List<Name> events, boolean isEnabled) {
        return events.isEmpty()
                ? Plan.EMPTY
                : Plan.of(
                        (isEnabled ? "Enable" : "Disable") + " scheduled events on " + server,
                        ServerSteps.of(
                                server,
                                FailurePolicy.REPORT_ONLY,
                                new SettingStep.SetEventsEnabled(server, events, isEnabled)));
    }
}
