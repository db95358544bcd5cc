package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.INTERNAL_ERROR;
import static io.quorate.service.api.v2.ProblemCode.NOT_DONE;
import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationReport.RunResult;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.Services;
import io.quorate.service.api.v2.OperationDocument;
import io.quorate.service.api.v2.OperationDocument.OperationRequest;
import io.quorate.service.api.v2.OperationDocument.OutcomeDocument;
import io.quorate.service.api.v2.OperationDocument.PlanDocument;
import io.quorate.service.api.v2.OperationDocument.ServerReason;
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
                        .returnsPage(OperationDocument.class)
                        .handledBy(call -> Paging.byName(
                                call, OperationCatalog.ALL, OperationKind::name, OperationKind::document)),
                Endpoint.post("operations", "Runs an operation, or shows its SQL in a dry run")
                        .takes(OperationRequest.class)
                        .returns(OutcomeDocument.class)
                        .returns(PlanDocument.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED, REFUSED_BY_STATE, NOT_DONE)
                        .supportsDryRun()
                        .handledAsyncBy(this::run));
    }

    private CompletionStage<Reply> run(Call call) {
        OperationRequest request = call.body(OperationRequest.class);
        OperationKind kind = OperationCatalog.named(request.operation());
        if (request.target().isPresent() && kind.targetRole().isEmpty()) {
            throw Rejected.invalidField("target", "is given, but " + kind.name() + " takes no target");
        }
        Map<String, String> options = request.options().orElse(Map.of());
        FleetLookup names = fleet.matching(kind.hostMatch(options));
        CompletionStage<Optional<InstanceKey>> target = names.resolveOptionalKey("target", request.target());
        return names.resolveKey(request.instance())
                .thenCombine(target, (key, targetKey) -> kind.createOperation(key, targetKey, options))
                .thenCompose(operation -> services.run(call, operation, request.planId()))
                .thenApply(report -> {
                    call.audit("operation", report.operation().describe());
                    if (report instanceof RunResult outcome) {
                        call.audit("errors", String.join("; ", outcome.errors()));
                    }
                    return reply(report);
                });
    }

    private static Reply reply(OperationReport report) {
        if (report instanceof OperationReport.Refused refused) {
            throw toRejection(report.operation().describe(), refused.refusal());
        }
        if (report instanceof OperationReport.Previewed previewed) {
            return Reply.of(PlanDocument.of(previewed.preview()));
        }
        if (report instanceof RunResult outcome) {
            return outcomeReply(outcome);
        }
        throw new Rejected(INTERNAL_ERROR, ((OperationReport.InterruptedRun) report).reason());
    }

    private static Reply outcomeReply(RunResult outcome) {
        if (!outcome.isDone() && outcome.moved().isEmpty()) {
            throw new Rejected(NOT_DONE, outcome.operation().describe() + ": " + String.join("; ", outcome.errors()));
        }
        return Reply.of(new OutcomeDocument(
                        outcome.operation().describe(),
                        outcome.isDone(),
                        outcome.moved().stream().map(InstanceKey::toString).toList(),
                        ServerReason.of(outcome.skipped()),
                        ServerReason.of(outcome.failed())))
                .withAuditNote(
                        auditMessage(outcome),
                        outcome.operation().namedServers().get(0));
    }

    private static String auditMessage(RunResult outcome) {
        String movedSuffix = outcome.moved().isEmpty() ? "" : "; moved: " + outcome.moved();
        String errorSuffix = outcome.errors().isEmpty() ? "" : "; not done: " + String.join("; ", outcome.errors());
        return outcome.operation().describe() + movedSuffix + errorSuffix;
    }

    private static Rejected toRejection(String description, Refusal refusal) {
        return Rejected.of(new Refusal(refusal.code(), description + ": " + refusal.reason(), refusal.remedy()));
    }
}
