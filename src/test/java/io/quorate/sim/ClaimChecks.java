package io.quorate.sim;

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
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks {@link Invariant#CLAIM} for each statement. The sender is found on the call stack, and the claims are read from
 * the committed records, so the checks use neither {@code Claims} nor any guard.
 */
final class ClaimChecks implements SimRaft.Listener {

    /** A step checks its claim once. The longest ordinary step then starts a replica, and waits for its I/O thread. */
    private static final long MAX_STEP_NANOS = Duration.ofMillis(300).toNanos();

    /** A forced reconnect is one step, which also waits for the I/O thread's attempt to connect. */
    private static final long MAX_RECONNECT_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long MAX_ROLLBACK_NANOS = Duration.ofSeconds(15).toNanos();

    private static final ThreadLocal<String> INHERITED_SENDER = ThreadLocal.withInitial(() -> "");
    private static final StackWalker STACK = StackWalker.getInstance();
    private static final List<String> HELPER_PACKAGES =
            List.of("io.quorate.sim.", "io.quorate.base.concurrent.", "io.quorate.adapters.mysql.");
    private static final String EXECUTOR_PACKAGE = "io.quorate.control.act.operations.executor.";

    private record Commit(long nanos, ReplicatedState state) {}

    private final Simulation simulation;
    private final EventLoop loop;
    private final List<Commit> commits = new ArrayList<>(List.of(new Commit(0, ReplicatedState.EMPTY)));

    ClaimChecks(Simulation simulation, EventLoop loop) {
        this.simulation = simulation;
        this.loop = loop;
    }

    /** {@code PlanExecutor} runs its steps in tasks of their own. These tasks remember who started the plan. */
    static Runnable withSender(Runnable task) {
        if (!STACK.walk(frames -> productClasses(frames).findFirst()).orElse("").startsWith(EXECUTOR_PACKAGE)) {
            return task;
        }
        String sender = sender();
        return () -> {
            INHERITED_SENDER.set(sender);
            try {
                task.run();
            } finally {
                INHERITED_SENDER.remove();
            }
        };
    }

    /** The class that has sent the current statement or started its plan. */
    private static String sender() {
        return STACK.walk(frames -> productClasses(frames)
                        .filter(name -> !name.startsWith(EXECUTOR_PACKAGE))
                        .findFirst())
                .orElseGet(INHERITED_SENDER::get);
    }

    private static Stream<String> productClasses(Stream<StackWalker.StackFrame> frames) {
        return frames.map(StackWalker.StackFrame::getClassName)
                .filter(name -> name.startsWith("io.quorate.")
                        && HELPER_PACKAGES.stream().noneMatch(name::startsWith));
    }

    @Override
    public void committed(String node, Change change, Transition transition) {
        commits.add(new Commit(loop.now(), transition.state()));
    }

    void check(Statement statement) {
        String sender = sender();
        if (isException(sender, statement)) {
            return;
        }
        long start = stepStart(statement)
                - (sender.startsWith("io.quorate.control.act.reconcile.ReplicaReconnect") ? MAX_RECONNECT_NANOS : 0);
        boolean wasAdmitted = false;
        for (int i = commits.size() - 1; i >= 0 && !wasAdmitted; i--) {
            Commit commit = commits.get(i);
            wasAdmitted = isAdmitted(sender, statement, commit.state());
            if (commit.nanos() < start) {
                break;
            }
        }
        if (!wasAdmitted) {
            loop.fail(new InvariantViolation(
                    Invariant.CLAIM,
                    sender + " on " + statement.node() + " ran " + statement.text() + " on "
                            + statement.server().name() + " without a claim, or against a higher one"));
        }
    }

    /** Fencing waits for no claim, and a begun step restores what it has lowered or stopped. */
    private static boolean isException(String sender, Statement statement) {
        return sender.startsWith("io.quorate.control.act.recovery.run.FenceAttempt")
                || sender.startsWith("io.quorate.control.act.reconcile.FenceAction")
                || sender.startsWith("io.quorate.control.diagnose.supervision.isolation.")
                || statement.kind() == Kind.SET_READ_ONLY
                || statement.kind() == Kind.SET_NET_TIMEOUT;
    }

    private static boolean isAdmitted(String sender, Statement statement, ReplicatedState state) {
        InstanceKey server = statement.server().key();
        List<RecoveryRecord> recoveries = state.recoveries().running();
        if (sender.startsWith("io.quorate.control.act.recovery.run.")) {
            return recoveries.stream().anyMatch(recovery -> recovery.node().equals(statement.node()))
                    || isRollbackOfDeposedLeader(statement, state);
        }
        Predicate<RecoveryRecord> involvesServer =
                recovery -> recovery.failure().key().equals(server)
                        || recovery.failure().replicas().contains(server);
        if (sender.startsWith("io.quorate.control.act.reconcile.ReplicaReconnect")) {
            // A reconnect gathers the evidence for a failover, so it yields only to the recovery of its own source.
            return recoveries.stream()
                    .noneMatch(recovery -> statement
                                    .server()
                                    .source()
                                    .equals(Optional.of(recovery.failure().key()))
                            && recovery.intent().isPresent());
        }
        if (recoveries.stream().anyMatch(involvesServer)) {
            return false;
        }
        boolean isLocked = Optional.ofNullable(state.metadata().maintenances().get(server))
                .filter(record -> record.isActiveAt(EventLoop.START.plusNanos(statement.sentAtNanos())))
                .isPresent();
        if (sender.startsWith("io.quorate.control.act.operations.run.")
                || sender.startsWith("io.quorate.control.act.reconcile.IsolationAction")) {
            return isLocked;
        }
        if (sender.startsWith("io.quorate.control.act.jobs.")) {
            return !isLocked
                    && state.jobRegistry().jobs().stream()
                            .flatMap(job -> job.clusters().stream())
                            .anyMatch(work -> work.isHeld() || work.needsCleanUp());
        }
        return sender.startsWith("io.quorate.control.act.reconcile.") && !isLocked;
    }

    /** {@link Invariant#LEASE} limits what such a node may do, and for how long. */
    private static boolean isRollbackOfDeposedLeader(Statement statement, ReplicatedState state) {
        return state.recoveries().recoveries().stream()
                .anyMatch(recovery -> recovery.isPlanned()
                        && recovery.node().equals(statement.node())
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
}
