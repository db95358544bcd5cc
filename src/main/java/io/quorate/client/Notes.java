package io.quorate.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Downtimes, maintenance, tags and promotion rules, which the nodes store in their replicated state. Each change takes
 * effect once, even if it is retried.
 */
public final class Notes {

    private final QuorateClient client;

    Notes(QuorateClient client) {
        this.client = client;
    }

    /** Suppresses automatic recovery of the server for the given time. A second downtime replaces the first. */
    public CompletableFuture<Answer> beginDowntime(ServerKey key, String owner, String reason, Duration duration) {
        return sendChange(ApiPath.of("begin-downtime", key, owner, reason, Math.max(1, duration.toSeconds()) + "s"));
    }

    public CompletableFuture<Answer> endDowntime(ServerKey key) {
        return sendChange(ApiPath.of("end-downtime", key));
    }

    /**
     * Suppresses automatic recovery in the whole cluster for the given time, even if its primary changes. A second
     * downtime replaces the first.
     *
     * @param cluster the cluster's name or alias
     */
    public CompletableFuture<Answer> beginClusterDowntime(
            String cluster, String owner, String reason, Duration duration) {
        return sendChange(
                ApiPath.of("begin-cluster-downtime", cluster, owner, reason, Math.max(1, duration.toSeconds()) + "s"));
    }

    /** Ends the cluster's downtime. Downtimes of individual servers are unaffected. */
    public CompletableFuture<Answer> endClusterDowntime(String cluster) {
        return sendChange(ApiPath.of("end-cluster-downtime", cluster));
    }

    /** Keeps others from operating on the server. Refused if the server is already in maintenance. */
    public CompletableFuture<Answer> beginMaintenance(ServerKey key, String owner, String reason) {
        return sendChange(ApiPath.of("begin-maintenance", key, owner, reason));
    }

    public CompletableFuture<Answer> endMaintenance(ServerKey key) {
        return sendChange(ApiPath.of("end-maintenance", key));
    }

    /** The server's tags, each as {@code name=value}. */
    public CompletableFuture<List<String>> tags(ServerKey key) {
        return client.call(Call.read(ApiPath.of("tags", key))).thenApply(answer -> Fields.texts(answer.value()));
    }

    /**
     * Sets a tag on the server.
     *
     * @param tag {@code name} or {@code name=value}
     */
    public CompletableFuture<Answer> tag(ServerKey key, String tag) {
        return sendChange(ApiPath.of("tag", key) + "?tag=" + ApiPath.query(tag));
    }

    /**
     * Removes a tag from the server.
     *
     * @param tag {@code name}, or {@code name=value} to remove the tag only if it has that value
     */
    public CompletableFuture<Answer> untag(ServerKey key, String tag) {
        return sendChange(ApiPath.of("untag", key) + "?tag=" + ApiPath.query(tag));
    }

    /**
     * Finds servers by their tags.
     *
     * @param tags comma-separated tags, all of which must match; {@code ~name} matches servers without that tag
     */
    public CompletableFuture<List<ServerKey>> tagged(String tags) {
        return client.call(Call.read("tagged?tag=" + ApiPath.query(tags)))
                .thenApply(answer -> Fields.keys(answer.value()));
    }

    /**
     * Registers a promotion rule, which expires after {@code CandidateInstanceExpireMinutes} (an hour by default).
     *
     * @param rule {@code prefer}, {@code neutral}, {@code prefer_not} or {@code must_not}
     */
    public CompletableFuture<Answer> registerCandidate(ServerKey key, String rule) {
        return sendChange(ApiPath.of("register-candidate", key, rule));
    }

    /** {@link Call#note} creates a request that changes metadata. */
    private CompletableFuture<Answer> sendChange(String path) {
        return client.call(Call.note(path));
    }
}
