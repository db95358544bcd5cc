package io.quorate.consensus.statemachine;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.State;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServerStatusesTest {

    private final FakeLog log = new FakeLog();
    private final PastRecoveries recoveries = new PastRecoveries(log);

    @BeforeEach
    void migrateServerStatuses() {
        log.propose(new RecoveryChange.MigrateServerStatuses(NOW));
    }

    private Optional<ServerStatus> status(String server) {
        return log.state().recoveries().serverStatuses().of(key(server));
    }

    private boolean recordEvent(String uid, String server, Event event) {
        return log.propose(new RecoveryChange.SetServerStatus(uid, key(server), event, NOW, ""))
                .toCompletableFuture()
                .join()
                .isDone();
    }

    private void recordPromotionIntent(String uid, String candidate) {
        log.propose(new RecoveryChange.RecordIntent(
                uid, 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(key(candidate)))));
    }

    @Test
    void eachStepOfAFailoverUpdatesTheServerStatuses() {
        String uid = recoveries.addRunning(RecoveryKind.PRIMARY, "db1");
        recordPromotionIntent(uid, "db2");
        assertThat(status("db1")).map(ServerStatus::state).contains(State.REPLACING);
        log.propose(
                new RecoveryChange.PublishSuccessor(uid, new TreeMap<>(Map.of("shop", "db2:3306")), new TreeSet<>()));
        assertThat(status("db1")).map(ServerStatus::state).contains(State.FENCE_PENDING);
        assertThat(recordEvent(uid, "db1", Event.FENCED)).isTrue();
        recoveries.complete(uid, "db2", "db3");
        assertThat(status("db1")).map(ServerStatus::state).contains(State.FENCED);
        assertThat(status("db3")).map(ServerStatus::state).contains(State.LOST);
    }

    @Test
    void aRecoveryStepMessageDoesNotChangeAServerStatus() {
        String uid = recoveries.addCompleted("db1", "db2");
        log.propose(new RecordSteps(uid, List.of(new RecordSteps.Step(NOW, "db1:3306 rejoined"))));
        assertThat(status("db1")).map(ServerStatus::isFenced).contains(true);
    }

    @Test
    void aFenceRemainsAfterItsRecoveryExpiresAndTracksTheCurrentPrimary() {
        log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(key("db1")))));
        String uid = recoveries.addCompleted("db1", "db2");
        recoveries.addCompleted("db2", "db3");
        Instant later = NOW.plus(Duration.ofDays(400));
        log.propose(new HousekeepingChange.RemoveExpired(later, later, later));
        log.propose(new ClusterChange.RenameCluster("db3:3306", "db4:3306", ""));

        assertThat(log.state().recoveries().recoveries()).isEmpty();
        assertThat(status("db1").filter(ServerStatus::isFenced))
                .map(ServerStatus::primary)
                .contains(key("db4"));
        assertThat(status("db2")).as("status of db2, which is not monitored").isEmpty();
        assertThat(StateCodec.decodeState(StateCodec.encode(log.state()))).isEqualTo(log.state());
        assertThat(recordEvent(uid, "db1", Event.RELEASED)).isTrue();
    }

    @Test
    void aServerIsUnfencedBeforeItIsPromotedAgain() {
        String firstRecoveryUid = recoveries.addCompleted("db1", "db2");
        recordPromotionIntent(recoveries.addRunning(RecoveryKind.TAKEOVER, "db2"), "db1");
        assertThat(recordEvent(firstRecoveryUid, "db1", Event.FENCE)).isFalse();
        assertThat(status("db1")).isEmpty();
    }

    @Test
    void outdatedEventsAreRefused() {
        String firstRecoveryUid = recoveries.addCompleted("db1", "db2");
        assertThat(recordEvent(firstRecoveryUid, "db1", Event.RELEASED)).isTrue();
        assertThat(recordEvent(firstRecoveryUid, "db1", Event.FENCED)).isFalse();
        String secondRecoveryUid = recoveries.addCompleted("db1", "db3");
        assertThat(recordEvent(firstRecoveryUid, "db1", Event.REJOINED)).isFalse();
        assertThat(recordEvent(secondRecoveryUid, "db1", Event.LOST)).isFalse();
        assertThat(status("db1")).map(ServerStatus::isFenced).contains(true);
    }

    @Test
    void onlyAFailoverWithASuccessorFencesTheFailedServer() {
        recoveries.addCompleted("db1", "");
        recoveries.addCompleted(RecoveryKind.TAKEOVER, "db2", "db3");
        recoveries.addCompleted(RecoveryKind.INTERMEDIATE_SOURCE, "db4", "db5");
        assertThat(log.state().recoveries().serverStatuses().all()).noneMatch(ServerStatus::isFenced);
    }
}
