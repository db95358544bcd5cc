package io.quorate.control.act.operations.executor;

import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a MariaDB channel keeps its {@code MASTER_USE_GTID} when it gets a new source, or uses
 * {@code slave_pos}.
 */
final class GtidModes {

    private GtidModes() {}

    /**
     * Returns the names of the GTID channels that keep their {@code MASTER_USE_GTID} mode.
     *
     * <p>The mode is normally kept, because on a {@code current_pos} channel {@code gtid_slave_pos} may be far behind
     * what the server has applied. The exception is a server whose last transaction in a replicated domain was local:
     * {@code current_pos} then names a GTID that no source has.
     */
    static Set<String> channelsKeepingMode(List<ReplicationChannel> channels, Optional<GtidSet> executed) {
        return channels.stream()
                .filter(channel -> channel.source().reattached().isValid() && channel.usesGtid())
                .filter(channel -> !endsWithLocalTransaction(channel, executed))
                .map(ReplicationChannel::name)
                .collect(Collectors.toSet());
    }

    private static boolean endsWithLocalTransaction(ReplicationChannel channel, Optional<GtidSet> executed) {
        return executed.orElse(null) instanceof MariaDbGtidSet executedSet
                && channel.retrievedGtids().orElse(null) instanceof MariaDbGtidSet receivedSet
                && executedSet.position().lastGtids().stream()
                        .anyMatch(lastGtid ->
                                receivedSet.domainIds().contains(lastGtid.domain()) && !receivedSet.contains(lastGtid));
    }
}
