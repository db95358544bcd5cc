package io.quorate.model;

import java.time.Instant;

/**
 * The result of a small test write, which shows whether a reachable server can still commit.
 *
 * @param message why the write failed or was not attempted; empty on success
 */
public record WriteCheckResult(InstanceKey key, Instant startedAt, Result result, String message) {

    public enum Result {
        WRITTEN,
        /** The write did not commit in time, possibly because a session holds a lock. */
        FAILED,
        /**
         * The server reports that it cannot write, or the write hangs and cannot be aborted. Unlike {@code FAILED},
         * this cannot be explained by a session that holds a lock.
         */
        CANNOT_WRITE,
        /** No write was attempted: the server is read-only, is unreachable or is no longer being checked. */
        NOT_TRIED
    }

    /** Whether the write was attempted and did not commit. */
    public boolean isFailure() {
        return result == Result.FAILED || result == Result.CANNOT_WRITE;
    }

    public static WriteCheckResult written(InstanceKey key, Instant startedAt) {
        return new WriteCheckResult(key, startedAt, Result.WRITTEN, "");
    }

    public static WriteCheckResult failed(InstanceKey key, Instant startedAt, String reason) {
        return new WriteCheckResult(key, startedAt, Result.FAILED, reason);
    }

    public static WriteCheckResult cannotWrite(InstanceKey key, Instant startedAt, String reason) {
        return new WriteCheckResult(key, startedAt, Result.CANNOT_WRITE, reason);
    }

    public static WriteCheckResult notTried(InstanceKey key, Instant startedAt, String reason) {
        return new WriteCheckResult(key, startedAt, Result.NOT_TRIED, reason);
    }
}
