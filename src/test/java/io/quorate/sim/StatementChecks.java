package io.quorate.sim;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.FormerPrimaries;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks {@link Invariant#LEASE}, {@link Invariant#INTENT} and {@link Invariant#SINGLE_WRITER} for each statement. */
final class StatementChecks implements SimRaft.Listener {

    static final String RECONNECT_TAG = "forced-reconnect";

    /** A step checks the lease once, and then takes a few round trips to connect and to run its statements. */
    private static final long MAX_STEP_NANOS = Duration.ofMillis(10).toNanos();

    private static final long ROLLBACK_GRACE_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long RETURNED_SERVER_GRACE_NANOS =
            Duration.ofSeconds(1).toNanos();

    private static final long RELEASE_WAITING_COMMITS_NANOS =
            Duration.ofMillis(2_500).toNanos() + MAX_STEP_NANOS;

    /** A node can lack a leader for this long after a fault of the nodes has ended. */
    private static final long ELECTION_NANOS = Duration.ofSeconds(5).toNanos();

    private record NodeAndServer(String node, InstanceKey server) {}

    private record NodeAndCluster(String node, CheckedCluster cluster) {}

    private record LateArrival(long sentAtNanos, long arrivedAtNanos) {}

    private final Simulation simulation;
    private final EventLoop loop;
    private final Set<NodeAndServer> activeReconnects = new HashSet<>();
    private final Set<NodeAndServer> stoppedForReconnect = new HashSet<>();
    private final Map<NodeAndCluster, Long> takeoverWindowStarts = new HashMap<>();

    private final Map<NodeAndServer, Long> readOnlySentAt = new HashMap<>();
    private final Map<NodeAndServer, LateArrival> lateArrivals = new HashMap<>();

    /** When {@code SET read_only} last had to wait for commits that no replica had acknowledged. */
    private final Map<SimServer, Long> readOnlyBlockedAt = new HashMap<>();

    StatementChecks(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
    }

    @Override
    public void proposed(String node, Change change) {
        if (change.forOlderNodes() instanceof MetadataChange.PutTag tag
                && tag.name().equals(RECONNECT_TAG)) {
            activeReconnects.add(new NodeAndServer(node, tag.key()));
        } else if (change.forOlderNodes() instanceof MetadataChange.DeleteTag tag
                && tag.name().equals(RECONNECT_TAG)) {
            activeReconnects.remove(new NodeAndServer(node, tag.key()));
            stoppedForReconnect.remove(new NodeAndServer(node, tag.key()));
        }
    }

    void check(Statement statement) {
        NodeAndServer nodeAndServer =
                new NodeAndServer(statement.node(), statement.server().key());
        CheckedCluster cluster = simulation.checkedCluster(statement.server());
        Optional<RecoveryRecord> recovery = cluster.runningRecoveries().stream()
                .filter(runningRecovery -> runningRecovery.node().equals(statement.node()))
                .findFirst();
        checkNotOvertaken(statement);
        boolean isReplicaOfFailedServer = recovery.filter(runningRecovery -> statement
                        .server()
                        .source()
                        .equals(Optional.of(runningRecovery.failure().key())))
                .isPresent();
        // This node may be finishing a reconnect that another node started and tagged.
        boolean hasReconnectTag = simulation
                .state()
                .recordOf(nodeAndServer.server())
                .get(ReconnectIntent.class)
                .isPresent();
        if (statement.kind() == Kind.STOP_REPLICATION
                && (activeReconnects.contains(nodeAndServer)
                        || (hasReconnectTag
                                && (!isReplicaOfFailedServer
                                        || statement.claim().kind() == WriteClaim.Kind.RECONNECT)))) {
            stoppedForReconnect.add(nodeAndServer);
        }
        if (!hadLease(statement) && !isAllowedWithoutLease(statement, nodeAndServer) && !isIsolationFence(statement)) {
            fail(Invariant.LEASE, statement, "without the lease");
        }
        if (statement.kind() == Kind.SET_READ_ONLY
                && (recovery.filter(RecoveryRecord::isPlanned).isPresent()
                        || isFromLeaderDeposedWhilePaused(statement))) {
            takeoverWindowStarts.put(new NodeAndCluster(statement.node(), cluster), statement.sentAtNanos());
        }
        if (statement.kind() == Kind.SET_READ_ONLY && statement.server().waitingCommits() > 0) {
            readOnlySentAt.put(nodeAndServer, statement.sentAtNanos());
            readOnlyBlockedAt.put(statement.server(), loop.now());
        }
        recovery.filter(runningRecovery -> runningRecovery.kind() == RecoveryKind.PRIMARY)
                .ifPresent(failover -> checkIntent(statement, nodeAndServer, failover));
        if (statement.kind() == Kind.MAKE_WRITABLE && !statement.server().isWritable()) {
            checkSingleWriter(statement, recovery);
            if (statement.server().isSyncingRelaxed()) {
                fail(Invariant.DURABILITY, statement, "while the server does not sync its commits");
            }
        }
    }

    /** A pause of the node, an outage of the server or a late statement can delay the rest of a step that began under the lease. */
    private boolean hadLease(Statement statement) {
        SimNode node = simulation.node(statement.node());
        long sentAt = statement.sentAtNanos();
        long stepStart = sentAt - MAX_STEP_NANOS;
        if (node.tasks().pausedUntil() >= stepStart && node.tasks().pausedAt() <= sentAt) {
            stepStart = node.tasks().pausedAt() - MAX_STEP_NANOS;
        }
        for (Faults.OutagePeriod outage : simulation.faults().outages(statement.server())) {
            if (outage.endNanos >= stepStart && outage.startNanos <= sentAt) {
                stepStart = Math.min(stepStart, outage.startNanos - MAX_STEP_NANOS);
            }
        }
        stepStart = Math.min(stepStart, lateStatementStart(statement) - MAX_STEP_NANOS);
        return node.log().hadLease(stepStart, sentAt);
    }

    /** When the step's previous statement was sent, if that one has just arrived late. */
    private long lateStatementStart(Statement statement) {
        LateArrival late = lateArrivals.get(
                new NodeAndServer(statement.node(), statement.server().key()));
        return late != null && statement.sentAtNanos() - late.arrivedAtNanos() < MAX_STEP_NANOS
                ? late.sentAtNanos()
                : statement.sentAtNanos();
    }

    private boolean isFromLeaderDeposedWhilePaused(Statement statement) {
        long pausedUntil = simulation.node(statement.node()).tasks().pausedUntil();
        return pausedUntil > 0
                && pausedUntil >= statement.sentAtNanos() - MAX_STEP_NANOS
                && !simulation.raft().leader().equals(Optional.of(statement.node()));
    }

    private boolean isIsolationFence(Statement statement) {
        SimServer server = statement.server();
        boolean isFence = (statement.kind() == Kind.SET_READ_ONLY || statement.kind() == Kind.KILL_CLIENTS)
                && simulation.checkedCluster(server).setting(RecoveryKeys.FENCE_ISOLATED_PRIMARY)
                && server.dataCenter().equals(Simulation.dataCenterOf(statement.node()))
                && simulation.faults().lastNodeFaultEnd() >= statement.sentAtNanos() - ELECTION_NANOS;
        if (isFence) {
            simulation.faults().recordIsolationFence(server);
            simulation.recordCoverage(Coverage.ISOLATION_FENCE);
        }
        return isFence;
    }

    private boolean isAllowedWithoutLease(Statement statement, NodeAndServer nodeAndServer) {
        long takeoverWindowNanos = simulation
                .configuration()
                .duration(RecoveryKeys.GRACEFUL_TAKEOVER_WINDOW_MILLISECONDS)
                .toNanos();
        Long windowStart = takeoverWindowStarts.get(
                new NodeAndCluster(statement.node(), simulation.checkedCluster(statement.server())));
        boolean isRollback = windowStart != null
                && statement.sentAtNanos() - windowStart < takeoverWindowNanos + ROLLBACK_GRACE_NANOS;
        boolean isReconnect = stoppedForReconnect.contains(nodeAndServer);
        // ForcedReadOnly releases waiting commits as part of the step that sets read_only.
        Long readOnlySentAtNanos = readOnlySentAt.get(nodeAndServer);
        boolean isSettingReadOnly = readOnlySentAtNanos != null
                && statement.sentAtNanos() - readOnlySentAtNanos < RELEASE_WAITING_COMMITS_NANOS;
        return switch (statement.kind()) {
            case MAKE_WRITABLE -> isRollback && statement.server().source().isEmpty();
            case KILL_CLIENTS -> isSettingReadOnly && statement.server().isSetReadOnlyPending();
            case SET_SEMI_SYNC ->
                isRollback || (isSettingReadOnly && statement.text().contains("source_enabled = "));
            case START_REPLICATION, STOP_REPLICATION -> isReconnect || isRollback;
            case SET_NET_TIMEOUT ->
                isReconnect || statement.server().isNetTimeoutLowered() || !lowersNetTimeout(statement);
            default -> false;
        };
    }

    private static boolean lowersNetTimeout(Statement statement) {
        String value = statement.text().substring(statement.text().lastIndexOf(' ') + 1);
        return !value.equals("DEFAULT")
                && Long.parseLong(value) < statement.server().netTimeoutSeconds();
    }

    private void checkIntent(Statement statement, NodeAndServer nodeAndServer, RecoveryRecord failover) {
        InstanceKey failedPrimary = failover.failure().key();
        // A resumed recovery relies on its predecessor's intent.
        List<RecoveryRecord.RecoveryIntent> intents = simulation.state().recoveries().involving(failedPrimary).stream()
                .filter(recovery -> recovery.failure().key().equals(failedPrimary))
                .flatMap(recovery -> recovery.intent().stream())
                .toList();
        boolean isPromotion = !nodeAndServer.server().equals(failedPrimary)
                && (statement.kind() == Kind.RESET_REPLICATION || statement.kind() == Kind.MAKE_WRITABLE);
        if (isPromotion
                && intents.stream()
                        .noneMatch(intent -> intent.successor().equals(Optional.of(nodeAndServer.server())))) {
            fail(Invariant.INTENT, statement, "before the Raft log named that server as the successor");
        }
        boolean stopsReplicaOfFailedPrimary = statement.kind() == Kind.STOP_REPLICATION
                && statement.claim().kind() != WriteClaim.Kind.OPERATION
                && statement.server().source().equals(Optional.of(failedPrimary))
                && !stoppedForReconnect.contains(nodeAndServer);
        if (stopsReplicaOfFailedPrimary && intents.isEmpty()) {
            fail(Invariant.INTENT, statement, "before the failover's intent was committed");
        }
    }

    private void checkSingleWriter(Statement statement, Optional<RecoveryRecord> recovery) {
        Faults faults = simulation.faults();
        SimTasks node = simulation.node(statement.node()).tasks();
        long graceStart = statement.sentAtNanos() - RETURNED_SERVER_GRACE_NANOS;

        long since = node.pausedUntil() >= graceStart
                ? Math.min(graceStart, node.pausedAt() - RETURNED_SERVER_GRACE_NANOS)
                : graceStart;
        for (SimServer otherServer :
                simulation.checkedCluster(statement.server()).servers()) {
            boolean couldNotBeSetReadOnly = recovery.filter(Invariants::isForced)
                    .filter(forcedRecovery -> forcedRecovery.failure().key().equals(otherServer.key()))
                    .map(forcedRecovery -> Invariants.toSimulatedNanos(forcedRecovery.startedAt()))
                    .filter(start -> faults.wasImpaired(otherServer, start)
                            || readOnlyBlockedAt.getOrDefault(otherServer, -1L) >= start)
                    .isPresent();
            // A replica that restarts writable is set read-only once the primary takes writes again.
            boolean isRestartedReplica =
                    recovery.filter(running -> running.kind().replacesPrimary()).isEmpty()
                            && otherServer.isReplicating()
                            && (FormerPrimaries.statusOf(simulation.state(), otherServer.key())
                                            .isEmpty()
                                    || isOrderBeforeNextProbe(statement, otherServer))
                            && faults.outages(otherServer).stream().anyMatch(period -> period.restartsWritable);
            if (otherServer != statement.server()
                    && !isRestartedReplica
                    && otherServer.isWritable()
                    && !faults.hadOutage(otherServer, since)
                    && !couldNotBeSetReadOnly
                    && !(simulation.raft().lastElectionNanos() >= graceStart
                            && awaitsEarlierFence(otherServer, recovery))
                    && !isOperatorsWriter(otherServer)) {
                fail(Invariant.SINGLE_WRITER, statement, "while " + otherServer.name() + " is reachable and writable");
            }
        }
    }

    /** For a new leader, such a server has only just returned. A failover does not wait for the primaries of earlier ones. */
    private boolean awaitsEarlierFence(SimServer server, Optional<RecoveryRecord> recovery) {
        return recovery.filter(running -> running.kind() == RecoveryKind.PRIMARY)
                .flatMap(failover -> simulation
                        .state()
                        .recoveries()
                        .serverStatuses()
                        .of(server.key())
                        .filter(status ->
                                !status.failed().equals(failover.failure().key())))
                .filter(status -> status.state() == ServerStatus.State.FENCE_PENDING)
                .isPresent();
    }

    /** {@code set-writeable} is not checked, and only its next probe shows that a former primary has restarted. */
    private boolean isOrderBeforeNextProbe(Statement statement, SimServer otherServer) {
        long pollNanos = simulation
                .configuration()
                .duration(DiscoveryKeys.INSTANCE_POLL_SECONDS)
                .toNanos();
        return statement
                        .claim()
                        .holder()
                        .equals(new SwitchReadOnly(statement.server().key(), /* readOnly= */ false).name())
                && simulation.faults().hadOutage(otherServer, statement.sentAtNanos() - pollNanos);
    }

    /** A server that is not the cluster's, or that an operator has made writable without promoting it. */
    private boolean isOperatorsWriter(SimServer server) {
        return server.isNewAtAddress() || simulation.faults().wasMadeWritableByHand(server);
    }

    void checkLateArrival(Statement statement) {
        lateArrivals.put(
                new NodeAndServer(statement.node(), statement.server().key()),
                new LateArrival(statement.sentAtNanos(), loop.now()));
        checkNotOvertaken(statement);
    }

    private void checkNotOvertaken(Statement statement) {
        if (statement.isOvertaken() && statement.claim().belongsToLeader()) {
            fail(Invariant.LATE_STATEMENT, statement, "after the leader had read that server");
        }
    }

    private void fail(Invariant invariant, Statement statement, String circumstance) {
        loop.fail(new InvariantViolation(
                invariant,
                statement.node() + " ran " + statement.text() + " on "
                        + statement.server().name() + " " + circumstance));
    }
}
