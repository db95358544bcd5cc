package io.quorate.health.metrics;

import com.codahale.metrics.graphite.Graphite;
import io.quorate.model.WallTime;
import io.quorate.service.port.Telemetry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends orchestrator's metrics to a Graphite plaintext listener, under the paths that orchestrator uses. */
public final class GraphiteExport {

    private static final Logger LOG = LoggerFactory.getLogger(GraphiteExport.class);

    /** @param prefix the prefix of all metric paths */
    public record Target(String host, int port, String prefix, Duration interval) {}

    private final Target target;
    private final Telemetry metrics;
    private final Executor blockingExecutor;
    private final InstantSource clock;
    private CompletableFuture<Void> currentExport = CompletableFuture.completedFuture(null);
    private volatile boolean isFailing;

    public GraphiteExport(Target target, Telemetry metrics, Executor blockingExecutor, InstantSource clock) {
        this.target = target;
        this.metrics = metrics;
        this.blockingExecutor = blockingExecutor;
        this.clock = clock;
    }

    /** Starts an export without blocking. Does nothing if the previous export is still waiting for Graphite. */
    public synchronized void export() {
        if (currentExport.isDone()) {
            currentExport = metrics.orchestratorMetrics()
                    .thenAcceptAsync(this::send, blockingExecutor)
                    .toCompletableFuture();
        }
    }

    private void send(Map<String, Long> values) {
        long now = WallTime.of(clock.instant()).getEpochSecond();
        try (Graphite graphite = new Graphite(target.host(), target.port())) {
            graphite.connect();
            for (Map.Entry<String, Long> value : values.entrySet()) {
                String suffix = OrchestratorMetrics.GAUGES.contains(value.getKey()) ? ".value" : ".count";
                graphite.send(
                        target.prefix() + "." + value.getKey() + suffix,
                        value.getValue().toString(),
                        now);
            }
            graphite.flush();
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "Cannot send metrics to Graphite at {}:{} ({}); check GraphiteAddr. The export is retried at each interval.",
                        target.host(),
                        target.port(),
                        e.toString());
            }
            isFailing = true;
        }
    }
}
