package io.quorate.http.v2;

import io.quorate.service.api.v2.ProblemCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The declaration and handler of one HTTP method on one path. Immutable: start with a factory such as {@link #get}, and
 * chain the other methods.
 *
 * @param path below {@code /api/v2}, such as {@code clusters/:cluster}; empty for the root
 * @param summary a short description for the OpenAPI document
 * @param queryParameters the allowed query parameters; any other is rejected
 * @param requestType the type of the request body, if any
 * @param responses the successful responses
 * @param problems the possible errors, besides those that every endpoint has
 * @param handler empty if the handler is registered separately
 */
public record Endpoint(
        Method method,
        String path,
        String summary,
        List<QueryParameter> queryParameters,
        Optional<Class<?>> requestType,
        List<Success> responses,
        List<ProblemCode> problems,
        Traits traits,
        Optional<Handler> handler) {

    public enum Method {
        GET,
        PUT,
        PATCH,
        POST,
        DELETE
    }

    /** Handles a request that has been validated against the declaration. */
    @FunctionalInterface
    public interface Handler {
        CompletionStage<Reply> handle(Call call);
    }

    /** The format of a response body. */
    public enum BodyFormat {
        DOCUMENT,
        PAGE,
        /** {@code text/event-stream}. */
        EVENTS,
        /** {@code application/octet-stream}. */
        FILE,
        /** JSON that no record describes. */
        UNTYPED,
        NO_CONTENT
    }

    /** A successful response. */
    public record Success(int status, BodyFormat bodyFormat, Class<?> type) {}

    /**
     * @param isLocal whether the receiving node handles the request instead of forwarding it
     * @param supportsDryRun whether the endpoint accepts {@code dryRun}
     * @param isConditional whether the endpoint accepts {@code If-Match}
     * @param readRequiresWriteAccess whether the caller needs write access even for a GET; other methods always need it
     */
    public record Traits(
            boolean isLocal, boolean supportsDryRun, boolean isConditional, boolean readRequiresWriteAccess) {
        static final Traits NONE = new Traits(false, false, false, false);
    }

    public Endpoint {
        queryParameters = List.copyOf(queryParameters);
        responses = List.copyOf(responses);
        problems = List.copyOf(problems);
    }

    private static Endpoint of(Method method, String path, String summary) {
        return new Endpoint(
                method,
                path,
                summary,
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Traits.NONE,
                Optional.empty());
    }

    public static Endpoint get(String path, String summary) {
        return of(Method.GET, path, summary);
    }

    public static Endpoint put(String path, String summary) {
        return of(Method.PUT, path, summary);
    }

    public static Endpoint patch(String path, String summary) {
        return of(Method.PATCH, path, summary);
    }

    public static Endpoint post(String path, String summary) {
        return of(Method.POST, path, summary);
    }

    public static Endpoint delete(String path, String summary) {
        return of(Method.DELETE, path, summary);
    }

    public boolean isMutating() {
        return method != Method.GET;
    }

    /** The names of the parameters in the path, in their order. */
    public List<String> pathParameters() {
        return Arrays.stream(path.split("/", -1))
                .filter(element -> element.startsWith(":"))
                .map(element -> element.substring(1))
                .toList();
    }

    public Endpoint takes(QueryParameter... additionalParameters) {
        List<QueryParameter> combined = new ArrayList<>(queryParameters);
        combined.addAll(Arrays.asList(additionalParameters));
        return new Endpoint(method, path, summary, combined, requestType, responses, problems, traits, handler);
    }

    public Endpoint takes(Class<?> body) {
        return new Endpoint(
                method, path, summary, queryParameters, Optional.of(body), responses, problems, traits, handler);
    }

    public Endpoint returns(Class<?> document) {
        return returns(200, document);
    }

    public Endpoint returns(int status, Class<?> document) {
        return returns(new Success(status, BodyFormat.DOCUMENT, document));
    }

    public Endpoint returnsPage(Class<?> item) {
        return returns(new Success(200, BodyFormat.PAGE, item)).takes(Paging.LIMIT, Paging.CURSOR);
    }

    public Endpoint returnsNoContent() {
        return returns(new Success(204, BodyFormat.NO_CONTENT, Void.class));
    }

    public Endpoint returns(Success success) {
        List<Success> combined = new ArrayList<>(responses);
        combined.add(success);
        return new Endpoint(method, path, summary, queryParameters, requestType, combined, problems, traits, handler);
    }

    public Endpoint mayFailWith(ProblemCode... codes) {
        List<ProblemCode> combined = new ArrayList<>(problems);
        combined.addAll(Arrays.asList(codes));
        return new Endpoint(method, path, summary, queryParameters, requestType, responses, combined, traits, handler);
    }

    /** The receiving node handles the request instead of forwarding it to the leader. */
    public Endpoint servedLocally() {
        return withTraits(
                new Traits(true, traits.supportsDryRun(), traits.isConditional(), traits.readRequiresWriteAccess()));
    }

    /** Accepts {@code dryRun}. */
    public Endpoint supportsDryRun() {
        return withTraits(new Traits(traits.isLocal(), true, traits.isConditional(), traits.readRequiresWriteAccess()))
                .takes(QueryParameter.DRY_RUN);
    }

    /** Accepts {@code If-Match} and {@code If-None-Match: *}. */
    public Endpoint supportsConditionalRequests() {
        return withTraits(new Traits(traits.isLocal(), traits.supportsDryRun(), true, traits.readRequiresWriteAccess()))
                .mayFailWith(ProblemCode.CHANGED_MEANWHILE);
    }

    /** Requires write access for a read, for example because the response exposes data from the databases. */
    public Endpoint requiringWriteAccess() {
        return withTraits(new Traits(traits.isLocal(), traits.supportsDryRun(), traits.isConditional(), true));
    }

    /** Whether read-only callers are refused. */
    public boolean requiresWriteAccess() {
        return isMutating() || traits.readRequiresWriteAccess();
    }

    private Endpoint withTraits(Traits newTraits) {
        return new Endpoint(
                method, path, summary, queryParameters, requestType, responses, problems, newTraits, handler);
    }

    /** Sets a handler that responds immediately, from memory. */
    public Endpoint handledBy(Function<Call, Reply> syncHandler) {
        return handledAsyncBy(call -> CompletableFuture.completedFuture(syncHandler.apply(call)));
    }

    public Endpoint handledAsyncBy(Handler asyncHandler) {
        return new Endpoint(
                method,
                path,
                summary,
                queryParameters,
                requestType,
                responses,
                problems,
                traits,
                Optional.of(asyncHandler));
    }
}
