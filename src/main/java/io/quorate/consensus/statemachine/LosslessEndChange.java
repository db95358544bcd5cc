package io.quorate.consensus.statemachine;

import io.quorate.model.InstanceKey;
import io.quorate.model.LosslessEnd;
import io.quorate.model.gtid.GtidSet;
import java.util.Optional;
import java.util.function.Function;

/**
 * Changes to a failed primary's {@link LosslessEnd}. Each adds one fact to the stored record, and names the failover that it is
 * about. A node with an outdated view can therefore neither erase evidence nor add it to a later failure.
 */
public sealed interface LosslessEndChange extends Change {

    InstanceKey server();

    String recoveryUid();

    @Override
    default int format() {
        return Formats.V8;
    }

    /** Replaces the record of an earlier failure. */
    record RecordLosslessEnd(InstanceKey server, String recoveryUid, LosslessEnd.Failure failure)
            implements LosslessEndChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            LosslessEnd end = stored(this, state).orElseGet(() -> new LosslessEnd(recoveryUid, failure));
            return Transition.done(state.with(state.metadata().withLosslessEnd(server, Optional.of(end))));
        }
    }

    record RecordSuccessorsGtids(InstanceKey server, String recoveryUid, GtidSet gtids) implements LosslessEndChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return update(this, state, end -> Optional.of(end.withSuccessorsGtids(gtids)));
        }
    }

    /** See {@link LosslessEnd#withRelease}. */
    record RecordRelease(InstanceKey server, String recoveryUid, GtidSet committedBefore, GtidSet after)
            implements LosslessEndChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return update(this, state, end -> Optional.of(end.withRelease(committedBefore, after)));
        }
    }

    record RecordSurvival(InstanceKey server, String recoveryUid, LosslessEnd.Survival survival)
            implements LosslessEndChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return update(this, state, end -> Optional.of(end.withSurvival(survival)));
        }
    }

    record RecordRestart(InstanceKey server, String recoveryUid, LosslessEnd.Restart restart)
            implements LosslessEndChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return update(this, state, end -> Optional.of(end.withRestart(restart)));
        }
    }

    record DropLosslessEnd(InstanceKey server, String recoveryUid) implements LosslessEndChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return update(this, state, end -> Optional.empty());
        }
    }

    private static Optional<LosslessEnd> stored(LosslessEndChange change, ReplicatedState state) {
        return state.metadata()
                .losslessEndOf(change.server())
                .filter(end -> end.recoveryUid().equals(change.recoveryUid()));
    }

    private static Transition update(
            LosslessEndChange change, ReplicatedState state, Function<LosslessEnd, Optional<LosslessEnd>> edit) {
        return stored(change, state)
                .map(end ->
                        Transition.done(state.with(state.metadata().withLosslessEnd(change.server(), edit.apply(end)))))
                .orElseGet(() -> Transition.refused(
                        state, "recovery " + change.recoveryUid() + " has no record of " + change.server()));
    }
}
