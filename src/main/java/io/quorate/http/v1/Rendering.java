package io.quorate.http.v1;

import io.quorate.api.ClusterInfoJson;
import io.quorate.api.InstanceJson;
import io.quorate.api.Json;
import io.quorate.http.Answer;
import io.quorate.http.Settings;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Topology;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.ControlReplicas;
import io.quorate.readmodel.FleetView;
import io.quorate.readmodel.Memo;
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
 * Servers and clusters as JSON. What is asked for often is rendered once per view and second; later requests of that
 * second get the same bytes.
 */
public final class Rendering {

    /** A server with the cluster it is shown in. */
    public record Shown(ClusterView cluster, Member member) {}

    private static final Comparator<Shown> BY_CLUSTER =
            Comparator.comparing((Shown s) -> s.cluster().name());
    public static final Comparator<Shown> BY_DEPTH = Comparator.comparingInt(
                    (Shown s) -> s.member().depth())
            .thenComparing(
                    s -> -s.cluster().topology().replicasOf(s.member().key()).size())
            .thenComparing(BY_CLUSTER)
            .thenComparing(s -> s.member().key());
    public static final Comparator<Shown> BY_CLUSTER_AND_DEPTH = BY_CLUSTER
            .thenComparingInt(s -> s.member().depth())
            .thenComparing(s -> s.member().key());

    private final Settings settings;
    private final InstantSource clock;

    public Rendering(Settings settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
    }

    /** Rendered at most once per second for the thing the memo belongs to. */
    public Answer kept(Memo memo, String name, Supplier<Json.Body> body) {
        return memo.get(name, clock.instant().getEpochSecond(), Answer.class, () -> Answer.bare(body.get()));
    }

    /**
     * A list of parts of which each belongs to a cluster: what was rendered of a cluster this second is used again though
     * others have changed, since on a large fleet one changes every few milliseconds.
     */
    private <T> Answer joined(List<T> parts, Function<T, byte[]> bytes) {
        List<byte[]> rendered = parts.stream().map(bytes).toList();
        int length = rendered.stream().mapToInt(part -> part.length + 1).sum();
        ByteArrayOutputStream all = new ByteArrayOutputStream(length + 2);
        all.write('[');
        boolean isFirst = true;
        for (byte[] part : rendered) {
            if (!isFirst) {
                all.write(',');
            }
            isFirst = false;
            all.writeBytes(part);
        }
        all.write(']');
        return Answer.json(all.toByteArray(), "");
    }

    private byte[] part(ClusterView cluster, String name, Supplier<Json.Body> body) {
        return cluster.memo().get(name, clock.instant().getEpochSecond(), byte[].class, () -> Json.bytes(body.get()));
    }

    /** All servers, by depth. */
    public Answer all(FleetView view) {
        return view.memo().get("all-instances", clock.instant().getEpochSecond(), Answer.class, () -> {
            Instant now = clock.instant();
            return joined(
                    select(view, s -> true, BY_DEPTH),
                    shown -> part(
                            shown.cluster(),
                            "part/" + shown.member().key(),
                            () -> instanceJson(shown.cluster(), now).of(shown.member())));
        });
    }

    /** All clusters, by name. */
    public Answer infos(FleetView view) {
        return view.memo()
                .get(
                        "clusters-info",
                        clock.instant().getEpochSecond(),
                        Answer.class,
                        () -> joined(
                                List.copyOf(view.clusters()), cluster -> part(cluster, "info", () -> info(cluster))));
    }

    public Answer instance(ClusterView cluster, Member member) {
        return kept(
                cluster.memo(),
                "instance/" + member.key(),
                () -> instanceJson(cluster).of(member));
    }

    public Json.Body instanceBody(ClusterView cluster, Member member) {
        return instanceJson(cluster).of(member);
    }

    /** A server in a topology nobody published yet. */
    public Json.Body instanceBody(Topology topology, Member member) {
        return new InstanceJson(topology, "", settings.thresholds(), clock.instant()).of(member);
    }

    public Answer members(ClusterView cluster) {
        return kept(
                cluster.memo(),
                "members",
                () -> Json.array(cluster.topology().members(), instanceJson(cluster)::write));
    }

    public Answer replicas(ClusterView cluster, InstanceKey source) {
        return kept(
                cluster.memo(),
                "replicas/" + source,
                () -> Json.array(cluster.topology().replicasOf(source), instanceJson(cluster)::write));
    }

    public Json.Element<Shown> shown() {
        Instant now = clock.instant();
        return (json, shown) -> instanceJson(shown.cluster(), now).write(json, shown.member());
    }

    /** The servers of all clusters that the predicate accepts, in that order. */
    public static List<Shown> select(FleetView view, Predicate<Shown> wanted, Comparator<Shown> order) {
        return select(view.clusters(), wanted, order);
    }

    public static List<Shown> select(
            Collection<ClusterView> clusters, Predicate<Shown> wanted, Comparator<Shown> order) {
        // A multi-source replica is listed once, in its home cluster if it is wanted there.
        Set<InstanceKey> listed = new HashSet<>();
        return clusters.stream()
                .flatMap(cluster -> cluster.topology().members().stream().map(member -> new Shown(cluster, member)))
                .filter(wanted)
                .sorted(Comparator.comparing(
                        shown -> !shown.member().observation().isHome()))
                .filter(shown -> listed.add(shown.member().key()))
                .sorted(order)
                .toList();
    }

    public ClusterInfoJson info(ClusterView cluster) {
        return new ClusterInfoJson(
                cluster.name(),
                cluster.alias(),
                cluster.domain(),
                cluster.size(),
                lag(cluster),
                settings.recoversPrimary(cluster),
                settings.recoversIntermediate(cluster));
    }

    private long lag(ClusterView cluster) {
        return new ControlReplicas(cluster.topology(), settings.filters().hidesControlReplica())
                .chosen().stream()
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
