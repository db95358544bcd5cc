package io.quorate.model.users;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** @param clusters the aliases of the clusters that the role applies to; empty if the role applies to all clusters */
public record Grant(Role role, Optional<List<String>> clusters) {

    /** Why the role viewer cannot be limited to clusters. */
    public static final String VIEWERS_READ_ALL_CLUSTERS =
            "the role viewer cannot be limited to clusters, because every user can read all clusters";

    public Grant {
        clusters = clusters.map(List::copyOf);
    }

    public static Grant onAllClusters(Role role) {
        return new Grant(role, Optional.empty());
    }

    /**
     * Parses roles as the configuration writes them, such as {@code operator; admin:shop,billing}.
     *
     * @throws IllegalArgumentException with a message for the operator
     */
    public static List<Grant> parseList(String text) {
        return Stream.of(text.split(";", -1)).map(Grant::parse).toList();
    }

    private static Grant parse(String text) {
        String[] parts = text.split(":", 2);
        Role role = Stream.of(Role.values())
                .filter(candidate -> candidate.apiName().equalsIgnoreCase(parts[0].strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"" + parts[0].strip()
                        + "\" is not a role; write viewer, operator or admin, and separate several roles with \";\""));
        if (parts.length == 1) {
            return onAllClusters(role);
        }
        if (role == Role.VIEWER) {
            throw new IllegalArgumentException(VIEWERS_READ_ALL_CLUSTERS + "; write \"viewer\"");
        }
        List<String> aliases =
                Stream.of(parts[1].split(",", -1)).map(String::strip).toList();
        if (aliases.contains("") || aliases.contains("*")) {
            throw new IllegalArgumentException("\"" + text.strip()
                    + "\" needs cluster aliases after the colon; write \"" + role.apiName() + "\" for all clusters");
        }
        return new Grant(role, Optional.of(aliases));
    }

    /** The right to make changes that both grants give; empty if there is none. */
    Optional<Grant> intersect(Grant other) {
        Role lowerRole = role.includes(other.role) ? other.role : role;
        Optional<List<String>> commonClusters = clusters.map(
                        aliases -> aliases.stream().filter(other::appliesTo).toList())
                .or(other::clusters);
        if (lowerRole == Role.VIEWER || commonClusters.filter(List::isEmpty).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Grant(lowerRole, commonClusters));
    }

    boolean appliesTo(String alias) {
        return clusters.map(aliases -> aliases.contains(alias)).orElse(true);
    }

    /** For example "operator on shop, billing". */
    public String describe() {
        return role.apiName()
                + clusters.map(aliases -> " on " + String.join(", ", aliases)).orElse("");
    }
}
