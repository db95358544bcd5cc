package io.quorate.consensus.statemachine;

import io.quorate.model.Discard;
import io.quorate.model.IncompleteData;
import io.quorate.model.InstanceKey;
import java.time.Instant;

/** Changes to the {@link Discards}. */
public sealed interface DiscardChange extends Change {

    @Override
    default int format() {
        return Formats.V8;
    }

    /** Precedes an erasure, or restores a record. Replaces the plans of earlier attempts that have removed nothing. */
    record RecordDiscard(Discard discard) implements DiscardChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            Discards discards = state.metadata().discardRecords();
            if (discards.find(discard.server(), discard.id())
                    .filter(stored -> stored.state() != Discard.State.PLANNED)
                    .isPresent()) {
                return Transition.done(state);
            }
            for (Discard earlier : discards.of(discard.server())) {
                if (earlier.state() == Discard.State.PLANNED
                        && !earlier.hasDiverged()
                        && discard.state() == Discard.State.PLANNED
                        && earlier.gtids().equals(discard.gtids())) {
                    discards = discards.without(earlier);
                }
            }
            return store(state, discards.with(discard));
        }
    }

    record AdvanceDiscard(InstanceKey server, String id, Discard.State next, Instant at) implements DiscardChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            Discards discards = state.metadata().discardRecords();
            return discards.find(server, id)
                    .filter(stored -> stored.state().compareTo(next) < 0)
                    .map(stored -> advance(state, discards, stored.with(next, at)))
                    .orElseGet(() -> Transition.done(state));
        }
    }

    /** Removes the record of an erasure that did not happen, unless a further attempt has renewed that record. */
    record WithdrawDiscard(Discard expected) implements DiscardChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            Discards discards = state.metadata().discardRecords();
            return discards.of(expected.server()).contains(expected)
                    ? store(state, discards.without(expected))
                    : Transition.done(state);
        }
    }

    /**
     * Records what a probe of a possible holder has shown.
     *
     * @param hasDiverged whether it has the discarded transactions, which its GTID set will no longer show
     */
    record SettleHolder(InstanceKey server, boolean hasDiverged) implements DiscardChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            Transition settled = store(state, state.metadata().discardRecords().withoutHolder(server));
            return hasDiverged
                    ? Transition.done(
                            settled.state().withEntry(server, IncompleteData.of(IncompleteData.Cause.DIVERGED)))
                    : settled;
        }
    }

    private static Transition advance(ReplicatedState state, Discards discards, Discard discard) {
        Discards stored = discards.with(discard);
        return store(
                state,
                discard.state() == Discard.State.DISCARDED
                        ? stored.withHoldersOf(discard, state.fleet().known())
                        : stored);
    }

    private static Transition store(ReplicatedState state, Discards discards) {
        return Transition.done(state.with(state.metadata().withDiscards(discards)));
    }
}
