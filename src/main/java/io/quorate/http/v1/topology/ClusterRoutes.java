package io.quorate.http.v1.topology;

import io.quorate.api.GoDuration;
import io.quorate.api.HistoryText;
import io.quorate.api.Json;
import io.quorate.api.TopologyText;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.BadRequest;
import io.quorate.http.Settings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Rendering;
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

/** Replication clusters: names, members, heads, and the tree as text. */
public record ClusterRoutes(Lookup lookup, Rendering rendering, Clusters clusters, Settings settings) {

    /** The year 5138: later times have no meaning here, and some no form. */
    private static final long LATEST_SECONDS = 100_000_000_000L;

    public void addTo(EndpointTable table) {
        table.change("snapshot-topologies", this::snapshot);
        table.read("clusters", this::names);
        table.read("clusters-info", this::infos);
        table.read("cluster/:clusterHint", r -> rendering.members(lookup.cluster(r)));
        table.read("cluster/alias/:clusterAlias", r -> rendering.members(lookup.clusterByAlias(r)));
        table.read("cluster/instance/:host/:port", r -> rendering.members(lookup.cluster(r)));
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

    private void addTree(EndpointTable table, String name, Function<TopologyText, String> form) {
        EndpointTable.Read handler =
                r -> r.query("at").isEmpty() ? tree(lookup.cluster(r).topology(), form) : former(r);
        table.read(name + "/:clusterHint", handler);
        table.read(name + "/:host/:port", handler);
    }

    private Answer tree(Topology topology, Function<TopologyText, String> form) {
        String text = form.apply(new TopologyText(topology, settings.thresholds(), lookup.now()));
        return Answer.ok("Topology for cluster " + topology.name(), Json.string(text));
    }

    /** As it was recorded last by then, in Unix seconds. */
    private Answer former(ApiRequest request) {
        Instant then = request.asInteger(request.query("at"))
                .filter(seconds -> Math.abs(seconds) < LATEST_SECONDS)
                .map(Instant::ofEpochSecond)
                .map(WallTime::toNodeTime)
                .orElseThrow(() -> new BadRequest("Invalid at: '" + request.query("at") + "' is not a Unix timestamp"));
        String hint = lookup.hint(request);
        Optional<ClusterView> present = lookup.find(hint);
        String name = present.map(ClusterView::name).orElse(hint);
        List<TopologySnapshot.Placement> servers = lookup.view().state().topologies().at(then).stream()
                .flatMap(
                        snapshot -> present
                                .map(cluster -> snapshot.cluster(cluster.topology()))
                                .orElseGet(() -> snapshot.cluster(hint))
                                .stream())
                .toList();
        if (servers.isEmpty()) {
            throw new BadRequest("No topology of cluster " + name + " was recorded by " + then
                    + "; snapshot-topologies and SnapshotTopologiesIntervalHours record them");
        }
        return Answer.ok("Topology for cluster " + name + " at " + then, Json.string(new HistoryText(servers).tree()));
    }

    private Answer controlReplicas(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return shown(cluster, chooser(cluster).chosen());
    }

    private Answer loggingReplicas(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return shown(cluster, chooser(cluster).logging());
    }

    private ControlReplicas chooser(ClusterView cluster) {
        return new ControlReplicas(cluster.topology(), settings.filters().hidesControlReplica());
    }

    private Answer shown(ClusterView cluster, List<Member> members) {
        List<Rendering.Shown> shown = members.stream()
                .map(member -> new Rendering.Shown(cluster, member))
                .toList();
        return Answer.bare(Json.array(shown, rendering.shown()));
    }

    private Answer names(ApiRequest request) {
        List<String> names =
                lookup.view().clusters().stream().map(ClusterView::name).toList();
        return Answer.bare(names.isEmpty() ? Json.nothing() : Json.strings(names));
    }

    private Answer infos(ApiRequest request) {
        FleetView view = lookup.view();
        return rendering.infos(view);
    }

    private Answer info(ClusterView cluster) {
        return Answer.bare(rendering.info(cluster));
    }

    private CompletionStage<Answer> setAlias(ApiRequest request) {
        String alias = request.query("alias");

        String given = request.path("clusterName").strip();
        // A cluster that nobody has seen yet may be named beforehand, but only as it will be called.
        String name = lookup.find(given).map(ClusterView::name).orElse(given);

        String done = alias.isEmpty()
                ? "Cluster " + name + " has no alias override now; the detected alias applies"
                : "Cluster " + name + " now has alias '" + alias + "'";
        return clusters.setAlias(request, name, alias).thenApply(state -> Answer.ok(done, Json.nothing()));
    }

    private Answer primaries(ApiRequest request) {
        List<Rendering.Shown> heads = lookup.view().clusters().stream()
                .flatMap(cluster ->
                        Primaries.firstWritable(cluster).map(head -> new Rendering.Shown(cluster, head)).stream())
                .toList();
        return Answer.bare(Json.arrayOrNull(heads, rendering.shown()));
    }

    private Answer primary(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return Primaries.current(cluster, lookup.view().state().recoveries().servers())
                .map(head -> rendering.instance(cluster, head))
                .orElseThrow(() ->
                        new BadRequest("No masters found for " + cluster.name() + ": its primary was never reached"));
    }

    private CompletionStage<Answer> snapshot(ApiRequest request) {
        Instant begun = lookup.now();
        return clusters.snapshot(request, begun)
                .thenApply(servers -> Answer.ok(
                        "Topology Snapshot completed",
                        Json.string("Took " + GoDuration.text(Duration.between(begun, lookup.now())))));
    }
}
