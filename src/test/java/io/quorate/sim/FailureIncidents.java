package io.quorate.sim;

import static io.quorate.sim.ExtraFaults.TYPICAL_FAILOVER_STEPS;

import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.RelayLogStall;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The incidents in which a source fails, or seems to fail. The methods block. */
final class FailureIncidents {
    /** Lower seeds keep their faults, because tests and mutants name them. */
    private static final long FIRST_SEED_WITH_STALLED_REPLICAS = 4_000_000;

    private final Stage stage;
    private final Simulation sim;
    private final Faults faults;
    private final Dice dice;
    private final ExtraFaults extraFaults;
    private final SimServer primary;

    FailureIncidents(Stage stage) {
        this.stage = stage;
        this.sim = stage.sim();
        this.faults = stage.faults();
        this.dice = stage.dice();
        this.extraFaults = stage.extraFaults();
        this.primary = stage.cluster().primary();
    }

    void failPrimary() {
        if (failsPrimaryBesideStalledReplica()) {
            return;
        }
        List<SimServer> acknowledgers = stage.cluster().replicas().stream()
                .filter(replica ->
                        replica.isRunning() && replica.instance().semiSync().replicaActive())
                .toList();
        if (stage.episode().strainsSemiSync() && primary.isSemiSyncActive() && !acknowledgers.isEmpty()) {
            Duration timeout = primary.instance().semiSync().sourceTimeout();
            if (timeout.toMinutes() == 0) {
                failPrimaryAfterFallback(timeout);
            } else {
                failPrimaryWithAcknowledger(dice.pick(acknowledgers));
            }
            return;
        }
        stage.makeReplicasLag();
        Optional<ReadinessCheck> forecast = ReadinessCheck.forecast(sim, stage.cluster());
        extraFaults.schedule(TYPICAL_FAILOVER_STEPS);
        if (dice.oneIn(10)) {
            extraFaults.restartCandidate();
        }
        if (dice.oneIn(16)) {
            extraFaults.crashLeaderTwice();
        }
        extraFaults.beginOutage(primary, extraFaults.outageVisibleToReplicas());
        if (dice.oneIn(10)) {
            extraFaults.failReplica();
        }
        int returnChoice = dice.between(1, 10);
        if (returnChoice == 1) {
            extraFaults.after(dice.millis(100, 10_000), () -> extraFaults.restorePrimary(primary));
        } else if (returnChoice == 2) {
            extraFaults.atStep(dice.between(1, TYPICAL_FAILOVER_STEPS), () -> extraFaults.restorePrimary(primary));
        }
        RecoveryCheck.run(sim, stage.cluster());
        stage.awaitRecoveries();
        forecast.ifPresent(ReadinessCheck::check);
        if (returnChoice <= 7) {
            sim.sleep(dice.millis(0, 3_000));
            extraFaults.restorePrimary(primary);
            sim.sleep(dice.millis(0, 1_000));
            if (dice.oneIn(6)) {
                restartWritable(stage, primary);
            }
        }
    }

    /** Returns whether this episode has drawn that incident. The stalled replica may be the only one with the last commits. */
    private boolean failsPrimaryBesideStalledReplica() {
        Dice ownDice = new Dice(new SplittableRandom(stage.episode().seed() + 5));
        List<SimServer> replicas = primary.connectedReplicas();
        if (sim.seed < FIRST_SEED_WITH_STALLED_REPLICAS || replicas.size() < 2 || !ownDice.oneIn(4)) {
            return false;
        }
        stage.makeReplicasLag();
        SimServer stalled = ownDice.pick(replicas);
        RelayLogStall stall = ownDice.pick(List.of(RelayLogStall.values()));
        sim.traceSetup(stalled + " cannot write its relay log: " + stall);
        stalled.stallRelayLog(stall);
        sim.sleep(ownDice.millis(0, 12_000));
        int earlierRecoveries = stage.cluster().checked().recoveries().size();
        extraFaults.beginOutage(primary, extraFaults.outageVisibleToReplicas());
        sim.waitUntil(() -> stage.cluster().checked().recoveries().size() > earlierRecoveries, Duration.ofSeconds(15));
        sim.sleep(ownDice.millis(0, 10_000));
        sim.traceSetup(stalled + " can write again");
        stalled.resumeRelayLog();
        stage.awaitRecoveries();
        return true;
    }

    /** Semi-sync times out, and the primary fails with commits that no replica has received. */
    private void failPrimaryAfterFallback(Duration timeout) {
        Optional<ReadinessCheck> forecast = ReadinessCheck.forecast(sim, stage.cluster());
        stage.cluster().replicas().forEach(replica -> faults.delayReceiver(replica.name(), timeout.plusSeconds(2)));
        sim.sleep(timeout.plus(dice.millis(500, 1_500)));
        faults.kill(primary.name());
        stage.awaitRecoveries();
        forecast.ifPresent(ReadinessCheck::check);
    }

    /** The last commits reach only one relay log. That replica fails too, and may return without them. */
    private void failPrimaryWithAcknowledger(SimServer acknowledger) {
        faults.slowApplier(acknowledger.name(), dice.millis(200, 900));
        stage.cluster().replicas().stream()
                .filter(replica -> replica != acknowledger)
                .forEach(replica -> faults.delayReceiver(replica.name(), dice.millis(1_000, 2_000)));
        sim.sleep(dice.millis(300, 900));
        faults.kill(primary.name());
        faults.kill(acknowledger.name());
        if (!dice.oneIn(3)) {
            sim.sleep(dice.millis(5, 200));
            faults.restart(acknowledger.name(), /* isWritable= */ false, /* lostTransactions= */ 1);
        }
        stage.awaitRecoveries();
    }

    /**
     * Restarts a former primary with {@code read_only} off. The recovery has stopped trying to fence the server by
     * then, so only the reconciler can set it read-only.
     */
    static void restartWritable(Stage stage, SimServer oldPrimary) {
        Faults faults = stage.faults();
        if (oldPrimary != stage.cluster().primary()
                && oldPrimary.isUp()
                && oldPrimary.isReadOnly()
                && faults.ongoingOutage(oldPrimary).isEmpty()) {
            faults.kill(oldPrimary.name());
            stage.sim().sleep(stage.dice().millis(100, 1_000));
            faults.restart(oldPrimary.name(), /* isWritable= */ true, 0);
        }
    }

    void restartPrimary() {
        extraFaults.schedule(TYPICAL_FAILOVER_STEPS);
        faults.kill(primary.name());
        sim.sleep(dice.millis(5, 80));
        faults.restart(primary.name(), dice.oneIn(5), dice.oneIn(4) ? dice.between(1, 5) : 0);
        stage.awaitRecoveries();
    }

    void stallPrimary() {
        if (dice.oneIn(2)) {
            extraFaults.schedule(TYPICAL_FAILOVER_STEPS);
        }
        faults.beginOutage(primary.name(), dice.pick(List.of(Outage.HANG, Outage.HANG, Outage.ISOLATE)));
        sim.sleep(dice.oneIn(4) ? dice.millis(100, 900) : dice.millis(900, 7_500));
        faults.endOutage(primary.name());
        stage.awaitNoRunningRecovery();
    }

    void raiseFalseAlarm() {
        extraFaults.schedule(TYPICAL_FAILOVER_STEPS);
        switch (dice.between(1, 3)) {
            case 1 -> faults.beginOutage(primary.name(), Outage.CUT_FROM_NODES);
            case 2 -> faults.beginOutage(primary.name(), Outage.CUT_FROM_LEADER);
            default -> extraFaults.failReplica();
        }
        sim.sleep(dice.millis(100, 12_000));
        faults.endOutage(primary.name());
    }

    void isolateDataCenter() {
        Duration duration = dice.millis(2_000, 14_000);
        sim.nodeNames().stream()
                .filter(node -> Simulation.dataCenterOf(node).equals(primary.dataCenter()))
                .forEach(node -> faults.isolateDataCenter(node, stage.cluster().checked(), duration));
        sim.sleep(duration.plusMillis(1));
        stage.awaitNoRunningRecovery();
    }

    void failIntermediateSource() {
        List<SimServer> replicas = stage.cluster().replicas();
        SimServer source = replicas.stream()
                .filter(replica -> !replica.connectedReplicas().isEmpty())
                .findFirst()
                .orElse(replicas.get(0));
        extraFaults.schedule(TYPICAL_FAILOVER_STEPS);
        faults.beginOutage(source.name(), extraFaults.outageVisibleToReplicas());
        stage.awaitRecoveries();
        if (dice.oneIn(2)) {
            faults.endOutage(source.name());
        }
    }
}
