package io.quorate.service.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.concurrent.ThreadTasks;
import io.quorate.log.OutcomeUnknown;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.operations.run.RequestRegistry;
import io.quorate.operations.run.RequestRegistry.Request;
import io.quorate.readmodel.FakeLog;
import io.quorate.recovery.run.RecoveryOutcome;
import io.quorate.statemachine.RecoveryChange;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class IdempotentRequestsTest {

    private static final Instant NOW = Instant.parse("2026-05-01T10:00:00Z");
    private static final InstanceKey DB1 = new InstanceKey("db1", 3306);
    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final Request REQUEST = Request.of("r1", "recover db1:3306", "/api/recover/db1/3306?");

    private static final ExecutorService THREADS = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        THREADS.shutdownNow();
    }

    private final FakeLog log = new FakeLog();
    private final IdempotentRequests first = onNode("n1");
    private final IdempotentRequests second = onNode("n2");
    private final AtomicInteger begun = new AtomicInteger();

    private IdempotentRequests onNode(String name) {
        return new IdempotentRequests(
                new RequestRegistry(log, InstantSource.fixed(NOW), name),
                new ThreadTasks(THREADS, InstantSource.fixed(NOW)));
    }

    /** The work completes with a recovery's UID, or with "refused: " and a reason. */
    private CompletionStage<String> ask(IdempotentRequests node, Request request, CompletionStage<String> work) {
        return node.runOnce(request, () -> {
                    begun.incrementAndGet();
                    return work.thenApply(IdempotentRequestsTest::outcome);
                })
                .thenApply(IdempotentRequestsTest::describe);
    }

    private static RecoveryOutcome outcome(String answer) {
        return answer.startsWith("refused: ")
                ? new RecoveryOutcome.NotAttempted("", answer.substring("refused: ".length()))
                : new RecoveryOutcome.Interrupted(answer, "the result is recorded separately");
    }

    private static String describe(RecoveryOutcome outcome) {
        if (outcome instanceof RecoveryOutcome.Completed completed) {
            return "remembered " + completed.uid() + " "
                    + completed.result().successor().orElseThrow();
        }
        return outcome instanceof RecoveryOutcome.NotAttempted refused ? "refused: " + refused.reason() : outcome.uid();
    }

    private static <T> T answer(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    private void awaitStart() {
        await().atMost(Duration.ofSeconds(60)).until(() -> begun.get() > 0);
    }

    /** Registers the recovery, as the node that runs it does. */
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
    void aRepeatedRequestWaitsForTheRunningOne() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletionStage<String> one = ask(first, REQUEST, work);
        CompletionStage<String> two = ask(first, REQUEST, work);
        awaitStart();
        assertThat(two).isNotDone();
        work.complete("u1");
        assertThat(answer(one)).isEqualTo("u1");
        assertThat(answer(two)).isEqualTo("u1");
        assertThat(begun.get()).isOne();
    }

    @Test
    void afterwardsAnyLeaderAnswersFromTheRecord() {
        recordBeginning("u1");
        recordEnd("u1");
        answer(ask(first, REQUEST, CompletableFuture.completedFuture("u1")));
        assertThat(answer(ask(second, REQUEST, CompletableFuture.completedFuture("u2"))))
                .isEqualTo("remembered u1 db2:3306");
        assertThat(begun.get()).isOne();
    }

    @Test
    void aRefusedRequestMayBeRepeated() {
        assertThat(answer(ask(first, REQUEST, CompletableFuture.completedFuture("refused: locked"))))
                .isEqualTo("refused: locked");
        assertThat(answer(ask(first, REQUEST, CompletableFuture.completedFuture("u1"))))
                .isEqualTo("u1");
        assertThat(begun.get()).isEqualTo(2);
    }

    @Test
    void aRequestThatAnotherNodeLeftUnfinishedIsNotRepeated() {
        ask(first, REQUEST, new CompletableFuture<>());
        awaitStart();
        assertThatThrownBy(() -> ask(second, REQUEST, CompletableFuture.completedFuture("u2"))
                        .toCompletableFuture()
                        .join())
                .hasCauseInstanceOf(OutcomeUnknown.class)
                .hasMessageContaining("n1 began to recover db1:3306 under request id r1")
                .hasMessageContaining("see the recoveries since then");
        assertThat(begun.get()).isOne();
    }

    @Test
    void anInterruptedRequestNamesItsRecovery() {
        recordBeginning("u1");
        answer(ask(first, REQUEST, CompletableFuture.completedFuture("u1")));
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
        awaitStart();
        String refusal = "refused: request id r1 was already used to recover db1:3306; use a new id for each request";
        assertThat(answer(ask(first, other, work))).isEqualTo(refusal);
        assertThat(answer(ask(second, other, work))).isEqualTo(refusal);
    }

    @Test
    void aRequestThatCannotBeStoredIsNotStarted() {
        log.loseQuorum();
        assertThat(ask(first, REQUEST, CompletableFuture.completedFuture("u1")))
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableOfType(ExecutionException.class);
        assertThat(begun.get()).isZero();
    }
}
