package io.quorate.http.routing;

import io.quorate.http.ApiRequest;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.Authorizer;
import io.quorate.service.FleetLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Checks the servers that a request names, for the routes of {@link RouteAccess#SERVER_OPERATOR}. */
record NamedServers(FleetLookup fleet) {

    /** Fails unless the caller is an operator of each server's cluster. Names resolve as they do in the handlers. */
    CompletionStage<Void> requireOperator(ApiRequest request) {
        Authorizer authorizer = new Authorizer(fleet);
        return CompletableFuture.allOf(resolve(request).stream()
                .map(server -> server.thenAccept(key -> authorizer.requireOperator(request, key))
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    private List<CompletionStage<InstanceKey>> resolve(ApiRequest request) {
        List<CompletionStage<InstanceKey>> servers = new ArrayList<>();
        if (request.hasPathParameter("instance")) {
            servers.add(fleet.of(request).resolveKey(request.path("instance").strip()));
            request.queryValues("with")
                    .forEach(other -> servers.add(fleet.of(request).resolveKey("with", other)));
        } else {
            PathLookup lookup = new PathLookup(fleet);
            servers.add(lookup.key(request));
            if (request.hasPathParameter("belowHost")) {
                servers.add(lookup.key(request, "belowHost", "belowPort"));
            }
        }
        return servers;
    }
}
