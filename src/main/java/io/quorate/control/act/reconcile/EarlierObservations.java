package io.quorate.control.act.reconcile;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.reconcile.plan.FenceRules;
import io.quorate.control.act.reconcile.plan.RepairRules;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.model.intent.WritesToRestore;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** What this leader has seen of one server before its latest probe. Guarded by the server's {@link RepairSchedule}. */
final class EarlierObservations {

    /** The start time of mysqld according to the last probe that showed the server read-only, some seconds after that start. */
    private Optional<Instant> startTimeWhenLastReadOnly = Optional.empty();

    private Map<Class<?>, Instant> firstSeenTimes = Map.of();

    Optional<Instant> startTimeWhenLastReadOnly() {
        return startTimeWhenLastReadOnly;
    }

    Map<Class<?>, Instant> firstSeenTimes() {
        return firstSeenTimes;
    }

    void update(
            InstanceKey key,
            ReplicatedState state,
            ServerStatuses statuses,
            Optional<Observation> observation,
            Instant now) {
        boolean isDown = observation
                .flatMap(Observation::failure)
                .filter(failure -> failure.kind() == ProbeFailure.Kind.REFUSED)
                .isPresent();
        if (isDown || statuses.of(key).filter(FenceRules::appliesTo).isEmpty()) {
            startTimeWhenLastReadOnly = Optional.empty();
        } else {
            observation
                    .filter(Observation::isLastCheckValid)
                    .ifPresent(probe -> probe.instance()
                            .filter(Instance::isReadOnly)
                            .filter(server -> server.uptime().compareTo(WritesToRestore.MIN_UPTIME) >= 0)
                            .ifPresent(server -> startTimeWhenLastReadOnly =
                                    Optional.of(probe.lastChecked().orElse(now).minus(server.uptime()))));
        }
        firstSeenTimes = state.recordOf(key).entries().stream()
                .<Class<?>>map(Object::getClass)
                .filter(RepairRules.UNFINISHED_WORK::contains)
                .collect(Collectors.toMap(type -> type, type -> firstSeenTimes.getOrDefault(type, now)));
    }

    void clear() {
        startTimeWhenLastReadOnly = Optional.empty();
        firstSeenTimes = Map.of();
    }
}
