package io.quorate.model;

import io.quorate.base.regex.UserPattern;
import java.util.List;
import java.util.Optional;
import java.util.regex.PatternSyntaxException;

/**
 * Selects replication clusters, using the syntax of {@code RecoverMasterClusterFilters}. An entry is {@code *}, an
 * exact name, an exact alias, {@code alias=NAME}, {@code alias~=REGEX}, or a regular expression that matches any part
 * of the name. An empty filter selects no cluster.
 */
public final class ClusterFilter {

    public static final ClusterFilter ALL = new ClusterFilter(List.of("*"));

    public static final ClusterFilter NONE = new ClusterFilter(List.of());

    private static final String EXACT_ALIAS = "alias=";
    private static final String ALIAS_PATTERN = "alias~=";

    private final List<String> entries;
    private final List<Rule> rules;
    private final boolean isOverride;

    private interface Rule {
        boolean matches(String name, String alias);
    }

    private ClusterFilter(List<String> entries) {
        this(entries, false);
    }

    private ClusterFilter(List<String> entries, boolean isOverride) {
        this.isOverride = isOverride;
        this.entries = List.copyOf(entries);
        this.rules = this.entries.stream().map(ClusterFilter::parseRule).toList();
    }

    /** An entry that is not a valid regular expression matches only literally. */
    public static ClusterFilter of(List<String> entries) {
        return new ClusterFilter(entries);
    }

    /** Creates a per-cluster override of the configured filters. Apply it only to the cluster that it was set for. */
    public static ClusterFilter ofOverride(boolean matchesCluster) {
        return new ClusterFilter(matchesCluster ? ALL.entries : NONE.entries, true);
    }

    /** Whether the filter is a per-cluster override and not from the configuration. */
    public boolean isOverride() {
        return isOverride;
    }

    private static Rule parseRule(String entry) {
        if (entry.equals("*")) {
            return (name, alias) -> true;
        }
        if (entry.startsWith(ALIAS_PATTERN)) {
            Rule pattern = regexRule(entry.substring(ALIAS_PATTERN.length()));
            return (name, alias) -> pattern.matches(alias, alias);
        }
        if (entry.startsWith(EXACT_ALIAS)) {
            String requiredAlias = entry.substring(EXACT_ALIAS.length());
            return (name, alias) -> alias.equals(requiredAlias);
        }
        Rule pattern = regexRule(entry);
        return (name, alias) ->
                name.equals(entry) || alias.equals(entry) || (!entry.isEmpty() && pattern.matches(name, alias));
    }

    private static Rule regexRule(String regex) {
        try {
            UserPattern pattern = UserPattern.compile(regex);
            return (name, alias) -> pattern.isFoundIn(name);
        } catch (PatternSyntaxException e) {
            return (name, alias) -> false;
        }
    }

    public boolean matches(String clusterName, String clusterAlias) {
        return matchingEntry(clusterName, clusterAlias).isPresent();
    }

    /** Returns the first entry that matches the cluster, as it was written. */
    public Optional<String> matchingEntry(String clusterName, String clusterAlias) {
        for (int i = 0; i < rules.size(); i++) {
            if (rules.get(i).matches(clusterName, clusterAlias)) {
                return Optional.of(entries.get(i));
            }
        }
        return Optional.empty();
    }

    public List<String> entries() {
        return entries;
    }
}
