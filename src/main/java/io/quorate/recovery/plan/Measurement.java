package io.quorate.recovery.plan;

import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The result of stopping the replicas' I/O threads and reading their positions.
 *
 * @param positions the positions of the replicas that could be read
 * @param failures why each other replica could not be read
 * @param ruledOut candidates whose promotion failed, with the reason; they may still be repointed
 * @param connecting replicas that were read although their I/O thread could not be stopped, usually because it is
 *     connecting to the failed primary
 * @param stalled candidates whose catch-up made no progress, with the state of their threads
 */
public record Measurement(
        Map<InstanceKey, ReplicaPosition> positions,
        Map<InstanceKey, String> failures,
        Map<InstanceKey, String> ruledOut,
        Set<InstanceKey> connecting,
        Map<InstanceKey, String> stalled) {

    public Measurement {
        // Sorted, so that steps and messages have the same order in every run.
        positions = Collections.unmodifiableMap(new TreeMap<>(positions));
        failures = Collections.unmodifiableMap(new TreeMap<>(failures));
        ruledOut = Collections.unmodifiableMap(new TreeMap<>(ruledOut));
        connecting = Collections.unmodifiableSet(new TreeSet<>(connecting));
        stalled = Collections.unmodifiableMap(new TreeMap<>(stalled));
    }

    /** Creates a measurement without stalled candidates. */
    public Measurement(
            Map<InstanceKey, ReplicaPosition> positions,
            Map<InstanceKey, String> failures,
            Map<InstanceKey, String> ruledOut,
            Set<InstanceKey> connecting) {
        this(positions, failures, ruledOut, connecting, Map.of());
    }

    public static Measurement of(Map<InstanceKey, ReplicaPosition> positions) {
        return new Measurement(positions, Map.of(), Map.of(), Set.of());
    }

    /**
     * A copy with the positions of a newer measurement. Replicas that could not be read earlier, or were ruled out,
     * keep that status.
     */
    public Measurement refreshedWith(Measurement fresh) {
        Map<InstanceKey, ReplicaPosition> current = new TreeMap<>(fresh.positions);
        current.keySet().removeAll(failures.keySet());
        Map<InstanceKey, String> allFailures = new TreeMap<>(failures);
        allFailures.putAll(fresh.failures);
        return new Measurement(current, allFailures, ruledOut, fresh.connecting, stalled);
    }

    /** Replaces the position of one replica. */
    public Measurement with(ReplicaPosition newer) {
        Map<InstanceKey, ReplicaPosition> changed = new TreeMap<>(positions);
        changed.put(newer.key(), newer);
        return new Measurement(changed, failures, ruledOut, connecting, stalled);
    }

    /** Records what blocks each replica. A replica whose I/O thread did not stop also counts as blocked. */
    public Measurement withBlockages(Map<InstanceKey, Blockage> blockages) {
        Map<InstanceKey, ReplicaPosition> marked = new TreeMap<>(positions);
        connecting.forEach(key ->
                marked.computeIfPresent(key, (k, replicaPosition) -> replicaPosition.blockedBy(Blockage.STOP_PENDING)));
        blockages.forEach(
                (key, cause) -> marked.computeIfPresent(key, (k, replicaPosition) -> replicaPosition.blockedBy(cause)));
        return new Measurement(marked, failures, ruledOut, connecting, stalled);
    }

    /** Treats the replica as unblocked, with its I/O thread stopped. */
    public Measurement withoutBlockage(InstanceKey key) {
        Map<InstanceKey, ReplicaPosition> changed = new TreeMap<>(positions);
        changed.computeIfPresent(
                key,
                (k, replicaPosition) -> new ReplicaPosition(k, replicaPosition.channels(), replicaPosition.executed()));
        Set<InstanceKey> others = new HashSet<>(connecting);
        others.remove(key);
        return new Measurement(changed, failures, ruledOut, others, stalled);
    }

    /** Excludes a reachable replica from promotion. */
    public Measurement withRuledOut(InstanceKey key, String reason) {
        Map<InstanceKey, String> updated = new TreeMap<>(ruledOut);
        updated.put(key, reason);
        return new Measurement(positions, failures, updated, connecting, stalled);
    }

    /** Replaces the set of stalled candidates. */
    public Measurement withStalled(Map<InstanceKey, String> states) {
        return new Measurement(positions, failures, ruledOut, connecting, states);
    }

    /** Records that the replica can no longer be read. */
    public Measurement withFailure(InstanceKey key, String reason) {
        Map<InstanceKey, ReplicaPosition> remaining = new TreeMap<>(positions);
        remaining.remove(key);
        Map<InstanceKey, String> updated = new TreeMap<>(failures);
        updated.put(key, reason);
        return new Measurement(remaining, updated, ruledOut, connecting, stalled);
    }
}
