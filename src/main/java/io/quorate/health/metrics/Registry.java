package io.quorate.health.metrics;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.service.port.Ports;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Executor;

/** The node's Micrometer registry and the meters that write to it. Not thread-safe. */
final class Registry {

    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Gauges gauges = new Gauges(meters);
    private final Ports ports;
    private final EventMeters eventMeters;
    private final NodeGauges nodeGauges;
    private final VoteMeters voteMeters = new VoteMeters(meters, gauges);
    private final FindingGauges findingGauges = new FindingGauges(gauges);
    private final AlertMeters alertMeters = new AlertMeters(meters, gauges);
    private final JobGauges jobGauges = new JobGauges(gauges);
    private final ProxyGauges proxyGauges = new ProxyGauges(gauges);
    private final ClusterGauges clusterGauges;
    private final ReadinessCache readinessCache;
    private final OrchestratorMetrics orchestratorMetrics;

    Registry(MetricsSettings settings, Ports ports, Executor backgroundExecutor) {
        this.ports = ports;
        this.eventMeters = new EventMeters(meters, settings::pollPeriod);
        this.nodeGauges = new NodeGauges(gauges, ports, settings.quota());
        this.clusterGauges = new ClusterGauges(gauges, settings);
        this.readinessCache = new ReadinessCache(ports, backgroundExecutor);
        this.orchestratorMetrics = new OrchestratorMetrics(ports, eventMeters, settings::pollPeriod);
        JvmMeters.bindTo(meters);
    }

    void record(Samples.Sample sample) {
        eventMeters.record(sample);
    }

    byte[] scrape() {
        FleetView view = ports.readModel().view();
        Instant now = ports.clock().instant();
        return render(view, readinessCache.byAlias(view, now), now);
    }

    /**
     * Renders one scrape and discards it, to load the exporter's classes and register the series. Readiness is not
     * computed, because it would be stale by the first real scrape.
     */
    void warmUp() {
        render(ports.readModel().view(), Map.of(), ports.clock().instant());
    }

    private byte[] render(FleetView view, Map<String, ReadinessSummary> summaries, Instant now) {
        nodeGauges.update();
        voteMeters.update(ports.recovery().readinessQueries().nodesReport());
        alertMeters.update(ports.alerts().statuses());
        findingGauges.update(ports.findings().report());
        clusterGauges.update(view, summaries, now);
        jobGauges.update(view);
        proxyGauges.update(ports.readModel().proxies().all());
        gauges.removeUnset();
        return meters.scrape().getBytes(StandardCharsets.UTF_8);
    }

    Map<String, Long> orchestratorMetricValues() {
        return orchestratorMetrics.read();
    }
}
