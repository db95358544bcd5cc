package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.SingleServerOperation;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.server.SwitchSemiSync;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import io.quorate.model.health.SemiSyncVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Disables source-side semi-sync on a replica whose applier would wait for acknowledgements that no server can send.
 * Applies only to clusters with automatic failover, and to servers that a job has just restarted.
 */
final class SemiSyncReplicaRule {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private SemiSyncReplicaRule() {}

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        return facts.latestValidObservation()
                .filter(SemiSyncReplicaRule::isApplierBlocked)
                .flatMap(observation -> facts.topology())
                .filter(cluster -> isAllowed(facts, cluster))
                .flatMap(cluster -> Optional.of(new Repair(facts.key(), replicasLeftBehind(facts, cluster)))
                        .filter(operation -> operation.isSourceSemiSyncUnneeded(cluster)))
                .map(SemiSyncReplicaRule::repair);
    }

    /** The replicas that this server had as the primary, and that its failover or takeover could not move. */
    private static List<InstanceKey> replicasLeftBehind(ServerFacts facts, Topology cluster) {
        Optional<Instant> demotedAt =
                FormerPrimaries.statusOf(facts.state(), facts.key()).map(ServerStatus::since);
        return cluster.replicasOf(facts.key()).stream()
                .filter(replica -> !SemiSyncCluster.isConnected(replica))
                .filter(replica ->
                        demotedAt.filter(time -> isUnseenSince(replica, time)).isPresent()
                                || facts.statuses()
                                        .of(replica.key())
                                        .filter(status -> status.isUnresolved()
                                                && status.failed().equals(facts.key()))
                                        .isPresent())
                .map(Member::key)
                .toList();
    }

    private static boolean isUnseenSince(Member replica, Instant time) {
        return replica.observation().lastSeen().map(time::isAfter).orElse(true);
    }

    private static boolean isAllowed(ServerFacts facts, Topology cluster) {
        RecoveryPolicy.Scope scope = facts.policy(cluster).scope();
        boolean hasAutomaticFailover =
                scope.primaryFilter().matches(cluster.name(), facts.clusters().aliasOf(facts.key()))
                        && !facts.areRecoveriesDisabled();
        return !scope.isObserveOnly()
                && (hasAutomaticFailover || facts.record().has(PendingRestart.class))
                // Skip a fenced server. Client commits may still be waiting there, and disabling semi-sync would report
                // them as successful.
                && !facts.statuses().isFenced(facts.key())
                // A job that has restarted the server waits for it to catch up, and a failover waits to repoint it.
                && cluster.member(facts.key())
                        .filter(member -> !member.annotations().isInMaintenanceAt(facts.now())
                                && member.downtimeAt(facts.now())
                                        .map(downtime -> downtime.isSetByJob() || downtime.isLostInRecovery())
                                        .orElse(true))
                        .isPresent();
    }

    private static ServerRepair repair(Repair operation) {
        InstanceKey key = operation.key();
        return new ServerRepair.RunOperation(
                operation,
                "ReplicaWaitsForSemiSync",
                RETRY_DELAY,
                new ServerRepair.LogMessages(
                        "Disabled source-side semi-sync on replica " + key + ", where it blocked the applier;"
                                + " remove the setting from its option file and persisted variables",
                        true,
                        "Source-side semi-sync stays enabled on replica " + key,
                        "Failed to disable source-side semi-sync on replica " + key + "; retrying"),
                Optional.empty());
    }

    /**
     * Whether the server is a read-only replica whose applier waits for acknowledgements. A writable server is
     * excluded, because there semi-sync also protects the commits of clients.
     */
    private static boolean isApplierBlocked(Observation observation) {
        return observation.isLastCheckValid()
                && observation
                        .instance()
                        .filter(SemiSyncVerdict::blocksApplier)
                        .filter(server ->
                                server.isReadOnly() && server.semiSync().sourceClients() == 0)
                        .isPresent();
    }

    /** Disables source-side semi-sync, if a new probe shows that the applier is still blocked. */
    private record Repair(InstanceKey key, List<InstanceKey> ignoredReplicas) implements SingleServerOperation {

        /**
         * Whether the server is not a co-primary and has no semi-sync replica of its own. A semi-sync replica counts even
         * while it is disconnected.
         */
        boolean isSourceSemiSyncUnneeded(Topology topology) {
            return !topology.isAncestor(key, key)
                    && topology.replicasOf(key).stream()
                            .filter(replica -> !ignoredReplicas.contains(replica.key()))
                            .flatMap(replica -> replica.instance().stream())
                            .noneMatch(replica -> replica.semiSync().replicaEnabled());
        }

        private SwitchSemiSync disableOperation() {
            return new SwitchSemiSync(key, Step.SetSemiSync.Side.SOURCE, false);
        }

        @Override
        public String name() {
            return disableOperation().name();
        }

        @Override
        public String describe() {
            return disableOperation().describe();
        }

        @Override
        public OperationScope scope(Topology knownTopology) {
            return OperationScope.changing(namedServers())
                    .alsoProbing(knownTopology.replicasOf(key).stream()
                            .map(Member::key)
                            .toList());
        }

        @Override
        public PlanningResult plan(PlanContext planContext) {
            boolean isStillBlocked = planContext
                    .member(key)
                    .filter(member -> isApplierBlocked(member.observation()))
                    .isPresent();
            return isStillBlocked && isSourceSemiSyncUnneeded(planContext.topology())
                    ? disableOperation().plan(planContext)
                    : Refusal.of(
                            RefusalCode.TOPOLOGY_CHANGED,
                            key + " is no longer a read-only replica whose applier is blocked by semi-sync");
        }
    }
}
