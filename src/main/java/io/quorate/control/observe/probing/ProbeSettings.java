package io.quorate.control.observe.probing;

import java.time.Duration;

/**
 * The intervals and timeouts of probing.
 *
 * @param pollPeriod the interval between full probes of a server ({@code InstancePollSeconds})
 * @param minPingPeriod the interval between pings of a source ({@code PulseMilliseconds}); lengthened if the pings of
 *     all sources would exceed {@code MaxPingsPerSecond}
 * @param pingTimeout how long a ping waits for each reply ({@code PulseTimeoutMilliseconds})
 * @param probeTimeout how long a full probe of a source waits for a reply before the source counts as unreachable;
 *     other servers get the gateway's timeout
 * @param fastRetries how many times a failing source is retried at the ping interval; later retries use the poll
 *     interval
 * @param limits limits for large fleets and for unreachable servers
 */
public record ProbeSettings(
        Duration pollPeriod,
        Duration minPingPeriod,
        Duration pingTimeout,
        Duration probeTimeout,
        int fastRetries,
        Limits limits) {

    /**
     * {@code MaxPingsPerSecond} never lengthens the ping interval beyond this, so that a hung source is still noticed
     * soon.
     */
    private static final Duration MAX_RATE_LIMITED_PING_PERIOD = Duration.ofSeconds(2);

    /**
     * Bounds on the work of probing.
     *
     * @param pingsPerSecond {@code MaxPingsPerSecond}; 0 for no limit
     * @param concurrency {@code DiscoveryMaxConcurrency}
     * @param deadConcurrency {@code DeadInstanceDiscoveryMaxConcurrency}; 0 for the default
     * @param deadBackoffFactor {@code DeadInstancePollSecondsMultiplyFactor}
     * @param maxDeadPollPeriod {@code DeadInstancePollSecondsMax}
     * @param logsDeadInstances {@code DeadInstanceDiscoveryLogsEnabled}
     */
    public record Limits(
            int pingsPerSecond,
            int concurrency,
            int deadConcurrency,
            double deadBackoffFactor,
            Duration maxDeadPollPeriod,
            boolean logsDeadInstances) {
        public static final Limits DEFAULT = new Limits(300, 300, 0, 1, Duration.ofMinutes(5), false);
    }

    public static final ProbeSettings DEFAULT = new ProbeSettings(
            Duration.ofSeconds(5), Duration.ofMillis(100), Duration.ofMillis(400), Duration.ofMillis(1000), 300);

    public ProbeSettings {
        requirePositive("InstancePollSeconds", pollPeriod);
        requirePositive("PulseMilliseconds", minPingPeriod);
        requirePositive("PulseTimeoutMilliseconds", pingTimeout);
        requirePositive("the probe timeout", probeTimeout);
    }

    /** Creates settings with the default limits. */
    public ProbeSettings(
            Duration pollPeriod, Duration minPingPeriod, Duration pingTimeout, Duration probeTimeout, int fastRetries) {
        this(pollPeriod, minPingPeriod, pingTimeout, probeTimeout, fastRetries, Limits.DEFAULT);
    }

    /** The ping interval that keeps the given number of sources within {@code MaxPingsPerSecond}. */
    Duration pingPeriod(int sourceCount) {
        long rateLimitedMillis = limits.pingsPerSecond() == 0
                ? 0
                : Math.min(1000L * sourceCount / limits.pingsPerSecond(), MAX_RATE_LIMITED_PING_PERIOD.toMillis());
        return rateLimitedMillis > minPingPeriod.toMillis() ? Duration.ofMillis(rateLimitedMillis) : minPingPeriod;
    }

    /** Whether the sources are too many to ping each at the shortest interval. */
    boolean isFleetLarge(int sourceCount) {
        return !pingPeriod(sourceCount).equals(minPingPeriod);
    }

    /** The probe interval of a server that is not pinged, after the given number of consecutive failures. */
    Duration backoff(int failures) {
        double millis = Math.min(pollPeriod.toMillis() * Math.pow(limits.deadBackoffFactor(), failures), (double)
                limits.maxDeadPollPeriod().toMillis());
        return Duration.ofMillis(Math.max(pollPeriod.toMillis(), (long) millis));
    }

    private static void requirePositive(String key, Duration value) {
        if (value.isZero() || value.isNegative()) {
            throw new IllegalArgumentException(key + " must be above 0, not " + value);
        }
    }
}
