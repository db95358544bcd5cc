package io.quorate.http.v2.resources;

import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.service.Rejected;
import io.quorate.service.Services;
import io.quorate.service.api.v2.ImportReport;
import io.quorate.service.api.v2.ImportRequest;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.imports.ImportPlan;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** Receives the state that {@code quorate import} has read. */
final class ImportResource {
    private final Services services;

    /** Allows one import at a time, because concurrent imports would each add the same recoveries. */
    private final AtomicBoolean isRunning = new AtomicBoolean();

    ImportResource(Services services) {
        this.services = services;
    }

    List<Endpoint> endpoints() {
        return List.of(Endpoint.post("imports", "Imports the state of orchestrator or ham4db")
                .takes(ImportRequest.class)
                .takes(QueryParameter.flag("replace", "Overwrites stored entries that differ from the imported ones."))
                .returns(ImportReport.class)
                .mayFailWith(ProblemCode.REFUSED_BY_STATE)
                .supportsDryRun()
                .handledAsyncBy(this::post));
    }

    private CompletionStage<Reply> post(Call call) {
        ImportRequest request = call.body(ImportRequest.class);
        if (!isRunning.compareAndSet(false, true)) {
            throw new Rejected(ProblemCode.REFUSED_BY_STATE, "Another import is running; retry when it has ended");
        }
        ReplicatedLog log = services.ports().log();
        return CompletableFuture.supplyAsync(() -> ImportPlan.of(
                        request,
                        call.isFlagSet("replace"),
                        log.state(),
                        services.options().policy().forCluster(Map.of()).values(),
                        services.ports().clock().instant()))
                .thenCompose(
                        plan -> call.isDryRun() ? CompletableFuture.completedFuture(plan.report()) : plan.commit(log))
                .whenComplete((report, failure) -> isRunning.set(false))
                .thenApply(report -> new Reply(
                        200,
                        Optional.of(report),
                        Map.of(),
                        Optional.of(new Reply.AuditNote(
                                "Imported " + report.summary() + "; source: " + request.source(), Optional.empty()))));
    }
}
