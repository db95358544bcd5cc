package io.quorate.http.v1.topology;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.BadRequest;
import io.quorate.http.HttpSettings;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.SqlLike;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerCondition;
import io.quorate.model.ServerVersion;
import io.quorate.service.api.Json;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Reads, lists and searches the known servers. */
public final class InstanceRoutes {

    private final PathLookup lookup;
    private final TopologyRenderer topologyRenderer;
    private final HttpSettings settings;

    public InstanceRoutes(PathLookup lookup, TopologyRenderer topologyRenderer, HttpSettings settings) {
        this.lookup = lookup;
        this.topologyRenderer = topologyRenderer;
        this.settings = settings;
    }

    public void addTo(EndpointTable table) {
        table.readAsync("instance/:host/:port", this::instance);
        table.readAsync("instance-replicas/:host/:port", this::replicas);
        table.read("all-instances", this::allInstances);
        table.read("search", request -> search(request.query("s")));
        table.read(
                "search/:searchString",
                request -> search(request.path("searchString").strip()));
        table.read("problems", request -> problems(name -> true));
        table.read("problems/:clusterName", request -> problems(SqlLike.matcher(request.path("clusterName"))));
        table.read(
                "downtimed",
                request -> downtimedServers(List.copyOf(lookup.view().clusters())));
        table.read("downtimed/:clusterHint", request -> downtimedServers(List.of(lookup.cluster(request))));
    }

    private CompletionStage<ApiResponse> instance(ApiRequest request) {
        return lookup.key(request).thenApply(key -> {
            Optional<ClusterView> cluster = lookup.view().clusterOf(key);
            return cluster.flatMap(clusterView ->
                            clusterView.member(key).map(member -> topologyRenderer.instance(clusterView, member)))
                    .orElseThrow(() -> new BadRequest("Cannot read instance: " + key + " is not known"));
        });
    }

    private CompletionStage<ApiResponse> replicas(ApiRequest request) {
        return lookup.key(request)
                .thenApply(key -> lookup.view()
                        .clusterOf(key)
                        .map(cluster -> topologyRenderer.replicas(cluster, key))
                        .orElseGet(() -> ApiResponse.withoutEnvelope(Json.strings(List.of()))));
    }

    private ApiResponse allInstances(ApiRequest request) {
        FleetView view = lookup.view();
        return topologyRenderer.allInstances(view);
    }

    private ApiResponse search(String text) {
        String searchText = text.toLowerCase(Locale.ROOT);
        return listResponse(TopologyRenderer.select(
                lookup.view(), server -> matchesSearch(server, searchText), TopologyRenderer.BY_DEPTH));
    }

    private static boolean matchesSearch(TopologyRenderer.ListedServer listedServer, String text) {
        InstanceKey key = listedServer.member().key();
        Optional<Instance> instance = listedServer.member().instance();
        Optional<ServerVersion> version = instance.map(Instance::version);
        Predicate<String> contains = value -> value.toLowerCase(Locale.ROOT).contains(text);
        return contains.test(key.toString())
                || contains.test(listedServer.cluster().name())
                || contains.test(listedServer.cluster().alias())
                || version.map(serverVersion ->
                                contains.test(serverVersion.text()) || contains.test(serverVersion.comment()))
                        .orElse(false)
                || instance.map(probedInstance ->
                                Long.toString(probedInstance.serverId()).equals(text))
                        .orElse(false);
    }

    private ApiResponse problems(Predicate<String> clusterNameFilter) {
        Instant now = lookup.now();
        List<TopologyRenderer.ListedServer> serversWithProblems = TopologyRenderer.select(
                lookup.view(),
                server -> clusterNameFilter.test(server.cluster().name())
                        && !server.member().isDowntimedAt(now)
                        && !settings.filters()
                                .isExcludedFromProblems()
                                .test(server.member().key())
                        && !ServerCondition.of(server.member(), settings.thresholds(), now)
                                .problems()
                                .isEmpty(),
                TopologyRenderer.BY_CLUSTER_AND_DEPTH);
        return ApiResponse.withoutEnvelope(Json.arrayOrNull(serversWithProblems, topologyRenderer.serverWriter()));
    }

    private ApiResponse downtimedServers(List<ClusterView> clusters) {
        Instant now = lookup.now();
        return listResponse(TopologyRenderer.select(
                clusters, server -> server.member().isDowntimedAt(now), TopologyRenderer.BY_CLUSTER_AND_DEPTH));
    }

    private ApiResponse listResponse(List<TopologyRenderer.ListedServer> servers) {
        return ApiResponse.withoutEnvelope(Json.array(servers, topologyRenderer.serverWriter()));
    }
}
