package io.quorate.consensus.raft.core.membership;

import java.util.UUID;

/** The permanent ID of a Raft cluster, set in its first entry. Messages from another cluster are rejected. */
public record RaftClusterId(UUID id) {

    @Override
    public String toString() {
        return id.toString();
    }
}
