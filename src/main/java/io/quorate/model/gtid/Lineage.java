package io.quorate.model.gtid;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;

/**
 * Identifies a replica's ancestors and its replication group. A probe of the replica can show transactions of these
 * servers that the last probe of its source does not show yet, so {@link ErrantGtids} does not count them as errant.
 *
 * @param uuids the server UUIDs of the ancestors, and the UUIDs that their group uses in GTIDs
 * @param serverIds the server IDs of the ancestors; only MariaDB GTIDs contain them
 */
public record Lineage(Set<UUID> uuids, Set<Long> serverIds) {

    public Lineage {
        uuids = Set.copyOf(uuids);
        serverIds = Set.copyOf(serverIds);
    }

    public static Lineage none() {
        return new Lineage(Set.of(), Set.of());
    }

    /**
     * Adds UUIDs: an ancestor's server UUID, {@code group_replication_group_name}, or
     * {@code group_replication_view_change_uuid} unless it is {@code AUTOMATIC}. For a co-primary, the caller also
     * adds the server's own UUID.
     */
    public Lineage withUuids(Collection<UUID> additionalUuids) {
        Set<UUID> combined = new HashSet<>(uuids);
        combined.addAll(additionalUuids);
        return new Lineage(combined, serverIds);
    }

    /** Adds the server IDs of ancestors. For a co-primary, the caller also adds the server's own ID. */
    public Lineage withServerIds(Collection<Long> additionalIds) {
        Set<Long> combined = new HashSet<>(serverIds);
        combined.addAll(additionalIds);
        return new Lineage(uuids, combined);
    }
}
