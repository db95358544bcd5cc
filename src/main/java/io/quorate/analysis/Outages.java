package io.quorate.analysis;

import io.quorate.model.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The recent outages of one source. Times are {@link Instant#MIN} until the event occurs.
 *
 * @param latest its latest failed observation
 * @param answeredAt when it last answered with an error, which shows that it was alive
 * @param backAt when the first good probe after an outage last began
 * @param disconnectedUntil the same, counting only outages that may have disconnected its replicas
 */
record Outages(Observation latest, Instant answeredAt, Instant backAt, Instant disconnectedUntil) {

    /** A shorter silence disconnects no replica. */
    private static final Duration BRIEF = Duration.ofSeconds(2);

    /** Empty for a source that never failed. */
    static Optional<Outages> after(Optional<Outages> known, Observation seen) {
        if (seen.failure().isEmpty()) {
            return known.map(outages -> seen.lastSeen().map(outages::wellAt).orElse(outages));
        }
        Outages before = known.orElseGet(() -> new Outages(seen, Instant.MIN, Instant.MIN, Instant.MIN));
        Instant answered = seen.failure().get().isUnreachable()
                ? before.answeredAt
                : seen.lastChecked().orElse(before.answeredAt);
        return Optional.of(new Outages(seen, answered, before.backAt, before.disconnectedUntil));
    }

    private Outages wellAt(Instant at) {
        if (backAt.isAfter(began())) {
            return this;
        }
        boolean wasHarmless = StallPolicy.isSilent(latest) && at.isBefore(began().plus(BRIEF));
        return new Outages(latest, answeredAt, at, wasHarmless ? disconnectedUntil : at);
    }

    /** When the latest outage began. */
    Instant began() {
        return latest.failingSince().orElse(Instant.MIN);
    }
}
