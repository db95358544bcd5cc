package io.quorate.model.intent;

import io.quorate.model.InstanceKey;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What one cluster should be. Until a recovery has a successor, the intent describes the cluster as it was, so a recovery
 * that ends early needs to record nothing. The component names are stored.
 *
 * @param recoveryUid the last recovery that has added to the intent
 * @param servers the servers that Quorate is changing; an entry is dropped once it is reached
 */
public record ClusterIntent(
        InstanceKey primary,
        String recoveryUid,
        Optional<RequiredGtids> required,
        SortedMap<InstanceKey, ServerIntent> servers) {

    public ClusterIntent {
        servers = Collections.unmodifiableSortedMap(new TreeMap<>(servers));
    }

    public static ClusterIntent empty(InstanceKey primary, String recoveryUid) {
        return new ClusterIntent(primary, recoveryUid, Optional.empty(), new TreeMap<>());
    }

    public boolean isEmpty() {
        return required.isEmpty() && servers.isEmpty();
    }

    public Optional<ServerIntent> server(InstanceKey key) {
        return Optional.ofNullable(servers.get(key));
    }

    public List<InstanceKey> serversWhere(Predicate<ServerIntent> condition) {
        return servers.entrySet().stream()
                .filter(entry -> condition.test(entry.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the server belongs below another one, even if it has no source at the moment. */
    public boolean wantsAsReplica(InstanceKey key) {
        return server(key).flatMap(ServerIntent::wantedSource).isPresent();
    }

    public ClusterIntent with(InstanceKey key, ServerIntent entry) {
        return edited(primary, all -> all.put(key, entry));
    }

    public ClusterIntent without(Collection<InstanceKey> keys) {
        return edited(primary, all -> all.keySet().removeAll(keys));
    }

    public ClusterIntent withRequired(Optional<RequiredGtids> gtids) {
        return new ClusterIntent(primary, recoveryUid, gtids, servers);
    }

    /** Takes over a recovery's entries and required GTIDs, and keeps the entries of other servers. */
    public ClusterIntent mergedWith(ClusterIntent update) {
        return new ClusterIntent(primary, update.recoveryUid, update.required.or(() -> required), servers)
                .edited(primary, all -> all.putAll(update.servers));
    }

    /** Places the servers of the given recovery, and all that wait for the old primary, below the new one. */
    public ClusterIntent withPrimary(InstanceKey successor, String uid) {
        return edited(successor, all -> {
            // What becomes of a replaced primary is up to its fence and the rejoin policy.
            all.entrySet()
                    .removeIf(entry -> !entry.getKey().equals(successor)
                            && entry.getValue().wantedSource().isEmpty()
                            && !entry.getValue().recoveryUid().equals(uid));
            all.replaceAll((key, entry) -> key.equals(successor)
                            || entry.recoveryUid().equals(uid)
                            || entry.wantedSource().equals(Optional.of(primary))
                    ? entry.withWantedSource(Optional.of(successor).filter(source -> !source.equals(key)))
                    : entry);
        });
    }

    /** Places the servers of the given recovery below the server that has replaced their intermediate source. */
    public ClusterIntent withNewSource(InstanceKey source, String uid) {
        return edited(
                primary,
                all -> all.replaceAll((key, entry) -> entry.recoveryUid().equals(uid) && !key.equals(source)
                        ? entry.withWantedSource(Optional.of(source))
                        : entry));
    }

    private ClusterIntent edited(InstanceKey newPrimary, Consumer<SortedMap<InstanceKey, ServerIntent>> change) {
        SortedMap<InstanceKey, ServerIntent> changed = new TreeMap<>(servers);
        change.accept(changed);
        return new ClusterIntent(newPrimary, recoveryUid, required, changed);
    }
}
