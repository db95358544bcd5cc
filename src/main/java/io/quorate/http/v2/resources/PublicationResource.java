package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.service.FleetLookup;
import io.quorate.service.Publication;
import io.quorate.service.api.v2.MiscDocuments.Published;
import io.quorate.service.api.v2.MiscDocuments.PublishedPair;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Publishes the primaries of clusters in the key-value store. */
record PublicationResource(FleetLookup fleet, Publication publication) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post("publications", "Writes the primaries of all clusters to the key-value store")
                        .returns(Published.class)
                        .mayFailWith(REFUSED)
                        .supportsDryRun()
                        .handledAsyncBy(call -> publish(call, () -> fleet.view().clusters())),
                Endpoint.post("clusters/:cluster/publication", "Writes a cluster's primary to the key-value store")
                        .returns(Published.class)
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED)
                        .supportsDryRun()
                        .handledAsyncBy(call -> publish(call, () -> List.of(fleet.cluster(call.path("cluster"))))));
    }

    private CompletionStage<Reply> publish(Call call, Supplier<Collection<ClusterView>> clusters) {
        return publication
                .publish(call, clusters)
                .thenApply(result -> Reply.of(new Published(new TreeMap<>(result.pairs())
                        .entrySet().stream()
                                .map(pair -> new PublishedPair(pair.getKey(), pair.getValue()))
                                .toList())));
    }
}
