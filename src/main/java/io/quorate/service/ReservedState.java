package io.quorate.service;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RegistrationChange;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.tags.MarkText;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.Discard;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import io.quorate.model.Maintenance;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.ReservedStatuses;
import io.quorate.model.ServerStatus;
import io.quorate.service.api.v2.ProblemCode;
import java.util.Optional;

/**
 * Keeps requests and imports from creating or altering the state that Quorate keeps for itself. The leader acts on that
 * state without asking who wrote it, so no role is exempt.
 */
public record ReservedState(ReplicatedState state) {

    /** Throws {@link Rejected} if a request may not make the change. */
    void requireUntouchedBy(Change change) {
        refusal(change).ifPresent(reason -> {
            throw new Rejected(ProblemCode.REFUSED, reason);
        });
    }

    /** Why a request may not make the change; empty if it may. */
    public Optional<String> refusal(Change change) {
        if (change instanceof MetadataChange.PutTag put) {
            return ReservedTags.findSimilar(put.name()).flatMap(row -> refusalToSet(row, put));
        } else if (change instanceof MetadataChange.DeleteTag delete) {
            return ReservedTags.find(delete.name()).flatMap(row -> refusalToRemove(row, delete.key()));
        } else if (change instanceof MetadataChange.BeginDowntime begin) {
            return refusalOfDowntime(begin.downtime().owner(), begin.downtime().reason());
        } else if (change instanceof MetadataChange.BeginMaintenance begin
                && MarkText.isLock(begin.reason(), begin.endsAt())) {
            return Optional.of("Quorate ends the reasons of its own locks with '" + Maintenance.LOCK_MARK.strip()
                    + "'; give another reason");
        } else if (change instanceof ClusterChange.SetDowntime set) {
            return set.downtime().flatMap(downtime -> refusalOfDowntime(downtime.owner(), downtime.reason()));
        } else if (change instanceof RecoveryChange.SetServerStatus set) {
            return refusalOfStatus(set);
        } else if (change instanceof RegistrationChange.PutHostAttribute put
                && put.host().equals(Registrations.NO_HOST)
                && put.name().equals(Registrations.IMPORT_PROGRESS)) {
            return Optional.of("Quorate sets the attribute '" + put.name() + "' itself; choose another name");
        } else if (change instanceof ClusterChange.ApplyDeclaration declaration) {
            return declaration.clusters().stream()
                    .flatMap(edit -> edit.parts("").stream())
                    .flatMap(part -> refusal(part).stream())
                    .findFirst();
        }
        return Optional.empty();
    }

    private Optional<String> refusalToSet(ReservedTags.Row row, MetadataChange.PutTag put) {
        if (row.onRequest() != ReservedTags.OnRequest.SET_OR_REMOVE) {
            return Optional.of("Quorate sets the tag '" + row.name() + "' itself, so it cannot be set on " + put.key()
                    + "; choose another name");
        }
        if (!put.name().equals(row.name())) {
            return Optional.of("the tag '" + put.name() + "' would have no effect on " + put.key() + "; write exactly '"
                    + row.name() + "'");
        }
        // AllowFilteredPromotion tolerates every value that is not a gap, so a new value could lift the exclusion.
        return state.recordOf(put.key())
                .get(IncompleteData.class)
                .filter(stored -> stored.gap().isPresent())
                .map(TagText::format)
                .filter(value -> !value.equals(put.value()))
                .map(value -> put.key() + " already has the tag '" + row.name() + "' with the value '" + value
                        + "', which records missing transactions; remove the tag first if you want another value");
    }

    private Optional<String> refusalToRemove(ReservedTags.Row row, InstanceKey server) {
        String prefix = "the tag '" + row.name() + "' cannot be removed from " + server;
        return state.recordOf(server).get(row.type()).flatMap(entry -> switch (row.onRequest()) {
            case REMOVE, SET_OR_REMOVE -> Optional.empty();
            case NOTHING -> Optional.of(prefix + ", because Quorate maintains that tag itself");
            case REMOVE_AFTER_JOB ->
                state.jobRegistry()
                        .open()
                        .filter(job -> job.clusters().stream()
                                .map(job::refOn)
                                .anyMatch(work -> entry instanceof PendingRestart restart
                                        && restart.work().equals(Optional.of(work))))
                        .findFirst()
                        .map(job -> prefix + " while " + job.label() + " is open; cancel the job instead");
            case REMOVE_AFTER_REWIND ->
                state.metadata().discardRecords().of(server).stream()
                        .filter(discard ->
                                discard.method() == Discard.Method.REWIND && discard.state() == Discard.State.PLANNED)
                        .findFirst()
                        .map(rewind -> prefix + ", because its unfinished rewind may have undone rows; repeat"
                                + " rejoin --rewind, or rebuild or restore the server");
        });
    }

    /** Before log format 10 these marks take effect, and in every format they mislead a reader of API v1. */
    private static Optional<String> refusalOfDowntime(String owner, String reason) {
        return MarkText.isLostInRecovery(reason)
                        || MarkText.jobOfDowntime(owner, reason).isPresent()
                ? Optional.of("Quorate uses the reason '" + reason + "' for its own downtimes; give another reason")
                : Optional.empty();
    }

    private Optional<String> refusalOfStatus(RecoveryChange.SetServerStatus change) {
        boolean isAllowed = change.event() == ServerStatus.Event.RELEASED
                && state.recoveries()
                        .serverStatuses()
                        .of(change.key())
                        .filter(status ->
                                ReservedStatuses.of(status.state()).onRequest() == ReservedStatuses.OnRequest.RELEASE)
                        .isPresent();
        return isAllowed
                ? Optional.empty()
                : Optional.of("Quorate sets the status of " + change.key() + " itself; only a fence can be released");
    }
}
