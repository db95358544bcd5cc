package io.quorate.sim;

import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.WaitEnd;
import java.time.Duration;
import java.util.List;

/** The incident in which a lossless primary reports commits as successful although no replica has them. */
final class EndedWaitIncidents {

    /** The link stays cut for longer than a replica may take to notice the end of the process. */
    private static final Duration REPLICAS_CUT_OFF = Duration.ofSeconds(12);

    private final Stage stage;
    private final Simulation sim;
    private final Faults faults;
    private final Dice dice;
    private final SimServer primary;

    EndedWaitIncidents(Stage stage) {
        this.stage = stage;
        this.sim = stage.sim();
        this.faults = stage.faults();
        this.dice = stage.dice();
        this.primary = stage.cluster().primary();
    }

    /** Blocks. The waits end before, during or after the failover. */
    void cutOffAndEndWaits() {
        if (dice.oneIn(5)) {
            stage.extraFaults().atStep(dice.between(1, 60), stage.extraFaults()::failNode);
        }
        boolean isSeenByNodes = dice.oneIn(4);
        if (isSeenByNodes) {
            stage.cluster().replicas().forEach(replica -> faults.delayReceiver(replica.name(), REPLICAS_CUT_OFF));
        } else {
            faults.beginOutage(primary.name(), Outage.ISOLATE);
        }
        // No probe can tell a shorter outage from a plain crash. The guarantees list that case.
        sim.sleep(dice.millis(2_000, 5_000));
        WaitEnd way = dice.pick(List.of(WaitEnd.values()));
        faults.endWaits(primary.name(), way);
        sim.sleep(dice.millis(0, 1_000));
        if (way == WaitEnd.SHUTDOWN || !dice.oneIn(3)) {
            if (way == WaitEnd.SHUTDOWN && !dice.oneIn(4)) {
                primary.finishShutdown();
            } else {
                primary.kill();
            }
            faults.endOutage(primary.name());
            faults.beginOutage(primary.name(), dice.oneIn(3) ? Outage.POWER_OFF : Outage.KILL);
        }
        if (!dice.oneIn(4)) {
            stage.awaitRecoveries();
        }
        sim.sleep(dice.millis(0, 2_000));
        if (dice.oneIn(3)) {
            primary.logStatements();
        }
        faults.endOutage(primary.name());
        sim.sleep(REPLICAS_CUT_OFF);
    }
}
