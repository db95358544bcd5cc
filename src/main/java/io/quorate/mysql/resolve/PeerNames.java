package io.quorate.mysql.resolve;

import io.quorate.model.InstanceKey;

/** What to make of the names that a server has for others. */
@FunctionalInterface
public interface PeerNames {

    /** The name that goes for this one. */
    String resolve(String host);

    /**
     * The server that a replica names as its source.
     *
     * @param uuid the source's own, as it told when the replica last connected; empty when it did not, and on MariaDB
     * @param isConnected whether the replica is connected to it now
     */
    default InstanceKey source(InstanceKey named, String uuid, boolean isConnected) {
        return new InstanceKey(resolve(named.host()), named.port());
    }
}
