package io.quorate.http.v1.operations;

import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.move.Candidates;
import io.quorate.control.act.operations.plan.move.Compatibility;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.service.api.v1.KeyJson;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reports whether one server can replicate from another, and which replica is the best promotion candidate. The
 * answers are based on the latest probes.
 */
public record CompatibilityRoutes(PathLookup lookup) {

    public void addTo(EndpointTable table) {
        table.readAsync(
                "can-replicate-from/:host/:port/:belowHost/:belowPort",
                request -> checkCanReplicate(request, /* byGtid= */ false));
        table.readAsync(
                "can-replicate-from-gtid/:host/:port/:belowHost/:belowPort",
                request -> checkCanReplicate(request, /* byGtid= */ true));
        table.readAsync("get-candidate-replica/:host/:port", this::bestCandidateResponse);
        table.readAsync("get-candidate-slave/:host/:port", this::bestCandidateResponse);
    }

    private CompletionStage<ApiResponse> checkCanReplicate(ApiRequest request, boolean byGtid) {
        return lookup.instanceAndTarget(request).thenApply(keys -> {
            PlanContext planContext = lookup.fleet().planContext(keys.instance(), keys.target());
            Optional<Refusal> incompatibility =
                    Compatibility.check(planContext, keys.instance(), keys.target(), byGtid);
            return incompatibility
                    .map(refusal -> ApiResponse.error(OrchestratorPhrases.message(refusal)))
                    .orElseGet(() -> ApiResponse.ok("true", KeyJson.of(keys.target())));
        });
    }

    private CompletionStage<ApiResponse> bestCandidateResponse(ApiRequest request) {
        return lookup.key(request).thenApply(key -> {
            PlanContext planContext = lookup.fleet().planContext(key);
            Checked<Instance> source = planContext.requireKnown(key);
            return source.refusal()
                    .map(refusal -> ApiResponse.error(OrchestratorPhrases.message(refusal)))
                    .orElseGet(() -> Candidates.of(planContext, key)
                            .best()
                            .map(bestCandidate -> ApiResponse.ok(
                                    "Candidate of " + key + ": " + bestCandidate.key(),
                                    KeyJson.of(bestCandidate.key())))
                            .orElseGet(
                                    () -> ApiResponse.error("No candidate: " + noCandidateReason(planContext, key))));
        });
    }

    private static String noCandidateReason(PlanContext planContext, InstanceKey key) {
        List<InstanceKey> replicas =
                planContext.replicasOf(key).stream().map(Member::key).toList();
        return replicas.isEmpty()
                ? key + " has no replicas"
                : "none of " + replicas + " is reachable and can be a source for the others";
    }
}
