package io.quorate.http.v1.recovery;

import io.quorate.api.KeyJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Proposals;
import io.quorate.model.InstanceKey;
import io.quorate.operations.run.StatusWriter;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.Change;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Releases a fence. Repeating the request is harmless. */
public record FenceRoutes(Ports ports, Lookup lookup, Proposals proposals) {

    public void addTo(EndpointTable table) {
        table.change(
                "release-fence/:host/:port", request -> lookup.key(request).thenCompose(key -> release(request, key)));
    }

    private CompletionStage<Answer> release(ApiRequest request, InstanceKey key) {
        Optional<Change> release = new StatusWriter(ports.log(), ports.clock()).release(key);
        if (release.isPresent()) {
            return proposals.propose(
                    request, release.get(), id -> Answer.ok("Fence released: " + key, KeyJson.of(key)));
        }
        if (lookup.view().member(key).isEmpty()) {
            throw new BadRequest("Unknown server " + key + "; 'quorate-client fences' lists the fenced servers");
        }
        return CompletableFuture.completedFuture(Answer.ok(key + " is not fenced", KeyJson.of(key)));
    }
}
