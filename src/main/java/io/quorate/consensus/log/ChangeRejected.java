package io.quorate.consensus.log;

/** A change was rejected and not applied. Retrying the same change will fail again until the cause is removed. */
public final class ChangeRejected extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** Why a change is rejected. */
    public enum Reason {
        INVALID,
        TOO_LARGE,
        STORE_FULL,
        REQUEST_ID_REUSED
    }

    private final Reason reason;

    public ChangeRejected(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
