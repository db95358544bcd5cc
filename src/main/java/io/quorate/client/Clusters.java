package io.quorate.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Requests about clusters. A cluster hint is a cluster's name or alias, or {@code host:port} of one member. */
public final class Clusters {

    private final QuorateClient client;

    Clusters(QuorateClient client) {
        this.client = client;
    }

    public CompletableFuture<List<Cluster>> all() {
        return client.call(Call.read("clusters-info")).thenApply(answer -> Fields.list(answer.value(), Cluster::of));
    }

    /** Looks up a single cluster. */
    public CompletableFuture<Cluster> one(String clusterHint) {
        return client.call(Call.read(ApiPath.of("cluster-info", clusterHint)))
                .thenApply(answer -> Cluster.of(answer.value()));
    }

    public CompletableFuture<List<Server>> servers(String clusterHint) {
        return client.call(Call.read(ApiPath.of("cluster", clusterHint)))
                .thenApply(answer -> Fields.list(answer.value(), Server::of));
    }

    public CompletableFuture<Server> primary(String clusterHint) {
        return client.call(Call.read(ApiPath.of("master", clusterHint))).thenApply(answer -> Server.of(answer.value()));
    }

    /** The writable primary of each cluster. */
    public CompletableFuture<List<Server>> primaries() {
        return client.call(Call.read("masters")).thenApply(answer -> Fields.list(answer.value(), Server::of));
    }

    /** The topology as text, as orchestrator-client prints it. */
    public CompletableFuture<String> topology(String clusterHint) {
        return client.call(Call.read(ApiPath.of("topology", clusterHint)))
                .thenApply(answer -> answer.value().asText());
    }

    /** The topology with its diagnoses and their reasons. */
    public CompletableFuture<ClusterTree> tree(String clusterHint) {
        return client.call(Call.read(ApiPath.of("v2/cluster", clusterHint)))
                .thenApply(answer -> ClusterTree.of(answer.value()));
    }

    /** The diagnoses of all clusters. */
    public CompletableFuture<List<Diagnosis>> diagnoses() {
        return client.call(Call.read("replication-analysis"))
                .thenApply(answer -> Fields.list(answer.value(), Diagnosis::of));
    }

    public CompletableFuture<List<Diagnosis>> diagnoses(String clusterName) {
        return client.call(Call.read(ApiPath.of("replication-analysis", clusterName)))
                .thenApply(answer -> Fields.list(answer.value(), Diagnosis::of));
    }

    /** Whether each cluster would survive the failure of its primary, worst first. */
    public CompletableFuture<List<Readiness>> readiness() {
        return client.call(Call.read("v2/readiness"))
                .thenApply(answer -> Fields.list(answer.value().path("clusters"), Readiness::of));
    }

    /** The readiness of one cluster, including what would happen if its primary or an intermediate source failed. */
    public CompletableFuture<Readiness> readiness(String clusterHint) {
        return client.call(Call.read(ApiPath.of("v2/clusters", clusterHint, "readiness")))
                .thenApply(answer -> Readiness.of(answer.value()));
    }

    /** Explains why the cluster is, or is not, being recovered. */
    public CompletableFuture<Why> why(String clusterHint) {
        return client.call(Call.read(ApiPath.of("v2/clusters", clusterHint, "why")))
                .thenApply(answer -> Why.of(answer.value()));
    }

    /** Sets the cluster's alias manually. */
    public CompletableFuture<Answer> setAlias(String clusterName, String alias) {
        // Call.note creates a request that changes metadata.
        return client.call(Call.note(ApiPath.of("set-cluster-alias", clusterName) + "?alias=" + ApiPath.query(alias)));
    }

    public CompletableFuture<Answer> forget(String clusterHint) {
        return client.call(Call.note(ApiPath.of("forget-cluster", clusterHint)));
    }
}
