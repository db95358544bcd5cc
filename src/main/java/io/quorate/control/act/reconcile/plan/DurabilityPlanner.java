package io.quorate.control.act.reconcile.plan;

import static io.quorate.model.health.SemiSyncCluster.isConnected;
import static io.quorate.model.health.SemiSyncCluster.semiSync;

import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.operations.plan.server.CommitRelease;
import io.quorate.control.act.reconcile.plan.DurabilityStep.ProbeAgain;
import io.quorate.control.act.reconcile.plan.DurabilityStep.RemoveRecord;
import io.quorate.control.act.reconcile.plan.DurabilityStep.StoreRecord;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Restarts;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides the next step towards a cluster's declared durability. The caller carries out the step, probes the servers
 * and asks again, so an interrupted series of steps needs no cleanup.
 */
public final class DurabilityPlanner {

    /** The default of {@code SOURCE_CONNECT_RETRY}. */
    private static final Duration CONNECT_RETRY = Duration.ofSeconds(60);

    private final SemiSyncCluster cluster;
    private final Optional<SemiSyncCluster> earlier;
    private final ReplicatedState state;
    private final Set<InstanceKey> postponedServers;
    private final Map<InstanceKey, Instant> disconnectTimes;
    private final Instant now;
    private final Instance primary;
    private final DurabilityPolicy policy;

    /** The primary and the servers below it. A new probe can show that a member has left the cluster. */
    private final List<Member> servers;

    private final Map<InstanceKey, Boolean> changeableByServer = new HashMap<>();

    /**
     * @param earlier the cluster at the previous probes, if no server has been changed since. In both, the primary must
     *     have been probed after the replicas.
     * @param postponedServers the servers that must not be changed for now, because a change has just failed
     * @param disconnectTimes when replicas were recently {@linkplain DurabilityStep.Disconnect disconnected}
     */
    public DurabilityPlanner(
            SemiSyncCluster cluster,
            Optional<SemiSyncCluster> earlier,
            ReplicatedState state,
            Set<InstanceKey> postponedServers,
            Map<InstanceKey, Instant> disconnectTimes,
            Instant now) {
        this.disconnectTimes = disconnectTimes;
        this.cluster = cluster;
        this.earlier = earlier;
        this.state = state;
        this.postponedServers = postponedServers;
        this.now = now;
        this.primary = cluster.primary();
        this.policy = cluster.policy();
        this.servers = cluster.topology().members().stream()
                .filter(server -> isPrimary(server) || cluster.topology().isAncestor(primary.key(), server.key()))
                .toList();
    }

    /** Empty if the cluster is as declared, or nothing more can be done for now. */
    public Optional<DurabilityStep> nextStep() {
        return removeObsoleteRecord()
                .or(this::limitRoleToPolicy)
                .or(policy.isLossless() ? this::towardsLossless : this::towardsAsync);
    }

    private Optional<DurabilityStep> removeObsoleteRecord() {
        return servers.stream()
                .filter(server -> isPrimary(server) ? !policy.isLossless() : server.isLastCheckValid())
                .filter(server -> state.recordOf(server.key()).has(Acknowledgers.class))
                .findFirst()
                .map(server -> new RemoveRecord(server.key()));
    }

    /** Stricter settings from before a restart would be undone at once, and so reported as missing for ever. */
    private Optional<DurabilityStep> limitRoleToPolicy() {
        int wanted = policy.isLossless() ? policy.countFor(primary) : 0;
        Optional<SemiSyncSettings> declared =
                wanted == 0 ? Optional.empty() : Optional.of(DurabilityPolicy.sourceSettings(wanted));
        return state.recordOf(primary.key())
                .get(PrimaryRole.class)
                .filter(role -> role.semiSync()
                        .filter(settings -> settings.waitForReplicas() > wanted)
                        .isPresent())
                .map(role -> new DurabilityStep.StoreRole(primary.key(), new PrimaryRole(declared, role.runsEvents())));
    }

    private Optional<DurabilityStep> towardsAsync() {
        if (primary.semiSync().sourceEnabled()) {
            return mayChange(primary.key())
                    ? Optional.of(DurabilityStep.disableSource(primary.key()))
                    : Optional.empty();
        }
        return disableSourceOnReplica().or(() -> disableReplicaSide(server -> true));
    }

    private Optional<DurabilityStep> towardsLossless() {
        Optional<Acknowledgers> stored = state.recordOf(primary.key()).get(Acknowledgers.class);
        if (stored.isEmpty() && cluster.directReplicas().isEmpty()) {
            return Optional.empty();
        }
        // Just after a failover, a replica can acknowledge before it appears in the topology. It needs no replacement.
        boolean isSpareHidden = cluster.hasUnknownClients()
                && cluster.readyCount() >= policy.countFor(primary)
                && stored.stream()
                        .flatMap(record -> record.servers().stream())
                        .anyMatch(key -> cluster.topology().member(key).isEmpty());
        List<Member> chosen = cluster.choice()
                .choose(cluster.directReplicas().stream()
                        .filter(isSpareHidden ? SemiSyncCluster::isAcknowledging : this::canAcknowledge)
                        .toList());
        AcknowledgerRecords records = new AcknowledgerRecords(cluster, keys(chosen), disconnectTimes, now);
        Acknowledgers record = records.weakened(stored);
        if (!stored.equals(Optional.of(record))) {
            return Optional.of(new StoreRecord(record));
        }
        // The primary's plugin comes first: a replica checks for it when its I/O thread connects.
        if (!primary.semiSync().isAvailable()) {
            return mayChange(primary.key()) ? Optional.of(DurabilityStep.loadPlugins(primary.key())) : Optional.empty();
        }
        return restoreRequiredCount(record)
                .or(this::disableSourceOnReplica)
                .or(() -> enableReplica(chosen, record))
                .or(() -> adjustCount(chosen, record))
                .or(this::releaseCommits)
                .or(() -> reconnectAfterRestart(record))
                .or(() -> disableReplicaSide(server -> isSurplus(server, chosen)))
                .or(() -> disconnectBrokenReplica(chosen))
                .or(() -> records.disconnectSilent(record).filter(step -> mayChange(primary.key())))
                .or(() -> records.strengthen(record, earlier))
                .or(this::prepareForPromotion);
    }

    /** Whether the replica acknowledges, or can be made to. */
    private boolean canAcknowledge(Member replica) {
        return isConnected(replica)
                && (semiSync(replica).replicaActive() || (replica.isReplicating() && mayChange(replica.key())));
    }

    /** If the policy blocks writes, a primary that has lost its settings gets them back without waiting for replicas. */
    private Optional<DurabilityStep> restoreRequiredCount(Acknowledgers record) {
        int required = policy.blocksWrites() ? Math.min(record.requiredCount(), policy.countFor(primary)) : 0;
        return required > 0 && (cluster.awaitedCount() < required || hasOtherSettings())
                ? waitFor(required, record)
                : Optional.empty();
    }

    private boolean hasOtherSettings() {
        return !SemiSyncSettings.of(primary.semiSync()).equals(DurabilityPolicy.sourceSettings(cluster.awaitedCount()));
    }

    private Optional<DurabilityStep> enableReplica(List<Member> chosen, Acknowledgers record) {
        return chosen.stream()
                .filter(replica -> mayChange(replica.key()))
                .filter(replica -> !semiSync(replica).replicaActive()
                        || (!semiSync(replica).replicaEnabled() && replica.isReplicating()))
                .findFirst()
                .map(replica -> semiSync(replica).isAvailable()
                        ? DurabilityStep.enableReplica(
                                replica.key(), replica.channel().orElseThrow(), record)
                        : DurabilityStep.loadPlugins(replica.key()));
    }

    /** After a restart of the primary, its replicas would not connect before their retry interval ends. */
    private Optional<DurabilityStep> reconnectAfterRestart(Acknowledgers record) {
        boolean isNeeded = cluster.readyCount() < policy.countFor(primary)
                && servers.stream()
                        .filter(this::isPrimary)
                        .anyMatch(
                                server -> Restarts.mayHaveStartedAfter(server.observation(), now.minus(CONNECT_RETRY)));
        return cluster.mayAcknowledge().stream()
                .filter(replica ->
                        isNeeded && mayChange(replica.key()) && cluster.choice().isSuitable(replica))
                .flatMap(replica -> replica
                        .channel()
                        .filter(ReplicationChannel::isFailingToConnect)
                        .map(channel -> DurabilityStep.enableReplica(replica.key(), channel, record))
                        .stream())
                .findFirst();
    }

    private Optional<DurabilityStep> adjustCount(List<Member> chosen, Acknowledgers record) {
        if (!mayChange(primary.key())) {
            return Optional.empty();
        }
        int awaited = cluster.awaitedCount();
        int wanted = policy.countFor(primary);
        int ready = cluster.readyCount();
        if (awaited > wanted) {
            return waitFor(wanted, record);
        }
        if (ready < awaited) {
            if (policy.blocksWrites()) {
                return Optional.empty();
            }
            // A job restarts an acknowledging replica only once commits no longer depend on it.
            boolean isRestartWaiting = chosen.size() < awaited
                    && cluster.acknowledging().stream()
                            .anyMatch(member -> member.record().has(PendingRestart.class));
            return isRestartWaiting ? waitFor(ready, record) : lowerCountIfBlocked(record);
        }
        if (awaited > 0 && hasOtherSettings()) {
            return waitFor(awaited, record);
        }
        return Math.min(ready, wanted) > awaited ? raiseCountIfCaughtUp(record) : Optional.empty();
    }

    /** Asks the primary too, because a replica that Quorate cannot reach may still be acknowledging. */
    private Optional<DurabilityStep> lowerCountIfBlocked(Acknowledgers record) {
        if (earlier.isEmpty()) {
            return Optional.of(new ProbeAgain());
        }
        Instance before = earlier.get().primary();
        boolean lacksClients =
                before.semiSync().hasTooFewReplicas() && primary.semiSync().hasTooFewReplicas();
        return lacksClients || isStalledSince(before) ? waitFor(cluster.readyCount(), record) : Optional.empty();
    }

    private boolean isStalledSince(Instance before) {
        return before.semiSync().waitingCommits() > 0
                && primary.semiSync().waitingCommits() > 0
                && primary.hasNoCommitSince(before);
    }

    private Optional<DurabilityStep> releaseCommits() {
        return CommitRelease.plan(primary, cluster.directReplicas())
                .filter(step -> mayChange(primary.key()))
                .map(DurabilityStep::release)
                .flatMap(release -> {
                    if (earlier.isEmpty()) {
                        return Optional.of(new ProbeAgain());
                    }
                    return isStalledSince(earlier.get().primary()) ? Optional.of(release) : Optional.empty();
                });
    }

    /** Counts only replicas that keep up with the binary log, because the first commit waits until they have. */
    private Optional<DurabilityStep> raiseCountIfCaughtUp(Acknowledgers record) {
        if (earlier.isEmpty()) {
            return Optional.of(new ProbeAgain());
        }
        int caughtUp = AcknowledgerRecords.countReceived(
                cluster.suitableAcknowledging(), earlier.get().primary());
        int count = Math.min(Math.min(caughtUp, cluster.readyCount()), policy.countFor(primary));
        return count > cluster.awaitedCount() ? waitFor(count, record) : Optional.empty();
    }

    private Optional<DurabilityStep> waitFor(int count, Acknowledgers record) {
        // A primary that has fallen back to asynchronous replication waits again only after semi-sync was disabled.
        boolean hasFallenBack =
                primary.semiSync().sourceEnabled() && !primary.semiSync().sourceActive();
        int nextCount = hasFallenBack ? 0 : count;
        return mayChange(primary.key())
                ? Optional.of(DurabilityStep.waitForReplicas(primary.key(), nextCount, record))
                : Optional.empty();
    }

    /** A suitable replica that is only disconnected keeps its setting until another replica has taken its place. */
    private boolean isSurplus(Member server, List<Member> chosen) {
        if (!keys(cluster.directReplicas()).contains(server.key())) {
            return true;
        }
        boolean isReplaced = cluster.choice().isSurplus(server, chosen)
                && keys(cluster.acknowledging()).containsAll(keys(chosen));
        return !keys(chosen).contains(server.key())
                && cluster.readyCount() >= cluster.awaitedCount()
                && (isReplaced || !cluster.choice().isSuitable(server));
    }

    /** Skips a stalled I/O thread, which cannot be restarted. On MySQL, it would fail when it reconnects with another setting. */
    private Optional<DurabilityStep> disableReplicaSide(Predicate<Member> condition) {
        return changeableServers()
                .filter(server -> !ReplicaStall.stopsReceiverOf(server))
                .filter(server -> semiSync(server).replicaEnabled()
                        || channelToReconnect(server).isPresent())
                .filter(condition)
                .findFirst()
                .map(server -> DurabilityStep.disableReplica(server.key(), channelToReconnect(server)));
    }

    /** A replica whose applier has failed must reconnect too, because no successor could get what only it acknowledges. */
    private static Optional<ReplicationChannel> channelToReconnect(Member server) {
        return server.channel()
                .filter(channel -> SemiSyncCluster.isAcknowledging(server))
                .filter(channel ->
                        channel.isReplicating() || (channel.sqlError().isPresent() && !channel.wouldPurgeRelayLogs()));
    }

    /** MariaDB keeps its relay logs, and reads its semi-sync setting again, if the source ends the connection. */
    private Optional<DurabilityStep> disconnectBrokenReplica(List<Member> chosen) {
        return cluster.acknowledging().stream()
                .filter(replica -> !semiSync(replica).replicaEnabled() && !disconnectTimes.containsKey(replica.key()))
                .filter(replica -> replica.channel()
                        .filter(channel -> channel.sqlError().isPresent() && channel.wouldPurgeRelayLogs())
                        .isPresent())
                .filter(replica -> isSurplus(replica, chosen) && mayChange(replica.key()) && mayChange(primary.key()))
                .flatMap(replica -> replica.instance().stream())
                .findFirst()
                .map(replica -> new DurabilityStep.Disconnect(replica, "it acknowledges commits that it cannot apply"));
    }

    /** A writable replica is skipped, because clients' commits may be waiting there. */
    private Optional<DurabilityStep> disableSourceOnReplica() {
        return changeableServers()
                .filter(server -> !isPrimary(server) && semiSync(server).sourceEnabled())
                .filter(server -> server.instance().filter(Instance::isReadOnly).isPresent())
                .findFirst()
                .map(server -> DurabilityStep.disableSource(server.key()));
    }

    private Optional<DurabilityStep> prepareForPromotion() {
        return changeableServers()
                .filter(server -> !isPrimary(server))
                .flatMap(server -> {
                    SemiSync semiSync = semiSync(server);
                    if (!semiSync.isAvailable()) {
                        return Stream.of(DurabilityStep.loadPlugins(server.key()));
                    }
                    return semiSync.sourceEnabled()
                                    || SemiSyncSettings.of(semiSync).equals(DurabilityPolicy.sourceSettings(1))
                            ? Stream.empty()
                            : Stream.of(DurabilityStep.presetSource(server.key()));
                })
                .findFirst();
    }

    /** A multi-source replica is left out, because its semi-sync variables also affect its other clusters. */
    private Stream<Member> changeableServers() {
        return servers.stream()
                .filter(server -> server.observation().multiSource().isEmpty()
                        && server.instance().filter(Instance::isBinlogServer).isEmpty())
                .filter(server -> server.isLastCheckValid() && mayChange(server.key()));
    }

    private boolean mayChange(InstanceKey server) {
        return changeableByServer.computeIfAbsent(
                server,
                key -> !postponedServers.contains(key)
                        && DurabilityRules.obstacle(state, cluster.topology(), key, now)
                                .isEmpty());
    }

    private boolean isPrimary(Member server) {
        return server.key().equals(primary.key());
    }

    static List<InstanceKey> keys(List<Member> servers) {
        return servers.stream().map(Member::key).toList();
    }
}
