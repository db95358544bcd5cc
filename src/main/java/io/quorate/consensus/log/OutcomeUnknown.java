package io.quorate.consensus.log;

/** A proposed change may or may not have happened. Read the state before trying again. */
public final class OutcomeUnknown extends RuntimeException {

    private final boolean isPermanent;

    public OutcomeUnknown(String message, Throwable cause) {
        super(message, cause);
        this.isPermanent = false;
    }

    private OutcomeUnknown(String message) {
        super(message);
        this.isPermanent = true;
    }

    /** The outcome can no longer be determined, and repeating the request gives the same error. */
    public static OutcomeUnknown permanent(String message) {
        return new OutcomeUnknown(message);
    }

    public boolean isPermanent() {
        return isPermanent;
    }
}
