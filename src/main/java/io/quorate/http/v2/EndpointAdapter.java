package io.quorate.http.v2;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.health.timeline.AuditedFields;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.RequestBodies;
import io.quorate.http.RequestIds;
import io.quorate.http.routing.EndpointTable;
import io.quorate.service.api.v2.DeclarationDocuments.DeclarationRequest;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ImportRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Registers the declared API v2 endpoints in the endpoint table, and handles their bodies, ETags and headers. */
public final class EndpointAdapter {

    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final Map<Class<?>, Integer> LARGER_BODY_LIMITS = Map.of(
            ImportRequest.class, ImportRequest.MAX_BYTES, DeclarationRequest.class, DeclarationRequest.MAX_BYTES);
    private static final byte[] NO_BODY = new byte[0];
    private static final HttpHeader NO_CACHE_HEADER = RawHeader.create("Cache-Control", "no-cache");

    private final ActorSystem<?> system;

    public EndpointAdapter(ActorSystem<?> system) {
        this.system = system;
    }

    public void addTo(EndpointTable table, List<Endpoint> endpoints) {
        for (Endpoint endpoint : endpoints) {
            endpoint.handler()
                    .ifPresent(handler -> table.addV2(
                            method(endpoint.method()),
                            endpoint.path().isEmpty() ? "v2" : "v2/" + endpoint.path(),
                            effect(endpoint),
                            routing(endpoint),
                            request -> handleRequest(request, endpoint, handler)));
        }
    }

    private static EndpointTable.Effect effect(Endpoint endpoint) {
        if (endpoint.isMutating()) {
            return EndpointTable.Effect.CHANGE;
        }
        return endpoint.requiresWriteAccess() ? EndpointTable.Effect.PRIVILEGED_READ : EndpointTable.Effect.READ;
    }

    private static EndpointTable.Routing routing(Endpoint endpoint) {
        if (endpoint.traits().isLocal()) {
            return EndpointTable.Routing.LOCAL;
        }
        return endpoint.isMutating() ? EndpointTable.Routing.LEADER : EndpointTable.Routing.LOCAL_AFTER_STARTUP;
    }

    static HttpMethod method(Endpoint.Method method) {
        return switch (method) {
            case GET -> HttpMethods.GET;
            case PUT -> HttpMethods.PUT;
            case PATCH -> HttpMethods.PATCH;
            case POST -> HttpMethods.POST;
            case DELETE -> HttpMethods.DELETE;
        };
    }

    private CompletionStage<ApiResponse> handleRequest(
            ApiRequest request, Endpoint endpoint, Endpoint.Handler handler) {
        return readBody(request, endpoint)
                .thenCompose(body -> handler.handle(new Call(endpoint, request, body))
                        .thenApply(reply -> endpoint.isMutating()
                                ? withAuditMessage(mutationResponse(reply, request), reply, request, endpoint, body)
                                : readResponse(reply, request)));
    }

    /**
     * Sets the audit message to the reply's audit note. If the reply has no note, the message consists of the
     * endpoint's summary, the path parameters and the request body.
     */
    private static ApiResponse withAuditMessage(
            ApiResponse apiResponse, Reply reply, ApiRequest request, Endpoint endpoint, byte[] body) {
        reply.auditNote().flatMap(Reply.AuditNote::subject).ifPresent(request::setSubject);
        if (reply.auditNote().isEmpty()) {
            AuditedFields.of(body).forEach(request::audit);
        }
        return apiResponse.withMessage(reply.auditNote()
                .map(Reply.AuditNote::message)
                .orElseGet(() -> {
                    StringBuilder message = new StringBuilder(endpoint.summary());
                    endpoint.pathParameters()
                            .forEach(name -> message.append("; ")
                                    .append(name)
                                    .append(": ")
                                    .append(request.path(name)));
                    return body.length == 0
                            ? message.toString()
                            : message.append("; ")
                                    .append(new String(body, StandardCharsets.UTF_8)
                                            .replaceAll("\\s+", " ")
                                            .strip())
                                    .toString();
                }));
    }

    private CompletionStage<byte[]> readBody(ApiRequest request, Endpoint endpoint) {
        if (!endpoint.isMutating()) {
            return CompletableFuture.completedFuture(NO_BODY);
        }
        if (endpoint.requestType().isEmpty()) {
            RequestBodies.discard(request.http(), system);
            return CompletableFuture.completedFuture(NO_BODY);
        }
        int limit = LARGER_BODY_LIMITS.getOrDefault(endpoint.requestType().get(), MAX_BODY_BYTES);
        return RequestBodies.read(request.http(), limit, system).thenApply(bytes -> bytes.toArray());
    }

    private static ApiResponse mutationResponse(Reply reply, ApiRequest request) {
        HttpResponse response = responseWithHeaders(
                        request.isDryRun() ? reply.withHeader(Reply.DRY_RUN_HEADER, "true") : reply)
                .addHeader(RawHeader.create(RequestIds.HEADER, request.id()));
        return ApiResponse.raw(reply.document()
                .map(document ->
                        response.withEntity(HttpEntities.create(ApiResponse.JSON, DocumentCodec.toBytes(document))))
                .orElse(response));
    }

    private static ApiResponse readResponse(Reply reply, ApiRequest request) {
        byte[] bytes = reply.document().map(DocumentCodec::toBytes).orElse(NO_BODY);
        String etag = EntityTags.of(bytes);
        HttpResponse response = responseWithHeaders(reply)
                .addHeader(RawHeader.create("ETag", etag))
                .addHeader(NO_CACHE_HEADER);
        boolean isNotModified = request.http()
                .getHeader("If-None-Match")
                .filter(condition -> EntityTags.matches(condition.value(), etag))
                .isPresent();
        return ApiResponse.raw(
                isNotModified && reply.status() == 200
                        ? response.withStatus(304)
                        : response.withEntity(HttpEntities.create(ApiResponse.JSON, bytes)));
    }

    private static HttpResponse responseWithHeaders(Reply reply) {
        HttpResponse response = HttpResponse.create().withStatus(reply.status());
        for (Map.Entry<String, String> header : reply.headers().entrySet()) {
            response = response.addHeader(RawHeader.create(header.getKey(), header.getValue()));
        }
        return response;
    }
}
