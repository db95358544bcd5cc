package io.quorate.http.v1.topology;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ControlReplicas;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.route.publishing.Primaries;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.model.TopologySnapshot;
import io.quorate.model.WallTime;
import io.quorate.service.Clusters;
import io.quorate.service.api.Json;
import io.quorate.service.api.TopologySnapshotText;
import io.quorate.service.api.TopologyText;
import io.quorate.service.api.v1.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves the names, members and primaries of replication clusters, and draws their topologies as text. */
public record ClusterRoutes(
        PathLookup lookup, TopologyRenderer topologyRenderer, Clusters clusters, HttpSettings settings) {

    /**
     * The upper limit of {@code ?at=}: a Unix time in the year 5138. Later times are not useful, and the largest
     * numbers do not fit into an {@code Instant}.
     */
    private static final long MAX_EPOCH_SECONDS = 100_000_000_000L;

    public void addTo(EndpointTable table) {
        table.change("snapshot-topologies", this::takeSnapshot);
        table.read("clusters", this::clusterNames);
        table.read("clusters-info", this::clusterInfos);
        table.read("cluster/:clusterHint", request -> topologyRenderer.members(lookup.cluster(request)));
        table.read("cluster/alias/:clusterAlias", request -> topologyRenderer.members(lookup.clusterByAlias(request)));
        table.read("cluster/instance/:host/:port", request -> topologyRenderer.members(lookup.cluster(request)));
        table.read("cluster-info/:clusterHint", request -> info(lookup.cluster(request)));
        table.read("cluster-info/alias/:clusterAlias", request -> info(lookup.clusterByAlias(request)));
        table.read("cluster-osc-replicas/:clusterHint", this::controlReplicas);
        table.read("cluster-osc-slaves/:clusterHint", this::controlReplicas);
        table.read("cluster-gh-ost-replicas/:clusterHint", this::rowLoggingReplicas);
        table.change("set-cluster-alias/:clusterName", this::setAlias);
        table.read("masters", this::primaries);
        table.read("master/:clusterHint", this::primary);
        addTreeRoutes(table, "topology", TopologyText::renderPlain);
        addTreeRoutes(table, "topology-tabulated", TopologyText::renderTable);
        addTreeRoutes(table, "topology-tags", TopologyText::renderWithTags);
    }

    private void addTreeRoutes(EndpointTable table, String name, Function<TopologyText, String> format) {
        EndpointTable.SyncHandler handler = request -> request.query("at").isEmpty()
                ? tree(lookup.cluster(request).topology(), format)
                : snapshotTree(request);
        table.read(name + "/:clusterHint", handler);
        table.read(name + "/:host/:port", handler);
    }

    private ApiResponse tree(Topology topology, Function<TopologyText, String> format) {
        String text = format.apply(new TopologyText(topology, settings.thresholds(), lookup.now()));
        return ApiResponse.ok("Topology for cluster " + topology.name(), Json.string(text));
    }

    /** Draws the latest topology snapshot that was taken at or before {@code ?at=}, a time in Unix seconds. */
    private ApiResponse snapshotTree(ApiRequest request) {
        Instant time = request.parseInteger(request.query("at"))
                .filter(seconds -> Math.abs(seconds) < MAX_EPOCH_SECONDS)
                .map(Instant::ofEpochSecond)
                .map(WallTime::toNodeTime)
                .orElseThrow(() -> new BadRequest(
                        "Invalid parameter 'at': '" + request.query("at") + "' is not a Unix timestamp"));
        String hint = lookup.clusterHint(request);
        Optional<ClusterView> currentCluster = lookup.findCluster(request, hint);
        String name = currentCluster.map(ClusterView::name).orElse(hint);
        List<TopologySnapshot.Placement> servers = lookup.view().state().topologies().at(time).stream()
                .flatMap(
                        snapshot -> currentCluster
                                .map(cluster -> snapshot.cluster(cluster.topology()))
                                .orElseGet(() -> snapshot.cluster(hint))
                                .stream())
                .toList();
        if (servers.isEmpty()) {
            throw new BadRequest("No topology of cluster " + name + " was recorded at or before " + time
                    + "; to record topologies, call snapshot-topologies or set SnapshotTopologiesIntervalHours");
        }
        return ApiResponse.ok(
                "Topology for cluster " + name + " at " + time, Json.string(new TopologySnapshotText(servers).tree()));
    }

    private ApiResponse controlReplicas(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return listResponse(cluster, controlReplicaSelector(cluster).selectedReplicas());
    }

    private ApiResponse rowLoggingReplicas(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return listResponse(cluster, controlReplicaSelector(cluster).rowLoggingReplicas());
    }

    private ControlReplicas controlReplicaSelector(ClusterView cluster) {
        return new ControlReplicas(cluster.topology(), settings.filters().isExcludedFromControlReplicas());
    }

    private ApiResponse listResponse(ClusterView cluster, List<Member> members) {
        List<TopologyRenderer.ListedServer> listedServers = members.stream()
                .map(member -> new TopologyRenderer.ListedServer(cluster, member))
                .toList();
        return ApiResponse.withoutEnvelope(Json.array(listedServers, topologyRenderer.serverWriter()));
    }

    private ApiResponse clusterNames(ApiRequest request) {
        List<String> names =
                lookup.view().clusters().stream().map(ClusterView::name).toList();
        return ApiResponse.withoutEnvelope(names.isEmpty() ? Json.nullValue() : Json.strings(names));
    }

    private ApiResponse clusterInfos(ApiRequest request) {
        FleetView view = lookup.view();
        return topologyRenderer.clusterInfos(view);
    }

    private ApiResponse info(ClusterView cluster) {
        return ApiResponse.withoutEnvelope(topologyRenderer.info(cluster));
    }

    private CompletionStage<ApiResponse> setAlias(ApiRequest request) {
        String alias = request.query("alias");

        String clusterHint = request.path("clusterName").strip();
        // An alias can be set before its cluster is discovered, but only under the cluster's exact future name.
        String name = lookup.fleet().possiblyNewClusterName(clusterHint);

        request.audit("alias", alias);
        String message = alias.isEmpty()
                ? "Cluster " + name + " has no alias override now; the detected alias applies"
                : "Cluster " + name + " now has alias '" + alias + "'";
        List<String> warnings = lookup.findCluster(request, name).isPresent()
                ? List.of()
                : List.of(
                        "Quorate knows no cluster " + name + ", so this change has no effect until one is discovered");
        return clusters.setAlias(request, name, alias)
                .thenApply(state -> ApiResponse.ok(message, warnings, Json.nullValue()));
    }

    private ApiResponse primaries(ApiRequest request) {
        List<TopologyRenderer.ListedServer> primaries = lookup.view().clusters().stream()
                .flatMap(
                        cluster -> Primaries.firstWritable(cluster)
                                .map(primary -> new TopologyRenderer.ListedServer(cluster, primary))
                                .stream())
                .toList();
        return ApiResponse.withoutEnvelope(Json.arrayOrNull(primaries, topologyRenderer.serverWriter()));
    }

    private ApiResponse primary(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return Primaries.current(cluster, lookup.view().state().recoveries().serverStatuses())
                .map(primary -> topologyRenderer.instance(cluster, primary))
                .orElseThrow(() ->
                        new BadRequest("No masters found for " + cluster.name() + ": its primary was never reached"));
    }

    private CompletionStage<ApiResponse> takeSnapshot(ApiRequest request) {
        Instant startedAt = lookup.now();
        return clusters.recordSnapshot(request, startedAt)
                .thenApply(servers -> ApiResponse.ok(
                        "Topology Snapshot completed",
                        Json.string("Took " + GoDuration.format(Duration.between(startedAt, lookup.now())))));
    }
}
