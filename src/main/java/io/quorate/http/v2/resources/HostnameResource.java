package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.service.Failures;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.ResolvedHost;
import io.quorate.service.api.v2.ResolvedHost.Reachability;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** This node's host name resolution and connection tests. */
record HostnameResource(Ports ports, FleetLookup fleet) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("names", "This node's host name cache")
                        .returnsPage(ResolvedHost.class)
                        .servedLocally()
                        .handledBy(this::listCachedNames),
                Endpoint.get("names/:host", "Resolves a host name")
                        .returns(ResolvedHost.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::resolveName),
                Endpoint.delete("names", "Clears this node's host name cache")
                        .returnsNoContent()
                        .servedLocally()
                        .handledAsyncBy(this::clearCache),
                Endpoint.get("instances/:instance/connection", "Tests the connection from this node to a server")
                        .returns(Reachability.class)
                        .servedLocally()
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::testConnection));
    }

    private Reply listCachedNames(Call call) {
        return Paging.byName(
                call,
                List.copyOf(ports.hostNames().cache().entrySet()),
                Map.Entry::getKey,
                entry -> new ResolvedHost(entry.getKey(), entry.getValue()));
    }

    private CompletionStage<Reply> resolveName(Call call) {
        String name = call.path("host");
        return fleet.resolveHost(name).thenApply(host -> Reply.of(new ResolvedHost(name, host)));
    }

    private CompletionStage<Reply> clearCache(Call call) {
        ports.hostNames().clear();
        return CompletableFuture.completedFuture(Reply.noContent());
    }

    private CompletionStage<Reply> testConnection(Call call) {
        return fleet.of(call)
                .resolveKey(call.path("instance"))
                .thenCompose(key -> ports.hostNames()
                        .connect(key)
                        .handle((ignored, failure) -> Reply.of(new Reachability(
                                key.toString(),
                                failure == null,
                                Optional.ofNullable(failure).map(Failures::messageOf)))));
    }
}
