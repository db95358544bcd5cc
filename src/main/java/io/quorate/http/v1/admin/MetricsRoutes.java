package io.quorate.http.v1.admin;

import io.quorate.api.Json;
import io.quorate.api.ProbeMetricsJson;
import io.quorate.api.WorkMetricsJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.readmodel.ProbeSample;
import io.quorate.readmodel.ProbesAtOnce;
import io.quorate.service.port.Ports;
import java.util.List;

/** How long probes took lately. */
public final class MetricsRoutes {

    /** What is kept ({@code DiscoveryQueueMaxStatisticsSize} in the old systems). */
    private static final int MOST_SECONDS = 120;

    /** Percona's; servers that do not answer have no queue of their own here either. */
    private static final List<String> QUEUES = List.of("DEFAULT", "DEADINSTANCES");

    private final Ports ports;
    private final Lookup lookup;

    public MetricsRoutes(Ports ports, Lookup lookup) {
        this.ports = ports;
        this.lookup = lookup;
    }

    public void addTo(EndpointTable table) {
        table.readHere("discovery-metrics-raw/:seconds", this::raw);
        table.readHere("discovery-metrics-aggregated/:seconds", this::aggregated);
        for (String queue : List.of("", "/:queue")) {
            table.readHere(
                    "discovery-queue-metrics-raw" + queue + "/:seconds",
                    r -> Answer.bare(Json.array(probesAtOnce(r), WorkMetricsJson::write)));
            table.readHere(
                    "discovery-queue-metrics-aggregated" + queue + "/:seconds",
                    r -> Answer.bare(WorkMetricsJson.queue(probesAtOnce(r))));
        }
        table.readHere("backend-query-metrics-raw/:seconds", r -> none(r, Json.nothing()));
        table.readHere("backend-query-metrics-aggregated/:seconds", r -> none(r, WorkMetricsJson.noQueries()));
        table.readHere("write-buffer-metrics-raw/:seconds", r -> none(r, Json.nothing()));
        table.readHere("write-buffer-metrics-aggregated/:seconds", r -> none(r, WorkMetricsJson.noWriteBuffer()));
    }

    private List<ProbeSample> samples(long seconds) {
        return ports.readModel().probes().since(lookup.now().minusSeconds(Math.min(seconds, 86_400)));
    }

    private Answer raw(ApiRequest request) {
        long seconds = request.integer("seconds");
        if (seconds <= 0) {
            throw new BadRequest("Invalid value provided for seconds: '" + seconds + "' must be above 0");
        }
        return Answer.bare(Json.arrayOrNull(samples(seconds), ProbeMetricsJson::write));
    }

    /** There is no queue: each server has its own prober. All that wait for their turn do so there. */
    private List<ProbesAtOnce.Second> probesAtOnce(ApiRequest request) {
        int seconds = (int) Math.min(seconds(request), MOST_SECONDS);
        if (request.has("queue") && !QUEUES.contains(request.path("queue"))) {
            throw new BadRequest("Unable to generate discovery queue aggregated metrics for unknown queue: '"
                    + request.path("queue") + "'; expected one of " + QUEUES);
        }
        boolean isEmpty =
                seconds == 0 || (request.has("queue") && request.path("queue").equals("DEADINSTANCES"));
        return isEmpty ? List.of() : ProbesAtOnce.of(samples(seconds), seconds, lookup.now());
    }

    private static long seconds(ApiRequest request) {
        long seconds = request.integer("seconds");
        if (seconds < 0) {
            throw new BadRequest("Invalid seconds: '" + seconds + "' must not be negative");
        }
        return seconds;
    }

    private static Answer none(ApiRequest request, Json.Body empty) {
        seconds(request);
        return Answer.bare(empty);
    }

    private Answer aggregated(ApiRequest request) {
        long seconds = Math.max(0, request.asInteger(request.path("seconds")).orElse(0L));
        return Answer.bare(ProbeMetricsJson.aggregated(seconds == 0 ? List.of() : samples(seconds)));
    }
}
