package io.quorate.http.v2;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.api.v2.ImportRequest;
import io.quorate.api.v2.Wire;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.Bodies;
import io.quorate.http.RequestIds;
import io.quorate.http.routing.EndpointTable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Brings the declared endpoints of version 2 into the table: bodies, entity tags, headers. */
public final class EndpointAdapter {

    private static final int LONGEST_BODY = 64 * 1024;
    private static final byte[] NO_BODY = new byte[0];
    private static final HttpHeader REVALIDATE = RawHeader.create("Cache-Control", "no-cache");

    private final ActorSystem<?> system;

    public EndpointAdapter(ActorSystem<?> system) {
        this.system = system;
    }

    public void addTo(EndpointTable table, List<Endpoint> endpoints) {
        for (Endpoint endpoint : endpoints) {
            endpoint.handler()
                    .ifPresent(handler -> table.described(
                            method(endpoint.method()),
                            endpoint.path().isEmpty() ? "v2" : "v2/" + endpoint.path(),
                            effect(endpoint),
                            place(endpoint),
                            request -> answer(request, endpoint, handler)));
        }
    }

    private static EndpointTable.Effect effect(Endpoint endpoint) {
        if (endpoint.changes()) {
            return EndpointTable.Effect.CHANGES;
        }
        return endpoint.isForWritersOnly() ? EndpointTable.Effect.READS_FOR_WRITERS : EndpointTable.Effect.READS;
    }

    private static EndpointTable.Place place(Endpoint endpoint) {
        if (endpoint.traits().isHere()) {
            return EndpointTable.Place.HERE;
        }
        return endpoint.changes() ? EndpointTable.Place.LEADER : EndpointTable.Place.INFORMED;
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

    private CompletionStage<Answer> answer(ApiRequest request, Endpoint endpoint, Endpoint.Handler handler) {
        return body(request, endpoint)
                .thenCompose(body -> handler.answer(new Call(
                                endpoint,
                                request.http(),
                                request.path(),
                                body,
                                request.caller().user(),
                                request.caller().mayWrite(),
                                request.id()))
                        .thenApply(reply -> endpoint.changes()
                                ? told(changed(reply, request), reply, request, endpoint, body)
                                : read(reply, request)));
    }

    /** For the audit: what the reply says, else what the endpoint does, with what it was asked to do it with. */
    private static Answer told(Answer answer, Reply reply, ApiRequest request, Endpoint endpoint, byte[] body) {
        reply.done().flatMap(Reply.Done::about).ifPresent(request::isAbout);
        return answer.saying(reply.done().map(Reply.Done::sentence).orElseGet(() -> {
            StringBuilder sentence = new StringBuilder(endpoint.summary());
            endpoint.parameters()
                    .forEach(name ->
                            sentence.append("; ").append(name).append(": ").append(request.path(name)));
            return body.length == 0
                    ? sentence.toString()
                    : sentence.append("; ")
                            .append(new String(body, StandardCharsets.UTF_8)
                                    .replaceAll("\\s+", " ")
                                    .strip())
                            .toString();
        }));
    }

    private CompletionStage<byte[]> body(ApiRequest request, Endpoint endpoint) {
        if (!endpoint.changes()) {
            return CompletableFuture.completedFuture(NO_BODY);
        }
        if (endpoint.request().isEmpty()) {
            Bodies.discard(request.http(), system);
            return CompletableFuture.completedFuture(NO_BODY);
        }
        int limit = endpoint.request().get() == ImportRequest.class ? ImportRequest.MAX_BYTES : LONGEST_BODY;
        return Bodies.read(request.http(), limit, system).thenApply(bytes -> bytes.toArray());
    }

    private static Answer changed(Reply reply, ApiRequest request) {
        HttpResponse response = headers(request.isDryRun() ? reply.with(Reply.TRIED, "true") : reply)
                .addHeader(RawHeader.create(RequestIds.HEADER, request.id()));
        return Answer.raw(reply.document()
                .map(document -> response.withEntity(HttpEntities.create(Answer.JSON, Wire.bytes(document))))
                .orElse(response));
    }

    private static Answer read(Reply reply, ApiRequest request) {
        byte[] bytes = reply.document().map(Wire::bytes).orElse(NO_BODY);
        String tag = EntityTags.of(bytes);
        HttpResponse response =
                headers(reply).addHeader(RawHeader.create("ETag", tag)).addHeader(REVALIDATE);
        boolean isKnown = request.http()
                .getHeader("If-None-Match")
                .filter(condition -> EntityTags.names(condition.value(), tag))
                .isPresent();
        return Answer.raw(
                isKnown && reply.status() == 200
                        ? response.withStatus(304)
                        : response.withEntity(HttpEntities.create(Answer.JSON, bytes)));
    }

    private static HttpResponse headers(Reply reply) {
        HttpResponse response = HttpResponse.create().withStatus(reply.status());
        for (Map.Entry<String, String> header : reply.headers().entrySet()) {
            response = response.addHeader(RawHeader.create(header.getKey(), header.getValue()));
        }
        return response;
    }
}
