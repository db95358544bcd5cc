package io.quorate.recovery.plan;

import io.quorate.model.Blockage;
import io.quorate.model.InstanceKey;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What came of cutting the replicas off and reading them.
 *
 * @param readings of those that could be read
 * @param failures of the others, why not
 * @param ruledOut those that were tried and could not be promoted, with the reason; they may still follow
 * @param connecting those that were read although their I/O thread could not be stopped, usually because it is connecting
 *     to the failed primary
 * @param stalled those whose catch-up made no progress, with the state of their threads
 */
public record Measurement(
        Map<InstanceKey, Reading> readings,
        Map<InstanceKey, String> failures,
        Map<InstanceKey, String> ruledOut,
        Set<InstanceKey> connecting,
        Map<InstanceKey, String> stalled) {

    public Measurement {
        readings = Map.copyOf(readings);
        failures = Map.copyOf(failures);
        ruledOut = Map.copyOf(ruledOut);
        connecting = Set.copyOf(connecting);
        stalled = Map.copyOf(stalled);
    }

    /** Before any catch-up has stalled. */
    public Measurement(
            Map<InstanceKey, Reading> readings,
            Map<InstanceKey, String> failures,
            Map<InstanceKey, String> ruledOut,
            Set<InstanceKey> connecting) {
        this(readings, failures, ruledOut, connecting, Map.of());
    }

    public static Measurement of(Map<InstanceKey, Reading> readings) {
        return new Measurement(readings, Map.of(), Map.of(), Set.of());
    }

    /** With fresh readings; who has gone or was ruled out stays so. */
    public Measurement renewed(Measurement fresh) {
        Map<InstanceKey, Reading> current = new TreeMap<>(fresh.readings);
        current.keySet().removeAll(failures.keySet());
        Map<InstanceKey, String> gone = new TreeMap<>(failures);
        gone.putAll(fresh.failures);
        return new Measurement(current, gone, ruledOut, fresh.connecting, stalled);
    }

    /** With a newer reading of one replica. */
    public Measurement with(Reading newer) {
        Map<InstanceKey, Reading> changed = new TreeMap<>(readings);
        changed.put(newer.key(), newer);
        return new Measurement(changed, failures, ruledOut, connecting, stalled);
    }

    /** With what blocks each replica; one whose I/O thread did not stop is blocked by that. */
    public Measurement blockedBy(Map<InstanceKey, Blockage> blockages) {
        Map<InstanceKey, Reading> marked = new TreeMap<>(readings);
        connecting.forEach(
                key -> marked.computeIfPresent(key, (k, reading) -> reading.blockedBy(Blockage.STOP_PENDING)));
        blockages.forEach((key, cause) -> marked.computeIfPresent(key, (k, reading) -> reading.blockedBy(cause)));
        return new Measurement(marked, failures, ruledOut, connecting, stalled);
    }

    /** As if nothing blocked this replica and its I/O thread had stopped. */
    public Measurement freeing(InstanceKey key) {
        Map<InstanceKey, Reading> changed = new TreeMap<>(readings);
        changed.computeIfPresent(key, (k, reading) -> new Reading(k, reading.channels(), reading.executed()));
        Set<InstanceKey> others = new HashSet<>(connecting);
        others.remove(key);
        return new Measurement(changed, failures, ruledOut, others, stalled);
    }

    /** This one is alive, but is not to be tried again. */
    public Measurement rulingOut(InstanceKey key, String reason) {
        Map<InstanceKey, String> more = new TreeMap<>(ruledOut);
        more.put(key, reason);
        return new Measurement(readings, failures, more, connecting, stalled);
    }

    /** With these replicas, and no others, counted as stalled. */
    public Measurement withStalled(Map<InstanceKey, String> states) {
        return new Measurement(readings, failures, ruledOut, connecting, states);
    }

    /** This one has gone. */
    public Measurement losing(InstanceKey key, String reason) {
        Map<InstanceKey, Reading> left = new TreeMap<>(readings);
        left.remove(key);
        Map<InstanceKey, String> more = new TreeMap<>(failures);
        more.put(key, reason);
        return new Measurement(left, more, ruledOut, connecting, stalled);
    }
}
