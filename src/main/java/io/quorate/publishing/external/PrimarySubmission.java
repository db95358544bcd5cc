package io.quorate.publishing.external;

import io.quorate.kv.Publication;
import io.quorate.log.ReplicatedLog;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.publishing.HostNames;
import io.quorate.publishing.PrimaryEntries;
import io.quorate.readmodel.ClusterView;
import io.quorate.readmodel.FleetView;
import io.quorate.readmodel.ReadModel;
import io.quorate.statemachine.FormerAliasKeys;
import io.quorate.statemachine.KeyValueChange.Condition;
import io.quorate.statemachine.KeyValueChange.WriteKeyValues;
import io.quorate.statemachine.KeyValues;
import io.quorate.statemachine.ReplicatedState;
import io.quorate.statemachine.ServerStatuses;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the replicated key-value store with the primaries that this node sees. Publishing a wrong primary is worse
 * than keeping an outdated entry. A published server is therefore replaced only if it is reachable and read-only, is no
 * longer known, or its cluster is recorded under the new primary. This class never publishes a fenced server, never
 * writes during a recovery, and never overwrites a concurrent write.
 */
final class PrimarySubmission {

    private static final Logger LOG = LoggerFactory.getLogger(PrimarySubmission.class);

    private final ReplicatedLog log;
    private final ReadModel readModel;
    private final HostNames hostNames;
    private final String prefix;

    /**
     * By cluster alias, the server that appears to be the primary but may not replace the published server. Kept so
     * that each conflict is logged only once.
     */
    private final Map<String, InstanceKey> reportedConflicts = new ConcurrentHashMap<>();

    /** Primaries whose key is too long, so that each is reported once. */
    private final Map<String, InstanceKey> unpublishable = new ConcurrentHashMap<>();

    PrimarySubmission(ReplicatedLog log, ReadModel readModel, HostNames hostNames, String prefix) {
        this.log = log;
        this.readModel = readModel;
        this.hostNames = hostNames;
        this.prefix = prefix;
    }

    /** Checks all clusters. */
    void submit() {
        submit(false);
    }

    /**
     * Checks only the clusters whose published key names a server other than their primary. Cheap if there are none.
     */
    void submitChanged() {
        submit(true);
    }

    private void submit(boolean isOnlyChanged) {
        // Read the state before the view: a later write then makes the conditional write fail.
        ReplicatedState state = log.state();
        FleetView view = readModel.view();
        ServerStatuses statuses = state.recoveries().servers();
        for (ClusterView cluster : view.clusters()) {
            Optional<String> published = state.keyValues().get(prefix + cluster.alias());
            if (isOnlyChanged
                    && published.orElse(cluster.name()).equals(cluster.name())
                    && cluster.topology().members().stream().noneMatch(Member::isCoPrimary)) {
                continue;
            }
            primaryToPublish(cluster, published, statuses)
                    .filter(primary -> !isOnlyChanged
                            || published
                                    .filter(name -> !name.equals(primary.toString()))
                                    .isPresent())
                    .filter(primary -> ownsAlias(cluster, view) && mayReplace(primary, cluster, view, state))
                    .ifPresent(primary -> publish(primary, cluster, published, state));
        }
    }

    /**
     * Writes the cluster's key. A cluster without an alias is published under its name, which changes with each
     * primary, so the keys of its earlier names are updated too.
     */
    private void publish(InstanceKey primary, ClusterView cluster, Optional<String> published, ReplicatedState state) {
        write(prefix + cluster.alias(), primary, state.keyValues());
        Stream<String> formerNames = published.isPresent()
                ? published.stream()
                : recordedMembers(cluster, state)
                        .map(InstanceKey::toString)
                        .filter(name -> state.keyValues().get(prefix + name).isPresent());
        formerNames
                .filter(former -> !former.equals(primary.toString()))
                .flatMap(former -> FormerAliasKeys.keys(state, prefix, former, cluster.alias()).stream())
                .forEach(key -> write(key, primary, state.keyValues()));
    }

    private static Stream<InstanceKey> recordedMembers(ClusterView cluster, ReplicatedState state) {
        return state.clusters().named(cluster.name()).stream().flatMap(entry -> entry.members().stream());
    }

    /**
     * Whether the cluster's alias resolves to this cluster. Several clusters can get the same alias from one pattern of
     * {@code ClusterNameToAlias}.
     */
    private static boolean ownsAlias(ClusterView cluster, FleetView view) {
        return view.clusterByAlias(cluster.alias()).map(ClusterView::name).equals(Optional.of(cluster.name()));
    }

    /**
     * Adds the {@code ipv4} and {@code ipv6} keys to entries that lack them. A recovery publishes a new primary without
     * resolving its addresses.
     */
    void addMissingAddresses(Collection<Publication> publications) {
        if (!log.leadership().isLeader()) {
            return;
        }
        KeyValues store = log.state().keyValues();
        for (Publication publication : publications) {
            boolean isPrimaryEntry = publication.pairs().containsKey(publication.base() + "/port");
            boolean lacksAddresses = !publication.pairs().containsKey(publication.base() + "/ipv4");
            if (isPrimaryEntry && lacksAddresses) {
                InstanceKey.parse(publication.primary(), 0).ifPresent(key -> write(publication.base(), key, store));
            }
        }
    }

    /**
     * The server to publish: the writable primary that is not fenced. A read-only primary is published only if the
     * currently published server has become its replica.
     */
    private static Optional<InstanceKey> primaryToPublish(
            ClusterView cluster, Optional<String> published, ServerStatuses statuses) {
        boolean isDemoted = published
                .flatMap(text -> InstanceKey.parse(text, 0))
                .flatMap(cluster::member)
                .filter(former -> former.isReplicating() && !former.isCoPrimary() && !isWritable(former))
                .isPresent();
        return cluster.topology().roots().stream()
                .filter(primary -> !statuses.isFenced(primary.key()))
                .filter(primary -> isWritable(primary) || (isDemoted && primary.isLastCheckValid()))
                .findFirst()
                .map(Member::key);
    }

    private static boolean isWritable(Member member) {
        return member.isLastCheckValid()
                && member.instance().map(i -> !i.isReadOnly()).orElse(false);
    }

    private boolean mayReplace(InstanceKey primary, ClusterView cluster, FleetView view, ReplicatedState state) {
        boolean isBeingRecovered = state.recoveries().running().stream()
                .anyMatch(r -> r.failure().clusterName().equals(cluster.name())
                        || r.failure().clusterAlias().equals(cluster.alias()));
        Optional<String> published = state.keyValues().get(prefix + cluster.alias());
        if (isBeingRecovered || isOutdated(primary, published, view, state)) {
            return false;
        }
        if (published.isEmpty() || published.get().equals(primary.toString())) {
            return true;
        }
        Optional<Member> former = InstanceKey.parse(published.get(), 0).flatMap(view::member);
        boolean isSuperseded = former.isEmpty()
                || (former.get().isLastCheckValid() && !isWritable(former.get()))
                || (!former.get().isCoPrimary()
                        && recordedMembers(cluster, state).anyMatch(former.get().key()::equals));
        if (isSuperseded) {
            reportedConflicts.remove(cluster.alias());
        } else if (!primary.equals(reportedConflicts.put(cluster.alias(), primary))) {
            LOG.warn(
                    "{} is writable and appears to be the primary of {}, but the published primary {} is not"
                            + " known to be demoted; call submit-masters-to-kv-stores/{} to replace it",
                    primary,
                    cluster.alias(),
                    published.get(),
                    cluster.alias());
        }
        return isSuperseded;
    }

    /**
     * Whether the view may predate a failover that replaced this primary. After such a failover, the server is not
     * published until both it and the currently published server have been probed again.
     */
    private static boolean isOutdated(
            InstanceKey primary, Optional<String> published, FleetView view, ReplicatedState state) {
        Optional<InstanceKey> former = published.flatMap(text -> InstanceKey.parse(text, 0));
        return state.recoveries().involving(primary).stream()
                .filter(r -> r.kind().replacesPrimary() && r.successor().isPresent())
                .filter(r -> r.failure().key().equals(primary))
                .flatMap(r -> r.ended().stream())
                .anyMatch(end -> Stream.concat(Stream.of(primary), former.stream())
                        .flatMap(key -> view.member(key).stream())
                        .anyMatch(member -> member.observation()
                                .lastChecked()
                                .filter(end::isBefore)
                                .isEmpty()));
    }

    private void write(String base, InstanceKey primary, KeyValues store) {
        PrimaryEntries.of(hostNames, base, primary).thenAccept(pairs -> {
            Optional<String> problem = KeyValues.problemWithKey(base + "/hostname");
            if (problem.isPresent()) {
                if (!primary.equals(unpublishable.put(base, primary))) {
                    LOG.warn(
                            "Cannot publish {} as primary: {}. Give the cluster a shorter alias",
                            primary,
                            problem.get());
                }
            } else if (differs(pairs, store)) {
                propose(base, pairs, store.version(base));
            }
        });
    }

    private static boolean differs(Map<String, String> pairs, KeyValues store) {
        return pairs.entrySet().stream()
                .anyMatch(pair -> !Optional.of(pair.getValue()).equals(store.get(pair.getKey())));
    }

    private void propose(String base, Map<String, String> pairs, long version) {
        TreeSet<String> stale = new TreeSet<>(PrimaryEntries.partsOf(base));
        stale.removeAll(pairs.keySet());
        log.propose(new WriteKeyValues(List.of(Condition.version(base, version)), new TreeMap<>(pairs), stale))
                .whenComplete((outcome, failure) -> {
                    if (failure != null) {
                        LOG.warn("failed to store the primary of {}: {}", base, failure.getMessage());
                    }
                });
    }
}
