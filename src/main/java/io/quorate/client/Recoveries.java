package io.quorate.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists, starts, acknowledges, enables and disables recoveries. */
public final class Recoveries {

    private final QuorateClient client;

    Recoveries(QuorateClient client) {
        this.client = client;
    }

    /** One page of twenty recoveries, newest first. */
    public CompletableFuture<List<Recovery>> recent(int page) {
        return client.call(Call.read(ApiPath.of("audit-recovery", page)))
                .thenApply(answer -> Fields.list(answer.value(), Recovery::of));
    }

    public CompletableFuture<List<Recovery.Step>> steps(String uid) {
        return client.call(Call.read(ApiPath.of("audit-recovery-steps", uid)))
                .thenApply(answer -> Fields.list(answer.value(), Recovery::step));
    }

    /** Recovers a failed server. Completes with the promoted server when the recovery has finished. */
    public CompletableFuture<ServerKey> recover(ServerKey failedServer) {
        return requestRecovery(ApiPath.of("recover", failedServer));
    }

    /** Recovers a failed server by promoting the given candidate. */
    public CompletableFuture<ServerKey> recover(ServerKey failedServer, ServerKey candidate) {
        return requestRecovery(ApiPath.of("recover", failedServer, candidate));
    }

    private CompletableFuture<ServerKey> requestRecovery(String path) {
        return client.call(Call.operation(path)).thenApply(answer -> Fields.key(answer.value()));
    }

    /** Runs a planned takeover: replaces a healthy primary with the given replica. */
    public CompletableFuture<Recovery> takeOver(String clusterHint, ServerKey successor) {
        return client.call(Call.operation(ApiPath.of("graceful-master-takeover-auto", clusterHint, successor)))
                .thenApply(answer -> Recovery.of(answer.value()));
    }

    /** Acknowledges the cluster's recoveries, which ends the period in which they block further recoveries. */
    public CompletableFuture<Answer> acknowledge(String clusterHint, String comment) {
        return sendAcknowledgement(ApiPath.of("ack-recovery/cluster", clusterHint), comment);
    }

    /** Acknowledges the recoveries of one server. */
    public CompletableFuture<Answer> acknowledge(ServerKey failedServer, String comment) {
        return sendAcknowledgement(ApiPath.of("ack-recovery/instance", failedServer), comment);
    }

    /** Acknowledges one recovery. */
    public CompletableFuture<Answer> acknowledge(Recovery recovery, String comment) {
        return sendAcknowledgement(ApiPath.of("ack-recovery/uid", recovery.uid()), comment);
    }

    /** Acknowledges all unacknowledged recoveries, in every cluster. */
    public CompletableFuture<Answer> acknowledgeAll(String comment) {
        return sendAcknowledgement("ack-all-recoveries", comment);
    }

    private CompletableFuture<Answer> sendAcknowledgement(String path, String comment) {
        // Call.note creates a request that changes only Quorate's metadata, not a MySQL server.
        return client.call(Call.note(path + "?comment=" + ApiPath.query(comment)));
    }

    public CompletableFuture<Boolean> areEnabled() {
        return client.call(Call.read("check-global-recoveries"))
                .thenApply(answer -> answer.value().asText().equals("enabled"));
    }

    public CompletableFuture<Answer> enable() {
        return client.call(Call.note("enable-global-recoveries"));
    }

    /** Disables recoveries in all clusters until {@link #enable} is called. */
    public CompletableFuture<Answer> disable() {
        return client.call(Call.note("disable-global-recoveries"));
    }
}
