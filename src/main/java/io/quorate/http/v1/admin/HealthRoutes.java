package io.quorate.http.v1.admin;

import akka.http.javadsl.model.HttpHeader;
import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.control.observe.readmodel.PublishingStatus;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.Caller;
import io.quorate.http.routing.EndpointTable;
import io.quorate.service.Members;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.HealthJson;
import io.quorate.service.port.LocalMember;
import io.quorate.service.port.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Health and leader checks for operators and load balancers, and the configuration reload. */
public final class HealthRoutes {

    private static final ApiResponse NOT_LEADER_RESPONSE = ApiResponse.withStatus(404, Json.string("Not leader"));

    private static final Pattern SECRET_HEADER = Pattern.compile(
            "authorization|cookie|token|secret|passw|api-?key|jwt|assertion|credential|session|oidc-data");

    private final Ports ports;

    public HealthRoutes(Ports ports) {
        this.ports = ports;
    }

    public void addTo(EndpointTable table) {
        table.readLocal("health", request -> health(request.caller()));
        table.readLocal("status", request -> health(request.caller()));
        table.constant("lb-check", () -> ApiResponse.withoutEnvelope(Json.string("OK")));
        table.constant("_ping", () -> ApiResponse.withoutEnvelope(Json.string("OK")));
        table.readLocal("leader-check", request -> leaderCheck(NOT_LEADER_RESPONSE));
        table.readLocal("leader-check/:errorStatusCode", request -> leaderCheck(notLeaderResponse(request)));
        table.readOnLeader("routed-leader-check", request -> leaderCheck(NOT_LEADER_RESPONSE));
        table.readOnLeader("routed-leader-check/:errorStatusCode", request -> leaderCheck(notLeaderResponse(request)));
        table.readLocal("headers", HealthRoutes::headers);
        table.changeLocal("reload-configuration", request -> reload(request.query("config")));
        table.change(
                "reload-cluster-alias",
                request -> errorResponse("This API call has been retired: cluster aliases are updated automatically"));
    }

    private CompletionStage<ApiResponse> reload(String extraConfigFile) {
        return ports.configReloader()
                .reload(Optional.of(extraConfigFile).filter(file -> !file.isEmpty()))
                .thenApply(outcome -> outcome.isAccepted()
                        ? ApiResponse.ok(outcome.message(), Json.string(extraConfigFile))
                        : ApiResponse.error(outcome.message()));
    }

    private static CompletionStage<ApiResponse> errorResponse(String reason) {
        return CompletableFuture.completedFuture(ApiResponse.error(reason));
    }

    /** A caller who has not signed in gets the same status, but no details. */
    public ApiResponse health(Caller caller) {
        NodeFacts node = ports.readModel().node();
        if (caller.permissions().isEmpty()) {
            return node.problem().isPresent()
                    ? ApiResponse.error("Application node is unhealthy; send credentials to see the reason")
                    : ApiResponse.ok("Application node is healthy", Json.nullValue());
        }
        HealthJson details = new HealthJson(
                node.hostname(),
                node.token(),
                ports.readModel().leadership().isLeader(),
                node.problem(),
                node.version(),
                node.database(),
                node.startedAt(),
                ports.clock().instant(),
                ports.localMember().filter(LocalMember::isRaft).map(HealthRoutes::membership),
                ports.localMember()
                        .filter(localMember -> !localMember.isRaft())
                        .map(localMember -> localMember.nodeCluster().status().members())
                        .orElse(List.of()),
                node.stores().stream().map(HealthRoutes::storeStatus).toList(),
                node.isObserveOnly(),
                node.problems());
        return node.problem()
                .map(reason -> ApiResponse.error("Application node is unhealthy: " + reason, details))
                .orElseGet(() -> ApiResponse.ok("Application node is healthy", details));
    }

    private static HealthJson.Store storeStatus(PublishingStatus publishingStatus) {
        return new HealthJson.Store(
                publishingStatus.store(),
                publishingStatus.pendingEntries(),
                publishingStatus.lastWritten(),
                publishingStatus.failingSince(),
                publishingStatus.error());
    }

    private static final ApiResponse LEADER_RESPONSE = ApiResponse.withoutEnvelope(Json.string("OK"));

    /**
     * Checks the current leadership instead of using a cached view, because two nodes must never both claim to be the
     * leader.
     */
    private ApiResponse leaderCheck(ApiResponse notLeaderResponse) {
        boolean isLeader = ports.localMember()
                .map(localMember -> localMember.nodeCluster().holdsLeaderLease())
                .orElseGet(() -> ports.readModel().leadership().isLeader());
        return isLeader ? LEADER_RESPONSE : notLeaderResponse;
    }

    private static HealthJson.Membership membership(LocalMember localMember) {
        NodeClusterStatus status = localMember.nodeCluster().status();
        return new HealthJson.Membership(
                Members.leaderAddress(status),
                status.leaderUri().orElse(""),
                localMember.advertisedAddress(),
                status.members().stream()
                        .filter(NodeClusterStatus.MemberStatus::active)
                        .map(NodeClusterStatus.MemberStatus::address)
                        .toList());
    }

    /** Responds with the status that the load balancer asked for, or with 404 if that is not a valid status. */
    private static ApiResponse notLeaderResponse(ApiRequest request) {
        long status = request.parseInteger(request.path("errorStatusCode")).orElse(404L);
        return status < 100 || status > 599
                ? NOT_LEADER_RESPONSE
                : ApiResponse.withStatus((int) status, Json.string("Not leader"));
    }

    private static String maskedValue(HttpHeader header) {
        return SECRET_HEADER.matcher(header.lowercaseName()).find() ? "***" : header.value();
    }

    private static ApiResponse headers(ApiRequest request) {
        Map<String, List<String>> valuesByName = new TreeMap<>();
        for (HttpHeader header : request.http().getHeaders()) {
            if (header.renderInRequests()) {
                valuesByName
                        .computeIfAbsent(header.name(), name -> new ArrayList<>())
                        .add(maskedValue(header));
            }
        }
        return ApiResponse.withoutEnvelope(json -> {
            json.writeStartObject();
            for (Map.Entry<String, List<String>> header : valuesByName.entrySet()) {
                json.writeFieldName(header.getKey());
                Json.strings(header.getValue()).writeTo(json);
            }
            json.writeEndObject();
        });
    }
}
