package io.quorate.model.alerts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of alerts.
 *
 * @param delay how long a finding must last before it is sent
 * @param resolveDelay how long a finding must be absent before its resolution is sent
 * @param source names this installation in every alert
 * @param webUrl the address of the web UI, for links
 */
public record AlertSettings(
        List<Receiver> receivers, Duration delay, Duration resolveDelay, String source, Optional<String> webUrl) {

    public AlertSettings {
        receivers = List.copyOf(receivers);
    }
}
