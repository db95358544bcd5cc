package io.quorate.http.v2;

import io.quorate.api.v2.ProblemCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The declaration and handler of one method on one path. Immutable: start with a factory such as {@link #get}, and
 * chain the other methods.
 *
 * @param path below {@code /api/v2}, such as {@code clusters/:cluster}; empty for the root
 * @param summary a short description for the OpenAPI document
 * @param queries the allowed query parameters; any other is rejected
 * @param request the type of the request body, if any
 * @param responses the successful responses
 * @param problems the possible errors, besides those that every endpoint has
 * @param handler empty if the handler is registered separately
 */
public record Endpoint(
        Method method,
        String path,
        String summary,
        List<Query> queries,
        Optional<Class<?>> request,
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
    public enum Form {
        DOCUMENT,
        PAGE,
        /** {@code text/event-stream}. */
        EVENTS,
        /** {@code application/octet-stream}. */
        FILE,
        /** JSON that no record describes. */
        UNTYPED,
        NOTHING
    }

    /** A successful response. */
    public record Success(int status, Form form, Class<?> type) {}

    /**
     * @param isLocal whether the receiving node handles the request instead of forwarding it
     * @param supportsDryRun whether the endpoint accepts {@code dryRun}
     * @param isConditional whether the endpoint accepts {@code If-Match}
     * @param isForWriters whether a read requires write access; changes always do
     */
    public record Traits(boolean isLocal, boolean supportsDryRun, boolean isConditional, boolean isForWriters) {
        static final Traits NONE = new Traits(false, false, false, false);
    }

    public Endpoint {
        queries = List.copyOf(queries);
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

    public boolean changes() {
        return method != Method.GET;
    }

    /** The names of the parameters in the path, in their order. */
    public List<String> parameters() {
        return Arrays.stream(path.split("/", -1))
                .filter(element -> element.startsWith(":"))
                .map(element -> element.substring(1))
                .toList();
    }

    public Endpoint takes(Query... more) {
        List<Query> all = new ArrayList<>(queries);
        all.addAll(Arrays.asList(more));
        return new Endpoint(method, path, summary, all, request, responses, problems, traits, handler);
    }

    public Endpoint takes(Class<?> body) {
        return new Endpoint(method, path, summary, queries, Optional.of(body), responses, problems, traits, handler);
    }

    public Endpoint answers(Class<?> document) {
        return answers(200, document);
    }

    public Endpoint answers(int status, Class<?> document) {
        return answers(new Success(status, Form.DOCUMENT, document));
    }

    public Endpoint answersPage(Class<?> item) {
        return answers(new Success(200, Form.PAGE, item)).takes(Paging.LIMIT, Paging.CURSOR);
    }

    public Endpoint answersNothing() {
        return answers(new Success(204, Form.NOTHING, Void.class));
    }

    public Endpoint answers(Success success) {
        List<Success> all = new ArrayList<>(responses);
        all.add(success);
        return new Endpoint(method, path, summary, queries, request, all, problems, traits, handler);
    }

    public Endpoint mayFail(ProblemCode... codes) {
        List<ProblemCode> all = new ArrayList<>(problems);
        all.addAll(Arrays.asList(codes));
        return new Endpoint(method, path, summary, queries, request, responses, all, traits, handler);
    }

    /** The receiving node handles the request instead of forwarding it to the leader. */
    public Endpoint servedLocally() {
        return with(new Traits(true, traits.supportsDryRun(), traits.isConditional(), traits.isForWriters()));
    }

    /** Accepts {@code dryRun}. */
    public Endpoint supportsDryRun() {
        return with(new Traits(traits.isLocal(), true, traits.isConditional(), traits.isForWriters()))
                .takes(Query.DRY_RUN);
    }

    /** Accepts {@code If-Match} and {@code If-None-Match: *}. */
    public Endpoint conditional() {
        return with(new Traits(traits.isLocal(), traits.supportsDryRun(), true, traits.isForWriters()))
                .mayFail(ProblemCode.CHANGED_MEANWHILE);
    }

    /** Requires write access for a read, for example because the response exposes data from the databases. */
    public Endpoint forWriters() {
        return with(new Traits(traits.isLocal(), traits.supportsDryRun(), traits.isConditional(), true));
    }

    /** Whether read-only callers are refused. */
    public boolean isForWritersOnly() {
        return changes() || traits.isForWriters();
    }

    private Endpoint with(Traits changed) {
        return new Endpoint(method, path, summary, queries, request, responses, problems, changed, handler);
    }

    /** Sets a handler that responds immediately, from memory. */
    public Endpoint handledBy(Function<Call, Reply> read) {
        return handledAsyncBy(call -> CompletableFuture.completedFuture(read.apply(call)));
    }

    public Endpoint handledAsyncBy(Handler asyncHandler) {
        return new Endpoint(
                method, path, summary, queries, request, responses, problems, traits, Optional.of(asyncHandler));
    }
}
