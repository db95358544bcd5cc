package io.quorate.service.backup;

import io.quorate.consensus.statemachine.AuditChange;
import io.quorate.consensus.statemachine.AuditHistory;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.RestoreRecoveries;
import io.quorate.consensus.statemachine.TopologyChange;
import io.quorate.model.DetectionRecord;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import io.quorate.model.ReservedStatuses;
import io.quorate.model.ServerStatus;
import io.quorate.model.TopologySnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restores the recovery, audit and topology histories. A fence or downtime created by a recovery is restored only if
 * probes show that it still applies.
 */
record HistoryRestore(RestorePlan plan, LiveServers servers) {

    private static final String NOT_RESUMED = "running when the backup was taken; not resumed after the restore";

    private record NumberedRecord(long id, Record value) {}

    /**
     * Restores the downtimes of servers that were lost in a recovery. A server that is back in service is skipped,
     * because a downtime would block its failover.
     */
    void addLostServerDowntimes() {
        List<Downtime> lostServerDowntimes = plan.savedState.metadata().downtimes().values().stream()
                .filter(downtime -> downtime.isLostInRecovery() && downtime.isActiveAt(plan.now))
                .filter(downtime -> !plan.currentState.metadata().downtimes().containsKey(downtime.key())
                        && !hasNewerStatus(downtime.key()))
                .toList();
        servers.prefetch(lostServerDowntimes.stream().map(Downtime::key));
        for (Downtime downtime : lostServerDowntimes) {
            if (!servers.isInService(downtime.key())) {
                plan.add(new MetadataChange.BeginDowntime(downtime));
                plan.countRestored("downtimes", 1);
            }
        }
    }

    /**
     * Whether the current state supersedes the backup for this server. It does if the current state has its own status
     * for the server, or already contains the recovery that created the backed-up status.
     */
    private boolean hasNewerStatus(InstanceKey key) {
        RecoveryHistory currentHistory = plan.currentState.recoveries();
        return currentHistory.serverStatuses().of(key).isPresent()
                || plan.savedState
                        .recoveries()
                        .serverStatuses()
                        .of(key)
                        .flatMap(status -> currentHistory.recovery(status.recoveryUid()))
                        .isPresent();
    }

    void addFences() {
        List<ServerStatus> savedFences = plan.savedState.recoveries().serverStatuses().all().stream()
                .filter(status ->
                        ReservedStatuses.of(status.state()).onRestore() == ReservedStatuses.OnRestore.ADD_IF_CONFIRMED
                                && !hasNewerStatus(status.key()))
                .toList();
        servers.prefetch(savedFences.stream().flatMap(status -> Stream.of(status.key(), status.primary())));
        List<ServerStatus> validFences = new ArrayList<>();
        for (ServerStatus fence : savedFences) {
            skipReason(fence)
                    .ifPresentOrElse(
                            reason -> plan.warn("The fence of " + fence.key() + " is not restored, because " + reason
                                    + "; check that its cluster has exactly one writable server"),
                            () -> validFences.add(toRestoredStatus(fence)));
        }
        plan.addBatches(validFences, fences -> new RestoreRecoveries(List.of(), List.of(), List.of(), fences));
        plan.countRestored("fences", validFences.size());
    }

    private Optional<String> skipReason(ServerStatus fence) {
        if (servers.isInService(fence.key())) {
            return Optional.of("the server accepts writes or replicates");
        }
        if (servers.get(fence.key())
                .filter(server -> !server.replicas().isEmpty())
                .isPresent()) {
            return Optional.of("the server has replicas");
        }
        return servers.isPrimary(fence.primary())
                ? Optional.empty()
                : Optional.of("its successor " + fence.primary() + " is not a writable primary with replicas");
    }

    /**
     * Returns the status to restore. Its recovery ID is 0, so that any later recovery can overwrite it. Automatic
     * rejoin is disabled, so that the operator decides on the rejoin.
     */
    private static ServerStatus toRestoredStatus(ServerStatus status) {
        return new ServerStatus(
                        status.key(),
                        0,
                        status.recoveryUid(),
                        status.failed(),
                        status.primary(),
                        status.role(),
                        status.state(),
                        status.since(),
                        status.flags())
                .with(ServerStatus.Flag.MIGRATED, false)
                .with(ServerStatus.Flag.REJOIN_REFUSED, true);
    }

    void addRecoveries() {
        RecoveryHistory savedHistory = plan.savedState.recoveries();
        RestoreRecoveries missingRecords = new RestoreRecoveries(
                        // End all detections, because an active detection would suppress the hooks of a new failure.
                        savedHistory.detections().stream()
                                .map(detection -> detection.withActivePeriodEndedAt(plan.now))
                                .toList(),
                        savedHistory.recoveries().stream()
                                .map(this::endIfRunning)
                                .map(recovery -> recovery.withCorrectedResult(
                                        result -> Formats.storedIn(plan.currentState.format(), result)))
                                .toList(),
                        savedHistory.steps(),
                        List.of())
                .missingFrom(plan.currentState.recoveries());
        // Sort by ID, so that an empty store assigns the same IDs again.
        List<NumberedRecord> records = new ArrayList<>();
        missingRecords.detections().forEach(detection -> records.add(new NumberedRecord(detection.id(), detection)));
        missingRecords.recoveries().forEach(recovery -> records.add(new NumberedRecord(recovery.id(), recovery)));
        missingRecords.steps().forEach(step -> records.add(new NumberedRecord(step.id(), step)));
        records.sort(Comparator.comparingLong(NumberedRecord::id));
        if (plan.currentState.recoveries().hasRecoverySequence()) {
            // A recovery is linked to its detection, so the detection must be restored first.
            records.sort(Comparator.comparing(record -> record.value() instanceof RecoveryRecord));
        }
        plan.addBatches(
                records,
                batch -> new RestoreRecoveries(
                        ofType(batch, DetectionRecord.class),
                        ofType(batch, RecoveryRecord.class),
                        ofType(batch, RecoveryStep.class),
                        List.of()));
        plan.countRestored("detections", missingRecords.detections().size());
        plan.countRestored("recoveries", missingRecords.recoveries().size());
    }

    private static <T> List<T> ofType(List<NumberedRecord> records, Class<T> type) {
        return records.stream()
                .map(NumberedRecord::value)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    private RecoveryRecord endIfRunning(RecoveryRecord recovery) {
        if (!recovery.isRunning()
                || plan.currentState.recoveries().recovery(recovery.uid()).isPresent()) {
            return recovery;
        }
        plan.warn("Recovery " + recovery.uid() + " of " + recovery.failure().key() + " was " + NOT_RESUMED
                + ". Check that cluster");
        return recovery.withResult(RecoveryRecord.Result.failed(List.of(NOT_RESUMED)), plan.now)
                .acknowledged(new RecoveryRecord.Acknowledgement("quorate", NOT_RESUMED, plan.now));
    }

    /**
     * Restores only as many audit records as the history has room for, so that old records do not displace current
     * ones.
     */
    void addAudits() {
        Set<AuditChange.Entry> currentEntries = audits(plan.currentState)
                .map(AuditChange.Entry::withoutArguments)
                .collect(Collectors.toSet());
        List<AuditChange.Entry> missingRecords = audits(plan.savedState)
                .filter(entry -> !currentEntries.contains(entry.withoutArguments()))
                .toList();
        int count = Math.min(
                missingRecords.size(),
                Math.max(
                        0,
                        AuditHistory.MAX_RECORDS
                                - plan.currentState.audits().records().size()));
        plan.addBatches(
                missingRecords.subList(missingRecords.size() - count, missingRecords.size()),
                AuditChange.RecordAudits::new);
        plan.countRestored("auditRecords", count);
    }

    private static Stream<AuditChange.Entry> audits(ReplicatedState state) {
        return state.audits().records().stream()
                .map(audit -> new AuditChange.Entry(
                        audit.at(),
                        audit.type(),
                        audit.key(),
                        audit.requestedBy(),
                        audit.message(),
                        audit.arguments()));
    }

    /**
     * Restores only snapshots that are newer than the latest current snapshot, because the topology history is
     * append-only.
     */
    void addTopologies() {
        Instant latestSnapshotTime = plan.currentState
                .topologies()
                .at(Instant.MAX)
                .map(TopologySnapshot::at)
                .orElse(Instant.MIN);
        for (TopologySnapshot snapshot : plan.savedState.topologies().snapshots()) {
            if (snapshot.at().isAfter(latestSnapshotTime) && !snapshot.servers().isEmpty()) {
                plan.addBatches(
                        snapshot.servers(),
                        part -> new TopologyChange.RecordTopologies(new TopologySnapshot(snapshot.at(), part)));
                plan.countRestored("topologySnapshots", 1);
            }
        }
    }
}
