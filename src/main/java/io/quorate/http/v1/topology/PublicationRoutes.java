package io.quorate.http.v1.topology;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.service.Publication;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.RegistrationJson;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Publishes the primaries of clusters in the key-value store, for proxies and scripts. */
public record PublicationRoutes(PathLookup lookup, Publication publication) {

    public void addTo(EndpointTable table) {
        table.change(
                "submit-masters-to-kv-stores",
                r -> submit(r, () -> lookup.view().clusters()));
        table.change("submit-masters-to-kv-stores/:clusterHint", r -> submit(r, () -> List.of(lookup.cluster(r))));
    }

    private CompletionStage<ApiResponse> submit(ApiRequest request, Supplier<Collection<ClusterView>> clusters) {
        return publication
                .publish(request, clusters)
                .thenApply(result -> ApiResponse.ok(
                        "Submitted " + result.primaryCount() + " masters",
                        request.hasPathParameter("clusterHint") && result.primaryCount() == 0
                                ? List.of("The cluster has no reachable, writable primary, so nothing was published")
                                : List.of(),
                        Json.arrayOrNull(result.pairs().entrySet(), RegistrationJson::writeKeyValuePair)));
    }
}
