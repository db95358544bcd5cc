package io.quorate.supervision;

import io.quorate.model.InstanceKey;
import io.quorate.model.UserPattern;
import java.util.List;

/**
 * What is discovered.
 *
 * @param ignored servers never looked at, by {@code host:port} ({@code DiscoveryIgnoreHostnameFilters})
 * @param ignoredSources sources not followed upwards ({@code DiscoveryIgnoreMasterHostnameFilters})
 * @param ignoredReplicas replicas not followed downwards ({@code DiscoveryIgnoreReplicaHostnameFilters})
 * @param ignoredAccounts replicas not watched, by the account they replicate with ({@code
 *     DiscoveryIgnoreReplicationUsernameFilters})
 * @param logsSkipped {@code EnableDiscoveryFiltersLogs}
 */
public record DiscoverySettings(
        List<UserPattern> ignored,
        List<UserPattern> ignoredSources,
        List<UserPattern> ignoredReplicas,
        List<UserPattern> ignoredAccounts,
        boolean logsSkipped) {

    public DiscoverySettings {
        ignored = List.copyOf(ignored);
        ignoredSources = List.copyOf(ignoredSources);
        ignoredReplicas = List.copyOf(ignoredReplicas);
        ignoredAccounts = List.copyOf(ignoredAccounts);
    }

    /** Whether the server is never to be looked at. */
    public boolean ignores(InstanceKey key) {
        return matches(ignored, key);
    }

    boolean follows(InstanceKey source) {
        return source.isValid() && !matches(ignored, source) && !matches(ignoredSources, source);
    }

    boolean descendsTo(InstanceKey replica) {
        return replica.isValid() && !matches(ignored, replica) && !matches(ignoredReplicas, replica);
    }

    /** Whether a replica with this account is not watched; an account that is not known refuses nobody. */
    boolean refusesAccount(String user) {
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
