package io.quorate.control.observe.readmodel;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Optional;

/** Resolves a partial name to a cluster or a server. */
public final class NameLookup {

    private NameLookup() {}

    /**
     * Tries the text, in this order, as a cluster name, an alias, a cluster ID, a server's address, and a name that {@code match} accepts for exactly one server with that port. Empty if nothing matches.
     *
     * @param defaultPort the port of a server given without one
     */
    public static Optional<ClusterView> resolveCluster(FleetView view, String name, int defaultPort, HostMatch match) {
        if (name.isEmpty()) {
            return Optional.empty();
        }
        return view.cluster(name)
                .or(() -> view.clusterByAlias(name))
                .or(() -> view.clusterById(name))
                .or(() -> InstanceKey.parse(name, defaultPort)
                        .flatMap(key -> view.clusterOf(resolveInstance(view, key, match))));
    }

    /**
     * Resolves a partial host name to the only known server with that port that matches it. Returns the key
     * unchanged if it is known, is an IPv4 address, or does not match exactly one server.
     */
    public static InstanceKey resolveInstance(FleetView view, InstanceKey key, HostMatch match) {
        if (key.isIpv4() || !key.isValid() || view.clusterOf(key).isPresent()) {
            return key;
        }
        List<InstanceKey> matches = view.serverKeys().stream()
                .filter(knownKey -> knownKey.port() == key.port() && match.matches(key.host(), knownKey))
                .limit(2)
                .toList();
        if (matches.size() > 1 && match == HostMatch.SUBSTRING) {
            // A read accepts every name that a change accepts, such as db1 for db1.example.com beside db10.example.com.
            return resolveInstance(view, key, HostMatch.WITHOUT_DOMAIN);
        }
        return matches.size() == 1 ? matches.get(0) : key;
    }
}
