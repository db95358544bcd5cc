package io.quorate.http.v1.topology;

import io.quorate.control.route.proxy.ProxyCheck;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Health checks for proxies: 200 if a server should get the traffic, 503 if not. */
public record ProxyCheckRoutes(Ports ports, PathLookup lookup) {

    public void addTo(EndpointTable table) {
        table.readAsync(
                "primary-check/:clusterHint/:host/:port", request -> respond(request, ProxyCheck::checkPrimary));
        table.readAsync("replica-check/:clusterHint/:host/:port/:seconds", request -> {
            long seconds = request.parseInteger(request.path("seconds"))
                    .filter(value -> value >= 0)
                    .orElseThrow(
                            () -> new BadRequest("Invalid lag limit: expected a non-negative whole number of seconds"));
            return respond(request, (check, key) -> check.checkReplica(key, Duration.ofSeconds(seconds)));
        });
    }

    private CompletionStage<ApiResponse> respond(
            ApiRequest request, BiFunction<ProxyCheck, InstanceKey, ProxyCheck.Verdict> evaluate) {
        return lookup.key(request).thenApply(key -> {
            boolean hasQuorum = ports.localMember()
                    .map(member -> member.nodeCluster().status().healthy())
                    .orElse(true);
            ProxyCheck.Verdict verdict = evaluate.apply(
                    new ProxyCheck(
                            lookup.cluster(request).topology(),
                            ports.log().state().recoveries().serverStatuses(),
                            hasQuorum,
                            lookup.now()),
                    key);
            return ApiResponse.withStatus(verdict == ProxyCheck.Verdict.OK ? 200 : 503, json -> {
                json.writeStartObject();
                json.writeStringField("verdict", verdict.name().toLowerCase(Locale.ROOT));
                json.writeBooleanField("hasQuorum", hasQuorum);
                json.writeEndObject();
            });
        });
    }
}
