package io.quorate.probing;

import akka.actor.typed.ActorRef;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What changes in a prober from one message to the next.
 *
 * @param isAwaited whether the server is to be seen as soon as it comes back
 * @param isProbeWanted whether a full probe is to follow the call under way
 * @param failures attempts in a row that failed
 * @param waiting told the observation of the next full probe that ends
 */
record ProberState(
        Observation observation,
        boolean isPulsed,
        boolean isAwaited,
        boolean isProbeWanted,
        int failures,
        List<ActorRef<Observation>> waiting) {

    static ProberState ofUnprobed(InstanceKey key) {
        return new ProberState(Observation.unprobed(key), false, false, false, 0, List.of());
    }

    /** A full probe begins, which serves whoever wanted one. */
    ProberState attempting(Instant began) {
        return new ProberState(observation.attempted(began), isPulsed, isAwaited, false, failures, waiting);
    }

    ProberState with(Observation next) {
        int failed = next.failure().isPresent() ? failures + 1 : 0;
        return new ProberState(next, isPulsed, isAwaited, isProbeWanted, failed, waiting);
    }

    ProberState wanting(Optional<ActorRef<Observation>> replyTo) {
        List<ActorRef<Observation>> all = replyTo.map(r -> append(waiting, r)).orElse(waiting);
        return new ProberState(observation, isPulsed, isAwaited, true, failures, all);
    }

    /** Without the oldest requests, which have been answered. */
    ProberState answered(int count) {
        return new ProberState(
                observation,
                isPulsed,
                isAwaited,
                isProbeWanted,
                failures,
                List.copyOf(waiting.subList(count, waiting.size())));
    }

    ProberState served() {
        return new ProberState(observation, isPulsed, isAwaited, false, failures, List.of());
    }

    ProberState pulsed(boolean pulsed) {
        return new ProberState(observation, pulsed, isAwaited, isProbeWanted, failures, waiting);
    }

    ProberState awaited(boolean awaited) {
        return new ProberState(observation, isPulsed, awaited, isProbeWanted, failures, waiting);
    }

    boolean isPinged() {
        return isPulsed || isAwaited;
    }

    boolean isFailing() {
        return observation.failure().isPresent();
    }

    private static <T> List<T> append(List<T> list, T added) {
        return Stream.concat(list.stream(), Stream.of(added)).toList();
    }
}
