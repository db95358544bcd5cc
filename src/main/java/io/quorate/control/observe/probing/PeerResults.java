package io.quorate.control.observe.probing;

import io.quorate.model.Observation;
import io.quorate.model.ServerIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides, for one prober, when another node's probe result may replace a local probe. With shared probing, one node
 * (the owner) probes a server regularly and the other nodes use its results. Evidence for a recovery must come from
 * local probes, so other nodes' results are ignored for a failing source, a fenced server and a server that was just
 * probed on demand.
 */
final class PeerResults {

    /** What to do with another node's result: ignore it, use it as this node's own, or probe locally. */
    enum ResultHandling {
        IGNORE,
        ADOPT,
        PROBE
    }

    /**
     * Added to a standby node's poll interval, to allow time for the owner's probe and for the transfer of its result.
     */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

    private static final Duration PEER_CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Other nodes' results are ignored for this long after an on-demand probe. The period is longer than the interval
     * between emergency probes.
     */
    private static final Duration LOCAL_ONLY_PERIOD = Duration.ofSeconds(3);

    private final ProbeSharing sharing;
    private final Supplier<ProbeSettings> settings;
    private Optional<Observation> pendingResult = Optional.empty();
    private Instant lastOnDemandProbeAt = Instant.MIN;
    private Instant lastLocalProbeAt = Instant.MIN;
    private boolean hasLocalProbeFailed;
    private boolean isAwaitingPeerConfirmation;

    PeerResults(ProbeSharing sharing, Supplier<ProbeSettings> settings) {
        this.sharing = sharing;
        this.settings = settings;
    }

    void recordOnDemandProbe(Instant now) {
        lastOnDemandProbeAt = now;
    }

    boolean wasProbeRecentlyRequested(Instant now) {
        return now.isBefore(lastOnDemandProbeAt.plus(LOCAL_ONLY_PERIOD));
    }

    /**
     * Keeps another node's result until the prober is idle. A failed probe's result never replaces a result that
     * is already pending.
     */
    void offer(Observation result) {
        if (pendingResult.isEmpty() || result.isLastCheckValid()) {
            pendingResult = Optional.of(result);
        }
    }

    Optional<Observation> takePendingResult() {
        Optional<Observation> result = pendingResult;
        pendingResult = Optional.empty();
        return result;
    }

    ResultHandling decide(Observation result, ProberState state, Instant now) {
        if (state.isReturnAwaited() || (state.isSource() && state.isFailing()) || wasProbeRecentlyRequested(now)) {
            return ResultHandling.IGNORE;
        }
        if (!result.isLastCheckValid()) {
            // Another node's failed probe triggers a local probe, but not right after the last local probe. Otherwise
            // two nodes that cannot reach the server would keep triggering each other.
            return state.isFailing()
                            || now.isBefore(lastLocalProbeAt.plus(
                                    settings.get().pollPeriod().dividedBy(2)))
                    ? ResultHandling.IGNORE
                    : ResultHandling.PROBE;
        }
        Observation lastObservation = state.observation();
        if (!result.lastSeen()
                .orElseThrow()
                .isAfter(lastObservation.lastChecked().orElse(Instant.MIN))) {
            return ResultHandling.IGNORE;
        }
        // Probe locally if the server's identity or source has changed, because a node learns the names and identities
        // of servers only from its own probes.
        boolean isSameIdentityAndSource = lastObservation.upstream().equals(result.upstream())
                && identity(lastObservation).equals(identity(result));
        return isSameIdentityAndSource || hasLocalProbeFailed ? ResultHandling.ADOPT : ResultHandling.PROBE;
    }

    private static Optional<String> identity(Observation observation) {
        return observation.instance().map(server -> ServerIdentity.id(server.serverUuid(), server.serverId()));
    }

    /**
     * Called when another node's result was used. Returns whether to reschedule the next local probe: true if this node
     * is a standby, or was waiting for another node to confirm a failure. Otherwise the node keeps its schedule.
     */
    boolean onResultAdopted(ProberState state) {
        boolean wasWaiting = isAwaitingPeerConfirmation;
        isAwaitingPeerConfirmation = false;
        return role(state) == ProbeSharing.Role.STANDBY || wasWaiting;
    }

    /**
     * Shares a local probe with the other nodes, and returns whether to report its result. Returns false for the first
     * failure of a replica's regular probe, so that the other nodes can check the server first.
     */
    boolean onLocalProbe(Observation result, ProberState previousState) {
        sharing.onProbed(result);
        lastLocalProbeAt = result.lastChecked().orElseThrow();
        hasLocalProbeFailed = !result.isLastCheckValid();
        isAwaitingPeerConfirmation = hasLocalProbeFailed
                && !isAwaitingPeerConfirmation
                && previousState.observation().isLastCheckValid()
                && !previousState.isSource()
                && !previousState.isReturnAwaited()
                && previousState.waitingRequesters().isEmpty()
                && !wasProbeRecentlyRequested(result.lastAttempted().orElseThrow())
                && role(previousState) != ProbeSharing.Role.INDEPENDENT;
        return !isAwaitingPeerConfirmation;
    }

    Duration delayUntilNextProbe(ProberState state) {
        if (isAwaitingPeerConfirmation) {
            return PEER_CONFIRMATION_TIMEOUT;
        }
        boolean usesPeerResults = usesPeerResults(state);
        if (state.isFailing() && !state.isSource() && !state.isReturnAwaited()) {
            return settings.get().backoff(state.consecutiveFailures());
        }
        Duration pollPeriod = settings.get().pollPeriod();
        return usesPeerResults ? pollPeriod.plus(GRACE_PERIOD) : pollPeriod;
    }

    boolean usesPeerResults(ProberState state) {
        return role(state) == ProbeSharing.Role.STANDBY && !state.isFailing() && !state.isReturnAwaited();
    }

    private ProbeSharing.Role role(ProberState state) {
        return sharing.assignRole(state.observation(), state.isSource());
    }
}
