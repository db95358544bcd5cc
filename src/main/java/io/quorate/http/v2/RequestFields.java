package io.quorate.http.v2;

import io.quorate.service.Downtimes;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.DowntimeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Validates common fields of request bodies. */
public final class RequestFields {

    private static final int MAX_LENGTH = 1_024;

    private static final Duration MAX_PERIOD = Duration.ofDays(10 * 366);

    private RequestFields() {}

    /** Strips the text, and rejects it if it is empty or too long. */
    public static String required(String field, String value) {
        String text = value.strip();
        if (text.isEmpty() || text.length() > MAX_LENGTH) {
            throw Rejected.invalidField(field, "has " + text.length() + " characters; expected 1 to " + MAX_LENGTH);
        }
        return text;
    }

    /** Returns the given owner. The default is the caller's name or, for an anonymous caller, this node's host name. */
    public static String owner(Optional<String> value, Call call, FleetLookup fleet) {
        return value.map(text -> required("owner", text)).orElseGet(() -> fleet.owner(call));
    }

    public static Downtimes.Period period(Call call, FleetLookup fleet) {
        DowntimeRequest request = call.body(DowntimeRequest.class);
        Instant now = fleet.now();
        return new Downtimes.Period(
                owner(request.owner(), call, fleet), required("reason", request.reason()), now, endTime(request, now));
    }

    private static Instant endTime(DowntimeRequest request, Instant now) {
        if (request.durationSeconds().isPresent() && request.until().isPresent()) {
            throw Rejected.invalidField("until", "and 'durationSeconds' cannot both be given");
        }
        Instant latest = now.plus(MAX_PERIOD);
        Instant endTime = request.until()
                .or(() -> request.durationSeconds()
                        .map(seconds -> now.plusSeconds(Math.min(Math.max(seconds, 0), 2 * MAX_PERIOD.toSeconds()))))
                .orElseGet(() -> now.plus(Downtimes.DEFAULT_LENGTH));
        if (!endTime.isAfter(now) || endTime.isAfter(latest)) {
            throw Rejected.invalidField(
                    request.until().isPresent() ? "until" : "durationSeconds",
                    "gives the end time " + endTime + "; expected a time within the next ten years");
        }
        return endTime;
    }
}
