package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.consensus.log.FakeNodeCluster;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.server.ApiRoutes;
import io.quorate.http.server.SharedResources;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that the OpenAPI document covers exactly the served endpoints and has the structure that OpenAPI 3.1 requires.
 */
class OpenApiTest {

    private static final Set<String> METHODS = Set.of("get", "put", "patch", "post", "delete");

    private static TestNode node;
    private static JsonNode document;

    @BeforeAll
    static void fetchDocument() {
        node = new TestNode(FakeNodeCluster.ofThree());
        document = node.get("/api/v2/openapi.json").json();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Set<String> servedEndpoints() {
        HttpSettings settings = HttpSettingsFixtures.onLoopback(0);
        EndpointTable table = ApiRoutes.table(
                node.system, node.ports, settings, SharedResources.of(node.system, settings, node.ports));
        Set<String> endpoints = new TreeSet<>();
        for (EndpointTable.Endpoint endpoint : table.endpoints()) {
            if (endpoint.isV2()) {
                String path = String.join(
                                "/",
                                endpoint.pattern().subList(1, endpoint.pattern().size()))
                        .replaceAll(":([A-Za-z]+)", "{$1}");
                String method = endpoint.requiredMethod()
                        .map(requiredMethod -> requiredMethod.value())
                        .orElse("GET");
                endpoints.add(method + " /" + path);
            }
        }
        return endpoints;
    }

    @Test
    void documentsExactlyTheServedEndpoints() {
        Set<String> documentedEndpoints = new TreeSet<>();
        document.path("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(method ->
                                documentedEndpoints.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        assertThat(documentedEndpoints).isEqualTo(servedEndpoints());
    }

    @Test
    void documentsTheRangeOfTheLimitParameter() {
        assertThat(document.at("/paths/~1instances/get/parameters"))
                .filteredOn(parameter -> parameter.path("name").asText().equals("limit"))
                .singleElement()
                .satisfies(limit -> {
                    assertThat(limit.at("/schema/minimum").asInt()).isEqualTo(1);
                    assertThat(limit.at("/schema/maximum").asInt()).isEqualTo(1000);
                });
    }

    @Test
    void hasTheObjectsThatOpenApiRequires() {
        assertThat(document.path("openapi").asText()).isEqualTo("3.1.0");
        assertThat(document.path("info").path("title").asText()).isNotEmpty();
        assertThat(document.path("info").path("version").asText()).isNotEmpty();
        assertThat(document.path("servers").path(0).path("url").asText()).isEqualTo("/api/v2");
        for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
            assertThat(path.getKey()).startsWith("/");
            path.getValue().properties().forEach(operation -> {
                assertThat(METHODS).contains(operation.getKey());
                checkOperation(path.getKey(), operation.getValue());
            });
        }
    }

    private static void checkOperation(String path, JsonNode operation) {
        assertThat(operation.path("summary").asText()).as(path).isNotEmpty();
        Set<String> pathParameters = new TreeSet<>();
        Set<String> seenParameters = new HashSet<>();
        for (JsonNode parameter : operation.path("parameters")) {
            String name = parameter.path("name").asText();
            String location = parameter.path("in").asText();
            assertThat(seenParameters.add(location + " " + name))
                    .as("%s declares parameter %s only once", path, name)
                    .isTrue();
            assertThat(Set.of("path", "query", "header")).contains(location);
            assertThat(parameter.path("description").asText())
                    .as("%s %s", path, name)
                    .isNotEmpty();
            assertThat(parameter.has("schema")).isTrue();
            if (location.equals("path")) {
                assertThat(parameter.path("required").asBoolean()).isTrue();
                pathParameters.add("{" + name + "}");
            }
        }
        assertThat(pathParameters).as(path).isEqualTo(parametersOf(path));
        assertThat(operation.path("responses").size()).as(path).isPositive();
        operation.path("responses").properties().forEach(response -> {
            assertThat(response.getKey()).matches("[1-5]\\d\\d|default");
            assertThat(response.getValue().path("description").asText()).isNotEmpty();
        });
    }

    private static Set<String> parametersOf(String path) {
        Set<String> pathParameters = new TreeSet<>();
        for (String element : path.split("/", -1)) {
            if (element.startsWith("{")) {
                pathParameters.add(element);
            }
        }
        return pathParameters;
    }

    @Test
    void operationIdsAreUnique() {
        List<String> ids = document.findValuesAsText("operationId");
        assertThat(ids).doesNotHaveDuplicates().hasSize(servedEndpoints().size());
    }

    @Test
    void allSchemaReferencesResolve() {
        List<String> references = document.findValuesAsText("$ref");
        Set<String> schemas = new TreeSet<>();
        document.path("components").path("schemas").fieldNames().forEachRemaining(schemas::add);
        assertThat(references)
                .isNotEmpty()
                .allSatisfy(reference ->
                        assertThat(schemas).contains(reference.substring("#/components/schemas/".length())));
    }

    @Test
    void noFieldNameContainsMasterOrSlave() {
        List<String> names = new ArrayList<>();
        document.path("components")
                .path("schemas")
                .forEach(schema -> schema.path("properties").fieldNames().forEachRemaining(names::add));
        assertThat(names).isNotEmpty().noneMatch(name -> name.matches("(?i).*(master|slave).*"));
    }
}
