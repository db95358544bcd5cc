package io.quorate.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up, discovers and forgets servers. {@link Call#note} creates a request that changes only Quorate's metadata.
 */
public final class Servers {

    private final QuorateClient client;

    Servers(QuorateClient client) {
        this.client = client;
    }

    /** Looks up a single server. */
    public CompletableFuture<Server> one(ServerKey key) {
        return client.call(Call.read(ApiPath.of("instance", key))).thenApply(answer -> Server.of(answer.value()));
    }

    public CompletableFuture<List<Server>> all() {
        return fetchServers("all-instances");
    }

    public CompletableFuture<List<Server>> replicasOf(ServerKey source) {
        return fetchServers(ApiPath.of("instance-replicas", source));
    }

    /** Finds servers by a part of their name, version or cluster, or by their exact server ID. */
    public CompletableFuture<List<Server>> search(String text) {
        return fetchServers("search?s=" + ApiPath.query(text));
    }

    public CompletableFuture<List<Server>> downtimed() {
        return fetchServers("downtimed");
    }

    /** The servers that have a problem. */
    public CompletableFuture<List<Server>> withProblems() {
        return fetchServers("problems");
    }

    private CompletableFuture<List<Server>> fetchServers(String path) {
        return client.call(Call.read(path)).thenApply(answer -> Fields.list(answer.value(), Server::of));
    }

    /** Probes the server now and discovers the rest of its topology. Fails if the server is unreachable. */
    public CompletableFuture<Server> discover(ServerKey key) {
        return client.call(Call.note(ApiPath.of("discover", key))).thenApply(answer -> Server.of(answer.value()));
    }

    /** Probes the server again. */
    public CompletableFuture<Answer> refresh(ServerKey key) {
        return client.call(Call.note(ApiPath.of("refresh", key)));
    }

    public CompletableFuture<Answer> forget(ServerKey key) {
        return client.call(Call.note(ApiPath.of("forget", key)));
    }
}
