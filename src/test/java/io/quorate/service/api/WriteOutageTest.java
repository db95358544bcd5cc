package io.quorate.service.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryStep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The sentences in this test are copies of those that released versions have stored. */
class WriteOutageTest {

    private static final Instant START = Instant.parse("2026-03-01T10:00:00Z");
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final String UNREACHABLE =
            "2026-03-01T09:59:59.900Z db1:3306 unreachable since 2026-03-01T09:59:58.500Z (3 attempts in a row failed): x";
    private static final RecoveryStep RESET = step(150, "db2:3306: reset replication: 9 ms");
    private static final RecoveryStep WRITABLE = step(200, "db2:3306: make it writable: 2 ms");

    private static RecoveryStep step(long millis, String message) {
        return new RecoveryStep(millis, "uid", START.plusMillis(millis), message);
    }

    private static RecoveryRecord recovery(RecoveryKind kind, List<String> evidence, String... errors) {
        FailureSummary failure =
                new FailureSummary(DB1, "DeadMaster", "", evidence, "db1:3306", "shop", "", true, false, List.of(), "");
        RecoveryRecord.Result result = new RecoveryRecord.Result(
                errors.length == 0, Optional.of(DB2), "", "", BinlogCoordinates.NONE, List.of(), List.of(), List.of());
        for (String error : errors) {
            result = error.contains(RecoveryRecord.Result.CANNOT_COMMIT)
                    ? result.withBlockedCommits(error, RecoveryRecord.AwaitedEvidence.ABLE_TO_COMMIT)
                    : result.withFailure(List.of(error));
        }
        return new RecoveryRecord(
                1,
                "uid",
                kind,
                failure,
                "n1",
                1,
                0,
                START,
                START,
                Optional.of(START.plusSeconds(4)),
                Optional.of(result),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    @Test
    void aFailoverCountsFromTheFirstFailedProbe() {
        RecoveryRecord failover = recovery(RecoveryKind.PRIMARY, List.of(UNREACHABLE), "db3:3306 is lost");
        assertThat(WriteOutage.of(failover, List.of(RESET, WRITABLE))).contains(Duration.ofMillis(1_700));
    }

    @Test
    void aPrimaryThatCannotCommitCountsFromTheFirstFailedWrite() {
        String evidence =
                "2026-03-01T09:59:59Z db1:3306 has committed none of the last 3 writes since 2026-03-01T09:59:50Z: full";
        assertThat(WriteOutage.of(
                        recovery(RecoveryKind.PRIMARY, List.of(evidence)),
                        List.of(step(50, "db1:3306: make it read-only: 10 ms"), WRITABLE)))
                .contains(Duration.ofMillis(10_200));
    }

    @Test
    void aForcedFailoverCountsFromStoppingWritesUnlessThePrimaryWasDown() {
        RecoveryRecord forced = recovery(RecoveryKind.PRIMARY, List.of());
        assertThat(WriteOutage.of(
                        forced, List.of(step(50, "db1:3306: make it super-read-only: 10 ms"), RESET, WRITABLE)))
                .contains(Duration.ofMillis(160));
        assertThat(WriteOutage.of(
                        forced,
                        List.of(
                                step(50, "db1:3306: make it super-read-only: failed after 10 ms: refused"),
                                RESET,
                                step(170, "db1:3306: make it super-read-only: 10 ms"),
                                WRITABLE)))
                .isEmpty();
    }

    @Test
    void theOutageIsUnknownWithoutEvidenceThatWritesResumed() {
        RecoveryRecord failover = recovery(RecoveryKind.PRIMARY, List.of(UNREACHABLE));
        assertThat(WriteOutage.of(failover, List.of(RESET))).isEmpty();
        assertThat(WriteOutage.of(failover, List.of(step(200, "db2:3306: make it writable: failed after 2 ms: x"))))
                .isEmpty();
        assertThat(WriteOutage.of(
                        recovery(
                                RecoveryKind.PRIMARY,
                                List.of(UNREACHABLE),
                                "db2:3306 is promoted but cannot commit: x"),
                        List.of(WRITABLE)))
                .isEmpty();
        assertThat(WriteOutage.of(recovery(RecoveryKind.INTERMEDIATE_SOURCE, List.of(UNREACHABLE)), List.of(WRITABLE)))
                .isEmpty();
    }

    @Test
    void aTakeoverReportsItsOwnMeasurementUnlessThePrimaryWasReadOnlyBefore() {
        List<RecoveryStep> steps = List.of(step(3_000, "db2:3306 is writable; writes were unavailable for 206 ms"));
        assertThat(WriteOutage.of(recovery(RecoveryKind.TAKEOVER, List.of()), steps))
                .contains(Duration.ofMillis(206));
        assertThat(WriteOutage.of(
                        recovery(RecoveryKind.TAKEOVER, List.of("the primary was read-only before the takeover")),
                        steps))
                .isEmpty();
    }

    @Test
    void onlyATakeoverThatSucceededNeedsNoAcknowledgement() {
        assertThat(recovery(RecoveryKind.TAKEOVER, List.of()).needsAcknowledgement())
                .isFalse();
        assertThat(recovery(RecoveryKind.TAKEOVER, List.of(), "x").needsAcknowledgement())
                .isTrue();
        assertThat(recovery(RecoveryKind.PRIMARY, List.of()).needsAcknowledgement())
                .isTrue();
    }
}
