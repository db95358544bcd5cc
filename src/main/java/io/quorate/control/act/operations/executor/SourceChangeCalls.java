package io.quorate.control.act.operations.executor;

import io.quorate.adapters.mysql.ReplicationStatus;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.SourceChange.Positioning;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ReturnToSource;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.Verdict;
import java.util.Optional;
import java.util.Set;

/** The calls that change a channel's source. */
record SourceChangeCalls(ServerWriter connection, StepResults results, StepStateStore stateStore) {

    void changeSource(Step.ChangeSource step) throws ServerException, StepFailure {
        Positioning positioning = positioning(step);
        Optional<BinlogCoordinates> binlogCoordinates = step.position().isPresent()
                ? Optional.of(results.require(step.position().get()))
                : Optional.empty();
        binlogCoordinates.ifPresent(coordinates -> results.recordStartCoordinates(step.key(), coordinates));
        connection.changeSource(step.channel(), new SourceChange(step.source(), positioning, binlogCoordinates));
        binlogCoordinates
                .filter(coordinates -> hasVerifiedCoordinates(step))
                .ifPresent(coordinates -> recordEquivalentCoordinates(step, coordinates));
    }

    private Set<String> channelsKeepingGtidMode() throws ServerException {
        ReplicationStatus status = connection.readStatus();
        return GtidModes.channelsKeepingMode(status.channels(), status.executed());
    }

    /** Whether the coordinates were read or matched by Quorate, not supplied by an operator. */
    private static boolean hasVerifiedCoordinates(Step.ChangeSource step) {
        return step.position()
                .filter(p -> p instanceof Position.CorrelatedWith || p instanceof Position.EndOfLog)
                .isPresent();
    }

    private void recordEquivalentCoordinates(Step.ChangeSource step, BinlogCoordinates coordinates) {
        Optional.ofNullable(results.statuses().get(step.key()))
                .flatMap(status -> status.channel(step.channel()))
                .filter(previousChannel ->
                        !previousChannel.source().reattached().equals(step.source()))
                .ifPresent(previousChannel -> stateStore.recordEquivalence(
                        previousChannel.source().reattached(),
                        previousChannel.executedCoordinates(),
                        step.source(),
                        coordinates));
    }

    private Positioning positioning(Step.ChangeSource step) throws ServerException {
        if (step.isHostAndPortOnly()) {
            return Positioning.UNCHANGED;
        }
        return switch (step.positioning()) {
            case ORACLE_GTID -> Positioning.ORACLE_GTID;
            case MARIADB_GTID ->
                channelsKeepingGtidMode().contains(step.channel()) ? Positioning.UNCHANGED : Positioning.MARIADB_GTID;
            case FILE_AND_POSITION -> Positioning.FILE_AND_POSITION;
        };
    }

    /**
     * Changing the source host resets the binlog coordinates, so for a channel without GTIDs the statement sets the
     * executed coordinates again.
     */
    void detach(Step.DetachSource step) throws ServerException {
        Optional<ReplicationChannel> nonGtidChannel =
                connection.readStatus().channel(step.channel()).filter(c -> !c.usesGtid());
        connection.changeSource(
                step.channel(),
                new SourceChange(
                        step.source().detached(),
                        nonGtidChannel.isPresent() ? Positioning.FILE_AND_POSITION : Positioning.UNCHANGED,
                        nonGtidChannel.map(ReplicationChannel::executedCoordinates)));
    }

    void returnToSource(ReturnToSource step) throws ServerException, StepFailure {
        Optional<ReplicationChannel> channel = connection.readStatus().channel(step.channel());
        if (channel.filter(c -> c.source().equals(step.source())).isPresent()) {
            return;
        }
        StepFailure.require(hasAppliedNothing(step, channel));
        connection.changeSource(
                step.channel(),
                new SourceChange(
                        step.source(), Positioning.FILE_AND_POSITION, Optional.of(results.require(step.position()))));
    }

    /** The former source would send again the events that the replica has applied from its new source. */
    private Verdict hasAppliedNothing(ReturnToSource step, Optional<ReplicationChannel> current) {
        Optional<BinlogCoordinates> start = results.startCoordinatesOf(step.key());
        if (current.isEmpty() || start.isEmpty()) {
            return Verdict.unknown("another session has changed its channel, so it is not moved back");
        }
        ReplicationChannel channel = current.get();
        return start.get().equals(channel.executedCoordinates())
                ? Verdict.allowed()
                : Verdict.refused("it has since applied the binary log of " + channel.source() + " from " + start.get()
                        + " to " + channel.executedCoordinates() + ", and would apply those changes a second time from "
                        + step.source() + ", so it is not moved back");
    }
}
