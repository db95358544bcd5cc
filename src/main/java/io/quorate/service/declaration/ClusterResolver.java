package io.quorate.service.declaration;

import io.quorate.base.text.Suggestion;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.declaration.DeclaredCluster.Server;
import io.quorate.service.declaration.DeclaredCluster.Value;
import io.quorate.service.declaration.StoredClusters.Cluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the cluster and the servers that an entry of the file means. Unlike commands, a file never matches a part of a
 * host name, because its meaning must not change as servers are added.
 */
final class ClusterResolver {

    private static final int MAX_HOST_LENGTH = 255;

    /** @param servers the declared servers that belong to the cluster, in the order of the file */
    record Match(Cluster cluster, Map<InstanceKey, Server> servers) {}

    private final StoredClusters stored;
    private final Messages messages;
    private final int defaultPort;
    private final Map<String, String> resolvedHosts;
    private final Map<String, Integer> linesByClusterId = new HashMap<>();
    private final Map<InstanceKey, Integer> linesByServer = new HashMap<>();

    ClusterResolver(FleetLookup fleet, StoredClusters stored, Messages messages) {
        this.stored = stored;
        this.messages = messages;
        this.defaultPort = fleet.defaultPort();
        this.resolvedHosts = fleet.ports().hostNames().cache();
    }

    /** Empty if a mistake was reported. */
    Optional<Match> resolve(DeclaredCluster declared) {
        Map<InstanceKey, Server> servers = new LinkedHashMap<>();
        declared.servers().forEach(server -> key(server).ifPresent(key -> servers.put(key, server)));
        Optional<Cluster> cluster = byServers(declared, servers).or(() -> byAlias(declared, servers));
        cluster.ifPresent(found -> {
            Integer firstLine = linesByClusterId.putIfAbsent(found.id(), declared.line());
            if (firstLine != null) {
                messages.mistake(
                        declared.line(),
                        "the cluster " + found.label() + " is already on line " + firstLine + "; merge the entries");
            }
            servers.entrySet().removeIf(server -> !checkMembership(found, server.getKey(), server.getValue()));
        });
        return cluster.map(found -> new Match(found, servers));
    }

    private Optional<InstanceKey> key(Server server) {
        Optional<InstanceKey> parsed = InstanceKey.parse(server.name(), defaultPort)
                .filter(key ->
                        key.isValid() && key.port() <= 65_535 && key.host().length() <= MAX_HOST_LENGTH);
        if (parsed.isEmpty()) {
            messages.mistake(server.line(), "'" + server.name() + "' is not a server; expected host:port");
            return Optional.empty();
        }
        InstanceKey key = underMonitoredName(parsed.get());
        if (!stored.isMonitored(key) && !wasMonitored(key)) {
            List<String> names = stored.view.serverKeys().stream()
                    .sorted()
                    .map(InstanceKey::toUriAuthority)
                    .toList();
            messages.mistake(
                    server.line(),
                    "Quorate does not monitor " + key + "; discover the server first, or correct its name"
                            + Suggestion.nearest(key.toUriAuthority(), names, 2)
                                    .map(name -> " (the closest is " + name + ")")
                                    .orElse(""));
            return Optional.empty();
        }
        Integer firstLine = linesByServer.putIfAbsent(key, server.line());
        if (firstLine != null) {
            messages.mistake(server.line(), key + " is already on line " + firstLine + "; list each server once");
            return Optional.empty();
        }
        if (!stored.isMonitored(key)) {
            messages.warn(server.line(), key + " is no longer monitored");
        }
        return Optional.of(key);
    }

    /** A server that was discovered by its IP address or a DNS alias is monitored under the name that it reports. */
    private InstanceKey underMonitoredName(InstanceKey key) {
        InstanceKey resolved = new InstanceKey(resolvedHosts.getOrDefault(key.host(), key.host()), key.port());
        return !stored.isMonitored(key) && stored.isMonitored(resolved) ? resolved : key;
    }

    private boolean wasMonitored(InstanceKey key) {
        return stored.of(key).isPresent()
                || stored.permanentRule(key).isPresent()
                || !stored.userTags(key).isEmpty();
    }

    /** If the servers are in several clusters, prefers the cluster with the declared alias, and then the majority. */
    private Optional<Cluster> byServers(DeclaredCluster declared, Map<InstanceKey, Server> servers) {
        Map<Cluster, Integer> counts = new LinkedHashMap<>();
        servers.keySet().stream()
                .filter(key -> !stored.isMultiSource(key))
                .forEach(key -> stored.of(key).ifPresent(cluster -> counts.merge(cluster, 1, Integer::sum)));
        Optional<String> alias = declared.alias().map(Value::text);
        return counts.entrySet().stream()
                .max(Comparator.comparing((Map.Entry<Cluster, Integer> count) ->
                                alias.isPresent() && count.getKey().alias().equals(alias))
                        .thenComparing(Map.Entry::getValue))
                .map(Map.Entry::getKey);
    }

    private Optional<Cluster> byAlias(DeclaredCluster declared, Map<InstanceKey, Server> servers) {
        List<Cluster> clusters = new ArrayList<>();
        declared.alias().ifPresent(alias -> clusters.addAll(stored.withAlias(alias.text())));
        if (clusters.size() == 1) {
            return Optional.of(clusters.get(0));
        }
        // If every server is unknown, that was reported already.
        if (declared.servers().isEmpty() || !servers.isEmpty()) {
            messages.mistake(declared.line(), describeUnknownCluster(declared, clusters.size()));
        }
        return Optional.empty();
    }

    private static String describeUnknownCluster(DeclaredCluster declared, int clustersWithAlias) {
        if (!declared.servers().isEmpty()) {
            return "these servers do not identify a cluster; if they were just discovered, retry in a few seconds";
        }
        return declared.alias()
                .map(alias -> (clustersWithAlias == 0 ? "no cluster has" : "several clusters have") + " the alias '"
                        + alias.text() + "'; list one of the cluster's servers under 'servers'")
                .orElse("a cluster needs 'alias' or 'servers'");
    }

    private boolean checkMembership(Cluster cluster, InstanceKey key, Server server) {
        Optional<Cluster> actual = stored.of(key);
        if (actual.equals(Optional.of(cluster)) || stored.shows(cluster, key) || !stored.isMonitored(key)) {
            return true;
        }
        if (actual.isEmpty()) {
            // A node that starts while the server is down knows nothing but the server's name.
            messages.warn(server.line(), key + " is not known to replicate in the cluster " + cluster.label());
            return true;
        }
        messages.mistake(
                server.line(),
                key + " belongs to the cluster " + actual.get().label() + ", not to " + cluster.label()
                        + "; move or delete this entry");
        return false;
    }
}
