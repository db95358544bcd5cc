package io.quorate.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Requests for what is wrong now. Any node that answers will do, so these requests also work without a leader. */
public final class Findings {

    private final QuorateClient client;

    Findings(QuorateClient client) {
        this.client = client;
    }

    /** The findings of all clusters and of Quorate itself. */
    public CompletableFuture<FindingsReport> report() {
        return readReport("v2/findings");
    }

    /**
     * The findings of one cluster and of Quorate itself.
     *
     * @param clusterHint the cluster's name or alias, or {@code host:port} of one member
     */
    public CompletableFuture<FindingsReport> report(String clusterHint) {
        return readReport(ApiPath.of("v2/clusters", clusterHint, "findings"));
    }

    private CompletableFuture<FindingsReport> readReport(String path) {
        return client.readFromAnyNode(path).thenApply(answer -> FindingsReport.of(answer.value()));
    }

    /** The failovers that start when a recovery is acknowledged, recoveries are enabled or a downtime ends. */
    public CompletableFuture<List<PendingFailover>> pendingFailovers() {
        return client.readFromAnyNode("v2/pending-failovers")
                .thenApply(answer -> Fields.list(answer.value().path("items"), PendingFailover::of));
    }
}
