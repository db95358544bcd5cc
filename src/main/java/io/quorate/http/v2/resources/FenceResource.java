package io.quorate.http.v2.resources;

import io.quorate.api.v2.FenceDocument;
import io.quorate.api.v2.ProblemCode;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.model.ServerStatus;
import io.quorate.operations.run.StatusWriter;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Lists and releases fences. */
record FenceResource(Finding finding, Changes changes, Ports ports) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("fences", "Servers that are kept read-only after a failover")
                        .answersPage(FenceDocument.class)
                        .by(this::list),
                Endpoint.delete("instances/:instance/fence", "Releases the fence, if any; does not change the server")
                        .answersNothing()
                        .mayFail(
                                ProblemCode.UNKNOWN_INSTANCE,
                                ProblemCode.UNRESOLVABLE_NAME,
                                ProblemCode.REFUSED_BY_STATE)
                        .canBeTried()
                        .asks(this::release));
    }

    private Reply list(Call call) {
        List<FenceDocument> fences = changes.state().recoveries().servers().all().stream()
                .filter(ServerStatus::isFenced)
                .map(FenceDocument::of)
                .toList();
        return Paging.byName(call, fences, FenceDocument::instance, document -> document);
    }

    private CompletionStage<Reply> release(Call call) {
        return finding.key(call)
                .thenCompose(key -> new StatusWriter(ports.log(), ports.clock())
                        .release(key)
                        .map(change -> changes.make(call, change, (state, id) -> Reply.nothing()))
                        .orElseGet(() -> {
                            finding.known(key);
                            return changes.makeAll(call, List.of(), Reply.nothing());
                        }));
    }
}
