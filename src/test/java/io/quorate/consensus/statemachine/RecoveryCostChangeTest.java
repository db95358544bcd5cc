package io.quorate.consensus.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.RecoveryChange.AbandonRecovery;
import io.quorate.consensus.statemachine.RecoveryChange.CompleteHooks;
import io.quorate.consensus.statemachine.RecoveryChange.ConfirmCommits;
import io.quorate.consensus.statemachine.RecoveryChange.CorrectCost;
import io.quorate.consensus.statemachine.RecoveryChange.MarkHooksPending;
import io.quorate.consensus.statemachine.RecoveryChange.RecordIntent;
import io.quorate.consensus.statemachine.RecoveryChange.RegisterRecovery;
import io.quorate.consensus.statemachine.RecoveryChange.ResolveRecovery;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryCost;
import io.quorate.model.RecoveryCost.Reason;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.RecoveryRecord.AwaitedEvidence;
import io.quorate.model.RecoveryRecord.Loss;
import io.quorate.model.RecoveryRecord.Result;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryCostChangeTest {

    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final InstanceKey FAILED = new InstanceKey("db1", 3306);
    private static final InstanceKey SUCCESSOR = new InstanceKey("db2", 3306);
    private static final Optional<Loss> LOSS = Optional.of(new Loss("0-1-7", Optional.of(2L), NOW));
    private static final RecoveryCost POSSIBLE = RecoveryCost.of(Reason.ASYNCHRONOUS);
    private static final RecoveryCost LOST = POSSIBLE.corrected(Reason.FOUND_ON_OLD_PRIMARY, LOSS);

    private ReplicatedState state = ReplicatedState.EMPTY;

    private boolean apply(Change change) {
        Transition transition =
                StateCodec.decodeChange(StateCodec.encode(change)).applyTo(state);
        state = StateCodec.decodeState(StateCodec.encode(transition.state()));
        return transition.outcome().isDone();
    }

    private void register(RecoveryKind kind, long epoch) {
        FailureSummary failure =
                new FailureSummary(FAILED, "DeadMaster", "", List.of(), "db1:3306", "", "", true, false, List.of(), "");
        apply(new RegisterRecovery("uid", kind, failure, "node", epoch, 0, false, NOW, Duration.ofHours(1)));
    }

    private static Result result(boolean isSuccessful, boolean hasSuccessor, Optional<Loss> loss) {
        Optional<InstanceKey> successor = Optional.of(SUCCESSOR).filter(key -> hasSuccessor);
        return new Result(
                isSuccessful,
                successor,
                "",
                "",
                BinlogCoordinates.NONE,
                successor.stream().toList(),
                List.of(),
                List.of(),
                loss,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private RecoveryRecord recovery() {
        return state.recoveries().recovery("uid").orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({
        "PRIMARY, 1, true, true, false, NOT_RECORDED",
        "PRIMARY, 1, false, true, true, NOT_REPLICATED",
        "PRIMARY, 1, true, true, true, ACKNOWLEDGEMENT_UNKNOWN",
        "PRIMARY, 1, false, false, false, PRIMARY_NOT_REPLACED",
        "PRIMARY, -1, false, false, false, NOT_RECORDED",
        "TAKEOVER, 1, true, true, false, LAST_COMMIT_RECEIVED",
        "TAKEOVER, 1, false, true, false, NOT_RECORDED",
        "TAKEOVER, -1, true, false, false, NOT_RECORDED",
        "INTERMEDIATE_SOURCE, 1, true, true, false, PRIMARY_NOT_REPLACED"
    })
    void aRecordWithoutAStatedCostClaimsOnlyWhatItProves(
            RecoveryKind kind, long epoch, boolean isSuccessful, boolean hasSuccessor, boolean hasLoss, Reason reason) {
        register(kind, epoch);
        assertThat(recovery().cost()).isEmpty();
        ResolveRecovery end =
                new ResolveRecovery("uid", result(isSuccessful, hasSuccessor, LOSS.filter(loss -> hasLoss)), NOW);

        apply(end);

        assertThat(end.format()).isEqualTo(Formats.V1);
        assertThat(recovery().cost().map(RecoveryCost::reason)).contains(reason);
    }

    @Test
    void anAbandonedPromotionMayHaveLostCommits() {
        register(RecoveryKind.PRIMARY, 1);
        apply(new RecordIntent("uid", 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(SUCCESSOR))));

        apply(new AbandonRecovery("uid", "its node has failed", NOW));

        assertThat(recovery().cost().map(RecoveryCost::reason)).contains(Reason.PROMOTION_UNFINISHED);
    }

    @Test
    void aCorrectionNeedsTheCurrentCostAndNeverDeniesALoss() {
        register(RecoveryKind.PRIMARY, 1);
        ResolveRecovery end =
                new ResolveRecovery("uid", result(true, true, Optional.empty()).withCost(POSSIBLE), NOW);
        apply(end);
        RecoveryCost nothing = RecoveryCost.of(Reason.OLD_PRIMARY_COMPARED);

        assertThat(end.format()).isEqualTo(Formats.V8);
        assertThat(apply(new CorrectCost("uid", POSSIBLE, LOST, NOW))).isTrue();
        assertThat(apply(new CorrectCost("uid", POSSIBLE, nothing, NOW))).isFalse();
        assertThat(apply(new CorrectCost("uid", LOST, nothing, NOW))).isFalse();
        assertThat(recovery().cost()).contains(LOST);
        assertThat(new RestoreRecoveries(List.of(), List.of(recovery()), List.of(), List.of()).format())
                .isEqualTo(Formats.V8);
    }

    @Test
    void aLaterProbeDoesNotExcuseAnotherFailure() {
        register(RecoveryKind.PRIMARY, 1);
        apply(new MarkHooksPending("uid"));
        apply(new ResolveRecovery(
                "uid",
                result(true, true, Optional.empty())
                        .withBlockedCommits("it waits for a replica", AwaitedEvidence.ABLE_TO_COMMIT),
                NOW));
        apply(new CompleteHooks("uid", List.of("a hook has failed")));

        assertThat(apply(new ConfirmCommits("uid", NOW))).isFalse();
        assertThat(recovery().result().orElseThrow().isSuccessful()).isFalse();
    }
}
