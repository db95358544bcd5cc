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
import java.util.Optional;
import java.util.Set;

/** The calls that change a channel's source. */
record SourceChangeCalls(ServerWriter connection, StepResults results, StepStateStore stateStore) {

    static Optional<String> unknownCoordinatesError(Position position) {
        return Optional.of("unknown coordinates: " + position.describe());
    }

    StepCalls.Call changeSource(Step.ChangeSource step) {
        return () -> {
            boolean isMariaDbGtid = step.positioning() == ReplicationChannel.Positioning.MARIADB_GTID;
            Positioning positioning = positioning(step, isMariaDbGtid ? channelsKeepingGtidMode() : Set.of());
            Optional<BinlogCoordinates> binlogCoordinates = step.position().flatMap(results::resolve);
            if (step.position().isPresent() && binlogCoordinates.isEmpty()) {
                return unknownCoordinatesError(step.position().get());
            }
            binlogCoordinates.ifPresent(coordinates -> results.recordStartCoordinates(step.key(), coordinates));
            connection.changeSource(step.channel(), new SourceChange(step.source(), positioning, binlogCoordinates));
            binlogCoordinates
                    .filter(coordinates -> hasVerifiedCoordinates(step))
                    .ifPresent(coordinates -> recordEquivalentCoordinates(step, coordinates));
            return Optional.empty();
        };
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

    /**
     * @param channelsKeepingGtidMode the MariaDB channels that keep their {@code MASTER_USE_GTID} mode, from
     *     {@link GtidModes#channelsKeepingMode}
     */
    static Positioning positioning(Step.ChangeSource step, Set<String> channelsKeepingGtidMode) {
        boolean keepsMode = step.positioning() == ReplicationChannel.Positioning.MARIADB_GTID
                && channelsKeepingGtidMode.contains(step.channel());
        if (step.isHostAndPortOnly() || keepsMode) {
            return Positioning.UNCHANGED;
        }
        return switch (step.positioning()) {
            case ORACLE_GTID -> Positioning.ORACLE_GTID;
            case MARIADB_GTID -> Positioning.MARIADB_GTID;
            case FILE_AND_POSITION -> Positioning.FILE_AND_POSITION;
        };
    }

    /**
     * Changing the source host resets the binlog coordinates, so for a channel without GTIDs the statement sets the
     * executed coordinates again.
     */
    StepCalls.Call detach(Step.DetachSource step) {
        return StepCalls.statement(() -> {
            Optional<ReplicationChannel> nonGtidChannel =
                    connection.readStatus().channel(step.channel()).filter(c -> !c.usesGtid());
            connection.changeSource(
                    step.channel(),
                    new SourceChange(
                            step.source().detached(),
                            nonGtidChannel.isPresent() ? Positioning.FILE_AND_POSITION : Positioning.UNCHANGED,
                            nonGtidChannel.map(ReplicationChannel::executedCoordinates)));
        });
    }

    StepCalls.Call returnToSource(ReturnToSource step) {
        return () -> {
            Optional<ReplicationChannel> currentChannel =
                    connection.readStatus().channel(step.channel());
            if (currentChannel.filter(c -> c.source().equals(step.source())).isPresent()) {
                return Optional.empty();
            }
            Optional<String> rejectionReason = currentChannel.flatMap(channel -> checkNothingApplied(step, channel));
            if (rejectionReason.isPresent()) {
                return rejectionReason;
            }
            Optional<BinlogCoordinates> binlogCoordinates = results.resolve(step.position());
            if (binlogCoordinates.isEmpty()) {
                return unknownCoordinatesError(step.position());
            }
            connection.changeSource(
                    step.channel(), new SourceChange(step.source(), Positioning.FILE_AND_POSITION, binlogCoordinates));
            return Optional.empty();
        };
    }

    /**
     * Returns an error if the replica has applied events from its new source. The replica must not be moved back then,
     * because its former source would send those events again.
     */
    private Optional<String> checkNothingApplied(ReturnToSource step, ReplicationChannel currentChannel) {
        return results.startCoordinatesOf(step.key())
                .filter(startCoordinates -> !startCoordinates.equals(currentChannel.executedCoordinates()))
                .map(startCoordinates -> "it has since applied the binary log of " + currentChannel.source() + " from "
                        + startCoordinates + " to "
                        + currentChannel.executedCoordinates() + ", and would apply those changes a second time from "
                        + step.source()
                        + ", so it is not moved back");
    }
}
