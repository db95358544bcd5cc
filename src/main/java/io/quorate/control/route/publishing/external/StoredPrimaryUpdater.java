package io.quorate.control.route.publishing.external;

import io.quorate.adapters.kv.Publication;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.FormerAliasKeys;
import io.quorate.consensus.statemachine.KeyValueChange.Condition;
import io.quorate.consensus.statemachine.KeyValueChange.WriteKeyValues;
import io.quorate.consensus.statemachine.KeyValues;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.FleetView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.control.route.publishing.HostNames;
import io.quorate.control.route.publishing.PrimaryEntries;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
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
 * than keeping an outdated entry. A published server is therefore replaced in only three cases: it is reachable and
 * read-only, it is no longer known, or it is recorded as a member of the new primary's cluster. This class never
 * publishes a fenced server, never writes during a recovery, and never overwrites a concurrent write.
 */
final class StoredPrimaryUpdater {

    private static final Logger LOG = LoggerFactory.getLogger(StoredPrimaryUpdater.class);

    private final ReplicatedLog log;
    private final ReadModel readModel;
    private final HostNames hostNames;
    private final String prefix;

    /**
     * By cluster alias, the server that appears to be the primary but is not allowed to replace the published server.
     * Kept so that each conflict is logged only once.
     */
    private final Map<String, InstanceKey> reportedConflicts = new ConcurrentHashMap<>();

    /** Primaries whose key is too long, so that each is reported once. */
    private final Map<String, InstanceKey> unpublishablePrimaries = new ConcurrentHashMap<>();

    StoredPrimaryUpdater(ReplicatedLog log, ReadModel readModel, HostNames hostNames, String prefix) {
        this.log = log;
        this.readModel = readModel;
        this.hostNames = hostNames;
        this.prefix = prefix;
    }

    /** Checks the published primary of every cluster, and updates it if necessary. */
    void updateClusters() {
        updateClusters(/* checksOnlyChangedClusters= */ false);
    }

    /**
     * Updates only the clusters whose published server is not their primary. Cheap if there is no such cluster.
     */
    void updateChangedClusters() {
        updateClusters(/* checksOnlyChangedClusters= */ true);
    }

    private void updateClusters(boolean checksOnlyChangedClusters) {
        // Read the state before the view: a later write then makes the conditional write fail.
        ReplicatedState state = log.state();
        FleetView view = readModel.view();
        ServerStatuses statuses = state.serverStatuses();
        for (ClusterView cluster : view.clusters()) {
            Optional<String> publishedPrimary = state.keyValues().get(prefix + cluster.alias());
            if (checksOnlyChangedClusters
                    && publishedPrimary.orElse(cluster.name()).equals(cluster.name())
                    && !hasCoPrimaries(cluster)) {
                continue;
            }
            primaryToPublish(cluster, publishedPrimary, statuses)
                    .filter(primary -> !checksOnlyChangedClusters
                            || publishedPrimary
                                    .filter(name -> !name.equals(primary.toString()))
                                    .isPresent())
                    .filter(primary -> ownsAlias(cluster, view) && mayReplace(primary, cluster, view, state))
                    .ifPresent(primary -> publish(primary, cluster, publishedPrimary, state));
        }
    }

    /**
     * Writes the cluster's key. A cluster without an alias is published under its name, which changes with each
     * primary, so the keys of its earlier names are updated too.
     */
    private void publish(
            InstanceKey primary, ClusterView cluster, Optional<String> publishedPrimary, ReplicatedState state) {
        write(prefix + cluster.alias(), primary, state.keyValues());
        Stream<String> formerNames = publishedPrimary.isPresent()
                ? publishedPrimary.stream()
                : recordedMembers(cluster, state)
                        .map(InstanceKey::toString)
                        .filter(name -> state.keyValues().get(prefix + name).isPresent());
        formerNames
                .filter(formerName -> !formerName.equals(primary.toString()))
                .flatMap(formerName -> FormerAliasKeys.find(state, prefix, formerName, cluster.alias()).stream())
                .forEach(key -> write(key, primary, state.keyValues()));
    }

    /** Co-primaries come in pairs, and both are roots of the topology. */
    private static boolean hasCoPrimaries(ClusterView cluster) {
        List<Member> roots = cluster.topology().roots();
        return roots.size() > 1 && roots.stream().anyMatch(Member::isCoPrimary);
    }

    private static Stream<InstanceKey> recordedMembers(ClusterView cluster, ReplicatedState state) {
        return state.clusters().findByName(cluster.name()).stream().flatMap(entry -> entry.members().stream());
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
            boolean isPrimaryEntry = publication.pairs().containsKey(publication.baseKey() + "/port");
            boolean lacksAddresses = !publication.pairs().containsKey(publication.baseKey() + "/ipv4");
            if (isPrimaryEntry && lacksAddresses) {
                InstanceKey.parse(publication.primary(), 0).ifPresent(key -> write(publication.baseKey(), key, store));
            }
        }
    }

    /**
     * The server to publish: the writable primary that is not fenced. A read-only primary is published only if the
     * currently published server has become its replica.
     */
    private static Optional<InstanceKey> primaryToPublish(
            ClusterView cluster, Optional<String> publishedPrimary, ServerStatuses statuses) {
        boolean isPublishedPrimaryDemoted = publishedPrimary
                .flatMap(text -> InstanceKey.parse(text, 0))
                .flatMap(cluster::member)
                .filter(publishedMember -> publishedMember.isReplicating()
                        && !publishedMember.isCoPrimary()
                        && !isWritable(publishedMember))
                .isPresent();
        return cluster.topology().roots().stream()
                .filter(primary -> !statuses.isFenced(primary.key()))
                .filter(primary -> isWritable(primary) || (isPublishedPrimaryDemoted && primary.isLastCheckValid()))
                .findFirst()
                .map(Member::key);
    }

    private static boolean isWritable(Member member) {
        return member.isLastCheckValid()
                && member.instance().map(i -> !i.isReadOnly()).orElse(false);
    }

    private boolean mayReplace(InstanceKey primary, ClusterView cluster, FleetView view, ReplicatedState state) {
        boolean isBeingRecovered = state.recoveries().running().stream()
                .anyMatch(recovery -> recovery.failure().clusterName().equals(cluster.name())
                        || recovery.failure().clusterAlias().equals(cluster.alias()));
        Optional<String> publishedPrimary = state.keyValues().get(prefix + cluster.alias());
        if (isBeingRecovered || isViewOutdated(primary, publishedPrimary, view, state)) {
            return false;
        }
        if (publishedPrimary.isEmpty() || publishedPrimary.get().equals(primary.toString())) {
            return true;
        }
        Optional<Member> publishedMember =
                InstanceKey.parse(publishedPrimary.get(), 0).flatMap(view::member);
        boolean isSuperseded = publishedMember.isEmpty()
                || (publishedMember.get().isLastCheckValid() && !isWritable(publishedMember.get()))
                || (!publishedMember.get().isCoPrimary()
                        && recordedMembers(cluster, state)
                                .anyMatch(publishedMember.get().key()::equals));
        if (isSuperseded) {
            reportedConflicts.remove(cluster.alias());
        } else if (!primary.equals(reportedConflicts.put(cluster.alias(), primary))) {
            LOG.warn(
                    "{} is writable and appears to be the primary of {}, but the published primary {} is not"
                            + " known to be demoted; call submit-masters-to-kv-stores/{} to replace it",
                    primary,
                    cluster.alias(),
                    publishedPrimary.get(),
                    cluster.alias());
        }
        return isSuperseded;
    }

    /**
     * Whether the view may predate a failover that replaced {@code primary}. After such a failover, {@code primary} is
     * not published until both it and the currently published server have been probed again.
     */
    private static boolean isViewOutdated(
            InstanceKey primary, Optional<String> publishedPrimary, FleetView view, ReplicatedState state) {
        Optional<InstanceKey> publishedKey = publishedPrimary.flatMap(text -> InstanceKey.parse(text, 0));
        return state.recoveries().involving(primary).stream()
                .filter(recovery -> recovery.kind().replacesPrimary()
                        && recovery.successor().isPresent())
                .filter(recovery -> recovery.failure().key().equals(primary))
                .flatMap(recovery -> recovery.ended().stream())
                .anyMatch(recoveryEnd -> Stream.concat(Stream.of(primary), publishedKey.stream())
                        .flatMap(key -> view.member(key).stream())
                        .anyMatch(member -> member.observation()
                                .lastChecked()
                                .filter(recoveryEnd::isBefore)
                                .isEmpty()));
    }

    private void write(String baseKey, InstanceKey primary, KeyValues store) {
        PrimaryEntries.of(hostNames, baseKey, primary).thenAccept(pairs -> {
            Optional<String> problem = KeyValues.findKeyError(baseKey + "/hostname");
            if (problem.isPresent()) {
                if (!primary.equals(unpublishablePrimaries.put(baseKey, primary))) {
                    LOG.warn(
                            "Cannot publish {} as primary: {}. Give the cluster a shorter alias",
                            primary,
                            problem.get());
                }
            } else if (differsFromStore(pairs, store)) {
                propose(baseKey, pairs, store.version(baseKey));
            }
        });
    }

    private static boolean differsFromStore(Map<String, String> pairs, KeyValues store) {
        return pairs.entrySet().stream()
                .anyMatch(pair -> !Optional.of(pair.getValue()).equals(store.get(pair.getKey())));
    }

    private void propose(String baseKey, Map<String, String> pairs, long version) {
        TreeSet<String> staleKeys = new TreeSet<>(PrimaryEntries.keysUnder(baseKey));
        staleKeys.removeAll(pairs.keySet());
        log.propose(new WriteKeyValues(List.of(Condition.version(baseKey, version)), new TreeMap<>(pairs), staleKeys))
                .whenComplete((outcome, failure) -> {
                    if (failure != null) {
                        LOG.warn("failed to store the primary of {}: {}", baseKey, failure.getMessage());
                    }
                });
    }
}
