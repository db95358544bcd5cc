package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.http.HttpSettings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.InstanceFilter;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.api.v2.CopyDocument;
import io.quorate.service.api.v2.InstanceDocument;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads and lists the known servers. */
final class InstanceResource {

    private static final QueryParameter CLUSTER =
            QueryParameter.text("cluster", "Filters by cluster name, alias or member server.");

    private final FleetLookup fleet;
    private final HttpSettings settings;

    InstanceResource(FleetLookup fleet, HttpSettings settings) {
        this.fleet = fleet;
        this.settings = settings;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("instances", "Servers, sorted by host and port")
                        .takes(CLUSTER, InstanceFilter.TAG, InstanceFilter.STATE, InstanceFilter.TEXT)
                        .returnsPage(InstanceDocument.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledBy(this::instances),
                Endpoint.get("instances/:instance", "One server")
                        .takes(Call.EXACT)
                        .returns(InstanceDocument.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::instance),
                Endpoint.get("instances/:instance/replicas", "A server's direct replicas")
                        .returnsPage(InstanceDocument.class)
                        .mayFailWith(UNKNOWN_INSTANCE, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::replicas),
                Endpoint.get("instances/:instance/copy", "The progress or result of a server's add-replica or rebuild")
                        .returns(CopyDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::copy));
    }

    /** Reads the replicated state, because a node that has just started may not have probed the server yet. */
    private CompletionStage<Reply> copy(Call call) {
        return fleet.of(call)
                .resolveKey(call.path("instance"))
                .thenApply(key -> Reply.of(CopyDocument.of(key, fleet.state().recordOf(key))));
    }

    private Reply instances(Call call) {
        Optional<ClusterView> cluster = call.query(CLUSTER.name()).map(fleet::cluster);
        Collection<ClusterView> clusters = cluster.<Collection<ClusterView>>map(List::of)
                .orElseGet(() -> fleet.view().clusters());
        return list(
                call, settings, fleet.now(), clusters, new InstanceFilter(settings, fleet.now()).predicateFor(call));
    }

    /** Returns a page of the servers that match the filter. A server in several clusters is listed once. */
    static Reply list(
            Call call,
            HttpSettings settings,
            Instant now,
            Collection<ClusterView> clusters,
            Predicate<FleetLookup.KnownServer> filter) {
        Set<InstanceKey> listedKeys = new HashSet<>();
        List<FleetLookup.KnownServer> servers = clusters.stream()
                .flatMap(InstanceResource::members)
                .filter(filter)
                .sorted(Comparator.comparing((FleetLookup.KnownServer server) ->
                                server.member().key())
                        .thenComparing(server -> !server.member().observation().isHomeCluster()))
                .filter(server -> listedKeys.add(server.member().key()))
                .toList();
        return Paging.page(
                call,
                servers,
                server -> server.member().key(),
                Comparator.naturalOrder(),
                InstanceResource::parseCursor,
                server -> InstanceDocument.of(server.cluster(), server.member(), settings.thresholds(), now));
    }

    private static Stream<FleetLookup.KnownServer> members(ClusterView cluster) {
        return cluster.topology().members().stream().map(member -> new FleetLookup.KnownServer(cluster, member));
    }

    /**
     * Parses the {@code host:port} in a paging cursor. The port follows the last colon, because an IPv6 host contains
     * colons too.
     */
    private static Optional<InstanceKey> parseCursor(String text) {
        int colon = text.lastIndexOf(':');
        return colon > 0 && text.substring(colon + 1).matches("\\d{1,5}")
                ? Optional.of(new InstanceKey(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1))))
                : Optional.empty();
    }

    private CompletionStage<Reply> instance(Call call) {
        return call.resolveKey(fleet, call.path("instance"))
                .thenApply(fleet::requireKnownServer)
                .thenApply(knownServer -> Reply.of(InstanceDocument.of(
                        knownServer.cluster(), knownServer.member(), settings.thresholds(), fleet.now())));
    }

    private CompletionStage<Reply> replicas(Call call) {
        return fleet.of(call)
                .instance(call.path("instance"))
                .thenApply(source -> list(
                        call,
                        settings,
                        fleet.now(),
                        List.of(source.cluster()),
                        knownServer -> knownServer
                                .member()
                                .observation()
                                .upstream()
                                .filter(source.member().key()::equals)
                                .isPresent()));
    }
}
