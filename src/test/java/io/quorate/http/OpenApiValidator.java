package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Validates responses against a node's OpenAPI document. Undocumented fields are errors. */
public final class OpenApiValidator {

    private static final String BASE_PATH = "/api/v2";

    private final JsonNode document;
    private final Map<JsonNode, Schema> compiledSchemas = new HashMap<>();
    private final SchemaRegistry registry = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

    public OpenApiValidator(JsonNode document) {
        this.document = document.deepCopy();
        this.document.path("components").path("schemas").forEach(OpenApiValidator::forbidAdditionalProperties);
    }

    private static void forbidAdditionalProperties(JsonNode schema) {
        if (schema instanceof ObjectNode object && object.has("properties")) {
            object.put("additionalProperties", false);
        }
    }

    /** Fails unless the OpenAPI document allows this response. */
    public void check(String method, String target, int status, String contentType, String body) {
        JsonNode response = response(method, target, status);
        assertThat(response.isMissingNode())
                .as("the OpenAPI document must allow %s %s to return status %s: %s", method, target, status, body)
                .isFalse();
        if (!response.has("content")) {
            assertThat(body).as("body of %s %s", method, target).isEmpty();
            return;
        }
        String type = contentType.replaceFirst(";.*", "");
        JsonNode schema = response.path("content").path(type).path("schema");
        assertThat(schema.isMissingNode())
                .as("the OpenAPI document must allow %s %s to return status %s as %s", method, target, status, type)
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
        String path = target.replaceFirst("\\?.*", "").substring(BASE_PATH.length());
        JsonNode pathItem = document.path("paths").properties().stream()
                .filter(entry -> matchesTemplate(entry.getKey(), path.isEmpty() ? "/" : path))
                .min((a, b) -> Integer.compare(parameterCount(a.getKey()), parameterCount(b.getKey())))
                .orElseThrow(() -> new AssertionError(path + " is not in the OpenAPI document"))
                .getValue();
        return pathItem.path(method.toLowerCase(Locale.ROOT));
    }

    /** Maps the method and path of each documented operation to the names of its query parameters. */
    SortedMap<String, List<String>> operations() {
        SortedMap<String, List<String>> queryParametersByOperation = new TreeMap<>();
        document.path("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(operation -> {
                    List<String> names = new ArrayList<>();
                    operation.getValue().path("parameters").forEach(parameter -> {
                        if (parameter.path("in").asText().equals("query")) {
                            names.add(parameter.path("name").asText());
                        }
                    });
                    queryParametersByOperation.put(
                            operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), names);
                }));
        return queryParametersByOperation;
    }

    private static int parameterCount(String template) {
        return template.split("\\{", -1).length;
    }

    private static boolean matchesTemplate(String template, String path) {
        return path.matches(template.replaceAll("\\{[^}]*}", "[^/]+"));
    }

    private Schema compile(JsonNode schema) {
        ObjectNode schemaWithComponents = schema.deepCopy();
        schemaWithComponents.set("components", document.path("components"));
        return registry.getSchema(schemaWithComponents.toString());
    }

    private List<String> errors(JsonNode schema, String body) {
        return compiledSchemas.computeIfAbsent(schema, this::compile).validate(body, InputFormat.JSON).stream()
                .map(error -> error.getInstanceLocation() + " " + error.getMessage())
                .toList();
    }
}
