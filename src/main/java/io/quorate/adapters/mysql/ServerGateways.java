package io.quorate.adapters.mysql;

import io.quorate.model.InstanceKey;
import io.quorate.model.TableName;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.util.Optional;

/** Creates gateways to servers. A new gateway does not connect until its first call. Thread-safe. */
public interface ServerGateways {

    /** A gateway for probes, with a short read timeout. */
    ServerGateway forProbing(InstanceKey key);

    /** A gateway with a long read timeout. */
    ServerGateway forOperations(InstanceKey key);

    /** Has the read timeout of {@link #forOperations}. */
    ServerWriter forChanges(InstanceKey key, WriteClaim claim);

    /** @param timeout as in {@link #withTimeout} */
    default ServerWriter forChanges(InstanceKey key, WriteClaim claim, Duration timeout) {
        return forChanges(key, claim);
    }

    /**
     * A gateway for reading from a server that may hang, when the caller cannot wait long.
     *
     * @param timeout for each call, including connecting; overrides the configured timeouts
     */
    ServerGateway withTimeout(InstanceKey key, Duration timeout);

    /**
     * A connection for a drill's canary writer.
     *
     * @param address a server or a proxy
     * @param member the server whose account to use
     * @param timeout for each call
     * @throws UnsupportedOperationException if these gateways serve no drills
     */
    default CanaryConnection forCanary(InstanceKey address, InstanceKey member, TableName table, Duration timeout) {
        throw new UnsupportedOperationException("These gateways serve no drills");
    }

    /**
     * Empty if these gateways cannot log in through a proxy.
     *
     * @param address a server or a proxy
     * @param comment precedes each statement, so that a proxy can route it
     * @param member the server whose account to use
     */
    default Optional<IdentityReader> forIdentity(
            InstanceKey address, String comment, InstanceKey member, Duration timeout) {
        return Optional.empty();
    }

    /**
     * Makes the next regular probe of the server check which variables it has. Otherwise the probes notice a new plugin
     * only after up to a minute.
     */
    default void rereadVariableNames(InstanceKey key) {}

    /** One for each node. */
    ReleasedCommits releasedCommits();

    /** Whether the latest lookup of the server's name failed, so that its last known address is in use. */
    default boolean isHostNameUnresolved(InstanceKey key) {
        return false;
    }
}
