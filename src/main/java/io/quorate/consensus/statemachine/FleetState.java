package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.model.InstanceKey;
import io.quorate.model.LastKnownServer;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The monitored servers.
 *
 * @param known every server that was discovered and not forgotten
 * @param forgotten for each forgotten server, the time until which it must not be rediscovered as a source or replica
 * @param lastKnown the last known role, settings and addresses of each server; not stored in log format 1
 */
public record FleetState(
        SortedSet<InstanceKey> known,
        SortedMap<InstanceKey, Instant> forgotten,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<InstanceKey, LastKnownServer> lastKnown) {

    public static final FleetState EMPTY = new FleetState(TreePSet.empty(), TreePMap.empty(), TreePMap.empty());

    public FleetState {
        known = PersistentCollections.set(known);
        forgotten = PersistentCollections.map(forgotten);
        lastKnown = TrackedMap.of(lastKnown == null ? TreePMap.empty() : lastKnown);
    }

    /** Whether the server was forgotten and may not be rediscovered yet. */
    public boolean isForgottenAt(InstanceKey key, Instant now) {
        Instant until = forgotten.get(key);
        return until != null && now.isBefore(until);
    }

    /** The records that were added or changed since the earlier state. */
    public List<LastKnownServer> recordedSince(FleetState before) {
        Set<InstanceKey> changedKeys = new HashSet<>();
        MapDifference.collectChangedKeys(changedKeys, before.lastKnown, lastKnown);
        return changedKeys.stream()
                .flatMap(key -> Stream.ofNullable(lastKnown.get(key)))
                .toList();
    }

    FleetState withDiscovered(Collection<InstanceKey> keys) {
        return new FleetState(
                PersistentCollections.set(known).plusAll(keys),
                PersistentCollections.map(forgotten).minusAll(keys),
                lastKnown);
    }

    FleetState withForgotten(Collection<InstanceKey> keys, Instant until) {
        TreePMap<InstanceKey, Instant> updatedForgotten = PersistentCollections.map(forgotten);
        TrackedMap<InstanceKey, LastKnownServer> updatedLastKnown = TrackedMap.of(lastKnown);
        for (InstanceKey key : keys) {
            updatedLastKnown = updatedLastKnown.minus(key);
            updatedForgotten = updatedForgotten.plus(key, until);
        }
        return new FleetState(PersistentCollections.set(known).minusAll(keys), updatedForgotten, updatedLastKnown);
    }

    FleetState withLastKnown(Collection<LastKnownServer> servers) {
        TrackedMap<InstanceKey, LastKnownServer> updatedLastKnown = TrackedMap.of(lastKnown);
        for (LastKnownServer server : servers) {
            if (known.contains(server.key())) {
                updatedLastKnown = updatedLastKnown.plus(server.key(), server);
            }
        }
        return new FleetState(known, forgotten, updatedLastKnown);
    }

    FleetState withoutExpired(Instant now) {
        TreeMap<InstanceKey, Instant> remaining = new TreeMap<>(forgotten);
        remaining.values().removeIf(until -> !now.isBefore(until));
        return remaining.size() == forgotten.size() ? this : new FleetState(known, remaining, lastKnown);
    }
}
