package io.quorate.control.act.recovery.plan.failover;

import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.control.diagnose.analysis.StallPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicaStall;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.intent.RequiredGtids;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The input of a failover plan.
 *
 * @param topology the cluster as it was when the failure was diagnosed
 * @param failed the dead primary; a member of the topology
 * @param designatedSuccessor the replica that an operator wants promoted; empty to let the rules decide
 * @param reprobedPositions replicas that were probed again after the diagnosis, before any change; may be empty
 * @param stoppedByRecovery replicas that an interrupted recovery stopped, as opposed to an operator
 * @param otherCoPrimary empty if the failed server has no source
 * @param finalWrites everything that the failed server wrote, read after it stopped taking writes; empty if only its
 *     last probe is known
 * @param required the transactions that earlier recoveries have found, and that the failed server's last probe does not show
 * @param silencedReplicas replicas that could not be stopped, but whose connection to the failed server was ended. Their
 *     probes in {@code topology} are newer than that
 * @param resetCandidates the lost candidates of earlier attempts that can acknowledge nothing more, each with all that it has received
 */
public record PrimaryFailure(
        Topology topology,
        InstanceKey failed,
        Optional<InstanceKey> designatedSuccessor,
        Map<InstanceKey, ReplicaPosition> reprobedPositions,
        Set<InstanceKey> stoppedByRecovery,
        Optional<InstanceKey> otherCoPrimary,
        Optional<LastWrites> finalWrites,
        RecentTakeovers takeovers,
        Optional<GtidSet> required,
        Set<InstanceKey> silencedReplicas,
        Map<InstanceKey, GtidSet> resetCandidates) {
    public PrimaryFailure {
        silencedReplicas = Set.copyOf(silencedReplicas);
        reprobedPositions = Map.copyOf(reprobedPositions);
        stoppedByRecovery = Set.copyOf(stoppedByRecovery);

        if (topology.member(failed).isEmpty()) {
            throw new IllegalArgumentException(failed + " is not in the cluster " + topology.name());
        }
    }

    /** Creates a failure whose replicas have not been probed again since the diagnosis. */
    public PrimaryFailure(Topology topology, InstanceKey failed, Optional<InstanceKey> designatedSuccessor) {
        this(
                topology,
                failed,
                designatedSuccessor,
                Map.of(),
                Set.of(),
                Optional.empty(),
                Optional.empty(),
                RecentTakeovers.NONE,
                Optional.empty(),
                Set.of(),
                Map.of());
    }

    public PrimaryFailure withStoppedByRecovery(Collection<InstanceKey> replicas) {
        return edited(draft -> draft.stoppedByRecovery = Set.copyOf(replicas));
    }

    /** @param recoveries the whole recovery history */
    public PrimaryFailure withRecentTakeovers(
            List<RecoveryRecord> recoveries, Map<InstanceKey, ServerStatus> statuses) {
        return edited(draft -> draft.takeovers = RecentTakeovers.of(topology, failedMember(), recoveries, statuses));
    }

    public PrimaryFailure withSilenced(InstanceKey replica) {
        Set<InstanceKey> replicas = new HashSet<>(silencedReplicas);
        replicas.add(replica);
        return edited(draft -> draft.silencedReplicas = replicas);
    }

    /**
     * Whether the replica can acknowledge no further commit, and a probe covers those that it has acknowledged: its own, or
     * the failed server's if the replica's status is hidden.
     */
    public boolean isSilencedAndAccountedFor(Member replica) {
        Instant probedAt = failedMember().observation().lastSeen().orElse(Instant.MIN);
        return silencedReplicas.contains(replica.key())
                && (replica.isLastCheckValid()
                        || ReplicaStall.hiddenSince(replica)
                                .filter(probedAt::isAfter)
                                .isPresent());
    }

    /** For a prediction: assumes that the failover will silence each replica whose stalled I/O thread hides its status. */
    PrimaryFailure withHiddenReplicasSilenced() {
        PrimaryFailure expected = this;
        for (Member replica : topology.replicasOf(failed)) {
            expected = ReplicaStall.hiddenSince(replica).isPresent() ? expected.withSilenced(replica.key()) : expected;
        }
        return expected;
    }

    public PrimaryFailure withResetCandidate(InstanceKey candidate, GtidSet received) {
        return edited(draft -> draft.resetCandidates = Map.of(candidate, received));
    }

    public PrimaryFailure withTopology(Topology newTopology) {
        return edited(draft -> draft.topology = newTopology);
    }

    public PrimaryFailure withReprobedPositions(Map<InstanceKey, ReplicaPosition> positions) {
        return edited(draft -> draft.reprobedPositions = positions);
    }

    /**
     * A copy whose {@code reprobedPositions} are taken from the topology, so that the replicas count as probed after
     * the failure. Use this only for a real failure, not for a simulated one.
     */
    public PrimaryFailure withReprobedPositionsFromTopology() {
        Map<InstanceKey, ReplicaPosition> positions = new HashMap<>();
        OrphanedReplicas.reachable(topology, failed)
                .forEach(member -> member.instance().ifPresent(i -> positions.put(i.key(), ReplicaPosition.of(i))));
        return withReprobedPositions(positions);
    }

    /** Adds what was read from the primary after it was set read-only. */
    public PrimaryFailure withLastWrites(LastWrites lastWrites) {
        return edited(draft -> draft.finalWrites = Optional.of(lastWrites));
    }

    /** Adds what the cluster's intent requires. The planner judges the transactions of the last probe by other rules. */
    public PrimaryFailure withRequired(Optional<RequiredGtids> stored) {
        Optional<GtidSet> unprobed = stored.flatMap(
                gtids -> failedMember().instance().map(gtids::missingOn).orElseGet(() -> Optional.of(gtids.set())));
        return edited(draft -> draft.required = unprobed);
    }

    /**
     * A copy that treats the failed server as a co-primary. The other co-primary becomes the designated successor if
     * it is already writable, or if the policy requires its promotion. A successor that an operator named takes
     * precedence.
     *
     * <p>That rule does not apply if the other co-primary failed earlier, was replaced and has not returned. The failed
     * server was then the only primary, and the best replica is promoted.
     *
     * @param recoveries the whole recovery history
     */
    public PrimaryFailure asCoPrimaryFailure(RecoveryPolicy policy, List<RecoveryRecord> recoveries) {
        Optional<Member> coPrimaryMember =
                topology.sourceOf(failed).filter(member -> !FormerCoPrimary.isReplacedBy(member, failed, recoveries));
        boolean isWritable = coPrimaryMember
                .flatMap(Member::instance)
                .filter(instance -> !instance.isReadOnly())
                .isPresent();
        boolean mustTakeOver = policy.otherFailures().mustPromoteOtherCoPrimary() || isWritable;
        Optional<InstanceKey> key = coPrimaryMember.map(Member::key);
        Optional<InstanceKey> requiredSuccessor = designatedSuccessor.or(() -> mustTakeOver ? key : Optional.empty());
        return edited(draft -> {
            draft.designatedSuccessor = requiredSuccessor;
            draft.otherCoPrimary = key;
        });
    }

    /** The other co-primary, if it is writable and a different server is to be promoted. */
    Optional<InstanceKey> writableOtherCoPrimary() {
        return otherCoPrimary
                .filter(key -> designatedSuccessor.isPresent() && !designatedSuccessor.equals(otherCoPrimary))
                .filter(key -> topology.reachableInstance(key)
                        .filter(instance -> !instance.isReadOnly())
                        .isPresent());
    }

    /** Whether the replica may rightly have written transactions that the failed server's last probe lacks. */
    boolean wasWriterSinceLastProbe(InstanceKey replica) {
        return isOtherCoPrimary(replica) || takeovers.demotedPrimaries().contains(replica);
    }

    boolean isOtherCoPrimary(InstanceKey key) {
        return otherCoPrimary.equals(Optional.of(key));
    }

    /**
     * Whether the designated successor is the other co-primary, as the co-primary rule requires, rather than a replica
     * of an operator's choice. The lag limit then cannot be overridden.
     */
    boolean isDesignatedByCoPrimaryRule() {
        return otherCoPrimary.isPresent() && designatedSuccessor.equals(otherCoPrimary);
    }

    /** See {@link StallPolicy#needsAcknowledgementFrom}. */
    public boolean neededAcknowledgementFrom(RecoveryPolicy policy, Predicate<Member> replicas) {
        return StallPolicy.needsAcknowledgementFrom(policy.durability(), topology, failed, replicas);
    }

    Member failedMember() {
        return topology.member(failed).orElseThrow();
    }

    /** Everything that the failed server is known to have written; empty if it was never reached. */
    Optional<LastWrites> lastWrites() {
        return finalWrites.or(() -> LastWrites.of(failedMember().observation()));
    }

    /**
     * Whether the replica has received everything that the failed server is known to have written; false if that is
     * unknown.
     */
    public boolean areAllWritesReceivedBy(ReplicaPosition replica) {
        CandidateSet singleCandidateSet = CandidateSet.of(this, Map.of(replica.key(), replica));
        return lastWrites()
                .flatMap(writes -> writes.progress(failedMember(), singleCandidateSet))
                .filter(primaryProgress -> singleCandidateSet.candidates().stream()
                        .flatMap(candidate -> candidate.receivedProgress().stream())
                        .anyMatch(received -> received.covers(primaryProgress)))
                .isPresent();
    }

    /** Whether a replica has everything that the other one has received from the failed server; false if that is unknown. */
    public boolean hasReceivedAllOf(ReplicaPosition replica, ReplicaPosition other) {
        Map<InstanceKey, ReplicationProgress> progress = new HashMap<>();
        CandidateSet.of(this, Map.of(replica.key(), replica, other.key(), other))
                .candidates()
                .forEach(candidate ->
                        candidate.storedProgress().ifPresent(stored -> progress.put(candidate.key(), stored)));
        ReplicationProgress own = progress.get(replica.key());
        ReplicationProgress needed = progress.get(other.key());
        return own != null && needed != null && own.covers(needed);
    }

    /**
     * The server whose binary log the channel reads. A binlog server relays the log of its own source, with the same
     * file names.
     */
    InstanceKey binlogOwnerOf(ReplicationChannel channel) {
        InstanceKey binlogOwner = channel.source().reattached();
        Set<InstanceKey> visited = new HashSet<>();
        while (visited.add(binlogOwner) && isBinlogServer(binlogOwner)) {
            binlogOwner = topology.sourceOf(binlogOwner).map(Member::key).orElse(binlogOwner);
        }
        return binlogOwner;
    }

    private boolean isBinlogServer(InstanceKey key) {
        return topology.instance(key).map(Instance::isBinlogServer).orElse(false);
    }

    /** Whether every reachable replica was probed after the failure, and none was connected to its source. */
    boolean areAllReplicasDisconnected() {
        return OrphanedReplicas.reachable(topology, failed).stream()
                .flatMap(member -> member.instance().stream())
                .allMatch(replica -> reprobedPositions.containsKey(replica.key())
                        && replica.channel()
                                .filter(channel -> !latestPosition(replica)
                                        .channel(channel)
                                        .ioThread()
                                        .isRunning())
                                .isPresent());
    }

    /** The replica's most recently read position. */
    public ReplicaPosition latestPosition(Instance replica) {
        return reprobedPositions.getOrDefault(replica.key(), ReplicaPosition.of(replica));
    }

    /**
     * Whether an operator has stopped the replica, according to the latest probe. If only the I/O thread has stopped
     * since the diagnosis, the cause is taken to be a reconnect that Quorate forced.
     */
    boolean isStoppedByOperator(Instance replica, ReplicationChannel channel) {
        if (stoppedByRecovery.contains(replica.key())) {
            return false;
        }
        ReplicationChannel currentChannel = latestPosition(replica).channel(channel);
        boolean isForcedReconnectRuledOut =
                channel.isStoppedByOperator() || currentChannel.sqlThread() == ThreadState.STOPPED;
        return currentChannel.isStoppedByOperator() && isForcedReconnectRuledOut;
    }

    /**
     * A replica that proves the primary alive: its I/O thread was disconnected at the diagnosis and is connected now. A
     * replica that stayed connected proves nothing, because it may not have noticed the failure yet.
     */
    public Optional<InstanceKey> reconnectedReplica() {
        return OrphanedReplicas.reachable(topology, failed).stream()
                .filter(member -> member.instance().map(this::isReconnected).orElse(false))
                .map(Member::key)
                .findFirst();
    }

    private boolean isReconnected(Instance replica) {
        return replica.channel()
                .filter(channel -> !channel.ioThread().isRunning())
                .map(channel -> latestPosition(replica).channel(channel))
                .filter(currentChannel -> currentChannel.ioThread().isRunning()
                        && currentChannel.source().equals(failed))
                .isPresent();
    }

    private PrimaryFailure edited(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new PrimaryFailure(
                draft.topology,
                draft.failed,
                draft.designatedSuccessor,
                draft.reprobedPositions,
                draft.stoppedByRecovery,
                draft.otherCoPrimary,
                draft.finalWrites,
                draft.takeovers,
                draft.required,
                draft.silencedReplicas,
                draft.resetCandidates);
    }

    private final class Draft {
        Topology topology = PrimaryFailure.this.topology;
        InstanceKey failed = PrimaryFailure.this.failed;
        Optional<InstanceKey> designatedSuccessor = PrimaryFailure.this.designatedSuccessor;
        Map<InstanceKey, ReplicaPosition> reprobedPositions = PrimaryFailure.this.reprobedPositions;
        Set<InstanceKey> stoppedByRecovery = PrimaryFailure.this.stoppedByRecovery;
        Optional<InstanceKey> otherCoPrimary = PrimaryFailure.this.otherCoPrimary;
        Optional<LastWrites> finalWrites = PrimaryFailure.this.finalWrites;
        RecentTakeovers takeovers = PrimaryFailure.this.takeovers;
        Optional<GtidSet> required = PrimaryFailure.this.required;
        Set<InstanceKey> silencedReplicas = PrimaryFailure.this.silencedReplicas;
        Map<InstanceKey, GtidSet> resetCandidates = PrimaryFailure.this.resetCandidates;
    }
}
