package io.quorate.mysql.resolve;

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
 * that was not resolved recently, or a virtual name that has moved. None of these may make one cluster appear as two.
 *
 * <p>A name that was registered for a server ({@code register-hostname-unresolve}) maps to that server. Otherwise the
 * source's UUID, which the replica reports, is matched against the probed servers. If that fails, as on MariaDB, the
 * source is asked for its own name. Thread-safe.
 */
public final class KnownPeers implements PeerNames {

    private final HostnameResolver resolver;
    private final Supplier<? extends Map<InstanceKey, String>> registered;
    private final SourceIdentifier identifier;
    /** The UUID of each probed server; an empty string if it has none. */
    private final Map<InstanceKey, String> uuids = new ConcurrentHashMap<>();
    /** A UUID has several keys if a server is known under several names, or if a data directory was copied. */
    private final Map<String, Set<InstanceKey>> serversByUuid = new ConcurrentHashMap<>();

    /** The server that each source name in a connected channel last resolved to. */
    private final Map<InstanceKey, InstanceKey> sources = new ConcurrentHashMap<>();
    /** The names under which each source has appeared in channels. */
    private final Map<InstanceKey, Set<InstanceKey>> aliases = new ConcurrentHashMap<>();

    /** @param registered the names by which replicas should connect to servers */
    public KnownPeers(
            HostnameResolver resolver,
            Supplier<? extends Map<InstanceKey, String>> registered,
            SourceIdentifier identifier) {
        this.resolver = resolver;
        this.registered = registered;
        this.identifier = identifier;
    }

    /** Records that the server reached by one name reports another name for itself. */
    public void recordOwnName(InstanceKey reachedBy, InstanceKey ownKey) {
        resolver.recordOwnName(reachedBy.host(), ownKey.host());
    }

    /**
     * Call after a successful probe.
     *
     * @param uuid empty if the server has no UUID of its own
     */
    public void recordProbe(InstanceKey key, String uuid) {
        String before = uuids.put(key, uuid);
        if (uuid.equals(before)) {
            return;
        }
        if (before != null) {
            serversByUuid.computeIfPresent(before, (unused, all) -> without(all, key));
        }
        if (!uuid.isEmpty()) {
            serversByUuid.merge(uuid, Set.of(key), KnownPeers::union);
        }
    }

    private static Set<InstanceKey> without(Set<InstanceKey> all, InstanceKey removedKey) {
        TreeSet<InstanceKey> rest = new TreeSet<>(all);
        rest.remove(removedKey);
        return rest;
    }

    private static Set<InstanceKey> union(Set<InstanceKey> some, Set<InstanceKey> others) {
        TreeSet<InstanceKey> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }

    @Override
    public String resolve(String host) {
        return resolver.resolve(host);
    }

    @Override
    public InstanceKey source(InstanceKey named, String uuid, boolean isConnected) {
        InstanceKey found = find(named, uuid, isConnected);
        if (isConnected) {
            recordAlias(named, found);
        }
        return found;
    }

    private void recordAlias(InstanceKey named, InstanceKey source) {
        if (!source.equals(sources.put(named, source)) && !named.equals(source)) {
            aliases.merge(source, Set.of(named), KnownPeers::union);
        }
    }

    /** The other names by which replicas know the server. */
    public List<InstanceKey> aliasesOf(InstanceKey key) {
        return aliases.getOrDefault(key, Set.of()).stream()
                .filter(named -> key.equals(sources.get(named)))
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
        for (InstanceKey named : storedAliases) {
            if (!sources.containsKey(named)) {
                recordAlias(named, key);
                identifier.restore(named, key);
            }
        }
    }

    private InstanceKey find(InstanceKey named, String uuid, boolean isConnected) {
        InstanceKey byName =
                serverRegisteredAs(named).orElseGet(() -> new InstanceKey(resolver.resolve(named.host()), named.port()));
        // A disconnected replica may still report the UUID of its previous source.
        boolean isCertain = uuid.isEmpty() || !isConnected || uuid.equals(uuids.get(byName));
        if (uuids.containsKey(byName) && isCertain) {
            identifier.remember(named, byName);
            return byName;
        }
        InstanceKey found = serverWithUuid(uuid)
                .filter(key -> key.port() == byName.port())
                .orElseGet(() -> byName.equals(named) ? identifier.of(named, isConnected) : byName);
        recordOwnName(named, found);
        return found;
    }

    /** The server for which the name was registered, unless a probed server really has that name. */
    private Optional<InstanceKey> serverRegisteredAs(InstanceKey named) {
        Map<InstanceKey, String> namesByServer = registered.get();
        if (namesByServer.isEmpty() || uuids.containsKey(named)) {
            return Optional.empty();
        }
        Set<InstanceKey> matches = new TreeSet<>();
        namesByServer.forEach((key, name) -> {
            if (key.port() == named.port() && name.equalsIgnoreCase(named.host())) {
                matches.add(key);
            }
        });
        return only(matches);
    }

    private Optional<InstanceKey> serverWithUuid(String uuid) {
        return only(serversByUuid.getOrDefault(uuid, Set.of()));
    }

    private static Optional<InstanceKey> only(Set<InstanceKey> keys) {
        return keys.size() == 1 ? keys.stream().findFirst() : Optional.empty();
    }
}
