package io.quorate.control.observe.readmodel;

import io.quorate.base.regex.UserPattern;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Determines a cluster's alias. The first of these applies: a manually set alias, the result of the alias query (on the
 * primary first), the first matching pattern of {@code ClusterNameToAlias}, the cluster's name.
 *
 * @param patterns maps a regular expression for the cluster name to an alias; tried in alphabetical order
 */
public record ClusterNaming(SortedMap<String, String> patterns) {

    public static final ClusterNaming NONE = new ClusterNaming(new TreeMap<>());

    private static final int CURRENT_HOLDER_RANK = 1 << 29;
    private static final int MANUAL_RANK = 1 << 28;
    private static final int RANK_PER_SERVER = 1 << 22;
    private static final int MAX_SERVERS_RANK = 63 * RANK_PER_SERVER;
    private static final int RECORDED_PRIMARY_RANK = 1 << 21;

    public ClusterNaming {
        patterns = new TreeMap<>(patterns);
        patterns.keySet().forEach(UserPattern::compile);
    }

    /**
     * A cluster's claim to an alias. If several clusters claim the same alias, the claim with the highest rank wins,
     * and the other clusters fall back to a pattern or their name. The cluster that already has an alias keeps it, even
     * if some servers split off and report the same alias.
     *
     * @param rank the claim's priority. The criteria, most important first: (1) the cluster already has the alias;
     *     (2) the alias was set manually; (3) after a split, the cluster has more of the original servers; (4) the
     *     server that answered the alias query is reachable; (5) that server is writable; (6) it has more replicas
     */
    record Claim(String clusterName, String alias, int rank) {
        static final Comparator<Claim> ORDER =
                Comparator.comparingInt(Claim::rank).thenComparing(Claim::clusterName, Comparator.reverseOrder());
    }

    /** The cluster's claim to an alias; empty if the cluster has neither a manual nor a queried alias. */
    Optional<Claim> claim(
            Topology topology, SortedMap<String, String> overrides, ClusterRegistry registry, Instant now) {
        if (overrides.isEmpty() && !hasReportedAlias(topology)) {
            return Optional.empty();
        }
        String currentAlias = registry.findByNameOrMember(topology.name())
                .map(ClusterRegistry.Entry::alias)
                .orElse("");
        String manualAlias = overrides.getOrDefault(topology.name(), overrides.get(registry.recordedName(topology)));
        if (manualAlias != null) {
            return Optional.of(new Claim(
                    topology.name(),
                    manualAlias,
                    MANUAL_RANK + (manualAlias.equals(currentAlias) ? CURRENT_HOLDER_RANK : 0)));
        }
        Optional<Member> reportingMember = Stream.concat(topology.primary().stream(), topology.members().stream())
                .filter(member -> member.instance()
                        .map(instance -> !instance.clusterAlias().isEmpty())
                        .orElse(false))
                .filter(member -> !isLostInRecovery(member, now) && isReportedAliasUsable(member))
                .findFirst();
        return reportingMember.map(member -> new Claim(
                topology.name(),
                reportedAlias(member),
                rank(member, topology)
                        + (reportedAlias(member).equals(currentAlias)
                                ? CURRENT_HOLDER_RANK + rankAfterSplit(topology, registry)
                                : 0)));
    }

    /**
     * Ranks the parts of a cluster that has split. The part with the recorded primary keeps the alias, so that the
     * alias resolves to the primary that is published in the key-value stores. If no part has that primary, the part
     * with the most servers gets the alias.
     */
    private static int rankAfterSplit(Topology topology, ClusterRegistry registry) {
        if (registry.findByName(registry.recordedName(topology)).isPresent()) {
            return MAX_SERVERS_RANK + RECORDED_PRIMARY_RANK;
        }
        long remainingServerCount = registry.findByNameOrMember(topology.name()).stream()
                .flatMap(entry -> entry.members().stream())
                .flatMap(key -> topology.member(key).stream())
                .filter(Member::isLastCheckValid)
                .count();
        return (int) Math.min(remainingServerCount * RANK_PER_SERVER, MAX_SERVERS_RANK);
    }

    /**
     * Whether the server's answer to the alias query can be used. A multi-source replica's answer is ignored, because
     * it may be the alias of any of the replica's clusters.
     */
    private static boolean isReportedAliasUsable(Member member) {
        return member.observation().multiSource().isEmpty() || member.depth() == 0;
    }

    private static boolean hasReportedAlias(Topology topology) {
        for (Member member : topology.members()) {
            if (!reportedAlias(member).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private static String reportedAlias(Member member) {
        return member.instance().map(Instance::clusterAlias).orElse("");
    }

    private static boolean isLostInRecovery(Member member, Instant now) {
        return member.annotations()
                .ownDowntimeAt(now)
                .filter(Downtime::isLostInRecovery)
                .isPresent();
    }

    private static int rank(Member member, Topology topology) {
        boolean writable =
                member.instance().map(instance -> !instance.isReadOnly()).orElse(false);
        int replicas = Math.min(topology.replicasOf(member.key()).size(), 0xFFFF);
        return (member.isLastCheckValid() ? 1 << 20 : 0) + (writable ? 1 << 19 : 0) + replicas;
    }

    /**
     * The alias of a cluster without a winning claim: that of the first matching pattern, or else the cluster's name.
     */
    String aliasByPattern(String clusterName) {
        for (Map.Entry<String, String> entry : patterns.entrySet()) {
            if (UserPattern.compile(entry.getKey()).isFoundIn(clusterName)) {
                return entry.getValue();
            }
        }
        return clusterName;
    }

    /** The result of {@code DetectClusterDomainQuery} on a primary; empty if no primary returned one. */
    static String domain(Topology topology) {
        for (Member root : topology.roots()) {
            String domain = root.instance().map(Instance::clusterDomain).orElse("");
            if (!domain.isEmpty()) {
                return domain;
            }
        }
        return "";
    }
}
