package io.quorate.adapters.connector;

import io.quorate.model.InstanceKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;

/**
 * Delays further TLS handshakes with a server after repeated failures, because each failure counts towards the server's
 * {@code max_connect_errors}. The delay grows without a cap, so in practice the default limit of 100 errors is never
 * reached.
 * Thread-safe.
 */
public final class TlsBackoff {

    private static final int IMMEDIATE_RETRIES = 3;
    private static final double BACKOFF_FACTOR = 1.25;

    private final LongSupplier nanoTime;
    private final Map<InstanceKey, FailureStreak> streaks = new ConcurrentHashMap<>();

    private record FailureStreak(int count, long lastFailureNanos, String reason) {}

    public TlsBackoff(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Throws the last failure again if the next handshake is not due yet. */
    public void check(InstanceKey key) throws SSLException {
        FailureStreak streak = streaks.get(key);
        if (streak == null || streak.count() <= IMMEDIATE_RETRIES) {
            return;
        }
        double pauseSeconds = Math.pow(BACKOFF_FACTOR, streak.count() - IMMEDIATE_RETRIES);
        if ((nanoTime.getAsLong() - streak.lastFailureNanos()) / 1e9 < pauseSeconds) {
            throw new SSLException(streak.reason() + " (attempts are " + Math.round(pauseSeconds)
                    + " s apart to stay below max_connect_errors; restart the node to retry now)");
        }
    }

    public void recordFailure(InstanceKey key, String reason) {
        streaks.compute(
                key,
                (k, previousStreak) -> new FailureStreak(
                        previousStreak == null ? 1 : previousStreak.count() + 1, nanoTime.getAsLong(), reason));
    }

    /** Ends the backoff. A successful login also resets the server's own count of connection errors. */
    public void recordSuccess(InstanceKey key) {
        streaks.remove(key);
    }

    /** Call after the TLS settings have changed. */
    public void reset() {
        streaks.clear();
    }
}
