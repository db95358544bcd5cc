package io.quorate.control.act.operations.plan;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import java.util.List;

/** Binlog coordinates on different servers that earlier moves have shown to be equivalent. */
@FunctionalInterface
public interface EquivalentCoordinates {

    EquivalentCoordinates NONE = (server, coordinates) -> List.of();

    /**
     * Coordinates in the binary log of a server.
     *
     * @param uuid the {@code server_uuid} at the time of recording; empty on MariaDB
     */
    record ServerCoordinates(InstanceKey server, String uuid, BinlogCoordinates coordinates) {}

    /** Returns the equivalent coordinates on other servers. */
    List<ServerCoordinates> find(InstanceKey server, BinlogCoordinates coordinates);
}
