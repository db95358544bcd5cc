package io.quorate.consensus.statemachine;

import io.quorate.model.ClusterDowntime;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The known replication clusters. A cluster's name is its primary's {@code host:port} and changes with the primary, but
 * its entry stays the same across failovers.
 *
 * @param byName the entries by current cluster name
 */
public record ClusterRegistry(SortedMap<String, Entry> byName) {

    public static final ClusterRegistry EMPTY = new ClusterRegistry(TreePMap.empty());

    /**
     * One replication cluster.
     *
     * @param id never changes, and is never reused for another cluster
     * @param alias the alias when the topology was last stable; the cluster name if it has no alias
     * @param members the cluster's servers when the topology was last stable
     * @param settings the cluster's own policy settings by name, which the state machine does not interpret
     * @param downtime the downtime of the whole cluster; absent in states stored by older versions
     */
    public record Entry(
            String id,
            String alias,
            SortedSet<InstanceKey> members,
            SortedMap<String, String> settings,
            Optional<ClusterDowntime> downtime) {

        public Entry {
            members = PersistentCollections.set(members);
            settings = PersistentCollections.map(settings);
        }

        /** A new entry without settings or downtime. */
        static Entry create(String id, String alias, SortedSet<InstanceKey> members) {
            return new Entry(id, alias, members, TreePMap.empty(), Optional.empty());
        }

        Entry withAliasAndMembers(String newAlias, SortedSet<InstanceKey> newMembers) {
            return new Entry(id, newAlias, newMembers, settings, downtime);
        }

        Entry with(SortedMap<String, String> newSettings) {
            return new Entry(id, alias, members, newSettings, downtime);
        }

        Entry with(Optional<ClusterDowntime> newDowntime) {
            return new Entry(id, alias, members, settings, newDowntime);
        }

        /** Adds a server that is known to belong to this cluster. */
        Entry with(InstanceKey member) {
            return new Entry(id, alias, PersistentCollections.set(members).plus(member), settings, downtime);
        }
    }

    private static final long ID_MASK = (1L << 40) - 1;

    /** Formats a cluster ID, which contains no host or port and is short enough to read aloud. */
    public static String formatId(long random) {
        return "c-" + HexFormat.of().toHexDigits(random & ID_MASK, 10);
    }

    public ClusterRegistry {
        byName = IndexedMap.of(byName, ClusterRegistry::indexKeys);
    }

    private record Id(String id) {}

    private record Alias(String alias) {}

    private static List<Object> indexKeys(Entry entry) {
        List<Object> keys = new ArrayList<>(entry.members());
        keys.add(new Id(entry.id()));
        keys.add(new Alias(entry.alias()));
        return keys;
    }

    public Optional<Entry> findByName(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /**
     * Finds a cluster by name. If there is none, reads the name as a server's {@code host:port} and finds the cluster
     * of that server. This fallback covers a change of primary that is not recorded yet.
     */
    public Optional<Entry> findByNameOrMember(String name) {
        Entry entry = byName.get(name);
        return entry != null ? Optional.of(entry) : InstanceKey.parse(name).flatMap(this::findByMember);
    }

    /**
     * Returns the name under which this topology's cluster is registered. After a change of primary that is not
     * recorded yet, that is the name of the previous primary, which is now a replica in the topology.
     */
    public String recordedName(Topology topology) {
        if (byName.containsKey(topology.name())) {
            return topology.name();
        }
        return InstanceKey.parse(topology.name())
                .flatMap(primary -> topology.members().stream()
                        .map(member -> member.key().toString())
                        .filter(name -> findByName(name)
                                .filter(entry -> entry.members().contains(primary))
                                .isPresent())
                        .findFirst())
                .orElse(topology.name());
    }

    /** The cluster that the server was last recorded in. */
    public Optional<Entry> findByMember(InstanceKey member) {
        return indexed().find(member).findFirst();
    }

    private IndexedMap<String, Entry> indexed() {
        return IndexedMap.of(byName, ClusterRegistry::indexKeys);
    }

    /** The current name of the cluster with this ID. */
    public Optional<String> nameOf(String id) {
        return indexed().findKeys(new Id(id)).findFirst();
    }

    /** The names of the clusters that are recorded with this alias, in order. */
    public Stream<String> namesWithAlias(String alias) {
        return indexed().findKeys(new Alias(alias));
    }

    /** The names of the clusters whose downtime differs from that in the earlier state. */
    public Set<String> downtimesChangedSince(ClusterRegistry before) {
        Set<String> changedNames = new HashSet<>();
        MapDifference.collectChangedKeys(changedNames, before.byName, byName);
        changedNames.removeIf(name -> downtimeOf(name).equals(before.downtimeOf(name)));
        return changedNames;
    }

    private Optional<ClusterDowntime> downtimeOf(String name) {
        return findByName(name).flatMap(Entry::downtime);
    }

    /** Removes expired downtimes. */
    ClusterRegistry withoutExpired(Instant now) {
        ClusterRegistry remaining = this;
        for (Map.Entry<String, Entry> entry : byName.entrySet()) {
            if (entry.getValue().downtime().filter(d -> !d.isActiveAt(now)).isPresent()) {
                remaining = remaining.plus(entry.getKey(), entry.getValue().with(Optional.empty()));
            }
        }
        return remaining;
    }

    ClusterRegistry plus(String name, Entry entry) {
        return new ClusterRegistry(indexed().plus(name, entry));
    }

    ClusterRegistry minus(String name) {
        return new ClusterRegistry(indexed().minus(name));
    }

    /** Moves a cluster to a new name, replacing any entry that had that name. */
    ClusterRegistry renamed(String from, String to) {
        return findByName(from)
                .map(entry -> minus(from)
                        .plus(to, InstanceKey.parse(to).map(entry::with).orElse(entry)))
                .orElse(this);
    }
}
