package io.quorate.http.v1.topology;

import io.quorate.api.Json;
import io.quorate.api.KeyJson;
import io.quorate.http.Answer;
import io.quorate.http.ApiRequest;
import io.quorate.http.routing.EndpointTable;
import io.quorate.http.v1.Lookup;
import io.quorate.http.v1.Rendering;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.Topology;
import io.quorate.readmodel.ClusterView;
import io.quorate.service.Discovery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Making servers known, looking at them again, forgetting them. */
public record DiscoveryRoutes(Lookup lookup, Rendering rendering, Discovery discovery) {

    public void addTo(EndpointTable table) {
        table.change("discover/:host/:port", this::discover);
        table.change("async-discover/:host/:port", this::discoverLater);
        table.change("refresh/:host/:port", this::refresh);
        table.change("forget/:host/:port", this::forget);
        table.change("forget-cluster/:clusterHint", this::forgetCluster);
    }

    private CompletionStage<Answer> discover(ApiRequest request) {
        return lookup.key(request)
                .thenCompose(key -> discovery.discover(request, key))
                .thenApply(Optional::orElseThrow)
                .thenApply(seen -> Answer.ok("Instance discovered: " + seen.key(), body(seen)));
    }

    /** As just seen, in its cluster if that is known by now, else alone. */
    private Json.Body body(Observation observation) {
        InstanceKey key = observation.key();
        return lookup.view()
                .clusterOf(key)
                .flatMap(cluster -> cluster.member(key)
                        .filter(member -> member.instance().isPresent())
                        .map(member -> rendering.instanceBody(cluster, member)))
                .orElseGet(() -> alone(observation));
    }

    private Json.Body alone(Observation observation) {
        String name = observation.above().orElse(observation.key()).toString();
        Topology topology = Topology.of(name, List.of(observation), key -> Annotations.NONE);
        Member member = topology.member(observation.key()).orElseThrow();
        return rendering.instanceBody(topology, member);
    }

    private CompletionStage<Answer> discoverLater(ApiRequest request) {
        return lookup.key(request).thenApply(key -> {
            discovery.discoverInBackground(request, key);
            return Answer.ok("Asynchronous discovery initiated for Instance: " + key, Json.nothing());
        });
    }

    private CompletionStage<Answer> refresh(ApiRequest request) {
        return lookup.key(request)
                .thenApply(discovery::requireNotIgnored)
                .thenCompose(discovery::probe)
                .thenApply(seen -> discovery.requireNotIgnored(seen.key()))
                .thenApply(key -> Answer.ok("Instance refreshed: " + key, KeyJson.of(key)));
    }

    private CompletionStage<Answer> forget(ApiRequest request) {
        InstanceKey key = lookup.unresolvedKey(request);
        return discovery
                .forget(request, key)
                .thenApply(state -> Answer.ok("Instance forgotten: " + key, KeyJson.of(key)));
    }

    private CompletionStage<Answer> forgetCluster(ApiRequest request) {
        ClusterView cluster = lookup.cluster(request);
        return discovery
                .forget(request, cluster)
                .thenApply(state -> Answer.ok("Cluster forgotten: " + cluster.name(), Json.nothing()));
    }
}
