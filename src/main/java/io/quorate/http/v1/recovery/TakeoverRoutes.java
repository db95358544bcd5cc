package io.quorate.http.v1.recovery;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.HttpSettings;
import io.quorate.http.OrchestratorPhrases;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.Failures;
import io.quorate.service.Recoveries;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.PreviewJson;
import io.quorate.service.api.v1.RecoveryJson;
import io.quorate.service.port.TakeoverCommands.Ended;
import io.quorate.service.port.TakeoverCommands.Interrupted;
import io.quorate.service.port.TakeoverCommands.Previewed;
import io.quorate.service.port.TakeoverCommands.Refused;
import io.quorate.service.port.TakeoverCommands.TakeoverOutcome;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Graceful and forced takeovers of a primary that was not diagnosed as dead. Each supports a dry run. */
public record TakeoverRoutes(PathLookup lookup, Recoveries recoveries, HttpSettings settings) {

    private static final String CLUSTER_HINT_PATH = "/:clusterHint";
    private static final String SERVER_PATH = "/:host/:port";
    private static final String DESIGNATED_SERVER_PATH = "/:designatedHost/:designatedPort";

    public void addTo(EndpointTable table) {
        for (String clusterPath : new String[] {CLUSTER_HINT_PATH, SERVER_PATH}) {
            table.changeWithDryRun(
                    "graceful-master-takeover" + clusterPath, request -> takeOver(request, /* isAuto= */ false));
            table.changeWithDryRun(
                    "graceful-master-takeover" + clusterPath + DESIGNATED_SERVER_PATH,
                    request -> takeOver(request, /* isAuto= */ false));
            table.changeWithDryRun(
                    "graceful-master-takeover-auto" + clusterPath, request -> takeOver(request, /* isAuto= */ true));
            table.changeWithDryRun(
                    "graceful-master-takeover-auto" + clusterPath + DESIGNATED_SERVER_PATH,
                    request -> takeOver(request, /* isAuto= */ true));
            table.changeWithDryRun(
                    "force-master-failover" + clusterPath, request -> forceTakeover(request, "force-master-failover"));
            table.changeWithDryRun(
                    "force-master-takeover" + clusterPath + DESIGNATED_SERVER_PATH,
                    request -> forceTakeover(request, "force-master-takeover"));
        }
    }

    private CompletionStage<ApiResponse> takeOver(ApiRequest request, boolean isAuto) {
        ClusterView cluster = lookup.cluster(request);
        return lookup.optionalKey(request, "designated")
                .thenCompose(target -> recoveries.takeOver(request, cluster, target, isAuto, isAuto, request.planId()))
                .handle((outcome, failure) -> toResponse(
                        request,
                        outcome,
                        failure,
                        isAuto ? "graceful-master-takeover-auto" : "graceful-master-takeover"));
    }

    private CompletionStage<ApiResponse> forceTakeover(ApiRequest request, String command) {
        ClusterView cluster = lookup.cluster(request);
        return lookup.optionalKey(request, "designated")
                .thenCompose(target -> recoveries.forceFailover(request, cluster, target, request.planId()))
                .handle((outcome, failure) -> toResponse(request, outcome, failure, command));
    }

    private ApiResponse toResponse(
            ApiRequest request, @Nullable TakeoverOutcome outcome, @Nullable Throwable failure, String command) {
        if (failure != null) {
            Failures.rethrowCommonFailure(failure);
            return ApiResponse.error(command + ": " + Failures.messageOf(failure));
        }
        if (outcome instanceof Ended ended) {
            ended.result().successor().ifPresent(successor -> {
                request.audit("target", successor);
                request.audit("promoted", successor);
            });
        }
        return toResponse(Objects.requireNonNull(outcome), command);
    }

    ApiResponse toResponse(TakeoverOutcome outcome, String command) {
        if (outcome instanceof Refused refused) {
            return ApiResponse.error(OrchestratorPhrases.message(
                    refused.refusals().stream()
                            .flatMap(obstacle -> obstacle.causes().stream())
                            .toList(),
                    command,
                    command + ": " + refused.message()));
        }
        if (outcome instanceof Previewed previewed) {
            return ApiResponse.ok(
                    "Nothing was changed. " + previewed.preview().operation(), PreviewJson.of(previewed.preview()));
        }
        if (outcome instanceof Interrupted interrupted) {
            return ApiResponse.error(
                    command + " was interrupted: " + interrupted.reason(), recoveryJson(interrupted.uid()));
        }
        Ended endedTakeover = (Ended) outcome;
        RecoveryRecord.Result result = endedTakeover.result();
        String errors = String.join("; ", result.errors());
        if (!result.isSuccessful() && result.successor().isPresent()) {
            return ApiResponse.error(
                    command + ": successor promoted: " + result.successor().get() + "; errors: " + errors,
                    recoveryJson(endedTakeover.uid()));
        }
        return result.successor()
                .map(key -> ApiResponse.ok(
                        command + ": successor promoted: " + key + (errors.isEmpty() ? "" : "; errors: " + errors),
                        warnings(result),
                        recoveryJson(endedTakeover.uid())))
                .orElseGet(() -> ApiResponse.error(
                        command + ": no successor promoted: Recovery attempted yet no replica promoted: " + errors,
                        recoveryJson(endedTakeover.uid())));
    }

    /** What a recovery that has promoted a server has left undone. */
    static List<String> warnings(RecoveryRecord.Result result) {
        return result.lostReplicas().stream()
                .map(replica -> replica + " was not repointed to the successor")
                .toList();
    }

    private Json.Body recoveryJson(String uid) {
        RecoveryJson writer = RecoveryAuditRoutes.recoveryWriter(settings, lookup);
        return lookup.fleet()
                .state()
                .recoveries()
                .recovery(uid)
                .<Json.Body>map(record -> json -> writer.write(json, record))
                .orElseGet(Json::nullValue);
    }
}
