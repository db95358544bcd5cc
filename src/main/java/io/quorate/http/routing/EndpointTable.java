package io.quorate.http.routing;

import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpMethods;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Indexes the endpoints by the first element of their path, because trying two hundred routes in turn would cost more
 * than most responses. Patterns have the form {@code instance/:host/:port}. The first matching pattern wins, so
 * register patterns with literal elements before those with parameters.
 */
public final class EndpointTable {

    /** Responds immediately, from memory. */
    @FunctionalInterface
    public interface SyncHandler {
        ApiResponse handle(ApiRequest request);
    }

    @FunctionalInterface
    public interface AsyncHandler {
        CompletionStage<ApiResponse> handle(ApiRequest request);
    }

    /** Which node serves a request. */
    public enum Routing {
        /** The node that received the request. */
        LOCAL,
        /**
         * The node that received the request, once it has probed all servers after start-up. Before that, the leader
         * serves the request ({@link StartupPeriod}).
         */
        LOCAL_AFTER_STARTUP,
        /** The leader. Other nodes forward the request. */
        LEADER,
        /** The leader if one is known, and otherwise the node that received the request. */
        LEADER_IF_KNOWN
    }

    /** Whether an endpoint makes changes, and the access that it requires. */
    public enum Effect {
        READ,
        /** A read that requires write access, for example because orchestrator requires it. */
        PRIVILEGED_READ,
        /** Requires write access. */
        CHANGE
    }

    /**
     * One entry of the table.
     *
     * @param requiredMethod empty for API v1 endpoints, which accept both GET and POST
     * @param supportsDryRun whether {@code dryRun=true} is passed to the handler, which must honour or refuse it
     */
    public record Endpoint(
            List<String> pattern,
            Effect effect,
            Routing routing,
            Optional<HttpMethod> requiredMethod,
            ErrorFormat errorFormat,
            boolean supportsDryRun,
            AsyncHandler handler) {

        public boolean isChange() {
            return effect == Effect.CHANGE;
        }

        boolean requiresWriteAccess() {
            return effect != Effect.READ;
        }

        /**
         * API v1 endpoints accept both GET and POST, because orchestrator's clients send GET even for changes. HEAD is
         * accepted only for reads.
         */
        boolean accepts(HttpMethod method) {
            return requiredMethod
                    .map(acceptedMethod -> acceptedMethod.equals(method)
                            || (acceptedMethod.equals(HttpMethods.GET) && method.equals(HttpMethods.HEAD)))
                    .orElseGet(() -> method.equals(HttpMethods.GET)
                            || method.equals(HttpMethods.POST)
                            || (method.equals(HttpMethods.HEAD) && !isChange()));
        }

        public boolean isV2() {
            return pattern.get(0).equals("v2");
        }

        /**
         * The type under which a request is audited: in API v1 the first path element, and in API v2 the method and the
         * path without its parameters.
         */
        String auditType() {
            String literalPath =
                    pattern.stream().filter(element -> !element.startsWith(":")).collect(Collectors.joining("/"));
            return isV2() ? requiredMethod.map(HttpMethod::value).orElse("") + " " + literalPath : pattern.get(0);
        }

        Optional<Map<String, String>> match(List<String> path) {
            if (path.size() != pattern.size()) {
                return Optional.empty();
            }
            Map<String, String> parameters = new HashMap<>();
            for (int i = 0; i < path.size(); i++) {
                String patternElement = pattern.get(i);
                if (patternElement.startsWith(":") && !path.get(i).isEmpty()) {
                    parameters.put(patternElement.substring(1), path.get(i));
                } else if (!patternElement.equals(path.get(i))) {
                    return Optional.empty();
                }
            }
            return Optional.of(parameters);
        }
    }

    /** A matching endpoint and the values of its path parameters. */
    record Match(Endpoint endpoint, Map<String, String> parameters) {}

    private final Map<String, List<Endpoint>> endpointsByFirstElement = new HashMap<>();

    /** Registers a read that is served from memory. */
    public void read(String pattern, SyncHandler handler) {
        readAsync(pattern, request -> CompletableFuture.completedFuture(handler.handle(request)));
    }

    /** Registers a read that has to wait for its result. */
    public void readAsync(String pattern, AsyncHandler handler) {
        add(pattern, Effect.READ, Routing.LOCAL_AFTER_STARTUP, Optional.empty(), ErrorFormat.ENVELOPE, handler);
    }

    /** Registers a read of this node's own state, which is not forwarded during start-up. */
    public void readLocal(String pattern, SyncHandler handler) {
        add(
                pattern,
                Effect.READ,
                Routing.LOCAL,
                Optional.empty(),
                ErrorFormat.ENVELOPE,
                request -> CompletableFuture.completedFuture(handler.handle(request)));
    }

    /** Like {@link #read}, but requires write access. */
    public void privilegedRead(String pattern, SyncHandler handler) {
        privilegedReadAsync(pattern, request -> CompletableFuture.completedFuture(handler.handle(request)));
    }

    /** Like {@link #readAsync}, but requires write access. */
    public void privilegedReadAsync(String pattern, AsyncHandler handler) {
        add(
                pattern,
                Effect.PRIVILEGED_READ,
                Routing.LOCAL_AFTER_STARTUP,
                Optional.empty(),
                ErrorFormat.ENVELOPE,
                handler);
    }

    /** Registers a read that the leader serves and that requires write access. */
    public void privilegedReadOnLeader(String pattern, AsyncHandler handler) {
        add(pattern, Effect.PRIVILEGED_READ, Routing.LEADER, Optional.empty(), ErrorFormat.ENVELOPE, handler);
    }

    /** Registers a read that the leader serves, or this node if no leader is known. */
    public void readOnLeader(String pattern, SyncHandler handler) {
        add(
                pattern,
                Effect.READ,
                Routing.LEADER_IF_KNOWN,
                Optional.empty(),
                ErrorFormat.ENVELOPE,
                request -> CompletableFuture.completedFuture(handler.handle(request)));
    }

    /** Registers a change that the leader makes. */
    public void change(String pattern, AsyncHandler handler) {
        add(pattern, Effect.CHANGE, Routing.LEADER, Optional.empty(), ErrorFormat.ENVELOPE, handler);
    }

    /** Like {@link #change}, for a handler that supports {@code dryRun=true}. */
    public void changeWithDryRun(String pattern, AsyncHandler handler) {
        add(pattern, Effect.CHANGE, Routing.LEADER, Optional.empty(), ErrorFormat.ENVELOPE, true, handler);
    }

    /** Registers a change that is not forwarded, because it affects only this node or any node can make it. */
    public void changeLocal(String pattern, AsyncHandler handler) {
        add(pattern, Effect.CHANGE, Routing.LOCAL, Optional.empty(), ErrorFormat.ENVELOPE, handler);
    }

    /** Registers a response that is computed once and is the same for all callers. */
    public void constant(String pattern, Supplier<ApiResponse> value) {
        ApiResponse apiResponse = value.get();
        readLocal(pattern, request -> apiResponse);
    }

    public void addV2(HttpMethod method, String pattern, Effect effect, Routing routing, AsyncHandler handler) {
        add(pattern, effect, routing, Optional.of(method), ErrorFormat.PROBLEM, true, handler);
    }

    private void add(
            String pattern,
            Effect effect,
            Routing routing,
            Optional<HttpMethod> requiredMethod,
            ErrorFormat errorFormat,
            AsyncHandler handler) {
        add(pattern, effect, routing, requiredMethod, errorFormat, false, handler);
    }

    private void add(
            String pattern,
            Effect effect,
            Routing routing,
            Optional<HttpMethod> requiredMethod,
            ErrorFormat errorFormat,
            boolean supportsDryRun,
            AsyncHandler handler) {
        List<String> elements = List.of(pattern.split("/"));
        endpointsByFirstElement
                .computeIfAbsent(indexKey(elements), k -> new ArrayList<>())
                .add(new Endpoint(elements, effect, routing, requiredMethod, errorFormat, supportsDryRun, handler));
    }

    /** All API v2 paths start with {@code v2}, so they are indexed by their first two elements. */
    private static String indexKey(List<String> path) {
        return path.get(0).equals("v2") && path.size() > 1 ? "v2/" + path.get(1) : path.get(0);
    }

    private Stream<Endpoint> candidates(List<String> path) {
        return path.isEmpty()
                ? Stream.empty()
                : endpointsByFirstElement.getOrDefault(indexKey(path), List.of()).stream();
    }

    /**
     * Finds the first endpoint that matches the path and accepts the method.
     *
     * @param path the decoded path elements
     */
    public Optional<Match> find(List<String> path, HttpMethod method) {
        return candidates(path)
                .filter(endpoint -> endpoint.accepts(method))
                .flatMap(endpoint -> endpoint.match(path).map(parameters -> new Match(endpoint, parameters)).stream())
                .findFirst();
    }

    /** The methods that an API v2 path accepts; empty for an unknown path. */
    List<String> allowedMethods(List<String> path) {
        return candidates(path)
                .filter(endpoint -> endpoint.match(path).isPresent())
                .flatMap(endpoint -> endpoint.requiredMethod().map(HttpMethod::value).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** All endpoints, for tests and documentation. */
    public List<Endpoint> endpoints() {
        return endpointsByFirstElement.values().stream().flatMap(List::stream).toList();
    }

    /** All patterns, for tests and documentation. */
    public List<String> patterns() {
        return endpointsByFirstElement.values().stream()
                .flatMap(List::stream)
                .map(endpoint -> String.join("/", endpoint.pattern()))
                .sorted()
                .toList();
    }
}
