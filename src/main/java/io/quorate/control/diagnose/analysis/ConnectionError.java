package io.quorate.control.diagnose.analysis;

import io.quorate.model.ReplicationChannel;
import io.quorate.model.ReplicationError;
import java.time.Instant;
import java.util.Optional;

/**
 * A replica's failed connection attempt, with the times of the probes just before and after it. The error stays in the
 * replica's status until the next retry, by default a minute later, so it may be old. The probe times are used because
 * MariaDB reports no timestamp for the error, and MySQL's timestamp comes from the replica's own clock.
 *
 * @param lastProbeWithoutError the start of the last probe without the error; empty if the first probe already showed
 *     it
 * @param firstSeenAt the start of the first probe that showed the error
 */
record ConnectionError(ReplicationError error, Optional<Instant> lastProbeWithoutError, Instant firstSeenAt) {

    static Optional<ConnectionError> of(
            ReplicationChannel channel, Optional<Instant> lastProbeWithoutError, Instant firstSeenAt) {
        return !channel.ioThread().isRunning() && channel.ioError().isLostConnection()
                ? Optional.of(new ConnectionError(channel.ioError(), lastProbeWithoutError, firstSeenAt))
                : Optional.empty();
    }

    boolean isKnownToBeAfter(Instant moment) {
        return lastProbeWithoutError.filter(at -> !at.isBefore(moment)).isPresent();
    }
}
