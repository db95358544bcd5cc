package io.quorate.consensus.statemachine;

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
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Adds records from a backup to the recovery history. It never adds a running recovery or pending hooks, and changes no
 * existing record or status. Repeating it has no effect. The added records normally keep their IDs. If any of those
 * IDs could collide with an existing ID, the same offset is added to all IDs of that sequence.
 *
 * @param fences the statuses of fenced servers. A server is skipped if it already has a status, or if its successor
 *     is also fenced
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
        return recoveries.stream()
                .flatMap(recovery -> recovery.result().stream())
                .mapToInt(Formats::neededBy)
                .reduce(Formats.V3, Math::max);
    }

    /** The records and fences that the history lacks. Records that would exceed its size limits are left out. */
    public RestoreRecoveries missingFrom(RecoveryHistory history) {
        ServerStatuses statuses = history.serverStatuses();
        return new RestoreRecoveries(
                missingRecords(
                        detections,
                        history.detections(),
                        d -> List.of(d.failure().key(), d.startedAt(), d.isActionable()),
                        RecoveryHistory.MAX_DETECTIONS),
                missingRecords(
                        recoveries.stream().filter(r -> !r.isRunning()).toList(),
                        history.recoveries(),
                        RecoveryRecord::uid,
                        RecoveryHistory.MAX_RECOVERIES),
                missingRecords(
                        steps,
                        history.steps(),
                        s -> List.of(s.recoveryUid(), s.at(), s.message()),
                        RecoveryHistory.MAX_STEPS),
                fences.stream()
                        .filter(fence -> statuses.of(fence.key()).isEmpty() && !statuses.isFenced(fence.primary()))
                        .toList());
    }

    private static <T> List<T> missingRecords(
            List<T> restored, List<T> existing, Function<T, Object> identity, int maxSize) {
        Set<Object> existingIdentities = existing.stream().map(identity).collect(Collectors.toSet());
        List<T> absentRecords = restored.stream()
                .filter(item -> !existingIdentities.contains(identity.apply(item)))
                .toList();
        int freeSlots = Math.max(0, maxSize - existing.size());
        return absentRecords.subList(Math.max(0, absentRecords.size() - freeSlots), absentRecords.size());
    }

    @Override
    public Transition applyTo(ReplicatedState state) {
        return Transition.done(state.with(missingFrom(state.recoveries()).addTo(state.recoveries())));
    }

    private RecoveryHistory addTo(RecoveryHistory history) {
        LongSummaryStatistics recoveryIds =
                recoveries.stream().mapToLong(RecoveryRecord::id).summaryStatistics();
        LongSummaryStatistics ids = LongStream.concat(
                        detections.stream().mapToLong(DetectionRecord::id),
                        steps.stream().mapToLong(RecoveryStep::id))
                .summaryStatistics();
        if (!history.hasRecoverySequence()) {
            ids.combine(recoveryIds);
        }
        long idOffset = offset(ids, history.nextId());
        long recoveryIdOffset =
                history.hasRecoverySequence() ? offset(recoveryIds, history.nextRecoveryId()) : idOffset;
        List<DetectionRecord> allDetections = mergeByTime(
                detections.stream()
                        .map(d -> new DetectionRecord(
                                d.id() + idOffset,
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
        ServerStatuses statuses = history.serverStatuses();
        for (ServerStatus fence : fences) {
            statuses = statuses.withStatus(fence);
        }
        return new RecoveryHistory(
                allDetections,
                mergeByTime(
                        recoveries.stream()
                                .map(r -> withIds(
                                        r,
                                        r.id() + recoveryIdOffset,
                                        detectionIds.getOrDefault(
                                                r.uid(),
                                                idOffset == 0 && recoveryIdOffset == 0 ? r.detectionId() : 0))),
                        history.recoveries(),
                        RecoveryRecord::startedAt),
                Stream.concat(
                                history.steps().stream(),
                                steps.stream()
                                        .map(s -> new RecoveryStep(
                                                s.id() + idOffset, s.recoveryUid(), s.at(), s.message())))
                        .toList(),
                history.areRecoveriesDisabled(),
                Math.max(history.nextId(), ids.getMax() + idOffset + 1),
                history.hasRecoverySequence()
                        ? Math.max(history.nextRecoveryId(), recoveryIds.getMax() + recoveryIdOffset + 1)
                        : 0,
                // Always store the statuses. Otherwise StatusMigration would derive fences from the restored timelines.
                Optional.of(statuses));
    }

    private static long offset(LongSummaryStatistics ids, long nextId) {
        return ids.getCount() == 0 ? 0 : Math.max(0, nextId - ids.getMin());
    }

    private static <T> List<T> mergeByTime(Stream<T> added, List<T> existing, Function<T, Instant> time) {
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
                r.intent(),
                false);
    }
}
