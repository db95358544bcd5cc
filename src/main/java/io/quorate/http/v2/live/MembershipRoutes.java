package io.quorate.http.v2.live;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.consensus.log.NodeCluster;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.RequestBodies;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.routing.EndpointTable.Routing;
import io.quorate.service.LeaderChangeTracker;
import io.quorate.service.Membership;
import io.quorate.service.Rejected;
import io.quorate.service.api.RaftStatusJson;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.RaftClusterDocument.RaftChangeDocument;
import io.quorate.service.port.LocalMember;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The Raft status and membership endpoints of API v2, for {@code bin/quorate raft} and scripts. Any node serves them.
 */
public record MembershipRoutes(
        LocalMember localMember, ReadModel readModel, LeaderChangeTracker leaderChangeTracker, ActorSystem<?> system) {

    private static final int MAX_BODY_BYTES = 16 * 1024;
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    public void addTo(EndpointTable table) {
        NodeCluster nodeCluster = localMember.nodeCluster();
        Membership membership = new Membership(localMember);
        table.addV2(
                HttpMethods.GET,
                "v2/raft",
                EndpointTable.Effect.READ,
                Routing.LOCAL,
                r -> CompletableFuture.completedFuture(ApiResponse.withoutEnvelope(RaftStatusJson.v2(
                        nodeCluster.status(),
                        readModel.node(),
                        localMember.bindAddress(),
                        localMember.advertisedAddress(),
                        leaderChangeTracker.leaderSince()))));
        addChangeRoute(table, HttpMethods.POST, "v2/raft/members", this::addMember);
        addChangeRoute(
                table,
                HttpMethods.DELETE,
                "v2/raft/members/:id",
                r -> changeMember(memberId(r), membership::remove, "removed"));
        addChangeRoute(
                table,
                HttpMethods.POST,
                "v2/raft/members/:id/promote",
                r -> changeMember(memberId(r), membership::promote, "made a voter"));
        addChangeRoute(table, HttpMethods.POST, "v2/raft/members/:id/priority/:priority", r -> {
            long priority = r.integerPathParameter("priority");
            return changeMember(memberId(r), id -> membership.setPriority(id, priority), "given priority " + priority);
        });
        addChangeRoute(table, HttpMethods.POST, "v2/raft/transfer", r -> transferLeadership(Optional.empty()));
        addChangeRoute(
                table, HttpMethods.POST, "v2/raft/transfer/:id", r -> transferLeadership(Optional.of(memberId(r))));
        addChangeRoute(
                table,
                HttpMethods.POST,
                "v2/raft/snapshot",
                r -> nodeCluster
                        .takeSnapshot()
                        .thenApply(index -> changeResponse(
                                "Snapshot taken at index " + index, Optional.empty(), Optional.of(index))));
    }

    private void addChangeRoute(
            EndpointTable table, HttpMethod method, String pattern, EndpointTable.AsyncHandler handler) {
        table.addV2(method, pattern, EndpointTable.Effect.CHANGE, Routing.LOCAL, request -> {
            rejectQueryParameters(request);
            return handler.handle(request);
        });
    }

    /** These changes have no dry run, so a request with {@code dryRun} must be refused rather than carried out. */
    private void rejectQueryParameters(ApiRequest request) {
        request.http()
                .getUri()
                .rawQueryString()
                .filter(query -> !query.isEmpty())
                .ifPresent(query -> {
                    RequestBodies.discard(request.http(), system);
                    throw new Rejected(
                            ProblemCode.INVALID_PARAMETER,
                            "This Raft endpoint takes no query parameters and has no dry run; got '" + query
                                    + "', and nothing was done");
                });
    }

    private static ApiResponse changeResponse(String message, Optional<String> member, Optional<Long> index) {
        return ApiResponse.json(DocumentCodec.toBytes(new RaftChangeDocument(message, member, index)), message);
    }

    private CompletionStage<ApiResponse> transferLeadership(Optional<String> targetId) {
        return new Membership(localMember)
                .transferLeadership(targetId)
                .thenApply(id -> changeResponse("Leader is " + id, Optional.of(id), Optional.empty()));
    }

    /** Returns the ID of the member in the path, which may be given as an ID or as an address with an optional port. */
    private String memberId(ApiRequest request) {
        return new Membership(localMember).resolveId(request.path("id"));
    }

    private static CompletionStage<ApiResponse> changeMember(
            String id, Function<String, CompletionStage<Void>> change, String action) {
        return change.apply(id)
                .thenApply(ignored -> changeResponse("Member " + id + " " + action, Optional.of(id), Optional.empty()));
    }

    private CompletionStage<ApiResponse> addMember(ApiRequest request) {
        return RequestBodies.read(request.http(), MAX_BODY_BYTES, system).thenCompose(body -> {
            Map<String, String> fields = parseStringFields(body.toArray());
            String address = required(fields, "address");
            fields.remove("address");
            return new Membership(localMember)
                    .add(Optional.ofNullable(fields.remove("id")), address, fields)
                    .thenApply(id ->
                            changeResponse("Member " + id + " added as a learner", Optional.of(id), Optional.empty()));
        });
    }

    private static String required(Map<String, String> fields, String name) {
        String value = fields.getOrDefault(name, "").strip();
        if (value.isEmpty()) {
            throw new BadRequest("The body has no '" + name
                    + "'; expected {\"address\": \"host:port\", \"id\": …, \"httpUri\": …, \"dataCenter\": …}");
        }
        return value;
    }

    /** Parses a JSON object whose values are all strings. */
    public static Map<String, String> parseStringFields(byte[] body) {
        try (JsonParser in = JSON.createParser(body)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new BadRequest("The body is not a JSON object");
            }
            Map<String, String> strings = new HashMap<>();
            while (in.nextToken() == JsonToken.FIELD_NAME) {
                String name = in.currentName();
                if (in.nextToken() != JsonToken.VALUE_STRING) {
                    throw new BadRequest("The value of '" + name + "' is not a string");
                }
                strings.put(name, in.getText());
            }
            return strings;
        } catch (IOException e) {
            throw new BadRequest("The body is not JSON");
        }
    }
}
