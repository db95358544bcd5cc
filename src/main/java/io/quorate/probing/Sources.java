package io.quorate.probing;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The servers that have replicas, shared by all probers. Thread-safe. */
final class Sources {
    private final Set<InstanceKey> all = ConcurrentHashMap.newKeySet();
    private final Set<InstanceKey> silent = ConcurrentHashMap.newKeySet();

    void set(InstanceKey server, boolean isSource) {
        if (isSource) {
            all.add(server);
        } else {
            all.remove(server);
            silent.remove(server);
        }
    }

    void observed(Observation seen) {
        if (hasTimedOut(seen) && all.contains(seen.key())) {
            silent.add(seen.key());
        } else {
            silent.remove(seen.key());
        }
    }

    static boolean hasTimedOut(Observation seen) {
        return seen.failure()
                .filter(failure -> failure.kind() == ProbeFailure.Kind.TIMEOUT)
                .isPresent();
    }

    boolean contains(InstanceKey server) {
        return all.contains(server);
    }

    boolean isSilent(InstanceKey server) {
        return silent.contains(server);
    }

    int count() {
        return all.size();
    }
}
