package io.quorate.http.v1.topology;

import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.WallTime;
import io.quorate.service.Failures;
import io.quorate.service.InstanceMetadata;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.port.Ports;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Host name resolution, and the host names that replicas use for their sources. */
public record HostnameRoutes(Ports ports, PathLookup lookup, InstanceMetadata instances) {

    public void addTo(EndpointTable table) {
        table.readAsync("resolve/:host/:port", this::resolve);
        table.readLocal("hostname-resolve-cache", this::listCache);
        table.changeLocal("reset-hostname-resolve-cache", this::clearCache);
        table.change(
                "register-hostname-unresolve/:host/:port/:virtualname",
                request -> setAdvertisedHost(request, request.path("virtualname")));
        table.change("deregister-hostname-unresolve/:host/:port", request -> setAdvertisedHost(request, ""));
    }

    private CompletionStage<ApiResponse> resolve(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> ports.hostNames()
                        .connect(key)
                        .handle((connected, failure) -> failure == null
                                ? ApiResponse.ok("Instance resolved", KeyJson.of(key))
                                : ApiResponse.error(OrchestratorPhrases.message(
                                        Failures.networkCauses(key, failure),
                                        "",
                                        "Cannot connect to " + key + ": " + Failures.messageOf(failure)))));
    }

    private ApiResponse listCache(ApiRequest request) {
        return ApiResponse.ok("Cache retrieved", json -> {
            json.writeStartObject();
            for (Map.Entry<String, String> entry : ports.hostNames().cache().entrySet()) {
                json.writeObjectFieldStart(entry.getKey());
                json.writeStringField("Object", entry.getValue());
                json.writeNumberField(
                        "Expiration",
                        ports.hostNames()
                                .expiry(entry.getKey())
                                .map(WallTime::of)
                                .map(HostnameRoutes::unixNanos)
                                .orElse(0L));
                json.writeEndObject();
            }
            json.writeEndObject();
        });
    }

    private static long unixNanos(Instant instant) {
        return instant.getEpochSecond() * 1_000_000_000L + instant.getNano();
    }

    private CompletionStage<ApiResponse> clearCache(ApiRequest request) {
        ports.hostNames().clear();
        return CompletableFuture.completedFuture(ApiResponse.ok("Hostname cache cleared", Json.nullValue()));
    }

    private CompletionStage<ApiResponse> setAdvertisedHost(ApiRequest request, String name) {
        return lookup.applyChange(
                request,
                key -> instances.setAdvertisedHost(request, key, name),
                key -> name.isEmpty()
                        ? "Removed the host name that replicas use for " + key
                        : "Replicas will connect to " + key + " as " + name);
    }
}
