package io.quorate.service.imports;

import static io.quorate.service.imports.ImportDraft.parseKey;
import static io.quorate.service.imports.ImportDraft.requireValidName;
import static io.quorate.service.imports.ImportDraft.requireValidTime;
import static io.quorate.service.imports.ImportDraft.truncate;

import io.quorate.config.keys.ProcessKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterRecovery;
import io.quorate.consensus.statemachine.RecoveryChange.ResolveRecovery;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.diagnose.analysis.DiagnosisCode;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.service.api.v2.ImportRequest.ImportedAcknowledgement;
import io.quorate.service.api.v2.ImportRequest.ImportedRecovery;
import io.quorate.service.imports.ImportDraft.Kind;
import io.quorate.service.imports.ImportDraft.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the import of recovery records. The only effect of an imported recovery is its block period. A failover is
 * stored without a successor (see {@link RecoveryRecord#reportedSuccessor}), so that the import never fences a server
 * or otherwise changes its status.
 */
record RecoveryImport(ImportDraft draft, Values settings, Instant now) {

    private static final int MAX_MESSAGES = 200;

    void add(ImportedRecovery importedRecovery) {
        boolean isBlocking = importedRecovery.isActive()
                && importedRecovery.acknowledgement().isEmpty()
                && requireValidTime(importedRecovery.startedAt())
                        .plus(blockPeriod())
                        .isAfter(now);
        if (!isBlocking
                && requireValidTime(importedRecovery.startedAt())
                        .isBefore(now.minus(settings.duration(ProcessKeys.AUDIT_PURGE_DAYS)))) {
            draft.count(Kind.RECOVERIES, Result.SKIPPED);
            return;
        }
        // A stored result cannot be changed. An unfinished recovery is therefore stored under a separate UID, and a
        // later import adds a second record once it has finished.
        String unfinishedUid = requireValidName("uid", importedRecovery.uid()) + "-unfinished";
        String uid = importedRecovery.endedAt().isPresent() ? importedRecovery.uid() : unfinishedUid;
        if (importedRecovery.endedAt().isEmpty()) {
            draft.warn("Recovery " + importedRecovery.uid() + " of " + importedRecovery.server()
                    + " has not finished and will not be resumed; check its cluster");
        } else {
            acknowledge(unfinishedUid, new ImportedAcknowledgement("quorate", "finished as " + uid, now));
        }
        Optional<RecoveryRecord> storedRecovery = history().recovery(uid);
        draft.endBatch();
        if (storedRecovery.isEmpty() && !register(importedRecovery, uid, isBlocking)) {
            draft.skip(
                    Kind.RECOVERIES,
                    "Recovery " + uid + " of " + importedRecovery.server()
                            + " conflicts with a running or unacknowledged Quorate recovery");
            return;
        }
        RecoveryRecord recovery = history().recovery(uid).orElseThrow();
        if (recovery.isImported()) {
            importOutcome(importedRecovery, recovery);
        }
        draft.count(
                Kind.RECOVERIES, history().recovery(uid).equals(storedRecovery) ? Result.UNCHANGED : Result.IMPORTED);
    }

    private RecoveryHistory history() {
        return draft.state().recoveries();
    }

    private Duration blockPeriod() {
        return settings.duration(RecoveryKeys.RECOVERY_PERIOD_BLOCK_SECONDS);
    }

    /**
     * Registers the recovery and returns whether that was accepted. If another recovery blocks it, the registration is
     * forced. Forcing acknowledges the server's earlier recoveries, so it is not done if Quorate has its own
     * unacknowledged recovery of that server.
     */
    private boolean register(ImportedRecovery importedRecovery, String uid, boolean isBlocking) {
        InstanceKey failedServer = parseKey(importedRecovery.server());
        boolean mayForce = history().recoveries().stream()
                .noneMatch(other -> !other.isImported()
                        && other.acknowledgement().isEmpty()
                        && other.failure().key().equals(failedServer));
        RecoveryKind kind = kindOf(importedRecovery.analysis());
        Optional<RegisterRecovery> acceptedChange = Stream.of(false, mayForce)
                .map(isForced -> new RegisterRecovery(
                        uid,
                        kind,
                        failureSummary(importedRecovery, kind, isBlocking),
                        truncate(importedRecovery.node()),
                        RecoveryRecord.IMPORTED_EPOCH,
                        0,
                        isForced,
                        importedRecovery.startedAt(),
                        isBlocking ? blockPeriod() : Duration.ZERO))
                .filter(change -> change.applyTo(draft.state()).outcome().isDone())
                .findFirst();
        acceptedChange.ifPresent(draft::add);
        return acceptedChange.isPresent();
    }

    /**
     * Maps the imported analysis code to a kind of recovery. An unknown code counts as a primary failover unless it
     * contains "Intermediate", so that its block period still applies.
     */
    private static RecoveryKind kindOf(String analysis) {
        return DiagnosisCode.ofApiName(analysis)
                .flatMap(DiagnosisCode::recovery)
                .orElse(analysis.contains("Intermediate") ? RecoveryKind.INTERMEDIATE_SOURCE : RecoveryKind.PRIMARY);
    }

    private static FailureSummary failureSummary(
            ImportedRecovery importedRecovery, RecoveryKind kind, boolean isBlocking) {
        // An imported failover stores no successor. Record it under the cluster's new name (the successor's key), so
        // that it still blocks another failover of that cluster.
        String cluster = importedRecovery
                .successor()
                .filter(successor -> isBlocking && kind.replacesPrimary())
                .map(successor -> parseKey(successor).toString())
                .orElse(truncate(importedRecovery.cluster()));
        return new FailureSummary(
                parseKey(importedRecovery.server()),
                truncate(importedRecovery.analysis()),
                "imported recovery",
                List.of(),
                cluster,
                truncate(importedRecovery.alias()),
                "",
                kind == RecoveryKind.PRIMARY,
                kind == RecoveryKind.CO_PRIMARY,
                parseKeys(importedRecovery.replicas()),
                "");
    }

    private void importOutcome(ImportedRecovery importedRecovery, RecoveryRecord recovery) {
        String uid = recovery.uid();
        if (recovery.isRunning()) {
            draft.add(new ResolveRecovery(
                    uid,
                    result(importedRecovery, recovery.kind()),
                    requireValidTime(importedRecovery.endedAt().orElse(importedRecovery.startedAt()))));
        }
        importedRecovery.acknowledgement().ifPresent(acknowledgement -> acknowledge(uid, acknowledgement));
        if (!importedRecovery.steps().isEmpty() && history().stepsOf(uid).isEmpty()) {
            // The prefix keeps StatusMigration from mistaking an imported message for a change of server status.
            draft.add(new RecordSteps(
                    uid,
                    importedRecovery.steps().stream()
                            .limit(MAX_MESSAGES)
                            .map(step -> new RecordSteps.Step(
                                    requireValidTime(step.at()), "imported: " + truncate(step.message())))
                            .toList()));
        }
    }

    private static RecoveryRecord.Result result(ImportedRecovery importedRecovery, RecoveryKind kind) {
        Optional<InstanceKey> successor = importedRecovery.successor().map(ImportDraft::parseKey);
        List<String> errors = importedRecovery.endedAt().isEmpty()
                ? List.of("the recovery had not finished when it was imported")
                : importedRecovery.errors().stream()
                        .filter(error -> !error.isBlank())
                        .limit(MAX_MESSAGES)
                        .map(ImportDraft::truncate)
                        .toList();
        // List one participating server even for a failed recovery. Without a participant, the recovery would count as
        // having changed nothing, and its block period would end after 30 seconds.
        return new RecoveryRecord.Result(
                successor.isPresent(),
                kind.replacesPrimary() ? Optional.empty() : successor,
                "",
                "",
                BinlogCoordinates.NONE,
                List.of(successor.orElse(parseKey(importedRecovery.server()))),
                parseKeys(importedRecovery.lostReplicas()),
                errors);
    }

    private void acknowledge(String uid, ImportedAcknowledgement acknowledgement) {
        if (history()
                .recovery(uid)
                .filter(storedRecovery -> storedRecovery.acknowledgement().isEmpty())
                .isPresent()) {
            draft.add(new Acknowledge(
                    new Acknowledge.Scope(Acknowledge.Scope.Kind.UID, uid),
                    truncate(acknowledgement.owner()),
                    truncate(acknowledgement.comment()),
                    requireValidTime(acknowledgement.at())));
        }
    }

    private static List<InstanceKey> parseKeys(List<String> servers) {
        return servers.stream()
                .flatMap(server -> InstanceKey.parse(server).stream())
                .toList();
    }
}
