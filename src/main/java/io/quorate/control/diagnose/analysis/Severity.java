package io.quorate.control.diagnose.analysis;

/** The urgency of a diagnosis. The v1 API has no such field. */
public enum Severity {
    /** Writes are impossible, or replicas cannot get new transactions. */
    CRITICAL,
    /** Something is broken, but the cluster still serves clients. */
    WARNING,
    /** For information only. */
    NOTICE,
    NONE
}
