package io.quorate.control.observe.readmodel;

import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares each new replicated state with the previous state, and emits events for new detections, recovery progress
 * and metadata changes. States arrive in order, one at a time.
 */
final class HistoryEvents {

    private final Consumer<FleetEvent> listener;
    private ReplicatedState previousState;

    HistoryEvents(ReplicatedState initialState, Consumer<FleetEvent> listener) {
        this.previousState = initialState;
        this.listener = listener;
    }

    synchronized void onStateApplied(ReplicatedState state) {
        ReplicatedState before = previousState;
        previousState = state;
        if (!Identity.isSameObject(before.recoveries(), state.recoveries())) {
            emitHistoryEvents(before.recoveries(), state.recoveries());
        }
        if (!Identity.isSameObject(before.metadata(), state.metadata())
                || !Identity.isSameObject(before.clusters(), state.clusters())
                || !before.recoveries().statuses().equals(state.recoveries().statuses())) {
            listener.accept(new FleetEvent.MetadataChanged());
        }
    }

    private void emitHistoryEvents(RecoveryHistory before, RecoveryHistory after) {
        long firstNewId = before.nextId();
        newEntries(after.detections(), d -> d.id() >= firstNewId)
                .forEach(d -> listener.accept(new FleetEvent.FailureDetected(d)));
        List<RecoveryRecord> newRecoveries = newEntries(after.recoveries(), r -> r.id() >= before.nextRecoveryId());
        newRecoveries.stream()
                .filter(r -> !r.isImported())
                .forEach(r -> listener.accept(new FleetEvent.RecoveryStarted(r)));
        newEntries(after.steps(), step -> step.id() >= firstNewId)
                .forEach(step -> after.recovery(step.recoveryUid())
                        .filter(r -> !r.isImported())
                        .ifPresent(recovery -> listener.accept(new FleetEvent.RecoveryAdvanced(recovery, step))));
        if (Identity.isSameObject(before.recoveries(), after.recoveries())) {
            return;
        }
        Stream.concat(before.running().stream().flatMap(r -> after.recovery(r.uid()).stream()), newRecoveries.stream())
                .filter(r -> !r.isRunning() && !r.isImported())
                .forEach(r -> listener.accept(new FleetEvent.RecoveryEnded(r)));
        // Each correction comes with a step.
        newEntries(after.steps(), step -> step.id() >= firstNewId).stream()
                .map(RecoveryStep::recoveryUid)
                .distinct()
                .flatMap(uid -> after.recovery(uid).stream())
                .filter(r -> before.recovery(r.uid())
                        .filter(earlier ->
                                !earlier.isRunning() && !earlier.result().equals(r.result()))
                        .isPresent())
                .forEach(r -> listener.accept(new FleetEvent.RecoveryCorrected(r)));
    }

    private static <T> List<T> newEntries(List<T> entries, Predicate<T> isNew) {
        List<T> newEntries = new ArrayList<>();
        for (int i = entries.size() - 1; i >= 0 && isNew.test(entries.get(i)); i--) {
            newEntries.add(entries.get(i));
        }
        Collections.reverse(newEntries);
        return newEntries;
    }
}
