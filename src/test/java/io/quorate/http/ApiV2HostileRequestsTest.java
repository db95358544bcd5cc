package io.quorate.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

/**
 * Sends random invalid input to the API v2 endpoints. Responses must match the OpenAPI document and never be internal
 * errors.
 */
class ApiV2HostileRequestsTest {

    private static final int REQUEST_COUNT = 1_500;
    private static final long SEED = 20_261;

    private static final List<String> PARAMETER_VALUES = List.of(
            "db1:3306",
            "db2",
            "shop",
            "nobody:1",
            "a b",
            "%",
            "%00",
            "..",
            "://",
            "[::1]:3306",
            "-1",
            "99999999999999999999",
            "\u0000",
            "\ud83d\ude00",
            "'; DROP TABLE x --",
            "<script>",
            "x".repeat(3_000),
            "true",
            "null",
            "0",
            "1000");
    private static final List<String> BODIES = List.of(
            "",
            "{}",
            "[]",
            "null",
            "{",
            "[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[",
            "{\"reason\":null}",
            "{\"reason\":\"x\",\"durationSeconds\":-1}",
            "{\"reason\":\"x\",\"durationSeconds\":9223372036854775807}",
            "{\"reason\":\"x\",\"durationSeconds\":1e400}",
            "{\"reason\":\"x\",\"until\":\"+1000000000-12-31T23:59:59Z\"}",
            "{\"reason\":\"x\",\"until\":12}",
            "{\"value\":\"\u0000\"}",
            "{\"value\":{\"a\":1}}",
            "{\"alias\":\"\"}",
            "{\"instance\":\"\"}",
            "{\"instance\":null,\"operation\":null}",
            "{\"operation\":\"relocate\",\"instance\":\"db2\",\"target\":\"db3\",\"options\":{\"a\":null}}",
            "{\"operation\":\"delay-replication\",\"instance\":\"db2\",\"options\":{\"delay\":\"-1\"}}",
            "{\"operation\":\"switch-semi-sync\",\"instance\":\"db2\",\"options\":{\"side\":\"x\",\"on\":\"y\"}}",
            "{\"instances\":[null]}",
            "{\"instances\":[\"db1\",\"%\"]}",
            "{\"isEnabled\":true}",
            "{\"comment\":\"x\",\"all\":true,\"cluster\":\"shop\"}",
            "{\"promotionRule\":3}",
            "\ufeff{\"reason\":\"x\"}",
            "{\"reason\":\"x\",\"reason\":\"y\"}",
            "x".repeat(100_000));

    private final RandomGenerator random =
            RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);

    private String pick(List<String> texts) {
        return texts.get(random.nextInt(texts.size()));
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @Test
    void answersInvalidRequestsAsTheOpenApiDocumentSpecifies() {
        try (TestNode node = new TestNode()) {
            OpenApiValidator openApiValidator =
                    new OpenApiValidator(node.get("/api/v2/openapi.json").json());
            List<String[]> operations = operations(openApiValidator);
            for (int i = 0; i < REQUEST_COUNT; i++) {
                String[] operation = operations.get(random.nextInt(operations.size()));
                String path = "/api/v2" + fillPlaceholders(operation[1]);
                HttpRequest request = request(operation[0], path + query(operation));
                TestNode.Response response = node.send(request);
                assertThat(response.status())
                        .as("seed %s, request %s: %s %s: %s", SEED, i, operation[0], request.getUri(), response.body())
                        .isNotIn(500, 501, 504);
                if (response.status() != 404
                        || response.json().path("type").asText().startsWith("urn:")) {
                    openApiValidator.check(
                            operation[0], path, response.status(), response.contentType(), response.body());
                }
            }
        }
    }

    /** Returns each operation as its method, path and comma-separated parameter names. */
    private static List<String[]> operations(OpenApiValidator openApiValidator) {
        List<String[]> operations = new ArrayList<>();
        for (Map.Entry<String, List<String>> operation :
                openApiValidator.operations().entrySet()) {
            String[] parts = operation.getKey().split(" ", 2);
            // The web UI and Raft endpoints report errors differently, and the event stream never ends.
            if (!parts[1].matches("/(events|fleet|cluster/.*|recovery/.*|raft.*)")) {
                operations.add(new String[] {parts[0], parts[1], String.join(",", operation.getValue())});
            }
        }
        return operations;
    }

    private String fillPlaceholders(String template) {
        String path = template;
        while (path.contains("{")) {
            String value = urlEncode(pick(PARAMETER_VALUES)).replace("..", "%2E%2E");
            path = path.substring(0, path.indexOf('{')) + value + path.substring(path.indexOf('}') + 1);
        }
        return path;
    }

    private String query(String[] operation) {
        String[] names = operation[2].split(",", -1);
        if (random.nextInt(3) == 0 || names[0].isEmpty()) {
            return random.nextInt(4) == 0 ? "?nothing=" + pick(List.of("", "1", "&&&")) : "";
        }
        return "?" + names[random.nextInt(names.length)] + "=" + urlEncode(pick(PARAMETER_VALUES));
    }

    private HttpRequest request(String method, String target) {
        HttpRequest request =
                HttpRequest.create(target).withMethod(HttpMethods.lookup(method).orElseThrow());
        if (random.nextInt(4) == 0) {
            request = request.addHeader(
                    RawHeader.create("If-Match", pick(List.of("*", "\"x\"", "W/", ",,,", "x".repeat(500)))));
        }
        if (random.nextInt(8) == 0) {
            request = request.addHeader(RawHeader.create("X-Request-Id", pick(List.of("", "same", "x".repeat(200)))));
        }
        return method.equals("GET") ? request : request.withEntity(pick(BODIES));
    }
}
