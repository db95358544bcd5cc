package io.quorate.app.cluster;

import java.util.List;

/**
 * The host that a node runs on.
 *
 * @param peerAddress the address for other nodes
 * @param clientAddress the address for clients and the test; if it differs, it stays reachable during partitions
 * @param commandPrefix runs a command on this host; empty for the local machine
 */
public record NodeHost(String peerAddress, String clientAddress, List<String> commandPrefix) {
    public NodeHost {
        commandPrefix = List.copyOf(commandPrefix);
    }
}
