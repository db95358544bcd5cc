package io.quorate.http.v2;

import io.quorate.http.HttpSettings;
import io.quorate.http.v2.Endpoint.BodyFormat;
import io.quorate.http.v2.Endpoint.Success;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The endpoints that describe the API: the OpenAPI document and the index. Both also list themselves. */
public final class SelfDescription {

    private final List<Endpoint> otherEndpoints;
    private final String prefix;
    private final String version;
    private final Map<String, Reply> replies = new ConcurrentHashMap<>();

    public SelfDescription(List<Endpoint> otherEndpoints, HttpSettings settings, String version) {
        this.otherEndpoints = List.copyOf(otherEndpoints);
        this.prefix = settings.urlPrefix();
        this.version = version;
    }

    public List<Endpoint> endpoints() {
        List<Endpoint> allEndpoints = new ArrayList<>(otherEndpoints);
        List<Endpoint> descriptionEndpoints = List.of(
                untypedEndpoint(
                        "openapi.json",
                        "This API as an OpenAPI 3.1 document",
                        () -> Reply.of(new OpenApi(prefix, version).document(allEndpoints))),
                untypedEndpoint("", "An index of the resources, with links", () -> Reply.of(index(allEndpoints))));
        allEndpoints.addAll(descriptionEndpoints);
        return descriptionEndpoints;
    }

    /**
     * Declares an endpoint whose reply is looked up at request time. The reply describes this endpoint too, so it can
     * be built only after the endpoint exists. It is built at the first request, to keep the start short.
     */
    private Endpoint untypedEndpoint(String path, String summary, Supplier<Reply> reply) {
        return Endpoint.get(path, summary)
                .returns(new Success(200, BodyFormat.UNTYPED, Object.class))
                .servedLocally()
                .handledBy(call -> replies.computeIfAbsent(path, _ -> reply.get()));
    }

    /** Links to all GET endpoints that have no path parameters. */
    private Map<String, Object> index(List<Endpoint> allEndpoints) {
        Map<String, Object> links = new LinkedHashMap<>();
        allEndpoints.stream()
                .filter(endpoint -> !endpoint.isMutating()
                        && endpoint.pathParameters().isEmpty()
                        && !endpoint.path().isEmpty())
                .forEach(endpoint -> links.put(
                        endpoint.path(),
                        Map.of("href", prefix + "/api/v2/" + endpoint.path(), "title", endpoint.summary())));
        return Map.of("version", version, "links", links);
    }
}
