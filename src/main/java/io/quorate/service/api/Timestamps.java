package io.quorate.service.api;

import io.quorate.model.WallTime;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/**
 * Formats timestamps for API responses. Instants inside Quorate come from the node's monotonic clock, which ignores
 * adjustments of the system clock, so they are first converted to wall-clock time.
 */
public final class Timestamps {

    private static final DateTimeFormatter DATE_TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss");

    private Timestamps() {}

    /** {@code 2026-03-01 10:20:30} in UTC, the format of orchestrator with a MySQL backend. */
    public static String format(Instant at) {
        return DATE_TIME.format(LocalDateTime.ofInstant(WallTime.of(at), ZoneOffset.UTC));
    }

    /** Returns an empty string for an absent time. */
    public static String format(Optional<Instant> at) {
        return at.map(Timestamps::format).orElse("");
    }

    /** {@code 2026-03-01T10:20:30.123456789Z}. */
    public static String rfc3339(Instant at) {
        return WallTime.of(at).toString();
    }
}
