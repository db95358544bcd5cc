package io.quorate.http.v1.recovery;

import com.fasterxml.jackson.core.JsonGenerator;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.Failures;
import io.quorate.service.Recoveries;
import io.quorate.service.Rejected;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.api.v2.ProblemCode;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Manual recoveries, and the global switch for automatic recoveries. */
public record RecoveryRoutes(PathLookup lookup, Recoveries recoveries, HttpSettings settings) {

    public void addTo(EndpointTable table) {
        table.changeWithDryRun("recover/:host/:port", request -> recover(request, shouldSkipHooks(request)));
        table.changeWithDryRun(
                "recover/:host/:port/:candidateHost/:candidatePort",
                request -> recover(request, shouldSkipHooks(request)));
        table.changeWithDryRun("recover-lite/:host/:port", request -> recover(request, /* skipHooks= */ true));
        table.changeWithDryRun(
                "recover-lite/:host/:port/:candidateHost/:candidatePort",
                request -> recover(request, /* skipHooks= */ true));
        table.change("disable-global-recoveries", request -> setRecoveriesDisabled(request, true));
        table.change("enable-global-recoveries", request -> setRecoveriesDisabled(request, false));
        table.read("check-global-recoveries", this::globalRecoveriesStatus);
        table.read("automated-recovery-filters", this::filters);
    }

    private static boolean shouldSkipHooks(ApiRequest request) {
        return request.query("skipProcesses").equals("true");
    }

    private CompletionStage<ApiResponse> recover(ApiRequest request, boolean skipHooks) {
        if (request.planId().isPresent()) {
            throw new BadRequest(
                    "A recovery does not accept planId, because its plan is made only after the I/O threads are stopped; nothing was done");
        }
        CompletionStage<InstanceKey> failedServer = lookup.key(request);
        if (request.isDryRun()) {
            return failedServer
                    .thenCombine(candidate(request), (key, candidate) -> preview(request, key, candidate))
                    .thenCompose(apiResponse -> apiResponse);
        }
        return failedServer
                .thenCombine(candidate(request), (key, candidate) -> recover(request, key, candidate, skipHooks))
                .thenCompose(apiResponse -> apiResponse);
    }

    private CompletionStage<ApiResponse> preview(
            ApiRequest request, InstanceKey failedServer, Optional<InstanceKey> candidate) {
        return recoveries
                .preview(request, failedServer, candidate)
                .thenApply(outcome -> new TakeoverRoutes(lookup, recoveries, settings).toResponse(outcome, "recover"));
    }

    /** An invalid candidate is ignored, as in orchestrator. Part of a known server's name is refused. */
    private CompletionStage<Optional<InstanceKey>> candidate(ApiRequest request) {
        try {
            return lookup.optionalKey(request, "candidate").exceptionally(failure -> {
                if (Failures.cause(failure) instanceof Rejected refusal
                        && refusal.code() == ProblemCode.UNKNOWN_INSTANCE) {
                    throw refusal;
                }
                return Optional.empty();
            });
        } catch (BadRequest invalidCandidate) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private CompletionStage<ApiResponse> recover(
            ApiRequest request, InstanceKey failedServer, Optional<InstanceKey> candidate, boolean skipHooks) {
        return recoveries.recover(request, failedServer, candidate, skipHooks).handle((outcome, failure) -> {
            if (failure != null) {
                Failures.rethrowCommonFailure(failure);
                return ApiResponse.error(
                        "Recovery of " + failedServer + " failed: " + Failures.messageOf(failure),
                        KeyJson.of(failedServer));
            }
            return outcome.promoted()
                    .map(key ->
                            ApiResponse.ok(outcome.message(), warningsOfLatestRecovery(failedServer), KeyJson.of(key)))
                    .orElseGet(() -> ApiResponse.error(outcome.message(), KeyJson.of(failedServer)));
        });
    }

    private List<String> warningsOfLatestRecovery(InstanceKey failedServer) {
        return lookup.fleet().state().recoveries().recoveries().stream()
                .filter(recovery -> recovery.failure().key().equals(failedServer))
                .max(Comparator.comparingLong(RecoveryRecord::id))
                .flatMap(RecoveryRecord::result)
                .map(TakeoverRoutes::warnings)
                .orElse(List.of());
    }

    private CompletionStage<ApiResponse> setRecoveriesDisabled(ApiRequest request, boolean disabled) {
        String status = disabled ? "disabled" : "enabled";
        return recoveries
                .setEnabled(request, !disabled)
                .thenApply(state -> ApiResponse.ok("Global recoveries are " + status, Json.string(status)));
    }

    private ApiResponse globalRecoveriesStatus(ApiRequest request) {
        String status = lookup.fleet().state().recoveries().areRecoveriesDisabled() ? "disabled" : "enabled";
        return ApiResponse.ok("Global recoveries are " + status, Json.string(status));
    }

    private ApiResponse filters(ApiRequest request) {
        HttpSettings.Filters filters = settings.filters();
        return ApiResponse.ok("Automated recovery configuration details", json -> {
            json.writeStartObject();
            writeList(
                    json,
                    "RecoverIntermediateMasterClusterFilters",
                    filters.recoverIntermediate().entries());
            writeList(
                    json,
                    "RecoverMasterClusterFilters",
                    filters.recoverPrimary().entries());
            writeList(json, "RecoveryIgnoreHostnameFilters", filters.recoveryIgnoreHosts());
            json.writeEndObject();
        });
    }

    private static void writeList(JsonGenerator json, String name, List<String> values) throws IOException {
        json.writeFieldName(name);
        Json.strings(values).writeTo(json);
    }
}
