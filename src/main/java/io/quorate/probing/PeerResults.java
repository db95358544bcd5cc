package io.quorate.probing;

import io.quorate.model.Observation;
import io.quorate.model.ServerIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides for one prober when another node's probe result may replace a local probe. With shared probing, one node (the
 * owner) probes a server regularly and the other nodes use its results. Evidence for a recovery must come from local
 * probes, so other nodes' results are ignored for a failing source, a fenced server and a server that was just probed
 * on demand.
 */
final class PeerResults {

    /** What to do with another node's result: ignore it, use it as this node's own, or probe locally. */
    enum Use {
        IGNORE,
        ADOPT,
        PROBE
    }

    /**
     * Added to a standby node's poll interval, to allow time for the owner's probe and for the transfer of its result.
     */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private static final Duration SECOND_OPINION_TIMEOUT = Duration.ofSeconds(2);

    /**
     * For how long after an on-demand probe other nodes' results are ignored. Longer than the interval between
     * emergency probes.
     */
    private static final Duration LOCAL_ONLY_PERIOD = Duration.ofSeconds(3);

    private final ProbeSharing sharing;
    private final Supplier<ProbeSettings> settings;
    private Optional<Observation> offered = Optional.empty();
    private Instant demandedAt = Instant.MIN;
    private Instant probedAt = Instant.MIN;
    private boolean hasLocalProbeFailed;
    private boolean awaitsSecondOpinion;

    PeerResults(ProbeSharing sharing, Supplier<ProbeSettings> settings) {
        this.sharing = sharing;
        this.settings = settings;
    }

    void recordOnDemandProbe(Instant now) {
        demandedAt = now;
    }

    boolean wasRecentlyRequested(Instant now) {
        return now.isBefore(demandedAt.plus(LOCAL_ONLY_PERIOD));
    }

    /**
     * Keeps another node's result until the prober is idle. A failed probe does not replace a successful probe that is
     * still waiting.
     */
    void offer(Observation result) {
        if (offered.isEmpty() || result.isLastCheckValid()) {
            offered = Optional.of(result);
        }
    }

    Optional<Observation> takeOffer() {
        Optional<Observation> taken = offered;
        offered = Optional.empty();
        return taken;
    }

    Use useOf(Observation result, ProberState state, Instant now) {
        if (state.isAwaited() || (state.isSource() && state.isFailing()) || wasRecentlyRequested(now)) {
            return Use.IGNORE;
        }
        if (!result.isLastCheckValid()) {
            // Another node's failed probe triggers a local probe, but not right after the last local probe. Otherwise
            // two nodes that cannot reach the server would keep triggering each other.
            return state.isFailing()
                            || now.isBefore(
                                    probedAt.plus(settings.get().pollPeriod().dividedBy(2)))
                    ? Use.IGNORE
                    : Use.PROBE;
        }
        Observation known = state.observation();
        if (!result.lastSeen().orElseThrow().isAfter(known.lastChecked().orElse(Instant.MIN))) {
            return Use.IGNORE;
        }
        // Probe locally if the server's identity or source has changed, because a node learns the names and identities
        // of servers only from its own probes.
        boolean isSameServerAndSource =
                known.upstream().equals(result.upstream()) && identity(known).equals(identity(result));
        return isSameServerAndSource || hasLocalProbeFailed ? Use.ADOPT : Use.PROBE;
    }

    private static Optional<String> identity(Observation observation) {
        return observation.instance().map(server -> ServerIdentity.id(server.serverUuid(), server.serverId()));
    }

    /**
     * Called when another node's result was used. Returns whether the next local probe is postponed; the owner keeps
     * its own schedule.
     */
    boolean adopted(ProberState state) {
        boolean wasWaiting = awaitsSecondOpinion;
        awaitsSecondOpinion = false;
        return role(state) == ProbeSharing.Role.STANDBY || wasWaiting;
    }

    /**
     * Shares a local probe with the other nodes, and returns whether to report its result. Returns false for the first
     * failure of a replica's regular probe, so that the other nodes can check the server first.
     */
    boolean probed(Observation result, ProberState before) {
        sharing.probed(result);
        probedAt = result.lastChecked().orElseThrow();
        hasLocalProbeFailed = !result.isLastCheckValid();
        awaitsSecondOpinion = hasLocalProbeFailed
                && !awaitsSecondOpinion
                && before.observation().isLastCheckValid()
                && !before.isSource()
                && !before.isAwaited()
                && before.waiting().isEmpty()
                && !wasRecentlyRequested(result.lastAttempted().orElseThrow())
                && role(before) != ProbeSharing.Role.INDEPENDENT;
        return !awaitsSecondOpinion;
    }

    Duration untilNextProbe(ProberState state) {
        if (awaitsSecondOpinion) {
            return SECOND_OPINION_TIMEOUT;
        }
        boolean usesPeerResults = role(state) == ProbeSharing.Role.STANDBY && !state.isFailing() && !state.isAwaited();
        if (state.isFailing() && !state.isSource() && !state.isAwaited()) {
            return settings.get().backoff(state.failures());
        }
        Duration pollPeriod = settings.get().pollPeriod();
        return usesPeerResults ? pollPeriod.plus(GRACE) : pollPeriod;
    }

    private ProbeSharing.Role role(ProberState state) {
        return sharing.assign(state.observation(), state.isSource());
    }
}
