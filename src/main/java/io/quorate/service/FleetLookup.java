package io.quorate.service;

import io.quorate.base.text.ShellWord;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.plan.Cause;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.move.Compatibility;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.HostMatch;
import io.quorate.control.observe.readmodel.NameLookup;
import io.quorate.model.ClusterScope;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.service.api.v2.ProblemCode;
import io.quorate.service.port.Ports;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds servers and clusters by the names that users give them. A lookup accepts only names that are safe for a change,
 * unless it comes from {@link #of} for a read.
 */
public record FleetLookup(Ports ports, int defaultPort, HostMatch match) {

    public FleetLookup(Ports ports, int defaultPort) {
        this(ports, defaultPort, HostMatch.WITHOUT_DOMAIN);
    }

    /** The lookup for a request. A read may give any part of a host name. */
    public FleetLookup of(Requester requester) {
        return requester.isRead() ? matching(HostMatch.SUBSTRING) : this;
    }

    public FleetLookup matching(HostMatch otherMatch) {
        return new FleetLookup(ports, defaultPort, otherMatch);
    }

    /** A known server and its cluster. */
    public record KnownServer(ClusterView cluster, Member member) {}

    public FleetView view() {
        return ports.readModel().view();
    }

    public ReplicatedState state() {
        return ports.log().state();
    }

    public Instant now() {
        return ports.clock().instant();
    }

    /** The default owner of a downtime or acknowledgement: the caller, or this node if the caller is anonymous. */
    public String owner(Requester requester) {
        return requester.user().isEmpty() ? ports.readModel().node().hostname() : requester.user();
    }

    /** Parses {@code host[:port]} without resolving it. */
    public InstanceKey parseKey(String parameter, String text) {
        return InstanceKey.parse(text, defaultPort)
                .filter(key -> key.isValid() && key.port() <= 65_535)
                .orElseThrow(() -> Rejected.invalidParameter(parameter, text, "host:port"));
    }

    public CompletionStage<InstanceKey> resolveKey(String text) {
        return resolveKey("instance", text);
    }

    public CompletionStage<InstanceKey> resolveKey(String parameter, String text) {
        return resolve(parseKey(parameter, text));
    }

    public CompletionStage<Optional<InstanceKey>> resolveOptionalKey(String parameter, Optional<String> text) {
        return text.isEmpty()
                ? CompletableFuture.completedFuture(Optional.empty())
                : resolveKey(parameter, text.get()).thenApply(Optional::of);
    }

    /** Refuses a name that only a read would expand to a known server, and names that server. */
    public CompletionStage<InstanceKey> resolve(InstanceKey requestedKey) {
        return resolvePossiblyNew(requestedKey).thenApply(this::requireWholeName);
    }

    /** Like {@link #resolve}, but does not query DNS. */
    public InstanceKey resolveWithoutDns(InstanceKey requestedKey) {
        return requireWholeName(expand(requestedKey));
    }

    /** Like {@link #resolve}, but takes part of a known name for the name of another server. */
    public CompletionStage<InstanceKey> resolvePossiblyNew(InstanceKey requestedKey) {
        if (!requestedKey.isValid()
                || ports.readModel().lookupView().clusterOf(requestedKey).isPresent()) {
            return CompletableFuture.completedFuture(requestedKey);
        }
        return resolveHost(requestedKey.host())
                .thenApply(host -> new InstanceKey(host, requestedKey.port()))
                .thenApply(this::expand);
    }

    /** The name of a monitored server is never expanded, even before this node has probed the server. */
    private InstanceKey expand(InstanceKey key) {
        return state().fleet().known().contains(key)
                ? key
                : NameLookup.resolveInstance(ports.readModel().lookupView(), key, match);
    }

    private InstanceKey requireWholeName(InstanceKey key) {
        InstanceKey similarKey = matching(HostMatch.SUBSTRING).expand(key);
        if (!similarKey.equals(key)) {
            throw new Rejected(
                            ProblemCode.UNKNOWN_INSTANCE,
                            "no server " + key + " is known" + partialNameHint(similarKey) + ". If " + key
                                    + " is another server, monitor it first: quorate-client discover --exact "
                                    + ShellWord.of(key))
                    .because(Cause.UNKNOWN_SERVER.of(key));
        }
        return key;
    }

    private static String partialNameHint(InstanceKey similarName) {
        return ". This operation does not accept part of a host name; if you mean " + similarName
                + ", give that name in full";
    }

    public CompletionStage<String> resolveHost(String name) {
        return ports.hostNames().resolve(name).exceptionally(failure -> {
            throw new Rejected(
                            ProblemCode.UNRESOLVABLE_NAME,
                            "Cannot resolve " + name + ": " + Failures.messageOf(failure))
                    .because(Cause.UNKNOWN_HOST.of(name));
        });
    }

    public CompletionStage<KnownServer> instance(String text) {
        return resolveKey(text).thenApply(this::requireKnownServer);
    }

    /** For a change that is stored even for a server that is not monitored. Its name is then probably mistyped. */
    public List<String> warningsIfUnknown(InstanceKey key) {
        return view().clusterOf(key).isPresent() || state().fleet().known().contains(key)
                ? List.of()
                : List.of("Quorate does not monitor " + key + ", so this change has no effect until that server is"
                        + " discovered. Check the host name and the port.");
    }

    public KnownServer requireKnownServer(InstanceKey key) {
        return view().clusterOf(key)
                .flatMap(cluster -> cluster.member(key).map(member -> new KnownServer(cluster, member)))
                .orElseThrow(() -> new Rejected(ProblemCode.UNKNOWN_INSTANCE, "no server " + key + " is known")
                        .because(Cause.UNKNOWN_SERVER.of(key)));
    }

    /** @param hint a cluster name, an alias or one of the cluster's servers */
    public Optional<ClusterView> findCluster(String hint) {
        return NameLookup.resolveCluster(view(), hint, defaultPort, match).or(() -> findClusterByResolvedHost(hint));
    }

    /**
     * A server that was discovered by its IP address or a DNS alias is monitored under the name that it reports. The
     * host name cache maps one name to the other.
     */
    private Optional<ClusterView> findClusterByResolvedHost(String address) {
        return InstanceKey.parse(address, defaultPort)
                .flatMap(key -> Optional.ofNullable(ports.hostNames().cache().get(key.host()))
                        .flatMap(host -> view().clusterOf(new InstanceKey(host, key.port()))));
    }

    public ClusterView cluster(String hint) {
        return findCluster(hint).orElseThrow(() -> unknownCluster(hint));
    }

    /** The name of the cluster, or the hint itself if it may be the name of a cluster that is not yet known. */
    public String possiblyNewClusterName(String hint) {
        return matching(HostMatch.SUBSTRING).findCluster(hint).isPresent()
                ? cluster(hint).name()
                : hint;
    }

    public static RecoveryRecord recovery(ReplicatedState state, String uid) {
        return state.recoveries()
                .byUidOrNumber(uid)
                .orElseThrow(() ->
                        new Rejected(ProblemCode.UNKNOWN_RECOVERY, "no recovery has the number or UID '" + uid + "'"));
    }

    /** The planners' input for the clusters of these servers, as last probed. */
    public PlanContext planContext(InstanceKey... keys) {
        List<Topology> clusters = ClusterScope.clustersOf(
                List.of(keys), key -> view().clusterOf(key).map(ClusterView::topology));
        return new PlanContext(Compatibility.merge(clusters), ports.operations().policy(), now());
    }

    static String requireClusterId(ClusterView cluster) {
        return cluster.id().orElseThrow(() -> new Rejected(ProblemCode.REFUSED_BY_STATE, cluster.describeMissingId()));
    }

    Rejected unknownCluster(String hint) {
        FleetLookup reads = matching(HostMatch.SUBSTRING);
        String advice = InstanceKey.parse(hint, defaultPort)
                .flatMap(key -> Optional.of(reads.expand(key)).filter(similarKey -> !similarKey.equals(key)))
                .map(FleetLookup::partialNameHint)
                .orElse("");
        return new Rejected(
                        ProblemCode.UNKNOWN_CLUSTER,
                        "Unable to determine cluster name: no cluster, alias or known server is called '" + hint + "'"
                                + advice)
                .because(Cause.UNKNOWN_CLUSTER.of(hint));
    }
}
