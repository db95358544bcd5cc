package io.quorate.control.diagnose.analysis;

/**
 * What the state of one replica shows about whether its source is alive. Only probes from after the source began to
 * fail count.
 */
public enum ReplicaEvidence {
    /** The I/O thread failed to reach the source. Confirms the failure. */
    LOST_CONNECTION(true, "lost the connection"),
    /**
     * The I/O thread has been connecting for too long, with no error so far. Confirms the failure: a hung source
     * accepts the connection and sends nothing, and the replica reports an error only after
     * {@code replica_net_timeout}.
     */
    CANNOT_CONNECT(true, "cannot connect"),
    /** The I/O thread has received events since the failure began, so the source is alive. */
    RECEIVING(false, "still receiving"),
    /**
     * The I/O thread reports that it is connected. This contradicts the failure, although the thread may simply not
     * have noticed a hung source yet; a forced reconnect settles the question.
     */
    CONNECTED(false, "connected"),
    /** The I/O thread is connecting and has not had time to fail. Undecided. */
    CONNECTING(false, "connecting"),
    /** The replica has not been probed since the failure began. Undecided. */
    STALE(false, "not probed since the failure"),
    /**
     * The I/O thread has a connection error, but the error may predate the failure or have another cause. It counts as
     * evidence only after the replica has retried.
     */
    UNCONFIRMED_ERROR(false, "waiting to retry after an unconfirmed error"),
    /** As {@link #UNCONFIRMED_ERROR}, but the I/O thread has stopped and will not retry until it is started. */
    RETRIES_EXHAUSTED(false, "stopped retrying after an unconfirmed error"),
    /** The I/O thread was stopped manually. No evidence. */
    STOPPED(false, "stopped manually"),
    /** The I/O thread has an unrelated error. No evidence. */
    OTHER_ERROR(false, "failing for another reason"),
    /** The I/O thread hangs in a write to the relay log, so it cannot notice the failure. No evidence. */
    STALLED(false, "unable to write the relay log"),
    /** This node cannot reach the replica either. No evidence. */
    UNREACHABLE(false, "unreachable");

    private final boolean confirmsFailure;
    private final String description;

    ReplicaEvidence(boolean confirmsFailure, String description) {
        this.confirmsFailure = confirmsFailure;
        this.description = description;
    }

    /** Text that follows a count, as in {@code 2 connected}. */
    public String description() {
        return description;
    }

    public boolean confirmsFailure() {
        return confirmsFailure;
    }

    public boolean contradictsFailure() {
        return this == CONNECTED || this == RECEIVING;
    }

    /**
     * Whether the replica neither confirms nor contradicts the failure yet, but is expected to do so at one of the next
     * probes.
     */
    public boolean isUndecided() {
        return this == CONNECTING || this == STALE;
    }
}
