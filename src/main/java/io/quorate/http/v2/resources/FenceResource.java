package io.quorate.http.v2.resources;

import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.model.ServerStatus;
import io.quorate.service.FleetLookup;
import io.quorate.service.Recoveries;
import io.quorate.service.api.v2.FenceDocument;
import io.quorate.service.api.v2.ProblemCode;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Lists and releases fences. A fence keeps a server read-only after a failover. */
record FenceResource(FleetLookup fleet, Recoveries recoveries) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("fences", "Servers that are kept read-only after a failover")
                        .returnsPage(FenceDocument.class)
                        .handledBy(this::list),
                Endpoint.delete("instances/:instance/fence", "Releases the fence, if any; does not change the server")
                        .returnsNoContent()
                        .mayFailWith(
                                ProblemCode.UNKNOWN_INSTANCE,
                                ProblemCode.UNRESOLVABLE_NAME,
                                ProblemCode.REFUSED_BY_STATE)
                        .supportsDryRun()
                        .handledAsyncBy(this::release));
    }

    private Reply list(Call call) {
        List<FenceDocument> fences = fleet.state().recoveries().serverStatuses().all().stream()
                .filter(ServerStatus::isFenced)
                .map(FenceDocument::of)
                .toList();
        return Paging.byName(call, fences, FenceDocument::instance, document -> document);
    }

    private CompletionStage<Reply> release(Call call) {
        return fleet.resolveKey(call.path("instance"))
                .thenCompose(key -> recoveries.releaseFence(call, key))
                .thenApply(ignored -> Reply.noContent());
    }
}
