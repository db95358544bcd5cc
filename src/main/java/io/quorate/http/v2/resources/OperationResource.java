package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.INTERNAL_ERROR;
import static io.quorate.api.v2.ProblemCode.NOT_DONE;
import static io.quorate.api.v2.ProblemCode.REFUSED;
import static io.quorate.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.OperationDocument;
import io.quorate.api.v2.OperationDocument.Left;
import io.quorate.api.v2.OperationDocument.OperationRequest;
import io.quorate.api.v2.OperationDocument.OutcomeDocument;
import io.quorate.api.v2.OperationDocument.PlanDocument;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.PlanningResult.Refusal;
import io.quorate.operations.run.OperationReport;
import io.quorate.operations.run.OperationReport.Concluded;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.Services;
import io.quorate.service.catalog.OperationCatalog;
import io.quorate.service.catalog.OperationKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists the available operations, and runs an operation or its dry run. */
record OperationResource(FleetLookup fleet, Services services) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("operations", "The available operations and their options")
                        .answersPage(OperationDocument.class)
                        .handledBy(call -> Paging.byName(
                                call, OperationCatalog.ALL, OperationKind::name, OperationKind::document)),
                Endpoint.post("operations", "Runs an operation, or shows its SQL in a dry run")
                        .takes(OperationRequest.class)
                        .answers(OutcomeDocument.class)
                        .answers(PlanDocument.class)
                        .mayFail(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED, REFUSED_BY_STATE, NOT_DONE)
                        .supportsDryRun()
                        .handledAsyncBy(this::run));
    }

    private CompletionStage<Reply> run(Call call) {
        OperationRequest request = call.body(OperationRequest.class);
        OperationKind kind = OperationCatalog.named(request.operation());
        if (request.target().isPresent() && kind.target().isEmpty()) {
            throw Rejected.field("target", "is given, but " + kind.name() + " takes no target");
        }
        CompletionStage<Optional<InstanceKey>> target = fleet.optionalKey("target", request.target());
        return fleet.key("instance", request.instance())
                .thenCombine(
                        target,
                        (key, other) -> kind.make(key, other, request.options().orElse(Map.of())))
                .thenCompose(operation -> services.run(call, operation, request.planId()))
                .thenApply(OperationResource::reply);
    }

    private static Reply reply(OperationReport report) {
        if (report instanceof OperationReport.Refused refused) {
            throw rejected(report.operation().describe(), refused.refusal());
        }
        if (report instanceof OperationReport.Previewed previewed) {
            return Reply.of(PlanDocument.of(previewed.preview()));
        }
        if (report instanceof Concluded ended) {
            return ended(ended);
        }
        throw new Rejected(INTERNAL_ERROR, ((OperationReport.Broken) report).reason());
    }

    private static Reply ended(Concluded ended) {
        if (!ended.isDone() && ended.moved().isEmpty()) {
            throw new Rejected(NOT_DONE, ended.operation().describe() + ": " + String.join("; ", ended.errors()));
        }
        return Reply.of(new OutcomeDocument(
                        ended.operation().describe(),
                        ended.isDone(),
                        ended.moved().stream().map(InstanceKey::toString).toList(),
                        Left.of(ended.left()),
                        Left.of(ended.failed())))
                .withAuditNote(
                        auditMessage(ended), ended.operation().namedServers().get(0));
    }

    private static String auditMessage(Concluded ended) {
        String moved = ended.moved().isEmpty() ? "" : "; moved: " + ended.moved();
        String errors = ended.errors().isEmpty() ? "" : "; not done: " + String.join("; ", ended.errors());
        return ended.operation().describe() + moved + errors;
    }

    private static Rejected rejected(String description, Refusal refusal) {
        return Rejected.of(new Refusal(refusal.code(), description + ": " + refusal.reason(), refusal.remedy()));
    }
}
