package io.quorate.health.metrics;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * Caches the failover readiness of the clusters. Computing it plans a failover for every cluster, which costs more than
 * the rest of a scrape. The cache is refreshed in the background, less often in a large fleet. Not thread-safe.
 */
final class ReadinessCache {

    /** The refresh interval is this duration times the number of servers, but at most one minute. */
    private static final Duration REFRESH_INTERVAL_PER_SERVER = Duration.ofMillis(60);

    private static final int MAX_COUNTED_SERVERS = 1_000;
    private static final Duration REFRESH_WAIT = Duration.ofMillis(20);

    private final Ports ports;
    private final Executor backgroundExecutor;
    private CompletableFuture<Map<String, ReadinessSummary>> refresh = CompletableFuture.completedFuture(Map.of());
    private Map<String, ReadinessSummary> cachedSummaries = Map.of();
    private Instant nextRefreshAt = Instant.MIN;

    ReadinessCache(Ports ports, Executor backgroundExecutor) {
        this.ports = ports;
        this.backgroundExecutor = backgroundExecutor;
    }

    Map<String, ReadinessSummary> byAlias(FleetView view, Instant now) {
        cachedSummaries = refresh.getNow(cachedSummaries);
        if (refresh.isDone() && !now.isBefore(nextRefreshAt)) {
            nextRefreshAt = now.plus(REFRESH_INTERVAL_PER_SERVER.multipliedBy(
                    Math.min(view.serverKeys().size(), MAX_COUNTED_SERVERS)));
            refresh = CompletableFuture.supplyAsync(() -> compute(view), backgroundExecutor);
            cachedSummaries = refresh.copy()
                    .completeOnTimeout(cachedSummaries, REFRESH_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return cachedSummaries;
    }

    private Map<String, ReadinessSummary> compute(FleetView view) {
        try {
            return ports.recovery().readinessQueries().readiness(view).clusters().stream()
                    .collect(Collectors.toMap(
                            ReadinessSummary::alias,
                            summary -> summary,
                            (worseSummary, betterSummary) -> worseSummary));
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(ReadinessCache.class)
                    .warn("The readiness check failed; its metrics are omitted", e);
            return Map.of();
        }
    }
}
