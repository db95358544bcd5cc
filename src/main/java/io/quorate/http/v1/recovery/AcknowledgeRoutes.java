package io.quorate.http.v1.recovery;

import io.quorate.base.text.Plurals;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.service.Acknowledgements;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Acknowledges recoveries, so that they no longer block the next recovery. */
public record AcknowledgeRoutes(PathLookup lookup, Acknowledgements acknowledgements) {

    public void addTo(EndpointTable table) {
        table.change(
                "ack-recovery/cluster/:clusterHint",
                request ->
                        acknowledgeCluster(request, request.path("clusterHint").strip()));
        table.change(
                "ack-recovery/cluster/alias/:clusterAlias",
                request ->
                        acknowledgeCluster(request, request.path("clusterAlias").strip()));
        table.change("ack-recovery/instance/:host/:port", this::acknowledgeInstance);
        table.change(
                "ack-recovery/uid/:uid",
                request -> acknowledgeById(request, request.path("uid").strip()));
        table.change(
                "ack-recovery/:recoveryId",
                request -> acknowledgeById(request, Long.toString(request.integerPathParameter("recoveryId"))));
        table.change("ack-all-recoveries", this::acknowledgeAll);
    }

    private CompletionStage<ApiResponse> acknowledgeCluster(ApiRequest request, String hint) {
        String name = lookup.findCluster(request, hint).map(ClusterView::name).orElse(hint);
        return acknowledgements
                .acknowledgeCluster(request, hint, requiredNote(request))
                .thenApply(count -> ApiResponse.ok(message(request, count, name), Json.string(name)));
    }

    private CompletionStage<ApiResponse> acknowledgeInstance(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> acknowledgements
                        .acknowledgeInstance(request, key, requiredNote(request))
                        .thenApply(count -> ApiResponse.ok(
                                message(request, count, key.toString()),
                                count == 0 ? lookup.fleet().warningsIfUnknown(key) : List.of(),
                                KeyJson.of(key))));
    }

    private CompletionStage<ApiResponse> acknowledgeAll(ApiRequest request) {
        return acknowledgements
                .acknowledgeAll(request, requiredNote(request))
                .thenApply(count -> ApiResponse.ok(message(request, count), Json.string(request.query("comment"))));
    }

    private CompletionStage<ApiResponse> acknowledgeById(ApiRequest request, String id) {
        List<String> warnings = lookup.fleet()
                .state()
                .recoveries()
                .byUidOrNumber(id)
                .map(recovery ->
                        recovery.isRunning() ? List.of("Recovery " + id + " is still running") : List.<String>of())
                .orElse(List.of("No recovery has the number or UID '" + id + "'"));
        return acknowledgements
                .acknowledgeIfPresent(request, id, requiredNote(request))
                .thenApply(count ->
                        ApiResponse.ok(message(request, count), count == 0 ? warnings : List.of(), Json.string(id)));
    }

    private Acknowledgements.Note requiredNote(ApiRequest request) {
        if (request.query("comment").isEmpty()) {
            throw new BadRequest("No acknowledge comment given: add ?comment=");
        }
        return new Acknowledgements.Note(lookup.fleet().owner(request), request.query("comment"));
    }

    private static String message(ApiRequest request, long count) {
        request.audit("count", count);
        return "Acknowledged " + Plurals.of(count, "recovery", "recoveries");
    }

    private static String message(ApiRequest request, long count, String subject) {
        return message(request, count) + (count == 0 ? ": " + subject + " has no unacknowledged recoveries" : "");
    }
}
