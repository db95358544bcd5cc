package io.quorate.service.api.v2;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import java.util.Optional;

@ApiDoc("A replication channel, as the replica reports it.")
public record ChannelDocument(
        @ApiDoc("Empty for the default channel.") String name,
        String source,

        @ApiDoc("Whether an operator or a recovery has detached the channel from its source.")
        boolean isDetached,

        @ApiDoc("The replication user; null if it cannot be read.")
        Optional<String> user,

        ThreadState ioThread,
        ThreadState sqlThread,
        Optional<String> ioError,
        Optional<String> sqlError,
        ReplicationChannel.Positioning positioning,

        @ApiDoc("How far the I/O thread has read in the source's log.")
        Optional<Coordinates> read,

        @ApiDoc("How far the SQL thread has executed in the source's log.")
        Optional<Coordinates> executed,

        @ApiDoc("How far the SQL thread has executed in the relay log.")
        Optional<Coordinates> relay,

        Optional<String> retrievedGtids,
        @ApiDoc("The replication lag; null if unknown.") Optional<Long> lagSeconds,

        @ApiDoc("The configured replication delay; 0 for none.")
        long delaySeconds,

        boolean isFiltered) {

    @ApiDoc("Binary or relay log coordinates.")
    public record Coordinates(String file, long position) {

        static Optional<Coordinates> of(BinlogCoordinates coordinates) {
            return coordinates.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Coordinates(coordinates.file(), coordinates.position()));
        }
    }

    static ChannelDocument of(ReplicationChannel channel) {
        return new ChannelDocument(
                channel.name(),
                channel.source().reattached().toString(),
                channel.source().isDetached(),
                Optional.of(channel.user()).filter(user -> !user.isEmpty()),
                channel.ioThread(),
                channel.sqlThread(),
                error(channel.ioError()),
                error(channel.sqlError()),
                channel.gtidMode(),
                Coordinates.of(channel.readCoordinates()),
                Coordinates.of(channel.executedCoordinates()),
                Coordinates.of(channel.relayCoordinates()),
                channel.retrievedGtids().map(Object::toString),
                channel.lag().seconds(),
                channel.configuredDelay().toSeconds(),
                channel.isFiltered());
    }

    private static Optional<String> error(ReplicationError error) {
        return error.isPresent() ? Optional.of(error.toString()) : Optional.empty();
    }
}
