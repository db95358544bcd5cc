package io.quorate.control.observe.discovery;

import io.quorate.base.concurrent.Scheduler;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.log.ReplicatedLog;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.ClusterRegistry;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.diagnose.supervision.ClusterMatcher;
import io.quorate.control.diagnose.supervision.ClusterMatcher.PrimaryState;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.control.observe.readmodel.ReadModel;
import io.quorate.model.Downtime;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs on the leader and stores the cluster ID that {@link ClusterMatcher} assigns to each topology. */
public final class ClusterIdAssigner {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterIdAssigner.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /** A check visits every cluster, and the recoveries record their new primaries themselves. */
    private static final Duration LARGE_OUTAGE_CHECK_INTERVAL = Duration.ofSeconds(20);

    private final ReplicatedLog log;
    private final ReadModel readModel;
    private final InstantSource clock;
    private final ClusterMatcher matcher;
    private final Map<String, String> reportedConflictsByCluster = new HashMap<>();
    private CompletableFuture<?> pendingProposals = CompletableFuture.completedFuture(null);
    private Instant lastCheckAt = Instant.MIN;

    private ClusterIdAssigner(ReplicatedLog log, ReadModel readModel, Tasks tasks) {
        this.log = log;
        this.readModel = readModel;
        this.clock = tasks;
        this.matcher =
                new ClusterMatcher(() -> ClusterRegistry.formatId(tasks.random().nextLong()));
    }

    public static void start(Scheduler scheduler, ReplicatedLog log, ReadModel readModel, Tasks tasks) {
        ClusterIdAssigner assigner = new ClusterIdAssigner(log, readModel, tasks);
        scheduler.repeat(CHECK_INTERVAL, "Cluster identification failed", assigner::assignClusterIds);
    }

    private synchronized void assignClusterIds() {
        if (!log.leadership().isLeader() || !pendingProposals.isDone()) {
            return;
        }
        Instant now = clock.instant();
        if (now.isBefore(lastCheckAt.plus(LARGE_OUTAGE_CHECK_INTERVAL)) && readModel.isLargeOutage(now)) {
            return;
        }
        lastCheckAt = now;
        ReplicatedState state = log.state();

        List<ClusterView> clusters = List.copyOf(readModel.view().clusters());
        ServerStatuses statuses = state.serverStatuses();
        List<Change> changes = new ArrayList<>(matcher.changes(
                clusters.stream().map(cluster -> observe(cluster, statuses)).toList(),
                state.clusters(),
                state.fleet().known(),
                primariesInRecovery(state, clusters),
                now));
        changes.addAll(0, aliasRemovals(changes, state));
        changes.addAll(endDowntimeChanges(clusters, statuses));
        pendingProposals =
                CompletableFuture.allOf(changes.stream().map(this::propose).toArray(CompletableFuture[]::new));
        clusters.forEach(this::reportConflict);
    }

    /** The alias of a forgotten cluster must not return without its policy, because it may turn automatic failovers on. */
    private static List<Change> aliasRemovals(List<Change> changes, ReplicatedState state) {
        return changes.stream()
                .flatMap(change ->
                        change instanceof ClusterChange.RemoveCluster(String name) ? Stream.of(name) : Stream.empty())
                .filter(name -> state.metadata().aliasOverrides().containsKey(name))
                .<Change>map(name -> new MetadataChange.SetAliasOverride(name, ""))
                .toList();
    }

    /**
     * Includes the target of a takeover that still has its old source. It looks like a replica, so the old primary would
     * seem to have its role back.
     */
    private static Set<InstanceKey> primariesInRecovery(ReplicatedState state, List<ClusterView> clusters) {
        Stream<InstanceKey> beingReplaced = state.recoveries().running().stream()
                .filter(recovery -> recovery.kind().replacesPrimary())
                .map(recovery -> recovery.failure().key());
        Stream<InstanceKey> attachedTargets = clusters.stream()
                .flatMap(cluster -> cluster.topology().members().stream())
                .filter(member -> state.clusterIntents()
                                .entryOf(member.key())
                                .filter(ServerIntent::mayKeepReplacedSource)
                                .isPresent()
                        || isResetCandidate(state, member)
                        || isUnseenSuccessor(state, member))
                .map(Member::key);
        return Stream.concat(beingReplaced, attachedTargets).collect(Collectors.toSet());
    }

    /** Whether the recorded primary still looks like a replica, because no probe has reached it since its promotion. */
    private static boolean isUnseenSuccessor(ReplicatedState state, Member member) {
        Instant seenAt = member.observation().lastSeen().orElse(Instant.MAX);
        return !member.isLastCheckValid()
                && member.isCoPrimary()
                && state.clusters().findByName(member.key().toString()).isPresent()
                && state.recoveries().involving(member.key()).stream()
                        .filter(recovery -> recovery.kind().replacesPrimary()
                                && recovery.successor().equals(Optional.of(member.key())))
                        .anyMatch(recovery ->
                                recovery.ended().filter(seenAt::isBefore).isPresent());
    }

    /** Such a server looks like a read-only primary, but is still a member of its cluster. */
    private static boolean isResetCandidate(ReplicatedState state, Member member) {
        return member.isLastCheckValid()
                && member.instance()
                        .filter(server -> server.isReadOnly() && !server.isReplica())
                        .isPresent()
                && state.clusterIntents()
                        .entryOf(member.key())
                        .filter(ServerIntent::isCandidateToReturn)
                        .isPresent();
    }

    /**
     * Returns the changes that end obsolete downtimes. A downtime that a recovery set on a server is obsolete once
     * that server is writable and is recorded as its cluster's primary. If left in place, the downtime would block an
     * automatic failover of that primary.
     */
    private List<Change> endDowntimeChanges(List<ClusterView> clusters, ServerStatuses statuses) {
        if (statuses.byKey().isEmpty()) {
            return List.of();
        }
        return clusters.stream()
                .filter(cluster -> cluster.id().isPresent() && primaryState(cluster, statuses) == PrimaryState.WRITABLE)
                .flatMap(cluster -> cluster.topology().primary().stream())
                .filter(primary -> statuses.of(primary.key())
                        .filter(status -> status.primary().equals(status.key()))
                        .isPresent())
                .flatMap(primary -> primary.annotations().ownDowntimeAt(clock.instant()).stream())
                .filter(Downtime::isLostInRecovery)
                .<Change>map(downtime -> new MetadataChange.EndDowntime(downtime.key()))
                .toList();
    }

    private CompletableFuture<Void> propose(Change change) {
        if (change instanceof ClusterChange.RenameCluster rename) {
            LOG.info("The cluster {} has a new primary and is now named {}", rename.from(), rename.to());
        }
        return log.propose(change)
                .handle((outcome, failure) -> {
                    if (failure != null) {
                        LOG.warn("Failed to store cluster IDs: {}", failure.toString());
                    }
                    return (Void) null;
                })
                .toCompletableFuture();
    }

    /** Logs each conflict once for as long as it lasts. */
    private void reportConflict(ClusterView cluster) {
        Optional<String> conflict =
                cluster.aliasConflict().map(aliasConflict -> aliasConflict.describe(cluster.name()));
        if (conflict.isEmpty()) {
            reportedConflictsByCluster.remove(cluster.name());
        } else if (!conflict.get().equals(reportedConflictsByCluster.put(cluster.name(), conflict.get()))) {
            LOG.warn(conflict.get());
        }
    }

    private static ClusterMatcher.ObservedTopology observe(ClusterView cluster, ServerStatuses statuses) {
        Set<InstanceKey> members = new HashSet<>();
        Set<InstanceKey> reachableMembers = new HashSet<>();
        Set<InstanceKey> multiSourceReplicas = new HashSet<>();
        for (Member member : cluster.topology().members()) {
            members.add(member.key());
            if (member.observation().multiSource().isPresent()) {
                multiSourceReplicas.add(member.key());
            }
            if (member.isLastCheckValid()) {
                reachableMembers.add(member.key());
            }
        }
        return new ClusterMatcher.ObservedTopology(
                cluster.name(),
                cluster.alias(),
                cluster.aliasConflict().map(conflict -> conflict.alias()).orElse(cluster.alias()),
                primaryState(cluster, statuses),
                members,
                reachableMembers,
                InstanceKey.parse(cluster.name())
                        .flatMap(statuses::of)
                        .filter(status -> status.state() == ServerStatus.State.RELEASED
                                || (status.isLeftBehind() && status.failed().equals(status.key())))
                        .filter(status -> !status.primary().equals(status.key()))
                        .isPresent(),
                multiSourceReplicas);
    }

    private static PrimaryState primaryState(ClusterView cluster, ServerStatuses statuses) {
        List<Member> primaries = cluster.topology().roots();
        PrimaryState best = primaries.isEmpty() ? PrimaryState.UNREACHABLE : PrimaryState.FENCED;
        for (Member primary : primaries) {
            PrimaryState state = stateOf(primary, statuses);
            best = state.compareTo(best) > 0 ? state : best;
        }
        return best;
    }

    private static PrimaryState stateOf(Member primary, ServerStatuses statuses) {
        // The recipient of a copy has no source yet, but is no primary.
        boolean isBeingCopied = primary.record().has(PendingCopy.class)
                && primary.instance().filter(Instance::isReadOnly).isPresent();
        if (statuses.isFenced(primary.key()) || isBeingCopied) {
            return PrimaryState.FENCED;
        }
        if (!primary.isLastCheckValid()) {
            return PrimaryState.UNREACHABLE;
        }
        return primary.instance().orElseThrow().isReadOnly() ? PrimaryState.READ_ONLY : PrimaryState.WRITABLE;
    }
}
