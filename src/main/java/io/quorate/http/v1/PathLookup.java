package io.quorate.http.v1;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.HostMatch;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v1.KeyJson;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Parses the servers and clusters in an API v1 path. */
public record PathLookup(FleetLookup fleet) {

    /** The limit of RFC 1035. */
    private static final int MAX_HOST_LENGTH = 255;

    public Instant now() {
        return fleet.now();
    }

    public FleetView view() {
        return fleet.view();
    }

    /**
     * Resolves the server in {@code :host} and {@code :port}. Expands a partial host name to the full name, unless the
     * query has {@code exact=true}.
     */
    public CompletionStage<InstanceKey> key(ApiRequest request) {
        return asSubject(request, key(request, "host", "port"));
    }

    private static CompletionStage<InstanceKey> asSubject(ApiRequest request, CompletionStage<InstanceKey> subject) {
        return subject.thenApply(key -> {
            request.setSubject(key);
            return key;
        });
    }

    /** Like {@link #key}, for a server that may be new although its name is part of a known name. */
    public CompletionStage<InstanceKey> possiblyNewKey(ApiRequest request) {
        FleetLookup lookup = isExact(request) ? fleet.matching(HostMatch.EXACT) : fleet;
        return asSubject(request, lookup.resolvePossiblyNew(literalKey(request, "host", "port")));
    }

    private static boolean isExact(ApiRequest request) {
        return request.query("exact").equals("true");
    }

    public CompletionStage<InstanceKey> key(ApiRequest request, String hostParameter, String portParameter) {
        InstanceKey key = literalKey(request, hostParameter, portParameter);
        return isExact(request)
                ? fleet.matching(HostMatch.EXACT).resolvePossiblyNew(key)
                : fleet.of(request).resolve(key);
    }

    /**
     * Resolves a server written as {@code host}, {@code host:port} or {@code [v6]:port}.
     *
     * @param fuzzy whether the domain may be left out
     */
    public CompletionStage<InstanceKey> parseAndResolve(String text, boolean fuzzy) {
        InstanceKey parsedKey = InstanceKey.parse(text, fleet.defaultPort())
                .filter(key -> key.port() <= 65_535)
                .orElseThrow(() -> new BadRequest("Cannot parse address: '" + text + "'; expected host or host:port"));
        requireValidLength(parsedKey.host());
        return fuzzy
                ? fleet.resolve(parsedKey)
                : fleet.matching(HostMatch.EXACT).resolvePossiblyNew(parsedKey);
    }

    /**
     * Returns the server in the path. A partial host name is matched against the known servers, but DNS is not
     * queried, so that a server can be forgotten even if its name is outdated.
     */
    public InstanceKey unresolvedKey(ApiRequest request) {
        InstanceKey parsedKey = literalKey(request, "host", "port");
        InstanceKey key = isExact(request) ? parsedKey : fleet.resolveWithoutDns(parsedKey);
        request.setSubject(key);
        return key;
    }

    /** The server as written in the path, except that the brackets of an IPv6 address are removed. */
    public InstanceKey literalKey(ApiRequest request, String hostParameter, String portParameter) {
        String host = withoutBrackets(request.path(hostParameter).strip());
        String port = request.path(portParameter).strip();
        Optional<Long> portNumber = request.parseInteger(port).filter(n -> n >= 0 && n <= 65_535);
        if (portNumber.isEmpty()) {
            throw new BadRequest("Invalid port: " + port + " is not a number between 0 and 65535");
        }
        if (host.isEmpty()) {
            throw new BadRequest("Empty hostname: expected host/port");
        }
        requireValidLength(host);
        InstanceKey key = new InstanceKey(host, portNumber.get().intValue());
        if (request.subject().isEmpty()) {
            request.setSubject(key);
        }
        return key;
    }

    /** Rejects a host name that is too long to exist in DNS, so that it is never stored. */
    private static void requireValidLength(String host) {
        if (host.length() > MAX_HOST_LENGTH) {
            throw new BadRequest("Invalid host: '" + host.substring(0, 40) + "…' has " + host.length()
                    + " characters, but at most " + MAX_HOST_LENGTH + " are allowed");
        }
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /** Finds the cluster from {@code :clusterHint}, {@code :clusterName}, or {@code :host} and {@code :port}. */
    public ClusterView cluster(ApiRequest request) {
        return fleet.of(request).cluster(clusterHint(request));
    }

    public Optional<ClusterView> findCluster(ApiRequest request, String hint) {
        return fleet.of(request).findCluster(hint);
    }

    /** The cluster name, alias or server in the path. */
    public String clusterHint(ApiRequest request) {
        for (String name : new String[] {"clusterHint", "clusterName"}) {
            if (request.hasPathParameter(name)) {
                return request.path(name).strip();
            }
        }
        return literalKey(request, "host", "port").toString();
    }

    /** Finds the cluster whose alias is exactly {@code :clusterAlias}. */
    public ClusterView clusterByAlias(ApiRequest request) {
        String alias = request.path("clusterAlias").strip();
        return view().clusterByAlias(alias)
                .orElseThrow(() ->
                        new BadRequest("No cluster found for alias " + alias + "; Unable to determine cluster name"));
    }

    /** Applies the change to the server in the path, and answers with a message and the server's key. */
    public CompletionStage<ApiResponse> applyChange(
            ApiRequest request,
            Function<InstanceKey, CompletionStage<?>> action,
            Function<InstanceKey, String> message) {
        return key(request)
                .thenCompose(key -> action.apply(key)
                        .thenApply(done ->
                                ApiResponse.ok(message.apply(key), fleet.warningsIfUnknown(key), KeyJson.of(key))));
    }

    /** The instance in a path, and the target if the path has one. */
    public record InstanceAndTarget(InstanceKey instance, Optional<InstanceKey> optionalTarget) {
        public InstanceKey target() {
            return optionalTarget.orElseThrow();
        }
    }

    public CompletionStage<InstanceAndTarget> instanceAndTarget(ApiRequest request) {
        String prefix = request.hasPathParameter("siblingHost") ? "sibling" : "below";
        return key(request).thenCombine(optionalKey(request, prefix), InstanceAndTarget::new);
    }

    /**
     * Resolves a second server in the path, if there is one. For the prefix {@code below}, for example, the server is
     * in the parameters {@code belowHost} and {@code belowPort}.
     */
    public CompletionStage<Optional<InstanceKey>> optionalKey(ApiRequest request, String parameterPrefix) {
        return request.hasPathParameter(parameterPrefix + "Host")
                ? key(request, parameterPrefix + "Host", parameterPrefix + "Port")
                        .thenApply(Optional::of)
                : CompletableFuture.completedFuture(Optional.empty());
    }
}
