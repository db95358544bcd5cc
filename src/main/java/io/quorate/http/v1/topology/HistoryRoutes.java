package io.quorate.http.v1.topology;

import io.quorate.api.GoDuration;
import io.quorate.api.Json;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Proposals;
import io.quorate.readmodel.TopologyRecorder;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/** Records what topologies look like now. */
public final class HistoryRoutes {

    private final Lookup lookup;
    private final Proposals proposals;

    public HistoryRoutes(Lookup lookup, Proposals proposals) {
        this.lookup = lookup;
        this.proposals = proposals;
    }

    public void addTo(EndpointTable table) {
        table.change("snapshot-topologies", this::take);
    }

    private CompletionStage<Answer> take(ApiRequest request) {
        Instant begun = lookup.now();
        return proposals
                .proposeAll(
                        TopologyRecorder.changes(lookup.view(), begun),
                        Answer.ok("Topology Snapshot completed", Json.nothing()))
                .thenApply(done -> Answer.ok(
                        "Topology Snapshot completed",
                        Json.string("Took " + GoDuration.text(Duration.between(begun, lookup.now())))));
    }
}
