package io.quorate.model.alerts;

import java.util.Optional;

/**
 * The result of sending a test alert to one receiver.
 *
 * @param error empty if the receiver accepted the alert; contains no secret
 */
public record ReceiverTestResult(String name, ReceiverType type, Optional<String> error) {}
