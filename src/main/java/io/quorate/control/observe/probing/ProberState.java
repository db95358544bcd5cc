package io.quorate.control.observe.probing;

import akka.actor.typed.ActorRef;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state that a prober keeps between messages.
 *
 * @param isReturnAwaited whether the server must be probed as soon as it becomes reachable again after a failure
 * @param isProbeRequested whether a full probe must start when the running call ends
 * @param consecutiveFailures consecutive failed attempts
 * @param waitingRequesters the requesters that wait for the result of a probe
 */
record ProberState(
        Observation observation,
        boolean isSource,
        boolean isReturnAwaited,
        boolean isProbeRequested,
        int consecutiveFailures,
        List<ActorRef<Observation>> waitingRequesters) {

    static ProberState ofUnprobed(InstanceKey key) {
        return new ProberState(Observation.unprobed(key), false, false, false, 0, List.of());
    }

    /** Records the start of a full probe, and clears {@code isProbeRequested}. */
    ProberState withProbeStarted(Instant startedAt) {
        return new ProberState(
                observation.withProbeStarted(startedAt),
                isSource,
                isReturnAwaited,
                false,
                consecutiveFailures,
                waitingRequesters);
    }

    ProberState withObservation(Observation newObservation) {
        int newFailureCount = newObservation.failure().isPresent() ? consecutiveFailures + 1 : 0;
        return new ProberState(
                newObservation, isSource, isReturnAwaited, isProbeRequested, newFailureCount, waitingRequesters);
    }

    ProberState withRequest(Optional<ActorRef<Observation>> replyTo) {
        List<ActorRef<Observation>> requesters =
                replyTo.map(r -> append(waitingRequesters, r)).orElse(waitingRequesters);
        return new ProberState(observation, isSource, isReturnAwaited, true, consecutiveFailures, requesters);
    }

    /** A copy without the {@code count} oldest requests, which have been answered. */
    ProberState withoutAnsweredRequests(int count) {
        return new ProberState(
                observation,
                isSource,
                isReturnAwaited,
                isProbeRequested,
                consecutiveFailures,
                List.copyOf(waitingRequesters.subList(count, waitingRequesters.size())));
    }

    ProberState withoutRequests() {
        return new ProberState(observation, isSource, isReturnAwaited, false, consecutiveFailures, List.of());
    }

    ProberState withSource(boolean source) {
        return new ProberState(
                observation, source, isReturnAwaited, isProbeRequested, consecutiveFailures, waitingRequesters);
    }

    ProberState withAwaited(boolean awaited) {
        return new ProberState(
                observation, isSource, awaited, isProbeRequested, consecutiveFailures, waitingRequesters);
    }

    boolean isPinged() {
        return isSource || isReturnAwaited;
    }

    boolean isFailing() {
        return observation.failure().isPresent();
    }

    private static <T> List<T> append(List<T> list, T element) {
        return Stream.concat(list.stream(), Stream.of(element)).toList();
    }
}
