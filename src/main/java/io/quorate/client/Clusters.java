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
        return client.call(Call.read("clusters-info")).thenApply(a -> Fields.list(a.value(), Cluster::of));
    }

    public CompletableFuture<Cluster> one(String hint) {
        return client.call(Call.read(ApiPath.of("cluster-info", hint))).thenApply(a -> Cluster.of(a.value()));
    }

    public CompletableFuture<List<Server>> servers(String hint) {
        return client.call(Call.read(ApiPath.of("cluster", hint))).thenApply(a -> Fields.list(a.value(), Server::of));
    }

    public CompletableFuture<Server> primary(String hint) {
        return client.call(Call.read(ApiPath.of("master", hint))).thenApply(a -> Server.of(a.value()));
    }

    /** The writable primary of each cluster. */
    public CompletableFuture<List<Server>> primaries() {
        return client.call(Call.read("masters")).thenApply(a -> Fields.list(a.value(), Server::of));
    }

    /** The topology as text, as orchestrator-client prints it. */
    public CompletableFuture<String> topology(String hint) {
        return client.call(Call.read(ApiPath.of("topology", hint)))
                .thenApply(a -> a.value().asText());
    }

    /** The topology with its diagnoses and their reasons. */
    public CompletableFuture<ClusterTree> tree(String hint) {
        return client.call(Call.read(ApiPath.of("v2/cluster", hint))).thenApply(a -> ClusterTree.of(a.value()));
    }

    /** The diagnoses of all clusters. */
    public CompletableFuture<List<Diagnosis>> diagnoses() {
        return client.call(Call.read("replication-analysis")).thenApply(a -> Fields.list(a.value(), Diagnosis::of));
    }

    public CompletableFuture<List<Diagnosis>> diagnoses(String clusterName) {
        return client.call(Call.read(ApiPath.of("replication-analysis", clusterName)))
                .thenApply(a -> Fields.list(a.value(), Diagnosis::of));
    }

    /** Whether each cluster would survive the failure of its primary, worst first. */
    public CompletableFuture<List<Readiness>> readiness() {
        return client.call(Call.read("v2/readiness"))
                .thenApply(a -> Fields.list(a.value().path("clusters"), Readiness::of));
    }

    /** The readiness of one cluster, with the expected outcome of a failure of each of its sources. */
    public CompletableFuture<Readiness> readiness(String hint) {
        return client.call(Call.read(ApiPath.of("v2/clusters", hint, "readiness")))
                .thenApply(a -> Readiness.of(a.value()));
    }

    /** Explains why the cluster is, or is not, being recovered. */
    public CompletableFuture<Why> why(String hint) {
        return client.call(Call.read(ApiPath.of("v2/clusters", hint, "why"))).thenApply(a -> Why.of(a.value()));
    }

    /** Sets the cluster's alias manually. */
    public CompletableFuture<Answer> setAlias(String clusterName, String alias) {
        return client.call(Call.note(ApiPath.of("set-cluster-alias", clusterName) + "?alias=" + ApiPath.query(alias)));
    }

    public CompletableFuture<Answer> forget(String hint) {
        return client.call(Call.note(ApiPath.of("forget-cluster", hint)));
    }
}
