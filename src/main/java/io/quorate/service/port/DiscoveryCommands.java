package io.quorate.service.port;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.util.concurrent.CompletionStage;

/** The port for probing servers on request. Implementations must be thread-safe and must not block. */
public interface DiscoveryCommands {

    /**
     * Probes the server now, whether or not it is monitored, and adds the result to the read model. A failed probe
     * completes normally, with the reason in {@link Observation#failure()}. The observation has the key under which the
     * server is known, which may differ from the requested key.
     */
    CompletionStage<Observation> probe(InstanceKey key);

    /** Whether a discovery filter excludes this server. */
    boolean isIgnored(InstanceKey key);

    /** False on a node that runs only the key-value store ({@code quorate kv}). */
    default boolean monitorsServers() {
        return true;
    }
}
