package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecoveryChangeTest {

    private static final Instant NOW = Instant.parse("2026-03-01T10:00:00Z");
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final Duration HOUR = Duration.ofHours(1);

    private ReplicatedState state = ReplicatedState.EMPTY;

    @Test
    void aFailureIsRegisteredOncePerBlockPeriod() {
        assertThat(registerDetection(DB1, NOW).isDone()).isTrue();
        assertThat(registerDetection(DB1, NOW.plusSeconds(3599)).isDone()).isFalse();
        assertThat(registerDetection(DB1, NOW.plusSeconds(3600)).isDone()).isTrue();
    }

    @Test
    void oneRecoveryRunsOnAClusterAtATime() {
        assertThat(registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW)
                        .isDone())
                .isTrue();
        assertThat(reason(registerRecovery("u2", DB2, "db1:3306", /* forced= */ false, NOW.plusSeconds(1))))
                .contains("recovery 1 of db1:3306")
                .contains("is running");
        assertThat(registerRecovery("u3", DB2, "db2:3306", /* forced= */ false, NOW)
                        .isDone())
                .isTrue();
    }

    @Test
    void fromFormat5RecoveriesAreNumberedConsecutivelyAboveAllEarlierIds() {
        recoverInTurn("u1", 0);
        recoverInTurn("u2", 2);
        activateFormat5();
        recoverInTurn("u3", 4);
        activateFormat5();
        recoverInTurn("u4", 6);
        assertThat(recoveryIds()).containsExactly(2L, 4L, 5L, 6L);
    }

    @Test
    void theNumbersOfExpiredRecoveriesAreNotReused() {
        activateFormat5();
        recoverInTurn("u1", 0);
        Instant later = NOW.plus(HOUR.multipliedBy(2));
        state = state.with(state.recoveries().withoutOlderThan(later, later));
        recoverInTurn("u2", 2);
        assertThat(recoveryIds()).containsExactly(2L);
    }

    @Test
    void aRestoreKeepsTheIdsInAnEmptyHistoryAndAvoidsThoseInUseOtherwise() {
        activateFormat5();
        recoverInTurn("u1", 0);
        recoverInTurn("u2", 2);
        RecoveryHistory saved = state.recoveries();

        state = ReplicatedState.EMPTY;
        activateFormat5();
        restoreInTwoBatches(saved);
        assertThat(state.recoveries().recoveries()).isEqualTo(saved.recoveries());
        assertThat(state.recoveries().detections()).isEqualTo(saved.detections());

        state = ReplicatedState.EMPTY;
        activateFormat5();
        recoverInTurn("u3", 4);
        restoreInTwoBatches(saved);
        recoverInTurn("u4", 6);
        assertThat(recoveryIds()).containsExactly(2L, 3L, 1L, 4L);
    }

    private void restoreInTwoBatches(RecoveryHistory saved) {
        apply(new RestoreRecoveries(saved.detections(), List.of(), saved.steps(), List.of()));
        apply(new RestoreRecoveries(List.of(), saved.recoveries(), List.of(), List.of()));
    }

    private void activateFormat5() {
        apply(new HousekeepingChange.ActivateFormat(Formats.V5));
    }

    private void recoverInTurn(String uid, int hoursLater) {
        Instant at = NOW.plus(HOUR.multipliedBy(hoursLater));
        registerDetection(DB1, at);
        registerRecovery(uid, DB1, "db1:3306", /* forced= */ false, at);
        resolve(uid, Optional.empty());
    }

    private List<Long> recoveryIds() {
        return state.recoveries().recoveries().stream().map(RecoveryRecord::id).toList();
    }

    /** Two concurrent recoveries could promote two primaries. */
    @Test
    void aRunningRecoveryBlocksOtherRecoveriesEvenAfterTheBlockPeriod() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        Instant afterBlockPeriod = NOW.plus(HOUR).plus(HOUR);
        assertThat(reason(registerRecovery("u2", DB2, "db1:3306", /* forced= */ false, afterBlockPeriod)))
                .endsWith("is running");
        assertThat(reason(registerRecovery("u3", DB1, "db1:3306", /* forced= */ true, afterBlockPeriod)))
                .endsWith("is running");
        resolve("u1", Optional.empty());
        assertThat(registerRecovery("u4", DB2, "db1:3306", /* forced= */ false, afterBlockPeriod)
                        .isDone())
                .isTrue();
    }

    @Test
    void aForcedRecoveryIsRefusedOnlyWhileAnotherRecoveryIsRunning() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        assertThat(registerRecovery("u2", DB1, "db1:3306", /* forced= */ true, NOW.plusSeconds(1))
                        .isDone())
                .isFalse();
        resolve("u1", Optional.of(DB2));
        assertThat(registerRecovery("u3", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(2))
                        .isDone())
                .isFalse();
        assertThat(registerRecovery("u4", DB1, "db1:3306", /* forced= */ true, NOW.plusSeconds(2))
                        .isDone())
                .isTrue();
        assertThat(state.recoveries().recovery("u1").orElseThrow().acknowledgement())
                .isPresent();
    }

    @Test
    void theSuccessorIsNotFailedOverWithinTheBlockPeriod() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        resolve("u1", Optional.of(DB2));
        Outcome secondFailover = registerRecovery("u2", DB2, "db2:3306", /* forced= */ false, NOW.plusSeconds(10));
        assertThat(reason(secondFailover)).contains("blocks further recoveries until 2026-03-01T11:00:00Z");
        assertThat(registerRecovery("u3", DB2, "db2:3306", /* forced= */ false, NOW.plus(HOUR))
                        .isDone())
                .isTrue();
    }

    @Test
    void aRecoveryThatFailedWithoutChangingAServerBlocksRetriesOnlyBriefly() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        apply(new RecoveryChange.ResolveRecovery(
                "u1", RecoveryRecord.Result.failed(List.of("vetoed")), NOW.plusSeconds(2)));
        assertThat(reason(registerRecovery("u2", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(31))))
                .contains("blocks further recoveries until 2026-03-01T10:00:32Z");
        assertThat(registerRecovery("u3", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(32))
                        .isDone())
                .isTrue();
    }

    @Test
    void aPlannedTakeoverBlocksNothingOnceItHasEnded() {
        apply(new RecoveryChange.RegisterRecovery(
                "u1", RecoveryKind.TAKEOVER, failure(DB1, "db1:3306"), "n1", 1, 0, true, NOW, HOUR));
        assertThat(registerRecovery("u2", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(1))
                        .isDone())
                .isFalse();
        resolve("u1", Optional.of(DB2));
        assertThat(registerRecovery("u3", DB2, "db2:3306", /* forced= */ false, NOW.plusSeconds(2))
                        .isDone())
                .isTrue();
    }

    @Test
    void aRecoveryThatFailedAfterChangingAServerBlocksRetriesForTheFullBlockPeriod() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        RecoveryRecord.Result result = new RecoveryRecord.Result(
                false,
                Optional.empty(),
                "",
                "",
                BinlogCoordinates.NONE,
                List.of(DB2),
                List.of(),
                List.of("a step failed"));
        apply(new RecoveryChange.ResolveRecovery("u1", result, NOW.plusSeconds(2)));
        assertThat(reason(registerRecovery("u2", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(40))))
                .contains("blocks further recoveries until 2026-03-01T11:00:00Z");
    }

    /** The failed server's replicas still need a source, so the retry must come soon. */
    @Test
    void aFailedIntermediateSourceRecoveryBlocksRetriesOnlyBriefly() {
        apply(new RecoveryChange.RegisterRecovery(
                "u1", RecoveryKind.INTERMEDIATE_SOURCE, failure(DB1, "db0:3306"), "n1", 1, 0, false, NOW, HOUR));
        RecoveryRecord.Result result = new RecoveryRecord.Result(
                false,
                Optional.empty(),
                "",
                "",
                BinlogCoordinates.NONE,
                List.of(DB2),
                List.of(),
                List.of("a step failed"));
        apply(new RecoveryChange.ResolveRecovery("u1", result, NOW.plusSeconds(2)));
        assertThat(state.recoveries().recovery("u1").orElseThrow().activeUntil())
                .isEqualTo(NOW.plusSeconds(32));
    }

    @Test
    void theRetryDelayAfterAFailedRecoveryNeverExceedsTheBlockPeriod() {
        apply(new RecoveryChange.RegisterRecovery(
                "u1", RecoveryKind.PRIMARY, failure(DB1, "db1:3306"), "n1", 1, 0, false, NOW, Duration.ofSeconds(5)));
        apply(new RecoveryChange.ResolveRecovery(
                "u1", RecoveryRecord.Result.failed(List.of("vetoed")), NOW.plusSeconds(2)));
        assertThat(registerRecovery("u2", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(5))
                        .isDone())
                .isTrue();
    }

    @Test
    void acknowledgingAClusterAllowsANewDetectionAndANewRecovery() {
        registerDetection(DB1, NOW);
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        resolve("u1", Optional.empty());
        apply(new Acknowledge(
                new Acknowledge.Scope(Acknowledge.Scope.Kind.CLUSTER, "orders"),
                "me",
                "acknowledged",
                NOW.plusSeconds(5)));
        assertThat(registerDetection(DB1, NOW.plusSeconds(6)).isDone()).isTrue();
        assertThat(registerRecovery("u2", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(6))
                        .isDone())
                .isTrue();
    }

    @Test
    void anAbandonedRecoveryDoesNotBlockTheNextRecovery() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        apply(new RecoveryChange.AbandonRecovery("u1", "the node stopped", NOW.plusSeconds(3)));
        assertThat(registerRecovery("u2", DB1, "db1:3306", /* forced= */ false, NOW.plusSeconds(4))
                        .isDone())
                .isTrue();
    }

    @Test
    void anEndedRecoveryCannotEndAgain() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        assertThat(resolve("u1", Optional.of(DB2)).isDone()).isTrue();
        assertThat(resolve("u1", Optional.empty()).isDone()).isFalse();
        assertThat(state.recoveries().recovery("u1").orElseThrow().successor()).contains(DB2);
    }

    @Test
    void housekeepingKeepsRunningRecoveries() {
        registerRecovery("u1", DB1, "db1:3306", /* forced= */ false, NOW);
        apply(new RecoveryChange.RecordSteps("u1", List.of(new RecoveryChange.RecordSteps.Step(NOW, "started"))));
        Instant later = NOW.plus(Duration.ofDays(30));
        apply(new HousekeepingChange.RemoveExpired(later, later, later));
        assertThat(state.recoveries().stepsOf("u1")).hasSize(1);
        resolve("u1", Optional.empty());
        apply(new HousekeepingChange.RemoveExpired(later, later, later));
        assertThat(state.recoveries().recoveries()).isEmpty();
        assertThat(state.recoveries().steps()).isEmpty();
    }

    private Outcome registerDetection(InstanceKey failedServer, Instant at) {
        return apply(new RecoveryChange.RegisterDetection(
                failure(failedServer, failedServer.toString()), true, "n1", at, HOUR));
    }

    private Outcome registerRecovery(String uid, InstanceKey failedServer, String cluster, boolean forced, Instant at) {
        return apply(new RecoveryChange.RegisterRecovery(
                uid, RecoveryKind.PRIMARY, failure(failedServer, cluster), "n1", 1, 0, forced, at, HOUR));
    }

    private Outcome resolve(String uid, Optional<InstanceKey> successor) {
        return apply(new RecoveryChange.ResolveRecovery(
                uid,
                new RecoveryRecord.Result(
                        successor.isPresent(),
                        successor,
                        "",
                        "",
                        BinlogCoordinates.NONE,
                        List.of(),
                        List.of(),
                        List.of()),
                NOW.plusSeconds(2)));
    }

    private static FailureSummary failure(InstanceKey failedServer, String cluster) {
        return new FailureSummary(
                failedServer, "DeadMaster", "", List.of(), cluster, "orders", "", true, false, List.of(DB2), "");
    }

    private Outcome apply(Change change) {
        Transition transition = change.applyTo(state);
        state = transition.state();
        return transition.outcome();
    }

    private static String reason(Outcome outcome) {
        return outcome.fold(id -> "done as " + id, reason -> reason);
    }
}
