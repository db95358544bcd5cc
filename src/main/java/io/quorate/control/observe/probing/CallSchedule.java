package io.quorate.control.observe.probing;

import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides when a {@link Prober} next calls its server, and at which priority. Not thread-safe. */
final class CallSchedule {

    /**
     * How many consecutive calls to a failing server get a high priority and the shortest ping interval. Three calls
     * are enough to confirm a crash.
     */
    private static final int MAX_HIGH_PRIORITY_CALLS = 3;

    private static final Duration AWAITED_PING_INTERVAL = Duration.ofMillis(200);

    /** While commits wait, only further probes show whether any completes. */
    private static final Duration STALL_PROBE_INTERVAL = Duration.ofSeconds(1);

    /** In a large fleet, a keep-alive ping follows the last call only after this many ping intervals of a source. */
    private static final int PING_INTERVALS_PER_KEEP_ALIVE = 8;

    private final ProbeServices services;
    private final Sources sources;
    private final PeerResults peerResults;

    /**
     * The number of consecutive calls that failed or were made on demand. After {@code MAX_HIGH_PRIORITY_CALLS},
     * further calls get a lower priority.
     */
    private int consecutiveUrgentCalls;

    private Instant lastCallAt = Instant.MIN;

    CallSchedule(ProbeServices services, Sources sources, PeerResults peerResults) {
        this.services = services;
        this.sources = sources;
        this.peerResults = peerResults;
    }

    void onCallEnded(GatewayCalls.Result result, boolean wasProbe) {
        boolean wasUrgent =
                result.failure().isPresent() || (wasProbe && peerResults.wasProbeRecentlyRequested(result.startedAt()));
        consecutiveUrgentCalls = wasUrgent ? consecutiveUrgentCalls + 1 : 0;
        lastCallAt = result.startedAt();
    }

    /** Whether to ping a server for which another node's result has just replaced a probe. */
    boolean isKeepAliveDue(ProberState state) {
        if (consecutiveUrgentCalls > 0) {
            return true;
        }
        Duration pingPeriod = settings().pingPeriod(sources.count());
        return !settings().isFleetLarge(sources.count())
                || (!shouldPingFrequently(state)
                        && !now().isBefore(lastCallAt.plus(pingPeriod.multipliedBy(PING_INTERVALS_PER_KEEP_ALIVE))));
    }

    /**
     * @param isDisconnected whether the server has closed the connection since the last call
     * @param isRetryAfterPreemption whether the call repeats a probe that was interrupted to free its thread
     */
    Priority priority(ProberState state, boolean isDisconnected, boolean isRetryAfterPreemption) {
        if (state.isReturnAwaited() || !state.waitingRequesters().isEmpty()) {
            return Priority.IMMEDIATE;
        }
        boolean isRequested = isDisconnected || peerResults.wasProbeRecentlyRequested(now());
        Priority requestPriority =
                consecutiveUrgentCalls < MAX_HIGH_PRIORITY_CALLS ? Priority.REQUESTED : Priority.REPEATED;
        boolean hasTimedOut = Sources.hasTimedOut(state.observation());
        if (state.isSource()) {
            if (hasTimedOut) {
                return Priority.TIMED_OUT_SOURCE;
            }
            return isRequested || state.isFailing() ? requestPriority : Priority.SOURCE;
        }
        if (isRetryAfterPreemption || (isRequested && hasTimedOut)) {
            return Priority.RETRY;
        }
        if (!isRequested && state.isFailing()) {
            return Priority.DEAD;
        }
        if (state.observation().upstream().filter(sources::isTimingOut).isPresent()) {
            return Priority.REPLICA_OF_TIMED_OUT_SOURCE;
        }
        if (isRequested) {
            return requestPriority;
        }
        return sources.isLargeOutage(now()) && hasMissedAPoll(state) ? Priority.OVERDUE : Priority.ROUTINE;
    }

    /** The time until the next regular probe. */
    Duration probeDelay(ProberState state) {
        Duration delay = peerResults.delayUntilNextProbe(state);
        delay = delay.equals(settings().pollPeriod()) ? untilSlot(state, delay) : delay;
        return hasCommitStall(state) && delay.compareTo(STALL_PROBE_INTERVAL) > 0 ? STALL_PROBE_INTERVAL : delay;
    }

    /** Whether a regular probe that is due waits for another poll interval. */
    boolean postponesProbe(ProberState state) {
        boolean mayWait = (givesWayToOutage(state) && !hasMissedAPoll(state)) || isOwnersResultLikelyQueued(state);
        return mayWait && state.observation().isLastCheckValid() && !hasCommitStall(state);
    }

    /** The timers of a busy node are late, so this allows half an interval more. */
    private boolean hasMissedAPoll(ProberState state) {
        Observation last = state.observation();
        return last.isLastCheckValid()
                && !last.isCheckedWithin(settings().pollPeriod().multipliedBy(3).dividedBy(2), now());
    }

    /**
     * On a busy node, the owner's result is more likely late than lost. Probing every such server of a large fleet would
     * triple the node's probes, and keep it busy.
     */
    private boolean isOwnersResultLikelyQueued(ProberState state) {
        return services.queue().isShortOfCpu()
                && settings().isFleetLarge(sources.count())
                && peerResults.usesPeerResults(state)
                && state.observation().isCheckedWithin(settings().pollPeriod().multipliedBy(2), now());
    }

    boolean shouldPingFrequently(ProberState state) {
        return (state.isSource() && state.consecutiveFailures() <= settings().fastRetries())
                || (state.isReturnAwaited() && !state.isFailing());
    }

    /** The time until the next ping; empty if the server is not pinged before its next probe. */
    Optional<Duration> pingDelay(ProberState state, boolean isDisconnected) {
        boolean hasFailedRepeatedly = state.consecutiveFailures() >= MAX_HIGH_PRIORITY_CALLS;
        if (hasFailedRepeatedly && givesWayToOutage(state)) {
            // The regular probe, the analysis and the nodes' votes still try the server.
            return Optional.empty();
        }
        if (!shouldPingFrequently(state)) {
            return state.isReturnAwaited() ? Optional.of(AWAITED_PING_INTERVAL) : Optional.empty();
        }
        boolean isRateLimited =
                !state.isReturnAwaited() && !isDisconnected && (!state.isFailing() || hasFailedRepeatedly);
        if (!isRateLimited) {
            return Optional.of(settings().minPingPeriod());
        }
        int pingedCount = state.isFailing() ? sources.failingCount() : sources.count();
        Duration period = settings().pingPeriod(pingedCount);
        // A crash still closes the connection, so only a further hang is noticed later.
        boolean isSlowed =
                givesWayToOutage(state) && period.compareTo(settings().pollPeriod()) < 0;
        return Optional.of(untilSlot(state, isSlowed ? settings().pollPeriod() : period));
    }

    /** Whether the recoveries of a large outage need the CPU time that regular calls would take. */
    private boolean givesWayToOutage(ProberState state) {
        return services.queue().isShortOfCpu() && !state.isReturnAwaited() && sources.isLargeOutage(now());
    }

    private static boolean hasCommitStall(ProberState state) {
        return !state.isFailing()
                && state.observation()
                        .instance()
                        .flatMap(server -> server.impairments().commitStall())
                        .isPresent();
    }

    private Duration untilSlot(ProberState state, Duration period) {
        if (state.isFailing()) {
            return period;
        }
        InstanceKey key = state.observation().key();
        return CallSlots.delay(key, state.observation().upstream().orElse(key), period, sources.count(), now());
    }

    private ProbeSettings settings() {
        return services.settings().get();
    }

    private Instant now() {
        return services.clock().instant();
    }
}
