package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.UUID;

/**
 * One API request. Changes are never sent with GET, because proxies and the JDK's client resend a GET when a connection
 * breaks. The nodes accept POST wherever they accept GET.
 *
 * @param path the encoded path and query after {@code /api/}; see {@link ApiPath}
 * @param id the request ID, by which nodes deduplicate {@link Repeat#UNDER_ITS_ID} requests; empty for reads
 */
public record Call(String method, String path, Repeat repeat, Optional<String> id, Optional<String> body) {

    /** The retry policy for a request that may or may not have reached the node. */
    public enum Repeat {
        /** The request changes nothing and can always be retried. */
        READ,
        /** The nodes deduplicate the request by its ID, so it can be retried with the same ID. */
        UNDER_ITS_ID,
        /** The nodes do not deduplicate the request, so a retry might execute it twice. */
        NEVER
    }

    public static Call read(String path) {
        return new Call("GET", path, Repeat.READ, Optional.empty(), Optional.empty());
    }

    /** Creates a request that changes metadata, such as a downtime, tag, promotion rule or acknowledgement. */
    public static Call note(String path) {
        return new Call("POST", path, Repeat.UNDER_ITS_ID, newId(), Optional.empty());
    }

    /** A partial update of one document in the replicated state. Fields that are not mentioned stay unchanged. */
    public static Call patch(String path, JsonNode changes) {
        return new Call("PATCH", path, Repeat.UNDER_ITS_ID, newId(), Optional.of(JsonTree.text(changes)));
    }

    /** An operation on servers. It runs once, however often it is sent with the same ID. */
    public static Call operation(String path) {
        return new Call("POST", path, Repeat.UNDER_ITS_ID, newId(), Optional.empty());
    }

    /** A request that the nodes execute each time they receive it. */
    public static Call unrepeatable(String path) {
        return new Call("POST", path, Repeat.NEVER, newId(), Optional.empty());
    }

    /** Sets the request ID, so that the call takes effect once even if the caller itself sends it again. */
    public Call underId(String requestId) {
        return new Call(method, path, repeat, Optional.of(requestId), body);
    }

    static Optional<String> newId() {
        return Optional.of(UUID.randomUUID().toString());
    }
}
