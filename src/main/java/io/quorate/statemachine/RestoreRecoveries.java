package io.quorate.statemachine;

import io.quorate.model.DetectionRecord;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.ServerStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds records from a backup to the recovery history. It never adds a running recovery or pending hooks, and changes no
 * existing record or status. Repeating it has no effect. The added records keep their IDs unless those may already be
 * in use; then all their IDs are shifted up.
 *
 * @param fences the statuses of fenced servers; a fence is skipped if its server already has a status, or if its
 *     primary is fenced
 */
public record RestoreRecoveries(
        List<DetectionRecord> detections,
        List<RecoveryRecord> recoveries,
        List<RecoveryStep> steps,
        List<ServerStatus> fences)
        implements RestoreChange {

    public RestoreRecoveries {
        detections = List.copyOf(detections);
        recoveries = List.copyOf(recoveries);
        steps = List.copyOf(steps);
        fences = List.copyOf(fences);
    }

    @Override
    public int format() {
        return Formats.V3;
    }

    /** The records and fences that the history lacks. Records that would exceed its size limits are left out. */
    public RestoreRecoveries missingFrom(RecoveryHistory history) {
        ServerStatuses statuses = history.servers();
        return new RestoreRecoveries(
                missing(
                        detections,
                        history.detections(),
                        d -> List.of(d.failure().key(), d.startedAt(), d.isActionable()),
                        RecoveryHistory.MAX_DETECTIONS),
                missing(
                        recoveries.stream().filter(r -> !r.isRunning()).toList(),
                        history.recoveries(),
                        RecoveryRecord::uid,
                        RecoveryHistory.MAX_RECOVERIES),
                missing(
                        steps,
                        history.steps(),
                        s -> List.of(s.recoveryUid(), s.at(), s.message()),
                        RecoveryHistory.MAX_STEPS),
                fences.stream()
                        .filter(fence -> statuses.of(fence.key()).isEmpty() && !statuses.isFenced(fence.primary()))
                        .toList());
    }

    private static <T> List<T> missing(List<T> restored, List<T> existing, Function<T, Object> identity, int maxSize) {
        Set<Object> known = existing.stream().map(identity).collect(Collectors.toSet());
        List<T> absent = restored.stream()
                .filter(item -> !known.contains(identity.apply(item)))
                .toList();
        int room = Math.max(0, maxSize - existing.size());
        return absent.subList(Math.max(0, absent.size() - room), absent.size());
    }

    @Override
    public Transition applyTo(ReplicatedState state) {
        return Transition.done(state.with(missingFrom(state.recoveries()).addTo(state.recoveries())));
    }

    private RecoveryHistory addTo(RecoveryHistory history) {
        LongSummaryStatistics ids = Stream.of(
                        detections.stream().map(DetectionRecord::id),
                        recoveries.stream().map(RecoveryRecord::id),
                        steps.stream().map(RecoveryStep::id))
                .flatMap(Function.identity())
                .mapToLong(Long::longValue)
                .summaryStatistics();
        long shift = ids.getCount() == 0 ? 0 : Math.max(0, history.nextId() - ids.getMin());
        List<DetectionRecord> allDetections = merged(
                detections.stream()
                        .map(d -> new DetectionRecord(
                                d.id() + shift,
                                d.failure(),
                                d.isActionable(),
                                d.node(),
                                d.startedAt(),
                                d.activeUntil(),
                                d.recoveryUid())),
                history.detections(),
                DetectionRecord::startedAt);
        Map<String, Long> detectionIds = new HashMap<>();
        allDetections.forEach(d -> d.recoveryUid().ifPresent(uid -> detectionIds.put(uid, d.id())));
        ServerStatuses statuses = history.servers();
        for (ServerStatus fence : fences) {
            statuses = statuses.plus(fence);
        }
        return new RecoveryHistory(
                allDetections,
                merged(
                        recoveries.stream()
                                .map(r -> withIds(
                                        r,
                                        r.id() + shift,
                                        detectionIds.getOrDefault(r.uid(), shift == 0 ? r.detectionId() : 0))),
                        history.recoveries(),
                        RecoveryRecord::startedAt),
                Stream.concat(
                                history.steps().stream(),
                                steps.stream()
                                        .map(s ->
                                                new RecoveryStep(s.id() + shift, s.recoveryUid(), s.at(), s.message())))
                        .toList(),
                history.areDisabled(),
                Math.max(history.nextId(), ids.getMax() + shift + 1),
                // Always store the statuses. Otherwise StatusMigration would derive fences from the restored timelines.
                Optional.of(statuses));
    }

    private static <T> List<T> merged(Stream<T> added, List<T> existing, Function<T, Instant> time) {
        return Stream.concat(existing.stream(), added)
                .sorted(Comparator.comparing(time))
                .toList();
    }

    private static RecoveryRecord withIds(RecoveryRecord r, long id, long detectionId) {
        return new RecoveryRecord(
                id,
                r.uid(),
                r.kind(),
                r.failure(),
                r.node(),
                r.epoch(),
                detectionId,
                r.startedAt(),
                r.activeUntil(),
                r.ended(),
                r.result(),
                r.acknowledgement(),
                r.undertaking(),
                false);
    }
}
