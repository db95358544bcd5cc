package io.quorate.config.hooks;

import java.time.Duration;
import java.util.Optional;

/**
 * How a hook is run and what its failure means.
 *
 * @param name an optional display name
 * @param timeout the timeout of one attempt; empty for {@code HookTimeoutSeconds}
 * @param onFailure empty for the default of the hook point
 * @param attempts from 1 to {@link #MAX_ATTEMPTS}
 * @param retryDelay the delay before the second attempt; it doubles for each further attempt, up to
 *     {@link #MAX_RETRY_DELAY}
 * @param isAsynchronous whether the hook runs in the background
 */
public record HookOptions(
        Optional<String> name,
        Optional<Duration> timeout,
        Optional<OnFailure> onFailure,
        int attempts,
        Duration retryDelay,
        boolean isAsynchronous) {

    public static final int MAX_ATTEMPTS = 10;
    public static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(30);

    public static final HookOptions DEFAULTS =
            new HookOptions(Optional.empty(), Optional.empty(), Optional.empty(), 1, Duration.ofSeconds(1), false);

    public HookOptions {
        if (attempts < 1 || attempts > MAX_ATTEMPTS) {
            throw new IllegalArgumentException(
                    "attempts is %d, but must be from 1 to %d".formatted(attempts, MAX_ATTEMPTS));
        }
    }

    /** Returns the delay after the given failed attempt. Attempts are numbered from 1. */
    public Duration retryDelayAfter(int attempt) {
        Duration delay = retryDelay.multipliedBy(1L << (attempt - 1));
        return delay.compareTo(MAX_RETRY_DELAY) > 0 ? MAX_RETRY_DELAY : delay;
    }
}
