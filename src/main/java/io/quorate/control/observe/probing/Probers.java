package io.quorate.control.observe.probing;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Controls which servers a node probes, and when. Thread-safe; no method blocks. */
public interface Probers {

    /** Replaces the set of monitored servers. */
    void watch(Set<InstanceKey> servers);

    /** Probes these servers immediately. Servers that are not monitored are skipped. */
    void probeNow(Set<InstanceKey> servers);

    /**
     * Probes the server immediately. A server that is not monitored is then polled until the next {@link #watch}. Fails
     * if the prober does not answer in time.
     */
    CompletionStage<Observation> probe(InstanceKey server);

    /** Sets whether the server has replicas. A server with replicas is pinged between full probes. */
    void setSource(InstanceKey server, boolean isSource);

    /** Replaces the set of servers whose return is awaited. Each is probed as soon as it is reachable again. */
    void setAwaitedServers(Set<InstanceKey> servers);
}
