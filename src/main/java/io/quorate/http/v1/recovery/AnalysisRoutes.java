package io.quorate.http.v1.recovery;

import io.quorate.control.diagnose.analysis.AnalysisChangelog;
import io.quorate.control.diagnose.analysis.Diagnosis;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.NodeFacts;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.model.InstanceKey;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.DiagnosisJson;
import io.quorate.service.port.Ports;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Serves the current diagnoses and their history. */
public final class AnalysisRoutes {

    private record ClusterDiagnosis(ClusterView cluster, Diagnosis diagnosis) {}

    private final Ports ports;
    private final PathLookup lookup;
    private final TopologyRenderer topologyRenderer;

    public AnalysisRoutes(Ports ports, PathLookup lookup, TopologyRenderer topologyRenderer) {
        this.ports = ports;
        this.lookup = lookup;
        this.topologyRenderer = topologyRenderer;
    }

    public void addTo(EndpointTable table) {
        table.read("replication-analysis", request -> analysis(lookup.view().clusters(), diagnosis -> true));
        table.read(
                "replication-analysis/:clusterName", request -> analysis(requestedCluster(request), diagnosis -> true));
        table.readAsync("replication-analysis/instance/:host/:port", this::instanceAnalysis);
        table.read("replication-analysis-changelog", this::changelog);
    }

    /**
     * Finds the cluster by alias or exact name. Returns an empty list for an unknown cluster, so that the response has
     * no diagnoses instead of an error.
     */
    private List<ClusterView> requestedCluster(ApiRequest request) {
        String name = request.path("clusterName").strip();
        Optional<ClusterView> cluster =
                lookup.view().clusterByAlias(name).or(() -> lookup.view().cluster(name));
        return cluster.map(List::of).orElse(List.of());
    }

    private CompletionStage<ApiResponse> instanceAnalysis(ApiRequest request) {
        return lookup.key(request)
                .thenApply(key -> analysis(
                        lookup.view().clusters(), diagnosis -> diagnosis.key().equals(key)));
    }

    private ApiResponse analysis(Collection<ClusterView> clusters, Predicate<Diagnosis> filter) {
        List<ClusterDiagnosis> clusterDiagnoses = new ArrayList<>();
        clusters.forEach(cluster -> cluster.diagnoses().stream()
                .filter(diagnosis -> !diagnosis.isIgnored())
                .filter(filter)
                .forEach(diagnosis -> clusterDiagnoses.add(new ClusterDiagnosis(cluster, diagnosis))));
        NodeFacts node = ports.readModel().node();
        DiagnosisJson writer = new DiagnosisJson(node.hostname(), node.token(), lookup.now());
        return ApiResponse.ok(
                "Analysis",
                Json.array(
                        clusterDiagnoses,
                        (json, entry) -> writer.write(
                                json,
                                entry.diagnosis(),
                                topologyRenderer.info(entry.cluster()),
                                entry.cluster()
                                        .recoveryRefusalReason(entry.diagnosis().key()))));
    }

    private ApiResponse changelog(ApiRequest request) {
        SortedMap<InstanceKey, List<AnalysisChangelog.Entry>> changes = new TreeMap<>();
        lookup.view()
                .clusters()
                .forEach(cluster -> cluster.changelog()
                        .entries()
                        .forEach(entry -> changes.computeIfAbsent(entry.key(), k -> new ArrayList<>())
                                .add(entry)));
        return ApiResponse.withoutEnvelope(Json.arrayOrNull(
                changes.entrySet(),
                (json, entry) -> DiagnosisJson.writeChanges(json, entry.getKey(), entry.getValue())));
    }
}
