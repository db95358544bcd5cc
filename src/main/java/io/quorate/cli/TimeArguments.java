package io.quorate.cli;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Parses the values of {@code --expires} and {@code --since}. */
final class TimeArguments {

    private TimeArguments() {}

    /** Parses a positive number with the unit s, m, h, d or w. */
    static Optional<Duration> length(String text) {
        if (!text.matches("[1-9]\\d{0,8}[smhdw]")) {
            return Optional.empty();
        }
        long number = Long.parseLong(text.substring(0, text.length() - 1));
        return Optional.of(
                switch (text.charAt(text.length() - 1)) {
                    case 's' -> Duration.ofSeconds(number);
                    case 'm' -> Duration.ofMinutes(number);
                    case 'h' -> Duration.ofHours(number);
                    case 'd' -> Duration.ofDays(number);
                    default -> Duration.ofDays(7 * number);
                });
    }

    /** Parses a length before {@code now}, a date, or a date and time. Without an offset, the time is in UTC. */
    static Optional<Instant> pastTime(String text, Instant now) {
        return length(text).map(now::minus).or(() -> absoluteTime(text.replace(' ', 'T')));
    }

    private static Optional<Instant> absoluteTime(String text) {
        try {
            if (!text.contains("T")) {
                return Optional.of(LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC));
            }
            return Optional.of(
                    text.matches(".*T.*[Z+-].*")
                            ? OffsetDateTime.parse(text).toInstant()
                            : LocalDateTime.parse(text).toInstant(ZoneOffset.UTC));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
