package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Holds answers against the OpenAPI document of the node that gave them; fields that it does not name are errors. */
public final class Described {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String BASE = "/api/v2";

    private final JsonNode document;
    private final Map<JsonNode, Schema> compiled = new HashMap<>();
    private final SchemaRegistry registry = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

    public Described(JsonNode document) {
        this.document = document.deepCopy();
        this.document.path("components").path("schemas").forEach(Described::close);
    }

    private static void close(JsonNode schema) {
        if (schema instanceof ObjectNode object && object.has("properties")) {
            object.put("additionalProperties", false);
        }
    }

    /** Fails unless that is an answer which the document allows. */
    public void check(String method, String target, int status, String contentType, String body) {
        JsonNode response = response(method, target, status);
        assertThat(response.isMissingNode())
                .as("%s %s may answer %s: %s", method, target, status, body)
                .isFalse();
        if (!response.has("content")) {
            assertThat(body).as("body of %s %s", method, target).isEmpty();
            return;
        }
        String type = contentType.replaceFirst(";.*", "");
        JsonNode schema = response.path("content").path(type).path("schema");
        assertThat(schema.isMissingNode())
                .as("%s %s may answer %s with %s", method, target, status, type)
                .isFalse();
        if (type.endsWith("json")) {
            assertThat(errors(schema, body))
                    .as("%s %s: %s", method, target, body)
                    .isEmpty();
        }
    }

    private JsonNode response(String method, String target, int status) {
        JsonNode responses = operation(method, target).path("responses");
        return responses.has(Integer.toString(status))
                ? responses.path(Integer.toString(status))
                : responses.path("default");
    }

    private JsonNode operation(String method, String target) {
        String path = target.replaceFirst("\\?.*", "").substring(BASE.length());
        JsonNode found = document.path("paths").properties().stream()
                .filter(entry -> fits(entry.getKey(), path.isEmpty() ? "/" : path))
                .min((a, b) -> Integer.compare(parameters(a.getKey()), parameters(b.getKey())))
                .orElseThrow(() -> new AssertionError(path + " is not described"))
                .getValue();
        return found.path(method.toLowerCase(Locale.ROOT));
    }

    /** Method and path of everything that is described, with the names that may stand in its query. */
    SortedMap<String, List<String>> operations() {
        SortedMap<String, List<String>> all = new TreeMap<>();
        document.path("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(operation -> {
                    List<String> names = new ArrayList<>();
                    operation.getValue().path("parameters").forEach(parameter -> {
                        if (parameter.path("in").asText().equals("query")) {
                            names.add(parameter.path("name").asText());
                        }
                    });
                    all.put(operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), names);
                }));
        return all;
    }

    private static int parameters(String template) {
        return template.split("\\{", -1).length;
    }

    private static boolean fits(String template, String path) {
        return path.matches(template.replaceAll("\\{[^}]*}", "[^/]+"));
    }

    private Schema compile(JsonNode schema) {
        ObjectNode whole = schema.deepCopy();
        whole.set("components", document.path("components"));
        return registry.getSchema(whole);
    }

    private List<String> errors(JsonNode schema, String body) {
        List<String> errors = new ArrayList<>();
        try {
            compiled.computeIfAbsent(schema, this::compile)
                    .validate(MAPPER.readTree(body))
                    .forEach(error -> errors.add(error.getInstanceLocation() + " " + error.getMessage()));
        } catch (IOException e) {
            throw new UncheckedIOException("not JSON: " + body, e);
        }
        return errors;
    }
}
