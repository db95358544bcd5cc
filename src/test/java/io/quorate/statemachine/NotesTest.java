package io.quorate.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.TestSeed;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NotesTest {

    private static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");

    private static InstanceKey db(int number) {
        return new InstanceKey("db" + number, 3306);
    }

    private static Notes after(Notes notes, NoteChange change) {
        return change.applyTo(ClusterState.EMPTY.with(notes)).state().notes();
    }

    private static NoteChange downtime(int server) {
        return new NoteChange.BeginDowntime(new Downtime(db(server), "me", "because", NOW, NOW.plusSeconds(60)));
    }

    @Test
    void whatIsSaidOfOneServerChangesNoOther() {
        Notes before = after(after(Notes.EMPTY, downtime(1)), downtime(3));
        assertThat(before.changedSince(before)).isEmpty();
        assertThat(after(before, downtime(2)).changedSince(before)).containsExactly(db(2));
        assertThat(after(before, new NoteChange.EndDowntime(db(3))).changedSince(before))
                .containsExactly(db(3));
        assertThat(after(before, new NoteChange.PutTag(db(1), "role", "reports"))
                        .changedSince(before))
                .containsExactly(db(1));
    }

    @Test
    void anAliasOfAClusterIsNothingThatIsSaidOfAServer() {
        Notes named = after(Notes.EMPTY, new NoteChange.SetAliasOverride("db1:3306", "shop"));
        assertThat(named.changedSince(Notes.EMPTY)).isEmpty();
    }

    @Test
    void findsAllServersThatWereChangedInManySteps() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        Notes notes = Notes.EMPTY;
        for (int round = 0; round < 200; round++) {
            Notes before = notes;
            Set<InstanceKey> touched = new HashSet<>();
            for (int i = random.nextInt(6); i > 0; i--) {
                int server = random.nextInt(12);
                touched.add(db(server));
                notes = after(
                        notes,
                        random.nextBoolean()
                                ? new NoteChange.PutTag(db(server), "t", Integer.toString(random.nextInt()))
                                : new NoteChange.DeleteTag(db(server), "t"));
            }
            Notes now = notes;
            touched.removeIf(key ->
                    now.annotationsOf(key, Optional.empty()).equals(before.annotationsOf(key, Optional.empty())));
            assertThat(now.changedSince(before)).as("seed %d", seed).isEqualTo(touched);
        }
    }
}
