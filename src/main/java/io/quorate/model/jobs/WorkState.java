package io.quorate.model.jobs;

/** The state of one step, or of a job's work on one cluster. The names are stored in the replicated log. */
public enum WorkState {
    PENDING,
    RUNNING,
    DONE,
    /** Failed, or met something unexpected. Resuming the job repeats the step. */
    STOPPED,
    CANCELLED,
    /** The cluster had obstacles when the job was planned, and the operator chose to leave it out. */
    SKIPPED
}
