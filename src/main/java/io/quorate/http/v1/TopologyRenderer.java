package io.quorate.http.v1;

import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ControlReplicas;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.RenderCache;
import io.quorate.http.ApiResponse;
import io.quorate.http.HttpSettings;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.service.api.Json;
import io.quorate.service.api.v1.ClusterInfoJson;
import io.quorate.service.api.v1.InstanceJson;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Renders servers and clusters as API v1 JSON. Frequently requested documents are cached for up to one second, in
 * the fleet view or cluster view that they were rendered from.
 */
public final class TopologyRenderer {

    /** A server and the cluster under which it is listed. */
    public record ListedServer(ClusterView cluster, Member member) {}

    private static final Comparator<ListedServer> BY_CLUSTER =
            Comparator.comparing((ListedServer server) -> server.cluster().name());
    public static final Comparator<ListedServer> BY_DEPTH = Comparator.comparingInt(
                    (ListedServer server) -> server.member().depth())
            .thenComparingInt(server -> -server.cluster()
                    .topology()
                    .replicasOf(server.member().key())
                    .size())
            .thenComparing(BY_CLUSTER)
            .thenComparing(server -> server.member().key());
    public static final Comparator<ListedServer> BY_CLUSTER_AND_DEPTH = BY_CLUSTER
            .thenComparingInt(server -> server.member().depth())
            .thenComparing(server -> server.member().key());

    private final HttpSettings settings;
    private final InstantSource clock;

    public TopologyRenderer(HttpSettings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
    }

    /** Renders the body at most once per second for each cache and name. */
    public ApiResponse cached(RenderCache renderCache, String name, Supplier<Json.Body> body) {
        return renderCache.get(
                name,
                clock.instant().getEpochSecond(),
                ApiResponse.class,
                () -> ApiResponse.withoutEnvelope(body.get()));
    }

    /**
     * Joins already rendered JSON values into an array. The values are cached per cluster: in a large fleet some
     * cluster is updated every few milliseconds, but the cached values of all other clusters remain valid.
     */
    private <T> ApiResponse joinAsArray(List<T> parts, Function<T, byte[]> renderer) {
        List<byte[]> renderedParts = parts.stream().map(renderer).toList();
        int length = renderedParts.stream().mapToInt(part -> part.length + 1).sum();
        ByteArrayOutputStream jsonArray = new ByteArrayOutputStream(length + 2);
        jsonArray.write('[');
        boolean isFirst = true;
        for (byte[] part : renderedParts) {
            if (!isFirst) {
                jsonArray.write(',');
            }
            isFirst = false;
            jsonArray.writeBytes(part);
        }
        jsonArray.write(']');
        return ApiResponse.json(jsonArray.toByteArray(), "");
    }

    private byte[] cachedPart(ClusterView cluster, String name, Supplier<Json.Body> body) {
        return cluster.renderCache()
                .get(name, clock.instant().getEpochSecond(), byte[].class, () -> Json.bytes(body.get()));
    }

    /** All servers, by depth. */
    public ApiResponse allInstances(FleetView view) {
        return view.renderCache().get("all-instances", clock.instant().getEpochSecond(), ApiResponse.class, () -> {
            Instant now = clock.instant();
            return joinAsArray(
                    select(view, server -> true, BY_DEPTH),
                    listedServer -> cachedPart(
                            listedServer.cluster(),
                            "part/" + listedServer.member().key(),
                            () -> instanceJson(listedServer.cluster(), now).of(listedServer.member())));
        });
    }

    /** All clusters, by name. */
    public ApiResponse clusterInfos(FleetView view) {
        return view.renderCache()
                .get(
                        "clusters-info",
                        clock.instant().getEpochSecond(),
                        ApiResponse.class,
                        () -> joinAsArray(
                                List.copyOf(view.clusters()),
                                cluster -> cachedPart(cluster, "info", () -> info(cluster))));
    }

    public ApiResponse instance(ClusterView cluster, Member member) {
        return cached(
                cluster.renderCache(),
                "instance/" + member.key(),
                () -> instanceJson(cluster).of(member));
    }

    public Json.Body instanceBody(ClusterView cluster, Member member) {
        return instanceJson(cluster).of(member);
    }

    /** Renders a server whose topology is not in the read model yet. */
    public Json.Body instanceBody(Topology topology, Member member) {
        return new InstanceJson(topology, "", settings.thresholds(), clock.instant()).of(member);
    }

    public ApiResponse members(ClusterView cluster) {
        return cached(
                cluster.renderCache(),
                "members",
                () -> Json.array(cluster.topology().members(), instanceJson(cluster)::write));
    }

    public ApiResponse replicas(ClusterView cluster, InstanceKey source) {
        return cached(
                cluster.renderCache(),
                "replicas/" + source,
                () -> Json.array(cluster.topology().replicasOf(source), instanceJson(cluster)::write));
    }

    public Json.Element<ListedServer> serverWriter() {
        Instant now = clock.instant();
        return (json, listedServer) -> instanceJson(listedServer.cluster(), now).write(json, listedServer.member());
    }

    /** The servers of all clusters that match the filter, in the given order. */
    public static List<ListedServer> select(
            FleetView view, Predicate<ListedServer> filter, Comparator<ListedServer> order) {
        return select(view.clusters(), filter, order);
    }

    public static List<ListedServer> select(
            Collection<ClusterView> clusters, Predicate<ListedServer> filter, Comparator<ListedServer> order) {
        // A multi-source replica belongs to several clusters. It is listed once, preferably in its home cluster, which
        // is the cluster that a lookup by server key returns.
        Set<InstanceKey> listedKeys = new HashSet<>();
        return clusters.stream()
                .flatMap(cluster ->
                        cluster.topology().members().stream().map(member -> new ListedServer(cluster, member)))
                .filter(filter)
                .sorted(Comparator.comparing(
                        listedServer -> !listedServer.member().observation().isHomeCluster()))
                .filter(listedServer -> listedKeys.add(listedServer.member().key()))
                .sorted(order)
                .toList();
    }

    public ClusterInfoJson info(ClusterView cluster) {
        return new ClusterInfoJson(
                cluster.name(),
                cluster.alias(),
                cluster.domain(),
                cluster.size(),
                maxControlReplicaLag(cluster),
                settings.recoversPrimary(cluster),
                settings.recoversIntermediate(cluster));
    }

    private long maxControlReplicaLag(ClusterView cluster) {
        return new ControlReplicas(cluster.topology(), settings.filters().isExcludedFromControlReplicas())
                .selectedReplicas().stream()
                        .flatMap(member -> member.lag().seconds().stream())
                        .mapToLong(Long::longValue)
                        .max()
                        .orElse(0);
    }

    private InstanceJson instanceJson(ClusterView cluster) {
        return instanceJson(cluster, clock.instant());
    }

    private InstanceJson instanceJson(ClusterView cluster, Instant now) {
        String alias = cluster.alias().equals(cluster.name()) ? "" : cluster.alias();
        return new InstanceJson(cluster.topology(), alias, settings.thresholds(), now);
    }
}
