package io.quorate.http.v2;

import io.quorate.api.v2.DowntimeRequest;
import io.quorate.service.Downtimes;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Validates common fields of request bodies. */
public final class RequestFields {

    private static final int MAX_LENGTH = 1_024;

    private static final Duration MAX_PERIOD = Duration.ofDays(10 * 366);

    private RequestFields() {}

    /** Strips the text, and rejects it if it is empty or too long. */
    public static String required(String field, String given) {
        String text = given.strip();
        if (text.isEmpty() || text.length() > MAX_LENGTH) {
            throw Rejected.field(field, "has " + text.length() + " characters; expected 1 to " + MAX_LENGTH);
        }
        return text;
    }

    /** Defaults to the caller's name or, for an anonymous caller, this node's host name. */
    public static String owner(Optional<String> given, Call call, FleetLookup fleet) {
        return given.map(text -> required("owner", text)).orElseGet(() -> fleet.owner(call));
    }

    public static Downtimes.Period period(Call call, FleetLookup fleet) {
        DowntimeRequest request = call.body(DowntimeRequest.class);
        Instant now = fleet.now();
        return new Downtimes.Period(
                owner(request.owner(), call, fleet), required("reason", request.reason()), now, end(request, now));
    }

    private static Instant end(DowntimeRequest request, Instant now) {
        if (request.durationSeconds().isPresent() && request.until().isPresent()) {
            throw Rejected.field("until", "and 'durationSeconds' cannot both be given");
        }
        Instant latest = now.plus(MAX_PERIOD);
        Instant end = request.until()
                .or(() -> request.durationSeconds()
                        .map(seconds -> now.plusSeconds(Math.min(Math.max(seconds, 0), 2 * MAX_PERIOD.toSeconds()))))
                .orElseGet(() -> now.plus(Downtimes.DEFAULT_LENGTH));
        if (!end.isAfter(now) || end.isAfter(latest)) {
            throw Rejected.field(
                    request.until().isPresent() ? "until" : "durationSeconds",
                    "gives the end time " + end + "; expected a time within the next ten years");
        }
        return end;
    }
}
