package io.quorate.adapters.mysql.resolve;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Identifies the server behind the source host name that a replica reports. The name may be an IP address, an alias
 * that was not resolved recently, or a virtual name that has moved. Such a name must not make one cluster appear
 * as two.
 *
 * <p>A name that was registered for a server ({@code register-hostname-unresolve}) maps to that server. Otherwise the
 * source's UUID, which the replica reports, is matched against the probed servers. If that fails, as on MariaDB, the
 * source is asked for its own name. Thread-safe.
 */
public final class KnownPeers implements PeerNames {

    private final HostnameResolver resolver;
    private final Supplier<? extends Map<InstanceKey, String>> registeredNames;
    private final SourceIdentifier identifier;
    /** The UUID of each probed server; an empty string if it has none. */
    private final Map<InstanceKey, String> uuids = new ConcurrentHashMap<>();
    /** A UUID has several keys if a server is known under several names, or if a data directory was copied. */
    private final Map<String, Set<InstanceKey>> serversByUuid = new ConcurrentHashMap<>();

    /** Maps each source name that a connected replica reported to the server that the name last resolved to. */
    private final Map<InstanceKey, InstanceKey> sources = new ConcurrentHashMap<>();
    /** The names under which each source has appeared in channels. */
    private final Map<InstanceKey, Set<InstanceKey>> aliases = new ConcurrentHashMap<>();

    /** @param registeredNames the names by which replicas should connect to servers */
    public KnownPeers(
            HostnameResolver resolver,
            Supplier<? extends Map<InstanceKey, String>> registeredNames,
            SourceIdentifier identifier) {
        this.resolver = resolver;
        this.registeredNames = registeredNames;
        this.identifier = identifier;
    }

    /** Records that the server reached by one name reports another name for itself. */
    public void recordOwnName(InstanceKey connectedKey, InstanceKey ownKey) {
        resolver.recordOwnName(connectedKey.host(), ownKey.host());
    }

    /**
     * Call after a successful probe.
     *
     * @param uuid empty if the server has no UUID of its own
     */
    public void recordProbe(InstanceKey key, String uuid) {
        if (uuid.equals(uuids.get(key))) {
            return;
        }
        String previousUuid = uuids.put(key, uuid);
        if (previousUuid != null) {
            serversByUuid.computeIfPresent(previousUuid, (_, keys) -> without(keys, key));
        }
        if (!uuid.isEmpty()) {
            serversByUuid.merge(uuid, Set.of(key), KnownPeers::union);
        }
    }

    private static Set<InstanceKey> without(Set<InstanceKey> keys, InstanceKey removedKey) {
        TreeSet<InstanceKey> remainingKeys = new TreeSet<>(keys);
        remainingKeys.remove(removedKey);
        return remainingKeys;
    }

    private static Set<InstanceKey> union(Set<InstanceKey> first, Set<InstanceKey> second) {
        TreeSet<InstanceKey> combinedKeys = new TreeSet<>(first);
        combinedKeys.addAll(second);
        return combinedKeys;
    }

    @Override
    public String resolve(String host) {
        return resolver.resolve(host);
    }

    public boolean isSameHost(String first, String second) {
        return resolver.isSameHost(first, second);
    }

    @Override
    public InstanceKey resolveSource(InstanceKey reportedKey, String uuid, boolean isConnected) {
        InstanceKey sourceKey = identifySource(reportedKey, uuid, isConnected);
        if (isConnected) {
            recordAlias(reportedKey, sourceKey);
        }
        return sourceKey;
    }

    private void recordAlias(InstanceKey reportedKey, InstanceKey source) {
        if (!source.equals(sources.put(reportedKey, source)) && !reportedKey.equals(source)) {
            aliases.merge(source, Set.of(reportedKey), KnownPeers::union);
        }
    }

    /** The other names by which replicas know the server. */
    public List<InstanceKey> aliasesOf(InstanceKey key) {
        Set<InstanceKey> reportedKeys = aliases.get(key);
        return reportedKeys == null
                ? List.of()
                : reportedKeys.stream()
                        .filter(reportedKey -> key.equals(sources.get(reportedKey)))
                        .toList();
    }

    /**
     * Loads the UUID and aliases that were stored before a restart. They let replicas be matched to a source that this
     * process has not reached yet.
     */
    public void restore(InstanceKey key, String uuid, List<InstanceKey> storedAliases) {
        if (uuids.containsKey(key)) {
            return;
        }
        recordProbe(key, uuid);
        for (InstanceKey reportedKey : storedAliases) {
            if (!sources.containsKey(reportedKey)) {
                recordAlias(reportedKey, key);
                identifier.restore(reportedKey, key);
            }
        }
    }

    private InstanceKey identifySource(InstanceKey reportedKey, String uuid, boolean isConnected) {
        InstanceKey resolvedKey = serverRegisteredAs(reportedKey)
                .orElseGet(() -> new InstanceKey(resolver.resolve(reportedKey.host()), reportedKey.port()));
        // A disconnected replica may still report the UUID of its previous source.
        boolean isConsistentWithUuid = uuid.isEmpty() || !isConnected || uuid.equals(uuids.get(resolvedKey));
        if (uuids.containsKey(resolvedKey) && isConsistentWithUuid) {
            identifier.remember(reportedKey, resolvedKey);
            return resolvedKey;
        }
        InstanceKey sourceKey = serverWithUuid(uuid)
                .filter(key -> key.port() == resolvedKey.port())
                .orElseGet(() ->
                        resolvedKey.equals(reportedKey) ? identifier.identify(reportedKey, isConnected) : resolvedKey);
        recordOwnName(reportedKey, sourceKey);
        return sourceKey;
    }

    /** The server for which the name was registered, unless a probed server really has that name. */
    private Optional<InstanceKey> serverRegisteredAs(InstanceKey reportedKey) {
        Map<InstanceKey, String> namesByServer = registeredNames.get();
        if (namesByServer.isEmpty() || uuids.containsKey(reportedKey)) {
            return Optional.empty();
        }
        Set<InstanceKey> matches = new TreeSet<>();
        namesByServer.forEach((key, name) -> {
            if (key.port() == reportedKey.port() && name.equalsIgnoreCase(reportedKey.host())) {
                matches.add(key);
            }
        });
        return singleElement(matches);
    }

    private Optional<InstanceKey> serverWithUuid(String uuid) {
        return singleElement(serversByUuid.getOrDefault(uuid, Set.of()));
    }

    private static Optional<InstanceKey> singleElement(Set<InstanceKey> keys) {
        return keys.size() == 1 ? keys.stream().findFirst() : Optional.empty();
    }
}
