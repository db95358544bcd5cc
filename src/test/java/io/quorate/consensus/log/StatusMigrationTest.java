package io.quorate.consensus.log;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.ServerStatuses;
import io.quorate.consensus.statemachine.StateCodec;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Flag;
import io.quorate.model.ServerStatus.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The golden file holds the journal rows (manifest, payload) that the first release wrote while managing four MySQL 8.0
 * servers. First, servers D and A died and B was promoted. D then rejoined. A returned, but could not rejoin because it
 * had an errant transaction. Finally, B died and C was promoted.
 */
class StatusMigrationTest {

    private static final InstanceKey A = new InstanceKey("127.0.0.1", 14327);
    private static final InstanceKey B = new InstanceKey("127.0.0.1", 15344);
    private static final InstanceKey C = new InstanceKey("127.0.0.1", 12756);
    private static final InstanceKey D = new InstanceKey("127.0.0.1", 23527);

    private static List<Change> journalChanges() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/golden/journal-of-two-failovers.txt")).stream()
                .map(line -> line.split(" "))
                .map(row -> new StateSerializer().fromBinary(Base64.getDecoder().decode(row[1]), row[0]))
                .map(stored -> stored instanceof RequestedChange requested ? requested.change() : (Change) stored)
                .toList();
    }

    private static ServerStatuses migratedStatuses(ReplicatedState state) {
        return new RecoveryChange.MigrateServerStatuses(NOW)
                .applyTo(state)
                .state()
                .recoveries()
                .statuses()
                .orElseThrow();
    }

    @Test
    void aJournalOfTheFirstReleaseIsMigrated() throws IOException {
        FakeLog log = new FakeLog();
        journalChanges().forEach(log::propose);

        ServerStatuses statuses = migratedStatuses(log.state());

        assertThat(statuses.byKey()).containsOnlyKeys(A, B, D);
        assertThat(statuses.all()).extracting(ServerStatus::primary).containsOnly(C);
        assertThat(statuses.of(A)).map(ServerStatus::state).contains(State.UNVERIFIED);
        assertThat(statuses.of(A).orElseThrow().flags()).contains(Flag.REJOIN_REFUSED);
        assertThat(statuses.of(B)).map(ServerStatus::state).contains(State.FENCE_PENDING);
        assertThat(statuses.of(D)).map(ServerStatus::state).contains(State.REJOINED);
    }

    @Test
    void replayAndSnapshotGiveTheSameStatusesAfterEveryEntry() throws IOException {
        ReplicatedState state = ReplicatedState.EMPTY;
        for (Change change : journalChanges()) {
            state = change.applyTo(state).state();
            assertThat(state.recoveries().statuses())
                    .as("no statuses are stored, because a format 1 snapshot cannot hold them")
                    .isEmpty();
            assertThat(migratedStatuses(StateCodec.decodeState(StateCodec.encode(state))))
                    .isEqualTo(migratedStatuses(state));
        }
    }

    @Test
    void offlineModeAndPartiallyPromotedCandidatesAreMigrated() {
        FakeLog log = new FakeLog();
        // The step messages below use the first release's exact wording, which the migration parses.
        String uid = new PastRecoveries(log).addCompleted("db1", "db2", "db3", "db33");
        log.propose(
                new RecordSteps(
                        uid,
                        List.of(
                                new RecordSteps.Step(NOW, "db1:3306: turn away all clients but administrators: 3 ms"),
                                new RecordSteps.Step(
                                        NOW,
                                        "db3:3306 fell silent while it was being promoted, and may take writes: it is fenced, too"))));

        ServerStatuses statuses = migratedStatuses(log.state());

        assertThat(statuses.of(key("db1")).orElseThrow().flags()).contains(Flag.OFFLINE_MODE);
        assertThat(statuses.all())
                .filteredOn(ServerStatus::isFenced)
                .extracting(ServerStatus::key)
                .containsExactly(key("db1"), key("db3"));
    }
}
