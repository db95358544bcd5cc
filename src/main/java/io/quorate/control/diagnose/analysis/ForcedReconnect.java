package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.time.Instant;

/**
 * A connection attempt that this node forced by restarting a replica's I/O thread. The time of this attempt is known,
 * whereas an error in the replica's status may be of any age.
 *
 * @param endedAt when the attempt ended; equal to {@code startedAt} while the attempt is pending
 */
public record ForcedReconnect(
        InstanceKey replica, InstanceKey source, Instant startedAt, Instant endedAt, Result result) {

    public enum Result {
        PENDING,
        CONNECTED,
        /** The replica could not reach its source. */
        FAILED,
        /**
         * While its I/O thread stopped, a MariaDB semi-sync replica tried to log in to its source and timed out. The
         * thread stays stopped for a moment, so that a failover need not wait for a second attempt to time out.
         */
        TIMED_OUT_WHILE_STOPPING,
        /** Not attempted, or failed for a reason that says nothing about the source. */
        INCONCLUSIVE
    }

    public static ForcedReconnect pending(InstanceKey replica, InstanceKey source, Instant now) {
        return new ForcedReconnect(replica, source, now, now, Result.PENDING);
    }

    /**
     * Derives the result of the attempt from the state of the replication channel afterwards.
     *
     * @param isSourceUnresolvable whether this node also fails to resolve the source's host name; only then does the
     *     replica's "unknown host" error count as a failure of the source
     */
    public static Result resultOf(ReplicationChannel channel, boolean isSourceUnresolvable) {
        IoState state = IoState.of(channel);
        if (state == IoState.RUNNING) {
            return Result.CONNECTED;
        }
        return state == IoState.LOST_CONNECTION || (isSourceUnresolvable && IoState.isUnknownHost(channel.ioError()))
                ? Result.FAILED
                : Result.INCONCLUSIVE;
    }
}
