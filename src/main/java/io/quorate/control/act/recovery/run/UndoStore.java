package io.quorate.control.act.recovery.run;

import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.control.act.recovery.plan.adjustment.ReadOnlyUndo;
import io.quorate.control.act.recovery.plan.takeover.TakeoverEvidence;
import io.quorate.model.InstanceKey;
import io.quorate.model.PendingUndo;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads and writes the {@link PendingUndo} tags of one failover or takeover. */
public record UndoStore(RecoveryContext context) {

    /** The old primary's committed tag, which an earlier recovery may have set. */
    public Optional<PendingUndo> ofPrimary() {
        return Optional.ofNullable(
                        context.services().log().state().metadata().tags().get(primary()))
                .flatMap(PendingUndo::inTags);
    }

    /** Tags the server, and waits for the commit. Returns the reason if that fails. */
    public Optional<String> commit(InstanceKey server, Instant since, boolean needsSemiSync) {
        long id = history().recovery(context.request().uid()).orElseThrow().id();
        String value = new PendingUndo(id, since, needsSemiSync).toTag();
        return context.tasks()
                .await(context.services()
                        .log()
                        .propose(new MetadataChange.PutTag(server, PendingUndo.TAG, value))
                        .handle((outcome, error) -> Optional.ofNullable(error)
                                .map(cause -> "failed to tag " + server + " " + PendingUndo.TAG + ": "
                                        + cause.getMessage())));
    }

    /**
     * Leaves it to the reconciler to resume a takeover that cannot be finished now. An earlier tag is kept, so that the
     * time limit does not begin again.
     *
     * @return the advice for the operator
     */
    public String deferTakeover(Instant startedAt) {
        if (TakeoverEvidence.wasPrimaryReadOnly(context.request().failure()) || context.mustStop()) {
            return "Check both servers, and run set-writeable on one of them if neither is writable";
        }
        Optional<String> error =
                context.request().predecessor().isPresent() && ofPrimary().isPresent()
                        ? Optional.empty()
                        : commit(primary(), startedAt, /* needsSemiSync= */ false);
        error.ifPresent(context::record);
        return ReadOnlyUndo.describeWait(primary());
    }

    /** Does not wait for the commit. */
    public void removeFromPrimary() {
        if (ofPrimary().isPresent()) {
            context.propose(List.of(new MetadataChange.DeleteTag(primary(), PendingUndo.TAG)));
        }
    }

    /** The planner for the old primary's tag. It knows only the candidates of the recoveries that have ended. */
    public Optional<ReadOnlyUndo> readOnlyUndo() {
        RecoveryHistory history = history();
        return ofPrimary()
                .map(undo -> ReadOnlyUndo.of(
                        primary(),
                        undo,
                        history.endedAttemptsSince(primary(), undo.recoveryId()),
                        history.serverStatuses().findByPrimary(primary())));
    }

    private InstanceKey primary() {
        return context.request().failure().key();
    }

    private RecoveryHistory history() {
        return context.services().log().state().recoveries();
    }
}
