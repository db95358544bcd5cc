package io.quorate.http.v2;

import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What an endpoint answers when all goes well.
 *
 * @param document a record of {@code api.v2}, or a map for what has none; empty for no body
 * @param done what was done, for the audit; empty: as the endpoint is described
 */
public record Reply(int status, Optional<Object> document, Map<String, String> headers, Optional<Done> done) {

    /**
     * What was done.
     *
     * @param about the server it was done to; empty when there are several, or none
     */
    public record Done(String sentence, Optional<InstanceKey> about) {}

    /** Tells that nothing was changed. */
    public static final String TRIED = "X-Quorate-Dry-Run";

    public Reply {
        headers = Map.copyOf(headers);
    }

    public static Reply of(Object document) {
        return new Reply(200, Optional.of(document), Map.of(), Optional.empty());
    }

    public static Reply nothing() {
        return new Reply(204, Optional.empty(), Map.of(), Optional.empty());
    }

    public Reply withStatus(int other) {
        return new Reply(other, document, headers, done);
    }

    public Reply with(String header, String value) {
        Map<String, String> all = new TreeMap<>(headers);
        all.put(header, value);
        return new Reply(status, document, all, done);
    }

    public Reply saying(String sentence, InstanceKey about) {
        return new Reply(status, document, headers, Optional.of(new Done(sentence, Optional.of(about))));
    }
}
