package io.quorate.control.act.recovery.plan.semisync;

import static io.quorate.control.act.recovery.plan.semisync.SemiSyncTarget.keys;
import static io.quorate.model.health.SemiSyncCluster.semiSync;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.server.CommitRelease;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.PrimaryRole;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Restarts;
import io.quorate.model.SemiSync;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.health.SemiSyncCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides the next step towards a {@link SemiSyncTarget}. The caller carries out the step, probes the servers and asks
 * again, so an interrupted series of steps needs no cleanup.
 */
public final class SemiSyncPlanner {

    /** The default of {@code SOURCE_CONNECT_RETRY}. */
    private static final Duration CONNECT_RETRY = Duration.ofSeconds(60);

    /**
     * @param topology the latest probes, with the committed annotations
     * @param earlier the previous probes, if no server has been changed since. In both, the source must have been probed
     *     after its replicas.
     * @param disconnectTimes when replicas were recently {@linkplain SemiSyncStep.Disconnect disconnected}
     */
    public record Input(
            Topology topology,
            Optional<Topology> earlier,
            Predicate<InstanceKey> mayChange,
            Map<InstanceKey, Instant> disconnectTimes,
            Instant now) {}

    private final Input input;
    private final SemiSyncCluster cluster;
    private final Optional<SemiSyncCluster> earlier;
    private final Member source;
    private final DurabilityPolicy policy;
    private final boolean isDeclared;
    private final SemiSyncTarget target;
    private final AcknowledgerRecords records;
    private final Optional<Acknowledgers> stored;

    /** The record that the primary must have before any change; empty unless this plan maintains a lossless primary. */
    private final Optional<Acknowledgers> guarantee;

    private final Map<InstanceKey, Boolean> changeableByServer = new HashMap<>();

    private SemiSyncPlanner(SemiSyncGoal goal, SemiSyncCluster cluster, Input input) {
        this.input = input;
        this.cluster = cluster;
        this.earlier = input.earlier().flatMap(goal::clusterIn);
        this.source = cluster.topology().member(goal.source()).orElseThrow();
        this.policy = goal.policy();
        this.isDeclared = goal instanceof SemiSyncGoal.Declared;
        this.target = SemiSyncTarget.of(goal, cluster, this::mayChange);
        this.records =
                new AcknowledgerRecords(cluster, keys(target.acknowledgers()), input.disconnectTimes(), input.now());
        this.stored = Acknowledgers.of(source);
        this.guarantee = isDeclared && policy.isLossless() ? Optional.of(records.weakened(stored)) : Optional.empty();
    }

    /** Empty if the goal is reached, or nothing more can be done for now. */
    public static Optional<SemiSyncStep> nextStep(SemiSyncGoal goal, Input input) {
        return goal.clusterIn(input.topology()).flatMap(cluster -> {
            SemiSyncPlanner planner = new SemiSyncPlanner(goal, cluster, input);
            return planner.correctStoredState().or(planner::nextChange);
        });
    }

    /** Refuses a semi-sync recovery that would change nothing, because that recovery would start a block period. */
    public static Verdict checkRecovery(Topology topology, InstanceKey source, SemiSyncRule rule, Instant now) {
        SemiSyncGoal goal = SemiSyncGoal.ByPriority.choose(topology, source, rule);
        SemiSyncCluster cluster = goal.clusterIn(topology).orElse(null);
        if (cluster == null) {
            return Verdict.unknown(source + " is unreachable");
        }
        // The diagnosis has already compared two probes.
        if (nextStep(goal, new Input(topology, Optional.of(topology), _ -> true, Map.of(), now))
                .isPresent()) {
            return Verdict.allowed();
        }
        SemiSync semiSync = cluster.primary().semiSync();
        long replicaCount = Math.min(cluster.acknowledging().size(), semiSync.sourceClients());
        return Verdict.refused(source + " waits for " + Plurals.of(semiSync.waitForReplicas(), "acknowledgement")
                + " and has " + Plurals.of(replicaCount, "replica") + " with semi-sync; no running replica with a"
                + " semi-sync priority (DetectSemiSyncEnforcedQuery) and a stored replication account needs a change");
    }

    private Optional<SemiSyncStep> correctStoredState() {
        return isDeclared ? removeObsoleteRecord().or(this::limitRoleToPolicy) : Optional.empty();
    }

    /**
     * The order keeps the record true and commits moving: weaken the record, add acknowledging replicas, change what
     * commits wait for, remove the surplus replicas, and only then strengthen the record.
     */
    private Optional<SemiSyncStep> nextChange() {
        if (guarantee.isPresent()) {
            if (stored.isEmpty() && cluster.directReplicas().isEmpty()) {
                return Optional.empty();
            }
            if (!stored.equals(guarantee)) {
                return guarantee.map(SemiSyncStep.StoreRecord::new);
            }
            // The primary's plugin comes first: a replica checks for it when its I/O thread connects.
            if (!semiSync(source).isAvailable()) {
                return onSource(() -> Optional.of(SemiSyncStep.loadPlugins(source.key())));
            }
        }
        Optional<AwaitedCount> count = guarantee.map(record -> new AwaitedCount(cluster, earlier, record));
        int chosenCount = target.acknowledgers().size();
        return onSource(() -> count.flatMap(AwaitedCount::restoreRequired))
                .or(this::disableSourceSide)
                .or(this::enableReplica)
                .or(() -> onSource(() -> count.flatMap(awaited -> awaited.adjust(chosenCount))))
                .or(() -> onSource(this::enableSource))
                .or(() -> onSource(this::releaseCommits))
                .or(() -> guarantee.flatMap(_ -> reconnectAfterRestart()))
                .or(this::disableReplica)
                .or(() -> guarantee.flatMap(record -> onSource(this::disconnectBrokenReplica)
                        .or(() -> onSource(() -> records.disconnectSilent(record)))
                        .or(() -> records.strengthen(record, earlier))
                        .or(this::prepareForPromotion)));
    }

    private Optional<SemiSyncStep> onSource(Supplier<Optional<SemiSyncStep>> step) {
        return mayChange(source.key()) ? step.get() : Optional.empty();
    }

    private Optional<SemiSyncStep> removeObsoleteRecord() {
        return cluster.servers()
                .filter(server -> isSource(server) ? !policy.isLossless() : server.isLastCheckValid())
                .flatMap(server -> Acknowledgers.of(server).stream()
                        .<SemiSyncStep>map(record -> new SemiSyncStep.RemoveRecord(server.key(), record)))
                .findFirst();
    }

    /** Stricter settings from before a restart would be undone at once, and so reported as missing for ever. */
    private Optional<SemiSyncStep> limitRoleToPolicy() {
        int wanted = policy.isLossless() ? policy.countFor(cluster.primary()) : 0;
        Optional<SemiSyncSettings> declared =
                wanted == 0 ? Optional.empty() : Optional.of(DurabilityPolicy.sourceSettings(wanted));
        return source.record()
                .get(PrimaryRole.class)
                .filter(role -> role.semiSync()
                        .filter(settings -> settings.waitForReplicas() > wanted)
                        .isPresent())
                .map(role -> new SemiSyncStep.StoreRole(new PrimaryRole(declared, role.runsEvents())));
    }

    private Optional<SemiSyncStep> disableSourceSide() {
        return target.asynchronousSources().stream()
                .filter(server -> semiSync(server).sourceEnabled() && isChangeable(server))
                .findFirst()
                .flatMap(Member::instance)
                .map(SemiSyncStep::disableSource);
    }

    private Optional<SemiSyncStep> enableReplica() {
        return target.acknowledgers().stream()
                .filter(replica -> !semiSync(replica).replicaActive()
                        || (!semiSync(replica).replicaEnabled() && replica.isReplicating()))
                .filter(replica -> mayChange(replica.key()))
                .findFirst()
                .map(replica -> guarantee.isEmpty() || semiSync(replica).isAvailable()
                        ? letAcknowledge(replica)
                        : SemiSyncStep.loadPlugins(replica.key()));
    }

    /** Whatever the goal, a source's record must name a replica before that replica may acknowledge. */
    private SemiSyncStep letAcknowledge(Member replica) {
        return SemiSyncStep.enableReplica(
                replica.key(),
                replica.channel().orElseThrow(),
                stored.map(record -> record.plus(List.of(replica.key()))));
    }

    private Optional<SemiSyncStep> enableSource() {
        return target.sourceSettings().map(settings -> SemiSyncStep.enableSource(source.key(), settings));
    }

    private Optional<SemiSyncStep> releaseCommits() {
        if (!target.releasesCommits() || semiSync(source).waitingCommits() == 0) {
            return Optional.empty();
        }
        Optional<SemiSyncStep> release =
                CommitRelease.plan(cluster.primary(), cluster.directReplicas()).map(SemiSyncStep::release);
        // The other goals are not pursued at every probe, so they wait for a replica that is still connecting.
        return release.isPresent() || !isDeclared
                ? SemiSyncStep.compareWith(earlier, before -> release.filter(_ -> cluster.isStalledSince(before)))
                : Optional.empty();
    }

    /** After a restart of the primary, its replicas would not connect before their retry interval ends. */
    private Optional<SemiSyncStep> reconnectAfterRestart() {
        boolean isNeeded = cluster.readyCount() < policy.countFor(cluster.primary())
                && Restarts.mayHaveStartedAfter(
                        source.observation(), input.now().minus(CONNECT_RETRY));
        return cluster.mayAcknowledge().stream()
                .filter(replica ->
                        isNeeded && mayChange(replica.key()) && cluster.choice().isSuitable(replica))
                .filter(replica -> replica.channel()
                        .filter(ReplicationChannel::isFailingToConnect)
                        .isPresent())
                .findFirst()
                .map(this::letAcknowledge);
    }

    /** Skips a stalled I/O thread, which cannot be restarted. On MySQL, it would fail when it reconnects with another setting. */
    private Optional<SemiSyncStep> disableReplica() {
        return target.surplus().stream()
                .filter(server -> semiSync(server).replicaEnabled()
                        || channelToReconnect(server).isPresent())
                .filter(server -> !ReplicaStall.stopsReceiverOf(server) && isChangeable(server))
                .findFirst()
                .map(server -> SemiSyncStep.disableReplica(server.key(), channelToReconnect(server)));
    }

    /** A replica whose applier has failed must reconnect too, because no successor could get what only it acknowledges. */
    private static Optional<ReplicationChannel> channelToReconnect(Member server) {
        return server.channel()
                .filter(channel -> SemiSyncCluster.isAcknowledging(server))
                .filter(channel ->
                        channel.isReplicating() || (channel.sqlError().isPresent() && !channel.wouldPurgeRelayLogs()));
    }

    /** MariaDB keeps its relay logs, and reads its semi-sync setting again, if the source ends the connection. */
    private Optional<SemiSyncStep> disconnectBrokenReplica() {
        return cluster.acknowledging().stream()
                .filter(replica -> !semiSync(replica).replicaEnabled()
                        && !input.disconnectTimes().containsKey(replica.key()))
                .filter(replica -> replica.channel()
                        .filter(channel -> channel.sqlError().isPresent() && channel.wouldPurgeRelayLogs())
                        .isPresent())
                .filter(replica -> keys(target.surplus()).contains(replica.key()) && mayChange(replica.key()))
                .flatMap(replica -> replica.instance().stream())
                .findFirst()
                .map(replica -> new SemiSyncStep.Disconnect(replica, "it acknowledges commits that it cannot apply"));
    }

    private Optional<SemiSyncStep> prepareForPromotion() {
        return cluster.servers()
                .filter(server -> !isSource(server) && !isPrepared(semiSync(server)) && isChangeable(server))
                .findFirst()
                .map(server -> semiSync(server).isAvailable()
                        ? SemiSyncStep.presetSource(server.key())
                        : SemiSyncStep.loadPlugins(server.key()));
    }

    private static boolean isPrepared(SemiSync replica) {
        return replica.isAvailable()
                && (replica.sourceEnabled() || SemiSyncSettings.of(replica).equals(DurabilityPolicy.sourceSettings(1)));
    }

    /** A declared durability leaves a multi-source replica alone, because its variables also affect its other clusters. */
    private boolean isChangeable(Member server) {
        boolean isExempt = server.observation().multiSource().isPresent()
                || server.instance().filter(Instance::isBinlogServer).isPresent();
        return server.isLastCheckValid() && !(isDeclared && isExempt) && mayChange(server.key());
    }

    private boolean mayChange(InstanceKey server) {
        return changeableByServer.computeIfAbsent(
                server, key -> input.mayChange().test(key) && !cluster.mustStayDisconnected(key));
    }

    private boolean isSource(Member server) {
        return server.key().equals(source.key());
    }
}
