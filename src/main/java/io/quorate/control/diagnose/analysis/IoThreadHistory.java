package io.quorate.control.diagnose.analysis;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel;
import java.time.Instant;
import java.util.Optional;

/**
 * The history of a replica's I/O thread over consecutive successful probes.
 *
 * @param source the replica's source; a change of source starts a new history
 * @param observedAt the start of the latest successful probe
 * @param state the state at that probe
 * @param stateSince the start of the first of the consecutive probes that showed this state
 * @param readCoordinates how far the thread had read
 * @param lastProbeBeforeAdvance the start of the probe that preceded the latest advance of {@code readCoordinates};
 *     empty if no advance was seen
 * @param advanceSeenAt the start of the probe that showed that advance
 * @param error the current connection error
 */
record IoThreadHistory(
        InstanceKey source,
        Instant observedAt,
        IoState state,
        Instant stateSince,
        BinlogCoordinates readCoordinates,
        Optional<Instant> lastProbeBeforeAdvance,
        Instant advanceSeenAt,
        Optional<ConnectionError> error) {

    static Optional<IoThreadHistory> fromFirstProbe(Instance instance, Instant probedAt) {
        return instance.channel()
                .map(c -> new IoThreadHistory(
                        c.source(),
                        probedAt,
                        IoState.of(c),
                        probedAt,
                        c.readCoordinates(),
                        Optional.empty(),
                        Instant.MIN,
                        ConnectionError.of(c, Optional.empty(), probedAt)));
    }

    /** Adds a successful probe. Returns this history if it already includes that probe. */
    Optional<IoThreadHistory> updatedWith(Instance instance, Instant probedAt) {
        if (probedAt.equals(observedAt)) {
            return Optional.of(this);
        }
        Optional<ReplicationChannel> channel = instance.channel();
        if (channel.isEmpty() || !channel.get().source().equals(source)) {
            return fromFirstProbe(instance, probedAt);
        }
        IoState currentState = IoState.of(channel.get());
        boolean hasAdvanced = !channel.get().readCoordinates().equals(readCoordinates);
        return Optional.of(new IoThreadHistory(
                source,
                probedAt,
                currentState,
                currentState == state ? stateSince : probedAt,
                channel.get().readCoordinates(),
                hasAdvanced ? Optional.of(observedAt) : lastProbeBeforeAdvance,
                hasAdvanced ? probedAt : advanceSeenAt,
                // MySQL numbers its attempts in the message, so a changed message is a new attempt.
                ConnectionError.of(channel.get(), Optional.of(observedAt), probedAt)
                        .map(latestError -> error.filter(
                                        previousError -> previousError.error().equals(latestError.error()))
                                .orElse(latestError))));
    }
}
