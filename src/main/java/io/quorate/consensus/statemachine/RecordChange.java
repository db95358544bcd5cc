package io.quorate.consensus.statemachine;

import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.RecordEntry;
import io.quorate.model.ServerRecord;
import java.util.Optional;

/**
 * Changes to a {@link ServerRecord}. Each names the entry that its author saw, and is refused if the stored entry is another one.
 * Work on other entries of the same server therefore causes no conflict. A change that has nothing left to do succeeds.
 */
public sealed interface RecordChange extends Change {

    InstanceKey server();

    @Override
    default int format() {
        return Formats.V9;
    }

    /** @param seen the record on which the decision was based */
    static PutEntry put(InstanceKey server, ServerRecord seen, RecordEntry entry) {
        return new PutEntry(server, seen.get(entry.getClass()).map(RecordEntry.class::cast), entry);
    }

    static PutEntry put(Member seen, RecordEntry entry) {
        return put(seen.key(), seen.record(), entry);
    }

    /** Empty if the record has no such entry. */
    static Optional<RemoveEntry> remove(InstanceKey server, ServerRecord seen, Class<? extends RecordEntry> type) {
        return seen.get(type).map(entry -> new RemoveEntry(server, entry));
    }

    /** @param expected empty if the server must have no entry of this type */
    record PutEntry(InstanceKey server, Optional<RecordEntry> expected, RecordEntry entry) implements RecordChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            Optional<? extends RecordEntry> stored = state.recordOf(server).get(entry.getClass());
            return stored.equals(expected) || stored.equals(Optional.of(entry))
                    ? Transition.done(state.with(state.metadata().withEntry(server, entry)))
                    : outdated(state, server, entry);
        }

        @Override
        public Change forOlderNodes() {
            return new MetadataChange.PutTag(server, tagOf(entry), TagText.format(entry));
        }
    }

    record RemoveEntry(InstanceKey server, RecordEntry expected) implements RecordChange {
        @Override
        public Transition applyTo(ReplicatedState state) {
            return state.recordOf(server)
                    .get(expected.getClass())
                    .map(stored -> stored.equals(expected)
                            ? Transition.done(state.with(state.metadata().withoutTag(server, tagOf(expected))))
                            : outdated(state, server, expected))
                    .orElseGet(() -> Transition.done(state));
        }

        @Override
        public Change forOlderNodes() {
            return new MetadataChange.DeleteTag(server, tagOf(expected));
        }
    }

    private static String tagOf(RecordEntry entry) {
        return ReservedTags.of(entry.getClass()).name();
    }

    private static Transition outdated(ReplicatedState state, InstanceKey server, RecordEntry entry) {
        return Transition.refused(state, "the tag " + tagOf(entry) + " of " + server + " has just changed");
    }
}
