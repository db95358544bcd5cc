package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.membership.NodeId;

/** A node in the configured node list, with its ID and its {@code host:port}. */
public record Peer(NodeId id, String address) implements Comparable<Peer> {

    /** Uses the address as the ID, for nodes without a configured ID. */
    public static Peer of(String address) {
        return new Peer(new NodeId(address), address);
    }

    @Override
    public int compareTo(Peer other) {
        return id.compareTo(other.id);
    }

    /** Nodes use this text to compare their configured node lists, so the format must be the same on all nodes. */
    @Override
    public String toString() {
        return id.text().equals(address) ? address : id + "@" + address;
    }
}
