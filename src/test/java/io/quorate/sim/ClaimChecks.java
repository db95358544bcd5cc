package io.quorate.sim;

import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks {@link Invariant#CLAIM} for each statement. The sender names its claim, which is compared with
 * the committed records, so the checks use neither {@code Claims} nor any guard.
 */
final class ClaimChecks implements SimRaft.Listener {

    /** A step checks its claim once. The longest ordinary step then starts a replica, and waits for its I/O thread. */
    private static final long MAX_STEP_NANOS = Duration.ofMillis(300).toNanos();

    /** A forced reconnect is one step, which also waits for the I/O thread's attempt to connect. */
    private static final long MAX_RECONNECT_NANOS = Duration.ofSeconds(2).toNanos();

    /** MariaDB's default {@code rpl_semi_sync_slave_kill_conn_timeout}. */
    private static final long MAX_STOP_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long MAX_ROLLBACK_NANOS = Duration.ofSeconds(15).toNanos();

    private static final Set<Kind> FENCE_STATEMENTS =
            Set.of(Kind.SET_READ_ONLY, Kind.KILL_CLIENTS, Kind.SET_SEMI_SYNC, Kind.DISABLE_OFFLINE_MODE);

    private record Commit(long nanos, ReplicatedState state) {}

    private final Simulation simulation;
    private final EventLoop loop;
    private final List<Commit> commits = new ArrayList<>(List.of(new Commit(0, ReplicatedState.EMPTY)));

    ClaimChecks(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        commits.add(new Commit(loop.now(), transition.state()));
    }

    void check(Statement statement) {
        WriteClaim claim = statement.claim();
        // A begun step restores the timeout that it has lowered.
        if (statement.kind() == Kind.SET_NET_TIMEOUT) {
            return;
        }
        long start = stepStart(statement) - (claim.kind() == WriteClaim.Kind.RECONNECT ? MAX_RECONNECT_NANOS : 0);
        boolean wasAdmitted = false;
        for (int i = commits.size() - 1; i >= 0 && !wasAdmitted; i--) {
            Commit commit = commits.get(i);
            wasAdmitted = isAdmitted(statement, commit.state());
            if (commit.nanos() < start) {
                break;
            }
        }
        if (!wasAdmitted) {
            loop.fail(new InvariantViolation(
                    Invariant.CLAIM,
                    claim.kind() + " " + claim.holder() + " on " + statement.node() + " ran " + statement.text()
                            + " on " + statement.server().name() + " without a claim, or against a higher one"));
        }
    }

    private boolean isAdmitted(Statement statement, ReplicatedState state) {
        InstanceKey server = statement.server().key();
        List<RecoveryRecord> recoveries = state.recoveries().running();
        boolean isRecovering = recoveries.stream()
                .anyMatch(recovery -> recovery.failure().key().equals(server)
                        || recovery.failure().replicas().contains(server));
        boolean isLocked = Optional.ofNullable(state.metadata().maintenances().get(server))
                .filter(record -> record.isActiveAt(EventLoop.START.plusNanos(statement.sentAtNanos())))
                .isPresent();
        return switch (statement.claim().kind()) {
            case FENCE, ISOLATION_FENCE, WITHOUT_LEADER -> FENCE_STATEMENTS.contains(statement.kind());
            case RECOVERY ->
                recoveries.stream()
                                .anyMatch(recovery -> recovery.uid()
                                                .equals(statement.claim().holder())
                                        && simulation
                                                .checkedCluster(statement.server())
                                                .contains(recovery.failure().key()))
                        || isRollbackOfDeposedLeader(statement, state);
            case RECONNECT ->
                recoveries.stream()
                        .noneMatch(recovery -> statement
                                        .server()
                                        .source()
                                        .equals(Optional.of(recovery.failure().key()))
                                && recovery.intent().isPresent()
                                && !isTakeoverOfImpairedPrimary(recovery));
            case OPERATION -> !isRecovering && isLocked;
            case JOB ->
                !isRecovering
                        && !isLocked
                        && state.jobRegistry().jobs().stream()
                                .flatMap(job -> job.clusters().stream())
                                .filter(work -> work.isHeld() || work.needsCleanUp())
                                .flatMap(work -> work.steps().stream())
                                .anyMatch(step -> simulation
                                        .checkedCluster(statement.server())
                                        .contains(step.server()));
            case REPAIR -> !isRecovering && !isLocked;
        };
    }

    /** {@link Invariant#LEASE} limits what such a node may do, and for how long. */
    private static boolean isRollbackOfDeposedLeader(Statement statement, ReplicatedState state) {
        return state.recoveries().recoveries().stream()
                .anyMatch(recovery -> recovery.isPlanned()
                        && recovery.uid().equals(statement.claim().holder())
                        && recovery.acknowledgement().isPresent()
                        && recovery.ended()
                                .filter(end ->
                                        statement.sentAtNanos() - Invariants.toSimulatedNanos(end) < MAX_ROLLBACK_NANOS)
                                .isPresent());
    }

    /** A pause of the node or an outage of the server can delay the rest of a step that was admitted. */
    private long stepStart(Statement statement) {
        SimTasks node = simulation.node(statement.node()).tasks();
        long start = statement.sentAtNanos() - MAX_STEP_NANOS;
        if (node.pausedUntil() >= start) {
            start = Math.min(start, node.pausedAt() - MAX_STEP_NANOS);
        }
        for (Faults.OutagePeriod outage : simulation.faults().outages(statement.server())) {
            if (outage.endNanos >= start) {
                start = Math.min(start, outage.startNanos - MAX_STEP_NANOS);
            }
        }
        return start;
    }

    /**
     * The takeover may be waiting for the primary, whose failure only a reconnect can confirm. The reconnect may have
     * begun during an outage that ended just before the takeover.
     */
    private boolean isTakeoverOfImpairedPrimary(RecoveryRecord recovery) {
        return recovery.isPlanned()
                && simulation
                        .faults()
                        .wasImpaired(
                                simulation.network().server(recovery.failure().key()),
                                Invariants.toSimulatedNanos(recovery.startedAt()) - MAX_STOP_NANOS);
    }
}
