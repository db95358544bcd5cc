package io.quorate.sim;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.proxies.ProxyState;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The faults that hit a cluster, its proxy or the nodes during an incident. Only {@link #finish} blocks. */
final class ExtraFaults {

    /** About the number of proposals, statements and hooks in a failover of four servers. */
    static final int TYPICAL_FAILOVER_STEPS = 45;

    private final Simulation sim;
    private final Faults faults;
    private final Dice dice;
    private final ScenarioCluster cluster;
    private boolean isFinished;
    private long lastTimerNanos;

    ExtraFaults(Simulation sim, Dice dice, ScenarioCluster cluster) {
        this.sim = sim;
        this.faults = sim.faults();
        this.dice = dice;
        this.cluster = cluster;
    }

    /** Schedules up to two faults for the next steps, plus {@link Simulation#addedFaults}. */
    void schedule(int stepCount) {
        for (int left = dice.pick(List.of(0, 0, 0, 1, 1, 1, 1, 2)) + sim.addedFaults; left > 0; left--) {
            atStep(dice.between(1, stepCount), dice.oneIn(2) ? this::failNode : this::failServerOrProxy);
        }
        if (dice.oneIn(12)) {
            inject(Coverage.LAGGING_FOLLOWERS, () -> faults.lagFollowers(dice.millis(500, 10_000)));
        }
    }

    /** Does not count the steps of another cluster's recovery. */
    void atStep(int step, Runnable fault) {
        faults.atStep(
                step,
                () -> !isFinished
                        && (sim.state().recoveries().running().isEmpty()
                                || !cluster.checked().runningRecoveries().isEmpty()),
                fault);
    }

    void after(Duration delay, Runnable fault) {
        lastTimerNanos = Math.max(lastTimerNanos, sim.clock().nanoTime() + delay.toNanos());
        faults.runAfter(delay, fault);
    }

    /** Drops the faults that have not begun, and waits for those that end by themselves. */
    void finish() {
        isFinished = true;
        cluster.checked().servers().forEach(server -> server.setApplyTime(SimServer.APPLY_TIME));
        while (sim.clock().nanoTime() <= lastTimerNanos) {
            sim.sleep(Duration.ofNanos(lastTimerNanos - sim.clock().nanoTime() + 1));
        }
    }

    // Nodes

    void failNode() {
        switch (dice.between(1, 10)) {
            case 1, 2, 3 -> crashLeader(dice.millis(100, 5_000));
            case 4, 5 -> inject(Coverage.LEADER_TRANSFER, faults::transferLeadership);
            case 6 -> inject(Coverage.LEADER_ISOLATION, () -> faults.isolateLeader(dice.millis(500, 6_000)));
            case 7 -> inject(Coverage.LEADER_PAUSE, () -> faults.pauseLeader(dice.millis(200, 5_000)));
            case 8 -> inject(Coverage.LOST_LEASE, () -> faults.suspendLease(dice.millis(50, 1_900)));
            default -> inject(Coverage.UNKNOWN_OUTCOME, () -> faults.loseNextProposalOutcome(dice.oneIn(2)));
        }
    }

    private void crashLeader(Duration downtime) {
        inject(Coverage.LEADER_CRASH, () -> faults.crashLeader(downtime));
    }

    /** The leader crashes during the recovery, and so does the leader that resumes the recovery. */
    void crashLeaderTwice() {
        Consumer<Change> crashSoon = change -> atStep(dice.between(1, 14), () -> crashLeader(dice.millis(100, 1_000)));
        onFirstCommit(RecoveryChange.RegisterRecovery.class::isInstance, crashSoon);
        onFirstCommit(RecoveryChange.ReplaceRecovery.class::isInstance, crashSoon);
    }

    // Servers and proxies

    private void failServerOrProxy() {
        if (cluster.proxy().isPresent() && dice.oneIn(4)) {
            failProxy(cluster.proxy().get());
        } else if (dice.oneIn(3)) {
            failNextStatement(statement -> true);
        } else if (dice.oneIn(5)) {
            SimServer primary = cluster.primary();
            beginOutage(primary, outageVisibleToReplicas());
            after(dice.millis(100, 8_000), () -> restorePrimary(primary));
        } else {
            failReplica();
        }
    }

    private void failProxy(SimProxy proxy) {
        SimProxy.Health health = dice.pick(List.of(SimProxy.Health.DEAD, SimProxy.Health.HUNG));
        sim.traceSetup("the proxy of " + cluster.name() + " is " + health);
        inject(Coverage.PROXY_FAILURE, () -> proxy.setHealth(health));
        after(dice.millis(100, 5_000), () -> {
            sim.traceSetup("the proxy of " + cluster.name() + " is back");
            if (health == SimProxy.Health.DEAD) {
                proxy.overwrite(new ProxyState(List.of(), List.of(), false));
            }
            proxy.setHealth(SimProxy.Health.UP);
        });
    }

    void failNextStatement(Predicate<Statement> condition) {
        StatementOutcome outcome = dice.pick(List.of(
                StatementOutcome.LOSE_REPLY,
                StatementOutcome.LOSE_REQUEST,
                StatementOutcome.FAIL,
                StatementOutcome.DELAY,
                StatementOutcome.DELAY));
        Predicate<Statement> isHit =
                statement -> !isFinished && cluster.checked().contains(statement.server()) && condition.test(statement);
        faults.beforeStatement(isHit, () -> {
            sim.recordCoverage(outcome);
            if (outcome == StatementOutcome.DELAY && dice.oneIn(2)) {
                after(dice.millis(1, 500), this::failNode);
            }
        });
        faults.onStatement(isHit, outcome);
    }

    /** Often picks the candidate, because its failure is the hardest to recover from. */
    void failReplica() {
        List<RecoveryRecord> running = cluster.checked().runningRecoveries();
        List<SimServer> others = cluster.checked().servers().stream()
                .filter(server -> server != cluster.primary())
                .toList();
        SimServer replica = running.stream()
                .flatMap(recovery -> recovery.intent().stream())
                .flatMap(intent -> intent.successor().stream())
                .findFirst()
                .filter(candidate -> dice.oneIn(2))
                .map(sim.network()::server)
                .orElseGet(() -> dice.pick(others));
        if (!running.isEmpty()) {
            sim.recordCoverage(Coverage.SECOND_FAILURE);
        }
        beginOutage(replica, dice.oneIn(4) ? Outage.KILL : dice.pick(List.of(Outage.values())));
        if (!dice.oneIn(4)) {
            int lostTransactions = dice.oneIn(3) ? dice.between(1, 5) : 0;
            after(dice.millis(100, 8_000), () -> faults.restart(replica.name(), false, lostTransactions));
        }
    }

    /** The first candidate restarts without its last transactions. */
    void restartCandidate() {
        onFirstCommit(change -> candidateIn(change).isPresent(), change -> {
            SimServer candidate = sim.network().server(candidateIn(change).orElseThrow());
            Duration killDelay = dice.millis(0, 300);
            after(killDelay, () -> beginOutage(candidate, Outage.KILL));
            after(
                    killDelay.plus(dice.millis(100, 1_000)),
                    () -> faults.restart(candidate.name(), /* isWritable= */ false, dice.between(1, 5)));
        });
    }

    private Optional<InstanceKey> candidateIn(Change change) {
        return change instanceof RecoveryChange.RecordIntent intent
                ? intent.intent().successor().filter(cluster.checked()::contains)
                : Optional.empty();
    }

    /** Does nothing to a server that is down for a planned restart. */
    void beginOutage(SimServer server, Outage outage) {
        if (server.isRunning()) {
            faults.beginOutage(server.name(), outage);
        }
    }

    /** Ends the outage of a server that is or was the primary. Its option file may lack {@code read_only}. */
    void restorePrimary(SimServer primary) {
        faults.restart(primary.name(), dice.oneIn(2), dice.oneIn(5) ? dice.between(1, 5) : 0);
    }

    Outage outageVisibleToReplicas() {
        return dice.pick(List.of(Outage.KILL, Outage.KILL, Outage.KILL, Outage.POWER_OFF, Outage.HANG, Outage.ISOLATE));
    }

    private void inject(Coverage event, Runnable fault) {
        sim.recordCoverage(event);
        fault.run();
    }

    private void onFirstCommit(Predicate<Change> condition, Consumer<Change> action) {
        sim.raft().listen(new SimRaft.Listener() {
            private boolean hasTriggered;

            @Override
            public void committed(String node, Change change, Transition transition) {
                if (!hasTriggered && !isFinished && transition.outcome().isDone() && condition.test(change)) {
                    hasTriggered = true;
                    action.accept(change);
                }
            }
        });
    }
}
