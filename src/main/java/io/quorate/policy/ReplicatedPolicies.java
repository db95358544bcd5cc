package io.quorate.policy;

import io.quorate.statemachine.ClusterRegistry;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Applies each cluster's overrides from the replicated state to the configuration. A change takes effect with the next
 * call.
 *
 * @param configuredPolicy supplies the current configuration
 * @param clusters supplies the current cluster records
 */
public record ReplicatedPolicies(Supplier<ConfiguredPolicy> configuredPolicy, Supplier<ClusterRegistry> clusters)
        implements Policies {

    @Override
    public ClusterPolicy of(String clusterName) {
        return configuredPolicy
                .get()
                .forCluster(clusters.get()
                        .findByNameOrMember(clusterName)
                        .<Map<String, String>>map(ClusterRegistry.Entry::settings)
                        .orElse(Map.of()));
    }
}
