package io.quorate.http.v1.recovery;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.observe.readmodel.BlockedRecovery;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.model.DetectionRecord;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.BlockedRecoveryJson;
import io.quorate.service.api.v1.RecoveryJson;
import io.quorate.service.port.Ports;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Serves the history of detections and recoveries, newest first. */
public final class RecoveryAuditRoutes {

    private static final Duration RECENT_PERIOD = Duration.ofMinutes(5);

    private final Ports ports;
    private final PathLookup lookup;
    private final HttpSettings settings;

    public RecoveryAuditRoutes(Ports ports, PathLookup lookup, HttpSettings settings) {
        this.ports = ports;
        this.lookup = lookup;
        this.settings = settings;
    }

    public void addTo(EndpointTable table) {
        table.read("audit-recovery", request -> recoveries(request, acknowledgementFilter(request)));
        table.read("audit-recovery/:page", request -> recoveries(request, acknowledgementFilter(request)));
        table.read("audit-recovery/id/:id", this::recoveryById);
        table.read(
                "audit-recovery/uid/:uid",
                request -> recoveries(request, entry -> entry.uid().equals(request.path("uid"))));
        addPaged(
                table,
                "audit-recovery/cluster/:clusterName",
                request -> recoveries(
                        request, entry -> entry.failure().clusterName().equals(request.path("clusterName"))));
        addPaged(
                table,
                "audit-recovery/alias/:clusterAlias",
                request -> recoveries(
                        request, entry -> entry.failure().clusterAlias().equals(request.path("clusterAlias"))));
        table.read("audit-recovery-steps/:uid", this::steps);
        table.read("audit-failure-detection", request -> detections(request, entry -> true));
        table.read("audit-failure-detection/:page", request -> detections(request, entry -> true));
        table.read("audit-failure-detection/id/:id", this::detectionById);
        addPaged(
                table,
                "audit-failure-detection/alias/:clusterAlias",
                request -> detections(
                        request, entry -> entry.failure().clusterAlias().equals(request.path("clusterAlias"))));
        table.read("active-cluster-recovery/:clusterName", this::activeRecoveries);
        table.read("recently-active-cluster-recovery/:clusterName", this::recentClusterRecoveries);
        table.readAsync("recently-active-instance-recovery/:host/:port", this::recentInstanceRecoveries);
        table.read("blocked-recoveries", request -> blockedRecoveries(blockedRecovery -> true));
        table.read(
                "blocked-recoveries/cluster/:clusterName",
                request -> blockedRecoveries(
                        blockedRecovery -> blockedRecovery.clusterName().equals(request.path("clusterName"))));
    }

    private static void addPaged(EndpointTable table, String pattern, EndpointTable.SyncHandler handler) {
        table.read(pattern, handler);
        table.read(pattern + "/:page", handler);
    }

    private RecoveryHistory history() {
        return ports.log().state().recoveries();
    }

    private static Predicate<RecoveryRecord> acknowledgementFilter(ApiRequest request) {
        boolean unacknowledgedOnly = request.query("unacknowledged").equals("true");
        return recovery -> !unacknowledgedOnly || recovery.acknowledgement().isEmpty();
    }

    private ApiResponse recoveries(ApiRequest request, Predicate<RecoveryRecord> filter) {
        return listResponse(page(
                request,
                history().recoveries().stream()
                        .filter(filter)
                        .sorted(Comparator.comparingLong(RecoveryRecord::id).reversed())
                        .toList()));
    }

    private ApiResponse listResponse(List<RecoveryRecord> recoveries) {
        RecoveryJson writer = recoveryWriter();
        return ApiResponse.withoutEnvelope(Json.array(recoveries, (json, recovery) -> writer.write(json, recovery)));
    }

    private RecoveryJson recoveryWriter() {
        return recoveryWriter(settings, lookup);
    }

    static RecoveryJson recoveryWriter(HttpSettings settings, PathLookup lookup) {
        FleetView view = lookup.view();
        return new RecoveryJson(
                new RecoveryJson.AutoRecoveryFilter() {
                    @Override
                    public boolean recoversPrimary(String clusterName, String clusterAlias) {
                        return policy(clusterName, clusterAlias).recoversPrimary(clusterName, clusterAlias);
                    }

                    @Override
                    public boolean recoversIntermediate(String clusterName, String clusterAlias) {
                        return policy(clusterName, clusterAlias).recoversIntermediate(clusterName, clusterAlias);
                    }

                    /*
                     * Finds the current policy of a recovery's cluster. The alias is tried first, because the recorded
                     * cluster name is the address of the primary at that time, and the primary may have changed since.
                     */
                    private ClusterPolicy policy(String clusterName, String clusterAlias) {
                        Map<String, String> overrides = view.clusterByAlias(clusterAlias)
                                .or(() -> InstanceKey.parse(clusterName).flatMap(view::clusterOf))
                                .<Map<String, String>>map(ClusterView::settings)
                                .orElse(Map.of());
                        return settings.policy().forCluster(overrides);
                    }
                },
                lookup.now());
    }

    private static <T> List<T> page(ApiRequest request, List<T> entries) {
        return entries.stream()
                .skip(request.page() * ApiRequest.PAGE_SIZE)
                .limit(ApiRequest.PAGE_SIZE)
                .toList();
    }

    /** Lists all recoveries if the ID is not a positive number, as orchestrator does. */
    private ApiResponse recoveryById(ApiRequest request) {
        long id = request.parseInteger(request.path("id")).orElse(0L);
        return recoveries(request, recovery -> id <= 0 || recovery.id() == id);
    }

    private ApiResponse detectionById(ApiRequest request) {
        long id = request.parseInteger(request.path("id")).orElse(0L);
        return detections(request, detection -> id <= 0 || detection.id() == id);
    }

    private ApiResponse steps(ApiRequest request) {
        String idOrUid = request.path("uid").strip();
        // Also accept the numeric ID, because messages refer to "recovery 41".
        String uid = history().recoveries().stream()
                .filter(recovery -> Long.toString(recovery.id()).equals(idOrUid))
                .map(RecoveryRecord::uid)
                .findFirst()
                .orElse(idOrUid);
        return ApiResponse.withoutEnvelope(Json.array(history().stepsOf(uid), RecoveryJson::write));
    }

    private ApiResponse detections(ApiRequest request, Predicate<DetectionRecord> filter) {
        RecoveryHistory history = history();
        RecoveryJson writer = recoveryWriter();
        List<DetectionRecord> listedEntries = page(
                request,
                history.detections().stream()
                        .filter(filter)
                        .sorted(Comparator.comparingLong(DetectionRecord::id).reversed())
                        .toList());
        return ApiResponse.withoutEnvelope(Json.array(
                listedEntries,
                (json, detection) -> writer.write(json, detection, relatedRecoveryId(history, detection))));
    }

    private static long relatedRecoveryId(RecoveryHistory history, DetectionRecord detection) {
        return detection
                .recoveryUid()
                .flatMap(history::recovery)
                .map(RecoveryRecord::id)
                .orElse(0L);
    }

    private ApiResponse activeRecoveries(ApiRequest request) {
        Instant now = lookup.now();
        return listResponse(clusterRecoveries(request, recovery -> recovery.isRunning() && recovery.isActiveAt(now)));
    }

    private ApiResponse recentClusterRecoveries(ApiRequest request) {
        return listResponse(clusterRecoveries(request, this::endedRecently));
    }

    private List<RecoveryRecord> clusterRecoveries(ApiRequest request, Predicate<RecoveryRecord> filter) {
        String name = request.path("clusterName").strip();
        return history().recoveries().stream()
                .filter(recovery -> recovery.failure().clusterName().equals(name))
                .filter(filter)
                .toList();
    }

    private CompletionStage<ApiResponse> recentInstanceRecoveries(ApiRequest request) {
        return lookup.key(request)
                .thenApply(key -> listResponse(history().recoveries().stream()
                        .filter(this::endedRecently)
                        .filter(recovery ->
                                recovery.successor().map(key::equals).orElse(false))
                        .toList()));
    }

    private boolean endedRecently(RecoveryRecord recovery) {
        Instant cutoff = lookup.now().minus(RECENT_PERIOD);
        return recovery.ended().map(endedAt -> endedAt.isAfter(cutoff)).orElse(false);
    }

    private ApiResponse blockedRecoveries(Predicate<BlockedRecovery> filter) {
        List<BlockedRecovery> listedEntries = lookup.view().blockedRecoveries(lookup.now()).stream()
                .filter(filter)
                .toList();
        return ApiResponse.withoutEnvelope(Json.array(listedEntries, BlockedRecoveryJson::write));
    }
}
