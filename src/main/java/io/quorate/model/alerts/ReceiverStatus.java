package io.quorate.model.alerts;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of this node's deliveries to one receiver.
 *
 * @param pendingCount the notifications that wait for delivery
 * @param deliveryCount the messages that the receiver has accepted since this node started
 * @param failureCount the failed attempts since this node started
 * @param failure empty unless the last attempt failed and will be repeated
 */
public record ReceiverStatus(
        String name,
        ReceiverType type,
        int pendingCount,
        long deliveryCount,
        long failureCount,
        Optional<Failure> failure) {

    /**
     * A series of failed attempts.
     *
     * @param reason why the last attempt failed; contains no secret
     */
    public record Failure(Instant since, String reason) {}
}
