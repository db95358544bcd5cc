package io.quorate.http.v1.topology;

import io.quorate.api.Json;
import io.quorate.api.SubmissionJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Proposals;
import io.quorate.http.v2.Publication;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.port.Ports;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Publishing the heads of clusters in the key-value store, for proxies and scripts. */
public final class PublicationRoutes {

    private final Lookup lookup;
    private final Proposals proposals;
    private final Publication publication;

    public PublicationRoutes(Ports ports, Lookup lookup, Proposals proposals, Settings settings) {
        this.lookup = lookup;
        this.proposals = proposals;
        this.publication = new Publication(ports.hostNames(), () -> ports.log().state(), settings);
    }

    public void addTo(EndpointTable table) {
        table.change(
                "submit-masters-to-kv-stores",
                r -> submit(r, () -> lookup.view().clusters()));
        table.change("submit-masters-to-kv-stores/:clusterHint", r -> submit(r, () -> List.of(lookup.cluster(r))));
    }

    private CompletionStage<Answer> submit(ApiRequest request, Supplier<Collection<ClusterView>> clusters) {
        return publication.of(clusters).thenCompose(found -> published(request, found));
    }

    private CompletionStage<Answer> published(ApiRequest request, Publication.Pairs found) {
        found.objection().ifPresent(objection -> {
            throw new BadRequest("Cannot publish: " + objection);
        });
        String message = "Submitted " + found.heads() + " masters";
        return found.pairs().isEmpty()
                ? CompletableFuture.completedFuture(Answer.ok(message, Json.nothing()))
                : proposals.propose(
                        request,
                        found.change(),
                        id -> Answer.ok(message, Json.array(found.pairs().entrySet(), SubmissionJson::pair)));
    }
}
