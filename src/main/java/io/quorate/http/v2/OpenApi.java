package io.quorate.http.v2;

import io.quorate.http.v2.Endpoint.BodyFormat;
import io.quorate.http.v2.Endpoint.Success;
import io.quorate.service.api.v2.Problem;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.Schemas;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Generates the OpenAPI 3.1 document from the endpoint declarations. */
final class OpenApi {

    private static final String BINARY = "application/octet-stream";
    private static final String JSON = "application/json";

    private final String prefix;
    private final String version;
    private final Schemas schemas = new Schemas();

    OpenApi(String prefix, String version) {
        this.prefix = prefix;
        this.version = version;
    }

    Map<String, Object> document(List<Endpoint> endpoints) {
        SortedMap<String, Map<String, Object>> paths = new TreeMap<>();
        for (Endpoint endpoint : endpoints) {
            paths.computeIfAbsent(path(endpoint), path -> new LinkedHashMap<>())
                    .put(endpoint.method().name().toLowerCase(Locale.ROOT), operation(endpoint));
        }
        schemas.ofResponse(Problem.class);
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("openapi", "3.1.0");
        document.put(
                "info",
                Map.of(
                        "title",
                        "Quorate",
                        "version",
                        version,
                        "description",
                        "API v2 of Quorate, which monitors and recovers MySQL replication topologies.",
                        "license",
                        Map.of("name", "Apache 2.0", "identifier", "Apache-2.0")));
        document.put("servers", List.of(Map.of("url", prefix + "/api/v2")));
        document.put("paths", paths);
        document.put(
                "components",
                Map.of(
                        "schemas",
                        schemas.components(),
                        "securitySchemes",
                        new TreeMap<>(Map.of(
                                "basic",
                                Map.of("type", "http", "scheme", "basic"),
                                "bearer",
                                Map.of("type", "http", "scheme", "bearer")))));
        document.put("security", List.of(Map.of(), Map.of("basic", List.of()), Map.of("bearer", List.of())));
        document.put("tags", tags(endpoints));
        return document;
    }

    private static List<Map<String, Object>> tags(List<Endpoint> endpoints) {
        return endpoints.stream()
                .map(OpenApi::resourceName)
                .distinct()
                .sorted()
                .map(resource -> Map.<String, Object>of("name", resource))
                .toList();
    }

    private static String resourceName(Endpoint endpoint) {
        String first = endpoint.path().split("/", -1)[0];
        return first.isEmpty() ? "index" : first;
    }

    /** Converts a path to OpenAPI's syntax: {@code clusters/:cluster} becomes {@code /clusters/{cluster}}. */
    static String path(Endpoint endpoint) {
        return "/" + endpoint.path().replaceAll(":([A-Za-z]+)", "{$1}");
    }

    private Map<String, Object> operation(Endpoint endpoint) {
        Map<String, Object> operation = new LinkedHashMap<>();
        operation.put("operationId", operationId(endpoint));
        operation.put("summary", endpoint.summary());
        operation.put("tags", List.of(resourceName(endpoint)));
        List<Object> parameters = parameters(endpoint);
        if (!parameters.isEmpty()) {
            operation.put("parameters", parameters);
        }
        endpoint.requestType()
                .ifPresent(type -> operation.put(
                        "requestBody",
                        Map.of(
                                "required",
                                true,
                                "content",
                                type == byte[].class
                                        ? content(BINARY, Map.of("type", "string"))
                                        : content(JSON, schemas.ofRequest(type)))));
        operation.put("responses", responses(endpoint));
        return operation;
    }

    /** Derives the operation ID: {@code PUT clusters/:cluster/alias} becomes {@code putClustersClusterAlias}. */
    private static String operationId(Endpoint endpoint) {
        StringBuilder id = new StringBuilder(endpoint.method().name().toLowerCase(Locale.ROOT));
        for (String word : endpoint.path().split("[^A-Za-z0-9]+", -1)) {
            if (!word.isEmpty()) {
                id.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
            }
        }
        return id.toString();
    }

    private static List<Object> parameters(Endpoint endpoint) {
        List<Object> parameters = new ArrayList<>();
        endpoint.pathParameters()
                .forEach(name -> parameters.add(parameter(
                        name, "path", PathParameters.description(name), Map.of("type", "string", "minLength", 1))));
        endpoint.queryParameters()
                .forEach(queryParameter -> parameters.add(parameter(
                        queryParameter.name(), "query", queryParameter.description(), schema(queryParameter))));
        if (endpoint.isMutating()) {
            parameters.add(
                    header("X-Request-Id", "Retries with the same ID take effect once. Idempotency-Key is a synonym."));
        } else {
            parameters.add(parameter(
                    "consistency",
                    "query",
                    "Set to 'leader' to read from the leader instead of this node's local state.",
                    Map.of("type", "string", "enum", List.of("leader"))));
            parameters.add(header("If-None-Match", "The ETag from a GET; returns 304 if the resource is unchanged."));
        }
        if (endpoint.traits().isConditional()) {
            parameters.add(header("If-Match", "The ETag from a GET; returns 412 if the resource has changed."));
        }
        return parameters;
    }

    private static Map<String, Object> header(String name, String description) {
        return parameter(name, "header", description, Map.of("type", "string"));
    }

    private static Map<String, Object> parameter(
            String name, String location, String description, Map<String, Object> schema) {
        return Map.of(
                "name",
                name,
                "in",
                location,
                "description",
                description,
                "required",
                location.equals("path"),
                "schema",
                schema);
    }

    private static Map<String, Object> schema(QueryParameter queryParameter) {
        return switch (queryParameter.kind()) {
            case NUMBER ->
                queryParameter
                        .max()
                        .<Map<String, Object>>map(
                                max -> Map.of("type", "integer", "minimum", queryParameter.min(), "maximum", max))
                        .orElseGet(() -> Map.of("type", "integer", "minimum", queryParameter.min()));
            case FLAG -> Map.of("type", "boolean");
            case TEXT ->
                queryParameter.allowedValues().isEmpty()
                        ? Map.of("type", "string")
                        : Map.of("type", "string", "enum", queryParameter.allowedValues());
        };
    }

    private Map<String, Object> responses(Endpoint endpoint) {
        SortedMap<String, Object> responses = new TreeMap<>();
        endpoint.responses().stream()
                .collect(Collectors.groupingBy(Success::status))
                .forEach((status, alternatives) ->
                        responses.put(Integer.toString(status), successResponse(alternatives)));
        if (!endpoint.isMutating()) {
            responses.put("304", Map.of("description", "Not modified."));
        }
        PossibleProblems.of(endpoint)
                .forEach((status, codes) -> responses.putIfAbsent(Integer.toString(status), problemResponse(codes)));
        return responses;
    }

    private Map<String, Object> successResponse(List<Success> alternatives) {
        Success first = alternatives.get(0);
        if (first.bodyFormat() == BodyFormat.NO_CONTENT) {
            return Map.of("description", "Success, without content.");
        }
        String type = switch (first.bodyFormat()) {
            case EVENTS -> "text/event-stream";
            case FILE -> BINARY;
            default -> JSON;
        };
        List<Map<String, Object>> bodySchemas =
                alternatives.stream().map(this::schema).toList();
        return Map.of(
                "description",
                "Success.",
                "content",
                content(type, bodySchemas.size() == 1 ? bodySchemas.get(0) : Map.of("anyOf", bodySchemas)));
    }

    private Map<String, Object> schema(Success success) {
        return switch (success.bodyFormat()) {
            case DOCUMENT -> schemas.ofResponse(success.type());
            case PAGE -> schemas.ofPage(success.type());
            case EVENTS, FILE -> Map.of("type", "string");
            case UNTYPED, NO_CONTENT -> Map.of("type", "object");
        };
    }

    private static Map<String, Object> content(String type, Map<String, Object> schema) {
        return Map.of(type, Map.of("schema", schema));
    }

    private static Map<String, Object> problemResponse(Collection<ProblemCode> codes) {
        String description =
                codes.stream().map(code -> code.apiName() + ": " + code.title()).collect(Collectors.joining("; "));
        return Map.of(
                "description",
                description,
                "content",
                content("application/problem+json", Map.of("$ref", "#/components/schemas/Problem")));
    }
}
