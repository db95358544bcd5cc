package io.quorate.control.diagnose.analysis;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import io.quorate.model.ThreadState;
import io.quorate.model.Topology;
import io.quorate.model.WallTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tracks replicas that make no progress although work is pending, whatever the state of their threads. Immutable.
 *
 * <ul>
 *   <li>The SQL thread is stalled if it does not advance although the replica has received more than it has executed. A
 *       configured replication delay does not count as a stall.
 *   <li>The I/O thread is stalled if it does not advance although the source has written more. An idle source causes no
 *       stall.
 * </ul>
 *
 * <p>Time is measured between successful probes of the replica.
 */
final class ReplicaStalls {

    static final ReplicaStalls NONE = new ReplicaStalls(Map.of());

    private final Map<InstanceKey, Position> positions;

    private ReplicaStalls(Map<InstanceKey, Position> positions) {
        this.positions = positions;
    }

    /**
     * A replica's position, and when the replica stopped advancing.
     *
     * @param backlogSince when the replica was first seen at {@code executedCoordinates} with a backlog; null if it
     *     has no backlog
     * @param sourceCoordinates the source's coordinates when the replica was first seen at {@code readCoordinates}
     * @param behindSince when the source was first known to be beyond {@code readCoordinates}; null if the source
     *     is not ahead
     */
    private record Position(
            BinlogCoordinates executedCoordinates,
            @Nullable Instant backlogSince,
            BinlogCoordinates readCoordinates,
            BinlogCoordinates sourceCoordinates,
            @Nullable Instant behindSince) {}

    /**
     * Adds the topology's observations. Returns this instance if nothing has changed. The map is copied only on a
     * change, because usually only one server has a new observation.
     */
    @SuppressWarnings("ReferenceEquality") // the map is copied at its first change
    ReplicaStalls updatedWith(Topology topology) {
        Map<InstanceKey, Position> updatedPositions = positions;
        int trackedCount = 0;
        for (Member member : topology.members()) {
            Position previousPosition = positions.get(member.key());
            Position currentPosition =
                    member.isLastCheckValid() ? positionOf(member, topology, previousPosition) : previousPosition;
            trackedCount += currentPosition != null ? 1 : 0;
            if (currentPosition == null ? previousPosition != null : !currentPosition.equals(previousPosition)) {
                updatedPositions = updatedPositions == positions ? new HashMap<>(positions) : updatedPositions;
                updatedPositions.compute(member.key(), (key, old) -> currentPosition);
            }
        }
        if (trackedCount < updatedPositions.size()) {
            updatedPositions = new HashMap<>(updatedPositions);
            updatedPositions.keySet().removeIf(key -> topology.member(key).isEmpty());
        }
        return updatedPositions == positions ? this : new ReplicaStalls(updatedPositions);
    }

    private static @Nullable Position positionOf(Member replica, Topology topology, @Nullable Position previous) {
        ReplicationChannel channel = replica.channel().orElse(null);
        if (channel == null || channel.source().isDetached()) {
            return null;
        }
        Instant probedAt = replica.observation().lastSeen().orElse(null);
        BinlogCoordinates executedCoordinates = channel.executedCoordinates();
        BinlogCoordinates readCoordinates = channel.readCoordinates();
        Instant backlogSince = null;
        if (!channel.isSqlThreadUpToDate()) {
            boolean isExecutedPositionUnchanged =
                    previous != null && previous.executedCoordinates().equals(executedCoordinates);
            backlogSince = previous != null && isExecutedPositionUnchanged && previous.backlogSince() != null
                    ? previous.backlogSince()
                    : probedAt;
        }
        BinlogCoordinates currentSourceCoordinates = topology.sourceOf(replica.key())
                .flatMap(Member::instance)
                .map(i -> i.binaryLog().coordinates())
                .orElse(BinlogCoordinates.NONE);
        boolean isDisconnectedAndBehind =
                !channel.ioThread().isRunning() && currentSourceCoordinates.isAfter(readCoordinates);
        if (previous == null
                || !previous.readCoordinates().equals(readCoordinates)
                || previous.sourceCoordinates().isEmpty()) {
            return new Position(
                    executedCoordinates,
                    backlogSince,
                    readCoordinates,
                    currentSourceCoordinates,
                    isDisconnectedAndBehind ? probedAt : null);
        }
        // For a connected replica, a source position beyond the read position is not enough: the two servers are probed
        // at different times. The source must also have advanced while the read position stayed the same.
        boolean isBehind = currentSourceCoordinates.isAfter(readCoordinates)
                && (isDisconnectedAndBehind || currentSourceCoordinates.isAfter(previous.sourceCoordinates()));
        Instant behindSince = isBehind ? previous.behindSince() : null;
        if (behindSince == null && isBehind) {
            behindSince = probedAt;
        }
        return new Position(
                executedCoordinates, backlogSince, readCoordinates, previous.sourceCoordinates(), behindSince);
    }

    /** Describes the replica's stall; empty unless the stall has lasted at least as long as the threshold. */
    Optional<Evidence> evidenceOfStall(Member replica, Duration threshold) {
        Position position = positions.get(replica.key());
        Instant probedAt = replica.observation().lastSeen().orElse(null);
        Instance server = replica.instance().orElse(null);
        ReplicationChannel channel = server == null ? null : server.channel().orElse(null);
        if (position == null || probedAt == null || server == null || channel == null) {
            return Optional.empty();
        }
        Instant backlogSince = position.backlogSince();
        if (backlogSince != null
                && isApplierOverdue(server, channel, Duration.between(backlogSince, probedAt), threshold)) {
            // With parallel replication the channel shows only the coordinator's state.
            String applierWaitState = server.impairments().applierWaitState();
            String state = applierWaitState.isEmpty() ? channel.sqlState() : applierWaitState;
            return Optional.of(new Evidence(
                    replica.key(),
                    probedAt,
                    "has executed nothing" + describeSince(backlogSince) + ", though it has received more: "
                            + describeThread("SQL", channel.sqlThread(), state, channel.sqlError())));
        }
        Instant behindSince = position.behindSince();
        if (behindSince != null && !behindSince.plus(threshold).isAfter(probedAt)) {
            return Optional.of(new Evidence(
                    replica.key(),
                    probedAt,
                    "has received nothing" + describeSince(behindSince) + ", though its source has written new events: "
                            + describeThread("I/O", channel.ioThread(), channel.ioState(), channel.ioError())));
        }
        return Optional.empty();
    }

    private static boolean isApplierOverdue(
            Instance server, ReplicationChannel channel, Duration stalledFor, Duration threshold) {
        if (stalledFor.compareTo(threshold) < 0) {
            return false;
        }
        if (!channel.sqlThread().isRunning()
                || !server.impairments().applierWaitState().isEmpty()) {
            return true;
        }
        // The read and executed coordinates also differ when the rest of the relay log holds no complete transaction.
        // Compare the GTID sets to rule that out.
        boolean hasAppliedAll = channel.retrievedGtids()
                .flatMap(retrievedGtids ->
                        server.executedGtids().filter(executedGtids -> executedGtids.contains(retrievedGtids)))
                .isPresent();
        return !hasAppliedAll && stalledFor.compareTo(threshold.plus(channel.configuredDelay())) >= 0;
    }

    private static String describeSince(Instant moment) {
        return " since " + WallTime.text(moment);
    }

    private static String describeThread(String name, ThreadState thread, String state, ReplicationError error) {
        return "the " + name + " thread is " + thread.name().toLowerCase(Locale.ROOT)
                + (state.isEmpty() ? "" : " (" + state + ")")
                + (error.isPresent() ? " with error " + error : "");
    }
}
