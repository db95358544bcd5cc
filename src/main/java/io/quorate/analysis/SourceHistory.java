package io.quorate.analysis;

import io.quorate.model.Topology;

/** What successive probes tell about the servers that others replicate from. Immutable. */
record SourceHistory(Writers writers, PrimaryIdentities identities) {

    static final SourceHistory NONE = new SourceHistory(Writers.NONE, PrimaryIdentities.NONE);

    SourceHistory after(Topology topology, ClusterContext context) {
        return new SourceHistory(
                writers.after(topology, context.elsewhere()), identities.after(topology, context.storedIdentity()));
    }
}
