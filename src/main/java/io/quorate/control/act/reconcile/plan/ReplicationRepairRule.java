package io.quorate.control.act.reconcile.plan;

import io.quorate.config.keys.RepairKeys;
import io.quorate.config.keys.Values;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.model.ClusterScope;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RepairProgress;
import io.quorate.model.RepairProgress.Problem;
import io.quorate.model.RepairProgress.State;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether and when {@code RepairReplication} repairs a replica. {@link ReplicaRepair} decides whether the
 * repair is safe.
 */
public final class ReplicationRepairRule {

    /** The limit on consecutive attempts that have no lasting effect. */
    public static final int MAX_ATTEMPTS = 3;

    private final ServerFacts facts;
    private final InstanceKey key;
    private final Instance server;
    private final Topology topology;
    private final InstanceKey primary;
    private final boolean followsFormerPrimary;
    private final Values policy;
    private final Optional<RepairProgress> stored;

    private ReplicationRepairRule(
            ServerFacts facts, Instance server, Topology topology, Optional<InstanceKey> successorOfSource) {
        this.facts = facts;
        this.key = facts.key();
        this.server = server;
        this.topology = topology;
        this.followsFormerPrimary = successorOfSource.isPresent();
        InstanceKey root = topology.primary().map(Member::key).orElse(key);
        this.primary = successorOfSource.or(() -> successorOf(facts, root)).orElse(root);
        this.policy = facts.policies().of(primary.toString()).values();
        this.stored = facts.record().get(RepairProgress.class);
    }

    static Optional<ServerRepair> nextRepair(ServerFacts facts) {
        Instance server = facts.reachableInstance(facts.key()).orElse(null);
        if (server == null) {
            return Optional.empty();
        }
        Optional<InstanceKey> successorOfSource = server.upstream().flatMap(source -> successorOfSource(facts, source));
        boolean isHealthy =
                !server.isReplica() || (server.isReplicating() && server.isReadOnly() && successorOfSource.isEmpty());
        if (isHealthy && facts.record().get(RepairProgress.class).isEmpty()) {
            return Optional.empty();
        }
        return facts.topology()
                .flatMap(topology -> new ReplicationRepairRule(facts, server, topology, successorOfSource).decide());
    }

    /**
     * The current primary, if the source is a former primary that has not rejoined. A replica below a former primary
     * that has rejoined gets every transaction, and stays there.
     */
    private static Optional<InstanceKey> successorOfSource(ServerFacts facts, InstanceKey source) {
        // The source has no status once it has been released or forgotten, but a lost replica's status names it.
        return successorOf(facts, source)
                .or(() -> facts.status()
                        .filter(status -> status.isLeftBehind()
                                && status.failed().equals(source)
                                && !status.primary().equals(source)
                                && facts.reachableInstance(source).isEmpty())
                        .map(ServerStatus::primary));
    }

    private static Optional<InstanceKey> successorOf(ServerFacts facts, InstanceKey server) {
        return facts.statuses()
                .of(server)
                .filter(status -> status.isLeftBehind() && status.role() != ServerStatus.Role.REPLICA)
                .map(ServerStatus::primary);
    }

    private Optional<ServerRepair> decide() {
        if (!policy.get(RepairKeys.REPAIR_REPLICATION) || !isOrdinaryReplica()) {
            return removeTag();
        }
        StoppedThreads stopped = StoppedThreads.of(server);
        if (server.isReadOnly() && !followsFormerPrimary && stopped.threads().isEmpty()) {
            return endRepair();
        }
        if (isPaused()) {
            return Optional.empty();
        }
        if (stopped.isDeliberate() && !mayResume()) {
            return removeTag();
        }
        if (!server.isReadOnly()) {
            return repair(Problem.WRITABLE);
        }
        return repair(followsFormerPrimary ? Problem.FORMER_PRIMARY : Problem.STOPPED);
    }

    private boolean isOrdinaryReplica() {
        return server.upstream().isPresent()
                && server.group().isEmpty()
                && !server.isBinlogServer()
                && !ClusterScope.isMultiSource(server)
                && !topology.isAncestor(key, key)
                && !primary.equals(key)
                // Clients are still being sent to a server that is recorded as the primary of a cluster.
                && facts.state().clusters().findByName(key.toString()).isEmpty();
    }

    /** Whether an operator or another part of Quorate is responsible for the replica now. */
    private boolean isPaused() {
        Optional<Topology> primaryTopology = facts.clusters().topologyOf(primary);
        return facts.areRecoveriesDisabled()
                || facts.isDowntimedByOperator()
                || facts.obstacle(topology).isPresent()
                || topology.downtimeAt(facts.now()).isPresent()
                || primaryTopology
                        .filter(cluster -> cluster.downtimeAt(facts.now()).isPresent()
                                || facts.obstacle(cluster).isPresent())
                        .isPresent()
                || facts.status()
                        .filter(status -> status.isUnresolved()
                                && (status.role() != ServerStatus.Role.REPLICA || status.isRepointPending()))
                        .isPresent()
                || facts.record().has(ReconnectIntent.class)
                || facts.activity().isReconnecting(key)
                || facts.activity().isBeingMoved(key);
    }

    private boolean mayResume() {
        return stored.filter(RepairProgress::mayHaveStoppedThreads).isPresent();
    }

    private Optional<ServerRepair> repair(Problem problem) {
        String position = RepairProgress.positionOf(server);
        // An SQL thread that has got further has stopped at another transaction. With any other problem, the replica
        // can apply transactions although the repair has had no effect.
        boolean dependsOnPosition =
                problem == Problem.STOPPED && StoppedThreads.of(server).isSqlStopped();
        RepairProgress progress = stored.filter(earlier -> earlier.problem() == problem)
                .filter(earlier -> !dependsOnPosition || earlier.position().equals(position))
                .orElseGet(() -> new RepairProgress(problem, State.ATTEMPTED, 0, position, mayResume(), ""));
        if (progress.state() == State.FAILED) {
            return Optional.empty();
        }
        boolean discardsRelayLogs = problem == Problem.FORMER_PRIMARY
                || (problem == Problem.STOPPED && StoppedThreads.of(server).needsRefetch());
        ReplicaRepair operation = new ReplicaRepair(
                problem,
                key,
                server.upstream().orElseThrow(),
                primary,
                mayResume(),
                discardsRelayLogs,
                /* stopsReceivingOnly= */ false);
        String subject = problem + " " + progress.attempts();
        Optional<Refusal> obstacle = obstacle(operation);
        Optional<Refusal> lastingObstacle = obstacle.filter(refusal -> !ReplicaRepair.isTemporary(refusal));
        if (lastingObstacle.isPresent()) {
            return store(
                    subject, progress.with(State.FAILED, lastingObstacle.get().reason()));
        }
        if (progress.attempts() >= MAX_ATTEMPTS) {
            return store(
                    subject, progress.with(State.FAILED, "the problem remains after " + MAX_ATTEMPTS + " attempts"));
        }
        if (obstacle.isPresent()) {
            return store(subject, progress.with(State.WAITING, obstacle.get().reason()));
        }
        // The subject differs from that of a wait, so that a source or primary that has just returned must stay up
        // for a whole grace period.
        return Optional.of(new ServerRepair.AfterGracePeriod(
                subject + " attempt",
                gracePeriod().multipliedBy(progress.attempts() == 0 ? 1 : 2),
                new ServerRepair.RepairReplication(operation, progress, gracePeriod())));
    }

    private Optional<Refusal> obstacle(ReplicaRepair operation) {
        if (topology.member(key).filter(Member::isReplica).isEmpty()) {
            return Optional.of(Refusal.of(RefusalCode.TOPOLOGY_CHANGED, "its replication has just been changed"));
        }
        if (operation.isBlockedBy(facts.statuses())) {
            return Optional.of(Refusal.of(RefusalCode.TOPOLOGY_CHANGED, ReplicaRepair.UNRESOLVED_RECOVERY));
        }
        return operation.obstacle(
                topology, facts.clusters().topologyOf(primary).flatMap(cluster -> cluster.member(primary)));
    }

    /**
     * Forgets the attempts once the repair has proved itself: the replica has applied a transaction, or has had
     * nothing to apply for a while. Running threads prove nothing, because a lock wait can take minutes to fail.
     */
    private Optional<ServerRepair> endRepair() {
        RepairProgress progress = stored.orElse(null);
        if (progress == null
                || (server.isReplicating() && !progress.position().equals(RepairProgress.positionOf(server)))) {
            return removeTag();
        }
        RepairProgress quiet = progress.with(State.ATTEMPTED, "").withStoppedThreads(false);
        if (!quiet.equals(progress)) {
            return Optional.of(new ServerRepair.StoreRepairProgress(key, quiet));
        }
        return server.channel()
                .filter(ReplicationChannel::isReplicating)
                .filter(ReplicationChannel::isSqlThreadUpToDate)
                .flatMap(channel -> removeTag())
                .map(removal ->
                        new ServerRepair.AfterGracePeriod("idle", gracePeriod().multipliedBy(2), removal));
    }

    private Optional<ServerRepair> store(String subject, RepairProgress progress) {
        return stored.equals(Optional.of(progress))
                ? Optional.empty()
                : Optional.of(new ServerRepair.AfterGracePeriod(
                        subject, gracePeriod(), new ServerRepair.StoreRepairProgress(key, progress)));
    }

    private Optional<ServerRepair> removeTag() {
        return facts.record().get(RepairProgress.class).map(value -> facts.removal(RepairProgress.class));
    }

    private Duration gracePeriod() {
        return Duration.ofSeconds(policy.get(RepairKeys.GRACE_SECONDS));
    }
}
