package io.quorate.mysql.probe;

import io.quorate.mysql.sql.Failures;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.Map;

/**
 * The statements of a probe that failed the last time they were sent. The next probe repeats each outside its batch. Only a
 * statement that no promise depends on, and that the server denies or does not know, is paused for a minute. Used by one
 * thread at a time.
 */
final class FailedParts {

    private record Failure(String message, boolean isPausing, long atNanos) {}

    private final Map<ProbeQuery, Failure> failures = new EnumMap<>(ProbeQuery.class);

    /** Returns whether the previous attempt had succeeded. */
    boolean add(ProbeQuery part, SQLException error) {
        boolean isLasting = Failures.isAccessDenied(error) || Failures.isUnknownToServer(error);
        Failure failure =
                new Failure(String.valueOf(error.getMessage()), isLasting && !part.isPremise(), System.nanoTime());
        return failures.put(part, failure) == null;
    }

    void remove(ProbeQuery part) {
        failures.remove(part);
    }

    void clear() {
        failures.clear();
    }

    boolean contains(ProbeQuery part) {
        return failures.containsKey(part);
    }

    boolean isPaused(ProbeQuery part) {
        Failure failure = failures.get(part);
        return failure != null
                && failure.isPausing()
                && System.nanoTime() - failure.atNanos()
                        < ServerProfile.seldom().toNanos();
    }

    /** Adds each error under the subject of its statement. */
    void describe(Map<String, String> errors) {
        failures.forEach((part, failure) -> errors.put(part.subject(), failure.message()));
    }
}
