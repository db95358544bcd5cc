package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.INTERNAL_ERROR;
import static io.quorate.api.v2.ProblemCode.NOT_DONE;
import static io.quorate.api.v2.ProblemCode.NO_LEADER;
import static io.quorate.api.v2.ProblemCode.REFUSED;
import static io.quorate.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.OperationDocument;
import io.quorate.api.v2.OperationDocument.Left;
import io.quorate.api.v2.OperationDocument.OperationRequest;
import io.quorate.api.v2.OperationDocument.OutcomeDocument;
import io.quorate.api.v2.OperationDocument.PlanDocument;
import io.quorate.api.v2.ProblemCode;
import io.quorate.http.Rejected;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.OperationKind;
import io.quorate.http.v2.OperationKinds;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.Texts;
import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Planned.Refusal;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.run.OperationReport;
import io.quorate.operations.run.OperationReport.Concluded;
import io.quorate.service.port.Ports;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Operations on servers: which there are, showing what one would do, carrying it out. */
final class OperationResource {

    private final Finding finding;
    private final Ports ports;

    OperationResource(Finding finding, Ports ports) {
        this.finding = finding;
        this.ports = ports;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("operations", "Kinds of operations on servers, with what each takes")
                        .answersPage(OperationDocument.class)
                        .by(call ->
                                Paging.byName(call, OperationKinds.ALL, OperationKind::name, OperationKind::document)),
                Endpoint.post(
                                "operations",
                                "Carries an operation out, or shows what it would do, statement by statement")
                        .takes(OperationRequest.class)
                        .answers(OutcomeDocument.class)
                        .answers(PlanDocument.class)
                        .mayFail(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME, REFUSED, REFUSED_BY_STATE, NOT_DONE)
                        .canBeTried()
                        .asks(this::run));
    }

    private CompletionStage<Reply> run(Call call) {
        OperationRequest request = call.body(OperationRequest.class);
        OperationKind kind = OperationKinds.named(request.operation());
        if (request.target().isPresent() && !kind.takesTarget()) {
            throw Texts.body("target", "is given; " + kind.name() + " takes none");
        }
        CompletionStage<Optional<InstanceKey>> target = request.target()
                .<CompletionStage<Optional<InstanceKey>>>map(
                        text -> finding.key("target", text).thenApply(Optional::of))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        return finding.key("instance", request.instance())
                .thenCombine(
                        target,
                        (key, other) -> kind.make(key, other, request.options().orElse(Map.of())))
                .thenCompose(operation -> ports.operations()
                        .run(new io.quorate.operations.run.OperationRequest(
                                operation, call.user(), call.isTrial(), request.planId(), Optional.of(call.id()))))
                .thenApply(OperationResource::reply);
    }

    private static Reply reply(OperationReport report) {
        if (report instanceof OperationReport.Refused refused) {
            throw rejected(report.operation().describe(), refused.refusal());
        }
        if (report instanceof OperationReport.Previewed previewed) {
            return Reply.of(PlanDocument.of(previewed.preview())).with(Reply.TRIED, "true");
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
                .saying(sentence(ended), ended.operation().named().get(0));
    }

    private static String sentence(Concluded ended) {
        String moved = ended.moved().isEmpty() ? "" : "; moved: " + ended.moved();
        String errors = ended.errors().isEmpty() ? "" : "; not done: " + String.join("; ", ended.errors());
        return ended.operation().describe() + moved + errors;
    }

    private static Rejected rejected(String what, Refusal refusal) {
        return rejected(new Refusal(refusal.code(), what + ": " + refusal.reason(), refusal.remedy()));
    }

    static Rejected rejected(Refusal refusal) {
        ProblemCode code = code(refusal.code());
        return new Rejected(
                code,
                refusal.code().word(),
                refusal.reason(),
                refusal.remedy().isEmpty() ? code.remedy() : refusal.remedy());
    }

    private static ProblemCode code(RefusalCode code) {
        return switch (code) {
            case UNKNOWN_SERVER -> UNKNOWN_INSTANCE;
            case LOCKED, RECOVERY_RUNNING, TOPOLOGY_CHANGED -> REFUSED_BY_STATE;
            case NOT_LEADING -> NO_LEADER;
            case OUTCOME_UNKNOWN -> ProblemCode.OUTCOME_UNKNOWN;
            default -> REFUSED;
        };
    }
}
