package io.quorate.http.v1.admin;

import akka.http.javadsl.model.HttpHeader;
import io.quorate.api.Json;
import io.quorate.api.v1.HealthJson;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.EndpointTable;
import io.quorate.log.NodeClusterStatus;
import io.quorate.readmodel.NodeFacts;
import io.quorate.readmodel.PublishingStatus;
import io.quorate.service.Members;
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

    private static final ApiResponse NOT_LEADER = ApiResponse.withStatus(404, Json.string("Not leader"));

    private static final Pattern SECRET_HEADER = Pattern.compile(
            "authorization|cookie|token|secret|passw|api-?key|jwt|assertion|credential|session|oidc-data");

    private final Ports ports;

    public HealthRoutes(Ports ports) {
        this.ports = ports;
    }

    public void addTo(EndpointTable table) {
        table.readLocal("health", r -> health());
        table.readLocal("status", r -> health());
        table.constant("lb-check", () -> ApiResponse.bare(Json.string("OK")));
        table.constant("_ping", () -> ApiResponse.bare(Json.string("OK")));
        table.readLocal("leader-check", r -> leaderCheck(NOT_LEADER));
        table.readLocal("leader-check/:errorStatusCode", r -> leaderCheck(notLeader(r)));
        table.readOnLeader("routed-leader-check", r -> leaderCheck(NOT_LEADER));
        table.readOnLeader("routed-leader-check/:errorStatusCode", r -> leaderCheck(notLeader(r)));
        table.readLocal("headers", HealthRoutes::headers);
        table.changeLocal("reload-configuration", r -> reload(r.query("config")));
        table.change("reload-cluster-alias", r -> refused("This API call has been retired: cluster aliases are updated automatically"));
    }

    private CompletionStage<ApiResponse> reload(String overlay) {
        return ports.configReloader()
                .reload(Optional.of(overlay).filter(file -> !file.isEmpty()))
                .thenApply(outcome -> outcome.isAccepted()
                        ? ApiResponse.ok(outcome.message(), Json.string(overlay))
                        : ApiResponse.error(outcome.message()));
    }

    private static CompletionStage<ApiResponse> refused(String reason) {
        return CompletableFuture.completedFuture(ApiResponse.error(reason));
    }

    public ApiResponse health() {
        NodeFacts node = ports.readModel().node();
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
                node.stores().stream().map(HealthRoutes::store).toList(),
                node.isObserveOnly(),
                node.problems());
        return node.problem()
                .map(reason -> ApiResponse.error("Application node is unhealthy: " + reason, details))
                .orElseGet(() -> ApiResponse.ok("Application node is healthy", details));
    }

    private static HealthJson.Store store(PublishingStatus facts) {
        return new HealthJson.Store(
                facts.store(), facts.pending(), facts.lastWritten(), facts.failingSince(), facts.error());
    }

    private static final ApiResponse LEADER = ApiResponse.bare(Json.string("OK"));

    /**
     * Checks the current leadership instead of using a cached view, because two nodes must never both claim to be the
     * leader.
     */
    private ApiResponse leaderCheck(ApiResponse notLeader) {
        boolean isLeader = ports.localMember()
                .map(localMember -> localMember.nodeCluster().leadsNow())
                .orElseGet(() -> ports.readModel().leadership().isLeader());
        return isLeader ? LEADER : notLeader;
    }

    private static HealthJson.Membership membership(LocalMember localMember) {
        NodeClusterStatus status = localMember.nodeCluster().status();
        return new HealthJson.Membership(
                Members.leaderAddress(status),
                status.leaderUri().orElse(""),
                localMember.advertise(),
                status.members().stream()
                        .filter(NodeClusterStatus.MemberStatus::active)
                        .map(NodeClusterStatus.MemberStatus::address)
                        .toList());
    }

    /** Responds with the status that the load balancer asked for, or with 404 if that is not a valid status. */
    private static ApiResponse notLeader(ApiRequest request) {
        long status = request.asInteger(request.path("errorStatusCode")).orElse(404L);
        return status < 100 || status > 599
                ? NOT_LEADER
                : ApiResponse.withStatus((int) status, Json.string("Not leader"));
    }

    private static String masked(HttpHeader header) {
        return SECRET_HEADER.matcher(header.lowercaseName()).find() ? "***" : header.value();
    }

    private static ApiResponse headers(ApiRequest request) {
        Map<String, List<String>> byName = new TreeMap<>();
        for (HttpHeader header : request.http().getHeaders()) {
            if (header.renderInRequests()) {
                byName.computeIfAbsent(header.name(), name -> new ArrayList<>()).add(masked(header));
            }
        }
        return ApiResponse.bare(json -> {
            json.writeStartObject();
            for (Map.Entry<String, List<String>> header : byName.entrySet()) {
                json.writeFieldName(header.getKey());
                Json.strings(header.getValue()).writeTo(json);
            }
            json.writeEndObject();
        });
    }
}
