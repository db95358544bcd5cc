package io.quorate.adapters.mysql;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import java.util.Optional;

/**
 * The new source of a channel.
 *
 * @param source the new source; the host name has the form {@code //host} if the replica is being detached
 * @param positioning how the channel finds its position in the source's binary log
 * @param coordinates required for {@link Positioning#FILE_AND_POSITION}, otherwise empty
 * @param heartbeat the heartbeat period in seconds, as the server prints it; empty for the server's default
 */
public record SourceChange(
        InstanceKey source,
        Positioning positioning,
        Optional<BinlogCoordinates> coordinates,
        Optional<String> heartbeat) {

    /** Keeps the channel's current heartbeat period, if the server reports it. */
    public SourceChange(InstanceKey source, Positioning positioning, Optional<BinlogCoordinates> coordinates) {
        this(source, positioning, coordinates, Optional.empty());
    }

    /** How the channel finds its position in the new source's binary log. */
    public enum Positioning {
        /** Changes only the host and port. */
        UNCHANGED,
        FILE_AND_POSITION,
        /** MySQL's GTID auto-positioning. */
        ORACLE_GTID,
        /** MariaDB's {@code MASTER_USE_GTID = slave_pos}. */
        MARIADB_GTID
    }

    public SourceChange withHeartbeat(Optional<String> seconds) {
        return new SourceChange(source, positioning, coordinates, seconds);
    }

    /** The heartbeat option of a {@code CHANGE} statement, with a leading comma; empty if there is no heartbeat. */
    public String heartbeatOption(String prefix) {
        return heartbeat
                .map(seconds -> ", " + prefix + "HEARTBEAT_PERIOD = " + seconds)
                .orElse("");
    }

    public BinlogCoordinates requireCoordinates() {
        return coordinates.orElseThrow(
                () -> new IllegalArgumentException("The source change has no binlog coordinates: " + this));
    }
}
