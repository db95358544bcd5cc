package io.quorate.operations.plan;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.ScheduledEvents.Access;
import io.quorate.model.ScheduledEvents.Name;
import io.quorate.model.ServerVersion;
import io.quorate.operations.plan.Strand.IfItFails;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Which scheduled events move from one primary to the next, and what prevents it. */
public final class EventHandover {

    private final Instance from;
    private final Instance to;
    private final boolean isWanted;
    private final List<Name> events;

    /** @param isWanted the cluster's {@code moveScheduledEvents} setting */
    public EventHandover(Instance from, Instance to, boolean isWanted) {
        this.from = from;
        this.to = to;
        this.isWanted = isWanted;
        // An event that runs on both servers does not belong to the role.
        Set<Name> shared = Set.copyOf(to.events().running());
        this.events = from.events().running().stream()
                .filter(name -> !shared.contains(name))
                .toList();
    }

    /** Why events that are meant to move cannot. */
    public Optional<String> obstacle() {
        if (!isWanted || events.isEmpty()) {
            return Optional.empty();
        }
        return cause().map(cause -> "scheduled events of " + from.key() + " cannot move to " + to.key() + ": " + cause);
    }

    private Optional<String> cause() {
        for (Instance server : List.of(to, from)) {
            if (server.events().access() != Access.FULL) {
                return Optional.of("the account needs " + privileges(server) + " on " + server.key());
            }
        }
        if (to.events().scheduler() == ScheduledEvents.Scheduler.DISABLED) {
            return Optional.of(
                    "its event_scheduler cannot be started (it is DISABLED, or MariaDB requires SUPER); set it to ON there");
        }
        Set<Name> present =
                to.events().events().stream().map(ScheduledEvents.Event::name).collect(Collectors.toSet());
        List<Name> missing =
                events.stream().filter(name -> !present.contains(name)).toList();
        return missing.isEmpty() ? Optional.empty() : Optional.of("it lacks " + missing + "; create them there");
    }

    /** Why events may stop running after the change of primary; includes the obstacle. */
    public Optional<String> warning() {
        if (!isWanted) {
            return events.isEmpty()
                    ? Optional.empty()
                    : Optional.of("scheduled events " + events + " of " + from.key() + " would not run on " + to.key()
                            + ": moveScheduledEvents (or ApplyMySQLPromotionAfterMasterFailover) is off");
        }
        boolean isHidden =
                from.events().access() == Access.HIDDEN && from.events().scheduler() == ScheduledEvents.Scheduler.ON;
        return obstacle()
                .or(() -> isHidden
                        ? Optional.of("scheduled events of " + from.key() + ", if it has any, would not move: grant "
                                + privileges(from) + ", or turn moveScheduledEvents off")
                        : Optional.empty());
    }

    private static String privileges(Instance server) {
        ServerVersion version = server.version();
        if (version.isMariaDb()) {
            return "EVENT and SET USER";
        }
        if (version.isAtLeast(8, 2, 0)) {
            return "EVENT and SET_ANY_DEFINER";
        }
        return version.isAtLeast(8, 0, 0) ? "EVENT and SET_USER_ID" : "EVENT and SUPER";
    }

    /** On the old primary. */
    public Plan disabling() {
        return isWanted ? switching(from.key(), events, false) : Plan.NOTHING;
    }

    /** Undoes {@link #disabling}. */
    public Plan restoring() {
        return isWanted ? switching(from.key(), events, true) : Plan.NOTHING;
    }

    /** On the new primary, once it is writable. */
    public Plan enabling() {
        return isWanted ? switching(to.key(), events, true) : Plan.NOTHING;
    }

    /** Part of fencing. MariaDB has no {@code super_read_only}, so events with a privileged definer keep writing. */
    public static List<Name> toFence(Instance old) {
        return old.version().isMariaDb() && old.events().access() == Access.FULL
                ? old.events().running()
                : List.of();
    }

    public static Optional<Step> fencing(Instance old) {
        return Optional.of(toFence(old))
                .filter(events -> !events.isEmpty())
                .map(events -> new Step.Perform(old.key(), new ServerAction.SwitchEvents(events, false)));
    }

    /** A failure is reported and stops nothing else. */
    public static Plan switching(InstanceKey server, List<Name> events, boolean isEnabled) {
        return events.isEmpty()
                ? Plan.NOTHING
                : Plan.of(Stage.of(
                        (isEnabled ? "Enable" : "Disable") + " scheduled events on " + server,
                        Strand.of(
                                server,
                                IfItFails.NOTE,
                                new Step.Perform(server, new ServerAction.SwitchEvents(events, isEnabled)))));
    }
}
