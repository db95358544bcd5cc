package io.quorate.adapters.mysql;

import io.quorate.model.WriteCheckResult;
import java.time.Instant;

/**
 * A dedicated connection that tests whether a server can commit. No new write starts while an earlier one still hangs
 * in the server, even if that write came from a lost connection or from another node.
 *
 * <p>Calls block and must not overlap, except for {@link #close()}.
 */
public interface WriteProbeConnection extends AutoCloseable {

    /**
     * Commits an unlogged transaction, unless the server is read-only. Returns within the connection's timeout.
     *
     * @param startedAt the current time, which is recorded in the result
     * @param isSuspected whether the last probe suggests a storage fault, which calls for the costlier tests
     */
    WriteCheckResult attempt(Instant startedAt, boolean isSuspected);

    /** Closes the connection and cancels a running attempt. */
    @Override
    void close();
}
