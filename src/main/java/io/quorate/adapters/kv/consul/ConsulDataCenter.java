package io.quorate.adapters.kv.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.adapters.kv.CompareAndSet;
import io.quorate.adapters.kv.HttpStoreClient;
import io.quorate.adapters.kv.HttpStoreClient.Response;
import io.quorate.adapters.kv.Publication;
import io.quorate.adapters.kv.StoreException;
import io.quorate.adapters.kv.WriteOutcome;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Writes publications to one Consul data center. A publication is the set of keys that hold a primary's address. Its
 * stamp is a version, stored under a key of its own.
 */
final class ConsulDataCenter {

    private static final JsonNodeFactory JSON_NODES = JsonNodeFactory.instance;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    /** Consul's error text for a failed check-and-set. Any other conflict is an error. */
    private static final String STALE_INDEX_ERROR = "index is stale";

    /**
     * The current content of a publication's keys.
     *
     * @param values the stored value of each key
     * @param stampIndex the index of the write that set the stamp; 0 if there is no stamp
     */
    private record StoredKeys(Map<String, String> values, long stampIndex) {}

    private final ConsulSettings settings;
    private final HttpStoreClient http;
    private final Optional<String> name;

    /**
     * Creates a writer for one data center.
     *
     * @param name empty for the agent's own data center
     */
    ConsulDataCenter(ConsulSettings settings, HttpStoreClient http, Optional<String> name) {
        this.settings = settings;
        this.http = http;
        this.name = name;
    }

    WriteOutcome write(Publication publication) throws StoreException {
        return CompareAndSet.retry(publication, () -> {
            StoredKeys stored = read(publication);
            Optional<WriteOutcome> outcome = publication.outcomeWithoutWrite(stored.values());
            return outcome.isPresent() ? outcome : writeInTransaction(publication, stored);
        });
    }

    private StoredKeys read(Publication publication) throws StoreException {
        Response response = http.send(
                "GET",
                uri("/v1/kv/" + path(publication.baseKey()), "recurse=true"),
                headers(settings),
                Optional.empty());
        if (response.status() == NOT_FOUND) {
            return new StoredKeys(Map.of(), 0);
        }
        if (!response.isOk() || !response.body().isArray()) {
            throw new StoreException(publication.baseKey() + " cannot be read: " + response.excerpt());
        }
        Map<String, String> values = new HashMap<>();
        long stampIndex = 0;
        for (JsonNode entry : response.body()) {
            String key = entry.path("Key").asText();
            // The prefix query also returns the keys of clusters whose names start with this cluster's name. Skip them.
            publication.keys().stream()
                    .filter(publicationKey ->
                            withoutLeadingSlash(publicationKey).equals(key))
                    .forEach(publicationKey -> values.put(publicationKey, decodeBase64(entry.path("Value"))));
            if (key.equals(withoutLeadingSlash(publication.stampKey()))) {
                stampIndex = entry.path("ModifyIndex").asLong();
            }
        }
        return new StoredKeys(values, stampIndex);
    }

    private Optional<WriteOutcome> writeInTransaction(Publication publication, StoredKeys stored)
            throws StoreException {
        ArrayNode operations = JSON_NODES.arrayNode();
        addOperation(
                        operations,
                        "cas",
                        publication.stampKey(),
                        publication.stamp().toString())
                .put("Index", stored.stampIndex());
        publication.pairs().forEach((key, value) -> addOperation(operations, "set", key, value));
        publication.absentKeys().stream()
                .filter(stored.values()::containsKey)
                .forEach(key -> addOperation(operations, "delete", key, ""));
        Response response = http.send("PUT", uri("/v1/txn", ""), headers(settings), Optional.of(operations));
        if (response.status() == CONFLICT
                && response.body().path("Errors").toString().contains(STALE_INDEX_ERROR)) {
            return Optional.empty();
        }
        if (!response.isOk()) {
            throw new StoreException(publication.baseKey() + " cannot be written: " + response.excerpt());
        }
        return Optional.of(new WriteOutcome.Done());
    }

    private static ObjectNode addOperation(ArrayNode operations, String verb, String key, String value) {
        ObjectNode operation = operations.addObject().putObject("KV");
        operation.put("Verb", verb).put("Key", withoutLeadingSlash(key));
        if (!verb.equals("delete")) {
            operation.put("Value", Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)));
        }
        return operation;
    }

    static Map<String, String> headers(ConsulSettings settings) {
        return settings.token().isEmpty()
                ? Map.of()
                : Map.of("X-Consul-Token", settings.token().reveal());
    }

    private URI uri(String path, String query) {
        String dataCenter = name.map(dc -> "dc=" + URLEncoder.encode(dc, StandardCharsets.UTF_8))
                .orElse("");
        String fullQuery = query + (query.isEmpty() || dataCenter.isEmpty() ? "" : "&") + dataCenter;
        return settings.agent().resolve(path + (fullQuery.isEmpty() ? "" : "?" + fullQuery));
    }

    /** Consul keys must not start with a slash. */
    private static String withoutLeadingSlash(String key) {
        return key.replaceAll("^/+", "");
    }

    private static String path(String key) {
        return Arrays.stream(withoutLeadingSlash(key).split("/", -1))
                .map(part -> URLEncoder.encode(part, StandardCharsets.UTF_8).replace("+", "%20"))
                .collect(Collectors.joining("/"));
    }

    private static String decodeBase64(JsonNode value) {
        return value.isTextual()
                ? new String(Base64.getDecoder().decode(value.textValue()), StandardCharsets.UTF_8)
                : "";
    }
}
