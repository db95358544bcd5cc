package io.quorate.control.diagnose.policy;

import io.quorate.consensus.statemachine.ClusterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Applies each cluster's overrides from the replicated state to the configuration. A change takes effect with the next
 * call. Thread-safe.
 */
public final class ReplicatedPolicies implements Policies {
    /** The overrides that were looked up in one version of the registry. Every probe causes several lookups. */
    private record Lookups(ClusterRegistry registry, Map<String, Map<String, String>> overridesByName) {}

    private final Supplier<ConfiguredPolicy> configuredPolicy;
    private final Supplier<ClusterRegistry> clusters;
    private volatile Lookups lookups = new Lookups(ClusterRegistry.EMPTY, new ConcurrentHashMap<>());

    /**
     * @param configuredPolicy supplies the current configuration
     * @param clusters supplies the current cluster records
     */
    public ReplicatedPolicies(Supplier<ConfiguredPolicy> configuredPolicy, Supplier<ClusterRegistry> clusters) {
        this.configuredPolicy = configuredPolicy;
        this.clusters = clusters;
    }

    @Override
    public ClusterPolicy of(String clusterName) {
        return configuredPolicy.get().forCluster(overridesOf(clusterName));
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged registry is the same object.
    private Map<String, String> overridesOf(String clusterName) {
        ClusterRegistry registry = clusters.get();
        Lookups current = lookups;
        if (current.registry() != registry) {
            current = new Lookups(registry, new ConcurrentHashMap<>());
            lookups = current;
        }
        Map<String, String> overrides = current.overridesByName().get(clusterName);
        if (overrides == null) {
            overrides = registry.findByNameOrMember(clusterName)
                    .map(ClusterRegistry.Entry::settings)
                    .orElse(null);
            if (overrides == null) {
                return Map.of();
            }
            current.overridesByName().put(clusterName, overrides);
        }
        return overrides;
    }
}
