package io.quorate.sim;

import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.partitioningBy;
import static java.util.stream.Collectors.toList;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.WaitEnd;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Injects faults, and records them for the invariant checks. No method blocks. */
public final class Faults {

    private static final long ONGOING = Long.MAX_VALUE;

    /** How a server fails. */
    public enum Outage {
        /** The process dies, so connections are refused. */
        KILL,
        /** The host dies, so connections time out. */
        POWER_OFF,
        HANG,
        /** The server keeps its clients, but reaches no other server and no node. */
        ISOLATE,
        /** No Quorate node can reach the server, but its replicas and clients can. */
        CUT_FROM_NODES,
        /** The current leader cannot reach the server, but all other hosts can. */
        CUT_FROM_LEADER;

        /** Whether the server is also unreachable for its replicas. */
        boolean affectsReplicas() {
            return this != CUT_FROM_NODES && this != CUT_FROM_LEADER;
        }

        boolean needsRestart() {
            return this == KILL || this == POWER_OFF;
        }
    }

    /** One outage of one server, in nanoseconds of simulated time. */
    static final class OutagePeriod {
        final SimServer server;
        final Outage outage;
        final long startNanos;
        final List<String> disconnectedHosts = new ArrayList<>();
        final Set<Write> lostWrites = new HashSet<>();
        long endNanos = ONGOING;
        boolean hasLostData;
        boolean restartsWritable;
        int lostTransactions;

        /** The server that was the cluster's primary when the outage began. */
        final SimServer primary;

        /** The replicas that were connected to the server when the outage began. */
        final List<SimServer> replicas;

        OutagePeriod(SimServer server, SimServer primary, Outage outage, long startNanos) {
            this.server = server;
            this.primary = primary;
            this.replicas = server.connectedReplicas();
            this.outage = outage;
            this.startNanos = startNanos;
        }

        boolean isOngoing() {
            return endNanos == ONGOING;
        }
    }

    private static final class StepTrigger {
        final BooleanSupplier counts;
        final Runnable fault;
        int remainingSteps;

        StepTrigger(int remainingSteps, BooleanSupplier counts, Runnable fault) {
            this.remainingSteps = remainingSteps;
            this.counts = counts;
            this.fault = fault;
        }
    }

    /** A fault of a replica other than an outage, which an {@link ObservedRun} repeats. */
    record ReplicaFault(long nanos, SimServer replica, Consumer<Simulation> replay) {}

    private record StatementTrigger(Predicate<Statement> condition, StatementOutcome outcome, Runnable fault) {}

    private final Simulation simulation;
    private final EventLoop loop;
    private final List<OutagePeriod> outagePeriods = new ArrayList<>();
    private final Map<SimServer, Long> lastStatementFailureNanos = new HashMap<>();
    private final List<StepTrigger> stepTriggers = new ArrayList<>();
    private final List<StatementTrigger> statementTriggers = new ArrayList<>();
    private final List<SimServer> slowAppliers = new ArrayList<>();
    private final Set<SimServer> stoppedReplicas = new HashSet<>();
    private final Set<SimServer> serversWithEndedWaits = new HashSet<>();
    private final Set<SimServer> writableByHand = new HashSet<>();
    private final List<ReplicaFault> replicaFaults = new ArrayList<>();
    private final Map<SimServer, Long> isolationFenceNanos = new HashMap<>();
    private final Set<SimServer> errantServers = new HashSet<>();
    private final Map<SimServer, Long> lastLagNanos = new HashMap<>();
    private final Map<SimServer, Long> lastStartNanos = new HashMap<>();
    private final Map<SimServer, Long> lastServerFaultChangeNanos = new HashMap<>();
    private final List<Long> nodeFaultEnds = new ArrayList<>();
    private final AffectedWrites affectedWrites;
    private long stepCount;
    private long lastNodeFaultEnd = -1;
    private long lastFaultChangeNanos;

    Faults(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
        this.affectedWrites = new AffectedWrites(simulation);
    }

    // Servers

    public void kill(String host) {
        beginOutage(host, Outage.KILL);
    }

    /** Does nothing if the server already has an outage. */
    public void beginOutage(String host, Outage outage) {
        SimServer server = simulation.server(host);
        if (ongoingOutage(server).isPresent()) {
            return;
        }
        SimServer primary = actsAsPrimary(server)
                ? server
                : simulation.checkedCluster(server).newestPrimary();
        OutagePeriod period = new OutagePeriod(server, primary, outage, loop.now());
        outagePeriods.add(period);
        traceFault(server, outage + " " + host);
        switch (outage) {
            case KILL -> server.kill();
            case POWER_OFF -> server.powerOff();
            case HANG -> server.hang();
            case ISOLATE -> {
                period.disconnectedHosts.addAll(simulation.nodeNames());
                simulation.servers().stream()
                        .filter(other -> other != server)
                        .forEach(other -> period.disconnectedHosts.add(other.name()));
            }
            case CUT_FROM_NODES -> period.disconnectedHosts.addAll(simulation.nodeNames());
            case CUT_FROM_LEADER -> simulation.raft().leader().ifPresent(period.disconnectedHosts::add);
        }
        period.disconnectedHosts.forEach(other -> simulation.network().cut(host, other));
    }

    /** Ends the server's outage, if it has one. A server that was down starts read-only. */
    public void endOutage(String host) {
        restart(host, /* isWritable= */ false, 0);
    }

    /**
     * Restarts the server if it was killed or powered off. Any other outage is simply ended, and the other parameters
     * are then ignored.
     *
     * @param lostTransactions how many of its last transactions the server loses; if any, it loses its relay logs too
     */
    public void restart(String host, boolean isWritable, int lostTransactions) {
        SimServer server = simulation.server(host);
        OutagePeriod period = ongoingOutage(server).orElse(null);
        if (period == null) {
            return;
        }
        period.endNanos = loop.now();
        if (period.outage.needsRestart()) {
            period.restartsWritable = isWritable;
            period.lostTransactions = lostTransactions;
            traceFault(
                    server,
                    "start " + host + (isWritable ? " writable" : " read-only")
                            + (lostTransactions > 0 ? " without its last " + lostTransactions + " transactions" : ""));
            if (lostTransactions > 0) {
                period.hasLostData = true;
                Set<Long> lost = server.heldWrites();
                server.loseBinlogTail(lostTransactions);
                server.loseRelayLog();
                lost.removeAll(server.heldWrites());
                simulation.network().writes().stream()
                        .filter(write -> lost.contains(write.id()))
                        .forEach(period.lostWrites::add);
            }
            server.start(isWritable);
            return;
        }
        traceFault(server, "end " + period.outage + " " + host);
        if (period.outage == Outage.HANG) {
            server.resume();
        }
        period.disconnectedHosts.stream()
                .filter(other -> outagePeriods.stream()
                        .noneMatch(otherPeriod -> otherPeriod.isOngoing()
                                && otherPeriod.server.name().equals(other)
                                && otherPeriod.disconnectedHosts.contains(host)))
                .forEach(other -> simulation.network().heal(host, other));
    }

    /** Lets the server's waiting commits succeed without a replica, if its flavor does that. */
    public void endWaits(String host, WaitEnd way) {
        SimServer server = simulation.server(host);
        traceFault(server, way + " ends the waits on " + host);
        simulation.recordCoverage(way);
        serversWithEndedWaits.add(server);
        server.endWaits(way);
    }

    /** Whether the client saw the write succeed only because a fault had ended the waits of that server. */
    boolean wasEndedWithoutReplica(Write write) {
        return serversWithEndedWaits.contains(write.server())
                && write.isAcknowledged()
                && !write.wasAcknowledgedByReplicas();
    }

    /** Cuts a node, and the cluster's servers in that node's data center, off from everything else for a while. */
    void isolateDataCenter(String node, CheckedCluster cluster, Duration duration) {
        traceNodeFault("isolate " + node + " and its data center for " + duration, duration);
        Map<Boolean, List<String>> hostsByIsLocal = cluster.servers().stream()
                .filter(server -> ongoingOutage(server).isEmpty())
                .collect(partitioningBy(
                        server -> server.dataCenter().equals(Simulation.dataCenterOf(node)),
                        mapping(SimServer::name, toList())));
        List<String> localHosts = hostsByIsLocal.get(true);
        List<String> remoteHosts = hostsByIsLocal.get(false);
        localHosts.forEach(host -> beginOutage(host, Outage.ISOLATE));
        for (String host : localHosts) {
            simulation.network().heal(host, node);
            localHosts.forEach(other -> simulation.network().heal(host, other));
        }
        remoteHosts.forEach(host -> simulation.network().cut(host, node));
        simulation.raft().setIsolated(node, true);
        runAfter(duration, () -> {
            localHosts.forEach(this::endOutage);
            remoteHosts.forEach(host -> simulation.network().heal(host, node));
            simulation.raft().setIsolated(node, false);
        });
    }

    /** Removes the server for good, and starts an empty, writable server at its address. */
    public SimServer reuseAddress(String host, boolean keepsServerId) {
        SimServer oldServer = simulation.server(host);
        traceFault(
                oldServer,
                "another server takes over the address of " + host + (keepsServerId ? ", with its server_id" : ""));
        ongoingOutage(oldServer).ifPresent(period -> {
            period.endNanos = loop.now();
            period.disconnectedHosts.forEach(other -> simulation.network().heal(host, other));
        });
        return simulation.network().replaceServer(oldServer, keepsServerId);
    }

    /** Cuts the replica off from its current source for a while. Quorate can still reach the replica. */
    public void delayReceiver(String host, Duration duration) {
        SimServer replica = simulation.server(host);
        replica.source().map(simulation.network()::server).ifPresent(source -> {
            remember(replica, sim -> sim.faults().delayReceiver(host, duration));
            lastLagNanos.put(replica, loop.now() + duration.toNanos());
            traceFault(replica, host + " receives nothing from " + source.name() + " for " + duration);
            simulation.network().cut(host, source.name());
            loop.environmentTasks().after(duration, () -> {
                if (!isIsolated(replica) && !isIsolated(source)) {
                    simulation.network().heal(host, source.name());
                }
            });
        });
    }

    /** Makes the replica's SQL thread take the given time for each transaction. */
    public void slowApplier(String host, Duration perTransaction) {
        lastLagNanos.put(simulation.server(host), loop.now());
        traceFault(simulation.server(host), host + " now applies each transaction in " + perTransaction);
        slowAppliers.add(simulation.server(host));
        simulation.server(host).setApplyTime(perTransaction);
    }

    /** Stops the replica's threads, as an operator would. */
    public void stopReplica(String host) {
        stopReplica(host, ReplicationThreads.BOTH);
    }

    void stopReplica(String host, ReplicationThreads threads) {
        SimServer replica = simulation.server(host);
        traceFault(replica, "stop replication on " + host + (threads == ReplicationThreads.BOTH ? "" : ": " + threads));
        stoppedReplicas.add(replica);
        remember(replica, sim -> {
            if (sim.server(host).isRunning()) {
                sim.faults().stopReplica(host, threads);
            }
        });
        replica.stopReplication(threads);
    }

    /** Starts a stopped replica, as an operator would. */
    void startReplica(String host) {
        SimServer replica = simulation.server(host);
        traceFault(replica, "start replication on " + host);
        stoppedReplicas.remove(replica);
        lastStartNanos.put(replica, loop.now());
        lastLagNanos.put(replica, loop.now());
        remember(replica, sim -> {
            if (sim.server(host).isUp()) {
                sim.faults().startReplica(host);
            }
        });
        replica.startReplication(ReplicationThreads.BOTH);
    }

    /** Whether an operator last started the replica while this recovery was running. */
    boolean wasStartedDuring(SimServer replica, RecoveryRecord recovery) {
        long startNanos = lastStartNanos.getOrDefault(replica, -1L);
        return startNanos >= Invariants.toSimulatedNanos(recovery.startedAt())
                && startNanos
                        <= recovery.ended().map(Invariants::toSimulatedNanos).orElse(Long.MAX_VALUE);
    }

    boolean wasStartedSince(SimServer replica, long since) {
        return lastStartNanos.getOrDefault(replica, Long.MIN_VALUE) >= since;
    }

    /** Makes the replica notice a lost connection after seconds, and give up after two attempts. */
    void shortenConnectionAttempts(String host) {
        SimServer replica = simulation.server(host);
        traceFault(replica, host + " now gives up after two connection attempts");
        stoppedReplicas.add(replica);
        remember(replica, sim -> sim.faults().shortenConnectionAttempts(host));
        replica.setRetryLimit(2);
        replica.setConnectRetry(Duration.ofSeconds(1));
        replica.setNetTimeout(Duration.ofSeconds(4));
    }

    void setLoginRefused(String host, boolean isRefused) {
        SimServer replica = simulation.server(host);
        traceFault(replica, "the source " + (isRefused ? "refuses" : "accepts") + " the logins of " + host);
        remember(replica, sim -> sim.faults().setLoginRefused(host, isRefused));
        replica.setLoginRefused(isRefused);
    }

    private void remember(SimServer replica, Consumer<Simulation> replay) {
        replicaFaults.add(new ReplicaFault(loop.now(), replica, replay));
    }

    /** Commits an errant transaction on a replica, as an administrator might. */
    public void writeErrantTransaction(String host) {
        traceFault(simulation.server(host), "write an errant transaction on " + host);
        errantServers.add(simulation.server(host));
        simulation.server(host).commitErrantTransaction();
    }

    /** Sets whether the next matching statement runs, fails or is lost. */
    public void onStatement(Predicate<Statement> condition, StatementOutcome outcome) {
        statementTriggers.add(new StatementTrigger(condition, outcome, () -> {}));
    }

    /** Injects a fault just before the next statement that matches takes effect. */
    public void beforeStatement(Predicate<Statement> condition, Runnable fault) {
        statementTriggers.add(new StatementTrigger(condition, StatementOutcome.EXECUTE, fault));
    }

    // Nodes

    /** Crashes the leader, and starts it again after the delay. */
    public void crashLeader(Duration downtime) {
        simulation.raft().leader().ifPresent(node -> crash(node, downtime));
    }

    public void crash(String node, Duration downtime) {
        if (!simulation.node(node).tasks().isCrashed()) {
            traceNodeFault("crash " + node, downtime);
            simulation.node(node).crash();
            loop.environmentTasks().after(downtime, () -> {
                traceFault("start " + node);
                simulation.startNode(node);
            });
        }
    }

    /** Moves the leadership to another node, while the old leader keeps running. */
    public void transferLeadership() {
        simulation
                .raft()
                .leader()
                .ifPresent(leader -> simulation.nodeNames().stream()
                        .filter(node ->
                                !node.equals(leader) && simulation.raft().isConnected(node))
                        .findFirst()
                        .ifPresent(node -> {
                            traceNodeFault("transfer the leadership to " + node, Duration.ZERO);
                            simulation.raft().transferTo(node);
                        }));
    }

    /** Cuts the leader off from the other nodes, but not from the servers. */
    public void isolateLeader(Duration duration) {
        simulation.raft().leader().ifPresent(node -> {
            traceNodeFault("isolate " + node + " for " + duration, duration);
            simulation.raft().setIsolated(node, true);
            loop.environmentTasks().after(duration, () -> simulation.raft().setIsolated(node, false));
        });
    }

    public void pauseLeader(Duration duration) {
        simulation.raft().leader().ifPresent(node -> {
            traceNodeFault("pause " + node + " for " + duration, duration);
            simulation.node(node).tasks().pause(duration);
        });
    }

    /** Suspends the lease for a while: the leader cannot commit, but stays the leader. */
    public void suspendLease(Duration duration) {
        traceNodeFault("suspend the leader's lease for " + duration, duration);
        simulation.raft().suspendLease(duration);
    }

    /** Makes the leader's next proposal fail with {@code OutcomeUnknown}. */
    public void loseNextProposalOutcome(boolean isCommitted) {
        simulation.raft().leader().ifPresent(node -> {
            traceNodeFault(
                    "lose the outcome of a proposal that is " + (isCommitted ? "" : "not ") + "committed",
                    Duration.ZERO);
            simulation
                    .node(node)
                    .log()
                    .loseNextOutcome(isCommitted ? SimLog.LostOutcome.COMMITTED : SimLog.LostOutcome.DROPPED);
        });
    }

    /** Keeps the Raft followers from applying log entries for a while. */
    public void lagFollowers(Duration duration) {
        traceFault("the followers lag for " + duration);
        simulation.nodeNames().forEach(node -> simulation.node(node).log().pauseApplying(duration));
    }

    // Steps

    /**
     * Injects a fault at a later step, where 1 is the next step. Every Raft proposal, every hook and every
     * statement that changes a server counts as one step, on whichever node it runs.
     */
    public void atStep(int step, Runnable fault) {
        atStep(step, () -> true, fault);
    }

    /** Counts only the steps that happen while the condition holds. */
    void atStep(int step, BooleanSupplier counts, Runnable fault) {
        stepTriggers.add(new StepTrigger(step, counts, fault));
    }

    /** The number of steps so far. */
    public long stepCount() {
        return stepCount;
    }

    /** Injects or ends a fault after a delay. {@link Simulation#settle} waits for that delay to pass. */
    public void runAfter(Duration delay, Runnable fault) {
        lastFaultChangeNanos = Math.max(lastFaultChangeNanos, loop.now() + delay.toNanos());
        loop.environmentTasks().after(delay, fault);
    }

    /** Drops the faults that wait for a step or a statement, and lets slow replicas apply their backlog. */
    void cancelPendingFaults() {
        slowAppliers.forEach(server -> server.setApplyTime(SimServer.APPLY_TIME));
        simulation.nodeNames().forEach(node -> simulation.node(node).log().loseNextOutcome(null));
        stepTriggers.clear();
        statementTriggers.clear();
    }

    void countStepAndInjectDueFaults() {
        stepCount++;
        for (StepTrigger trigger : List.copyOf(stepTriggers)) {
            if (trigger.counts.getAsBoolean() && --trigger.remainingSteps <= 0 && stepTriggers.remove(trigger)) {
                simulation.recordCoverage(Coverage.FAULT_AT_STEP);
                trigger.fault.run();
            }
        }
    }

    StatementOutcome applyStatementTriggers(Statement statement) {
        countStepAndInjectDueFaults();
        for (StatementTrigger trigger : List.copyOf(statementTriggers)) {
            if (trigger.condition().test(statement)) {
                statementTriggers.remove(trigger);
                trigger.fault().run();
                if (trigger.outcome() != StatementOutcome.EXECUTE) {
                    traceFault(
                            statement.server(),
                            trigger.outcome() + " on " + statement.server().name() + ": " + statement.text());
                    lastStatementFailureNanos.put(statement.server(), loop.now());
                    return trigger.outcome();
                }
            }
        }
        return StatementOutcome.EXECUTE;
    }

    // Queries for the invariant checks

    /** Whether the server had an outage, or a lost or failed statement, since the given time. */
    boolean wasImpaired(SimServer server, long since) {
        return hadFailedStatement(server, since) || hadOutage(server, since);
    }

    boolean hadOutage(SimServer server, long since) {
        return outagePeriods.stream().anyMatch(period -> period.server == server && period.endNanos >= since);
    }

    boolean hadFailedStatement(SimServer server, long since) {
        return lastStatementFailureNanos.getOrDefault(server, -1L) >= Math.max(0, since);
    }

    /** The server's outages, oldest first. */
    List<OutagePeriod> outages(SimServer server) {
        return outagePeriods.stream().filter(period -> period.server == server).toList();
    }

    /** Also those of the servers that had this address earlier. */
    List<OutagePeriod> outagesAt(InstanceKey address) {
        return outagePeriods.stream()
                .filter(period -> period.server.key().equals(address))
                .toList();
    }

    Optional<OutagePeriod> ongoingOutage(SimServer server) {
        return outagePeriods.stream()
                .filter(period -> period.server == server && period.isOngoing())
                .findFirst();
    }

    private boolean isIsolated(SimServer server) {
        return ongoingOutage(server)
                .filter(period -> period.outage == Outage.ISOLATE)
                .isPresent();
    }

    /** When the latest fault of a node ended or will end; negative if there was none. */
    long lastNodeFaultEnd() {
        return lastNodeFaultEnd;
    }

    /** The number of faults of nodes that ended, or will end, at the given time or later. */
    long nodeFaultCount(long since) {
        return nodeFaultEnds.stream().filter(end -> end >= since).count();
    }

    /** The latest start or end of a fault of the nodes or of the cluster's servers. */
    long lastFaultChangeNanos(CheckedCluster cluster) {
        return cluster.servers().stream()
                .mapToLong(server -> lastServerFaultChangeNanos.getOrDefault(server, 0L))
                .reduce(lastNodeFaultEnd, Math::max);
    }

    /** The latest start or end of any fault. It is in the future if a fault is scheduled. */
    long lastFaultChangeNanos() {
        return Math.max(lastFaultChangeNanos, lastNodeFaultEnd);
    }

    /** Whether a fault has ended the server's process, or a job's hook has done so after its promotion. */
    boolean hasRestartedUnexpectedly(SimServer server) {
        return outages(server).stream().anyMatch(period -> period.outage.needsRestart())
                || server.restartBehavior().wasRestartedAsPrimary();
    }

    /** Whether an administrator stopped the replica, or broke its SQL thread with an errant transaction. */
    boolean wasStopped(SimServer server) {
        return stoppedReplicas.contains(server) || (errantServers.contains(server) && server.isApplierBroken());
    }

    /**
     * Records that an operator's failed command has stopped the replica. The
     * invariant checks treat the replica as if an administrator had stopped it.
     */
    void recordLeftStopped(SimServer server) {
        stoppedReplicas.add(server);
    }

    void makeWritableByHand(SimServer server) {
        writableByHand.add(server);
        server.setReadOnly(false);
    }

    boolean wasMadeWritableByHand(SimServer server) {
        return writableByHand.contains(server);
    }

    void recordIsolationFence(SimServer server) {
        isolationFenceNanos.put(server, loop.now());
    }

    /** Whether a node without a quorum has set the server read-only at the given time or later. */
    boolean wasFencedInIsolation(SimServer server, long since) {
        return isolationFenceNanos.getOrDefault(server, Long.MIN_VALUE) >= since;
    }

    /** Whether the server's source has restarted without its last transactions, which the server may still have. */
    boolean hasSourceLostData(SimServer server) {
        return server.source()
                .flatMap(simulation.network()::find)
                .filter(this::hasLostData)
                .isPresent();
    }

    /** Whether an operator has stopped the server's intermediate source and purged what the server needs. Its new source is their choice. */
    boolean isCutOffByOperator(SimServer server) {
        return server.isRejectedBySource()
                && server.source()
                        .flatMap(simulation.network()::find)
                        .filter(source -> source.source().isPresent() && wasStopped(source) && source.wasPurgedByHand())
                        .isPresent();
    }

    /** A takeover makes its target writable while the target still has its source. */
    private boolean actsAsPrimary(SimServer server) {
        return server.isWritable()
                && !isFenced(server)
                && server.source()
                        .flatMap(simulation.network()::find)
                        .filter(SimServer::isWritable)
                        .isEmpty();
    }

    private boolean isFenced(SimServer server) {
        return simulation.state().recoveries().serverStatuses().isFenced(server.key());
    }

    List<ReplicaFault> replicaFaults() {
        return replicaFaults;
    }

    boolean hasErrantTransactions(SimServer server) {
        return errantServers.contains(server);
    }

    boolean hasLostData(SimServer server) {
        return outages(server).stream().anyMatch(period -> period.hasLostData);
    }

    /** Whether no probe can tell the server's errant transactions from writes that it took after it had lost them. */
    boolean mayHaveReusedErrantGtids(SimServer server) {
        return hasErrantTransactions(server) && hasLostData(server);
    }

    boolean wasLagInjected(CheckedCluster cluster, long since) {
        return cluster.servers().stream()
                .anyMatch(server -> lastLagNanos.getOrDefault(server, Long.MIN_VALUE) >= since);
    }

    AffectedWrites affectedWrites() {
        return affectedWrites;
    }

    private void traceNodeFault(String text, Duration duration) {
        nodeFaultEnds.add(loop.now() + duration.toNanos());
        lastNodeFaultEnd = Math.max(lastNodeFaultEnd, loop.now() + duration.toNanos());
        traceFault(text);
    }

    private void traceFault(SimServer server, String text) {
        lastServerFaultChangeNanos.put(server, loop.now());
        traceFault(text);
    }

    private void traceFault(String text) {
        lastFaultChangeNanos = Math.max(lastFaultChangeNanos, loop.now());
        loop.trace().add("FAULT", text);
    }
}
