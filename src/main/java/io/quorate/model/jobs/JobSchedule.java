package io.quorate.model.jobs;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/**
 * The time at which a job starts.
 *
 * @param zone the ID of the time zone in which the operator gave the time, such as {@code Europe/Berlin} or {@code +02:00}
 * @param window how late the job may start; a job that has begun no step by then expires
 */
public record JobSchedule(Instant at, String zone, Duration window) {

    public static final Duration DEFAULT_WINDOW = Duration.ofMinutes(5);

    public static JobSchedule of(ZonedDateTime time, Duration window) {
        return new JobSchedule(time.toInstant(), time.getZone().getId(), window);
    }

    public ZonedDateTime localTime() {
        return at.atZone(ZoneId.of(zone));
    }

    public Instant expiresAt() {
        return at.plus(window);
    }
}
