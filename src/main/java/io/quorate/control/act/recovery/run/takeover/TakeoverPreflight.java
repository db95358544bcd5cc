package io.quorate.control.act.recovery.run.takeover;

import io.quorate.adapters.mysql.ChannelOption;
import io.quorate.adapters.mysql.ChannelSettings;
import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Claims;
import io.quorate.consensus.statemachine.FleetState;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.PurgedGtids;
import io.quorate.control.act.operations.run.TopologyProbe;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPair;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlan;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPlanner;
import io.quorate.control.act.recovery.plan.takeover.TakeoverPolicy;
import io.quorate.control.act.recovery.plan.takeover.TakeoverProbe;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.act.recovery.plan.takeover.TakeoverResult;
import io.quorate.control.act.recovery.run.RecoveryContext;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.model.BusyClient;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.claims.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Checks that a takeover can succeed. {@link #plan} runs before the takeover is registered, and {@link #recheck} runs
 * just before the takeover stops writes.
 */
final class TakeoverPreflight {

    /** A server that hangs counts as unreachable after this time. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * A transaction that has been open for less than this is normal traffic, and is not reported as blocking the
     * takeover.
     */
    private static final Duration LONG_TRANSACTION = Duration.ofSeconds(1);

    /**
     * The time allowed for the queries of {@link #recheck}, in addition to the time that the target may take to catch
     * up.
     */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    private final RecoveryServices services;
    private final TakeoverPolicy policy;
    private final ServerConnections connections;

    /** The recovery history as it was before the first probe. */
    private final RecoveryHistory historyAtStart;

    /** The caller closes the connections. */
    TakeoverPreflight(RecoveryServices services, TakeoverPolicy policy, ServerConnections connections) {
        this.services = services;
        this.policy = policy;
        this.connections = connections;
        this.historyAtStart = services.state().recoveries();
    }

    /** The plan or the obstacles, and the topology in which they were found. */
    record Findings(TakeoverResult result, Topology topology) {}

    /** Probes all servers of the cluster. */
    Topology probe(Topology knownTopology) {
        return probe(
                knownTopology, knownTopology.members().stream().map(Member::key).toList());
    }

    Topology probe(Topology knownTopology, List<InstanceKey> servers) {
        return topologyProbe().refresh(knownTopology, servers);
    }

    private TopologyProbe topologyProbe() {
        return new TopologyProbe(connections, services.tasks(), PROBE_TIMEOUT);
    }

    /**
     * Probes the cluster and plans the takeover. A server that does not answer is an obstacle, not an exception.
     *
     * @param isDryRun leaves out the {@link TrialConnection}, the only check that changes a server
     */
    Findings plan(TakeoverRequest request, Topology knownTopology, boolean isDryRun) {
        TakeoverPlanner planner = new TakeoverPlanner(policy);
        Topology currentTopology = topologyProbe()
                .refreshAfterReconnects(
                        knownTopology,
                        knownTopology.members().stream().map(Member::key).toList(),
                        services.log());
        Checked<TakeoverPair> checkedPair = planner.choose(request, currentTopology);
        if (checkedPair.refusal().isPresent()) {
            return refused(checkedPair.refusal().get(), currentTopology);
        }
        TakeoverPair pair = checkedPair.value().orElseThrow();
        // Failing inserts show only in a series of probes, so the fresh probe cannot see them.
        Optional<Refusal> lackOfSpace =
                knownTopology.instance(pair.primary().key()).flatMap(TakeoverPlanner::lackOfSpace);
        if (lackOfSpace.isPresent()) {
            return refused(lackOfSpace.get(), currentTopology);
        }
        TakeoverResult result;
        try {
            result = planner.plan(pair, request, inspect(pair, currentTopology));
        } catch (ServerException e) {
            return refused(uncheckable(e), currentTopology);
        }
        List<Refusal> proxyObstacles = findProxyObstacles(pair);
        if (!proxyObstacles.isEmpty()) {
            List<Refusal> refusals =
                    new ArrayList<>(result.fold(plan -> List.of(), TakeoverResult.Obstacles::refusals));
            refusals.addAll(proxyObstacles);
            return new Findings(new TakeoverResult.Obstacles(refusals), currentTopology);
        }
        if (!isDryRun
                && result instanceof TakeoverPlan plan
                && TrialConnection.isApplicable(plan)
                && services.log().leadership().isLeader()) {
            Optional<Refusal> refusal = TrialConnection.refusal(plan.pair(), connections, services);
            if (refusal.isPresent()) {
                return refused(refusal.get(), currentTopology);
            }
        }
        return new Findings(
                result instanceof TakeoverPlan plan
                        ? plan.withRisks(services.activity()
                                        .proxiesOf(plan.primary())
                                        .findRisks())
                                .withRisks(describeUnreadReplicas(pair.oldPrimary(), currentTopology))
                        : result,
                currentTopology);
    }

    private List<String> describeUnreadReplicas(Instance primary, Topology topology) {
        FleetState fleet = services.state().fleet();
        return primary.replicas().stream()
                .filter(replica -> topology.member(replica).isEmpty()
                        && fleet.known().contains(replica)
                        && !fleet.lastKnown().containsKey(replica))
                .map(replica -> "Quorate has never been able to read the replica " + replica + ", so it stays below "
                        + primary.key())
                .toList();
    }

    /** A proxy that misses the takeover would keep sending writes to a read-only server. */
    private List<Refusal> findProxyObstacles(TakeoverPair pair) {
        return services
                .activity()
                .proxiesOf(pair.primary().key())
                .findObstacles(pair.target().key())
                .stream()
                .map(problem -> new Refusal(
                        RefusalCode.WRONG_STATE,
                        "cannot switch " + problem,
                        "repair the proxy, or remove it from the configuration and reload"))
                .toList();
    }

    /**
     * Returns a recovery of the primary that has ended since the checks began. Such a recovery makes the plan outdated.
     * This can happen if the primary hangs during the checks and a failover replaces it meanwhile.
     */
    Optional<RecoveryRecord> interveningRecovery(InstanceKey primary) {
        return services.state().recoveries().involving(primary).stream()
                .filter(recovery -> recovery.kind().replacesPrimary() && !recovery.isRunning())
                .filter(recovery -> historyAtStart
                        .recovery(recovery.uid())
                        .map(RecoveryRecord::isRunning)
                        .orElse(true))
                .findFirst();
    }

    private static Findings refused(Refusal refusal, Topology topology) {
        return new Findings(new TakeoverResult.Obstacles(List.of(refusal)), topology);
    }

    static Refusal uncheckable(ServerException error) {
        return new Refusal(
                error.failure().isUnreachable() ? RefusalCode.UNREACHABLE : RefusalCode.WRONG_STATE,
                "the takeover cannot be checked: " + error.getMessage(),
                "check that server and the privileges of the topology account, then retry");
    }

    private TakeoverProbe inspect(TakeoverPair pair, Topology currentTopology) throws ServerException {
        Tasks tasks = services.tasks();
        List<BusyClient> clients = busyClients(pair.primary().key());
        Optional<Boolean> hasReplicationPrivilege = hasReplicationPrivilege(
                pair.target().key(), pair.targetChannel().user());
        return new TakeoverProbe(
                PurgedGtids.read(currentTopology, List.of(pair.target().key()), connections)
                        .requireAll(),
                clients,
                hasReplicationPrivilege,
                Claims.recoveryIn(services.state(), currentTopology)
                        .map(recovery -> Claim.of(recovery).describe()),
                readTargetChannel(pair),
                tasks.instant());
    }

    /** The clients that could block setting the primary read-only. */
    private List<BusyClient> busyClients(InstanceKey primary) throws ServerException {
        return connections.to(primary).clients().listBusyClients(LONG_TRANSACTION);
    }

    /**
     * Reads the target's channel settings and account. They are copied to the old primary only after the target has
     * become writable, when a problem could no longer stop the takeover, so they are checked now.
     */
    private TakeoverProbe.ChannelPortability readTargetChannel(TakeoverPair pair) {
        ChannelSettings settings = connections.to(pair.target().key()).channelSettings();
        String name = pair.targetChannel().name();
        try {
            Optional<String> problem = Optional.empty();
            if (pair.target().instance().orElseThrow().replicationCredentialsAvailable()) {
                problem = settings.readCredentials(name)
                        .map(account -> account.passwordRejectionReason(
                                pair.oldPrimary().version()))
                        .orElse(Optional.of("no replication account was found"));
            }
            Map<ChannelOption, String> options = settings.readOptions(name);
            return new TakeoverProbe.ChannelPortability(
                    problem,
                    describe(options, ChannelOption::isPath),
                    describe(options, ChannelOption::isHostSpecific));
        } catch (ServerException e) {
            return new TakeoverProbe.ChannelPortability(Optional.of(e.failure().message()), List.of(), List.of());
        }
    }

    private static List<String> describe(Map<ChannelOption, String> options, Predicate<ChannelOption> filter) {
        return options.entrySet().stream()
                .filter(option -> filter.test(option.getKey()))
                .map(option -> option.getKey() + "=" + option.getValue())
                .toList();
    }

    private Optional<Boolean> hasReplicationPrivilege(InstanceKey target, String user) throws ServerException {
        return user.isEmpty()
                ? Optional.empty()
                : connections.to(target).clients().hasReplicationPrivilege(user);
    }

    /** Whether writes may be stopped now. */
    Verdict recheck(RecoveryContext context, TakeoverPlan plan) {
        Tasks tasks = services.tasks();
        Duration limit = policy.operations().thresholds().maintenanceLag().plus(QUERY_TIMEOUT);
        CompletableFuture<Verdict> verdict = tasks.fork(() -> checkServers(context, plan));
        if (services.activity().whileAwaiting(plan.primary(), () -> context.waitUnlessPreempted(verdict, limit))) {
            return tasks.await(verdict);
        }
        context.connections().to(plan.primary()).close();
        context.connections().to(plan.target()).close();
        connections.to(plan.primary()).close();
        return Verdict.unknown(
                plan.primary() + " or " + plan.target() + " has not answered for " + limit.toSeconds() + " s");
    }

    private Verdict checkServers(RecoveryContext context, TakeoverPlan plan) {
        try {
            Verdict roles = checkRolesUnchanged(context.connections(), plan);
            if (!roles.isAllowed()) {
                return roles;
            }
            Verdict lag = new CatchUpTrial(context, plan, policy).run();
            if (!lag.isAllowed()) {
                return lag;
            }
            // A restart can lose transactions and settings, and would keep a rollback from restoring writes.
            Duration uptime = context.connections().to(plan.primary()).uptime();
            return uptime.compareTo(plan.pair().oldPrimary().uptime()) < 0
                    ? Verdict.refused(plan.primary() + " has restarted meanwhile")
                    : checkNoBlockingClient(plan.primary());
        } catch (ServerException | RuntimeException e) {
            return Verdict.unknown(String.valueOf(e.getMessage()));
        }
    }

    /** Slow hooks or another takeover may have run since the plan was made. */
    private static Verdict checkRolesUnchanged(ServerConnections servers, TakeoverPlan plan) throws ServerException {
        boolean isReplica = servers.to(plan.target())
                .readStatus()
                .channel(plan.pair().targetChannel().name())
                .filter(channel -> channel.source().equals(plan.primary()))
                .isPresent();
        if (!isReplica) {
            return Verdict.refused(plan.target() + " does not replicate from " + plan.primary() + " any more");
        }
        Instance primaryAtPlanning = plan.pair().oldPrimary();
        ReplicationStatus currentStatus = servers.to(plan.primary()).readStatus();
        if (currentStatus.isReadOnly() != primaryAtPlanning.isReadOnly()) {
            return Verdict.refused(plan.primary()
                    + (currentStatus.isReadOnly() ? " became read-only" : " became writable") + " meanwhile");
        }
        List<InstanceKey> plannedSources = primaryAtPlanning.channels().stream()
                .map(ReplicationChannel::source)
                .toList();
        return currentStatus.channels().stream()
                .map(ReplicationChannel::source)
                .filter(source -> !plannedSources.contains(source))
                .findFirst()
                .map(source -> Verdict.refused(plan.primary() + " now replicates from " + source))
                .orElseGet(Verdict::allowed);
    }

    private Verdict checkNoBlockingClient(InstanceKey primary) throws ServerException {
        return busyClients(primary).stream()
                .filter(this::blocksReadOnly)
                .findFirst()
                .map(client -> Verdict.refused("connection " + client.connectionId() + " (" + client.account()
                        + ") blocks setting " + primary + " read-only: " + client.activity()))
                .orElseGet(Verdict::allowed);
    }

    private boolean blocksReadOnly(BusyClient client) {
        return switch (client.activity()) {
            case TABLE_LOCKS -> true;
            case WRITES -> client.minDuration().compareTo(policy.maxWriteOutage()) >= 0;
            case IDLE_TRANSACTION -> false;
        };
    }
}
