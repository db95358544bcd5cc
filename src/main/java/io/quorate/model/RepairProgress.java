package io.quorate.model;

import java.util.Optional;

/**
 * How far the automatic repair of a replica has got. It is stored, so that the limit on attempts survives a
 * leader change and every node can report it.
 *
 * @param attempts the attempts that have not had a lasting effect
 * @param position a digest of what the replica had applied when the repair began
 * @param mayHaveStoppedThreads whether an unfinished repair, and not an operator, may have stopped the threads
 * @param reason why the repair waits or has failed
 */
public record RepairProgress(
        Problem problem, State state, int attempts, String position, boolean mayHaveStoppedThreads, String reason)
        implements RecordEntry {

    public static final String TAG = "replication-repair";

    /** A refusal can list GTID sets of any length. */
    private static final int MAX_REASON_LENGTH = 500;

    /** What is wrong with the replica. The constant names are stored. */
    public enum Problem {
        WRITABLE("set %s read-only"),
        FORMER_PRIMARY("repoint %s from its former primary"),
        STOPPED("restart replication on %s");

        private final String repair;

        Problem(String repair) {
            this.repair = repair;
        }

        /** A phrase such as "restart replication on db2:3306". */
        public String describeRepair(InstanceKey replica) {
            return repair.replace("%s", replica.toString());
        }
    }

    /** The constant names are stored. */
    public enum State {
        /** Nothing holds up the next attempt, should the replica need another. */
        ATTEMPTED,
        WAITING,
        /** No further attempt follows until the replica has worked again. */
        FAILED
    }

    public RepairProgress {
        reason = reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH - 1) + "…" : reason;
    }

    public static Optional<RepairProgress> of(Member replica) {
        return replica.record().get(RepairProgress.class);
    }

    /** A value that changes whenever the server applies a transaction. */
    public static String positionOf(Instance server) {
        String position = server.executedGtids()
                .filter(executed -> !executed.isEmpty()
                        && server.channel().filter(ReplicationChannel::usesGtid).isPresent())
                .map(Object::toString)
                .or(() -> server.channel()
                        .map(channel -> channel.executedCoordinates().toString()))
                .orElse("");
        return Integer.toHexString(position.hashCode());
    }

    public RepairProgress with(State newState, String newReason) {
        return new RepairProgress(problem, newState, attempts, position, mayHaveStoppedThreads, newReason);
    }

    public RepairProgress withStoppedThreads(boolean mayHaveStopped) {
        return new RepairProgress(problem, state, attempts, position, mayHaveStopped, reason);
    }

    /** Counts one more attempt. */
    public RepairProgress withNextAttempt() {
        return new RepairProgress(problem, State.ATTEMPTED, attempts + 1, position, mayHaveStoppedThreads, "");
    }
}
