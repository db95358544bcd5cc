package io.quorate.model;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A replica's reported lag in whole seconds; never negative. The value is {@code Seconds_Behind_Source}
 * ({@code Seconds_Behind_Master} on MariaDB), or the result of {@code ReplicationLagQuery}.
 *
 * <p>The lag is unknown, not zero, while a replication thread is stopped or before the first probe.
 */
public final class ReplicationLag {

    public static final ReplicationLag UNKNOWN = new ReplicationLag(Optional.empty());

    private final Optional<Duration> value;

    private ReplicationLag(Optional<Duration> value) {
        this.value = value;
    }

    /** Negative values, which clock skew can produce, count as zero. */
    public static ReplicationLag ofSeconds(long seconds) {
        return new ReplicationLag(Optional.of(Duration.ofSeconds(Math.max(0, seconds))));
    }

    /** Forces the caller to handle the unknown case. */
    public <T> T fold(Function<Duration, T> ifKnown, Supplier<T> ifUnknown) {
        return value.isPresent() ? ifKnown.apply(value.get()) : ifUnknown.get();
    }

    public boolean isKnown() {
        return value.isPresent();
    }

    public Optional<Long> seconds() {
        return value.map(Duration::toSeconds);
    }

    public boolean isKnownToExceed(Duration limit) {
        return value.isPresent() && value.get().compareTo(limit) > 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ReplicationLag lag && lag.value.equals(value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return fold(lag -> lag.toSeconds() + "s", () -> "unknown");
    }
}
