package io.quorate.control.act.recovery.plan.relocation;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.recovery.plan.LastResort;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Annotations;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The replicas that have lost their source, and the topology around them.
 *
 * @param topology as last probed, with moved replicas below their new sources
 * @param failed the failed source; a member of the topology
 * @param skippedReplicas replicas that are not touched again, because an interrupted step left their state unknown
 * @param policy how replicas are moved
 * @param postponementPolicy decides which replicas are moved after all others
 * @param lastResort whether a server with errant transactions or filters may become a source
 * @param now when the topology was probed
 */
public record RelocationState(
        Topology topology,
        InstanceKey failed,
        Set<InstanceKey> skippedReplicas,
        OperationPolicy policy,
        RecoveryPolicy.LostServers postponementPolicy,
        LastResort lastResort,
        Instant now) {

    public RelocationState {
        skippedReplicas = Set.copyOf(skippedReplicas);
    }

    PlanContext planContext() {
        return new PlanContext(topology, policy, now);
    }

    /** The reachable direct replicas that are still to be moved. */
    public List<InstanceKey> pendingReplicas() {
        return directReplicas()
                .filter(Member::isLastCheckValid)
                .map(Member::key)
                .filter(key -> !skippedReplicas.contains(key))
                .toList();
    }

    /**
     * The failed server's replicas, without Group Replication secondaries, because the group itself handles the loss of
     * its primary.
     */
    private Stream<Member> directReplicas() {
        return topology.replicasOf(failed).stream()
                .filter(member ->
                        member.instance().map(i -> !i.isGroupSecondary()).orElse(false));
    }

    /** The pending replicas that are not postponed. */
    List<InstanceKey> immediateReplicas() {
        return pendingReplicas().stream().filter(key -> !isPostponed(key)).toList();
    }

    List<InstanceKey> postponedReplicas() {
        return pendingReplicas().stream().filter(this::isPostponed).toList();
    }

    private boolean isPostponed(InstanceKey key) {
        return topology.member(key).filter(postponementPolicy::isPostponed).isPresent();
    }

    public List<InstanceKey> unreachableReplicas() {
        return directReplicas()
                .filter(member -> !member.isLastCheckValid())
                .map(Member::key)
                .toList();
    }

    /** The pending replicas with at least one thread that is running or connecting. */
    public List<InstanceKey> runningReplicas() {
        return pendingReplicas().stream()
                .filter(key -> channelOf(key)
                        .map(c -> c.ioThread() != ThreadState.STOPPED
                                || c.sqlThread().isRunning())
                        .orElse(false))
                .toList();
    }

    /** A replica that was disconnected in the earlier state and is connected now, which proves the source is alive. */
    public Optional<InstanceKey> replicaReconnectedSince(RelocationState earlierState) {
        return pendingReplicas().stream()
                .filter(key -> channelOf(key).map(c -> c.ioThread().isRunning()).orElse(false))
                .filter(key -> earlierState
                        .channelOf(key)
                        .map(c -> !c.ioThread().isRunning())
                        .orElse(false))
                .findFirst();
    }

    private Optional<ReplicationChannel> channelOf(InstanceKey key) {
        return topology.member(key).flatMap(Member::channel);
    }

    public RelocationState withTopology(Topology freshTopology, Instant probedAt) {
        return new RelocationState(
                freshTopology, failed, skippedReplicas, policy, postponementPolicy, lastResort, probedAt);
    }

    /** The state after the replicas were moved below the target. */
    public RelocationState withMovedReplicas(Collection<InstanceKey> replicas, InstanceKey target) {
        return withChangedChannels(
                replicas, channel -> channel.withSourceAndThreads(target, ThreadState.CONNECTING, channel.sqlThread()));
    }

    public RelocationState withSkippedReplicas(Collection<InstanceKey> replicas) {
        Set<InstanceKey> allSkipped = new HashSet<>(skippedReplicas);
        allSkipped.addAll(replicas);
        return new RelocationState(topology, failed, allSkipped, policy, postponementPolicy, lastResort, now);
    }

    /**
     * A copy that shows an I/O thread as started if it was stopped by an error, a forced reconnect or a recovery,
     * rather than by an operator. The planner then starts those replicas below their new source.
     *
     * @param earlierState the state at the diagnosis
     * @param stoppedByRecovery replicas that an interrupted recovery stopped
     */
    public RelocationState withRestartableReplicas(
            RelocationState earlierState, Collection<InstanceKey> stoppedByRecovery) {
        List<InstanceKey> restartable = pendingReplicas().stream()
                .filter(key -> !stoppedByRecovery.contains(key))
                .filter(key -> channelOf(key)
                        .map(currentChannel ->
                                isStoppedUnintentionally(currentChannel, earlierState.wasMeantToReceive(key)))
                        .orElse(false))
                .toList();
        return withChangedChannels(
                        stoppedByRecovery,
                        channel -> channel.withSourceAndThreads(
                                channel.source(), asStarted(channel.ioThread()), ThreadState.RUNNING))
                .withChangedChannels(
                        restartable,
                        channel -> channel.withSourceAndThreads(
                                channel.source(), ThreadState.CONNECTING, channel.sqlThread()));
    }

    private static ThreadState asStarted(ThreadState state) {
        return state == ThreadState.STOPPED ? ThreadState.CONNECTING : state;
    }

    /** Whether the I/O thread was started, or stopped only by a forced reconnect, which may be an earlier leader's. */
    private boolean wasMeantToReceive(InstanceKey replica) {
        return channelOf(replica)
                        .filter(channel -> channel.ioThread() != ThreadState.STOPPED)
                        .isPresent()
                || annotations(replica).record().has(ReconnectIntent.class);
    }

    private static boolean isStoppedUnintentionally(ReplicationChannel currentChannel, boolean wasMeantToReceive) {
        boolean isOnlyIoStopped = currentChannel.ioThread() == ThreadState.STOPPED
                && currentChannel.sqlThread().isRunning();
        return isOnlyIoStopped && (wasMeantToReceive || currentChannel.ioError().isPresent());
    }

    private RelocationState withChangedChannels(
            Collection<InstanceKey> replicas, UnaryOperator<ReplicationChannel> change) {
        List<Observation> observations = new ArrayList<>();
        for (Member member : topology.members()) {
            observations.add(
                    replicas.contains(member.key())
                            ? member.instance()
                                    .map(i -> member.observation().withInstance(withChangedChannel(i, change)))
                                    .orElse(member.observation())
                            : member.observation());
        }
        Topology newTopology = Topology.of(topology.name(), observations, this::annotations);
        return new RelocationState(newTopology, failed, skippedReplicas, policy, postponementPolicy, lastResort, now);
    }

    /**
     * Applies the change to the server's channel within this cluster. The other channels of a multi-source replica stay
     * as they are.
     */
    private static Instance withChangedChannel(Instance instance, UnaryOperator<ReplicationChannel> change) {
        Optional<ReplicationChannel> clusterChannel = instance.channel();
        return instance.withChannels(instance.channels().stream()
                .map(c -> clusterChannel.filter(c::equals).isPresent() ? change.apply(c) : c)
                .toList());
    }

    private Annotations annotations(InstanceKey key) {
        return topology.member(key).map(Member::annotations).orElse(Annotations.NONE);
    }
}
