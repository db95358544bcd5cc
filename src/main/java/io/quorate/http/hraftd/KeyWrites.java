package io.quorate.http.hraftd;

import akka.http.javadsl.model.HttpRequest;
import akka.util.ByteString;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.KeyValueChange.Condition;
import io.quorate.consensus.statemachine.KeyValueChange.PutKeyValues;
import io.quorate.consensus.statemachine.KeyValueChange.WriteKeyValues;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.http.BadRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Parses key changes from requests. All keys in one body form one atomic change. */
final class KeyWrites {

    /** Larger than {@code MAX_CHANGE_BYTES}, because JSON escapes can multiply the length of a string. */
    static final int MAX_BODY_BYTES = 4 * 1024 * 1024;

    /** Limits the UTF-8 size of a change's keys and values, which must fit into one message between nodes. */
    private static final int MAX_CHANGE_BYTES = 1024 * 1024;

    /**
     * Limits the number of keys as well as their size, because a parsed key takes far more memory than the few bytes
     * that a short key takes in the body.
     */
    private static final int MAX_KEYS = 50_000;

    /**
     * Does not cache field names. The field names are arbitrary keys, so Jackson's symbol table would only grow and
     * cause lock contention.
     */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    private KeyWrites() {}

    /**
     * Parses a JSON object with string values. Returns empty if the object has no fields.
     *
     * @throws BadRequest if the body is not such an object or exceeds a limit
     */
    static Optional<KeyValueChange> parsePuts(HttpRequest request, ByteString body) {
        SortedMap<String, String> pairs = parsePairs(body.toArrayUnsafe());
        if (pairs.isEmpty()) {
            return Optional.empty();
        }
        List<Condition> conditions = conditions(request, pairs.keySet());
        return Optional.of(
                conditions.isEmpty()
                        ? new PutKeyValues(pairs)
                        : new WriteKeyValues(conditions, pairs, TreePSet.empty()));
    }

    static KeyValueChange parseDelete(HttpRequest request, String key) {
        return new WriteKeyValues(conditions(request, List.of(key)), TreePMap.empty(), TreePSet.singleton(key));
    }

    private static List<Condition> conditions(HttpRequest request, Collection<String> keys) {
        if (KeyQuery.isEmpty(request)) {
            return List.of();
        }
        KeyQuery query = KeyQuery.of(request);
        List<Condition> conditions = new ArrayList<>();
        for (String key : keys) {
            query.condition(key).ifPresent(conditions::add);
        }
        return List.copyOf(conditions);
    }

    private static SortedMap<String, String> parsePairs(byte[] body) {
        try (JsonParser parser = JSON.createParser(body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new BadRequest("the body is not a JSON object of keys and values");
            }
            SortedMap<String, String> pairs = new TreeMap<>();
            long bytes = 0;
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String key = parser.currentName();
                if (parser.nextToken() != JsonToken.VALUE_STRING) {
                    throw new BadRequest("the value of key '" + key + "' is not a string");
                }
                String value = parser.getText();
                KeyValues.findValidationError(key, value).ifPresent(problem -> {
                    throw new BadRequest(problem);
                });
                bytes += utf8Length(key) + utf8Length(value);
                pairs.put(key, value);
                if (pairs.size() > MAX_KEYS) {
                    throw new BadRequest("a request body may contain at most " + MAX_KEYS + " keys; split the request");
                }
            }
            if (bytes > MAX_CHANGE_BYTES) {
                throw new BadRequest("the keys and values in the body total " + bytes + " bytes, but at most "
                        + MAX_CHANGE_BYTES + " are allowed; split the request");
            }
            return pairs;
        } catch (IOException e) {
            throw new BadRequest("the body is not JSON");
        }
    }

    private static int utf8Length(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            // The first byte of each char is already counted. A surrogate pair takes four bytes, so each of its two
            // chars adds one.
            bytes += c < 0x80 ? 0 : c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
        }
        return bytes;
    }
}
