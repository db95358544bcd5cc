package io.quorate.http.v1.topology;

import io.quorate.api.Json;
import io.quorate.api.TopologySnapshotText;
import io.quorate.api.TopologyText;
import io.quorate.api.v1.GoDuration;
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
import io.quorate.publishing.Primaries;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.ControlReplicas;
import io.quorate.readmodel.FleetView;
import io.quorate.service.Clusters;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Serves replication clusters: their names, members, primaries and topology as text. */
public record ClusterRoutes(
        PathLookup lookup, TopologyRenderer topologyRenderer, Clusters clusters, HttpSettings settings) {

    /**
     * The upper limit of {@code ?at=}, which is in the year 5138. Later times are not useful, and the largest numbers
     * do not fit into an {@code Instant}.
     */
    private static final long MAX_EPOCH_SECONDS = 100_000_000_000L;

    public void addTo(EndpointTable table) {
        table.change("snapshot-topologies", this::snapshot);
        table.read("clusters", this::names);
        table.read("clusters-info", this::infos);
        table.read("cluster/:clusterHint", r -> topologyRenderer.members(lookup.cluster(r)));
        table.read("cluster/alias/:clusterAlias", r -> topologyRenderer.members(lookup.clusterByAlias(r)));
        table.read("cluster/instance/:host/:port", r -> topologyRenderer.members(lookup.cluster(r)));
        table.read("cluster-info/:clusterHint", r -> info(lookup.cluster(r)));
        table.read("cluster-info/alias/:clusterAlias", r -> info(lookup.clusterByAlias(r)));
        table.read("cluster-osc-replicas/:clusterHint", this::controlReplicas);
        table.read("cluster-osc-slaves/:clusterHint", this::controlReplicas);
        table.read("cluster-gh-ost-replicas/:clusterHint", this::loggingReplicas);
        table.change("set-cluster-alias/:clusterName", this::setAlias);
        table.read("masters", this::primaries);
        table.read("master/:clusterHint", this::primary);
        addTree(table, "topology", TopologyText::plain);
        addTree(table, "topology-tabulated", TopologyText::tabulated);
        addTree(table, "topology-tags", TopologyText::withTags);
    }

    private void addTree(EndpointTable table, String name, Function<TopologyText, String> format) {
        EndpointTable.SyncHandler handler =
                r -> r.query("at").isEmpty() ? tree(lookup.cluster(r).topology(), format) : recordedTree(r);
        table.read(name + "/:clusterHint", handler);
        table.read(name + "/:host/:port", handler);
    }

    private ApiResponse tree(Topology topology, Function<TopologyText, String> format) {
        String text = format.apply(new TopologyText(topology, settings.thresholds(), lookup.now()));
        return ApiResponse.ok("Topology for cluster " + topology.name(), Json.string(text));
    }

    /** Draws the latest topology snapshot that was taken at or before {@code ?at=}, a time in Unix seconds. */
    private ApiResponse recordedTree(ApiRequest request) {
        Instant time = request.asInteger(request.query("at"))
                .filter(seconds -> Math.abs(seconds) < MAX_EPOCH_SECONDS)
                .map(Instant::ofEpochSecond)
                .map(WallTime::toNodeTime)
                .orElseThrow(() -> new BadRequest("Invalid parameter at: '" + request.query("at") + "' is not a Unix timestamp"));
        String hint = lookup.hint(request);
        Optional<ClusterView> present = lookup.find(hint);
        String name = present.map(ClusterView::name).orElse(hint);
        List<TopologySnapshot.Placement> servers = lookup.view().state().topologies().at(time).stream()
                .flatMap(
                        snapshot -> present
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
        return listResponse(cluster, chooser(cluster).chosen());
    }

    private ApiResponse loggingReplicas(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return listResponse(cluster, chooser(cluster).rowLoggingReplicas());
    }

    private ControlReplicas chooser(ClusterView cluster) {
        return new ControlReplicas(cluster.topology(), settings.filters().hidesControlReplica());
    }

    private ApiResponse listResponse(ClusterView cluster, List<Member> members) {
        List<TopologyRenderer.ListedServer> listedServer = members.stream()
                .map(member -> new TopologyRenderer.ListedServer(cluster, member))
                .toList();
        return ApiResponse.bare(Json.array(listedServer, topologyRenderer.serverWriter()));
    }

    private ApiResponse names(ApiRequest request) {
        List<String> names =
                lookup.view().clusters().stream().map(ClusterView::name).toList();
        return ApiResponse.bare(names.isEmpty() ? Json.nullValue() : Json.strings(names));
    }

    private ApiResponse infos(ApiRequest request) {
        FleetView view = lookup.view();
        return topologyRenderer.clusterInfos(view);
    }

    private ApiResponse info(ClusterView cluster) {
        return ApiResponse.bare(topologyRenderer.info(cluster));
    }

    private CompletionStage<ApiResponse> setAlias(ApiRequest request) {
        String alias = request.query("alias");

        String given = request.path("clusterName").strip();
        // An alias can be set before its cluster is discovered, but only under the cluster's exact future name.
        String name = lookup.find(given).map(ClusterView::name).orElse(given);

        String message = alias.isEmpty()
                ? "Cluster " + name + " has no alias override now; the detected alias applies"
                : "Cluster " + name + " now has alias '" + alias + "'";
        return clusters.setAlias(request, name, alias).thenApply(state -> ApiResponse.ok(message, Json.nullValue()));
    }

    private ApiResponse primaries(ApiRequest request) {
        List<TopologyRenderer.ListedServer> primaries = lookup.view().clusters().stream()
                .flatMap(
                        cluster -> Primaries.firstWritable(cluster)
                                .map(primary -> new TopologyRenderer.ListedServer(cluster, primary))
                                .stream())
                .toList();
        return ApiResponse.bare(Json.arrayOrNull(primaries, topologyRenderer.serverWriter()));
    }

    private ApiResponse primary(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return Primaries.current(cluster, lookup.view().state().recoveries().servers())
                .map(primary -> topologyRenderer.instance(cluster, primary))
                .orElseThrow(() ->
                        new BadRequest("No masters found for " + cluster.name() + ": its primary was never reached"));
    }

    private CompletionStage<ApiResponse> snapshot(ApiRequest request) {
        Instant begun = lookup.now();
        return clusters.snapshot(request, begun)
                .thenApply(servers -> ApiResponse.ok(
                        "Topology Snapshot completed",
                        Json.string("Took " + GoDuration.format(Duration.between(begun, lookup.now())))));
    }
}
