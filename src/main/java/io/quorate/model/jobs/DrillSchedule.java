package io.quorate.model.jobs;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A weekly time for drills, written as {@code mon,thu 03:00 Europe/Berlin}. */
public record DrillSchedule(Set<DayOfWeek> days, LocalTime time, ZoneId zone) {

    public static final String OFF = "off";

    /** Follows the word "expected" in an error message. */
    public static final String SYNTAX = "\"off\", or days, a time and a time zone, such as"
            + " \"mon,thu 03:00 Europe/Berlin\" or \"daily 14:30 UTC\"";

    public DrillSchedule {
        days = Set.copyOf(days);
    }

    public static boolean isValid(String text) {
        return text.equals(OFF) || parse(text).isPresent();
    }

    /** Empty for {@link #OFF} and for invalid text. */
    public static Optional<DrillSchedule> parse(String text) {
        List<String> words = List.of(text.strip().split(" +", -1));
        if (words.size() != 3 || !words.get(1).matches("[0-9]{2}:[0-9]{2}")) {
            return Optional.empty();
        }
        try {
            LocalTime time = LocalTime.parse(words.get(1));
            ZoneId zone = ZoneId.of(words.get(2));
            return parseDays(words.get(0).toUpperCase(Locale.ROOT)).map(days -> new DrillSchedule(days, time, zone));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<Set<DayOfWeek>> parseDays(String text) {
        if (text.equals("DAILY")) {
            return Optional.of(EnumSet.allOf(DayOfWeek.class));
        }
        Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
        for (String name : text.split(",", -1)) {
            Optional<DayOfWeek> day = Arrays.stream(DayOfWeek.values())
                    .filter(candidate -> candidate.name().substring(0, 3).equals(name))
                    .findFirst();
            if (day.isEmpty()) {
                return Optional.empty();
            }
            days.add(day.get());
        }
        return Optional.of(days);
    }

    /**
     * The latest scheduled time that is not after {@code now}. When the clocks change, a skipped time moves forward by
     * the gap, and a repeated time counts once.
     */
    public Instant latestAt(Instant now) {
        for (LocalDate date = now.atZone(zone).toLocalDate(); ; date = date.minusDays(1)) {
            Instant start = ZonedDateTime.of(date, time, zone).toInstant();
            if (days.contains(date.getDayOfWeek()) && !start.isAfter(now)) {
                return start;
            }
        }
    }
}
