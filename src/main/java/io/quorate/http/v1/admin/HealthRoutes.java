package io.quorate.http.v1.admin;

import akka.http.javadsl.model.HttpHeader;
import io.quorate.api.HealthJson;
import io.quorate.api.Json;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.log.GroupStatus;
import io.quorate.readmodel.NodeFacts;
import io.quorate.readmodel.PublishingFacts;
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

/** How this node fares, for people and load balancers. */
public final class HealthRoutes {

    private static final Answer NOT_LEADER = Answer.withStatus(404, Json.string("Not leader"));

    private static final Pattern SECRET_HEADER = Pattern.compile(
            "authorization|cookie|token|secret|passw|api-?key|jwt|assertion|credential|session|oidc-data");

    private final Ports ports;

    public HealthRoutes(Ports ports) {
        this.ports = ports;
    }

    public void addTo(EndpointTable table) {
        table.readHere("health", r -> health());
        table.readHere("status", r -> health());
        table.constant("lb-check", () -> Answer.bare(Json.string("OK")));
        table.constant("_ping", () -> Answer.bare(Json.string("OK")));
        table.readHere("leader-check", r -> leaderCheck(NOT_LEADER));
        table.readHere("leader-check/:errorStatusCode", r -> leaderCheck(notLeader(r)));
        table.askLeader("routed-leader-check", r -> leaderCheck(NOT_LEADER));
        table.askLeader("routed-leader-check/:errorStatusCode", r -> leaderCheck(notLeader(r)));
        table.readHere("headers", HealthRoutes::headers);
        table.changeHere("reload-configuration", r -> reloaded(r.query("config")));
        table.change("reload-cluster-alias", r -> refused("This API call has been retired: aliases are never stale"));
    }

    private CompletionStage<Answer> reloaded(String overlay) {
        return ports.reloading()
                .reload(Optional.of(overlay).filter(file -> !file.isEmpty()))
                .thenApply(outcome -> outcome.isAccepted()
                        ? Answer.ok(outcome.message(), Json.string(overlay))
                        : Answer.error(outcome.message()));
    }

    private static CompletionStage<Answer> refused(String why) {
        return CompletableFuture.completedFuture(Answer.error(why));
    }

    public Answer health() {
        NodeFacts node = ports.readModel().node();
        HealthJson details = new HealthJson(
                node.hostname(),
                node.token(),
                ports.readModel().leadership().isLeader(),
                node.trouble(),
                node.version(),
                node.database(),
                node.startedAt(),
                ports.clock().instant(),
                ports.seat().filter(LocalMember::isRaft).map(HealthRoutes::membership),
                ports.seat()
                        .filter(seat -> !seat.isRaft())
                        .map(seat -> seat.group().status().members())
                        .orElse(List.of()),
                node.stores().stream().map(HealthRoutes::store).toList(),
                node.isObserveOnly(),
                node.problems());
        return node.trouble()
                .map(why -> Answer.error("Application node is unhealthy: " + why, details))
                .orElseGet(() -> Answer.ok("Application node is healthy", details));
    }

    private static HealthJson.Store store(PublishingFacts facts) {
        return new HealthJson.Store(
                facts.store(), facts.pending(), facts.lastWritten(), facts.failingSince(), facts.error());
    }

    private static final Answer LEADER = Answer.bare(Json.string("OK"));

    /** What the group says at this very instant, asked last: two nodes must never both say that they lead. */
    private Answer leaderCheck(Answer otherwise) {
        boolean leads = ports.seat()
                .map(seat -> seat.group().leadsNow())
                .orElseGet(() -> ports.readModel().leadership().isLeader());
        return leads ? LEADER : otherwise;
    }

    private static HealthJson.Membership membership(LocalMember seat) {
        GroupStatus status = seat.group().status();
        return new HealthJson.Membership(
                Members.leaderAddress(status),
                status.leaderUri().orElse(""),
                seat.advertise(),
                status.members().stream()
                        .filter(GroupStatus.MemberStatus::active)
                        .map(GroupStatus.MemberStatus::address)
                        .toList());
    }

    /** The status a load balancer wants to see; 404 when that is no status. */
    private static Answer notLeader(ApiRequest request) {
        long status = request.asInteger(request.path("errorStatusCode")).orElse(404L);
        return status < 100 || status > 599 ? NOT_LEADER : Answer.withStatus((int) status, Json.string("Not leader"));
    }

    private static String masked(HttpHeader header) {
        return SECRET_HEADER.matcher(header.lowercaseName()).find() ? "***" : header.value();
    }

    private static Answer headers(ApiRequest request) {
        Map<String, List<String>> byName = new TreeMap<>();
        for (HttpHeader header : request.http().getHeaders()) {
            if (header.renderInRequests()) {
                byName.computeIfAbsent(header.name(), name -> new ArrayList<>()).add(masked(header));
            }
        }
        return Answer.bare(json -> {
            json.writeStartObject();
            for (Map.Entry<String, List<String>> header : byName.entrySet()) {
                json.writeFieldName(header.getKey());
                Json.strings(header.getValue()).writeTo(json);
            }
            json.writeEndObject();
        });
    }
}
