package io.quorate.model;

import java.util.List;

/**
 * The passwords that a server's own accounts no longer accept. Open connections hide that until they end.
 *
 * @param isMonitoringStale the password with which this node connects
 * @param isReplicationStale {@code ReplicationPassword}
 * @param channels the channels whose stored password is stale
 * @param usersWithTwo Quorate's users that have a second password, which is about to become stale
 */
public record StalePasswords(
        boolean isMonitoringStale, boolean isReplicationStale, List<String> channels, List<String> usersWithTwo) {

    public StalePasswords {
        channels = List.copyOf(channels);
        usersWithTwo = List.copyOf(usersWithTwo);
    }

    public boolean isEmpty() {
        return !isMonitoringStale && !isReplicationStale && channels.isEmpty() && usersWithTwo.isEmpty();
    }
}
