package io.quorate.consensus.raft.core.membership;

/** Whether a member has a vote. */
public enum Suffrage {
    /** Counts in every majority. */
    VOTER,
    /** Receives the log but counts in no majority (thesis §4.2.1). */
    LEARNER
}
