package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.Flag;
import io.quorate.model.ServerStatus.State;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives {@code ServerStatus} records from a store of log format 1, which has a server's status only in timeline
 * messages. No other class interprets those messages. The message texts below are stored data and must never be
 * reworded.
 *
 * <p>The first status change stores the derived statuses, with the same result on every node.
 */
public final class StatusMigration {

    /** Stored text: the candidate became unreachable during its promotion and was fenced. */
    private static final String CANDIDATE_FENCED =
            " fell silent while it was being promoted, and may take writes: it is fenced, too";
    /** Stored text: {@code offline_mode} was enabled on the server. */
    private static final String OFFLINE_MODE = ": turn away all clients but administrators";

    private static final String SERVER_RETURNED = " came back";
    private static final String REJOINED = " rejoined";
    /** Stored text: the automatic rejoin of the server was refused. */
    private static final String REJOIN_REFUSED = " does not rejoin by itself";

    /** Marks a status event that an upgraded node wrote as a timeline step. The name of the event follows. */
    private static final String EVENT_MARKER = " status: ";

    private ServerStatuses statuses = ServerStatuses.EMPTY;

    private StatusMigration() {}

    /** Derives the server statuses by replaying the recoveries and their timelines, oldest first. */
    static ServerStatuses derive(List<RecoveryRecord> recoveries, List<RecoveryStep> steps) {
        Map<String, List<RecoveryStep>> stepsByUid =
                steps.stream().collect(Collectors.groupingBy(RecoveryStep::recoveryUid));
        StatusMigration migration = new StatusMigration();
        recoveries.forEach(recovery -> migration.replay(recovery, stepsByUid.getOrDefault(recovery.uid(), List.of())));
        return migration.statuses;
    }

    private void replay(RecoveryRecord recovery, List<RecoveryStep> steps) {
        if (recovery.isRunning()) {
            recovery.intent()
                    .flatMap(RecoveryRecord.RecoveryIntent::successor)
                    .ifPresent(candidate -> statuses = statuses.withPromotionStarted(recovery, candidate));
        }
        statuses = statuses.withRecoveryEnded(recovery);
        update(recovery, recovery.failure().key(), status -> status.with(Flag.MIGRATED, true));
        String offlineModeMessage = recovery.failure().key() + OFFLINE_MODE;
        for (RecoveryStep step : steps) {
            String message = step.message();
            int space = message.indexOf(' ');
            if (message.startsWith(offlineModeMessage)) {
                apply(recovery, recovery.failure().key(), Event.OFFLINE_MODE, step.at());
                update(recovery, recovery.failure().key(), status -> status.with(Flag.MIGRATED, true));
            } else if (space > 0) {
                InstanceKey.parse(message.substring(0, space))
                        .ifPresent(key -> replayMessage(recovery, key, message.substring(space), step.at()));
            }
        }
    }

    private void replayMessage(RecoveryRecord recovery, InstanceKey key, String text, Instant at) {
        if (text.equals(CANDIDATE_FENCED)) {
            fenceCandidate(recovery, key, at, /* isLegacyMessage= */ true);
        } else if (text.startsWith(SERVER_RETURNED)) {
            update(
                    recovery,
                    key,
                    status -> status.isFenced() && status.has(Flag.MIGRATED)
                            ? status.with(State.UNVERIFIED, at)
                            : status);
        } else if (text.startsWith(REJOINED)) {
            apply(recovery, key, Event.REJOINED, at);
        } else if (text.startsWith(REJOIN_REFUSED)) {
            update(recovery, key, status -> status.with(Flag.REJOIN_REFUSED, true));
        } else if (text.equals(EVENT_MARKER + Event.FENCE.name())) {
            fenceCandidate(recovery, key, at, /* isLegacyMessage= */ false);
            apply(recovery, key, Event.FENCE, at);
        } else if (text.startsWith(EVENT_MARKER)) {
            Stream.of(Event.values())
                    .filter(event -> text.equals(EVENT_MARKER + event.name()))
                    .forEach(event -> apply(recovery, key, event, at));
        }
    }

    /**
     * Fences a candidate that became unreachable during its promotion. A message that Quorate's first release
     * wrote is ignored if the recovery ended without a successor, because in that case the first release stopped
     * tracking the candidate.
     */
    private void fenceCandidate(RecoveryRecord recovery, InstanceKey key, Instant at, boolean isLegacyMessage) {
        InstanceKey primary = recovery.successor().orElse(recovery.failure().key());
        boolean isTracked =
                !isLegacyMessage || recovery.isRunning() || recovery.successor().isPresent();
        boolean isNew = statuses.statusSetBy(recovery.uid(), key)
                .filter(status -> status.state() != State.LOST)
                .isEmpty();
        if (isTracked && isNew && !key.equals(primary)) {
            statuses = statuses.withStatus(ServerStatus.initial(recovery, key, primary, State.FENCE_PENDING, at)
                    .with(Flag.MIGRATED, isLegacyMessage));
        }
    }

    private void apply(RecoveryRecord recovery, InstanceKey key, Event event, Instant at) {
        statuses = statuses.withEvent(recovery.uid(), Optional.of(recovery), key, event, at)
                .orElse(statuses);
    }

    private void update(RecoveryRecord recovery, InstanceKey key, UnaryOperator<ServerStatus> change) {
        statuses = statuses.statusSetBy(recovery.uid(), key)
                .map(change)
                .map(statuses::withStatus)
                .orElse(statuses);
    }
}
