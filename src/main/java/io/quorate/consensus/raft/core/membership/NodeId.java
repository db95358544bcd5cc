package io.quorate.consensus.raft.core.membership;

/** A node's stable ID, chosen by the operator. It stays the same when the address or storage changes. */
public record NodeId(String text) implements Comparable<NodeId> {

    public NodeId {
        if (text.isBlank()) {
            throw new IllegalArgumentException("a node id must not be blank");
        }
    }

    @Override
    public int compareTo(NodeId other) {
        return text.compareTo(other.text);
    }

    @Override
    public String toString() {
        return text;
    }
}
