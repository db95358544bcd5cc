package io.quorate.consensus.raft.core.message;

import io.quorate.consensus.raft.core.log.Entry;
import java.util.List;

/**
 * The AppendEntries request (§5.3). A request without entries is a heartbeat.
 *
 * @param prevIndex the index just before the first entry; 0 at the start of the log
 * @param prevTerm the term at {@code prevIndex}; 0 at the start of the log
 * @param commit the leader's commit index
 * @param round the heartbeat round, which the response echoes so that the leader can confirm reads and its lease
 */
public record AppendRequest(long term, long prevIndex, long prevTerm, List<Entry> entries, long commit, long round)
        implements Message {
    public AppendRequest {
        entries = List.copyOf(entries);
    }
}
