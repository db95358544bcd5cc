package io.quorate.service.port;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The node's metrics, as the HTTP server records and exports them. No method blocks. */
public interface Telemetry {

    /** Records and exports nothing. */
    Telemetry NONE = new Telemetry() {};

    /** @param api one of a fixed set of names, never text from the request */
    default void recordRequest(String api, int status, long nanos) {}

    /** Returns all metrics in the Prometheus text format; empty if that export is disabled. */
    default Optional<CompletionStage<byte[]>> scrape() {
        return Optional.empty();
    }

    /** Returns the current values, keyed by orchestrator's metric names. */
    default CompletionStage<Map<String, Long>> orchestratorMetrics() {
        return CompletableFuture.completedFuture(Map.of());
    }
}
