package io.quorate.control.act.recovery.plan;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Blockage;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How far one replica has replicated, read after its I/O thread was stopped.
 *
 * @param executed empty if the server has no GTIDs or did not report them
 * @param blockage empty if nothing is known to block the replica
 */
public record ReplicaPosition(
        InstanceKey key, List<ReplicationChannel> channels, Optional<GtidSet> executed, Optional<Blockage> blockage) {

    /** Some hundred small transactions. */
    private static final long LONG_BACKLOG_BYTES = 200_000;

    public ReplicaPosition {
        channels = List.copyOf(channels);
    }

    /** Creates the position of a replica that is not blocked. */
    public ReplicaPosition(InstanceKey key, List<ReplicationChannel> channels, Optional<GtidSet> executed) {
        this(key, channels, executed, Optional.empty());
    }

    public ReplicaPosition withBlockage(Blockage cause) {
        return new ReplicaPosition(key, channels, executed, Optional.of(cause));
    }

    /**
     * The measured state of the channel with the same name as the given channel. Returns the argument if no such
     * channel was measured.
     */
    public ReplicationChannel channel(ReplicationChannel probedChannel) {
        return channels.stream()
                .filter(c -> c.name().equals(probedChannel.name()))
                .findFirst()
                .orElse(probedChannel);
    }

    /** Whether the channel still exists and has a source. */
    public boolean hasChannel(ReplicationChannel probedChannel) {
        return channels.stream()
                .anyMatch(channel -> channel.name().equals(probedChannel.name())
                        && !channel.source().equals(InstanceKey.NO_SOURCE));
    }

    /** The position according to a regular probe. The I/O thread may still be running, so the position is not final. */
    public static ReplicaPosition of(Instance instance) {
        return new ReplicaPosition(
                instance.key(),
                instance.channels(),
                instance.executedGtids(),
                instance.impairments().blockage());
    }

    /** Whether these GTIDs provably include the relay logs too. After a restart, MariaDB does not list those of a stopped channel. */
    public boolean holdsNoMoreThan(GtidSet other) {
        return channels.stream()
                        .allMatch(channel ->
                                channel.usesGtid() && channel.sqlThread().isRunning())
                && Stream.concat(Stream.of(executed), channels.stream().map(ReplicationChannel::retrievedGtids))
                        .allMatch(gtids -> gtids.isPresent()
                                && UnreplicatedTransactions.of(gtids.get(), other)
                                        .isEmpty());
    }

    /** Whether the replica has one channel, whose running applier is far behind. Counts only the source's latest binary log. */
    public boolean hasLongBacklog() {
        if (channels.size() != 1 || !channels.get(0).sqlThread().isRunning()) {
            return false;
        }
        BinlogCoordinates read = channels.get(0).readCoordinates();
        BinlogCoordinates applied = channels.get(0).executedCoordinates();
        return read.position() - (read.file().equals(applied.file()) ? applied.position() : 0) >= LONG_BACKLOG_BYTES;
    }
}
