package io.quorate.control.act.operations.plan.move;

import io.quorate.base.text.Plurals;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationScope;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.control.act.operations.plan.SemiSyncRule;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.SettingStep;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Acknowledgers;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ScheduledEvents;
import io.quorate.model.SemiSync;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import io.quorate.model.health.CutBinaryLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Makes a former primary replicate from its successor.
 *
 * <p>The former primary is set read-only and its executed GTIDs are read again. It is attached only if the successor
 * has all of those GTIDs, because its errant transactions would spread to all servers after a later promotion. The
 * former primary keeps its own replicas. If a recovery enabled {@code offline_mode} on it, the mode is disabled once it
 * replicates.
 *
 * @param below the successor, which becomes the server's source
 */
public record Rejoin(InstanceKey server, InstanceKey below) implements Operation {

    private static final Duration READ_ONLY_TIMEOUT = Duration.ofSeconds(5);

    @Override
    public String name() {
        return "rejoin";
    }

    @Override
    public String describe() {
        return "let " + server + " rejoin below " + below;
    }

    @Override
    public List<InstanceKey> namedServers() {
        return List.of(server, below);
    }

    @Override
    public Optional<InstanceKey> rejoiningServer() {
        return Optional.of(server);
    }

    /** Also probes the successor's replicas, because the replication account may be copied from one of them. */
    @Override
    public OperationScope scope(Topology knownTopology) {
        List<InstanceKey> serversToProbe = new ArrayList<>(List.of(below));
        knownTopology.replicasOf(below).stream()
                .map(Member::key)
                .filter(key -> !key.equals(server))
                .forEach(serversToProbe::add);
        return OperationScope.changing(List.of(server)).alsoProbing(serversToProbe);
    }

    public record RejoinServers(Instance rejoiningServer, Instance successor, Positioning positioning) {}

    @Override
    public PlanningResult plan(PlanContext planContext) {
        return planKeepingData(
                checkServers(planContext, "use relocate to move a running replica")
                        .check(servers -> RejoinChecks.checkNoReusedGtids(servers, planContext)),
                planContext);
    }

    /** The checks that apply with and without a clone. */
    public Checked<RejoinServers> checkServers(PlanContext planContext, String remedyIfReplicating) {
        return checkPair(
                planContext
                        .requireReachable(server)
                        .check(Replica::checkNotGroupSecondary)
                        .check(rejoiningServer -> planContext.leavingServers().contains(server)
                                ? Optional.empty()
                                : checkNotReplicating(
                                        rejoiningServer,
                                        MoveChecks.isLeftBehind(planContext, server)
                                                ? "a failover has left that source behind, so run rejoin-all, which returns both in the right order"
                                                : remedyIfReplicating)),
                planContext);
    }

    public Checked<RejoinServers> checkPair(Checked<Instance> checkedServer, PlanContext planContext) {
        return checkedServer
                .then(rejoiningServer -> planContext
                        .requireReachable(below)
                        .then(successor -> requireCompatibleGtids(rejoiningServer, successor)))
                .check(servers -> MoveChecks.checkNoCycle(planContext, server, below))
                .check(servers -> MoveChecks.checkDifferentGroup(servers.rejoiningServer(), servers.successor()))
                .check(servers ->
                        MoveChecks.checkCompatible(planContext, servers.rejoiningServer(), servers.successor()))
                .check(servers ->
                        MoveChecks.checkUniqueIdentity(planContext, servers.rejoiningServer(), servers.successor()));
    }

    /** Compares the two servers' transactions, and plans the rejoin. */
    public PlanningResult planKeepingData(Checked<RejoinServers> pair, PlanContext planContext) {
        return pair.check(RejoinChecks::checkNotAhead)
                .check(RejoinChecks::checkNoRelayLogLoss)
                .check(RejoinChecks::checkNoGap)
                .check(RejoinChecks::checkNotPurged)
                .check(servers -> checkAccountKnown(servers, planContext))
                .plan(servers -> buildPlan(servers, planContext));
    }

    /**
     * Refuses a server that is already replicating. A server whose channel is stopped, detached or unable to connect
     * may rejoin.
     */
    private Optional<Refusal> checkNotReplicating(Instance rejoiningServer, String remedy) {
        return rejoiningServer
                .channel()
                .filter(ReplicationChannel::isReplicating)
                .map(channel ->
                        new Refusal(RefusalCode.WRONG_STATE, server + " replicates from " + channel.source(), remedy));
    }

    private static Checked<RejoinServers> requireCompatibleGtids(Instance rejoiningServer, Instance successor) {
        if (rejoiningServer.gtid().supportsOracleGtid() && successor.gtid().supportsOracleGtid()) {
            return Checked.of(new RejoinServers(rejoiningServer, successor, Positioning.ORACLE_GTID));
        }
        if (rejoiningServer.version().isMariaDb() && successor.version().isMariaDb()) {
            return Checked.of(new RejoinServers(rejoiningServer, successor, Positioning.MARIADB_GTID));
        }
        return Checked.refused(new Refusal(
                RefusalCode.NO_GTID,
                rejoiningServer.key() + " and " + successor.key() + " do not use compatible GTIDs",
                "their transactions cannot be compared; restore it from a backup"));
    }

    /**
     * Refuses if no replication account is available. A server that still has a channel also still has that channel's
     * account.
     */
    private Optional<Refusal> checkAccountKnown(RejoinServers pair, PlanContext planContext) {
        boolean isKnown = !pair.rejoiningServer().channels().isEmpty()
                || pair.rejoiningServer().replicationCredentialsAvailable()
                || replicaWithAccount(planContext)
                        .filter(sibling -> sibling.instance().replicationCredentialsAvailable())
                        .isPresent();
        return isKnown
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RefusalCode.NO_SUITABLE_SERVER,
                        "the replication account for " + server
                                + " is unknown: it cannot be read from any running replica of " + below,
                        "set ReplicationUser and ReplicationPassword, or ReplicationCredentialsQuery"));
    }

    /** Plans the rejoin of a server that has passed all checks. */
    public PlanningResult buildPlan(RejoinServers pair, PlanContext planContext) {
        Optional<Replica> replicaWithAccount = replicaWithAccount(planContext);
        RejoinChannel channel = RejoinChannel.of(pair, replicaWithAccount, planContext);
        return new PlanningResult.Ready(
                new Plan(stages(
                        pair,
                        channel,
                        replicaWithAccount,
                        /* isCloned= */ false,
                        !RejoinChecks.isStoppedWithWaitingCommits(pair),
                        planContext)),
                Prediction.of(server, below).withRisks(risks(pair, replicaWithAccount, planContext)));
    }

    /**
     * Builds the stages that attach the server to the successor.
     *
     * @param replicaWithAccount a running replica of the successor
     * @param isCloned whether a copy has replaced the server's data since it was probed
     * @param awaitsSource false if the source's commits may be waiting for this server
     */
    public List<Stage> stages(
            RejoinServers pair,
            RejoinChannel rejoinChannel,
            Optional<Replica> replicaWithAccount,
            boolean isCloned,
            boolean awaitsSource,
            PlanContext planContext) {
        String channel = rejoinChannel.name();
        List<Step> steps = new ArrayList<>(stepsToStopWrites(pair, rejoinChannel.namesToStop(), isCloned, planContext));
        steps.add(new Step.ReadPositions(server));
        if (awaitsSource) {
            steps.add(new Step.AwaitSourceCatchUp(
                    server, below, planContext.policy().replicaTimeout()));
        }
        steps.addAll(rejoinChannel.steps());
        if (pair.positioning() == Positioning.MARIADB_GTID) {
            steps.add(new BinlogStep.SetSlavePosFromBinlog(server));
        }
        if (!isCloned && pair.rejoiningServer().semiSync().sourceEnabled()) {
            // With source-side semi-sync enabled, the applier would wait for acknowledgements that no replica sends.
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.SOURCE, false));
        }
        Step changeSource = Step.ChangeSource.byGtid(server, channel, below, pair.positioning());
        Optional<GtidSet> lostTransactions = isCloned ? Optional.empty() : ownTransactionsToFetch(pair, planContext);
        if (lostTransactions.isPresent()) {
            // These precede every commit of the successor, so the server acknowledges none of those meanwhile.
            steps.add(changeSource);
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.REPLICA, true));
            steps.add(new ChannelStep.StartUntilGtids(
                    server, channel, pair.rejoiningServer().executedGtids().orElseThrow(), lostTransactions.get()));
            steps.add(new Step.AwaitExecuted(
                    server, lostTransactions.get(), planContext.policy().replicaTimeout()));
            steps.add(new Step.StopReplication(server, channel, Step.Threads.BOTH));
        }
        if (lostTransactions.isPresent()
                || planContext.member(below).flatMap(Acknowledgers::of).isPresent()) {
            // A replica must be recorded before it acknowledges, or a failover could overlook it. The reconciler does
            // both.
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.REPLICA, false));
        } else if (!isCloned && becomesSemiSyncReplica(pair, planContext)) {
            // A clone restarts the server and replaces its plugin table, so its probed semi-sync state no longer
            // applies.
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.REPLICA, true));
        }
        if (lostTransactions.isEmpty()) {
            steps.add(changeSource);
        }
        steps.add(new Step.StartReplication(server, channel, Step.Threads.BOTH));
        steps.add(Step.AwaitReplicating.withSettleTime(
                server, channel, planContext.policy().replicaTimeout()));
        // The rollback leaves the server read-only: two writable servers are worse than a server that does not
        // replicate.
        List<Step> rollback = List.of(new Step.StopReplication(server, channel, Step.Threads.BOTH));
        List<Stage> stages = new ArrayList<>();
        stages.add(Stage.of(
                "Place " + server + " below " + below, new ServerSteps(server, FailurePolicy.ABORT, steps, rollback)));
        Step completenessCheck = new ChannelStep.CompareWithSource(
                server, channel, below, planContext.policy().replicaTimeout());
        stages.add(Stage.of(
                "Check that " + server + " receives all transactions",
                ServerSteps.of(server, FailurePolicy.ABORT, completenessCheck)));
        if (planContext.offlineModeServers().contains(server)) {
            // This is a separate stage, so that its failure does not run the rollback that stops replication.
            stages.add(Stage.of(
                    "Let clients read from " + server,
                    ServerSteps.of(server, FailurePolicy.REPORT_ONLY, new SettingStep.SetOfflineMode(server, false))));
        }
        return stages;
    }

    /** Keeps applications, the channels and the primary's scheduled events from writing to the server. */
    public List<Step> stepsToStopWrites(
            RejoinServers pair, List<String> channels, boolean isCloned, PlanContext planContext) {
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.SetReadOnly(
                server, true, planContext.policy().useSuperReadOnly(), READ_ONLY_TIMEOUT, /* isForced= */ true));
        if (isCloned) {
            // The restart may have enabled semi-sync and started the applier, which could then not be stopped.
            steps.add(new Step.SetSemiSync(server, Step.SetSemiSync.Side.SOURCE, false));
        }
        channels.forEach(name -> steps.add(new Step.StopReplication(server, name, Step.Threads.BOTH)));
        List<ScheduledEvents.Name> events = eventsToDisable(pair, replicaWithAccount(planContext), planContext);
        if (!events.isEmpty()) {
            steps.add(new SettingStep.SetEventsEnabled(server, events, false));
        }
        return steps;
    }

    /** The server then leaves its source's record, so that a failover during a copy or a rewind does not depend on it. */
    public Optional<Step> stepToStopAcknowledging(RejoinServers pair, PlanContext planContext) {
        return planContext
                .topology()
                .sourceOf(server)
                .flatMap(Acknowledgers::of)
                .filter(record -> pair.rejoiningServer().semiSync().replicaEnabled())
                .map(record -> new Step.SetSemiSync(server, Step.SetSemiSync.Side.REPLICA, false));
    }

    private Optional<GtidSet> ownTransactionsToFetch(RejoinServers pair, PlanContext planContext) {
        return pair.successor()
                .executedGtids()
                .flatMap(held ->
                        planContext.member(server).flatMap(member -> CutBinaryLog.transactionsToFetch(member, held)));
    }

    /**
     * Returns the scheduled events to disable on the rejoining server. An event that also runs on the given replica of
     * the successor is not tied to the primary role and stays enabled.
     */
    private static List<ScheduledEvents.Name> eventsToDisable(
            RejoinServers pair, Optional<Replica> replicaWithAccount, PlanContext planContext) {
        if (!planContext.policy().movesScheduledEvents().test(pair.successor().key())
                || pair.rejoiningServer().events().access() != ScheduledEvents.Access.FULL) {
            return List.of();
        }
        Set<ScheduledEvents.Name> runningOnSibling = replicaWithAccount
                .map(sibling -> Set.copyOf(sibling.instance().events().running()))
                .orElse(Set.of());
        return pair.rejoiningServer().events().namesWithStatus(ScheduledEvents.Status.ENABLED).stream()
                .filter(name -> !runningOnSibling.contains(name))
                .toList();
    }

    /**
     * Whether to enable replica-side semi-sync on the rejoining server, so that it takes the place of the semi-sync
     * replica that was promoted.
     */
    private boolean becomesSemiSyncReplica(RejoinServers pair, PlanContext planContext) {
        SemiSync serverSemiSync = pair.rejoiningServer().semiSync();
        SemiSync successorSemiSync = pair.successor().semiSync();
        boolean isExcludedByPriority = successorSemiSync.priority() > 0 && serverSemiSync.priority() == 0;
        boolean hasEnoughReplicas =
                planContext.policy().semiSync() == SemiSyncRule.EXACT && !successorSemiSync.hasTooFewReplicas();
        return successorSemiSync.sourceEnabled()
                && serverSemiSync.isAvailable()
                && !serverSemiSync.replicaEnabled()
                && !isExcludedByPriority
                && !hasEnoughReplicas;
    }

    /** Returns a replica of the successor that is replicating, which proves that its replication account works. */
    public Optional<Replica> replicaWithAccount(PlanContext planContext) {
        return planContext.replicasOf(below).stream()
                .filter(Member::isLastCheckValid)
                .map(Member::instance)
                .flatMap(Optional::stream)
                .filter(instance -> !instance.key().equals(server))
                .map(instance -> Replica.of(instance).value())
                .flatMap(Optional::stream)
                .filter(replica -> replica.channel().isReplicating())
                .min(Comparator.comparing(replica -> !replica.instance().replicationCredentialsAvailable()));
    }

    private List<String> risks(RejoinServers pair, Optional<Replica> replicaWithAccount, PlanContext planContext) {
        List<String> risks = new ArrayList<>();
        if (!pair.rejoiningServer().isReadOnly()) {
            risks.add(server + " is writable now; its writers will get errors");
        }
        if (pair.successor().isReadOnly()) {
            risks.add(below + " is read-only: it may not be the primary");
        }
        if (replicaWithAccount.isEmpty() && !pair.rejoiningServer().replicationCredentialsAvailable()) {
            risks.add(below + " has no running replica whose replication account could be used; " + server
                    + " needs its own account");
        }
        List<ScheduledEvents.Name> runningEvents =
                pair.rejoiningServer().events().running();
        if (!runningEvents.isEmpty()
                && eventsToDisable(pair, replicaWithAccount, planContext).isEmpty()) {
            risks.add("scheduled events " + runningEvents + " stay enabled on " + server
                    + " and may write errant transactions");
        }
        long replicas = planContext.replicasOf(server).stream()
                .filter(replica -> !planContext.leavingServers().contains(replica.key()))
                .count();
        if (replicas > 0) {
            risks.add(Plurals.of(replicas, "replica") + " of " + server + " will rejoin with it");
        }
        return risks;
    }
}
