package io.quorate.health.findings;

import io.quorate.model.WallTime;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats the texts of findings. */
final class Sentences {

    private static final DateTimeFormatter TIME_OF_DAY =
            DateTimeFormatter.ofPattern("HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Sentences() {}

    static String timeOfDay(Instant nodeTime) {
        return TIME_OF_DAY.format(WallTime.of(nodeTime));
    }

    /** Adds a period unless the text has one. Messages that end in a server's error may have one already. */
    static String withPeriod(String text) {
        return text.endsWith(".") ? text : text + ".";
    }

    /** For an instruction that starts with an ordinary word, not with a host name. */
    static String capitalized(String text) {
        return text.isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }
}
