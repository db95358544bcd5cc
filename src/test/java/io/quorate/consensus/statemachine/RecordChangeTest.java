package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecordChange.PutEntry;
import io.quorate.consensus.statemachine.RecordChange.RemoveEntry;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.ServerRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordChangeTest {

    private static final InstanceKey DB = new InstanceKey("db1", 3306);
    private static final Acknowledgers ONE = Acknowledgers.of(List.of(new InstanceKey("db2", 3306)), 1);
    private static final Acknowledgers TWO = ONE.plus(List.of(new InstanceKey("db3", 3306)));
    private static final Change MIGRATION = new HousekeepingChange.ActivateFormat(Formats.V9);

    static Stream<MetadataChange.PutTag> releasedTags() {
        return TestTags.releasedTags(DB);
    }

    /** The tag {@code replaced-source} becomes an entry of the intent instead. */
    static Stream<MetadataChange.PutTag> storedTags() {
        return releasedTags().filter(tag -> !tag.name().equals("replaced-source"));
    }

    /** Each change and each state passes through the codec, as in a log. */
    private static ReplicatedState after(Change... changes) {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (Change change : changes) {
            state = StateCodec.decodeState(StateCodec.encode(StateCodec.decodeChange(StateCodec.encode(change))
                    .applyTo(state)
                    .state()));
        }
        return state;
    }

    private static Change first(RecordEntry entry) {
        return new PutEntry(DB, Optional.empty(), entry);
    }

    @Test
    void everyReservedTagHasASample() {
        assertThat(releasedTags().map(MetadataChange.PutTag::name))
                .hasSameElementsAs(
                        ReservedTags.rows().stream().map(ReservedTags.Row::name).toList());
    }

    @ParameterizedTest
    @MethodSource("storedTags")
    void theMigrationKeepsTheEntryAndItsTag(MetadataChange.PutTag tag) {
        ReplicatedState migrated = after(tag, MIGRATION);

        assertThat(migrated.metadata().storedTags()).isEmpty();
        assertThat(migrated.recordOf(DB)).isEqualTo(after(tag).recordOf(DB));
        assertThat(migrated.tagsOf(DB)).isEqualTo(Map.of(tag.name(), tag.value()));
        assertThat(after(MIGRATION, tag)).isEqualTo(migrated);
        assertThat(first(migrated.recordOf(DB).entries().getFirst()).forOlderNodes())
                .isEqualTo(tag);
    }

    @ParameterizedTest
    @MethodSource("storedTags")
    void anEntryThatWasReadBeforeTheMigrationCanBeRemovedAfterIt(MetadataChange.PutTag tag) {
        Change removal = new RemoveEntry(DB, after(tag).recordOf(DB).entries().getFirst());

        assertThat(after(tag, MIGRATION, removal).metadata()).isEqualTo(ServerMetadata.EMPTY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"incomplete-data", "data-error", "reused-gtids", "copy-pending"})
    void anUnreadableDoubtStillCountsAndKeepsItsText(String name) {
        Change tag = new MetadataChange.PutTag(DB, name, "gap in the backup");
        ReplicatedState migrated = after(tag, MIGRATION);

        assertThat(migrated.recordOf(DB)
                        .has(ReservedTags.find(name).orElseThrow().type()))
                .isTrue();
        assertThat(migrated.tagsOf(DB)).isEqualTo(Map.of(name, "gap in the backup"));
        assertThat(after(tag, MIGRATION, new MetadataChange.DeleteTag(DB, name)).metadata())
                .isEqualTo(ServerMetadata.EMPTY);
    }

    @Test
    void anUnreadableValueOrdersNoWork() {
        ReplicatedState migrated = after(
                new MetadataChange.PutTag(DB, "undo-pending", "ask the DBA"),
                new MetadataChange.PutTag(DB, "role", "etl"),
                MIGRATION);

        assertThat(migrated.recordOf(DB)).isEqualTo(ServerRecord.EMPTY);
        assertThat(migrated.tagsOf(DB)).isEqualTo(Map.of("undo-pending", "ask the DBA", "role", "etl"));
    }

    @Test
    void aChangeFromAnOutdatedRecordIsRefused() {
        ReplicatedState state = after(first(ONE), new PutEntry(DB, Optional.of(ONE), TWO));

        for (Change outdated :
                List.of(first(ONE), new PutEntry(DB, Optional.of(ONE), Acknowledgers.NONE), new RemoveEntry(DB, ONE))) {
            assertThat(outdated.applyTo(state).outcome().isDone()).isFalse();
            assertThat(outdated.applyTo(state).state().recordOf(DB).entries()).containsExactly(TWO);
        }
    }

    @Test
    void anEntryThatWasRemovedIsNotWrittenBack() {
        ReplicatedState state = after(
                first(ONE),
                new MetadataChange.DeleteTag(DB, Acknowledgers.TAG),
                new PutEntry(DB, Optional.of(ONE), TWO));

        assertThat(state.recordOf(DB)).isEqualTo(ServerRecord.EMPTY);
    }

    @Test
    void aRepeatedChangeSucceeds() {
        assertThat(first(ONE).applyTo(after(first(ONE))).outcome().isDone()).isTrue();
        assertThat(new RemoveEntry(DB, ONE).applyTo(after()).outcome().isDone()).isTrue();
    }

    @Test
    void otherEntriesCauseNoConflict() {
        assertThat(after(first(ONE), first(new DataError(1062))).recordOf(DB).entries())
                .containsExactlyInAnyOrder(ONE, new DataError(1062));
    }
}
