package io.quorate.service;

import io.quorate.base.regex.UserPattern;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.ClusterFilter;
import io.quorate.service.api.v2.ProblemCode;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/**
 * Selects the clusters of a job.
 *
 * @param entries each is a cluster's alias, name or server; an alias with {@code *} for any text; or
 *     {@code alias~=REGEX}, as in a {@link ClusterFilter}. Without entries, the tags select among all clusters.
 * @param tags narrow the selection. Tags belong to servers and the primary moves, so any server of a cluster may have
 *     the tag.
 */
public record ClusterSelector(List<String> entries, List<TagSelector> tags) {

    private static final String ALIAS_PATTERN = "alias~=";

    public ClusterSelector {
        entries = List.copyOf(entries);
        tags = List.copyOf(tags);
    }

    /** @param tags tag selectors, separated by commas */
    public static ClusterSelector parse(List<String> entries, Optional<String> tags) {
        return new ClusterSelector(
                entries.stream().map(String::strip).toList(),
                tags.stream()
                        .flatMap(text -> Arrays.stream(text.split(",", -1)))
                        .map(TagSelector::parse)
                        .toList());
    }

    public boolean isEmpty() {
        return entries.isEmpty() && tags.isEmpty();
    }

    /**
     * Returns each selected cluster once, in the order of the entries. A pattern's matches are sorted by alias.
     *
     * @throws Rejected if the selector is empty, or if an entry or the tags match no cluster
     */
    public List<ClusterView> select(FleetLookup fleet) {
        if (isEmpty() || entries.contains("")) {
            throw new Rejected(
                    ProblemCode.INVALID_PARAMETER,
                    "no cluster is selected",
                    "Give a cluster, an alias pattern such as 'shop-*', or a tag.");
        }
        Map<String, ClusterView> byName = new LinkedHashMap<>();
        for (String entry : entries.isEmpty() ? List.of("*") : entries) {
            matching(entry, fleet).forEach(cluster -> byName.putIfAbsent(cluster.name(), cluster));
        }
        List<ClusterView> selected = byName.values().stream()
                .filter(cluster -> tags.stream().allMatch(tag -> hasTag(cluster, tag)))
                .toList();
        if (selected.isEmpty()) {
            throw noMatch(toString());
        }
        return selected;
    }

    private static List<ClusterView> matching(String entry, FleetLookup fleet) {
        if (!entry.startsWith(ALIAS_PATTERN) && !entry.contains("*")) {
            return List.of(fleet.cluster(entry));
        }
        ClusterFilter filter = ClusterFilter.of(List.of(ALIAS_PATTERN + regexOf(entry)));
        List<ClusterView> matches = fleet.view().clusters().stream()
                // A former primary that a failover left behind is not a cluster of its own.
                .filter(cluster -> cluster.leftBehindStatus().isEmpty())
                .filter(cluster -> filter.matches(cluster.name(), cluster.alias()))
                .sorted(Comparator.comparing(ClusterView::alias))
                .toList();
        if (matches.isEmpty()) {
            throw noMatch("'" + entry + "'");
        }
        return matches;
    }

    private static String regexOf(String entry) {
        if (!entry.startsWith(ALIAS_PATTERN)) {
            return Arrays.stream(entry.split("\\*+", -1))
                    .map(text -> text.isEmpty() ? "" : Pattern.quote(text))
                    .collect(Collectors.joining(".*", "^", "$"));
        }
        String regex = entry.substring(ALIAS_PATTERN.length());
        if (regex.isEmpty()) {
            throw Rejected.invalidParameter("clusters", entry, "a regular expression after " + ALIAS_PATTERN);
        }
        try {
            UserPattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw Rejected.invalidParameter("clusters", entry, "a regular expression: " + e.getDescription());
        }
        return regex;
    }

    /** One server with the tag excludes its cluster from a negated selector, although the other servers match. */
    private static boolean hasTag(ClusterView cluster, TagSelector tag) {
        return anyServerMatches(cluster, tag)
                && !(tag.isNegated()
                        && anyServerMatches(cluster, new TagSelector(tag.name(), tag.value(), tag.hasValue(), false)));
    }

    private static boolean anyServerMatches(ClusterView cluster, TagSelector tag) {
        return cluster.topology().members().stream()
                .anyMatch(member -> tag.matches(ReservedTags.view(member.annotations())));
    }

    private static Rejected noMatch(String selection) {
        return new Rejected(
                ProblemCode.UNKNOWN_CLUSTER,
                "no cluster matches " + selection,
                "Compare the selection with 'quorate-client clusters-alias' and 'quorate-client tagged'.");
    }

    @Override
    public String toString() {
        String names = entries.stream().map(entry -> "'" + entry + "'").collect(Collectors.joining(", "));
        String tagText = tags.stream().map(TagSelector::toString).collect(Collectors.joining(","));
        return tags.isEmpty() ? names : (names.isEmpty() ? "" : names + " with ") + "the tag " + tagText;
    }
}
