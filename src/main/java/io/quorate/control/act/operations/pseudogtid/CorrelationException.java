package io.quorate.control.act.operations.pseudogtid;

/** Thrown when the logs cannot be correlated. The message states the reason. */
public final class CorrelationException extends Exception {

    private static final long serialVersionUID = 1L;

    CorrelationException(String reason) {
        super(reason);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
