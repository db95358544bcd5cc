package io.quorate.http.v2;

import io.quorate.api.v2.ProblemCode;
import io.quorate.http.Rejected;
import io.quorate.http.Settings;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.readmodel.Hints;
import io.quorate.service.port.Ports;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Finds the servers and clusters a request names. */
public final class Finding {

    private static final int HIGHEST_PORT = 65_535;

    private final Ports ports;
    private final Settings settings;

    public Finding(Ports ports, Settings settings) {
        this.ports = ports;
        this.settings = settings;
    }

    /** A server that some cluster has. */
    public record Found(ClusterView cluster, Member member) {}

    public FleetView view() {
        return ports.readModel().view();
    }

    public Instant now() {
        return ports.clock().instant();
    }

    /** As written. */
    public InstanceKey literal(String name, String text) {
        return InstanceKey.parse(text, settings.defaultPort())
                .filter(InstanceKey::isValid)
                .filter(key -> key.port() <= HIGHEST_PORT)
                .orElseThrow(() -> Call.wrong(name, text, "host:port"));
    }

    /** The server of {@code :instance}: itself when known, else resolved, else the only one that fits. */
    public CompletionStage<InstanceKey> key(Call call) {
        return key("instance", call.path("instance"));
    }

    public CompletionStage<InstanceKey> key(String name, String text) {
        InstanceKey given = literal(name, text);
        if (ports.readModel().places().clusterOf(given).isPresent()) {
            return CompletableFuture.completedFuture(given);
        }
        return ports.hostNames().resolve(given.host()).handle((host, failure) -> {
            if (failure != null) {
                throw new Rejected(
                        ProblemCode.UNRESOLVABLE_NAME,
                        "cannot resolve " + given.host() + ": " + Failure.sentence(failure));
            }
            return Hints.instance(ports.readModel().places(), new InstanceKey(host, given.port()));
        });
    }

    /** The server of {@code :instance}, which must be known. */
    public CompletionStage<Found> instance(Call call) {
        return key(call).thenApply(this::known);
    }

    public Found known(InstanceKey key) {
        return view().clusterOf(key)
                .flatMap(cluster -> cluster.member(key).map(member -> new Found(cluster, member)))
                .orElseThrow(() -> new Rejected(ProblemCode.UNKNOWN_INSTANCE, "no server " + key + " is known"));
    }

    /** The cluster of {@code :cluster}. */
    public ClusterView cluster(Call call) {
        return cluster(call.path("cluster"));
    }

    public ClusterView cluster(String hint) {
        return find(hint)
                .orElseThrow(() -> new Rejected(
                        ProblemCode.UNKNOWN_CLUSTER, "no cluster, alias or known server is called '" + hint + "'"));
    }

    public Optional<ClusterView> find(String hint) {
        return Hints.cluster(view(), hint, settings.defaultPort());
    }
}
