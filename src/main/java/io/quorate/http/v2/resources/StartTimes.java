package io.quorate.http.v2.resources;

import io.quorate.service.Rejected;
import io.quorate.service.api.v2.ProblemCode;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the start time of a job. The zone is never guessed, because the operator and the node may be far apart. */
final class StartTimes {

    private static final Pattern TIME =
            Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)[T ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(\\S{0,64})");

    private static final String EXAMPLES =
            "'2030-03-01 03:00 Europe/Berlin', '2030-03-01T03:00+01:00' or" + " '2030-03-01T02:00Z'";

    private StartTimes() {}

    static ZonedDateTime parse(String text) {
        Matcher matcher = TIME.matcher(text.strip());
        if (!matcher.matches()) {
            throw invalid(text, "is not a date with a time and a zone; write it as " + EXAMPLES);
        }
        if (matcher.group(3).isEmpty()) {
            throw invalid(text, "has no time zone; write it as " + EXAMPLES);
        }
        return inZone(text, localTime(text, matcher), zone(text, matcher.group(3)));
    }

    private static LocalDateTime localTime(String text, Matcher matcher) {
        try {
            return LocalDateTime.parse(matcher.group(1) + "T" + matcher.group(2));
        } catch (DateTimeException e) {
            throw invalid(text, "is not a valid date and time");
        }
    }

    private static ZoneId zone(String text, String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            throw invalid(text, "has the unknown time zone '" + name + "'; write it as " + EXAMPLES);
        }
    }

    /** Clocks change at night, when planned work is usually done. */
    private static ZonedDateTime inZone(String text, LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.isEmpty()) {
            throw invalid(text, "does not exist, because the clocks go forward then; choose another time");
        }
        if (offsets.size() > 1) {
            throw invalid(
                    text,
                    "occurs twice, because the clocks go back then; write " + time + offsets.get(0) + " or " + time
                            + offsets.get(1));
        }
        return time.atZone(zone);
    }

    private static Rejected invalid(String text, String problem) {
        return new Rejected(ProblemCode.INVALID_BODY, "the start time '" + text + "' " + problem);
    }
}
