package io.quorate.control.diagnose.analysis;

import io.quorate.model.InstanceKey;
import io.quorate.model.WallTime;
import java.time.Instant;

/**
 * One observation that supports a diagnosis.
 *
 * @param server the probed server
 * @param at the start of the probe
 * @param description text for operators, without the server's name and the time
 */
public record Evidence(InstanceKey server, Instant at, String description) {

    /** For example {@code 2026-01-01T12:00:00.250Z db2:3306 lost its connection …}. */
    @Override
    public String toString() {
        return WallTime.text(at) + " " + server + " " + description;
    }
}
