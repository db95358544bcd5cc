package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.IGNORED_BY_FILTER;
import static io.quorate.api.v2.ProblemCode.SERVER_UNREACHABLE;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_CLUSTER;
import static io.quorate.api.v2.ProblemCode.UNKNOWN_INSTANCE;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.InstanceDocument;
import io.quorate.api.v2.SettingRequests.DiscoveryRequest;
import io.quorate.api.v2.Watched;
import io.quorate.http.Rejected;
import io.quorate.http.Settings;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Failure;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.ProbeFailure;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.service.port.Ports;
import io.quorate.statemachine.FleetChange;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which servers are watched. */
final class DiscoveryResource {

    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryResource.class);

    private final Finding finding;
    private final Changes changes;
    private final Ports ports;
    private final Settings settings;

    DiscoveryResource(Finding finding, Changes changes, Ports ports, Settings settings) {
        this.finding = finding;
        this.changes = changes;
        this.ports = ports;
        this.settings = settings;
    }

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.post("instances", "Watches a server from now on, once it was reached")
                        .takes(DiscoveryRequest.class)
                        .answers(200, Watched.class)
                        .answers(201, Watched.class)
                        .answers(202, Watched.class)
                        .mayFail(SERVER_UNREACHABLE, IGNORED_BY_FILTER, UNRESOLVABLE_NAME)
                        .canBeTried()
                        .asks(this::discover),
                Endpoint.delete("instances/:instance", "Forgets a server")
                        .answersNothing()
                        .mayFail(UNKNOWN_INSTANCE)
                        .canBeTried()
                        .asks(this::forget),
                Endpoint.post("instances/:instance/refresh", "Probes a server now")
                        .answers(InstanceDocument.class)
                        .mayFail(UNKNOWN_INSTANCE, SERVER_UNREACHABLE, UNRESOLVABLE_NAME)
                        .asks(this::refresh),
                Endpoint.delete("clusters/:cluster", "Forgets all servers of a cluster")
                        .answersNothing()
                        .mayFail(UNKNOWN_CLUSTER)
                        .canBeTried()
                        .asks(this::forgetCluster));
    }

    private static boolean isKnown(FleetView view, InstanceKey key) {
        return view.clusterOf(key).isPresent() || view.state().fleet().known().contains(key);
    }

    private CompletionStage<Reply> discover(Call call) {
        DiscoveryRequest request = call.body(DiscoveryRequest.class);
        return finding.key("instance", request.instance()).thenCompose(key -> {
            requireNotIgnored(key);
            // A server that answers is known from then on.
            FleetView before = finding.view();
            CompletionStage<Reply> watched = call.isTrial()
                    ? watch(call, key, before)
                    : probed(key).thenCompose(seen -> watch(call, seen.key(), before));
            if (!request.isAsynchronous().orElse(false)) {
                return watched;
            }
            watched.whenComplete((done, failure) -> {
                if (failure != null) {
                    LOG.info("discovery in the background failed [instance={}] {}", key, Failure.sentence(failure));
                }
            });
            return CompletableFuture.completedFuture(
                    Reply.of(new Watched(key.toString(), isKnown(before, key))).withStatus(202));
        });
    }

    private CompletionStage<Reply> watch(Call call, InstanceKey key, FleetView before) {
        requireNotIgnored(key);
        boolean known = isKnown(before, key);
        return changes.make(
                call,
                new FleetChange.Discover(new TreeSet<>(List.of(key))),
                (state, id) -> Reply.of(new Watched(key.toString(), known)).withStatus(known ? 200 : 201));
    }

    private CompletionStage<Observation> probed(InstanceKey key) {
        return ports.discovery().probe(key).handle((seen, thrown) -> {
            if (thrown != null) {
                throw new Rejected(SERVER_UNREACHABLE, "cannot read " + key + ": " + Failure.sentence(thrown));
            }
            seen.failure().map(ProbeFailure::message).ifPresent(why -> {
                throw new Rejected(SERVER_UNREACHABLE, "cannot read " + key + ": " + why);
            });
            return seen;
        });
    }

    private void requireNotIgnored(InstanceKey key) {
        if (ports.discovery().isIgnored(key)) {
            throw new Rejected(IGNORED_BY_FILTER, "an ignore filter of the configuration matches " + key);
        }
    }

    private CompletionStage<Reply> refresh(Call call) {
        return finding.key(call)
                .thenApply(finding::known)
                .thenCompose(found -> probed(found.member().key())
                        .thenApply(seen -> finding.known(seen.key()))
                        .thenApply(now -> Reply.of(InstanceDocument.of(
                                now.cluster(), now.member(), settings.thresholds(), finding.now()))));
    }

    private CompletionStage<Reply> forget(Call call) {
        InstanceKey key = finding.literal("instance", call.path("instance"));
        if (!isKnown(finding.view(), key)) {
            throw new Rejected(UNKNOWN_INSTANCE, "no server " + key + " is known");
        }
        return forget(call, List.of(key));
    }

    private CompletionStage<Reply> forgetCluster(Call call) {
        ClusterView cluster = finding.cluster(call);
        return forget(
                call, cluster.topology().members().stream().map(Member::key).toList());
    }

    private CompletionStage<Reply> forget(Call call, List<InstanceKey> keys) {
        return changes.make(
                call,
                new FleetChange.Forget(keys, finding.now().plus(settings.forgetFor())),
                (state, id) -> Reply.nothing());
    }
}
