package io.quorate.control.diagnose.analysis;

import io.quorate.model.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The recent outages of one source. A time is {@link Instant#MIN} if its event has not occurred.
 *
 * @param latestFailedProbe the observation of the latest failed probe
 * @param lastErrorResponseAt when the source last answered with an error, which shows that it was alive
 * @param recoveredAt the start of the first successful probe after the latest finished outage
 * @param disconnectedUntil the end of the latest outage that may have disconnected the replicas; unlike
 *     {@code recoveredAt}, this ignores short stalls
 */
record Outages(
        Observation latestFailedProbe, Instant lastErrorResponseAt, Instant recoveredAt, Instant disconnectedUntil) {

    /** A source that is unresponsive for less than this disconnects no replica. */
    private static final Duration MAX_HARMLESS_STALL = Duration.ofSeconds(2);

    /** Adds an observation to the known outages. Returns empty if the source has never failed. */
    static Optional<Outages> update(Optional<Outages> knownOutages, Observation observation) {
        if (observation.failure().isEmpty()) {
            return knownOutages.map(outages ->
                    observation.lastSeen().map(outages::withSuccessfulProbeAt).orElse(outages));
        }
        Outages previous =
                knownOutages.orElseGet(() -> new Outages(observation, Instant.MIN, Instant.MIN, Instant.MIN));
        Instant errorResponseAt = observation.failure().get().isUnreachable()
                ? previous.lastErrorResponseAt
                : observation.lastChecked().orElse(previous.lastErrorResponseAt);
        return Optional.of(new Outages(observation, errorResponseAt, previous.recoveredAt, previous.disconnectedUntil));
    }

    private Outages withSuccessfulProbeAt(Instant at) {
        if (recoveredAt.isAfter(latestOutageStart())) {
            return this;
        }
        boolean wasShortStall = StallPolicy.hasTimedOut(latestFailedProbe)
                && at.isBefore(latestOutageStart().plus(MAX_HARMLESS_STALL));
        return new Outages(latestFailedProbe, lastErrorResponseAt, at, wasShortStall ? disconnectedUntil : at);
    }

    /** When the latest outage began. */
    Instant latestOutageStart() {
        return latestFailedProbe.failingSince().orElse(Instant.MIN);
    }
}
