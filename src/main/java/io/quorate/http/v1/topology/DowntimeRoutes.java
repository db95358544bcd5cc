package io.quorate.http.v1.topology;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.ShortDuration;
import io.quorate.model.PromotionRule;
import io.quorate.model.WallTime;
import io.quorate.service.Downtimes;
import io.quorate.service.Failures;
import io.quorate.service.InstanceMetadata;
import io.quorate.service.Rejected;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import io.quorate.service.api.v1.MaintenanceJson;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Downtimes, maintenance locks and promotion rules. */
public record DowntimeRoutes(PathLookup lookup, Downtimes downtimes, InstanceMetadata instances) {

    public void addTo(EndpointTable table) {
        table.change("begin-downtime/:host/:port/:owner/:reason", this::beginDowntime);
        table.change("begin-downtime/:host/:port/:owner/:reason/:duration", this::beginDowntime);
        table.change("end-downtime/:host/:port", this::endDowntime);
        table.change("begin-cluster-downtime/:clusterHint/:owner/:reason", this::beginClusterDowntime);
        table.change("begin-cluster-downtime/:clusterHint/:owner/:reason/:duration", this::beginClusterDowntime);
        table.change("end-cluster-downtime/:clusterHint", this::endClusterDowntime);
        table.change("begin-maintenance/:host/:port/:owner/:reason", this::beginMaintenance);
        table.change("begin-maintenance/:host/:port/:owner/:reason/:duration", this::beginMaintenance);
        table.change("end-maintenance/:host/:port", this::endMaintenanceByInstance);
        table.change("end-maintenance/:maintenanceKey", this::endMaintenanceById);
        table.readAsync("in-maintenance/:host/:port", this::isInMaintenance);
        table.read("maintenance", this::listMaintenanceLocks);
        table.change("register-candidate/:host/:port/:promotionRule", this::registerCandidate);
    }

    private CompletionStage<ApiResponse> beginDowntime(ApiRequest request) {
        Downtimes.Period period = period(request);
        return lookup.key(request)
                .thenCompose(key -> downtimes.begin(request, key, period))
                .thenApply(downtime -> {
                    request.audit("until", WallTime.text(downtime.ends()));
                    String message = "Downtime begun: " + downtime.key() + " until " + WallTime.text(downtime.ends());
                    return ApiResponse.ok(message, downtimes.warnings(downtime.key()), KeyJson.of(downtime.key()));
                });
    }

    private CompletionStage<ApiResponse> endDowntime(ApiRequest request) {
        return lookup.applyChange(request, key -> downtimes.end(request, key), key -> "Downtime ended: " + key);
    }

    private CompletionStage<ApiResponse> beginClusterDowntime(ApiRequest request) {
        Downtimes.Period period = period(request);
        return setClusterDowntime(request, Optional.of(period), "begun, until " + WallTime.text(period.ends()));
    }

    private CompletionStage<ApiResponse> endClusterDowntime(ApiRequest request) {
        return setClusterDowntime(request, Optional.empty(), "ended");
    }

    private CompletionStage<ApiResponse> setClusterDowntime(
            ApiRequest request, Optional<Downtimes.Period> downtime, String action) {
        ClusterView cluster = lookup.cluster(request);
        request.audit("cluster", cluster.alias());
        downtime.ifPresent(period -> request.audit("until", WallTime.text(period.ends())));
        String message = "Downtime of the whole cluster " + cluster.alias() + " " + action;
        return downtimes
                .setForCluster(request, cluster, downtime)
                .thenApply(state -> ApiResponse.ok(message, Json.string(cluster.name())));
    }

    private CompletionStage<ApiResponse> beginMaintenance(ApiRequest request) {
        Downtimes.Period period = period(request);
        return lookup.applyChange(
                request,
                key -> downtimes.beginMaintenance(request, key, period).exceptionally(failure -> {
                    // As in orchestrator, the Details field of this error response is the number 0. Orchestrator's
                    // clients print that field.
                    throw Failures.cause(failure) instanceof Rejected && !Failures.isDenial(failure)
                            ? new BadRequest(
                                    "Cannot begin maintenance for instance: " + key + "; "
                                            + Failures.messageOf(failure),
                                    Json.number(0))
                            : new CompletionException(Failures.cause(failure));
                }),
                key -> "Maintenance begun: " + key);
    }

    private CompletionStage<ApiResponse> endMaintenanceByInstance(ApiRequest request) {
        return lookup.applyChange(
                request, key -> downtimes.endMaintenance(request, key), key -> "Maintenance ended: " + key);
    }

    private CompletionStage<ApiResponse> endMaintenanceById(ApiRequest request) {
        long id = request.integerPathParameter("maintenanceKey");
        return downtimes
                .endMaintenance(request, id)
                .thenApply(count -> ApiResponse.ok("Maintenance ended: " + id, Json.number(id)));
    }

    private CompletionStage<ApiResponse> isInMaintenance(ApiRequest request) {
        return lookup.key(request).thenApply(key -> {
            boolean isLocked =
                    downtimes.maintenance(lookup.fleet().state(), key).isPresent();
            return ApiResponse.ok(Boolean.toString(isLocked), Json.string(isLocked ? key.toString() : ""));
        });
    }

    private ApiResponse listMaintenanceLocks(ApiRequest request) {
        return ApiResponse.withoutEnvelope(
                Json.array(downtimes.maintenances(), MaintenanceJson.writerAt(lookup.now())));
    }

    private CompletionStage<ApiResponse> registerCandidate(ApiRequest request) {
        String ruleName = request.path("promotionRule").strip();
        PromotionRule rule =
                PromotionRule.parse(ruleName).orElseThrow(() -> InstanceMetadata.unsupportedRule(ruleName));
        return lookup.applyChange(
                request,
                key -> instances.registerRule(request, key, rule),
                key -> "Registered candidate: " + key + " as " + ruleName);
    }

    private Downtimes.Period period(ApiRequest request) {
        Duration duration = request.hasPathParameter("duration")
                ? ShortDuration.parse(request.path("duration").strip())
                : Duration.ZERO;
        return downtimes.period(request.path("owner"), request.path("reason"), duration);
    }
}
