package io.quorate.model.jobs;

import java.util.Locale;

/** The state of a whole job. The names are stored in the replicated log. */
public enum JobState {
    /** Waits for its start time. */
    SCHEDULED,
    RUNNING,
    /** An operator has paused the job. Steps that have begun still finish. */
    PAUSED,
    /** The job met something unexpected, and waits for an operator to resume or cancel it. */
    STOPPED,
    /** An operator has cancelled the job, and the leader is removing what the job set. */
    CANCELLING,
    SUCCEEDED,
    CANCELLED,
    /** The job could not start in time, and changed nothing. */
    EXPIRED,
    /** How a drill is shown that has run to its end without passing. It is stored as {@link #SUCCEEDED}. */
    FAILED;

    public boolean hasEnded() {
        return this == SUCCEEDED || this == CANCELLED || this == EXPIRED || this == FAILED;
    }

    public String apiName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
