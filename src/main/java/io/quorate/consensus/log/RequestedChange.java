package io.quorate.consensus.log;

import io.quorate.consensus.raft.core.log.RequestId;
import io.quorate.consensus.statemachine.Change;

/**
 * A journal event that holds a change with the client's request ID.
 *
 * @param acceptedAtMillis when the change was accepted, in epoch milliseconds; used to evict old request IDs
 */
record RequestedChange(RequestId requestId, Change change, long acceptedAtMillis) {}
