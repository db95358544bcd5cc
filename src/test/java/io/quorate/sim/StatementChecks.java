package io.quorate.sim;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.reconcile.plan.ReconnectIntent;
import io.quorate.settings.RecoveryKeys;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.MetadataChange;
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
    private static final long STEP = Duration.ofMillis(10).toNanos();

    private static final long ROLLBACK_AFTER_WINDOW = Duration.ofSeconds(5).toNanos();
    private static final long JUST_RETURNED = Duration.ofSeconds(1).toNanos();

    private static final long RELEASE_OF_COMMITS = Duration.ofMillis(2_500).toNanos() + STEP;

    /** The step that lowers {@code replica_net_timeout} waits for the I/O thread, and then restores the variable. */
    private static final long START_WITH_LOW_TIMEOUT = Duration.ofMillis(250).toNanos() + STEP;

    /** A takeover's trial login restores {@code replica_net_timeout} when it ends. */
    private static final long TRIAL_LOGIN = Duration.ofSeconds(5).toNanos() + STEP;

    private record Link(String node, InstanceKey server) {}

    private final Simulation simulation;
    private final EventLoop loop;
    private final Set<Link> reconnects = new HashSet<>();
    private final Set<Link> stoppedForReconnect = new HashSet<>();
    private final Map<String, Long> windowsOpenedAt = new HashMap<>();

    private final Map<Link, Long> netTimeoutSetAt = new HashMap<>();
    private final Map<Link, Long> readOnlySentAt = new HashMap<>();

    /** When {@code SET read_only} last had to wait for commits that no replica had acknowledged. */
    private final Map<SimServer, Long> readOnlyBlockedAt = new HashMap<>();

    StatementChecks(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
    }

    @Override
    public void proposed(String node, Change change) {
        if (change instanceof MetadataChange.PutTag tag && tag.name().equals(RECONNECT_TAG)) {
            reconnects.add(new Link(node, tag.key()));
        } else if (change instanceof MetadataChange.DeleteTag tag && tag.name().equals(RECONNECT_TAG)) {
            reconnects.remove(new Link(node, tag.key()));
            stoppedForReconnect.remove(new Link(node, tag.key()));
        }
    }

    void check(Statement statement) {
        Link link = new Link(statement.node(), statement.server().key());
        Optional<RecoveryRecord> recovery = simulation.state().recoveries().running().stream()
                .filter(running -> running.node().equals(statement.node()))
                .findFirst();
        if (!hadLease(statement) && !isAllowedWithoutLease(statement, link)) {
            fail(Invariant.LEASE, statement, "without the lease");
        }
        if (statement.kind() == Kind.STOP_REPLICATION && isFromDeposedPausedNode(statement)) {
            simulation.faults().stoppedLate(statement.server());
        }
        if (statement.kind() == Kind.SET_NET_TIMEOUT && hadLease(statement)) {
            netTimeoutSetAt.put(link, statement.sentAtNanos());
        }
        boolean isFreeze = recovery.filter(running -> statement
                        .server()
                        .source()
                        .equals(Optional.of(running.failure().key())))
                .isPresent();
        // The tag may be another node's, whose reconnect this node finishes.
        boolean isTagged = ReconnectIntent.of(simulation.state(), link.server()).isPresent();
        if (statement.kind() == Kind.STOP_REPLICATION && (reconnects.contains(link) || (isTagged && !isFreeze))) {
            stoppedForReconnect.add(link);
        }
        if (statement.kind() == Kind.SET_READ_ONLY
                && recovery.filter(running -> running.kind() == RecoveryKind.TAKEOVER)
                        .isPresent()) {
            windowsOpenedAt.put(statement.node(), statement.sentAtNanos());
        }
        if (statement.kind() == Kind.SET_READ_ONLY && statement.server().waitingCommits() > 0) {
            readOnlySentAt.put(link, statement.sentAtNanos());
            readOnlyBlockedAt.put(statement.server(), loop.now());
        }
        recovery.filter(running -> running.kind() == RecoveryKind.PRIMARY)
                .ifPresent(failover -> checkIntent(statement, link, failover));
        if (statement.kind() == Kind.MAKE_WRITABLE && !statement.server().isWritable()) {
            checkSingleWriter(statement, recovery);
        }
    }

    /** A pause of the node or an outage of the server can delay the rest of a step that began under the lease. */
    private boolean hadLease(Statement statement) {
        SimNode node = simulation.node(statement.node());
        long sentAt = statement.sentAtNanos();
        long stepBegan = sentAt - STEP;
        if (node.tasks().pausedUntil() >= stepBegan && node.tasks().pausedAt() <= sentAt) {
            stepBegan = node.tasks().pausedAt() - STEP;
        }
        for (Faults.Period outage : simulation.faults().outages(statement.server())) {
            if (outage.until >= stepBegan && outage.from <= sentAt) {
                stepBegan = Math.min(stepBegan, outage.from - STEP);
            }
        }
        return node.log().hadLease(stepBegan, sentAt);
    }

    private boolean isFromDeposedPausedNode(Statement statement) {
        long pausedUntil = simulation.node(statement.node()).tasks().pausedUntil();
        return pausedUntil > 0
                && pausedUntil >= statement.sentAtNanos() - STEP
                && !simulation.raft().leader().equals(Optional.of(statement.node()));
    }

    private boolean isAllowedWithoutLease(Statement statement, Link link) {
        long window = simulation
                .configuration()
                .duration(RecoveryKeys.GRACEFUL_TAKEOVER_WINDOW_MILLISECONDS)
                .toNanos();
        Long opened = windowsOpenedAt.get(statement.node());
        boolean isRollback = opened != null && statement.sentAtNanos() - opened < window + ROLLBACK_AFTER_WINDOW;
        boolean isReconnect = stoppedForReconnect.contains(link);
        // ForcedReadOnly releases waiting commits as part of the step that sets read_only.
        Long fenceBegan = readOnlySentAt.get(link);
        boolean isFencing = fenceBegan != null && statement.sentAtNanos() - fenceBegan < RELEASE_OF_COMMITS;
        return switch (statement.kind()) {
            case MAKE_WRITABLE -> isRollback && statement.server().source().isEmpty();
            case KILL_CLIENTS -> isFencing && statement.server().isSetReadOnlyPending();
            case SET_SEMI_SYNC -> isRollback || (isFencing && statement.text().endsWith("source_enabled = false"));
            case START_REPLICATION, STOP_REPLICATION -> isReconnect || isRollback;
            case SET_NET_TIMEOUT ->
                isReconnect
                        || (netTimeoutSetAt.containsKey(link)
                                && statement.sentAtNanos() - netTimeoutSetAt.get(link)
                                        < (statement.server().isNetTimeoutLowered()
                                                ? TRIAL_LOGIN
                                                : START_WITH_LOW_TIMEOUT));
            default -> false;
        };
    }

    private void checkIntent(Statement statement, Link link, RecoveryRecord failover) {
        InstanceKey failed = failover.failure().key();
        // A resumed recovery relies on its predecessor's intent.
        List<RecoveryRecord.RecoveryIntent> intents = simulation.state().recoveries().involving(failed).stream()
                .filter(recovery -> recovery.failure().key().equals(failed))
                .flatMap(recovery -> recovery.undertaking().stream())
                .toList();
        boolean isPromotion = !link.server().equals(failed)
                && (statement.kind() == Kind.RESET_REPLICATION || statement.kind() == Kind.MAKE_WRITABLE);
        if (isPromotion
                && intents.stream().noneMatch(intent -> intent.successor().equals(Optional.of(link.server())))) {
            fail(Invariant.INTENT, statement, "before the log named it as the successor");
        }
        boolean isFreeze = statement.kind() == Kind.STOP_REPLICATION
                && statement.server().source().equals(Optional.of(failed))
                && !reconnects.contains(link);
        if (isFreeze && intents.isEmpty()) {
            fail(Invariant.INTENT, statement, "before the failover's intent was committed");
        }
    }

    private void checkSingleWriter(Statement statement, Optional<RecoveryRecord> recovery) {
        Faults faults = simulation.faults();
        SimTasks node = simulation.node(statement.node()).tasks();
        long recently = statement.sentAtNanos() - JUST_RETURNED;
        if (node.pausedUntil() > 0 && node.pausedUntil() >= statement.sentAtNanos() - STEP) {
            if (isFromDeposedPausedNode(statement)) {
                faults.madeWritableLate(statement.server());
            }
            return;
        }
        long since = node.pausedUntil() >= recently ? Math.min(recently, node.pausedAt() - JUST_RETURNED) : recently;
        for (SimServer other : simulation.servers()) {
            boolean hasResisted = recovery.filter(Invariants::isForced)
                    .filter(forced -> forced.failure().key().equals(other.key()))
                    .map(forced -> Invariants.nanos(forced.startedAt()))
                    .filter(start ->
                            faults.wasImpaired(other, start) || readOnlyBlockedAt.getOrDefault(other, -1L) >= start)
                    .isPresent();
            if (other != statement.server()
                    && other.isWritable()
                    && !faults.hadOutage(other, since)
                    && !hasResisted
                    && !isBeingFenced(other, recovery)) {
                fail(Invariant.SINGLE_WRITER, statement, "while " + other.name() + " is reachable and writable");
            }
        }
    }

    /** A candidate whose reply was lost counts as unreachable, and is fenced in the background. */
    private boolean isBeingFenced(SimServer server, Optional<RecoveryRecord> recovery) {
        return simulation.state().recoveries().servers().isFenced(server.key())
                && recovery.filter(running -> !running.failure().key().equals(server.key()))
                        .filter(running ->
                                simulation.faults().hadFailedStatement(server, Invariants.nanos(running.startedAt())))
                        .isPresent();
    }

    private void fail(Invariant invariant, Statement statement, String circumstance) {
        loop.fail(new InvariantViolation(
                invariant,
                statement.node() + " ran " + statement.text() + " on "
                        + statement.server().name() + " " + circumstance));
    }
}
