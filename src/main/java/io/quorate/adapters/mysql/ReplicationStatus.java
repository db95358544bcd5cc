package io.quorate.adapters.mysql;

import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import java.util.List;
import java.util.Optional;

/**
 * The state that replication operations change, read in one round trip.
 *
 * @param channels the default channel first; empty if the server is not a replica
 * @param executed see {@link io.quorate.model.GtidState#executed()}
 * @param isSemiSyncSource whether the source side of semi-sync is enabled
 */
public record ReplicationStatus(
        List<ReplicationChannel> channels,
        Optional<GtidSet> executed,
        boolean isReadOnly,
        boolean isSuperReadOnly,
        boolean isSemiSyncSource) {

    public ReplicationStatus {
        channels = List.copyOf(channels);
    }

    ReplicationStatus with(List<ReplicationChannel> newChannels, Optional<GtidSet> newExecuted) {
        return new ReplicationStatus(newChannels, newExecuted, isReadOnly, isSuperReadOnly, isSemiSyncSource);
    }

    /** Finds a channel by name; the default channel's name is empty. */
    public Optional<ReplicationChannel> channel(String name) {
        return channels.stream().filter(c -> c.name().equals(name)).findFirst();
    }
}
