package io.quorate.consensus.raft.core;

import io.quorate.consensus.raft.core.membership.NodeId;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A leadership transfer in progress (thesis §3.10).
 *
 * @param requestNumber the caller's request number; empty if the core started the transfer
 * @param term the term in which this node started the transfer
 * @param deadline when the transfer is abandoned
 * @param lastValidRound the last heartbeat round in which the transfer is valid; set once {@code TimeoutNow} is sent
 * @param stepsDownOnFailure whether this node steps down even if the transfer fails
 */
record Transfer(
        Optional<Long> requestNumber,
        long term,
        NodeId target,
        long deadline,
        OptionalLong lastValidRound,
        boolean stepsDownOnFailure) {

    Transfer withStepDown() {
        return new Transfer(requestNumber, term, target, deadline, lastValidRound, true);
    }

    Transfer withLastValidRound(long round) {
        return new Transfer(requestNumber, term, target, deadline, OptionalLong.of(round), stepsDownOnFailure);
    }
}
