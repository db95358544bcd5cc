package io.quorate.recovery.plan;

import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The steps that cut replicas off and read them. */
final class FreezeSteps {

    /** Enough to see that nothing but a transaction that was cut off is left. */
    private static final Duration A_LOOK = Duration.ofSeconds(1);

    private final Duration patience;
    private final boolean waitsForAll;

    /**
     * @param patience how long a replica may apply its relay logs where that has to be waited for
     * @param waitsForAll whether it is waited for on each; otherwise only where a replica cannot tell what it received
     */
    FreezeSteps(Duration patience, boolean waitsForAll) {
        this.patience = patience;
        this.waitsForAll = waitsForAll;
    }

    Freeze freeze(Contenders contenders) {
        List<Strand> freezing = new ArrayList<>();
        List<Strand> patient = new ArrayList<>();
        List<Strand> thawing = new ArrayList<>();
        for (Contender contender : contenders.all()) {
            freezing.add(freezing(contender, true));
            patient.add(freezing(contender, false));
            if (!contender.wasStopped()) {
                thawing.add(Strand.of(
                        contender.key(),
                        Strand.IfItFails.NOTE,
                        new Step.StartReplication(
                                contender.key(), contender.channel().name(), threads(contender))));
            }
        }
        String purpose = "Stop the replicas' I/O threads and read their positions";
        return new Freeze(
                Plan.of(new Stage(purpose, freezing)),
                Plan.of(new Stage(purpose, patient)),
                Plan.of(new Stage("Restart the replicas' I/O threads", thawing)));
    }

    /** A candidate that could not be promoted may have been stopped altogether. */
    private static Step.Threads threads(Contender contender) {
        return contender.channel().sqlThread().isRunning() ? Step.Threads.BOTH : Step.Threads.IO;
    }

    /**
     * @param isBrief whether an I/O thread that does not stop soon is left to stop by itself
     */
    private Strand freezing(Contender contender, boolean isBrief) {
        String channel = contender.channel().name();
        List<Step> steps = new ArrayList<>();
        if (wouldLoseRelayLogs(contender)) {
            steps.add(new Step.StartReplication(contender.key(), channel, Step.Threads.SQL));
        }
        steps.add(
                isBrief
                        ? Step.StopReplication.briefly(contender.key(), channel, Step.Threads.IO)
                        : new Step.StopReplication(contender.key(), channel, Step.Threads.IO));
        boolean tellsWhatItReceived = contender.executed().isPresent()
                && contender.channel().retrievedGtids().isPresent();
        boolean canApply = contender.channel().sqlThread().isRunning() && !contender.isDelayed();
        Step read = new Step.ReadPositions(contender.key());
        if (canApply && (waitsForAll || !tellsWhatItReceived)) {
            Duration limit = waitsForAll || isSoonDone(contender) ? patience : A_LOOK;
            steps.add(new Step.AwaitRelayLogsApplied(contender.key(), channel, limit));
        }
        steps.add(read);
        // A replica that cannot stop or finish applying is still read: it may hold transactions that no other has.
        return new Strand(contender.key(), Strand.IfItFails.LOSE_IT, steps, List.of(read));
    }

    /** Without GTIDs it is only known to be applied that a last transaction was cut off; who lags tells that later. */
    private boolean isSoonDone(Contender contender) {
        return contender.member().lag().fold(lag -> lag.compareTo(patience) <= 0, () -> true);
    }

    /** MariaDB drops them when it starts again after both threads were stopped. */
    private static boolean wouldLoseRelayLogs(Contender contender) {
        return contender.instance().version().isMariaDb()
                && !contender.wasStopped()
                && !contender.channel().sqlThread().isRunning()
                && !contender.channel().sqlError().isPresent();
    }
}
