package io.quorate.control.act.recovery.plan;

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
 * @param failures the replicas that could not be read, each with the reason
 * @param excludedCandidates candidates whose promotion failed, with the reason; they may still be repointed
 * @param connectingReplicas replicas that were read although their I/O thread could not be stopped, usually because it
 *     is connecting to the failed primary
 * @param stalledCandidates candidates whose catch-up made no progress, with the state of their threads
 */
public record Measurement(
        Map<InstanceKey, ReplicaPosition> positions,
        Map<InstanceKey, String> failures,
        Map<InstanceKey, String> excludedCandidates,
        Set<InstanceKey> connectingReplicas,
        Map<InstanceKey, String> stalledCandidates) {

    public Measurement {
        // Sorted, so that steps and messages have the same order in every run.
        positions = Collections.unmodifiableMap(new TreeMap<>(positions));
        failures = Collections.unmodifiableMap(new TreeMap<>(failures));
        excludedCandidates = Collections.unmodifiableMap(new TreeMap<>(excludedCandidates));
        connectingReplicas = Collections.unmodifiableSet(new TreeSet<>(connectingReplicas));
        stalledCandidates = Collections.unmodifiableMap(new TreeMap<>(stalledCandidates));
    }

    /** Creates a measurement without stalled candidates. */
    public Measurement(
            Map<InstanceKey, ReplicaPosition> positions,
            Map<InstanceKey, String> failures,
            Map<InstanceKey, String> excludedCandidates,
            Set<InstanceKey> connectingReplicas) {
        this(positions, failures, excludedCandidates, connectingReplicas, Map.of());
    }

    public static Measurement of(Map<InstanceKey, ReplicaPosition> positions) {
        return new Measurement(positions, Map.of(), Map.of(), Set.of());
    }

    /**
     * A copy with the positions of a newer measurement. Earlier read failures and excluded candidates are carried
     * over.
     */
    public Measurement refreshedWith(Measurement newerMeasurement) {
        Map<InstanceKey, ReplicaPosition> currentPositions = new TreeMap<>(newerMeasurement.positions);
        currentPositions.keySet().removeAll(failures.keySet());
        Map<InstanceKey, String> allFailures = new TreeMap<>(failures);
        allFailures.putAll(newerMeasurement.failures);
        return new Measurement(
                currentPositions,
                allFailures,
                excludedCandidates,
                newerMeasurement.connectingReplicas,
                stalledCandidates);
    }

    /** Replaces the position of one replica. */
    public Measurement withPosition(ReplicaPosition newPosition) {
        Map<InstanceKey, ReplicaPosition> updatedPositions = new TreeMap<>(positions);
        updatedPositions.put(newPosition.key(), newPosition);
        return new Measurement(updatedPositions, failures, excludedCandidates, connectingReplicas, stalledCandidates);
    }

    /** Records what blocks each replica. A replica whose I/O thread did not stop also counts as blocked. */
    public Measurement withBlockages(Map<InstanceKey, Blockage> blockages) {
        Map<InstanceKey, ReplicaPosition> updatedPositions = new TreeMap<>(positions);
        connectingReplicas.forEach(key -> updatedPositions.computeIfPresent(
                key, (k, replicaPosition) -> replicaPosition.withBlockage(Blockage.STOP_PENDING)));
        blockages.forEach((key, cause) ->
                updatedPositions.computeIfPresent(key, (k, replicaPosition) -> replicaPosition.withBlockage(cause)));
        return new Measurement(updatedPositions, failures, excludedCandidates, connectingReplicas, stalledCandidates);
    }

    /** Treats the replica as unblocked, with its I/O thread stopped. */
    public Measurement withoutBlockage(InstanceKey key) {
        Map<InstanceKey, ReplicaPosition> updatedPositions = new TreeMap<>(positions);
        updatedPositions.computeIfPresent(
                key,
                (k, replicaPosition) -> new ReplicaPosition(k, replicaPosition.channels(), replicaPosition.executed()));
        Set<InstanceKey> stillConnecting = new HashSet<>(connectingReplicas);
        stillConnecting.remove(key);
        return new Measurement(updatedPositions, failures, excludedCandidates, stillConnecting, stalledCandidates);
    }

    /** Excludes a reachable replica from promotion. */
    public Measurement withExcludedCandidate(InstanceKey key, String reason) {
        Map<InstanceKey, String> updatedReasons = new TreeMap<>(excludedCandidates);
        updatedReasons.put(key, reason);
        return new Measurement(positions, failures, updatedReasons, connectingReplicas, stalledCandidates);
    }

    /** Replaces the set of stalled candidates. */
    public Measurement withStalledCandidates(Map<InstanceKey, String> threadStates) {
        return new Measurement(positions, failures, excludedCandidates, connectingReplicas, threadStates);
    }

    /** Lets the next freeze read the replica again. */
    public Measurement withoutFailure(InstanceKey key) {
        Map<InstanceKey, String> updatedReasons = new TreeMap<>(failures);
        updatedReasons.remove(key);
        return new Measurement(positions, updatedReasons, excludedCandidates, connectingReplicas, stalledCandidates);
    }

    /** Records that the replica can no longer be read. */
    public Measurement withFailure(InstanceKey key, String reason) {
        Map<InstanceKey, ReplicaPosition> remainingPositions = new TreeMap<>(positions);
        remainingPositions.remove(key);
        Map<InstanceKey, String> updatedReasons = new TreeMap<>(failures);
        updatedReasons.put(key, reason);
        return new Measurement(
                remainingPositions, updatedReasons, excludedCandidates, connectingReplicas, stalledCandidates);
    }
}
