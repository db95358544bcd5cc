package io.quorate.sim;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;

/** The incidents that begin on the replicas. The methods block. */
final class ReplicaIncidents {

    private final Stage stage;
    private final Simulation sim;
    private final Faults faults;
    private final Dice dice;
    private final ExtraFaults extraFaults;
    private final List<SimServer> replicas;

    ReplicaIncidents(Stage stage) {
        this.stage = stage;
        this.sim = stage.sim();
        this.faults = stage.faults();
        this.dice = stage.dice();
        this.extraFaults = stage.extraFaults();
        this.replicas = stage.cluster().replicas();
    }

    /** The operator waits until a replica replicates again before restarting the next. */
    void restartReplicas() {
        if (dice.oneIn(3)) {
            extraFaults.schedule(ExtraFaults.TYPICAL_FAILOVER_STEPS / 2);
        }
        for (SimServer replica : replicas) {
            extraFaults.beginOutage(replica, Outage.KILL);
            sim.sleep(dice.millis(200, 3_000));
            faults.endOutage(replica.name());
            sim.waitUntil(replica::isReplicating, Duration.ofSeconds(10));
            sim.sleep(dice.millis(0, 3_000));
        }
    }

    void breakThreads() {
        RepairChecks checks = new RepairChecks(sim, stage.cluster());
        for (SimServer replica : replicas) {
            faults.shortenConnectionAttempts(replica.name());
        }
        SimServer busyReplica = dice.pick(replicas);
        if (replicas.size() > 1 && dice.oneIn(3)) {
            stage.operator().stopReplica(busyReplica, ReplicationThreads.SQL);
            checks.expectLeftStopped(busyReplica);
        } else if (dice.oneIn(3)) {
            checks.setBackupRunning(busyReplica, true);
        }
        SimServer primary = stage.cluster().primary();
        int failoverRound = dice.between(1, 8);
        for (int round = 1; round <= 3; round++) {
            breakThread(dice.pick(replicas), checks);
            sim.sleep(dice.millis(100, 10_000));
            if (round == failoverRound) {
                extraFaults.beginOutage(primary, Outage.KILL);
                stage.awaitRecoveries();
                extraFaults.after(dice.millis(0, 10_000), () -> faults.endOutage(primary.name()));
            }
        }
        checks.setBackupRunning(busyReplica, false);
        extraFaults.finish();
        checks.awaitRepairedOrReported(replicas);
    }

    private void breakThread(SimServer replica, RepairChecks checks) {
        switch (dice.between(1, 6)) {
            case 1 -> extraFaults.atStep(dice.between(1, 11), extraFaults::failNode);
            case 2 -> extraFaults.failNextStatement(checks::isOfRepair);
            default -> {}
        }
        switch (dice.between(1, 5)) {
            case 1 -> {
                faults.setLoginRefused(replica.name(), true);
                faults.delayReceiver(replica.name(), Duration.ofSeconds(5));
                extraFaults.after(dice.millis(8_000, 15_000), () -> faults.setLoginRefused(replica.name(), false));
            }
            case 2, 3 -> {
                sim.traceSetup(replica + " runs into lock wait timeouts");
                replica.setLockWaitTimeouts(dice.between(1, 2));
            }
            case 4 -> {
                Duration duration = dice.millis(10_000, 16_000);
                faults.delayReceiver(replica.name(), duration);
                extraFaults.after(duration, () -> {});
            }
            default -> {
                extraFaults.beginOutage(replica, dice.oneIn(2) ? Outage.KILL : Outage.ISOLATE);
                extraFaults.after(dice.millis(5_000, 15_000), () -> faults.endOutage(replica.name()));
            }
        }
    }
}
