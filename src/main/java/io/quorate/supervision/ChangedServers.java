package io.quorate.supervision;

import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.RecoveryRecord;
import io.quorate.statemachine.ClusterRegistry;
import io.quorate.statemachine.MapDifference;
import io.quorate.statemachine.ReplicatedState;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * Finds the servers that took part in an operation or recovery that has just ended, that have just become a primary,
 * or whose commits now have fewer acknowledging replicas. Every node probes them immediately, so that all nodes soon show the same topology.
 */
final class ChangedServers {

    private ChangedServers() {}

    /** The servers to probe because of the changes between two states of the same replicated log. */
    static Set<InstanceKey> between(ReplicatedState before, ReplicatedState after) {
        Set<InstanceKey> keys = new TreeSet<>();
        addServersWhoseMaintenanceEnded(
                keys, before.metadata().maintenances(), after.metadata().maintenances());
        addServersOfEndedRecoveries(keys, before.recoveries().recoveries(), after);
        addNewPrimaries(keys, before.clusters(), after.clusters());
        addPrimariesWithFewerAcknowledgers(keys, before, after);
        return keys;
    }

    private static void addServersWhoseMaintenanceEnded(
            Set<InstanceKey> keys,
            SortedMap<InstanceKey, Maintenance> before,
            SortedMap<InstanceKey, Maintenance> after) {
        if (hasChanged(before, after)) {
            before.keySet().stream().filter(key -> !after.containsKey(key)).forEach(keys::add);
        }
    }

    private static void addServersOfEndedRecoveries(
            Set<InstanceKey> keys, List<RecoveryRecord> before, ReplicatedState after) {
        if (hasChanged(before, after.recoveries().recoveries())) {
            before.stream()
                    .filter(RecoveryRecord::isRunning)
                    .flatMap(running -> after.recoveries().recovery(running.uid()).stream())
                    .filter(recovery -> !recovery.isRunning())
                    .forEach(endedRecovery -> addServersOf(endedRecovery, keys));
        }
    }

    private static void addNewPrimaries(Set<InstanceKey> keys, ClusterRegistry before, ClusterRegistry after) {
        Set<String> changedNames = new HashSet<>();
        MapDifference.collectChangedKeys(changedNames, before.byName(), after.byName());
        changedNames.stream()
                .filter(name -> before.findByName(name).isEmpty())
                .flatMap(name -> InstanceKey.parse(name).stream())
                .forEach(keys::add);
    }

    /** A failover is refused if the primary's last probe shows more semi-sync clients than its record lists. */
    private static void addPrimariesWithFewerAcknowledgers(
            Set<InstanceKey> keys, ReplicatedState before, ReplicatedState after) {
        Set<InstanceKey> retagged = new HashSet<>();
        MapDifference.collectChangedKeys(
                retagged, before.metadata().tags(), after.metadata().tags());
        for (InstanceKey key : retagged) {
            int count = acknowledgerCount(after, key);
            if (count > 0 && count < acknowledgerCount(before, key)) {
                keys.add(key);
            }
        }
    }

    private static int acknowledgerCount(ReplicatedState state, InstanceKey primary) {
        return Optional.ofNullable(state.metadata().tags().get(primary))
                .flatMap(Acknowledgers::inTags)
                .map(record -> record.servers().size())
                .orElse(0);
    }

    private static void addServersOf(RecoveryRecord endedRecovery, Set<InstanceKey> keys) {
        keys.add(endedRecovery.failure().key());
        keys.addAll(endedRecovery.failure().replicas());
        endedRecovery.successor().ifPresent(keys::add);
        endedRecovery.result().ifPresent(result -> keys.addAll(result.participants()));
    }

    /** Compared by identity: states share their unchanged parts, and most changes concern other parts. */
    private static boolean hasChanged(Object before, Object after) {
        return before != after;
    }
}
