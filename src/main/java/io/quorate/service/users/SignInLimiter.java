package io.quorate.service.users;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits failed sign-ins by client address. There is no limit on a user name alone, because anyone could then lock a
 * DBA out during an incident. Thread-safe.
 */
final class SignInLimiter {

    static final int MAX_FAILURES_PER_USER_AND_CLIENT = 10;
    static final int MAX_FAILURES_PER_CLIENT = 100;
    static final Duration WINDOW = Duration.ofMinutes(1);

    /** Beyond this count the oldest counter is dropped. */
    static final int MAX_COUNTERS = 10_000;

    private record Counter(Instant endsAt, int failures) {}

    private final InstantSource clock;
    private final Map<String, Counter> counters = new LinkedHashMap<>();

    SignInLimiter(InstantSource clock) {
        this.clock = clock;
    }

    /** @throws TooManySignIns if a limit is reached */
    synchronized void requireBelowLimit(String user, String client) {
        requireBelow(keyOf(user, client), MAX_FAILURES_PER_USER_AND_CLIENT);
        requireBelow(client, MAX_FAILURES_PER_CLIENT);
    }

    /** Counts the attempt as failed before its result is known, so that parallel attempts cannot exceed the limits. */
    synchronized void countAttempt(String user, String client) {
        requireBelowLimit(user, client);
        for (String key : List.of(keyOf(user, client), client)) {
            Counter counter = current(key).orElseGet(() -> {
                counters.remove(key);
                return new Counter(clock.instant().plus(WINDOW), 0);
            });
            counters.put(key, new Counter(counter.endsAt(), counter.failures() + 1));
        }
        while (counters.size() > MAX_COUNTERS) {
            counters.remove(counters.keySet().iterator().next());
        }
    }

    /** Takes back {@link #countAttempt}. Earlier failures still count. */
    synchronized void recordSuccess(String user, String client) {
        for (String key : List.of(keyOf(user, client), client)) {
            counters.computeIfPresent(
                    key,
                    (_, counter) ->
                            counter.failures() <= 1 ? null : new Counter(counter.endsAt(), counter.failures() - 1));
        }
    }

    synchronized int counterCount() {
        return counters.size();
    }

    private void requireBelow(String key, int limit) {
        current(key).filter(counter -> counter.failures() >= limit).ifPresent(counter -> {
            long waitSeconds = Duration.between(clock.instant(), counter.endsAt())
                    .plusMillis(999)
                    .toSeconds();
            throw new TooManySignIns("too many sign-ins from this address have failed", waitSeconds);
        });
    }

    private Optional<Counter> current(String key) {
        return Optional.ofNullable(counters.get(key))
                .filter(counter -> clock.instant().isBefore(counter.endsAt()));
    }

    /** Digests the name, because the client chooses its length. */
    private static String keyOf(String user, String client) {
        return client + " " + Secrets.digest(user);
    }
}
