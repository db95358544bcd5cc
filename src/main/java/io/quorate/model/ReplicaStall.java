package io.quorate.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Why a replica makes no progress although its threads run. The evidence comes from the replica alone, so a slow or
 * failed source cannot cause it. A wait for a lock is a {@link Blockage}.
 */
public enum ReplicaStall {
    /** The thread acknowledges nothing, and does not notice if its source fails. */
    RECEIVER("its I/O thread cannot write to the relay log"),
    APPLIER_STORAGE("its SQL thread waits for the disk"),
    /** The cause is unknown, and can be a large transaction. */
    APPLIER("its SQL thread has applied nothing for 10 seconds");

    /** How long the SQL thread must stand still for {@link #APPLIER}. */
    public static final Duration APPLIER_WAIT = Duration.ofSeconds(10);

    private final String description;

    ReplicaStall(String description) {
        this.description = description;
    }

    /** The stall that the latest probe has found, even if the stall made that probe fail. */
    public static Optional<ReplicaStall> of(Member replica) {
        return replica.isLastCheckValid()
                ? replica.instance().flatMap(server -> server.impairments().replicaStall())
                : hiddenSince(replica).map(since -> RECEIVER);
    }

    public static boolean stopsReceiverOf(Member replica) {
        return of(replica).orElse(null) == RECEIVER;
    }

    /**
     * Present if a stalled I/O thread hides the replica's status. That thread has received nothing since this time, and
     * may have stalled earlier.
     */
    public static Optional<Instant> hiddenSince(Member replica) {
        Observation observation = replica.observation();
        return observation
                .failure()
                .flatMap(ProbeFailure::receiverStalledFor)
                .flatMap(duration -> observation.lastChecked().map(at -> at.minus(duration)));
    }

    /** Whether a later probe, which lacks the history of the earlier one, shows that the replica has not advanced. */
    public boolean persists(Instance earlier, Instance later) {
        ReplicationChannel before = earlier.channel().orElse(null);
        ReplicationChannel after = later.channel().orElse(null);
        if (before == null || after == null) {
            return false;
        }
        return this == RECEIVER
                ? after.ioThread().isRunning()
                        && after.ioState().equals(before.ioState())
                        && after.readCoordinates().equals(before.readCoordinates())
                : after.sqlThread().isRunning()
                        && !after.isSqlThreadUpToDate()
                        && after.executedCoordinates().equals(before.executedCoordinates())
                        && later.executedGtids().equals(earlier.executedGtids());
    }

    /** Whether the replica's disk is the likely cause. */
    public boolean isStorageFault() {
        return this != APPLIER;
    }

    /** A clause about the replica. */
    public String describe() {
        return description;
    }
}
