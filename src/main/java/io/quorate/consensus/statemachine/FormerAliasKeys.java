package io.quorate.consensus.statemachine;

import java.util.List;

/**
 * Finds the keys in the key-value store that hold a cluster's primary, but are named after a former alias or a former
 * primary of that cluster. Clients may still read those keys, so they must be updated when the primary changes.
 */
public final class FormerAliasKeys {

    private FormerAliasKeys() {}

    /**
     * Returns the keys whose value is the old primary. Keys named after the cluster's current alias or another
     * cluster's alias are left out.
     *
     * @param prefix the key prefix for the primaries of all clusters, with its trailing slash
     * @param primary the primary being replaced, as it was published
     * @param alias the cluster's current alias
     */
    public static List<String> find(ReplicatedState state, String prefix, String primary, String alias) {
        return state.keyValues().keysWithValue(prefix, primary).stream()
                .filter(key -> isUnusedAlias(key.substring(prefix.length()), alias, state.clusters()))
                .toList();
    }

    private static boolean isUnusedAlias(String name, String alias, ClusterRegistry registry) {
        return !name.equals(alias) && registry.namesWithAlias(name).findAny().isEmpty();
    }
}
