package io.quorate.control.act.jobs;

/** Ends a step early: this node may no longer act as the leader, or the job was cancelled. Steps must not catch it. */
public final class JobInterrupted extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public JobInterrupted(String reason) {
        super(reason, null, false, false);
    }
}
