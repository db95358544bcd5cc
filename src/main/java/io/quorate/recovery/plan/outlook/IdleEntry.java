package io.quorate.recovery.plan.outlook;

import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.UserPattern;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An entry of a filter that finds nothing: a name that was mistyped, or has changed since.
 *
 * @param key the key of the configuration that holds it
 * @param entry as it was written
 * @param finds what it should find: {@code cluster} or {@code host}
 */
public record IdleEntry(String key, String entry, String finds) {

    /** A cluster as filters see it. */
    public record Named(String name, String alias) {}

    /** Those of a list that names clusters. */
    public static List<IdleEntry> ofClusters(String key, ClusterFilter filter, Collection<Named> known) {
        List<IdleEntry> idle = new ArrayList<>();
        for (String entry : filter.entries()) {
            ClusterFilter alone = ClusterFilter.of(List.of(entry));
            if (known.stream().noneMatch(cluster -> alone.covers(cluster.name(), cluster.alias()))) {
                idle.add(new IdleEntry(key, entry, "cluster"));
            }
        }
        return idle;
    }

    /**
     * Those of a list of expressions for servers.
     *
     * @param patterns by the text that stands in the configuration
     * @param searched where they are looked for: in the host's name, or in {@code host:port}
     */
    public static List<IdleEntry> ofHosts(
            String key,
            Map<String, UserPattern> patterns,
            Collection<InstanceKey> known,
            Function<InstanceKey, String> searched) {
        List<IdleEntry> idle = new ArrayList<>();
        patterns.forEach((entry, pattern) -> {
            if (known.stream().noneMatch(finds(pattern, searched))) {
                idle.add(new IdleEntry(key, entry, "host"));
            }
        });
        return idle;
    }

    private static Predicate<InstanceKey> finds(UserPattern pattern, Function<InstanceKey, String> searched) {
        return server -> pattern.mayBeFoundIn(searched.apply(server));
    }

    /** {@code RecoverMasterClusterFilters: "alias=ordres" matches no known cluster}. */
    public String sentence() {
        return key + ": \"" + entry + "\" matches no known " + finds;
    }
}
