package io.quorate.client;

import java.util.concurrent.CompletableFuture;

/**
 * Operations that change servers. If it is unknown whether a request arrived, the client resends it with the same ID,
 * and the nodes execute it once. A call fails with {@link QuorateException.OutcomeUnknown} if the node that began the
 * operation died and the others cannot tell the outcome. The caller should then check the topology.
 */
public final class Operations {

    private final QuorateClient client;

    Operations(QuorateClient client) {
        this.client = client;
    }

    /** Moves a replica below another server, using any available positioning method. */
    public CompletableFuture<Answer> relocate(ServerKey replica, ServerKey newSource) {
        return run(ApiPath.of("relocate", replica, newSource));
    }

    /** Moves all replicas of one server below another server. */
    public CompletableFuture<Answer> relocateReplicas(ServerKey oldSource, ServerKey newSource) {
        return run(ApiPath.of("relocate-replicas", oldSource, newSource));
    }

    public CompletableFuture<Answer> startReplica(ServerKey key) {
        return run(ApiPath.of("start-replica", key));
    }

    public CompletableFuture<Answer> stopReplica(ServerKey key) {
        return run(ApiPath.of("stop-replica", key));
    }

    public CompletableFuture<Answer> setReadOnly(ServerKey key) {
        return run(ApiPath.of("set-read-only", key));
    }

    public CompletableFuture<Answer> setWriteable(ServerKey key) {
        return run(ApiPath.of("set-writeable", key));
    }

    /**
     * Runs any other server operation of the API, such as {@code take-siblings}. Use {@link Recoveries} for recoveries.
     *
     * @param elements the path elements; a {@link ServerKey} becomes two elements
     */
    public CompletableFuture<Answer> run(String name, Object... elements) {
        return client.call(Call.operation(ApiPath.of(name, elements)));
    }
}
