package io.quorate.reconcile;

import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.reconcile.plan.FenceRules;
import io.quorate.reconcile.plan.RepairRules;
import io.quorate.statemachine.ReplicatedState;
import io.quorate.statemachine.ServerStatuses;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What this node remembers about one server between repairs. Losing this state is safe: at worst a message or an
 * attempt is repeated, or a fence is enforced more strictly.
 */
final class RepairMemory {

    // Guarded by the server's RepairSchedule.
    private Optional<Instant> readOnlyStart = Optional.empty();
    private Map<String, Instant> tagsSince = Map.of();

    // The following fields need no lock, because each is used by only one repair at a time.

    /** Whether the recovery's timeline already says that the fence cannot be enforced. */
    boolean isFenceFailureRecorded;

    /** The UID of the recovery whose timeline announces a clone of the server. */
    String cloneAnnouncedIn = "";

    /** The UID of the recovery for which the automatic rejoin has ended, even if the status does not show that. */
    String rejoinDecidedIn = "";

    Optional<RepointAttempts> repoint = Optional.empty();

    Optional<Instant> readOnlyStart() {
        return readOnlyStart;
    }

    Map<String, Instant> tagsSince() {
        return tagsSince;
    }

    void update(
            InstanceKey key, ReplicatedState state, ServerStatuses statuses, Optional<Observation> seen, Instant now) {
        if (statuses.of(key).filter(FenceRules::isTracked).isEmpty()) {
            readOnlyStart = Optional.empty();
        } else {
            seen.filter(Observation::isLastCheckValid)
                    .ifPresent(probe -> probe.instance()
                            .filter(Instance::isReadOnly)
                            .ifPresent(server -> readOnlyStart =
                                    Optional.of(probe.lastChecked().orElse(now).minus(server.uptime()))));
        }
        Map<String, String> tags = state.notes().tags().get(key);
        tagsSince = tags == null
                ? Map.of()
                : RepairRules.TAGS.stream()
                        .filter(tags::containsKey)
                        .collect(Collectors.toMap(tag -> tag, tag -> tagsSince.getOrDefault(tag, now)));
    }

    void forgetObserved() {
        readOnlyStart = Optional.empty();
        tagsSince = Map.of();
    }
}
