package io.quorate.health.metrics;

import io.quorate.control.observe.readmodel.FleetEvent;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryRecord;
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
    private final Executor backgroundExecutor;

    /** The only thread that uses the registry. The thread ends when it is idle, so the executor needs no shutdown. */
    private final Executor registryThread =
            new ThreadPoolExecutor(0, 1, 2, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), task -> {
                Thread thread = new Thread(task, "quorate-metrics");
                thread.setDaemon(true);
                return thread;
            });

    private volatile @Nullable Registry registry;
    private CompletableFuture<byte[]> currentScrape = CompletableFuture.completedFuture(new byte[0]);

    /** @param backgroundExecutor runs the readiness check */
    public NodeMetrics(MetricsSettings settings, Ports ports, Samples samples, Executor backgroundExecutor) {
        this.settings = settings;
        this.ports = ports;
        this.samples = samples;
        this.backgroundExecutor = backgroundExecutor;
        samples.setBatchFullListener(() -> registryThread.execute(this::onBatchFull));
        ports.readModel().subscribe(new NewEventFilter(ports.readModel(), this::onEvent));
    }

    private void onEvent(FleetEvent event) {
        if (event instanceof FleetEvent.LeadershipChanged leadershipEvent) {
            if (leadershipEvent.leadership().leader().isPresent()) {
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
        if (event instanceof FleetEvent.FailureDetected detectedEvent) {
            FailureSummary failure = detectedEvent.detection().failure();
            samples.add(EventMeter.DETECTION, 0, failure.clusterAlias(), failure.analysis());
        } else if (event instanceof FleetEvent.RecoveryStarted startedEvent) {
            samples.add(
                    EventMeter.RECOVERY_START,
                    0,
                    Samples.label(startedEvent.recovery().kind()));
        } else if (event instanceof FleetEvent.RecoveryEnded endedEvent) {
            RecoveryRecord recovery = endedEvent.recovery();
            String result = Samples.resultLabel(ClusterMetrics.hasSucceeded(recovery));
            Duration duration =
                    Duration.between(recovery.startedAt(), recovery.ended().orElseThrow());
            samples.add(EventMeter.RECOVERY, duration.toNanos(), Samples.label(recovery.kind()), result);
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
        if (currentScrape.isDone()) {
            currentScrape = CompletableFuture.supplyAsync(() -> drainSamples().scrape(), registryThread);
        }
        return Optional.of(currentScrape);
    }

    @Override
    public CompletionStage<Map<String, Long>> orchestratorMetrics() {
        return CompletableFuture.supplyAsync(() -> drainSamples().orchestratorMetricValues(), registryThread);
    }

    private void onBatchFull() {
        boolean isFirstUse = registry == null;
        Registry currentRegistry = drainSamples();
        if (isFirstUse && settings.servesPrometheus()) {
            currentRegistry.warmUp();
        }
    }

    private Registry drainSamples() {
        Registry currentRegistry = registry;
        if (currentRegistry == null) {
            currentRegistry = new Registry(settings, ports, backgroundExecutor);
            registry = currentRegistry;
        }
        samples.drain(currentRegistry::record);
        return currentRegistry;
    }
}
