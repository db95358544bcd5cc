package io.quorate.cli.top;

import io.quorate.cli.output.TerminalText;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps the latest snapshot and knows when it is out of date. One thread polls while another draws. */
final class Poller {

    /**
     * How long a poll may be overdue before the data is marked as stale. Without this limit, a hung request would leave
     * old data on the screen with no warning until the request times out.
     */
    private static final Duration MAX_POLL_DELAY = Duration.ofSeconds(3);

    private final Supplier<Snapshot> source;
    private final Duration interval;
    private volatile Snapshot latestSnapshot;
    private volatile Optional<String> failure = Optional.empty();

    Poller(Snapshot firstSnapshot, Supplier<Snapshot> source, Duration interval) {
        this.latestSnapshot = firstSnapshot;
        this.source = source;
        this.interval = interval;
    }

    void poll() {
        try {
            latestSnapshot = source.get();
            failure = Optional.empty();
        } catch (RuntimeException e) {
            failure = Optional.of(TerminalText.escapeSingleLine(String.valueOf(e.getMessage())));
        }
    }

    Snapshot latestSnapshot() {
        return latestSnapshot;
    }

    Optional<String> stalenessWarning(Instant now) {
        Duration age = Duration.between(latestSnapshot.receivedAt(), now);
        boolean isLate = age.compareTo(interval.plus(MAX_POLL_DELAY)) > 0;
        return failure.or(() -> isLate ? Optional.of("waiting for " + latestSnapshot.address()) : Optional.empty())
                .map(reason -> "STALE: data is " + age.toSeconds() + " s old; " + reason);
    }
}
