package io.quorate.reconcile.plan;

import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.operations.plan.provision.PendingCopy;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.statemachine.ReplicatedState;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when the {@link DurabilityPlanner} may work on a cluster. The probe of any server of the cluster can start
 * that work, so that a failed replica is replaced without waiting for the next probe of the primary.
 */
public final class DurabilityRules {

    private DurabilityRules() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        // A server that is not registered as a member yet is handled at the next probe of another member.
        boolean mayApply = facts.tag(Acknowledgers.TAG).isPresent()
                || facts.policies()
                        .of(facts.key().toString())
                        .recovery()
                        .durability()
                        .isManaged();
        return mayApply ? facts.topology().flatMap(topology -> nextRepair(facts, topology)) : Optional.empty();
    }

    private static Optional<ServerRepair> nextRepair(ServerFacts facts, Topology topology) {
        RecoveryPolicy policy = facts.policy(topology);
        DurabilityPolicy durability = policy.durability();
        boolean hasRecord = facts.tag(Acknowledgers.TAG).isPresent();
        if ((!durability.isManaged() && !hasRecord)
                || policy.scope().isObserveOnly()
                || facts.state().recoveries().running().stream().anyMatch(recovery -> involves(recovery, topology))) {
            return Optional.empty();
        }
        if (!durability.isManaged() || isConfirmedCoPrimary(facts, topology)) {
            // A record that is no longer maintained would mislead a failover.
            return hasRecord && !isPrimaryInDoubt(facts.state(), facts.key())
                    ? Optional.of(new ServerRepair.RemoveTag(facts.key(), Acknowledgers.TAG))
                    : Optional.empty();
        }
        return SemiSyncCluster.of(withLatestObservation(facts, topology), durability)
                .filter(cluster ->
                        !isPrimaryInDoubt(facts.state(), cluster.primary().key()))
                .filter(cluster -> new DurabilityPlanner(
                                cluster, Optional.empty(), facts.state(), Set.of(), facts.now())
                        .nextStep()
                        .isPresent())
                .map(ServerRepair.MaintainDurability::new);
    }

    /**
     * After a takeover, an outdated probe of the new primary makes both servers look like co-primaries. So both must
     * have been probed since the server's last recovery.
     */
    private static boolean isConfirmedCoPrimary(ServerFacts facts, Topology topology) {
        Optional<Member> server = topology.member(facts.key()).filter(Member::isCoPrimary);
        if (server.isEmpty()) {
            return false;
        }
        Instant lastRecoveryEnd = facts.state().recoveries().involving(facts.key()).stream()
                .flatMap(recovery -> recovery.ended().stream())
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
        return Stream.concat(server.stream(), topology.sourceOf(facts.key()).stream())
                .allMatch(member -> member.observation()
                        .lastSeen()
                        .filter(lastRecoveryEnd::isBefore)
                        .isPresent());
    }

    /** The published topology may not contain the observation that triggered the rule yet. */
    private static Topology withLatestObservation(ServerFacts facts, Topology topology) {
        return Topology.of(
                topology.name(),
                topology.members().stream()
                        .map(member -> member.key().equals(facts.key())
                                        && member.observation().multiSource().isEmpty()
                                ? facts.observations().getOrDefault(member.key(), member.observation())
                                : member.observation())
                        .toList(),
                key -> topology.member(key).map(Member::annotations).orElse(Annotations.NONE));
    }

    /** Also true for the part of the cluster that a running failover has already moved to the new primary. */
    public static boolean involves(RecoveryRecord recovery, Topology topology) {
        return Stream.concat(Stream.of(recovery.failure().key()), recovery.failure().replicas().stream())
                .anyMatch(server -> topology.member(server).isPresent());
    }

    /**
     * Whether the server was or may have been replaced, or an isolated node has fenced it. Changing its semi-sync
     * settings could then report waiting commits as successful.
     */
    public static boolean isPrimaryInDoubt(ReplicatedState state, InstanceKey primary) {
        return state.recoveries().serverStatuses().isFenced(primary)
                || state.recoveries()
                        .serverStatuses()
                        .of(primary)
                        .filter(ServerStatus::isUnresolved)
                        .isPresent()
                || ServerFacts.tag(state, primary, IsolationFence.TAG).isPresent();
    }

    /** Whether the server must be left alone. The primary's record is kept up to date regardless. */
    public static boolean isSuspended(ReplicatedState state, SemiSyncCluster cluster, InstanceKey server, Instant now) {
        return state.recoveries().areRecoveriesDisabled()
                || state.recoveries().serverStatuses().isFenced(server)
                || ServerFacts.tag(state, server, PendingCopy.TAG).isPresent()
                || Stream.of(server, cluster.primary().key())
                        .anyMatch(key -> ServerFacts.isInMaintenance(state, key, now)
                                || cluster.topology()
                                        .member(key)
                                        .filter(member -> member.isDowntimedAt(now))
                                        .isPresent());
    }
}
