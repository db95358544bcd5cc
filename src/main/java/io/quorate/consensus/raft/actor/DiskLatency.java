package io.quorate.consensus.raft.actor;

import java.time.Duration;
import java.util.Optional;

/**
 * The append latency of the disk or database that holds the Raft log.
 *
 * @param lastAppend the duration of the last append; empty before the first
 * @param slowAppends the number of appends since the node started that took 500 ms or more
 * @param slowestAppend the slowest append since the disk became slow; empty while the disk is not considered slow
 */
public record DiskLatency(Optional<Duration> lastAppend, long slowAppends, Optional<Duration> slowestAppend) {

    static final DiskLatency UNKNOWN = new DiskLatency(Optional.empty(), 0, Optional.empty());
}
