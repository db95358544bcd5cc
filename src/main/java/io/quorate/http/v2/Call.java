package io.quorate.http.v2;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.Uri;
import akka.http.scaladsl.model.IllegalUriException;
import akka.japi.Pair;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.observe.readmodel.HostMatch;
import io.quorate.http.ApiRequest;
import io.quorate.http.Caller;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.Permissions;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.Requester;
import io.quorate.service.api.v2.DocumentCodec;
import io.quorate.service.api.v2.ProblemCode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A request to an API v2 endpoint, whose query has been validated against the endpoint's declaration. */
public final class Call implements Requester {

    /** The parameter of {@link #resolveKey}. */
    public static final QueryParameter EXACT =
            QueryParameter.flag("exact", "Does not expand part of a host name to a known server.");

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    /** Every GET endpoint accepts this parameter without declaring it. */
    private static final String CONSISTENCY = "consistency";

    private final ApiRequest request;
    private final HttpRequest http;
    private final Map<String, String> path;
    private final List<Pair<String, String>> query;
    private final byte[] body;
    private final Caller caller;
    private final String id;

    public Call(Endpoint endpoint, ApiRequest request, byte[] body) {
        this.request = request;
        this.http = request.http();
        this.path = request.path();
        this.body = body;
        this.caller = request.caller();
        this.id = request.id();
        this.query = parseQuery(http);
        query.forEach(parameter -> validateParameter(endpoint, parameter.first(), parameter.second()));
        if (endpoint.isMutating()
                && !endpoint.traits().isConditional()
                && header("If-Match").isPresent()) {
            throw new Rejected(
                    ProblemCode.INVALID_PARAMETER, "this endpoint does not support If-Match; omit the header");
        }
    }

    /** See {@link ApiRequest#audit}. */
    public void audit(String name, Object value) {
        request.audit(name, value);
    }

    private static List<Pair<String, String>> parseQuery(HttpRequest http) {
        try {
            return http.getUri().query(StandardCharsets.UTF_8, Uri.RELAXED).toList();
        } catch (IllegalUriException e) {
            throw new Rejected(ProblemCode.INVALID_PARAMETER, "the query cannot be decoded");
        }
    }

    /** Rejects unknown parameters, so that a misspelt {@code dryRun} cannot cause a real change. */
    private static void validateParameter(Endpoint endpoint, String name, String value) {
        if (name.equals(CONSISTENCY) && !endpoint.isMutating()) {
            if (!value.equals("leader")) {
                throw Rejected.invalidParameter(name, value, "'leader', or omit the parameter");
            }
            return;
        }
        QueryParameter declaration = endpoint.queryParameters().stream()
                .filter(query -> query.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Rejected(
                        ProblemCode.INVALID_PARAMETER,
                        "unknown parameter '" + name + "'; this endpoint accepts "
                                + endpoint.queryParameters().stream()
                                        .map(QueryParameter::name)
                                        .toList()));
        if (!declaration.allowedValues().isEmpty()
                && !declaration.allowedValues().contains(value)) {
            throw Rejected.invalidParameter(name, value, "one of " + declaration.allowedValues());
        }
        if (declaration.kind() == QueryParameter.Kind.NUMBER
                && !NUMBER.matcher(value).matches()) {
            throw Rejected.invalidParameter(name, value, "a whole number");
        }
        if (declaration.kind() == QueryParameter.Kind.NUMBER && !declaration.isInRange(Long.parseLong(value))) {
            throw Rejected.invalidParameter(
                    name,
                    value,
                    declaration.min()
                            + declaration.max().map(max -> " to " + max).orElse(" or more"));
        }
    }

    public String path(String name) {
        String value = path.get(name);
        if (value == null) {
            throw new IllegalStateException("the endpoint has no path parameter " + name);
        }
        return value.strip();
    }

    public Optional<String> query(String name) {
        return query.stream()
                .filter(pair -> pair.first().equals(name))
                .map(pair -> pair.second().strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    public Optional<Long> numberParameter(String name) {
        return query(name).map(Long::parseLong);
    }

    public boolean isFlagSet(String name) {
        return query(name).filter("true"::equals).isPresent();
    }

    @Override
    public boolean isDryRun() {
        return query.contains(Pair.create(QueryParameter.DRY_RUN.name(), "true"));
    }

    @Override
    public boolean isRead() {
        return request.isRead();
    }

    /** Parses the body as the given record. */
    public <T> T body(Class<T> type) {
        try {
            return DocumentCodec.read(body, type);
        } catch (DocumentCodec.InvalidBodyException e) {
            throw new Rejected(ProblemCode.INVALID_BODY, e.explanation());
        }
    }

    Optional<String> header(String name) {
        return http.getHeader(name).map(HttpHeader::value);
    }

    /** Returns the request's path and query with the given parameter replaced. Used to build links. */
    String linkWithParameter(String name, String value) {
        akka.http.javadsl.model.Query otherParameters = akka.http.javadsl.model.Query.create(
                query.stream().filter(pair -> !pair.first().equals(name)).toList());
        return http.getUri().getPathString() + "?"
                + otherParameters.withParam(name, value).render(akka.http.javadsl.model.HttpCharsets.UTF_8);
    }

    @Override
    public String user() {
        return caller.user();
    }

    @Override
    public Permissions permissions() {
        return caller.permissions();
    }

    @Override
    public Caller caller() {
        return caller;
    }

    public HttpRequest http() {
        return http;
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public RequestRegistry.Request idempotentRequest(String description) {
        String requestLine = http.method().value() + " " + http.getUri().getPathString() + "?"
                + http.getUri().rawQueryString().orElse("");
        return RequestRegistry.Request.of(
                id, description, requestLine + " " + new String(body, StandardCharsets.UTF_8));
    }

    /**
     * Checks {@code If-Match} and {@code If-None-Match: *} against the current resource.
     *
     * @param current the document that a GET would return; empty if the resource does not exist
     */
    public void requireUnchanged(Optional<?> current) {
        Optional<String> etag = current.map(document -> EntityTags.of(DocumentCodec.toBytes(document)));
        header("If-Match").ifPresent(condition -> {
            if (etag.filter(currentTag -> EntityTags.matches(condition, currentTag))
                    .isEmpty()) {
                throw new Rejected(
                        ProblemCode.CHANGED_MEANWHILE,
                        "If-Match is " + condition + ", but the current ETag is " + etag.orElse("absent"));
            }
        });
        header("If-None-Match")
                .filter(condition -> etag.isPresent() && EntityTags.matches(condition, etag.get()))
                .ifPresent(condition -> {
                    throw new Rejected(
                            ProblemCode.CHANGED_MEANWHILE,
                            "If-None-Match is " + condition + ", but the current ETag is " + etag.orElse("absent"));
                });
    }

    /** Resolves a server that may be unknown, for an endpoint that takes {@link #EXACT}. */
    public CompletionStage<InstanceKey> resolveKey(FleetLookup fleet, String text) {
        return (isFlagSet(EXACT.name()) ? fleet.matching(HostMatch.EXACT) : fleet.of(this))
                .resolvePossiblyNew(fleet.parseKey("instance", text));
    }

    /** Resolves the server in the path, and checks the request's preconditions against its current document. */
    public CompletionStage<InstanceKey> resolveInstanceIfUnchanged(
            FleetLookup fleet, Function<InstanceKey, Optional<?>> current) {
        return fleet.of(this).resolveKey(path("instance")).thenApply(key -> {
            requireUnchanged(current.apply(key));
            return key;
        });
    }
}
