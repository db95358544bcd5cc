package io.quorate.consensus.raft.actor;

import io.quorate.consensus.raft.core.log.Bytes;
import io.quorate.model.Verdict;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/**
 * The state machine that Raft replicates. It must be pure and deterministic: the same commands in the same order must
 * give the same states and results on every node, regardless of clock, locale and JDK version.
 *
 * @param <S> an immutable state
 */
public interface StateMachine<S> {

    S empty();

    /**
     * Applies one command. Must not throw: an invalid command gets a result that reports the error.
     *
     * @param index the log index of the entry
     * @param stampMillis the leader's clock when it appended the command; never decreases from one entry to the next
     */
    Applied<S> apply(S state, Bytes command, long index, long stampMillis);

    /**
     * Whether {@code Sessions}, the table of command results by request ID, may use the larger limits of
     * {@code Sessions.withExtendedLimits()}. Return true only if every node that reaches this state supports those
     * limits.
     */
    default boolean usesExtendedSessions(S state) {
        return false;
    }

    /** Writes the state and leaves the stream open. Must write the same bytes on every call. May be slow. */
    void snapshot(S state, OutputStream out) throws IOException;

    /**
     * Reads a state that {@link #snapshot} wrote.
     *
     * @throws IllegalArgumentException if the bytes are not a valid state
     */
    S restore(InputStream snapshot);

    /** The state after a command, and the result for its proposer. */
    record Applied<S>(S state, Bytes result) {}

    /** Whether a node with these labels can apply this machine's commands. Any other node exchanges only hellos. */
    default Verdict checkPeer(Map<String, String> labels) {
        return Verdict.allowed();
    }
}
