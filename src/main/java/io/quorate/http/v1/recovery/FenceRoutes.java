package io.quorate.http.v1.recovery;

import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.InstanceKey;
import io.quorate.service.Recoveries;
import io.quorate.service.api.v1.KeyJson;
import java.util.concurrent.CompletionStage;

/** Releases the fence that keeps a server read-only after a failover. Repeating the request is harmless. */
public record FenceRoutes(PathLookup lookup, Recoveries recoveries) {

    public void addTo(EndpointTable table) {
        table.change(
                "release-fence/:host/:port", request -> lookup.key(request).thenCompose(key -> release(request, key)));
    }

    private CompletionStage<ApiResponse> release(ApiRequest request, InstanceKey key) {
        return recoveries
                .releaseFence(request, key)
                .thenApply(wasFenced ->
                        ApiResponse.ok(wasFenced ? "Fence released: " + key : key + " is not fenced", KeyJson.of(key)));
    }
}
