package io.quorate.app.command;

import io.quorate.consensus.log.ReplicatedStateMachine;
import io.quorate.consensus.raft.actor.AppliedState;
import io.quorate.consensus.raft.actor.storage.StoredSnapshot;
import io.quorate.consensus.raft.core.log.DurableState;
import io.quorate.consensus.raft.core.log.Entry;
import io.quorate.consensus.raft.core.log.Write;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The first entry of a Raft log that cannot be decoded or applied. */
record UnreadableEntry(Entry entry, RuntimeException cause) {

    /** Replays the log in memory, exactly as a running node applies it. */
    static Optional<UnreadableEntry> find(DurableState durableState, Optional<StoredSnapshot> snapshot) {
        AppliedState<ReplicatedState> state = new AppliedState<>(new ReplicatedStateMachine());
        snapshot.ifPresent(state::restore);
        for (long index = durableState.snapshotIndex() + 1;
                index <= durableState.log().lastIndex();
                index++) {
            Entry entry = durableState.log().entry(index);
            try {
                if (entry.content() instanceof Entry.Command command) {
                    state.apply(command, index, entry.stampMillis());
                }
            } catch (RuntimeException e) {
                return Optional.of(new UnreadableEntry(entry, e));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the entry has a format that only a newer version of Quorate supports. The entry must then not be skipped:
     * upgraded nodes apply it, so this node's state would diverge from theirs.
     */
    boolean needsUpgrade() {
        return cause instanceof Formats.Unsupported;
    }

    /** Replaces the entry with a no-op of the same index and term, and keeps all later entries. */
    Write noOpReplacement(DurableState durableState) {
        List<Entry> entries = new ArrayList<>(
                durableState.log().slice(entry.index(), durableState.log().lastIndex()));
        entries.set(0, new Entry(entry.index(), entry.term(), entry.stampMillis(), new Entry.NoOp()));
        return new Write.Splice(entry.index(), entries);
    }
}
