package io.quorate.probing;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The servers that have replicas, shared by all probers. Thread-safe. */
final class Sources {
    private final Set<InstanceKey> sourceKeys = ConcurrentHashMap.newKeySet();
    private final Map<InstanceKey, ProbeFailure.Kind> failures = new ConcurrentHashMap<>();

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
            failures.put(observation.key(), observation.failure().get().kind());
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

    int count() {
        return sourceKeys.size();
    }

    int failingCount() {
        return failures.size();
    }
}
