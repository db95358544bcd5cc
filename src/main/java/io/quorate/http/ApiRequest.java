package io.quorate.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.Query;
import akka.http.javadsl.model.Uri;
import akka.http.scaladsl.model.IllegalUriException;
import akka.japi.Pair;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.model.InstanceKey;
import io.quorate.model.users.Permissions;
import io.quorate.service.Requester;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** A request that matched an endpoint. Path parameters are already decoded; the query is parsed on first use. */
public final class ApiRequest implements Requester {

    /** The number of rows per page in API v1. */
    public static final int PAGE_SIZE = 20;

    private static final long MAX_PAGE = 1_000_000;

    private static final Pattern DRY_RUN_NAME = Pattern.compile("(?i)dry[-_]?run");
    private static final Pattern FALSE_VALUE = Pattern.compile("(?i)false|no|off|0");
    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,18}");

    private final HttpRequest http;
    private final Map<String, String> path;
    private final Caller caller;
    private final String id;
    private final boolean isRead;
    private volatile Optional<InstanceKey> subject = Optional.empty();
    private final Map<String, String> auditArguments = new ConcurrentHashMap<>();
    private volatile Optional<Query> query = Optional.empty();

    public ApiRequest(HttpRequest http, Map<String, String> path, Caller caller, String id) {
        this(http, path, caller, id, /* isRead= */ false);
    }

    public ApiRequest(HttpRequest http, Map<String, String> path, Caller caller, String id, boolean isRead) {
        this.http = http;
        this.path = path;
        this.caller = caller;
        this.id = id;
        this.isRead = isRead;
    }

    @Override
    public boolean isRead() {
        return isRead;
    }

    /** Returns a path parameter, which the endpoint's pattern must declare. */
    public String path(String name) {
        String value = path.get(name);
        if (value == null) {
            throw new IllegalStateException("the endpoint has no path parameter " + name);
        }
        return value;
    }

    /** All path parameters by name. */
    public Map<String, String> path() {
        return path;
    }

    public boolean hasPathParameter(String name) {
        return path.containsKey(name);
    }

    /** The first value of the query parameter, trimmed; an empty string if it is absent. */
    public String query(String name) {
        return parsedQuery().get(name).map(String::strip).orElse("");
    }

    /** All values of the query parameter that are not blank, trimmed. */
    public List<String> queryValues(String name) {
        return parsedQuery().getAll(name).stream()
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    @Override
    public boolean isDryRun() {
        return parsedQuery().getAll("dryRun").stream()
                .anyMatch(value -> value.strip().equals("true"));
    }

    /**
     * Rejects a parameter that looks like a request for a dry run but is not exactly {@code dryRun=true}, such as
     * {@code dry-run=1}. The parameter would otherwise be ignored, and the change carried out.
     */
    public void rejectMisspeltDryRun() {
        for (Pair<String, String> parameter : parsedQuery().toList()) {
            if (DRY_RUN_NAME.matcher(parameter.first()).matches()
                    && !FALSE_VALUE.matcher(parameter.second()).matches()
                    && !isDryRun()) {
                throw new BadRequest("Invalid " + parameter.first() + "=" + parameter.second()
                        + ": expected dryRun=true or dryRun=false; nothing was changed");
            }
        }
    }

    /** The plan ID from a dry run. If present, the request may run only that plan. */
    public Optional<String> planId() {
        return Optional.of(query("planId")).filter(id -> !id.isEmpty());
    }

    private Query parsedQuery() {
        Optional<Query> cachedQuery = query;
        if (cachedQuery.isPresent()) {
            return cachedQuery.get();
        }
        try {
            Query newQuery = http.getUri().query(StandardCharsets.UTF_8, Uri.RELAXED);
            query = Optional.of(newQuery);
            return newQuery;
        } catch (IllegalUriException e) {
            throw new BadRequest("The query string cannot be parsed; encode it as application/x-www-form-urlencoded");
        }
    }

    /** Parses a path parameter as a whole number. */
    public long integerPathParameter(String name) {
        return parseInteger(path(name))
                .orElseThrow(() -> new BadRequest("Invalid " + name + ": '" + path(name) + "' is not a whole number"));
    }

    public Optional<Long> parseInteger(String text) {
        return INTEGER.matcher(text).matches() ? Optional.of(Long.parseLong(text)) : Optional.empty();
    }

    /** The ID that identifies retries: {@code X-Request-Id}, {@code Idempotency-Key}, or a generated ID. */
    @Override
    public String id() {
        return id;
    }

    /** Describes this request for the {@link RequestRegistry}, which recognizes retries. */
    @Override
    public RequestRegistry.Request idempotentRequest(String description) {
        return RequestRegistry.Request.of(
                id,
                description,
                http.getUri().getPathString() + "?"
                        + http.getUri().rawQueryString().orElse(""));
    }

    /** The requested page number. A negative or non-numeric value selects the first page. */
    public long page() {
        long page = hasPathParameter("page") ? parseInteger(path("page")).orElse(0L) : 0;
        return Math.max(0, Math.min(page, MAX_PAGE));
    }

    /** The server that the request concerns, once the handler has determined it. */
    public Optional<InstanceKey> subject() {
        return subject;
    }

    public void setSubject(InstanceKey key) {
        subject = Optional.of(key);
    }

    public Map<String, String> auditArguments() {
        return Map.copyOf(auditArguments);
    }

    /** Stores a fact with the request's audit record, so that the timeline can describe the request. No secrets. */
    public void audit(String name, Object value) {
        auditArguments.put(name, value.toString());
    }

    public HttpRequest http() {
        return http;
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public String user() {
        return caller.user();
    }

    @Override
    public Permissions permissions() {
        return caller.permissions();
    }

    /** Parses a query parameter as a number from 1 to {@code max}; empty if it is absent. */
    public Optional<Long> positiveQueryParameter(String name, long max) {
        String text = query(name);
        Optional<Long> number = parseInteger(text).filter(n -> n > 0 && n <= max);
        if (number.isEmpty() && !text.isEmpty()) {
            throw new BadRequest("Invalid " + name + ": '" + text + "' is not a number from 1 to " + max);
        }
        return number;
    }
}
