package io.quorate.consensus.raft.core.log;

import io.quorate.consensus.raft.core.membership.Configuration;
import java.util.Optional;

/**
 * One entry of the Raft log.
 *
 * @param index the position in the log, from 1
 * @param term the term of the leader that created the entry, from 1
 * @param stampMillis the log time: that leader's wall clock in epoch milliseconds, but never lower than in an earlier
 *     entry. State machines use it for expiry, so that all nodes get the same result
 */
public record Entry(long index, long term, long stampMillis, Content content) {

    /** A fixed overhead that is added to each entry's size when size limits are checked. */
    public static final int OVERHEAD_BYTES = 48;

    public Entry {
        if (index < 1 || term < 1) {
            throw new IllegalArgumentException(
                    "an entry's index and term must be at least 1, but are " + index + " and " + term);
        }
    }

    public sealed interface Content {
        /** Approximate size. */
        int sizeBytes();
    }

    /**
     * A command for the state machine.
     *
     * @param request the client's request ID; commands with the same ID take effect once. Empty if the client will not
     *     retry
     * @param data the bytes passed to the state machine
     */
    public record Command(Optional<RequestId> request, Bytes data) implements Content {
        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES
                    + data.size()
                    + request.map(requestId -> requestId.text().length()).orElse(0);
        }
    }

    /** A new leader's first entry. Committing it also commits the entries of earlier terms (§5.4.2, §8). */
    public record NoOp() implements Content {
        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES;
        }
    }

    /** A new configuration, which takes effect as soon as it is appended (thesis §4.1). */
    public record Membership(Configuration configuration) implements Content {
        @Override
        public int sizeBytes() {
            return OVERHEAD_BYTES + 256 * configuration.members().size();
        }
    }

    public int sizeBytes() {
        return content.sizeBytes();
    }
}
