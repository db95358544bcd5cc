package io.quorate.control.act.recovery.plan.readiness;

import io.quorate.base.regex.UserPattern;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A filter entry that matches nothing, usually because a name was mistyped or has changed.
 *
 * @param key the configuration key that holds the entry
 * @param entry as written in the configuration
 * @param targetKind what the entry should match: {@code cluster} or {@code host}
 */
public record UnmatchedFilterEntry(String key, String entry, String targetKind) {

    /** A cluster's name and alias. A filter entry can match either. */
    public record ClusterName(String name, String alias) {}

    /** The entries of a cluster filter that match no known cluster. */
    public static List<UnmatchedFilterEntry> ofClusters(
            String key, ClusterFilter filter, Collection<ClusterName> knownClusters) {
        List<UnmatchedFilterEntry> unmatched = new ArrayList<>();
        for (String entry : filter.entries()) {
            ClusterFilter singleEntryFilter = ClusterFilter.of(List.of(entry));
            if (knownClusters.stream()
                    .noneMatch(cluster -> singleEntryFilter.matches(cluster.name(), cluster.alias()))) {
                unmatched.add(new UnmatchedFilterEntry(key, entry, "cluster"));
            }
        }
        return unmatched;
    }

    /**
     * The host patterns that match no known server.
     *
     * @param patterns keyed by their text in the configuration
     * @param searchText gives the text to search: the host name, or {@code host:port}
     */
    public static List<UnmatchedFilterEntry> ofHosts(
            String key,
            Map<String, UserPattern> patterns,
            Collection<InstanceKey> knownServers,
            Function<InstanceKey, String> searchText) {
        List<UnmatchedFilterEntry> unmatched = new ArrayList<>();
        patterns.forEach((entry, pattern) -> {
            if (knownServers.stream().noneMatch(matcher(pattern, searchText))) {
                unmatched.add(new UnmatchedFilterEntry(key, entry, "host"));
            }
        });
        return unmatched;
    }

    private static Predicate<InstanceKey> matcher(UserPattern pattern, Function<InstanceKey, String> searchText) {
        return server -> pattern.mayBeFoundIn(searchText.apply(server));
    }

    /** For example {@code RecoverMasterClusterFilters: "alias=ordres" matches no known cluster}. */
    public String describe() {
        return key + ": \"" + entry + "\" matches no known " + targetKind;
    }
}
