package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.recovery.plan.adjustment.WritabilityAdjustment;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Restarts;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tells whether the candidate of an interrupted failover or takeover has become the primary. A failover disconnects its
 * candidate and then makes it writable, and a takeover does so in the opposite order. Both point other servers at the
 * candidate only afterwards.
 *
 * @param recovery must have chosen a candidate
 * @param topology the old primary's cluster; may be out of date
 * @param probe empty if the candidate does not answer
 * @param others fresh probes of the recovery's other servers that answer; asked only where they matter
 * @param isPublished whether the replicated state names the candidate as the primary
 * @param hasRestarted whether the candidate may have restarted since the recovery began
 */
public record InterruptedPromotion(
        RecoveryRecord recovery,
        Topology topology,
        Optional<Instance> probe,
        Supplier<Collection<Instance>> others,
        boolean isPublished,
        boolean hasRestarted) {

    /** @param probed fresh probes of all servers of the takeover */
    public static InterruptedPromotion ofTakeover(RecoveryRecord takeover, Topology probed, boolean isPublished) {
        InstanceKey target = candidateOf(takeover);
        return new InterruptedPromotion(
                takeover,
                probed,
                probed.reachableInstance(target),
                () -> probed.members().stream()
                        .filter(member ->
                                member.isLastCheckValid() && !member.key().equals(target))
                        .flatMap(member -> member.instance().stream())
                        .toList(),
                isPublished,
                probed.member(target)
                        .filter(member -> Restarts.mayHaveStartedAfter(member.observation(), takeover.startedAt()))
                        .isPresent());
    }

    /** For a failover, {@link InterruptedFailover} may still rule out a promoted candidate. */
    public PrimaryChoice choice() {
        if (recovery.isPlanned() ? hasTakenOver() : hasReplacedPrimary()) {
            return new PrimaryChoice.Promoted(probe, checkRestart().objection(), Optional.empty(), List.of());
        }
        return probe.isPresent() ? new PrimaryChoice.NotPromoted() : new PrimaryChoice.Unknown();
    }

    private boolean hasReplacedPrimary() {
        Instance server = probe.orElse(null);
        if (server == null) {
            List<InstanceKey> moved = recovery.intent().orElseThrow().stoppedReplicas();
            return others.get().stream().anyMatch(other -> moved.contains(other.key()) && followsCandidate(other));
        }
        boolean keepsSource = recovery.kind() == RecoveryKind.CO_PRIMARY
                && topology.sourceOf(oldPrimary()).map(Member::key).equals(Optional.of(candidate()));
        if (keepsSource) {
            return !server.isReadOnly();
        }
        return server.channel().filter(channel -> isOfCluster(channel.source())).isEmpty();
    }

    /** An earlier candidate that was reset has left the topology, but the recovery still names it. */
    private boolean isOfCluster(InstanceKey server) {
        return topology.member(server).isPresent()
                || recovery.intent().orElseThrow().stoppedReplicas().contains(server);
    }

    private boolean hasTakenOver() {
        if (probe.filter(server -> !server.isReadOnly()).isPresent()) {
            return true;
        }
        Optional<Instance> oldPrimary = others.get().stream()
                .filter(other -> other.key().equals(oldPrimary()))
                .findFirst();
        if (oldPrimary.filter(server -> !server.isReadOnly()).isPresent()) {
            // A restart can make the old primary writable, and undoes no publication.
            return isPublished
                    && topology.member(oldPrimary())
                            .filter(member -> Restarts.mayHaveStartedAfter(member.observation(), recovery.startedAt()))
                            .isPresent();
        }
        return isPublished
                || probe.filter(server -> !server.isReplica()).isPresent()
                || oldPrimary
                        .filter(server -> followsCandidate(server)
                                || isCandidateAheadOf(server)
                                || isCandidatesReplicaAheadOf(server))
                        .isPresent();
    }

    /** Without a restart, a read-only candidate's extra transactions are errant or come from another channel. */
    private boolean isCandidateAheadOf(Instance oldPrimary) {
        GtidSet before = oldPrimary.executedGtids().orElse(null);
        GtidSet after = probe.flatMap(Instance::executedGtids).orElse(null);
        return hasRestarted && before != null && after != null && after.contains(before) && !before.contains(after);
    }

    /** The candidate's replicas may hold writes that the candidate has lost in its restart. */
    private boolean isCandidatesReplicaAheadOf(Instance oldPrimary) {
        GtidSet before = oldPrimary.executedGtids().orElse(null);
        Instance server = probe.orElse(null);
        return hasRestarted
                && before != null
                && server != null
                && others.get().stream()
                        .filter(this::followsCandidate)
                        .flatMap(replica -> LostTransactions.receivedGtids(replica).stream())
                        .map(received ->
                                UnreplicatedTransactions.writtenBy(received, server.serverUuid(), server.serverId()))
                        .anyMatch(written -> !written.isEmpty()
                                && !UnreplicatedTransactions.of(written, before).isEmpty());
    }

    /** Whether a promoted candidate that has restarted may take writes, judging by the other servers. */
    private Verdict checkRestart() {
        return Verdict.all(probe.filter(server -> hasRestarted && server.isReadOnly()).stream()
                .flatMap(server -> others.get().stream().map(other -> checkNoLoss(server, other))));
    }

    private Verdict checkNoLoss(Instance server, Instance other) {
        GtidSet committed = other.executedGtids().orElse(null);
        GtidSet executed = server.executedGtids().orElse(null);
        if (!other.key().equals(oldPrimary()) || committed == null || executed == null) {
            return WritabilityAdjustment.checkNoLoss(
                    server, other, other.channels().size() > 1);
        }
        GtidSet missing = UnreplicatedTransactions.of(committed, executed);
        return Verdict.refusedIf(
                !missing.isEmpty(),
                server.key() + " has restarted, and lacks transactions of " + other.key() + ": " + missing.toLine());
    }

    /** Whether the recovery has repointed a replica to the candidate, or an earlier replica of it may hold the only copy of a commit. */
    boolean isNeededForReplicas() {
        List<InstanceKey> moved = recovery.intent().orElseThrow().stoppedReplicas();
        boolean mayHaveWrites =
                isPublished || probe.filter(Instance::isReadOnly).isEmpty();
        return others.get().stream()
                .filter(this::followsCandidate)
                .anyMatch(
                        replica -> mayHaveWrites || moved.contains(replica.key()) || !isCoveredByOneOf(moved, replica));
    }

    private boolean isCoveredByOneOf(List<InstanceKey> servers, Instance replica) {
        GtidSet received = LostTransactions.receivedGtids(replica).orElse(null);
        return received != null
                && others.get().stream()
                        .filter(other -> servers.contains(other.key()) && !followsCandidate(other))
                        .flatMap(other -> other.executedGtids().stream())
                        .anyMatch(executed ->
                                UnreplicatedTransactions.of(received, executed).isEmpty());
    }

    private boolean followsCandidate(Instance server) {
        return server.channels().stream().anyMatch(channel -> channel.source().equals(candidate()));
    }

    private InstanceKey oldPrimary() {
        return recovery.failure().key();
    }

    private InstanceKey candidate() {
        return candidateOf(recovery);
    }

    private static InstanceKey candidateOf(RecoveryRecord recovery) {
        return recovery.intent()
                .flatMap(RecoveryRecord.RecoveryIntent::successor)
                .orElseThrow();
    }
}
