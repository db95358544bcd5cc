package io.quorate.health.readiness;

import io.quorate.base.regex.UserPattern;
import io.quorate.config.Configuration;
import io.quorate.config.keys.AlertKeys;
import io.quorate.config.keys.ClassificationKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.ProxyKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.UserKeys;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry;
import io.quorate.control.act.recovery.plan.readiness.UnmatchedFilterEntry.ClusterName;
import io.quorate.control.diagnose.policy.Setting;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.users.Grant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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
        configuration
                .get(ProxyKeys.PROXIES)
                .forEach((name, proxy) ->
                        clusters.put(ProxyKeys.PROXIES.name() + "." + name, ClusterFilter.of(proxy.clusters())));
        configuration
                .get(AlertKeys.ALERT_RECEIVERS)
                .forEach((name, receiver) -> clusters.put(
                        AlertKeys.ALERT_RECEIVERS.name() + "." + name,
                        ClusterFilter.of(receiver.route().clusters())));
        if (configuration.get(HttpSecurityKeys.AUTHENTICATION_METHOD).equals("users")) {
            List.of(UserKeys.USER_ROLES, UserKeys.GROUP_ROLES)
                    .forEach(key -> clusters.put(key.name(), aliasesIn(configuration.get(key))));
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

    /** Leaves out who holds the roles, because every user may read the result. */
    private static ClusterFilter aliasesIn(Map<String, String> roles) {
        return ClusterFilter.of(roles.values().stream()
                .flatMap(text -> Grant.parseList(text).stream())
                .flatMap(grant -> grant.clusters().orElse(List.of()).stream())
                .distinct()
                .map(alias -> "alias=" + alias)
                .toList());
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
        List<UnmatchedFilterEntry> unmatchedEntries = new ArrayList<>(unmatchedClusterEntries(fleet));
        hostPatterns.forEach((key, patterns) -> unmatchedEntries.addAll(
                UnmatchedFilterEntry.ofHosts(key, patterns, fleet.serverKeys(), InstanceKey::host)));
        hostPortPatterns.forEach((key, patterns) -> unmatchedEntries.addAll(
                UnmatchedFilterEntry.ofHosts(key, patterns, fleet.serverKeys(), InstanceKey::toString)));
        fleet.clusters().forEach(cluster -> unmatchedEntries.addAll(unmatchedPolicyEntries(cluster)));
        return List.copyOf(unmatchedEntries);
    }

    /** The entries of the cluster filters that match no known cluster; empty if no cluster is known yet. */
    public List<UnmatchedFilterEntry> unmatchedClusterEntries(FleetView fleet) {
        // During a promotion, no topology may have the cluster's alias for a moment.
        List<ClusterName> known = Stream.concat(
                        fleet.clusters().stream().map(cluster -> new ClusterName(cluster.name(), cluster.alias())),
                        fleet.state().recoveries().running().stream()
                                .map(recovery -> new ClusterName(
                                        recovery.failure().clusterName(),
                                        recovery.failure().clusterAlias())))
                .toList();
        return known.isEmpty() ? List.of() : unmatchedBy(known);
    }

    /** The entries that match the cluster now, but would not if it had the given alias. */
    public List<UnmatchedFilterEntry> entriesLostByRename(ClusterView cluster, String newAlias) {
        List<UnmatchedFilterEntry> unmatchedNow =
                unmatchedBy(List.of(new ClusterName(cluster.name(), cluster.alias())));
        return unmatchedBy(List.of(new ClusterName(cluster.name(), newAlias))).stream()
                .filter(entry -> !unmatchedNow.contains(entry))
                .filter(entry ->
                        !clusters.getOrDefault(entry.key(), ClusterFilter.NONE).matches(cluster.name(), newAlias))
                .toList();
    }

    private List<UnmatchedFilterEntry> unmatchedBy(List<ClusterName> known) {
        return clusters.entrySet().stream()
                .flatMap(filter -> UnmatchedFilterEntry.ofClusters(filter.getKey(), filter.getValue(), known).stream())
                .toList();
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
