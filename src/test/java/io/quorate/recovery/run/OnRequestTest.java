package io.quorate.recovery.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.log.OutcomeUnknown;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.operations.run.RequestBook;
import io.quorate.operations.run.RequestBook.Request;
import io.quorate.statemachine.RecoveryChange;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class OnRequestTest {

    private static final Instant NOW = Instant.parse("2026-05-01T10:00:00Z");
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final Request REQUEST = Request.of("r1", "recover db1:3306", "/api/recover/db1/3306?");

    private final FakeLog log = new FakeLog();
    private final OnRequest first = onNode("n1");
    private final OnRequest second = onNode("n2");
    private int begun;

    private OnRequest onNode(String name) {
        return new OnRequest(new RequestBook(log, InstantSource.fixed(NOW), name));
    }

    private static final class Form implements OnRequest.Form<String> {
        @Override
        public Optional<String> uid(String answer) {
            return answer.startsWith("refused") ? Optional.empty() : Optional.of(answer);
        }

        @Override
        public String ended(String uid, RecoveryRecord.Result result) {
            return "remembered " + uid + " " + result.successor().orElseThrow();
        }

        @Override
        public String refused(String reason) {
            return "refused: " + reason;
        }
    }

    private CompletionStage<String> ask(OnRequest node, Request request, CompletionStage<String> work) {
        return node.once(request, new Form(), () -> {
            begun++;
            return work;
        });
    }

    private static <T> T now(CompletionStage<T> stage) {
        return stage.toCompletableFuture().getNow(null);
    }

    /** As the node that carries it out does: from the first statement to the end. */
    private void recordBeginning(String uid) {
        FailureSummary failure = new FailureSummary(
                DB1, "DeadMaster", "does not answer", List.of(), "db1:3306", "", "", true, false, List.of(DB2), "");
        log.propose(new RecoveryChange.RegisterRecovery(
                uid, RecoveryKind.PRIMARY, failure, "n1", 7, 1, false, NOW, Duration.ofHours(1)));
    }

    private void recordEnd(String uid) {
        RecoveryRecord.Result result = new RecoveryRecord.Result(
                true, Optional.of(DB2), "", "", BinlogCoordinates.NONE, List.of(), List.of(), List.of());
        log.propose(new RecoveryChange.ResolveRecovery(uid, result, NOW));
    }

    @Test
    void whatComesAgainWhileItIsCarriedOutWaitsForTheSameAnswer() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletionStage<String> one = ask(first, REQUEST, work);
        CompletionStage<String> two = ask(first, REQUEST, work);
        assertThat(now(two)).isNull();
        work.complete("u1");
        assertThat(now(one)).isEqualTo("u1");
        assertThat(now(two)).isEqualTo("u1");
        assertThat(begun).isOne();
    }

    @Test
    void afterwardsAnyLeaderAnswersFromTheRecord() {
        recordBeginning("u1");
        recordEnd("u1");
        ask(first, REQUEST, CompletableFuture.completedFuture("u1"));
        assertThat(now(ask(second, REQUEST, CompletableFuture.completedFuture("u2"))))
                .isEqualTo("remembered u1 db2:3306");
        assertThat(begun).isOne();
    }

    @Test
    void whatWasRefusedMayBeAskedForAgain() {
        assertThat(now(ask(first, REQUEST, CompletableFuture.completedFuture("refused: locked"))))
                .isEqualTo("refused: locked");
        assertThat(now(ask(first, REQUEST, CompletableFuture.completedFuture("u1"))))
                .isEqualTo("u1");
        assertThat(begun).isEqualTo(2);
    }

    @Test
    void whatAnotherNodeBeganAndNeverEndedIsNotBegunAgain() {
        ask(first, REQUEST, new CompletableFuture<>());
        assertThatThrownBy(() -> ask(second, REQUEST, CompletableFuture.completedFuture("u2"))
                        .toCompletableFuture()
                        .join())
                .hasCauseInstanceOf(OutcomeUnknown.class)
                .hasMessageContaining("n1 began to recover db1:3306 under request id r1")
                .hasMessageContaining("see the recoveries since then");
        assertThat(begun).isOne();
    }

    @Test
    void whatWasBrokenOffNamesItsRecovery() {
        recordBeginning("u1");
        ask(first, REQUEST, CompletableFuture.completedFuture("u1"));
        assertThatThrownBy(() -> ask(second, REQUEST, CompletableFuture.completedFuture("u2"))
                        .toCompletableFuture()
                        .join())
                .hasCauseInstanceOf(OutcomeUnknown.class)
                .hasMessageContaining("see recovery u1");
    }

    @Test
    void anIdStandsForOneRequest() {
        Request other = Request.of("r1", "recover db9:3306", "/api/recover/db9/3306?");
        CompletableFuture<String> work = new CompletableFuture<>();
        ask(first, REQUEST, work);
        String refusal = "refused: request id r1 was already used to recover db1:3306; use a new id for each request";
        assertThat(now(ask(first, other, work))).isEqualTo(refusal);
        assertThat(now(ask(second, other, work))).isEqualTo(refusal);
    }

    @Test
    void whatFailsBeforeItIsNotedIsNotBegun() {
        log.die();
        assertThat(ask(first, REQUEST, CompletableFuture.completedFuture("u1"))).isCompletedExceptionally();
        assertThat(begun).isZero();
    }
}
