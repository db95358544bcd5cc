package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.REFUSED;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.api.v2.SubmissionDocuments.Published;
import io.quorate.api.v2.SubmissionDocuments.PublishedPair;
import io.quorate.http.Rejected;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Publication;
import io.quorate.http.v2.Reply;
import io.quorate.readmodel.ClusterView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Writing the primaries of clusters to the key-value store. */
final class PublicationResource {

    private final Finding finding;
    private final Changes changes;
    private final Publication publication;

    PublicationResource(Finding finding, Changes changes, Publication publication) {
        this.finding = finding;
        this.changes = changes;
        this.publication = publication;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post("publications", "Writes the primaries of all clusters to the key-value store")
                        .answers(Published.class)
                        .mayFail(REFUSED)
                        .canBeTried()
                        .asks(call -> publish(call, () -> finding.view().clusters())),
                Endpoint.post("clusters/:cluster/publication", "Writes its primary to the key-value store")
                        .answers(Published.class)
                        .mayFail(UNKNOWN_CLUSTER, REFUSED)
                        .canBeTried()
                        .asks(call -> publish(call, () -> List.of(finding.cluster(call)))));
    }

    private CompletionStage<Reply> publish(Call call, Supplier<Collection<ClusterView>> clusters) {
        return publication.of(clusters).thenCompose(found -> {
            Map<String, String> pairs = new TreeMap<>(found.pairs());
            Reply done = Reply.of(new Published(pairs.entrySet().stream()
                    .map(pair -> new PublishedPair(pair.getKey(), pair.getValue()))
                    .toList()));
            found.objection().ifPresent(objection -> {
                throw new Rejected(REFUSED, "cannot publish: " + objection);
            });
            return pairs.isEmpty()
                    ? CompletableFuture.completedFuture(done)
                    : changes.make(call, found.change(), (state, id) -> done);
        });
    }
}
