package io.quorate.metrics;

import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryRecord;
import io.quorate.readmodel.FleetEvent;
import io.quorate.service.port.Ports;
import io.quorate.service.port.Telemetry;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one node. A single thread owns the registry. The thread and the registry are created by the first
 * export or the first full batch of samples, so they do not slow down start-up.
 */
public final class NodeMetrics implements Telemetry {

    private final MetricsSettings settings;
    private final Ports ports;
    private final Samples samples;
    private final Executor background;

    /** The only thread that uses the registry. The thread ends when it is idle, so the executor needs no shutdown. */
    private final Executor registryThread =
            new ThreadPoolExecutor(0, 1, 2, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "quorate-metrics");
                thread.setDaemon(true);
                return thread;
            });

    private volatile @Nullable Registry registry;
    private CompletableFuture<byte[]> scraping = CompletableFuture.completedFuture(new byte[0]);

    /** @param background runs the readiness check */
    public NodeMetrics(MetricsSettings settings, Ports ports, Samples samples, Executor background) {
        this.settings = settings;
        this.ports = ports;
        this.samples = samples;
        this.background = background;
        samples.onBatch(() -> registryThread.execute(this::onBatch));
        ports.readModel().subscribe(new NewEventFilter(ports.readModel(), this::onEvent));
    }

    private void onEvent(FleetEvent event) {
        if (event instanceof FleetEvent.LeadershipChanged changed) {
            if (changed.leadership().leader().isPresent()) {
                samples.add(EventMeter.LEADER_CHANGE, 0);
            }
        } else if (ports.readModel().leadership().isLeader()) {
            countEvent(event);
        }
    }

    /**
     * Counts a detection or recovery. Only the leader calls this method, so that summing a counter over all nodes
     * counts each event once.
     */
    private void countEvent(FleetEvent event) {
        if (event instanceof FleetEvent.FailureDetected detected) {
            FailureSummary failure = detected.detection().failure();
            samples.add(EventMeter.DETECTION, 0, failure.clusterAlias(), failure.analysis());
        } else if (event instanceof FleetEvent.RecoveryStarted started) {
            samples.add(
                    EventMeter.RECOVERY_START,
                    0,
                    Samples.label(started.recovery().kind()));
        } else if (event instanceof FleetEvent.RecoveryEnded ended) {
            RecoveryRecord recovery = ended.recovery();
            String result = Samples.result(ClusterMetrics.hasSucceeded(recovery));
            Duration took =
                    Duration.between(recovery.startedAt(), recovery.ended().orElseThrow());
            samples.add(EventMeter.RECOVERY, took.toNanos(), Samples.label(recovery.kind()), result);
            samples.add(
                    EventMeter.RECOVERY_END,
                    0,
                    recovery.failure().clusterAlias(),
                    recovery.failure().analysis(),
                    result);
        }
    }

    @Override
    public void recordRequest(String api, int status, long nanos) {
        samples.add(EventMeter.REQUEST, nanos, api, status / 100 + "xx");
    }

    /** Concurrent requests share one scrape. */
    @Override
    public synchronized Optional<CompletionStage<byte[]>> scrape() {
        if (!settings.servesPrometheus()) {
            return Optional.empty();
        }
        if (scraping.isDone()) {
            scraping = CompletableFuture.supplyAsync(() -> drainSamples().scrape(), registryThread);
        }
        return Optional.of(scraping);
    }

    @Override
    public CompletionStage<Map<String, Long>> legacyValues() {
        return CompletableFuture.supplyAsync(() -> drainSamples().legacyValues(), registryThread);
    }

    private void onBatch() {
        boolean isFirstUse = registry == null;
        Registry current = drainSamples();
        if (isFirstUse && settings.servesPrometheus()) {
            current.warmUp();
        }
    }

    private Registry drainSamples() {
        Registry current = registry;
        if (current == null) {
            current = new Registry(settings, ports, background);
            registry = current;
        }
        samples.drain(current::record);
        return current;
    }
}
