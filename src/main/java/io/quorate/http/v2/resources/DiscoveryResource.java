package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.IGNORED_BY_FILTER;
import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.SERVER_UNREACHABLE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.http.HttpSettings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.service.Discovery;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.ChangeRequestDocuments.DiscoveryRequest;
import io.quorate.service.api.v2.DiscoveredServerDocument;
import io.quorate.service.api.v2.InstanceDocument;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Discovers, refreshes and forgets servers. */
record DiscoveryResource(FleetLookup fleet, Discovery discovery, HttpSettings settings) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post("instances", "Discovers a server")
                        .takes(DiscoveryRequest.class)
                        .takes(Call.EXACT)
                        .returns(200, DiscoveredServerDocument.class)
                        .returns(201, DiscoveredServerDocument.class)
                        .returns(202, DiscoveredServerDocument.class)
                        .mayFailWith(SERVER_UNREACHABLE, IGNORED_BY_FILTER, UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .handledAsyncBy(this::discover),
                Endpoint.delete("instances/:instance", "Forgets a server")
                        .returnsNoContent()
                        .mayFailWith(UNKNOWN_INSTANCE)
                        .supportsDryRun()
                        .handledAsyncBy(this::forget),
                Endpoint.post("instances/:instance/refresh", "Probes a server now")
                        .returns(InstanceDocument.class)
                        .mayFailWith(UNKNOWN_INSTANCE, SERVER_UNREACHABLE, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::refresh),
                Endpoint.delete("clusters/:cluster", "Forgets all servers of a cluster")
                        .returnsNoContent()
                        .mayFailWith(UNKNOWN_CLUSTER, REFUSED_BY_STATE)
                        .supportsDryRun()
                        .handledAsyncBy(this::forgetCluster));
    }

    private static boolean isKnown(FleetView view, InstanceKey key) {
        return view.clusterOf(key).isPresent() || view.state().fleet().known().contains(key);
    }

    private CompletionStage<Reply> discover(Call call) {
        DiscoveryRequest request = call.body(DiscoveryRequest.class);
        return call.resolveKey(fleet, request.instance()).thenCompose(key -> {
            FleetView viewBeforeDiscovery = fleet.view();
            if (request.isAsynchronous().orElse(false)) {
                discovery.discoverInBackground(call, key);
                return CompletableFuture.completedFuture(
                        Reply.of(new DiscoveredServerDocument(key.toString(), isKnown(viewBeforeDiscovery, key)))
                                .withStatus(202));
            }
            return discovery.discover(call, key).thenApply(observation -> {
                InstanceKey discoveredKey = observation.map(Observation::key).orElse(key);
                boolean wasKnown = isKnown(viewBeforeDiscovery, discoveredKey);
                return Reply.of(new DiscoveredServerDocument(discoveredKey.toString(), wasKnown))
                        .withStatus(wasKnown ? 200 : 201);
            });
        });
    }

    private CompletionStage<Reply> refresh(Call call) {
        return fleet.resolveKey(call.path("instance"))
                .thenApply(fleet::requireKnownServer)
                .thenCompose(knownServer -> discovery
                        .probe(knownServer.member().key())
                        .thenApply(observation -> fleet.requireKnownServer(observation.key()))
                        .thenApply(refreshedServer -> Reply.of(InstanceDocument.of(
                                refreshedServer.cluster(),
                                refreshedServer.member(),
                                settings.thresholds(),
                                fleet.now()))));
    }

    private CompletionStage<Reply> forget(Call call) {
        return discovery
                .forget(call, fleet.parseKey("instance", call.path("instance")))
                .thenApply(ignored -> Reply.noContent());
    }

    private CompletionStage<Reply> forgetCluster(Call call) {
        return discovery.forget(call, fleet.cluster(call.path("cluster"))).thenApply(ignored -> Reply.noContent());
    }
}
