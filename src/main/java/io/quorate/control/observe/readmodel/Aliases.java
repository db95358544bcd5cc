package io.quorate.control.observe.readmodel;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Tracks which clusters claim each alias, and the cluster to which the alias resolves. A cluster claims an alias if an
 * operator set that alias for it, or {@code DetectClusterAliasQuery} returned it. Not thread-safe.
 */
final class Aliases {
    private final Map<String, ClusterNaming.Claim> claims = new HashMap<>();
    private final NameIndex<String> claimants = new NameIndex<>();
    private final Map<String, String> displayedAliasByCluster = new HashMap<>();
    private final NameIndex<String> clustersByDisplayedAlias = new NameIndex<>();
    private PMap<String, String> nameByAlias = HashTreePMap.empty();

    Optional<ClusterNaming.Claim> claimOf(String clusterName) {
        return Optional.ofNullable(claims.get(clusterName));
    }

    Optional<ClusterNaming.Claim> winningClaim(String alias) {
        return claimants.namesFor(alias).stream()
                .flatMap(clusterName -> claimOf(clusterName).stream())
                .max(ClusterNaming.Claim.ORDER);
    }

    /** Replaces a cluster's claim, and returns the clusters whose alias may change as a result. */
    Set<String> replaceClaim(String clusterName, Optional<ClusterNaming.Claim> claim) {
        Set<String> affectedClusters = new HashSet<>(Set.of(clusterName));
        Optional.ofNullable(claims.remove(clusterName)).ifPresent(previousClaim -> {
            claimants.remove(previousClaim.alias(), clusterName);
            affectedClusters.addAll(claimants.namesFor(previousClaim.alias()));
            updateResolution(previousClaim.alias());
        });
        claim.ifPresent(newClaim -> {
            claims.put(clusterName, newClaim);
            claimants.add(newClaim.alias(), clusterName);
            affectedClusters.addAll(claimants.namesFor(newClaim.alias()));
            updateResolution(newClaim.alias());
        });
        return affectedClusters;
    }

    /**
     * Records the alias under which a cluster is displayed.
     *
     * @param alias empty if no alias may resolve to the cluster
     */
    void setDisplayedAlias(String clusterName, Optional<String> alias) {
        Optional.ofNullable(displayedAliasByCluster.remove(clusterName)).ifPresent(previousAlias -> {
            clustersByDisplayedAlias.remove(previousAlias, clusterName);
            updateResolution(previousAlias);
        });
        alias.ifPresent(newAlias -> {
            displayedAliasByCluster.put(clusterName, newAlias);
            clustersByDisplayedAlias.add(newAlias, clusterName);
            updateResolution(newAlias);
        });
    }

    private void updateResolution(String alias) {
        nameByAlias = winningClaim(alias)
                .map(ClusterNaming.Claim::clusterName)
                .or(() -> clustersByDisplayedAlias.namesFor(alias).stream().findFirst())
                .map(clusterName -> nameByAlias.plus(alias, clusterName))
                .orElseGet(() -> nameByAlias.minus(alias));
    }

    /** An immutable snapshot of the cluster name for each alias. */
    Map<String, String> nameByAlias() {
        return nameByAlias;
    }
}
