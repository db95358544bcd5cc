package io.quorate.adapters.mysql.probe;

import io.quorate.model.InstanceKey;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A server's uptime, protected from jumps of the server's clock. The server computes {@code Uptime} from its wall
 * clock, so only the first value on each connection is used, and the time elapsed on this node's monotonic clock is
 * added to it. That is safe because a restart would have closed the connection. Used by one thread at a time.
 */
public final class ServerUptime {

    /**
     * A larger uptime is treated as invalid. If a server's clock jumps back to before the server started, it prints the
     * negative uptime as a large unsigned number.
     */
    private static final long MAX_SECONDS = Duration.ofDays(50 * 365).toSeconds();

    private final InstanceKey key;
    private final Map<InstanceKey, Long> startTimes;
    private OptionalLong startedAt = OptionalLong.empty();
    private boolean hasReconnected;

    /**
     * @param startTimes the {@link System#nanoTime} at which each server started; shared by all connections, and
     *     thread-safe
     */
    public ServerUptime(InstanceKey key, Map<InstanceKey, Long> startTimes) {
        this.key = key;
        this.startTimes = startTimes;
    }

    void recordReportedUptime(long seconds) {
        if (startedAt.isPresent()) {
            return;
        }
        long now = System.nanoTime();
        long start;
        if (seconds >= 0 && seconds <= MAX_SECONDS) {
            start = now - TimeUnit.SECONDS.toNanos(seconds);
        } else {
            // The reported uptime is invalid. After a lost connection, assume that the server has just restarted. On a
            // first connection, use the start time that other connections recorded.
            start = hasReconnected ? now : startTimes.getOrDefault(key, now);
        }
        startedAt = OptionalLong.of(start);
        startTimes.put(key, start);
    }

    void onConnectionClosed() {
        hasReconnected |= startedAt.isPresent();
        startedAt = OptionalLong.empty();
    }

    /** In whole seconds; zero when unknown. */
    Duration current() {
        return startedAt.isEmpty()
                ? Duration.ZERO
                : Duration.ofSeconds(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startedAt.getAsLong()));
    }
}
