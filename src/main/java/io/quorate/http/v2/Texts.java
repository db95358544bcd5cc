package io.quorate.http.v2;

import io.quorate.api.v2.DowntimeRequest;
import io.quorate.api.v2.ProblemCode;
import io.quorate.http.Rejected;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** What people write in requests, checked. */
public final class Texts {

    private static final int LONGEST = 1_024;

    /** How long a downtime or a maintenance lasts when nobody says how long. */
    private static final Duration USUAL_LENGTH = Duration.ofMinutes(10);

    private static final Duration LONGEST_TIME = Duration.ofDays(10 * 366);

    private Texts() {}

    /** Stripped; neither empty nor very long. */
    public static String required(String field, String given) {
        String text = given.strip();
        if (text.isEmpty() || text.length() > LONGEST) {
            throw body(field, "has " + text.length() + " characters; expected 1 to " + LONGEST);
        }
        return text;
    }

    /** The one given, else the caller's name, else this node's. */
    public static String owner(Optional<String> given, Call call, String node) {
        return given.map(text -> required("owner", text))
                .or(() -> Optional.of(call.user()).filter(user -> !user.isEmpty()))
                .orElse(node);
    }

    public static Instant end(DowntimeRequest request, Instant now) {
        if (request.durationSeconds().isPresent() && request.until().isPresent()) {
            throw body("until", "and 'durationSeconds' cannot both be given");
        }
        Instant latest = now.plus(LONGEST_TIME);
        Instant end = request.until()
                .or(() -> request.durationSeconds()
                        .map(seconds -> now.plusSeconds(Math.min(Math.max(seconds, 0), 2 * LONGEST_TIME.toSeconds()))))
                .orElseGet(() -> now.plus(USUAL_LENGTH));
        if (!end.isAfter(now) || end.isAfter(latest)) {
            throw body(
                    request.until().isPresent() ? "until" : "durationSeconds",
                    "ends at " + end + "; expected a time between now and in ten years");
        }
        return end;
    }

    public static Rejected body(String field, String what) {
        return new Rejected(ProblemCode.INVALID_BODY, "'" + field + "' " + what);
    }
}
