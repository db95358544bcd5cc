package io.quorate.http.hraftd;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.Query;
import akka.http.javadsl.model.Uri;
import akka.http.scaladsl.model.IllegalUriException;
import akka.japi.Pair;
import io.quorate.consensus.statemachine.KeyValueChange.Condition;
import io.quorate.http.BadRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The query parameters of a key-value request. */
final class KeyQuery {

    static final int MAX_LIMIT = 10_000;

    private static final List<String> CONDITIONS = List.of("ifAbsent", "ifValue", "ifVersion");

    private final Query query;

    private KeyQuery(Query query) {
        this.query = query;
    }

    static KeyQuery of(HttpRequest request) {
        try {
            return new KeyQuery(request.getUri().query(StandardCharsets.UTF_8, Uri.RELAXED));
        } catch (IllegalUriException e) {
            throw new BadRequest("the query string cannot be parsed; encode it as application/x-www-form-urlencoded");
        }
    }

    /** Whether the request has no query string. Avoids parsing it. */
    static boolean isEmpty(HttpRequest request) {
        return request.getUri().rawQueryString().isEmpty();
    }

    Optional<String> get(String name) {
        return query.get(name);
    }

    int limit() {
        return get("limit")
                .map(text -> (int) parseNumber("limit", text, MAX_LIMIT))
                .orElse(MAX_LIMIT);
    }

    /** The revision after which a watch starts; empty if not given. */
    Optional<Long> fromRevision() {
        return get("from").map(text -> parseNumber("from", text, Long.MAX_VALUE));
    }

    /** The precondition of a write, from {@code ifVersion}, {@code ifValue} or {@code ifAbsent}. */
    Optional<Condition> condition(String key) {
        Optional<Long> version = get("ifVersion").map(text -> parseNumber("ifVersion", text, Long.MAX_VALUE));
        Optional<String> value = get("ifValue");
        refuseUnknownConditions();
        if (get("ifAbsent").filter(KeyQuery::isTrue).isPresent()) {
            return Optional.of(Condition.absent(key));
        }
        return version.isEmpty() && value.isEmpty()
                ? Optional.empty()
                : Optional.of(new Condition(key, version, value));
    }

    /**
     * Rejects unknown parameters that start with "if", so that a misspelt condition does not result in an unconditional
     * write.
     */
    private void refuseUnknownConditions() {
        query.toList().stream()
                .map(Pair::first)
                .filter(name -> name.regionMatches(true, 0, "if", 0, 2) && !CONDITIONS.contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw new BadRequest("unknown condition '" + name + "'; expected one of " + CONDITIONS);
                });
    }

    /** {@code ?ifAbsent} without a value means true. */
    private static boolean isTrue(String text) {
        return switch (text) {
            case "", "true" -> true;
            case "false" -> false;
            default -> throw new BadRequest("ifAbsent '" + text + "' is neither true nor false");
        };
    }

    private static long parseNumber(String name, String text, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= 0 && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported by the exception below.
        }
        throw new BadRequest(name + " '" + text + "' is not a whole number from 0 to " + max);
    }
}
