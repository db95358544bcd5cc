package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.UserManual;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks that the API still has every released request, and each parameter, field and value that the manual shows. */
class ReleasedOpenApiTest {

    /** The names that the manual shows, each with the request and the fields that lead to it. */
    private record Names(JsonNode document, UserManual manual, Set<String> found) {

        static Set<String> of(JsonNode document, UserManual manual) {
            Names names = new Names(document, manual, new TreeSet<>());
            document.path("paths")
                    .forEachEntry((path, methods) ->
                            methods.forEachEntry((method, request) -> names.addRequest(method + " " + path, request)));
            return names.found;
        }

        private void addRequest(String name, JsonNode request) {
            found.add(name);
            for (JsonNode parameter : request.path("parameters")) {
                addIfShown(name + " ?", parameter.path("name").asText(), parameter.path("schema"), List.of());
            }
            request.path("requestBody").findValues("schema").forEach(body -> addSchema(name + " <", body, List.of()));
            request.path("responses").findValues("schema").forEach(body -> addSchema(name + " >", body, List.of()));
        }

        private void addIfShown(String parent, String name, JsonNode schema, List<String> references) {
            String path = parent + " " + name;
            if (manual.shows(name)) {
                found.add(path + ": " + schema.path("type"));
                addSchema(path, schema, references);
            }
        }

        /** @param references the schemas that contain this one; a schema may contain itself */
        private void addSchema(String path, JsonNode schema, List<String> references) {
            String reference = schema.path("$ref").asText();
            if (!reference.isEmpty() && !references.contains(reference)) {
                List<String> parents = new ArrayList<>(references);
                parents.add(reference);
                addSchema(path, document.at(reference.substring(1)), parents);
            }
            schema.path("properties").forEachEntry((name, field) -> addIfShown(path, name, field, references));
            schema.path("enum")
                    .valueStream()
                    .map(JsonNode::asText)
                    .filter(manual::shows)
                    .forEach(value -> found.add(path + " = " + value));
            for (String choice : List.of("oneOf", "anyOf", "allOf")) {
                schema.path(choice).forEach(alternative -> addSchema(path, alternative, references));
            }
            for (String element : List.of("items", "additionalProperties")) {
                if (schema.has(element)) {
                    addSchema(path, schema.get(element), references);
                }
            }
        }
    }

    @Test
    void nothingThatTheManualShowsIsRemovedOrRenamed() throws IOException {
        UserManual manual = UserManual.read();
        Set<String> released =
                Names.of(new ObjectMapper().readTree(new File("src/test/resources/released/openapi.json")), manual);

        try (TestNode node = new TestNode()) {
            Set<String> current = Names.of(node.get("/api/v2/openapi.json").json(), manual);

            assertThat(released)
                    .anyMatch(name -> name.startsWith("post /operations > isDone"))
                    // Only nodes of the first release had this vote.
                    .filteredOn(name -> !current.contains(name) && !name.endsWith("votes state = unsupported"))
                    .isEmpty();
        }
    }
}
