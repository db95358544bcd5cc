package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncGoal;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncPlanner;
import io.quorate.control.act.recovery.plan.semisync.SemiSyncStep;
import io.quorate.control.diagnose.policy.Policies;
import io.quorate.model.Acknowledgers;
import io.quorate.model.DurabilityPolicy;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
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
import java.util.stream.Stream;

/**
 * Decides which {@link SemiSyncGoal} the reconciler may pursue, and when. The probe of any server of a cluster can start
 * the work on a declared durability, so that a failed replica is replaced without waiting for the next probe of the primary.
 */
public final class SemiSyncRules {

    /** The longest time that a step which {@linkplain #canWait can wait} is put off. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(30);

    /** A failover of an unreachable primary comes first. */
    private static final Duration UNREACHABLE_PRIMARY_DELAY = Duration.ofSeconds(15);

    /** A commit that merely waits for a fast replica is gone at the next probe. */
    private static final Duration WAITING_COMMIT_DELAY = Duration.ofMillis(500);

    /** Long enough for the replicas of a rolled back failover to connect again. */
    private static final Duration RELEASE_PERIOD = Duration.ofMinutes(1);

    private SemiSyncRules() {}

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
                && !after.semiSync().sourceEnabled()
                && !state.recordOf(latest.key()).has(PendingSemiSync.class)
                && !state.recordOf(latest.key()).has(Acknowledgers.class);
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        // A server that is not registered as a member yet is handled at the next probe of another member.
        boolean mayApply = facts.record().has(Acknowledgers.class)
                || facts.reachableInstance(facts.key())
                        .filter(server -> mayNeedOwnGoal(facts, server))
                        .isPresent()
                || facts.policies()
                        .of(facts.key().toString())
                        .recovery()
                        .durability()
                        .isManaged();
        Topology published = mayApply ? facts.topology().orElse(null) : null;
        if (published == null || !mayWorkOn(facts, published)) {
            return Optional.empty();
        }
        Topology topology = withLatestState(facts, published);
        SemiSyncPlanner.Input input = new SemiSyncPlanner.Input(
                topology,
                Optional.empty(),
                server ->
                        mayChange(facts.state(), topology, server, facts.now()).isAllowed(),
                Map.of(),
                facts.now());
        return Stream.concat(ownGoal(facts, published).stream(), goalsOfPolicy(facts, topology))
                .filter(goal -> !isInDoubt(facts.state(), goal))
                .flatMap(goal ->
                        SemiSyncPlanner.nextStep(goal, input).map(step -> repair(facts, topology, goal, step)).stream())
                .findFirst();
    }

    private static boolean mayWorkOn(ServerFacts facts, Topology topology) {
        return !facts.policy(topology).scope().isObserveOnly()
                && Claims.recoveryIn(facts.state(), topology).isEmpty();
    }

    private static boolean mayNeedOwnGoal(ServerFacts facts, Instance server) {
        return SemiSyncVerdict.blocksApplier(server)
                || server.semiSync().waitingCommits() > 0
                || facts.record().has(PendingSemiSync.class);
    }

    /** The repair of the probed server's own source side, which needs no declared durability. */
    private static Optional<SemiSyncGoal> ownGoal(ServerFacts facts, Topology topology) {
        InstanceKey key = facts.key();
        Instance server = facts.reachableInstance(key).orElse(null);
        if (server == null) {
            return Optional.empty();
        }
        if (server.isReadOnly()) {
            return SemiSyncVerdict.blocksApplier(server) && mayUnblock(facts, topology)
                    ? Optional.of(new SemiSyncGoal.Unblocked(key, replicasLeftBehind(facts, topology)))
                    : Optional.empty();
        }
        if (facts.policy(topology).durability().isManaged()) {
            return Optional.empty();
        }
        if (server.semiSync().isBlockingCommits()) {
            // With GTIDs, the primary does not send again what a replica had received before its reconnect.
            return !server.semiSync().hasTooFewReplicas()
                            && (facts.activity().hasReconnectedReplicaOf(key) || hasJustRolledBack(facts))
                    ? Optional.of(new SemiSyncGoal.Released(key))
                    : Optional.empty();
        }
        return facts.record()
                .get(PendingSemiSync.class)
                .filter(_ -> !facts.areRecoveriesDisabled() && facts.isInService(topology))
                .map(pending -> new SemiSyncGoal.Inherited(key, pending.settings()));
    }

    /** A candidate never acknowledges the commits that it has fetched from another replica. */
    private static boolean hasJustRolledBack(ServerFacts facts) {
        return facts.state().recoveries().endedAttemptsSince(facts.key(), 0).stream()
                .filter(attempt -> attempt.successor().isEmpty())
                .anyMatch(attempt ->
                        facts.now().isBefore(attempt.ended().orElseThrow().plus(RELEASE_PERIOD)));
    }

    /** Applies only to clusters with automatic failover, and to servers that a job has just restarted. */
    private static boolean mayUnblock(ServerFacts facts, Topology topology) {
        boolean hasAutomaticFailover = !facts.areRecoveriesDisabled()
                && facts.policy(topology)
                        .scope()
                        .primaryFilter()
                        .matches(topology.name(), facts.clusters().aliasOf(facts.key()));
        return (hasAutomaticFailover || facts.record().has(PendingRestart.class))
                // A job that has restarted the server waits for it to catch up, and a failover waits to repoint it.
                && topology.member(facts.key())
                        .filter(member -> !member.annotations().isInMaintenanceAt(facts.now())
                                && member.downtimeAt(facts.now())
                                        .map(downtime -> downtime.isSetByJob() || downtime.isLostInRecovery())
                                        .orElse(true))
                        .isPresent();
    }

    /** The replicas that this server had as the primary, and that its failover or takeover could not move. */
    private static List<InstanceKey> replicasLeftBehind(ServerFacts facts, Topology topology) {
        Optional<Instant> demotedAt =
                FormerPrimaries.statusOf(facts.state(), facts.key()).map(ServerStatus::since);
        return topology.replicasOf(facts.key()).stream()
                .filter(replica -> !SemiSyncCluster.isConnected(replica))
                .filter(replica -> demotedAt
                                .filter(replica.observation().lastSeen().orElse(Instant.MIN)::isBefore)
                                .isPresent()
                        || facts.statuses()
                                .of(replica.key())
                                .filter(status ->
                                        status.isUnresolved() && status.failed().equals(facts.key()))
                                .isPresent())
                .map(Member::key)
                .toList();
    }

    /** An unreachable primary need not be the root of the topology, because its last probe can predate its promotion. */
    private static Stream<SemiSyncGoal> goalsOfPolicy(ServerFacts facts, Topology topology) {
        DurabilityPolicy policy = facts.policy(topology).durability();
        Stream<SemiSyncGoal> declared = SemiSyncCluster.of(topology, policy).stream()
                .filter(cluster -> policy.isManaged() && !awaitsProbeAfterLargeOutageFailover(facts, cluster))
                .map(cluster -> new SemiSyncGoal.Declared(cluster.primary().key(), policy));
        Stream<SemiSyncGoal> recorded = Stream.concat(
                        topology.member(facts.key()).stream(), topology.sourceOf(facts.key()).stream())
                .filter(server -> policy.isLossless() && !server.isLastCheckValid())
                .map(server -> new SemiSyncGoal.Recorded(server.key(), policy));
        return Stream.concat(declared, recorded);
    }

    private static ServerRepair repair(ServerFacts facts, Topology topology, SemiSyncGoal goal, SemiSyncStep step) {
        SemiSyncCluster cluster = goal.clusterIn(topology).orElseThrow();
        Instance source = cluster.primary();
        boolean canWait = goal instanceof SemiSyncGoal.Declared && canWait(facts.state(), cluster, step);
        ServerRepair repair = new ServerRepair.MaintainSemiSync(goal, topology, canWait);
        if (canWait
                && (isBeingDiscovered(facts, cluster)
                        || facts.state().recoveries().isLargeOutage(facts.now()))) {
            return new ServerRepair.AfterGracePeriod(topology.name(), MAX_DELAY, repair);
        }
        return switch (goal) {
            case SemiSyncGoal.Recorded _ ->
                new ServerRepair.AfterGracePeriod(source.key() + " unreachable", UNREACHABLE_PRIMARY_DELAY, repair);
            case SemiSyncGoal.Released _ ->
                new ServerRepair.AfterGracePeriod(
                        source.executedGtids() + " " + source.binaryLog().coordinates(), WAITING_COMMIT_DELAY, repair);
            default -> repair;
        };
    }

    /** Removes the stored semi-sync state of a server to which no goal applies any longer. */
    static Optional<ServerRepair> dropObsoleteRecord(ServerFacts facts) {
        return facts.record()
                .get(PendingSemiSync.class)
                .flatMap(_ -> facts.topology())
                .flatMap(topology -> dropPendingSettings(facts, topology))
                .or(() -> facts.record()
                        .get(Acknowledgers.class)
                        .flatMap(_ -> facts.topology())
                        .flatMap(topology -> dropAcknowledgers(facts, topology)));
    }

    /** Settings that were enabled once are dropped, so that an operator can disable semi-sync later. */
    private static Optional<ServerRepair> dropPendingSettings(ServerFacts facts, Topology topology) {
        // A probe from before the promotion also shows a read-only replica.
        boolean isDemoted = facts.probedSince(facts.key(), facts.firstSeenAt(PendingSemiSync.class))
                .filter(server -> server.isReplica() && server.isReadOnly())
                .isPresent();
        return facts.reachableInstance(facts.key())
                .filter(server -> !facts.statuses().isFenced(facts.key()))
                .filter(server -> server.semiSync().sourceEnabled()
                        || isDemoted
                        || facts.policy(topology).durability().isManaged())
                .map(_ -> facts.removal(PendingSemiSync.class));
    }

    /** A record that is no longer maintained would mislead a failover. */
    private static Optional<ServerRepair> dropAcknowledgers(ServerFacts facts, Topology topology) {
        boolean isManaged = facts.policy(topology).durability().isManaged();
        boolean isObsolete = !isManaged
                || isConfirmedCoPrimary(facts, topology)
                || facts.reachableInstance(facts.key()).flatMap(Instance::group).isPresent();
        if (!isObsolete || !mayWorkOn(facts, topology) || isPrimaryInDoubt(facts.state(), facts.key())) {
            return Optional.empty();
        }
        ServerRepair removal = facts.removal(Acknowledgers.class);
        // Wait for newer probes of a co-primary, because the reset of a takeover's target may have come after its last
        // one.
        boolean isCoPrimary =
                topology.member(facts.key()).filter(Member::isCoPrimary).isPresent();
        return Optional.of(
                isManaged && isCoPrimary
                        ? new ServerRepair.AfterGracePeriod(Acknowledgers.TAG, MAX_DELAY, removal)
                        : removal);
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

    /**
     * Whether the primary enforces the declared durability and commits, and the step corrects no stored record. A delay
     * then risks neither a commit nor a wrong decision of a failover.
     */
    private static boolean canWait(ReplicatedState state, SemiSyncCluster cluster, SemiSyncStep step) {
        Instance primary = cluster.primary();
        boolean correctsRecord = step instanceof SemiSyncStep.StoreRecord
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

    /** The published topology may lack the observation that triggered the rule, and the latest records. */
    private static Topology withLatestState(ServerFacts facts, Topology topology) {
        return topology.with(
                topology.members().stream()
                        .map(member -> member.key().equals(facts.key())
                                        && member.observation().multiSource().isEmpty()
                                ? facts.observations().getOrDefault(member.key(), member.observation())
                                : member.observation())
                        .toList(),
                facts.state().annotationsIn(topology.name()));
    }

    /** The work stores no claim, so it must ask before each statement whether a recovery has run since it began. */
    public static Verdict mayContinue(
            ReplicatedState state, Policies policies, ServerRepair.MaintainSemiSync repair, Instant begunAt) {
        SemiSyncGoal goal = repair.goal();
        boolean hasRecoveryRun = state.recoveries().recoveries().stream()
                .filter(recovery -> recovery.ended().filter(begunAt::isAfter).isEmpty())
                .anyMatch(recovery -> Claim.of(recovery).covers(repair.topology()));
        if (hasRecoveryRun || isInDoubt(state, goal)) {
            return Verdict.unknown("the primary may have changed");
        }
        DurabilityPolicy policy =
                policies.of(repair.topology().name()).recovery().durability();
        return goal.policy().isManaged() && !goal.policy().equals(policy)
                ? Verdict.refused("the durability policy has changed")
                : Verdict.allowed();
    }

    /** A replica that a failover waits to repoint has an unresolved status too, and must still be unblocked. */
    private static boolean isInDoubt(ReplicatedState state, SemiSyncGoal goal) {
        return !(goal instanceof SemiSyncGoal.Unblocked) && isPrimaryInDoubt(state, goal.source());
    }

    /**
     * Whether the server was or may have been replaced, or an isolated node has fenced it. Changing its semi-sync
     * settings could then report waiting commits as successful.
     */
    private static boolean isPrimaryInDoubt(ReplicatedState state, InstanceKey primary) {
        return state.serverStatuses().isFenced(primary)
                || state.serverStatuses()
                        .of(primary)
                        .filter(ServerStatus::isUnresolved)
                        .isPresent()
                || state.recordOf(primary).has(IsolationFence.class);
    }

    /**
     * Downtimes and disabled recoveries are no reason to leave a server alone, because commits hang if nothing maintains
     * semi-sync. Nor is a job, which waits for its server to be replaced as an acknowledger.
     */
    public static Verdict mayChange(ReplicatedState state, Topology topology, InstanceKey server, Instant now) {
        // Client commits may still be waiting on a fenced server, and disabling semi-sync would report them as
        // successful.
        if (state.serverStatuses().isFenced(server)) {
            return Verdict.refused(server + " is fenced");
        }
        return Claims.obstacles(state, ClaimPriority.REPAIR, topology, List.of(server), now)
                .filter(claim -> claim.priority() != ClaimPriority.JOB)
                .findFirst()
                .map(claim -> Verdict.refused(claim.describe()))
                .orElseGet(Verdict::allowed);
    }
}
