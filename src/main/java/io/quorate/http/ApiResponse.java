package io.quorate.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpCharsets;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.Envelope;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/** A handler's response. Immutable, so a rendered response can be cached and sent many times. */
public final class ApiResponse {

    public static final ContentType JSON = MediaTypes.customWithOpenCharset("application", "json", Map.of(), true)
            .toContentType(HttpCharsets.UTF_8);

    /** The {@code Retry-After} header for temporary failures. One second is about the length of a leader election. */
    public static final HttpHeader RETRY_SOON = RawHeader.create("Retry-After", "1");

    /** Smaller bodies are not compressed, because they fit into one packet anyway. */
    private static final int COMPRESSION_THRESHOLD_BYTES = 1024;

    private final HttpResponse response;
    private final String message;
    private volatile Optional<HttpResponse> compressed = Optional.empty();

    private ApiResponse(HttpResponse response, String message) {
        this.response = response;
        this.message = message;
    }

    /** JSON without an envelope, with status 200. */
    public static ApiResponse withoutEnvelope(Json.Body body) {
        return withStatus(200, body);
    }

    public static ApiResponse withStatus(int status, Json.Body body) {
        return new ApiResponse(
                HttpResponse.create()
                        .withStatus(statusCode(status))
                        .withEntity(HttpEntities.create(JSON, Json.bytes(body))),
                "");
    }

    /** Also accepts non-standard status codes, because a caller of {@code leader-check} may choose any status. */
    private static StatusCode statusCode(int status) {
        return StatusCodes.lookup(status).orElseGet(() -> StatusCodes.custom(status, "Custom", ""));
    }

    /**
     * API v1's envelope ({@code Code}, {@code Message} and {@code Details}) with the code {@code OK} and status 200.
     */
    public static ApiResponse ok(String message, Json.Body details) {
        return ok(message, List.of(), details);
    }

    /** @param warnings each names a part of the request that had no effect */
    public static ApiResponse ok(String message, List<String> warnings, Json.Body details) {
        return withoutEnvelope(Envelope.ok(message, warnings, details)).withMessage(message);
    }

    /** The envelope with {@code ERROR} and status 500, the only error status that orchestrator's clients know. */
    public static ApiResponse error(String message) {
        return error(message, Json.nullValue());
    }

    public static ApiResponse error(String message, Json.Body details) {
        return withStatus(500, Envelope.error(message, details)).withMessage(message);
    }

    /** The envelope with {@code ERROR} and status 503: the node cannot make changes now, but a retry may succeed. */
    public static ApiResponse unavailable(String message) {
        return withStatus(503, Envelope.error(message)).withMessage(message).withHeader(RETRY_SOON);
    }

    public ApiResponse withHeader(HttpHeader header) {
        return new ApiResponse(response.addHeader(header), message);
    }

    /** Rendered JSON with status 200, and a message for the audit log. */
    public static ApiResponse json(byte[] document, String auditMessage) {
        return new ApiResponse(HttpResponse.create().withEntity(HttpEntities.create(JSON, document)), auditMessage);
    }

    /** Wraps any other response, such as a stream. */
    public static ApiResponse raw(HttpResponse response) {
        return new ApiResponse(response, "");
    }

    /** Returns a copy with this message for the audit log. */
    public ApiResponse withMessage(String newMessage) {
        return new ApiResponse(response, newMessage);
    }

    public ApiResponse withBody(byte[] body) {
        return new ApiResponse(response.withEntity(HttpEntities.create(JSON, body)), message);
    }

    /** The envelope's message or the audit message; empty if there is none. */
    public String message() {
        return message;
    }

    public boolean isOk() {
        return response.status().isSuccess();
    }

    public HttpResponse response() {
        return response;
    }

    /** The response for a client that accepts gzip. The result is cached. */
    public HttpResponse compressed() {
        if (compressed.isEmpty()) {
            compressed = Optional.of(compress());
        }
        return compressed.get();
    }

    private HttpResponse compress() {
        if (!(response.entity() instanceof HttpEntity.Strict strictEntity)
                || strictEntity.getData().size() < COMPRESSION_THRESHOLD_BYTES) {
            return response;
        }
        return withWeakEtag(response)
                .addHeader(RawHeader.create("Content-Encoding", "gzip"))
                .addHeader(RawHeader.create("Vary", "Accept-Encoding"))
                .withEntity(HttpEntities.create(
                        strictEntity.getContentType(),
                        gzip(strictEntity.getData().toArray())));
    }

    /**
     * Turns the ETag into a weak ETag. A strong ETag promises identical bytes, and the compressed body differs from the
     * uncompressed body.
     */
    private static HttpResponse withWeakEtag(HttpResponse response) {
        return response.getHeader("ETag")
                .map(tag -> response.removeHeader("ETag").addHeader(RawHeader.create("ETag", "W/" + tag.value())))
                .orElse(response);
    }

    private static byte[] gzip(byte[] uncompressed) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(uncompressed.length / 4);
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(uncompressed);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to compress the response in memory", e);
        }
        return out.toByteArray();
    }
}
