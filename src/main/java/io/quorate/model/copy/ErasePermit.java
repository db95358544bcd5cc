package io.quorate.model.copy;

import io.quorate.model.Instance;
import io.quorate.model.gtid.GtidSet;

/**
 * The one server, in the one state, that a request may erase. An address is not enough, because another server can
 * take it over.
 *
 * @param serverUuid empty on MariaDB
 * @param gtids the server's executed GTID set, as {@link GtidSet#toLine} prints it
 */
public record ErasePermit(long serverId, String serverUuid, String gtids) {

    public static ErasePermit of(Instance server) {
        return new ErasePermit(
                server.serverId(),
                server.serverUuid(),
                server.executedGtids().map(GtidSet::toLine).orElse(""));
    }

    public boolean isFor(Instance server) {
        return serverId == server.serverId() && serverUuid.equalsIgnoreCase(server.serverUuid());
    }

    public boolean hasGtidsOf(Instance server) {
        return gtids.equals(of(server).gtids());
    }

    public String describeIdentity() {
        return "server_id " + serverId + (serverUuid.isEmpty() ? "" : ", server_uuid " + serverUuid);
    }

    public String describeGtids() {
        return gtids.isEmpty() ? "no GTIDs" : "the GTIDs " + gtids;
    }
}
