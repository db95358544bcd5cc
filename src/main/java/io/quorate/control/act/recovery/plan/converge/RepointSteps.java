package io.quorate.control.act.recovery.plan.converge;

import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.ReplicaPosition;
import io.quorate.model.Blockage;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adapts a replica's repoint steps so that they work although the replica is blocked or busy. */
public final class RepointSteps {

    private RepointSteps() {}

    /**
     * Steps that repoint the replica as planned despite the blockage; empty if it must wait for the blockage to end.
     */
    public static Optional<ServerSteps> avoidingBlockage(
            Blockage blockage, ServerSteps plannedSteps, List<ReplicationChannel> channels) {
        if (blockage == Blockage.STOP_PENDING) {
            return Optional.empty();
        }
        return stoppingOnlyIoThread(plannedSteps, channels)
                .or(() -> Optional.of(plannedSteps).filter(steps -> !blockage.preventsStop()));
    }

    /**
     * Lets a busy applier run on if the steps only stop the replica and move it. Stopping MySQL's workers takes as long as they
     * need for their queues, and the new source's commits may be waiting for this replica.
     */
    public static ServerSteps avoidingBacklog(ServerSteps plannedSteps, ReplicaPosition position) {
        boolean onlyStopsBeforeMove = plannedSteps.steps().stream()
                .takeWhile(step -> !(step instanceof Step.ChangeSource))
                .allMatch(Step.StopReplication.class::isInstance);
        return position.hasLongBacklog() && onlyStopsBeforeMove
                ? stoppingOnlyIoThread(plannedSteps, position.channels()).orElse(plannedSteps)
                : plannedSteps;
    }

    /**
     * Adapts the steps to stop only the I/O thread; empty if the channel does not allow that. With auto-positioning,
     * MySQL can change the source while the SQL thread runs. The replica then keeps its relay logs, and acknowledges
     * semi-sync commits even while its applier is blocked.
     */
    static Optional<ServerSteps> stoppingOnlyIoThread(ServerSteps plannedSteps, List<ReplicationChannel> channels) {
        List<Step> steps = plannedSteps.steps();
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof Step.ChangeSource change && canStopOnlyIoThread(change, channels)) {
                List<Step> adaptedSteps = new ArrayList<>();
                adaptedSteps.add(new Step.StopReplication(change.key(), change.channel(), Step.Threads.IO));
                adaptedSteps.add(Step.ChangeSource.hostAndPortOnly(change.key(), change.channel(), change.source()));
                adaptedSteps.addAll(steps.subList(i + 1, steps.size()));
                return Optional.of(new ServerSteps(plannedSteps.key(), plannedSteps.failurePolicy(), adaptedSteps));
            }
        }
        return Optional.empty();
    }

    private static boolean canStopOnlyIoThread(Step.ChangeSource change, List<ReplicationChannel> channels) {
        return change.positioning() == Positioning.ORACLE_GTID
                && channels.stream()
                        .anyMatch(channel -> channel.name().equals(change.channel())
                                && channel.gtidMode() == Positioning.ORACLE_GTID
                                && channel.sqlThread().isRunning());
    }
}
