package io.quorate.http.v1.operations;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.service.api.Json;
import io.quorate.service.api.TopologyText;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Queries about one server. */
public record InstanceQueryRoutes(Ports ports, PathLookup lookup, HttpSettings settings) {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);
    private static final long MAX_TIMEOUT_SECONDS = 600;

    public void addTo(EndpointTable table) {
        table.readAsync("instance-status/:host/:port", this::status);
        table.readAsync("master-pos-wait/:host/:port/:logFile/:logPos", this::awaitPosition);
        table.read("hostname-unresolve-names", this::listAdvertisedHostnames);
        table.readAsync("locate-gtid-errant/:host/:port", this::locateErrantTransactions);
        table.change("restart-replica-statements/:host/:port", this::restartStatements);
        table.change("restart-slave-statements/:host/:port", this::restartStatements);
    }

    private CompletionStage<ApiResponse> status(ApiRequest request) {
        return lookup.key(request).thenApply(key -> {
            ClusterView cluster = lookup.view()
                    .clusterOf(key)
                    .orElseThrow(() -> new BadRequest("Cannot read instance: " + key + " is not known"));
            Member member = cluster.member(key).orElseThrow();
            String text = new TopologyText(cluster.topology(), settings.thresholds(), lookup.now()).description(member);
            return ApiResponse.ok("Status of " + key, Json.string(text));
        });
    }

    /** {@code ?seconds=} is the timeout, from 1 to 600. */
    private CompletionStage<ApiResponse> awaitPosition(ApiRequest request) {
        BinlogCoordinates targetCoordinates =
                BinlogCoordinates.binary(request.path("logFile").strip(), request.integerPathParameter("logPos"));
        Duration timeout = request.positiveQueryParameter("seconds", MAX_TIMEOUT_SECONDS)
                .map(Duration::ofSeconds)
                .orElse(DEFAULT_TIMEOUT);
        return lookup.key(request)
                .thenCompose(key -> ports.operations()
                        .queries()
                        .awaitPosition(key, targetCoordinates, timeout)
                        .thenApply(BinlogRoutes.renderValueOrError(executedCoordinates ->
                                ApiResponse.ok(key + " has executed up to " + executedCoordinates, KeyJson.of(key)))));
    }

    private ApiResponse listAdvertisedHostnames(ApiRequest request) {
        Map<InstanceKey, String> advertisedHostnames =
                new TreeMap<>(ports.log().state().metadata().hostnameOverrides());
        return ApiResponse.ok(
                "Advertised host names are registered for " + advertisedHostnames.size() + " instances", json -> {
                    json.writeStartArray();
                    for (Map.Entry<InstanceKey, String> entry : advertisedHostnames.entrySet()) {
                        json.writeStartObject();
                        json.writeStringField("Hostname", entry.getKey().host());
                        json.writeNumberField("Port", entry.getKey().port());
                        json.writeStringField("UnresolvedHostname", entry.getValue());
                        json.writeEndObject();
                    }
                    json.writeEndArray();
                });
    }

    private CompletionStage<ApiResponse> locateErrantTransactions(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> ports.operations().queries().logsWithErrantTransactions(key))
                .thenApply(BinlogRoutes.renderValueOrError(files -> ApiResponse.ok(
                        "located errant GTID in " + files.size() + " binary logs", Json.strings(files))));
    }

    private CompletionStage<ApiResponse> restartStatements(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> ports.operations().queries().restartStatements(key, request.query("q")))
                .thenApply(BinlogRoutes.renderValueOrError(sql -> ApiResponse.ok(
                        sql.size() + " statements", sql.isEmpty() ? Json.nullValue() : Json.strings(sql))));
    }
}
