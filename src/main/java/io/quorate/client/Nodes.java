package io.quorate.client;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Requests about the Quorate nodes. The node that receives a request answers it from its own view. */
public final class Nodes {

    private final QuorateClient client;

    Nodes(QuorateClient client) {
        this.client = client;
    }

    public CompletableFuture<NodeHealth> health() {
        return client.call(Call.read("health")).thenApply(answer -> NodeHealth.of(answer.value()));
    }

    /** The Raft leader's address; empty while no leader is known. */
    public CompletableFuture<Optional<String>> leader() {
        return client.call(Call.read("raft-leader")).thenApply(answer -> Fields.text(answer.value()));
    }

    /** The addresses of all members. */
    public CompletableFuture<List<String>> members() {
        return client.call(Call.read("raft-peers")).thenApply(answer -> Fields.texts(answer.value()));
    }
}
