package io.quorate.consensus.raft.core.membership;

import java.util.UUID;

/**
 * The identity of a node's storage. A node whose journal was lost or copied gets a new incarnation. Its votes and
 * acknowledgements do not count until the cluster admits that incarnation, because it may have lost earlier votes and
 * acknowledged entries.
 */
public record Incarnation(UUID id) {

    @Override
    public String toString() {
        return id.toString();
    }
}
