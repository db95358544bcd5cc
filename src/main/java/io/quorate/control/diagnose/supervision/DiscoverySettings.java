package io.quorate.control.diagnose.supervision;

import io.quorate.base.regex.UserPattern;
import io.quorate.model.InstanceKey;
import java.util.List;

/**
 * The discovery filters.
 *
 * @param ignoredServers servers that are never probed, by {@code host:port} ({@code DiscoveryIgnoreHostnameFilters})
 * @param ignoredSources sources that are not discovered through their replicas ({@code
 *     DiscoveryIgnoreMasterHostnameFilters})
 * @param ignoredReplicas replicas that are not discovered through their source ({@code
 *     DiscoveryIgnoreReplicaHostnameFilters})
 * @param ignoredAccounts replication users whose replicas are not monitored ({@code
 *     DiscoveryIgnoreReplicationUsernameFilters})
 * @param logsIgnoredServers {@code EnableDiscoveryFiltersLogs}
 */
public record DiscoverySettings(
        List<UserPattern> ignoredServers,
        List<UserPattern> ignoredSources,
        List<UserPattern> ignoredReplicas,
        List<UserPattern> ignoredAccounts,
        boolean logsIgnoredServers) {

    public DiscoverySettings {
        ignoredServers = List.copyOf(ignoredServers);
        ignoredSources = List.copyOf(ignoredSources);
        ignoredReplicas = List.copyOf(ignoredReplicas);
        ignoredAccounts = List.copyOf(ignoredAccounts);
    }

    /** Whether the server must never be probed. */
    public boolean ignores(InstanceKey key) {
        return matches(ignoredServers, key);
    }

    boolean allowsSource(InstanceKey source) {
        return source.isValid() && !matches(ignoredServers, source) && !matches(ignoredSources, source);
    }

    boolean allowsReplica(InstanceKey replica) {
        return replica.isValid() && !matches(ignoredServers, replica) && !matches(ignoredReplicas, replica);
    }

    /**
     * Whether a replica with this replication user is excluded from monitoring. False if the user is unknown (empty).
     */
    boolean ignoresUser(String user) {
        return !user.isEmpty() && ignoredAccounts.stream().anyMatch(p -> p.isFoundIn(user));
    }

    private static boolean matches(List<UserPattern> patterns, InstanceKey key) {
        if (patterns.isEmpty()) {
            return false;
        }
        String text = key.toString();
        return patterns.stream().anyMatch(p -> p.isFoundIn(text));
    }
}
