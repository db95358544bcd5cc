package io.quorate.http.v1;

import io.quorate.http.BadRequest;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a duration written as a number and a unit: {@code 90s}, {@code 10m}, {@code 2h}, {@code 7d}, {@code 4w}. */
public final class ShortDuration {

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,9})([smhdw])");

    private ShortDuration() {}

    public static Duration parse(String text) {
        Matcher matcher = FORMAT.matcher(text);
        if (!matcher.matches()) {
            throw new BadRequest(
                    "Cannot parse simple time: '" + text + "'; expected a number followed by one of s, m, h, d, w");
        }
        long number = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            case "d" -> Duration.ofDays(number);
            default -> Duration.ofDays(7 * number);
        };
    }
}
