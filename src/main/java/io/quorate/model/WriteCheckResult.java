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
        /** The write did not commit in time. The cause can be a lock, a slow commit or a stalled disk. */
        FAILED,
        /** The commit of an earlier probe still hangs, and the server has completed no write since the previous probe. */
        STALLED,
        /** The server has refused to create or extend a table, for lack of working storage. */
        CANNOT_WRITE,
        /** A write to the binary log has found its volume full, and waits for space. */
        BINARY_LOG_FULL,
        /** The table or a privilege is missing, so the server cannot be tested. */
        UNAVAILABLE,
        /** No write was attempted: the server is read-only, is unreachable or is no longer being checked. */
        NOT_TRIED
    }

    /** Whether the write was attempted and did not commit. */
    public boolean isFailure() {
        return result == Result.FAILED || result == Result.STALLED || provesStorageFault();
    }

    public boolean provesStorageFault() {
        return result == Result.CANNOT_WRITE || result == Result.BINARY_LOG_FULL;
    }

    public static WriteCheckResult written(InstanceKey key, Instant startedAt) {
        return new WriteCheckResult(key, startedAt, Result.WRITTEN, "");
    }

    public static WriteCheckResult notTried(InstanceKey key, Instant startedAt, String reason) {
        return new WriteCheckResult(key, startedAt, Result.NOT_TRIED, reason);
    }
}
