package io.quorate.consensus.raft.core;

/** A membership change that this leader has appended but not yet committed. */
record PendingChange(long requestNumber, long index) {}
