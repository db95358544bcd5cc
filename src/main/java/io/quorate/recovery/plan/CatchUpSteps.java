package io.quorate.recovery.plan;

import io.quorate.model.InstanceKey;
import io.quorate.operations.plan.Plan;
import io.quorate.operations.plan.Position;
import io.quorate.operations.plan.Stage;
import io.quorate.operations.plan.Step;
import io.quorate.operations.plan.Strand;
import io.quorate.operations.plan.Strand.IfItFails;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The steps after which a candidate has executed all that can be had. */
final class CatchUpSteps {

    /** What was said to be applied is found executed at once. */
    private static final Duration CHECK_LIMIT = Duration.ofSeconds(1);

    private final RecoveryPolicy policy;
    private final Duration patience;

    CatchUpSteps(RecoveryPolicy policy) {
        this.policy = policy;
        this.patience = policy.catchUpPatience();
    }

    Plan plan(Contender successor, CatchUp catchUp) {
        List<Stage> stages = new ArrayList<>();
        for (Contender donor : catchUp.donors()) {
            Means means = Means.toCatchUp(successor, donor, policy).orElseThrow();
            stages.addAll(
                    means == Means.GTID
                            ? List.of(byGtid(successor, donor, stages.isEmpty()))
                            : byLog(successor, donor, means));
        }
        List<Step> own = stages.isEmpty() ? applying(successor) : List.of();
        if (!own.isEmpty()) {
            stages.add(PromotionSteps.vital("Apply the relay logs on " + successor.key(), successor.key(), own));
        }
        return new Plan(stages);
    }

    /** What waits in its own relay logs is applied first: they are thrown away when the source changes. */
    private Stage byGtid(Contender successor, Contender donor, boolean isFirst) {
        InstanceKey key = successor.key();
        String channel = successor.channel().name();
        List<Step> steps = new ArrayList<>(isFirst ? applying(successor) : List.of());
        steps.add(new Step.StopReplication(key, channel, Step.Threads.BOTH));
        steps.addAll(Means.GTID.placing(successor, donor.instance(), policy));
        steps.add(new Step.StartReplication(key, channel, Step.Threads.BOTH));
        steps.add(new Step.AwaitExecuted(key, donor.offeredGtids().orElseThrow(), patience));
        List<Strand> strands = new ArrayList<>();
        strands.add(new Strand(key, IfItFails.ABORT, steps));
        if (!donor.isApplied()
                && !donor.withholdsRelayLogs()
                && !donor.channel().sqlThread().isRunning()) {
            strands.add(Strand.of(
                    donor.key(),
                    IfItFails.NOTE,
                    new Step.StartReplication(donor.key(), donor.channel().name(), Step.Threads.SQL)));
        }
        return new Stage("Let " + key + " catch up from " + donor.key(), strands);
    }

    /** The donor stands still at the end of its log, and the candidate goes there. What it received itself is in there. */
    private List<Stage> byLog(Contender successor, Contender donor, Means means) {
        InstanceKey key = successor.key();
        String channel = successor.channel().name();
        List<Stage> stages = new ArrayList<>();
        Position end = new Position.At(donor.channel().readCoordinates());
        if (means != Means.SAME_LOG) {
            end = new Position.EndOfLog(donor.key());
            List<Step> ending = new ArrayList<>(applying(donor));
            ending.add(new Step.ReadLogEnd(donor.key()));
            stages.add(Stage.of(
                    "Read the binlog coordinates of " + donor.key(), new Strand(donor.key(), IfItFails.NOTE, ending)));
        }
        List<Step> steps = new ArrayList<>();
        steps.add(new Step.StopReplication(key, channel, Step.Threads.BOTH));
        steps.add(new Step.ReadPositions(key));
        steps.addAll(means.placing(successor, donor.instance(), policy));
        steps.add(new Step.RunUntil(key, channel, end, patience));
        stages.add(PromotionSteps.vital("Let " + key + " catch up from " + donor.key(), key, steps));
        return stages;
    }

    /** That relay logs are empty does not prove that they were executed, so that is checked. */
    List<Step> applying(Contender replica) {
        List<Step> steps = new ArrayList<>();
        if (replica.isApplied()) {
            return steps;
        }
        String channel = replica.channel().name();
        if (!replica.channel().sqlThread().isRunning()) {
            steps.add(new Step.StartReplication(replica.key(), channel, Step.Threads.SQL));
        }
        steps.add(new Step.AwaitRelayLogsApplied(replica.key(), channel, patience));
        replica.progressGtids().ifPresent(all -> steps.add(new Step.AwaitExecuted(replica.key(), all, CHECK_LIMIT)));
        return steps;
    }
}
