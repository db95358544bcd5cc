package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.IGNORED_BY_FILTER;
import static io.quorate.api.v2.ProblemCode.SERVER_UNREACHABLE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.InstanceDocument;
import io.quorate.api.v2.SettingRequests.DiscoveryRequest;
import io.quorate.api.v2.Watched;
import io.quorate.http.HttpSettings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.readmodel.FleetView;
import io.quorate.service.Discovery;
import io.quorate.service.FleetLookup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Discovers, refreshes and forgets servers. */
record DiscoveryResource(FleetLookup fleet, Discovery discovery, HttpSettings settings) {

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post("instances", "Discovers a server")
                        .takes(DiscoveryRequest.class)
                        .answers(200, Watched.class)
                        .answers(201, Watched.class)
                        .answers(202, Watched.class)
                        .mayFail(SERVER_UNREACHABLE, IGNORED_BY_FILTER, UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .handledAsyncBy(this::discover),
                Endpoint.delete("instances/:instance", "Forgets a server")
                        .answersNothing()
                        .mayFail(UNKNOWN_INSTANCE)
                        .supportsDryRun()
                        .handledAsyncBy(this::forget),
                Endpoint.post("instances/:instance/refresh", "Probes a server now")
                        .answers(InstanceDocument.class)
                        .mayFail(UNKNOWN_INSTANCE, SERVER_UNREACHABLE, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::refresh),
                Endpoint.delete("clusters/:cluster", "Forgets all servers of a cluster")
                        .answersNothing()
                        .mayFail(UNKNOWN_CLUSTER)
                        .supportsDryRun()
                        .handledAsyncBy(this::forgetCluster));
    }

    private static boolean isKnown(FleetView view, InstanceKey key) {
        return view.clusterOf(key).isPresent() || view.state().fleet().known().contains(key);
    }

    private CompletionStage<Reply> discover(Call call) {
        DiscoveryRequest request = call.body(DiscoveryRequest.class);
        return fleet.key(request.instance()).thenCompose(key -> {
            FleetView before = fleet.view();
            if (request.isAsynchronous().orElse(false)) {
                discovery.discoverInBackground(call, key);
                return CompletableFuture.completedFuture(Reply.of(new Watched(key.toString(), isKnown(before, key)))
                        .withStatus(202));
            }
            return discovery.discover(call, key).thenApply(seen -> {
                InstanceKey found = seen.map(Observation::key).orElse(key);
                boolean known = isKnown(before, found);
                return Reply.of(new Watched(found.toString(), known)).withStatus(known ? 200 : 201);
            });
        });
    }

    private CompletionStage<Reply> refresh(Call call) {
        return fleet.key(call.path("instance"))
                .thenApply(fleet::known)
                .thenCompose(knownServer -> discovery
                        .probe(knownServer.member().key())
                        .thenApply(seen -> fleet.known(seen.key()))
                        .thenApply(now -> Reply.of(
                                InstanceDocument.of(now.cluster(), now.member(), settings.thresholds(), fleet.now()))));
    }

    private CompletionStage<Reply> forget(Call call) {
        return discovery
                .forget(call, fleet.parseKey("instance", call.path("instance")))
                .thenApply(done -> Reply.noContent());
    }

    private CompletionStage<Reply> forgetCluster(Call call) {
        return discovery.forget(call, fleet.cluster(call.path("cluster"))).thenApply(done -> Reply.noContent());
    }
}
