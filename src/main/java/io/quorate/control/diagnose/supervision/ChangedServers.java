package io.quorate.control.diagnose.supervision;

import io.quorate.base.concurrent.Mailbox;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.MapDifference;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.observe.probing.Probers;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the servers that took part in an operation or recovery that has just ended, that have just become a primary,
 * or whose commits now have fewer acknowledging replicas. Every node probes them, so that all nodes soon show the same topology.
 */
final class ChangedServers {

    private static final Duration NEW_PRIMARY_PROBE_DELAY = Duration.ofSeconds(1);

    private final Probers probers;
    private final Mailbox mailbox;
    private final Set<InstanceKey> postponedProbes = new HashSet<>();

    ChangedServers(Probers probers, Mailbox mailbox) {
        this.probers = probers;
        this.mailbox = mailbox;
    }

    /** Requests the probes. Only the mailbox's tasks may call this. */
    void probe(ReplicatedState before, ReplicatedState after, Instant now) {
        Set<InstanceKey> dueServers = new TreeSet<>();
        for (InstanceKey server : between(before, after)) {
            if (!isAwaitingReplicasInLargeOutage(server, after, now)) {
                postponedProbes.remove(server);
                dueServers.add(server);
            } else if (postponedProbes.add(server)) {
                mailbox.schedule(server, NEW_PRIMARY_PROBE_DELAY, () -> {
                    if (postponedProbes.remove(server)) {
                        probers.probeNow(Set.of(server));
                    }
                });
            }
        }
        if (!dueServers.isEmpty()) {
            probers.probeNow(dueServers);
        }
    }

    /** For a new leader. An operation of the previous one may have changed its servers, and could not unlock them. */
    void probeLocked(ReplicatedState state, Instant now) {
        Set<InstanceKey> locked = state.metadata().maintenances().values().stream()
                .filter(Maintenance::isLock)
                .map(Maintenance::key)
                .collect(Collectors.toCollection(TreeSet::new));
        if (!locked.isEmpty()) {
            probers.probeNow(locked);
        }
    }

    /** The servers to probe because of the changes between two states of the same replicated log. */
    static Set<InstanceKey> between(ReplicatedState before, ReplicatedState after) {
        Set<InstanceKey> keys = new TreeSet<>();
        addServersWhoseMaintenanceEnded(
                keys, before.metadata().maintenances(), after.metadata().maintenances());
        addServersOfEndedRecoveries(keys, before.recoveries(), after);
        addNewPrimaries(keys, before.clusters(), after.clusters());
        addPrimariesWithFewerAcknowledgers(keys, before, after);
        return keys;
    }

    /**
     * Whether the server is a new lossless primary whose failover is still repointing the replicas in a large outage. A
     * probe now would show that its commits wait, and another one follows as soon as the failover ends.
     */
    private static boolean isAwaitingReplicasInLargeOutage(InstanceKey server, ReplicatedState state, Instant now) {
        return state.recoveries().claiming(server).stream()
                        .flatMap(recovery -> recovery.intent().stream())
                        .anyMatch(intent -> intent.successor().equals(Optional.of(server)))
                && acknowledgerCount(state, server) > 0
                && state.recoveries().isLargeOutage(now);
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
            Set<InstanceKey> keys, RecoveryHistory before, ReplicatedState after) {
        if (hasChanged(before.recoveries(), after.recoveries().recoveries())) {
            before.running().stream()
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
        for (InstanceKey key : after.metadata().changedSince(before.metadata())) {
            int count = acknowledgerCount(after, key);
            if (count > 0 && count < acknowledgerCount(before, key)) {
                keys.add(key);
            }
        }
    }

    private static int acknowledgerCount(ReplicatedState state, InstanceKey primary) {
        return state.recordOf(primary)
                .get(Acknowledgers.class)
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
    @SuppressWarnings("ReferenceEquality")
    private static boolean hasChanged(Object before, Object after) {
        return before != after;
    }
}
