package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks that the OpenAPI document still has every released path, parameter, schema, field and enum value. */
class ReleasedOpenApiTest {

    private static final Set<String> DESCRIPTIVE_FIELDS = Set.of("description", "summary", "title", "version");

    @Test
    void nothingReleasedIsRemovedOrRenamed() throws IOException {
        Set<String> releasedEntries = new TreeSet<>();
        flatten("", new ObjectMapper().readTree(new File("src/test/resources/released/openapi.json")), releasedEntries);
        Set<String> currentEntries = new TreeSet<>();
        try (TestNode node = new TestNode()) {
            flatten("", node.get("/api/v2/openapi.json").json(), currentEntries);
        }

        assertThat(releasedEntries)
                .isNotEmpty()
                .filteredOn(leaf -> !currentEntries.contains(leaf))
                .isEmpty();
    }

    /** Array elements are identified by name or value, so their order does not matter. */
    private static void flatten(String path, JsonNode node, Set<String> leaves) {
        if (node.isArray()) {
            node.forEach(element -> flatten(path + "[" + element.path("name").asText() + "]", element, leaves));
        } else if (node.isObject()) {
            leaves.add(path);
            node.forEachEntry((name, value) -> {
                if (!value.isTextual() || !DESCRIPTIVE_FIELDS.contains(name)) {
                    flatten(path + " " + name, value, leaves);
                }
            });
        } else {
            leaves.add(path + " = " + node);
        }
    }
}
