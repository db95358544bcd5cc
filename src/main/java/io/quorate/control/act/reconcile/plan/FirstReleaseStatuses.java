package io.quorate.control.act.reconcile.plan;

import io.quorate.model.Instance;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.Flag;
import io.quorate.model.ServerStatus.State;
import java.util.Optional;

/**
 * Turns a status from a store of log format 1 into an ordinary one, before {@link FenceRules} acts on it. The first
 * release set a replaced primary read-only only once, and only within {@code AwaitFailedPrimaryHours}. An operator may
 * have put the server back into use since, which only a probe can show.
 */
final class FirstReleaseStatuses {

    private FirstReleaseStatuses() {}

    static Optional<ServerRepair> migration(ServerFacts facts) {
        return facts.status().flatMap(status -> eventFor(status, facts).map(event -> change(status, event)));
    }

    private static Optional<Event> eventFor(ServerStatus status, ServerFacts facts) {
        boolean hasReturned = status.state() == State.UNVERIFIED;
        if (!(hasReturned || (status.isFenced() && status.has(Flag.MIGRATED)))
                || !facts.observations().containsKey(status.key())) {
            return Optional.empty();
        }
        boolean mayBeInUse = hasReturned || !facts.now().isBefore(status.since().plus(facts.failedPrimaryWaitPeriod()));
        Optional<Instance> server = facts.reachableInstance(status.key());
        if (!mayBeInUse) {
            return server.isEmpty() ? Optional.of(Event.FENCE) : Optional.empty();
        }
        if (server.filter(found -> !found.isReadOnly()).isPresent()) {
            return Optional.of(Event.RELEASED);
        }
        if (!hasReturned) {
            return Optional.empty();
        }
        if (server.filter(found -> !found.isReplica() && found.replicas().isEmpty())
                .isPresent()) {
            return Optional.of(Event.FENCED);
        }
        // Nothing shows that the server is unused, so it is reported, but neither fenced nor rejoined automatically.
        return Optional.of(status.has(Flag.REJOIN_REFUSED) ? Event.LOST : Event.REJOIN_REFUSED);
    }

    private static ServerRepair change(ServerStatus status, Event event) {
        return new ServerRepair.ChangeStatus(
                status,
                event,
                switch (event) {
                    case RELEASED -> " was writable before the upgrade and is not fenced";
                    case FENCED -> FenceRules.RETURNED_READ_ONLY;
                    case LOST ->
                        " returned before the upgrade and may be in use, so it is not fenced; rejoin or forget it";
                    default -> "";
                });
    }
}
