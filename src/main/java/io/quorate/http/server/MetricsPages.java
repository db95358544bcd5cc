package io.quorate.http.server;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import io.quorate.http.Answer;
import io.quorate.http.hraftd.Hraftd;
import io.quorate.service.port.Telemetry;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves {@code /metrics} and {@code /debug/metrics}, and times requests. */
record MetricsPages(Telemetry telemetry, String prefix) {

    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    /** Empty if the request is for something else. */
    Optional<CompletionStage<Answer>> serve(HttpRequest request, String path) {
        if (!request.method().equals(HttpMethods.GET) && !request.method().equals(HttpMethods.HEAD)) {
            return Optional.empty();
        }
        if (path.equals(prefix + "/metrics")) {
            return telemetry
                    .scrape()
                    .map(scrape -> scrape.thenApply(text ->
                            Answer.raw(HttpResponse.create().withEntity(ContentTypes.parse(PROMETHEUS_TEXT), text))));
        }
        return path.equals(prefix + "/debug/metrics")
                ? Optional.of(telemetry.legacyValues().thenApply(MetricsPages::flat))
                : Optional.empty();
    }

    private static Answer flat(Map<String, Long> values) {
        return Answer.bare(json -> {
            json.writeStartObject();
            for (Map.Entry<String, Long> value : values.entrySet()) {
                json.writeNumberField(value.getKey(), value.getValue());
            }
            json.writeEndObject();
        });
    }

    CompletionStage<HttpResponse> timed(
            HttpRequest request, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        long began = System.nanoTime();
        String api = api(request.getUri().getPathString());
        return handler.apply(request)
                .whenComplete((response, failure) -> telemetry.answered(
                        api, failure == null ? response.status().intValue() : 500, System.nanoTime() - began));
    }

    private String api(String path) {
        if (path.startsWith(Hraftd.PREFIX)) {
            return "hraftd";
        }
        if (path.startsWith("/api/", prefix.length())) {
            return path.startsWith("/api/v2/", prefix.length()) ? "v2" : "v1";
        }
        return path.endsWith("/metrics") ? "metrics" : "other";
    }
}
