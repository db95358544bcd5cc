package io.quorate.http.v1.topology;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.ApiRequest;
import io.quorate.http.ApiResponse;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.PathLookup;
import io.quorate.http.v1.TopologyRenderer;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import io.quorate.service.Discovery;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.KeyJson;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Discovers, refreshes and forgets servers. */
public record DiscoveryRoutes(PathLookup lookup, TopologyRenderer topologyRenderer, Discovery discovery) {

    public void addTo(EndpointTable table) {
        table.change("discover/:host/:port", this::discover);
        table.change("async-discover/:host/:port", this::discoverAsync);
        table.change("refresh/:host/:port", this::refresh);
        table.change("forget/:host/:port", this::forget);
        table.change("forget-cluster/:clusterHint", this::forgetCluster);
    }

    private CompletionStage<ApiResponse> discover(ApiRequest request) {
        return lookup.possiblyNewKey(request)
                .thenCompose(key -> discovery.discover(request, key))
                .thenApply(Optional::orElseThrow)
                .thenApply(observation -> {
                    request.audit("discovered", observation.key());
                    return ApiResponse.ok("Instance discovered: " + observation.key(), body(observation));
                });
    }

    /**
     * Renders the server as a member of its cluster. If it is not in the read model yet, uses only the probe result.
     */
    private Json.Body body(Observation observation) {
        InstanceKey key = observation.key();
        return lookup.view()
                .clusterOf(key)
                .flatMap(cluster -> cluster.member(key)
                        .filter(member -> member.instance().isPresent())
                        .map(member -> topologyRenderer.instanceBody(cluster, member)))
                .orElseGet(() -> standaloneBody(observation));
    }

    private Json.Body standaloneBody(Observation observation) {
        String name = observation.upstream().orElse(observation.key()).toString();
        Topology topology = Topology.of(name, List.of(observation), key -> Annotations.NONE);
        Member member = topology.member(observation.key()).orElseThrow();
        return topologyRenderer.instanceBody(topology, member);
    }

    private CompletionStage<ApiResponse> discoverAsync(ApiRequest request) {
        return lookup.possiblyNewKey(request).thenApply(key -> {
            discovery.discoverInBackground(request, key);
            return ApiResponse.ok("Asynchronous discovery initiated for Instance: " + key, Json.nullValue());
        });
    }

    private CompletionStage<ApiResponse> refresh(ApiRequest request) {
        return lookup.key(request)
                .thenApply(discovery::requireNotIgnored)
                .thenCompose(discovery::probe)
                .thenApply(observation -> discovery.requireNotIgnored(observation.key()))
                .thenApply(key -> ApiResponse.ok("Instance refreshed: " + key, KeyJson.of(key)));
    }

    private CompletionStage<ApiResponse> forget(ApiRequest request) {
        InstanceKey key = lookup.unresolvedKey(request);
        return discovery
                .forget(request, key)
                .thenApply(state -> ApiResponse.ok("Instance forgotten: " + key, KeyJson.of(key)));
    }

    private CompletionStage<ApiResponse> forgetCluster(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return discovery
                .forget(request, cluster)
                .thenApply(state -> ApiResponse.ok("Cluster forgotten: " + cluster.name(), Json.nullValue()));
    }
}
