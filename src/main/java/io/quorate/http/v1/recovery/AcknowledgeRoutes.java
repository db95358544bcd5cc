package io.quorate.http.v1.recovery;

import io.quorate.api.Json;
import io.quorate.api.v1.KeyJson;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.Plurals;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.Acknowledgements;
import java.util.concurrent.CompletionStage;

/** Acknowledges recoveries, so that they no longer block the next recovery. */
public record AcknowledgeRoutes(PathLookup lookup, Acknowledgements acknowledgements) {

    public void addTo(EndpointTable table) {
        table.change(
                "ack-recovery/cluster/:clusterHint",
                r -> cluster(r, r.path("clusterHint").strip()));
        table.change(
                "ack-recovery/cluster/alias/:clusterAlias",
                r -> cluster(r, r.path("clusterAlias").strip()));
        table.change("ack-recovery/instance/:host/:port", this::instance);
        table.change("ack-recovery/uid/:uid", r -> byId(r, r.path("uid").strip()));
        table.change("ack-recovery/:recoveryId", r -> byId(r, Long.toString(r.integer("recoveryId"))));
        table.change("ack-all-recoveries", this::all);
    }

    private CompletionStage<ApiResponse> cluster(ApiRequest request, String hint) {
        String name = lookup.find(hint).map(ClusterView::name).orElse(hint);
        return acknowledgements
                .cluster(request, hint, note(request))
                .thenApply(count -> ApiResponse.ok(message(count, name), Json.string(name)));
    }

    private CompletionStage<ApiResponse> instance(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> acknowledgements
                        .instance(request, key, note(request))
                        .thenApply(count -> ApiResponse.ok(message(count, key.toString()), KeyJson.of(key))));
    }

    private CompletionStage<ApiResponse> all(ApiRequest request) {
        return acknowledgements
                .all(request, note(request))
                .thenApply(count -> ApiResponse.ok(message(count), Json.string(request.query("comment"))));
    }

    private CompletionStage<ApiResponse> byId(ApiRequest request, String id) {
        return acknowledgements
                .ifPresent(request, id, note(request))
                .thenApply(count -> ApiResponse.ok(message(count), Json.string(id)));
    }

    private Acknowledgements.Note note(ApiRequest request) {
        if (request.query("comment").isEmpty()) {
            throw new BadRequest("No acknowledge comment given: add ?comment=");
        }
        return new Acknowledgements.Note(lookup.fleet().owner(request), request.query("comment"));
    }

    private static String message(long count) {
        return "Acknowledged " + Plurals.of(count, "recovery", "recoveries");
    }

    private static String message(long count, String subject) {
        return message(count) + (count == 0 ? ": " + subject + " has no unacknowledged recoveries" : "");
    }
}
