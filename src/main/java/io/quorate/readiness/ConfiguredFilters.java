package io.quorate.readiness;

import io.quorate.config.Configuration;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.policy.Setting;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.recovery.plan.readiness.UnmatchedFilterEntry.ClusterName;
import io.quorate.regex.UserPattern;
import io.quorate.settings.ClassificationKeys;
import io.quorate.settings.Key;
import io.quorate.settings.ProcessKeys;
import io.quorate.settings.RecoveryKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The configured filters that should match a known cluster or server, by configuration key. Discovery filters are
 * omitted, because the servers that they match never become known.
 *
 * @param clusters filters on cluster names and aliases
 * @param hostPatterns patterns searched for in the host name
 * @param hostPortPatterns patterns searched for in {@code host:port}
 */
public record ConfiguredFilters(
        Map<String, ClusterFilter> clusters,
        Map<String, Map<String, UserPattern>> hostPatterns,
        Map<String, Map<String, UserPattern>> hostPortPatterns) {

    public static final ConfiguredFilters NONE = new ConfiguredFilters(Map.of(), Map.of(), Map.of());

    public static ConfiguredFilters of(Configuration configuration) {
        Map<String, ClusterFilter> clusters = new LinkedHashMap<>();
        for (Key<List<String>> key : List.of(
                RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS,
                RecoveryKeys.RECOVER_INTERMEDIATE_MASTER_CLUSTER_FILTERS)) {
            clusters.put(key.name(), configuration.clusterFilter(key));
        }
        Map<String, Map<String, UserPattern>> hostPortPatterns = new LinkedHashMap<>();
        for (Key<List<String>> key : List.of(
                RecoveryKeys.PROMOTION_IGNORE_HOSTNAME_FILTERS,
                ProcessKeys.PROBLEM_IGNORE_HOSTNAME_FILTERS,
                ClassificationKeys.OSC_IGNORE_HOSTNAME_FILTERS)) {
            hostPortPatterns.put(key.name(), patterns(key, configuration));
        }
        Key<List<String>> recoveryIgnoreKey = RecoveryKeys.RECOVERY_IGNORE_HOSTNAME_FILTERS;
        return new ConfiguredFilters(
                clusters,
                Map.of(recoveryIgnoreKey.name(), patterns(recoveryIgnoreKey, configuration)),
                hostPortPatterns);
    }

    /** Keyed by each pattern's text in the configuration. */
    private static Map<String, UserPattern> patterns(Key<List<String>> key, Configuration configuration) {
        Map<String, UserPattern> patterns = new LinkedHashMap<>();
        List<String> patternTexts = configuration.get(key);
        for (int i = 0; i < patternTexts.size(); i++) {
            patterns.put(patternTexts.get(i), configuration.patterns(key).get(i));
        }
        return patterns;
    }

    /** The filter entries that match no known cluster or server. Returns an empty list if no cluster is known yet. */
    public List<UnmatchedFilterEntry> unmatchedEntries(FleetView fleet) {
        if (fleet.clusters().isEmpty()) {
            return List.of();
        }
        List<ClusterName> knownClusters = fleet.clusters().stream()
                .map(cluster -> new ClusterName(cluster.name(), cluster.alias()))
                .toList();
        List<UnmatchedFilterEntry> unmatchedEntries = new ArrayList<>();
        clusters.forEach(
                (key, filter) -> unmatchedEntries.addAll(UnmatchedFilterEntry.ofClusters(key, filter, knownClusters)));
        hostPatterns.forEach((key, patterns) -> unmatchedEntries.addAll(
                UnmatchedFilterEntry.ofHosts(key, patterns, fleet.serverKeys(), InstanceKey::host)));
        hostPortPatterns.forEach((key, patterns) -> unmatchedEntries.addAll(
                UnmatchedFilterEntry.ofHosts(key, patterns, fleet.serverKeys(), InstanceKey::toString)));
        fleet.clusters().forEach(cluster -> unmatchedEntries.addAll(unmatchedPolicyEntries(cluster)));
        return unmatchedEntries;
    }

    /** Checks the cluster's own {@code neverPromote} pattern against the cluster's servers. */
    private static List<UnmatchedFilterEntry> unmatchedPolicyEntries(ClusterView cluster) {
        String label = Setting.NEVER_PROMOTE.label();
        String text = cluster.settings().getOrDefault(label, "");
        List<InstanceKey> servers =
                cluster.topology().members().stream().map(Member::key).toList();
        return text.isEmpty()
                ? List.of()
                : UnmatchedFilterEntry.ofHosts(
                        label + " of " + cluster.alias(),
                        Map.of(text, UserPattern.compile(text)),
                        servers,
                        InstanceKey::toString);
    }
}
