package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_RECOVERED;
import static io.quorate.service.api.v2.ProblemCode.NO_LEADER;
import static io.quorate.service.api.v2.ProblemCode.REFUSED;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.service.FleetLookup;
import io.quorate.service.Recoveries;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.OperationDocument.PlanDocument;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.api.v2.TakeoverDocument;
import io.quorate.service.api.v2.TakeoverDocument.FailoverRequest;
import io.quorate.service.api.v2.TakeoverDocument.TakeoverRequest;
import io.quorate.service.port.TakeoverCommands.Ended;
import io.quorate.service.port.TakeoverCommands.Interrupted;
import io.quorate.service.port.TakeoverCommands.Previewed;
import io.quorate.service.port.TakeoverCommands.Refused;
import io.quorate.service.port.TakeoverCommands.TakeoverOutcome;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Graceful takeovers and forced failovers. Both support a dry run. */
record TakeoverResource(FleetLookup fleet, Recoveries recoveries) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post("clusters/:cluster/takeover", "Gracefully replaces a healthy primary with a replica")
                        .takes(TakeoverRequest.class)
                        .returns(TakeoverDocument.class)
                        .returns(PlanDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, UNRESOLVABLE_NAME, REFUSED, REFUSED_BY_STATE, NOT_RECOVERED)
                        .supportsDryRun()
                        .handledAsyncBy(this::takeOver),
                Endpoint.post("clusters/:cluster/failover", "Replaces the primary as if it were dead")
                        .takes(FailoverRequest.class)
                        .returns(TakeoverDocument.class)
                        .returns(PlanDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER, UNRESOLVABLE_NAME, REFUSED, REFUSED_BY_STATE, NOT_RECOVERED)
                        .supportsDryRun()
                        .handledAsyncBy(this::failOver));
    }

    private CompletionStage<Reply> takeOver(Call call) {
        ClusterView cluster = fleet.cluster(call.path("cluster"));
        TakeoverRequest request = call.body(TakeoverRequest.class);
        return fleet.resolveOptionalKey("target", request.target())
                .thenCompose(target -> recoveries.takeOver(
                        call,
                        cluster,
                        target,
                        /* mayChooseTarget= */ true,
                        /* startsOldPrimary= */ !request.leaveStopped().orElse(false),
                        request.planId()))
                .thenApply(outcome -> reply(call, outcome));
    }

    private CompletionStage<Reply> failOver(Call call) {
        ClusterView cluster = fleet.cluster(call.path("cluster"));
        FailoverRequest request = call.body(FailoverRequest.class);

        return fleet.resolveOptionalKey("target", request.target())
                .thenCompose(target -> recoveries.forceFailover(call, cluster, target, request.planId()))
                .thenApply(outcome -> reply(call, outcome));
    }

    private static Reply reply(Call call, TakeoverOutcome outcome) {
        if (outcome instanceof Refused refused) {
            throw toRejection(refused);
        }
        if (outcome instanceof Previewed previewed) {
            return Reply.of(PlanDocument.of(previewed.preview()));
        }
        if (outcome instanceof Interrupted interrupted) {
            throw new Rejected(NOT_RECOVERED, "interrupted: " + interrupted.reason());
        }
        Ended ended = (Ended) outcome;
        ended.result().successor().ifPresent(successor -> call.audit("promoted", successor));
        if (!ended.result().isSuccessful()) {
            String promotionPrefix = ended.result()
                    .successor()
                    .map(key -> key + " is the new primary, but errors occurred: ")
                    .orElse("");
            throw new Rejected(
                    NOT_RECOVERED,
                    promotionPrefix + String.join("; ", ended.result().errors()));
        }
        return Reply.of(TakeoverDocument.of(ended.uid(), ended.result()));
    }

    /** Reports all refusals with their remedies. The first refusal determines the problem code. */
    private static Rejected toRejection(Refused refused) {
        Refusal firstRefusal = refused.refusals().get(0);
        String remedies = refused.refusals().stream()
                .map(Refusal::remedy)
                .filter(text -> !text.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
        String reasons = refused.refusals().stream().map(Refusal::reason).collect(Collectors.joining("; "));
        ProblemCode code = problemCode(firstRefusal.code());
        return new Rejected(
                code, firstRefusal.code().apiName(), reasons, remedies.isEmpty() ? code.remedy() : remedies);
    }

    private static ProblemCode problemCode(RefusalCode code) {
        return switch (code) {
            case LOCKED, RECOVERY_RUNNING, TOPOLOGY_CHANGED -> REFUSED_BY_STATE;
            case NOT_LEADER -> NO_LEADER;
            default -> REFUSED;
        };
    }
}
