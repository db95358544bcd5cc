package io.quorate.control.observe.probing;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The servers that have replicas, shared by all probers. Thread-safe. */
final class Sources {
    private static final int LARGE_OUTAGE_SOURCES = 16;
    private static final Duration LARGE_OUTAGE_PERIOD = Duration.ofMinutes(2);

    private final Set<InstanceKey> sourceKeys = ConcurrentHashMap.newKeySet();
    private final Map<InstanceKey, ProbeFailure.Kind> failures = new ConcurrentHashMap<>();

    private volatile Instant lastNewFailureAt = Instant.MIN;

    void setSource(InstanceKey server, boolean isSource) {
        if (isSource) {
            sourceKeys.add(server);
        } else {
            sourceKeys.remove(server);
            failures.remove(server);
        }
    }

    void recordObservation(Observation observation) {
        if (observation.failure().isPresent() && sourceKeys.contains(observation.key())) {
            if (failures.put(observation.key(), observation.failure().get().kind()) == null) {
                lastNewFailureAt = observation.lastChecked().orElse(lastNewFailureAt);
            }
        } else {
            failures.remove(observation.key());
        }
    }

    static boolean hasTimedOut(Observation observation) {
        return observation
                .failure()
                .filter(failure -> failure.kind() == ProbeFailure.Kind.TIMEOUT)
                .isPresent();
    }

    boolean contains(InstanceKey server) {
        return sourceKeys.contains(server);
    }

    boolean isTimingOut(InstanceKey server) {
        return failures.get(server) == ProbeFailure.Kind.TIMEOUT;
    }

    /** Whether many sources are failing, and the last of them began to fail recently. */
    boolean isLargeOutage(Instant now) {
        return failures.size() > LARGE_OUTAGE_SOURCES && now.isBefore(lastNewFailureAt.plus(LARGE_OUTAGE_PERIOD));
    }

    int count() {
        return sourceKeys.size();
    }

    int failingCount() {
        return failures.size();
    }
}
