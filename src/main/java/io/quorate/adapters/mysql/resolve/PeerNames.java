package io.quorate.adapters.mysql.resolve;

import io.quorate.model.InstanceKey;

/** Resolves the host names that a server reports for other servers. */
@FunctionalInterface
public interface PeerNames {

    /** Returns the canonical name of the host. */
    String resolve(String host);

    /**
     * Identifies the server that a replica names as its source.
     *
     * @param uuid the source's UUID as of the replica's last connection; empty if unknown, and on MariaDB
     * @param isConnected whether the replica is connected to the source now
     */
    default InstanceKey resolveSource(InstanceKey reportedKey, String uuid, boolean isConnected) {
        return new InstanceKey(resolve(reportedKey.host()), reportedKey.port());
    }
}
