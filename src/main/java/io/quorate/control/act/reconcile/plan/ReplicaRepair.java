package io.quorate.control.act.reconcile.plan;

import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SingleServerPlans;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.Step.Threads;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.move.Repoint;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.LostTransactions;
import io.quorate.model.Member;
import io.quorate.model.Observation;
import io.quorate.model.RepairProgress.Problem;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerStatus;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.gtid.MariaDbGtidSet;
import io.quorate.model.gtid.UnreplicatedTransactions;
import io.quorate.model.health.SemiSyncVerdict;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The operation that repairs one problem of a replica. Its checks run twice: {@link ReplicationRepairRule} applies
 * them to the latest observations, and the operation applies them to fresh probes once the replica is locked.
 *
 * @param source the source that the replica had when the rule saw the problem
 * @param primary the current primary of the replica's cluster
 * @param mayResume whether threads that stopped without an error may be started, because Quorate stopped them
 * @param discardsRelayLogs whether the repair is a repoint, to the primary or to the same source
 * @param stopsReceivingOnly whether this is the first half of a repoint; see {@link #firstHalf}
 */
public record ReplicaRepair(
        Problem problem,
        InstanceKey key,
        InstanceKey source,
        InstanceKey primary,
        boolean mayResume,
        boolean discardsRelayLogs,
        boolean stopsReceivingOnly)
        implements Operation {

    /** The reason to give if {@link #isBlockedBy} is true. */
    public static final String UNRESOLVED_RECOVERY =
            "a recovery has fenced its source or the primary, or is replacing it";

    private static final Set<RefusalCode> TEMPORARY_REFUSALS = EnumSet.of(
            RefusalCode.UNREACHABLE,
            RefusalCode.UNKNOWN_SERVER,
            RefusalCode.LOCKED,
            RefusalCode.RECOVERY_RUNNING,
            RefusalCode.TOPOLOGY_CHANGED,
            RefusalCode.NOT_LEADER);

    /** Whether the repair should wait for the cause to pass. Any other refusal needs an operator. */
    public static boolean isTemporary(Refusal refusal) {
        return TEMPORARY_REFUSALS.contains(refusal.code());
    }

    /**
     * The operation that stops the I/O thread before a repoint. Only then is it certain what the relay logs hold. It
     * is refused, and changes nothing, if the repoint would be refused.
     */
    public ReplicaRepair firstHalf() {
        return new ReplicaRepair(
                problem, key, source, primary, mayResume, discardsRelayLogs, /* stopsReceivingOnly= */ true);
    }

    /** The repoint that follows {@link #firstHalf}. */
    public ReplicaRepair secondHalf() {
        return new ReplicaRepair(
                problem,
                key,
                source,
                primary,
                /* mayResume= */ true,
                discardsRelayLogs,
                /* stopsReceivingOnly= */ false);
    }

    /**
     * Whether a recovery has left the roles in doubt. A replica that reconnected to a replaced primary would
     * acknowledge its commits.
     */
    public boolean isBlockedBy(ServerStatuses statuses) {
        return isReplaced(statuses, primary) || (problem == Problem.STOPPED && isReplaced(statuses, source));
    }

    private static boolean isReplaced(ServerStatuses statuses, InstanceKey server) {
        return statuses.of(server)
                .filter(status -> status.isUnresolved() && status.role() != ServerStatus.Role.REPLICA)
                .isPresent();
    }

    @Override
    public String name() {
        return "repair-replication";
    }

    @Override
    public String describe() {
        return problem.describeRepair(key);
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(key, primary);
    }

    @Override
    public Optional<InstanceKey> rejoiningServer() {
        return problem == Problem.FORMER_PRIMARY && !stopsReceivingOnly ? Optional.of(key) : Optional.empty();
    }

    @Override
    public OperationScope scope(Topology knownTopology) {
        OperationScope replicaOnly = OperationScope.changing(List.of(key));
        return switch (problem) {
            case WRITABLE -> replicaOnly.alsoProbing(List.of(primary));
            case FORMER_PRIMARY -> new Rejoin(key, primary).scope(knownTopology);
            case STOPPED -> replicaOnly.alsoProbing(List.of(source, primary));
        };
    }

    @Override
    public PlanningResult plan(PlanContext context) {
        return context.requireReplica(key)
                .check(this::checkProblemRemains)
                .check(replica -> obstacle(context.topology(), context.member(primary)))
                .plan(replica -> switch (problem) {
                    case WRITABLE -> new SwitchReadOnly(key, true).plan(context);
                    case FORMER_PRIMARY -> planRepoint(new Rejoin(key, primary)::plan, replica, context);
                    case STOPPED ->
                        discardsRelayLogs
                                ? planRepoint(this::planRefetch, replica, context)
                                : planRestart(replica, context);
                });
    }

    private Optional<Refusal> checkProblemRemains(Replica replica) {
        StoppedThreads stopped = StoppedThreads.of(replica.instance());
        boolean remains = switch (problem) {
            case WRITABLE -> !replica.instance().isReadOnly();
            case FORMER_PRIMARY -> true;
            case STOPPED -> stopped.threads().isPresent() && stopped.needsRefetch() == discardsRelayLogs;
        };
        return remains && replica.source().equals(source) && (mayResume || !stopped.isDeliberate())
                ? Optional.empty()
                : waitBecause("its replication has just been changed");
    }

    /**
     * Why the repair must not run.
     *
     * @param topology contains the replica, which must have a source
     * @param primaryMember the current primary, which is in another topology if the replica follows a former primary
     */
    Optional<Refusal> obstacle(Topology topology, Optional<Member> primaryMember) {
        Member member = topology.member(key).orElseThrow();
        Instance replica = member.instance().orElseThrow();
        StoppedThreads stopped = StoppedThreads.of(replica);
        // Asks for no commit: a primary that waits for semi-sync can commit only after its replicas are repaired.
        Checked<Instance> workingPrimary = requireReachable(primaryMember, "the primary " + primary)
                .check(server -> server.isReadOnly()
                        ? waitBecause("the primary " + primary + " is read-only")
                        : Optional.empty());
        return switch (problem) {
            case WRITABLE -> workingPrimary.refusal();
            case FORMER_PRIMARY ->
                stopped.mayRestartSql()
                        .objection()
                        .map(ReplicaRepair::lasting)
                        .or(() -> workingPrimary
                                .check(server -> checkHasRetrieved(server, replica))
                                .refusal());
            case STOPPED ->
                stopped.mayRestartSql()
                        .objection()
                        .map(ReplicaRepair::lasting)
                        .or(() -> checkIoError(topology, replica))
                        .or(() -> stopped.needsIoStart() || discardsRelayLogs
                                ? checkSource(topology, member)
                                : Optional.empty())
                        .or(() -> discardsRelayLogs
                                ? checkRefetch(topology, replica, workingPrimary)
                                : checkRelayLogsOnMariaDb(topology, replica, workingPrimary));
        };
    }

    /** MariaDB rejects a replica that is ahead of its source. An intermediate source fetches again what it has lost in a restart. */
    private Optional<Refusal> checkIoError(Topology topology, Instance replica) {
        StoppedThreads stopped = StoppedThreads.of(replica);
        Instance server = topology.instance(source).orElse(null);
        if (server == null
                || !stopped.isPositionRejected()
                || !replica.usesMariaDbGtid()
                || replica.gtid().hasErrant()
                || !(server.isReplica() || hasCaughtUpBeforePromotion(server, replica))) {
            return stopped.mayRestartIo().objection().map(ReplicaRepair::lasting);
        }
        return retrievedButMissingOn(server, replica)
                .flatMap(missing -> waitBecause("its source " + source + " has not caught up with it"));
    }

    /** Only another server's transactions count, because a primary may have reused the GTIDs of its own. */
    private static boolean hasCaughtUpBeforePromotion(Instance primary, Instance replica) {
        return primary.gtid().binlogState().orElse(null) instanceof MariaDbGtidSet logged
                && LostTransactions.receivedGtids(replica).orElse(null) instanceof MariaDbGtidSet received
                && !received.isEmpty()
                && logged.withoutServers(Set.of(primary.serverId()))
                        .notProvablyContained(received)
                        .isEmpty();
    }

    /** A replica skips the transactions to which a restarted source has given GTIDs that the replica already has. */
    private Optional<Refusal> checkSource(Topology topology, Member replica) {
        Optional<Member> sourceMember = topology.member(source);
        return requireReachable(sourceMember, "its source " + source)
                .check(server -> sourceMember
                        .flatMap(member -> member.observation().lastSeen())
                        .flatMap(probedAt -> LostTransactions.ReceivedTransactions.of(replica.observation())
                                .flatMap(received -> received.lostBy(server, probedAt)))
                        .map(lost ->
                                lasting("it has transactions that " + source + " lost in a restart: " + lost.toLine())))
                .refusal();
    }

    /**
     * With GTIDs, MariaDB discards the relay logs when a thread starts while both are stopped. The second thread can
     * stop at any moment, so every start needs a working primary.
     */
    private Optional<Refusal> checkRelayLogsOnMariaDb(
            Topology topology, Instance replica, Checked<Instance> workingPrimary) {
        StoppedThreads stopped = StoppedThreads.of(replica);
        if (stopped.channel().gtidMode() != Positioning.MARIADB_GTID) {
            return Optional.empty();
        }
        return stopped.threads().equals(Optional.of(Threads.BOTH))
                ? workingPrimary
                        .check(server -> checkHasRetrieved(server, replica))
                        .check(server -> checkNotOnlyAcknowledger(topology, replica)
                                .filter(_ -> !hasRecoverableRelayLogs(replica)))
                        .refusal()
                : workingPrimary.refusal();
    }

    /** What the relay logs hold is known only once the I/O thread has stopped, and that must not block commits. */
    private Optional<Refusal> checkRefetch(Topology topology, Instance replica, Checked<Instance> workingPrimary) {
        if (StoppedThreads.of(replica).isIoStopped()) {
            // A commit reaches a replica a moment before the primary shows it as executed.
            return workingPrimary
                    .check(server ->
                            checkHasRetrieved(server, replica).flatMap(refusal -> waitBecause(refusal.reason())))
                    .check(server -> checkNotOnlyAcknowledger(topology, replica))
                    .refusal();
        }
        Member sourceMember = topology.member(source).orElseThrow();
        SemiSync settings = sourceMember.instance().orElseThrow().semiSync();
        boolean isNeeded = settings.sourceEnabled()
                && replica.semiSync().replicaEnabled()
                && SemiSyncVerdict.without(
                                        Set.of(key),
                                        sourceMember,
                                        topology.replicasOf(source),
                                        /* blocksWrites= */ false)
                                .availableCount()
                        < settings.waitForReplicas();
        return isNeeded ? waitBecause("commits wait for its acknowledgements") : workingPrimary.refusal();
    }

    /** The primary may fail before the replica has fetched the commits again that only this replica acknowledged. */
    private Optional<Refusal> checkNotOnlyAcknowledger(Topology topology, Instance replica) {
        boolean isAppliedOnAReplica = topology.members().stream()
                .filter(member -> member.isLastCheckValid() && !member.key().equals(primary))
                .flatMap(member -> member.instance().stream())
                .anyMatch(server -> retrievedButMissingOn(server, replica).isEmpty());
        // Once commits no longer wait for the replica, each of them lacks a second copy for as long as it stays
        // stopped.
        boolean doCommitsWait = topology.instance(source)
                .map(server -> server.semiSync().sourceActive())
                .orElse(true);
        if (isAppliedOnAReplica || !replica.semiSync().replicaEnabled() || !doCommitsWait) {
            return Optional.empty();
        }
        String reason = "starting it would discard relay logs with acknowledged commits that no replica has applied";
        boolean mayBeAppliedLater = topology.replicasOf(primary).stream()
                .filter(member -> !member.key().equals(key))
                .anyMatch(member -> !member.isLastCheckValid()
                        || member.isReplicating()
                        || member.instance()
                                .filter(ReplicaRepair::canBeRestarted)
                                .isPresent());
        return mayBeAppliedLater
                ? waitBecause(reason)
                : Optional.of(lasting(reason + "; the primary has them, so start-replica fetches them again"));
    }

    private static boolean hasRecoverableRelayLogs(Instance replica) {
        return replica.executedGtids()
                .filter(replica.channel().orElseThrow()::hasRecoverableRelayLogs)
                .isPresent();
    }

    private static boolean canBeRestarted(Instance server) {
        if (!server.isReplica()) {
            return false;
        }
        StoppedThreads stopped = StoppedThreads.of(server);
        boolean holdsUnappliedCommits = server.semiSync().replicaEnabled()
                && retrievedButMissingOn(server, server).isPresent();
        return !stopped.isDeliberate()
                && stopped.mayRestartSql().and(stopped::mayRestartIo).isAllowed()
                && !(holdsUnappliedCommits && stopped.threads().equals(Optional.of(Threads.BOTH)));
    }

    private static Optional<Refusal> checkHasRetrieved(Instance primary, Instance replica) {
        return retrievedButMissingOn(primary, replica)
                .map(missing -> new Refusal(
                        RefusalCode.ERRANT_TRANSACTIONS,
                        "it has received transactions that the primary " + primary.key() + " lacks: "
                                + missing.toLine(),
                        ""));
    }

    private static Optional<GtidSet> retrievedButMissingOn(Instance server, Instance replica) {
        return replica.channel()
                .flatMap(channel -> channel.retrievedGtids())
                .map(retrieved -> server.executedGtids()
                        .map(executed -> UnreplicatedTransactions.of(retrieved, executed))
                        .orElse(retrieved))
                .filter(missing -> !missing.isEmpty());
    }

    private static Checked<Instance> requireReachable(Optional<Member> member, String name) {
        return member.filter(Member::isLastCheckValid)
                .flatMap(Member::instance)
                .map(Checked::of)
                .orElseGet(() -> Checked.refused(Refusal.of(RefusalCode.UNREACHABLE, name + " is unreachable")));
    }

    private static Optional<Refusal> waitBecause(String reason) {
        return Optional.of(Refusal.of(RefusalCode.TOPOLOGY_CHANGED, reason));
    }

    private static Refusal lasting(String reason) {
        return Refusal.of(RefusalCode.CANNOT_REPLICATE, reason);
    }

    /** Starts only the stopped threads, and leaves semi-sync as it is. MariaDB keeps its relay logs if the SQL thread starts first. */
    private PlanningResult.Ready planRestart(Replica replica, PlanContext context) {
        String channel = replica.channel().name();
        List<Step> steps = new ArrayList<>();
        if (hasRecoverableRelayLogs(replica.instance())
                && checkNotOnlyAcknowledger(context.topology(), replica.instance())
                        .isPresent()) {
            steps.add(new Step.StartReplication(key, channel, Threads.SQL));
        }
        steps.add(new Step.StartReplication(
                key, channel, StoppedThreads.of(replica.instance()).threads().orElseThrow()));
        steps.add(Step.AwaitReplicating.withSettleTime(
                key, channel, context.policy().replicaTimeout()));
        return SingleServerPlans.ready("Restart replication on " + key, key, steps, List.of());
    }

    /** Setting the same source while both threads are stopped discards the relay logs. */
    private PlanningResult planRefetch(PlanContext context) {
        return context.requireReplica(key)
                .plan(replica -> new Repoint(key, Optional.empty())
                        .plan(context)
                        .fold(
                                repoint -> new PlanningResult.Ready(
                                        repoint.plan()
                                                .then(planRestart(replica, context)
                                                        .plan()),
                                        repoint.prediction()),
                                refusal -> refusal));
    }

    private PlanningResult planRepoint(
            Function<PlanContext, PlanningResult> repoint, Replica replica, PlanContext context) {
        if (!stopsReceivingOnly) {
            return replica.channel().ioThread() == ThreadState.STOPPED
                    ? repoint.apply(context)
                    : Refusal.of(RefusalCode.TOPOLOGY_CHANGED, "its I/O thread has just been started");
        }
        Step stop = new Step.StopReplication(key, replica.channel().name(), Threads.IO);
        return repoint.apply(withIoThreadStopped(replica, context))
                .fold(ready -> SingleServerPlans.ready("Stop receiving from " + source, key, stop), refusal -> refusal);
    }

    private static PlanContext withIoThreadStopped(Replica replica, PlanContext context) {
        Instance stopped = replica.instance()
                .withChannels(List.of(replica.channel()
                        .withSourceAndThreads(
                                replica.source(),
                                ThreadState.STOPPED,
                                replica.channel().sqlThread())));
        Topology topology = context.topology();
        List<Observation> observations = topology.members().stream()
                .map(member -> member.key().equals(replica.key())
                        ? member.observation().withInstance(stopped)
                        : member.observation())
                .toList();
        return new PlanContext(
                Topology.of(
                        topology.name(),
                        observations,
                        server -> topology.member(server).orElseThrow().annotations()),
                context.policy(),
                context.now(),
                context.equivalentCoordinates());
    }
}
