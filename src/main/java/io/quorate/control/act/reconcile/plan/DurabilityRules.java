package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Annotations;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.claims.Claim;
import io.quorate.model.claims.ClaimPriority;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when the {@link DurabilityPlanner} may work on a cluster. The probe of any server of the cluster can start
 * that work, so that a failed replica is replaced without waiting for the next probe of the primary.
 */
public final class DurabilityRules {

    /** The longest time that a step which {@linkplain #canWait can wait} is put off. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(30);

    private DurabilityRules() {}

    /** Whether the server is a replica that replicated at both probes, from the same source and with the same semi-sync. */
    public static boolean isUnchangedReplica(ReplicatedState state, Observation previous, Observation latest) {
        Instance before = previous.instance().orElse(null);
        Instance after = latest.instance().orElse(null);
        return before != null
                && after != null
                && previous.isLastCheckValid()
                && latest.isLastCheckValid()
                && before.isReplicating()
                && after.isReplicating()
                && before.semiSync().equals(after.semiSync())
                && before.impairments().replicaStall().isEmpty()
                && after.impairments().replicaStall().isEmpty()
                && previous.upstream().equals(latest.upstream())
                && state.recordOf(latest.key()).get(Acknowledgers.class).isEmpty();
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        // A server that is not registered as a member yet is handled at the next probe of another member.
        boolean mayApply = facts.record().has(Acknowledgers.class)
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
        boolean hasRecord = facts.record().has(Acknowledgers.class);
        if ((!durability.isManaged() && !hasRecord)
                || policy.scope().isObserveOnly()
                || Claims.recoveryIn(facts.state(), topology).isPresent()) {
            return Optional.empty();
        }
        if (!durability.isManaged()
                || isConfirmedCoPrimary(facts, topology)
                || facts.reachableInstance(facts.key()).flatMap(Instance::group).isPresent()) {
            // A record that is no longer maintained would mislead a failover.
            return hasRecord && !isPrimaryInDoubt(facts.state(), facts.key())
                    ? Optional.of(removeRecord(facts, topology, durability))
                    : Optional.empty();
        }
        return SemiSyncCluster.of(withLatestObservation(facts, topology), durability)
                .filter(cluster -> !awaitsProbeAfterLargeOutageFailover(facts, cluster))
                .filter(cluster ->
                        !isPrimaryInDoubt(facts.state(), cluster.primary().key()))
                .flatMap(cluster -> new DurabilityPlanner(
                                cluster, Optional.empty(), facts.state(), Set.of(), Map.of(), facts.now())
                        .nextStep()
                        .map(step -> repair(facts, cluster, step)));
    }

    /** Waits for newer probes of a co-primary, because the reset of a takeover's target may have come after its last one. */
    private static ServerRepair removeRecord(ServerFacts facts, Topology topology, DurabilityPolicy durability) {
        ServerRepair removal = facts.removal(Acknowledgers.class);
        return durability.isManaged()
                        && topology.member(facts.key())
                                .filter(Member::isCoPrimary)
                                .isPresent()
                ? new ServerRepair.AfterGracePeriod(Acknowledgers.TAG, MAX_DELAY, removal)
                : removal;
    }

    /**
     * A probe from during the failover shows the new primary without its acknowledging replicas, which looks urgent. A
     * successful failover has seen them connect, and has requested a new probe. In a large outage, waiting for that probe
     * saves a login to each server.
     */
    private static boolean awaitsProbeAfterLargeOutageFailover(ServerFacts facts, SemiSyncCluster cluster) {
        RecoveryHistory history = facts.state().recoveries();
        Instant probedAt = cluster.topology()
                .primary()
                .flatMap(primary -> primary.observation().lastSeen())
                .orElse(Instant.MAX);
        return enforcesLosslessPolicy(cluster)
                && history.isLargeOutage(facts.now())
                && history.involving(cluster.primary().key()).stream()
                        .filter(recovery -> recovery.result()
                                .filter(RecoveryRecord.Result::isSuccessful)
                                .isPresent())
                        .flatMap(recovery -> recovery.ended().stream())
                        .anyMatch(probedAt::isBefore);
    }

    private static boolean enforcesLosslessPolicy(SemiSyncCluster cluster) {
        return cluster.policy().isLossless()
                && SemiSyncVerdict.of(cluster.primary()).guaranteedCount()
                        == cluster.policy().countFor(cluster.primary());
    }

    private static ServerRepair repair(ServerFacts facts, SemiSyncCluster cluster, DurabilityStep step) {
        boolean canWait = canWait(facts.state(), cluster, step);
        ServerRepair repair = new ServerRepair.MaintainDurability(cluster, canWait);
        return canWait
                        && (isBeingDiscovered(facts, cluster)
                                || facts.state().recoveries().isLargeOutage(facts.now()))
                ? new ServerRepair.AfterGracePeriod(cluster.topology().name(), MAX_DELAY, repair)
                : repair;
    }

    /**
     * Whether the primary enforces the declared durability and commits, and the step corrects no stored record. A delay
     * then risks neither a commit nor a wrong decision of a failover.
     */
    private static boolean canWait(ReplicatedState state, SemiSyncCluster cluster, DurabilityStep step) {
        Instance primary = cluster.primary();
        boolean correctsRecord = step instanceof DurabilityStep.StoreRecord
                && state.recordOf(primary.key()).has(Acknowledgers.class);
        return enforcesLosslessPolicy(cluster)
                && !primary.semiSync().hasTooFewReplicas()
                && primary.impairments().commitStall().isEmpty()
                && cluster.silentReplicas().isEmpty()
                && !correctsRecord;
    }

    /**
     * Whether some acknowledging replicas may be among those that have not been probed yet. Choosing others in their
     * place would make healthy replicas reconnect for nothing.
     */
    private static boolean isBeingDiscovered(ServerFacts facts, SemiSyncCluster cluster) {
        return cluster.hasUnknownClients()
                && cluster.primary().replicas().stream()
                        .anyMatch(
                                replica -> facts.clusters().topologyOf(replica).isEmpty());
    }

    /**
     * After a takeover, an outdated probe of the new primary makes both servers look like co-primaries. So both must
     * have been probed since the server's last recovery, and that recovery must have removed the server's old source.
     */
    private static boolean isConfirmedCoPrimary(ServerFacts facts, Topology topology) {
        Optional<Member> server = topology.member(facts.key()).filter(Member::isCoPrimary);
        if (server.isEmpty()
                || facts.reachableInstance(facts.key())
                        .filter(Instance::isReplica)
                        .isEmpty()
                || facts.state().clusterIntents().changing(facts.key()).isPresent()) {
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
        return topology.with(
                topology.members().stream()
                        .map(member -> member.key().equals(facts.key())
                                        && member.observation().multiSource().isEmpty()
                                ? facts.observations().getOrDefault(member.key(), member.observation())
                                : member.observation())
                        .toList(),
                key -> topology.member(key).map(Member::annotations).orElse(Annotations.NONE));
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
                || state.recordOf(primary).has(IsolationFence.class);
    }

    /**
     * Why the server must be left alone; empty if it may be changed. Downtimes and disabled recoveries are no reason,
     * because commits hang if nothing maintains semi-sync. Nor is a job, which waits for its server to be replaced as
     * an acknowledger.
     */
    public static Optional<String> obstacle(ReplicatedState state, Topology topology, InstanceKey server, Instant now) {
        return state.recoveries().serverStatuses().isFenced(server)
                ? Optional.of(server + " is fenced")
                : Claims.obstacles(state, ClaimPriority.REPAIR, topology, List.of(server), now)
                        .filter(claim -> claim.priority() != ClaimPriority.JOB)
                        .map(Claim::describe)
                        .findFirst();
    }
}
