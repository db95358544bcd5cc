package io.quorate.http.v1.admin;

import io.quorate.control.observe.readmodel.ProbeConcurrency;
import io.quorate.control.observe.readmodel.ProbeSample;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.ProbeMetricsJson;
import io.quorate.service.api.v1.QueueMetricsJson;
import io.quorate.service.port.Ports;
import java.util.List;

/** Serves the timings of recent probes. */
public final class MetricsRoutes {

    /**
     * The maximum time span of the queue metrics, in seconds. Orchestrator calls this limit
     * {@code DiscoveryQueueMaxStatisticsSize}.
     */
    private static final int MAX_SECONDS = 120;

    /** The queue names in Percona's orchestrator. {@code DEADINSTANCES} is always reported as empty. */
    private static final List<String> QUEUES = List.of("DEFAULT", "DEADINSTANCES");

    private final Ports ports;
    private final PathLookup lookup;

    public MetricsRoutes(Ports ports, PathLookup lookup) {
        this.ports = ports;
        this.lookup = lookup;
    }

    public void addTo(EndpointTable table) {
        table.readLocal("discovery-metrics-raw/:seconds", this::rawProbeMetrics);
        table.readLocal("discovery-metrics-aggregated/:seconds", this::aggregatedProbeMetrics);
        for (String queue : List.of("", "/:queue")) {
            table.readLocal(
                    "discovery-queue-metrics-raw" + queue + "/:seconds",
                    request -> ApiResponse.withoutEnvelope(
                            Json.array(concurrentProbes(request), QueueMetricsJson::write)));
            table.readLocal(
                    "discovery-queue-metrics-aggregated" + queue + "/:seconds",
                    request -> ApiResponse.withoutEnvelope(
                            QueueMetricsJson.aggregatedQueueMetrics(concurrentProbes(request))));
        }
        table.readLocal("backend-query-metrics-raw/:seconds", request -> emptyMetrics(request, Json.nullValue()));
        table.readLocal(
                "backend-query-metrics-aggregated/:seconds",
                request -> emptyMetrics(request, QueueMetricsJson.emptyQueryMetrics()));
        table.readLocal("write-buffer-metrics-raw/:seconds", request -> emptyMetrics(request, Json.nullValue()));
        table.readLocal(
                "write-buffer-metrics-aggregated/:seconds",
                request -> emptyMetrics(request, QueueMetricsJson.emptyWriteBufferMetrics()));
    }

    private List<ProbeSample> samples(long seconds) {
        return ports.readModel().probes().since(lookup.now().minusSeconds(Math.min(seconds, 86_400)));
    }

    private ApiResponse rawProbeMetrics(ApiRequest request) {
        long seconds = request.integerPathParameter("seconds");
        if (seconds <= 0) {
            throw new BadRequest("Invalid value provided for seconds: '" + seconds + "' must be above 0");
        }
        return ApiResponse.withoutEnvelope(Json.arrayOrNull(samples(seconds), ProbeMetricsJson::write));
    }

    /** Reports the number of concurrent probes in each second, in place of orchestrator's discovery queue. */
    private List<ProbeConcurrency.ConcurrencySample> concurrentProbes(ApiRequest request) {
        int seconds = (int) Math.min(requireNonNegativeSeconds(request), MAX_SECONDS);
        if (request.hasPathParameter("queue") && !QUEUES.contains(request.path("queue"))) {
            throw new BadRequest("Unable to generate discovery queue aggregated metrics for unknown queue: '"
                    + request.path("queue") + "'; expected one of " + QUEUES);
        }
        boolean isEmpty = seconds == 0
                || (request.hasPathParameter("queue") && request.path("queue").equals("DEADINSTANCES"));
        return isEmpty ? List.of() : ProbeConcurrency.of(samples(seconds), seconds, lookup.now());
    }

    private static long requireNonNegativeSeconds(ApiRequest request) {
        long seconds = request.integerPathParameter("seconds");
        if (seconds < 0) {
            throw new BadRequest("Invalid seconds: '" + seconds + "' must not be negative");
        }
        return seconds;
    }

    private static ApiResponse emptyMetrics(ApiRequest request, Json.Body emptyBody) {
        requireNonNegativeSeconds(request);
        return ApiResponse.withoutEnvelope(emptyBody);
    }

    private ApiResponse aggregatedProbeMetrics(ApiRequest request) {
        long seconds = Math.max(0, request.parseInteger(request.path("seconds")).orElse(0L));
        return ApiResponse.withoutEnvelope(ProbeMetricsJson.aggregated(seconds == 0 ? List.of() : samples(seconds)));
    }
}
