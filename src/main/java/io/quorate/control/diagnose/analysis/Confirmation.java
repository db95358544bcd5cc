package io.quorate.control.diagnose.analysis;

import io.quorate.model.DurabilityPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The evidence required before a failed server is recovered. Higher values delay a failover and make a needless one
 * less likely.
 *
 * <p>Two further conditions always apply ({@link ActionabilityRules}): no replica may contradict the failure or be
 * undecided, and a failure by timeout needs at least two failed attempts.
 *
 * @param attempts consecutive failed probes or pings; at least 1 ({@code FailureConfirmationAttempts})
 * @param window the minimum duration of the failure, from the start of the first failed attempt
 *     ({@code FailureConfirmationSeconds})
 * @param replicas replicas that must have lost their connection to the server, capped at the number of reachable
 *     replicas; at least 1 ({@code FailureConfirmationReplicas})
 * @param stallTimeout how long a primary that may still acknowledge commits must be unresponsive
 *     ({@code PrimaryStallSeconds}); see {@link StallPolicy}
 * @param isStallTimeoutBinding whether the cluster's policy sets {@code stallTimeout}, so that it applies to any primary
 * @param durability decides whether a successor could commit
 */
public record Confirmation(
        int attempts,
        Duration window,
        int replicas,
        Duration stallTimeout,
        boolean isStallTimeoutBinding,
        DurabilityPolicy durability) {

    private static final Duration DEFAULT_STALL_TIMEOUT = Duration.ofSeconds(8);

    /**
     * The lowest allowed values for attempts, duration and replicas, with the default of {@code PrimaryStallSeconds}.
     */
    public static final Confirmation DEFAULT = new Confirmation(1, Duration.ZERO, 1);

    /** A busy server or a lost packet can cause one timeout, whereas a refused connection is conclusive. */
    private static final int MIN_ATTEMPTS_ON_TIMEOUT = 2;

    /** Uses the default of {@code PrimaryStallSeconds}. */
    public Confirmation(int attempts, Duration window, int replicas) {
        this(attempts, window, replicas, DEFAULT_STALL_TIMEOUT, false, DurabilityPolicy.UNMANAGED);
    }

    public Confirmation {
        if (stallTimeout.isNegative()) {
            throw new IllegalArgumentException("PrimaryStallSeconds must be 0 or more, not " + stallTimeout);
        }
        if (attempts < 1 || replicas < 1 || window.isNegative()) {
            throw new IllegalArgumentException("failure confirmation requires at least 1 attempt, at least 1 replica"
                    + " and a non-negative window; got attempts=" + attempts + ", replicas=" + replicas + ", window="
                    + window);
        }
    }

    /**
     * The number of consecutive failed attempts required.
     *
     * @param isRefused whether the server's host refused the connection
     */
    int requiredAttempts(boolean isRefused) {
        return isRefused ? attempts : Math.max(attempts, MIN_ATTEMPTS_ON_TIMEOUT);
    }

    /**
     * The number of replicas that must confirm the failure, capped at the number of reachable replicas. An unreachable
     * replica may have died with the failed server's host, so waiting for its confirmation could block the recovery
     * forever.
     */
    int requiredReplicas(int reachableReplicas) {
        return Math.max(1, Math.min(replicas, reachableReplicas));
    }

    /** Describes the evidence required if the server stops responding: {@code 2 attempts, 5.0 s, 1 replica}. */
    public String describeForTimeout(int reachableReplicas) {
        return describe(requiredAttempts(/* isRefused= */ false), window, requiredReplicas(reachableReplicas));
    }

    /** For example {@code 2 attempts, 5.0 s, 1 replica}. */
    static String describe(int attempts, Duration window, int replicas) {
        List<String> parts = new ArrayList<>(3);
        parts.add(attempts + (attempts == 1 ? " attempt" : " attempts"));
        if (!window.isZero()) {
            parts.add(formatSeconds(window));
        }
        parts.add(replicas + (replicas == 1 ? " replica" : " replicas"));
        return String.join(", ", parts);
    }

    static String formatSeconds(Duration duration) {
        return duration.toMillis() / 1000.0 + " s";
    }
}
