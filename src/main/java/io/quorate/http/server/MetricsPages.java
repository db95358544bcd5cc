package io.quorate.http.server;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import io.quorate.http.ApiResponse;
import io.quorate.http.hraftd.HraftdHandler;
import io.quorate.service.port.Telemetry;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves {@code /metrics} and {@code /debug/metrics}, and times requests. */
record MetricsPages(Telemetry telemetry, String urlPrefix) {

    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    /** Empty if the request is not for a metrics page. */
    Optional<CompletionStage<ApiResponse>> serve(HttpRequest request, String path) {
        if (!request.method().equals(HttpMethods.GET) && !request.method().equals(HttpMethods.HEAD)) {
            return Optional.empty();
        }
        if (path.equals(urlPrefix + "/metrics")) {
            return telemetry
                    .scrape()
                    .map(scrape -> scrape.thenApply(text -> ApiResponse.raw(
                            HttpResponse.create().withEntity(ContentTypes.parse(PROMETHEUS_TEXT), text))));
        }
        return path.equals(urlPrefix + "/debug/metrics")
                ? Optional.of(telemetry.orchestratorMetrics().thenApply(MetricsPages::flatJsonResponse))
                : Optional.empty();
    }

    private static ApiResponse flatJsonResponse(Map<String, Long> values) {
        return ApiResponse.withoutEnvelope(json -> {
            json.writeStartObject();
            for (Map.Entry<String, Long> value : values.entrySet()) {
                json.writeNumberField(value.getKey(), value.getValue());
            }
            json.writeEndObject();
        });
    }

    CompletionStage<HttpResponse> handleAndTime(
            HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        long startNanos = System.nanoTime();
        String apiLabel = apiLabel(request.getUri().getPathString());
        return handler.apply(request)
                .whenComplete((response, failure) -> telemetry.recordRequest(
                        apiLabel,
                        failure == null ? response.status().intValue() : 500,
                        System.nanoTime() - startNanos));
    }

    private String apiLabel(String path) {
        if (path.startsWith(HraftdHandler.PREFIX)) {
            return "hraftd";
        }
        if (path.startsWith("/api/", urlPrefix.length())) {
            return path.startsWith("/api/v2/", urlPrefix.length()) ? "v2" : "v1";
        }
        return path.endsWith("/metrics") ? "metrics" : "other";
    }
}
