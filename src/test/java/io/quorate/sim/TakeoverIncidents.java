package io.quorate.sim;

import static io.quorate.sim.ExtraFaults.TYPICAL_FAILOVER_STEPS;

import io.quorate.config.hooks.HookPoint;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The incidents in which an operator replaces the primary. The methods block. */
final class TakeoverIncidents {

    private static final Duration SLOW_HOOK = Duration.ofSeconds(45);
    private static final Duration START_TIME = Duration.ofSeconds(2);

    private final Stage stage;
    private final Simulation sim;
    private final Dice dice;
    private final ExtraFaults extraFaults;
    private final SimServer primary;
    private final Optional<String> target;

    TakeoverIncidents(Stage stage) {
        this.stage = stage;
        this.sim = stage.sim();
        this.dice = stage.dice();
        this.extraFaults = stage.extraFaults();
        this.primary = stage.cluster().primary();
        this.target = Optional.of(dice.pick(stage.cluster().replicas()).name()).filter(host -> dice.oneIn(2));
    }

    void takeOver() {
        if (dice.oneIn(6)) {
            killPrimaryDuringHook();
            return;
        }
        stage.makeReplicasLag();
        extraFaults.schedule(TYPICAL_FAILOVER_STEPS);
        if (isKnownToLeader()) {
            await(sim.takeOver(primary.name(), target));
        }
        if (dice.oneIn(4)) {
            sim.sleep(dice.millis(0, 2_000));
            FailureIncidents.restartWritable(stage, primary);
        }
    }

    private void killPrimaryDuringHook() {
        if (!isKnownToLeader()) {
            return;
        }
        long earlierRuns = hookRuns();
        sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, SLOW_HOOK, values -> true);
        CompletableFuture<?> result = sim.takeOver(primary.name(), target);
        sim.waitUntil(() -> hookRuns() > earlierRuns || result.isDone(), START_TIME);
        sim.hooks().set(HookPoint.PRE_GRACEFUL_TAKEOVER, Duration.ofMillis(5), values -> true);
        sim.sleep(dice.millis(0, 2_000));
        if (!result.isDone()) {
            sim.recordCoverage(Coverage.FAILURE_DURING_TAKEOVER);
        }
        extraFaults.beginOutage(primary, Outage.KILL);
        stage.awaitNoRunningRecovery();
    }

    private long hookRuns() {
        return sim.hooks().runs().stream()
                .filter(run -> run.point() == HookPoint.PRE_GRACEFUL_TAKEOVER)
                .count();
    }

    void forceFailover() {
        stage.makeReplicasLag();
        if (dice.oneIn(3)) {
            extraFaults.beginOutage(primary, dice.pick(List.of(Outage.values())));
        }
        extraFaults.schedule(TYPICAL_FAILOVER_STEPS);
        if (dice.oneIn(10)) {
            extraFaults.restartCandidate();
        }
        if (target.isPresent()) {
            stage.cluster().acceptLoss();
        }
        if (isKnownToLeader()) {
            await(sim.forceFailover(primary.name(), target));
        }
        extraFaults.restorePrimary(primary);
    }

    /** A node that has just restarted may not know the cluster yet. */
    private boolean isKnownToLeader() {
        return sim.awaitLeader().view().clusterOf(primary.key()).isPresent();
    }

    private void await(CompletableFuture<?> result) {
        sim.waitUntil(result::isDone, START_TIME);
        stage.awaitNoRunningRecovery();
    }
}
