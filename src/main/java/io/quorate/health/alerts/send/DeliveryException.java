package io.quorate.health.alerts.send;

import java.time.Duration;

/** A receiver did not accept a message. Has no cause, because the text of a cause might contain a secret. */
public final class DeliveryException extends Exception {
    private static final long serialVersionUID = 1;

    private final String reason;
    private final Duration retryAfter;
    private final boolean isPartial;

    /** @param reason must not contain a secret */
    public DeliveryException(String reason) {
        this(reason, Duration.ZERO, false);
    }

    DeliveryException(String reason, Duration retryAfter, boolean isPartial) {
        super(reason);
        this.reason = reason;
        this.retryAfter = retryAfter;
        this.isPartial = isPartial;
    }

    public String reason() {
        return reason;
    }

    /** The wait that the receiver asked for; zero if it asked for none. */
    public Duration retryAfter() {
        return retryAfter;
    }

    /** Whether some recipients of a mail got it, so that a retry would send them a duplicate. */
    public boolean isPartial() {
        return isPartial;
    }
}
