package io.quorate.control.act.operations.plan;

import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.ThreadState;
import java.util.List;
import java.util.Optional;

/** A freshly probed replica and the channel that connects it to its topology. All steps built here use that channel. */
public record Replica(Instance instance, ReplicationChannel channel) {

    /** Refuses a server that has no source. */
    public static Checked<Replica> of(Instance instance) {
        return instance.channel()
                .map(channel -> Checked.of(new Replica(instance, channel)))
                .orElseGet(() -> Checked.refused(checkNotGroupSecondary(instance)
                        .orElseGet(() -> Refusal.of(
                                        RefusalCode.NOT_A_REPLICA,
                                        instance.key() + " is not a replica: it has no source")
                                .because(Cause.NOT_A_REPLICA.of(instance.key())))));
    }

    /** Refuses a Group Replication secondary, which follows the group's primary regardless of its channels. */
    public static Optional<Refusal> checkNotGroupSecondary(Instance instance) {
        return instance.isGroupSecondary()
                ? Optional.of(new Refusal(
                                RefusalCode.GROUP_MEMBER,
                                instance.key() + " is a secondary of a replication group and follows its primary",
                                "use group_replication_set_as_primary to change the primary, or STOP"
                                        + " GROUP_REPLICATION to leave the group")
                        .because(Cause.GROUP_SECONDARY.of(instance.key())))
                : Optional.empty();
    }

    public InstanceKey key() {
        return instance.key();
    }

    /** Returns the channel's source, which may be in detached form ({@code //host}). */
    public InstanceKey source() {
        return channel.source();
    }

    public Positioning positioning() {
        return channel.gtidMode();
    }

    /** The threads that were running or connecting at the last probe; empty if both were stopped. */
    public Optional<Step.Threads> runningThreads() {
        boolean isIoStarted = channel.ioThread() != ThreadState.STOPPED;
        boolean isSqlStarted = channel.sqlThread() != ThreadState.STOPPED;
        if (isIoStarted && isSqlStarted) {
            return Optional.of(Step.Threads.BOTH);
        }
        if (!isIoStarted && !isSqlStarted) {
            return Optional.empty();
        }
        return Optional.of(isIoStarted ? Step.Threads.IO : Step.Threads.SQL);
    }

    /** Returns a step that stops both threads. */
    public Step stopStep() {
        return new Step.StopReplication(key(), channel.name(), Step.Threads.BOTH);
    }

    /** Returns the step that starts the threads that were running at the last probe; empty if both were stopped. */
    public List<Step> restartSteps() {
        return runningThreads()
                .map(threads -> List.<Step>of(new Step.StartReplication(key(), channel.name(), threads)))
                .orElse(List.of());
    }

    /** The executed coordinates in the source's binary log, to be read after the replica has stopped. */
    public Position executedPosition() {
        return new Position.ExecutedBy(key(), channel.name());
    }

    /** Returns a step that points the replica at the source by GTID. */
    public Step changeSource(InstanceKey source, Positioning gtidPositioning) {
        return Step.ChangeSource.byGtid(key(), channel.name(), source, gtidPositioning);
    }

    /** Returns a step that points the replica at the given position of the source and disables GTID positioning. */
    public Step changeSource(InstanceKey source, Position position) {
        return Step.ChangeSource.at(key(), channel.name(), source, position);
    }
}
