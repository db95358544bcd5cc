package io.quorate.http;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads request IDs from {@code X-Request-Id} or {@code Idempotency-Key}. A change that is repeated with the same ID
 * takes effect once.
 */
public final class RequestIds {

    public static final String HEADER = "X-Request-Id";
    private static final String IDEMPOTENCY_HEADER = "Idempotency-Key";

    /**
     * The replicated log accepts IDs of up to 128 characters. This limit is lower to leave room for the fingerprint of
     * the request, which is appended to the ID.
     */
    private static final int MAX_LENGTH = 100;

    private RequestIds() {}

    /** Empty if the client sent no ID. */
    public static Optional<String> fromClient(HttpRequest request) {
        Optional<String> id = header(request, HEADER).or(() -> header(request, IDEMPOTENCY_HEADER));
        id.filter(text -> text.isEmpty() || text.length() > MAX_LENGTH).ifPresent(text -> {
            throw new BadRequest(HEADER + " has " + text.length() + " characters; expected 1 to " + MAX_LENGTH);
        });
        return id;
    }

    /** Returns the client's ID, or generates one. */
    public static String of(HttpRequest request) {
        return fromClient(request).orElseGet(() -> UUID.randomUUID().toString());
    }

    private static Optional<String> header(HttpRequest request, String name) {
        return request.getHeader(name).map(HttpHeader::value).map(String::strip);
    }
}
