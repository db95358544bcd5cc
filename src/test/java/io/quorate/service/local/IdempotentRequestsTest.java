package io.quorate.service.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.log.OutcomeUnknown;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.run.RequestRegistry;
import io.quorate.control.act.operations.run.RequestRegistry.Request;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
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
    private final IdempotentRequests firstNode = createForNode("n1");
    private final IdempotentRequests secondNode = createForNode("n2");
    private final AtomicInteger startCount = new AtomicInteger();

    private IdempotentRequests createForNode(String name) {
        return new IdempotentRequests(
                new RequestRegistry(log, InstantSource.fixed(NOW), name),
                new ThreadTasks(THREADS, InstantSource.fixed(NOW)));
    }

    /** The work completes with a recovery's UID, or with "refused: " and a reason. */
    private CompletionStage<String> submit(IdempotentRequests node, Request request, CompletionStage<String> work) {
        return node.runOnce(request, () -> {
                    startCount.incrementAndGet();
                    return work.thenApply(IdempotentRequestsTest::outcome);
                })
                .thenApply(IdempotentRequestsTest::describe);
    }

    private static RecoveryOutcome outcome(String workResult) {
        return workResult.startsWith("refused: ")
                ? new RecoveryOutcome.NotAttempted("", workResult.substring("refused: ".length()))
                : new RecoveryOutcome.Interrupted(workResult, "the result is recorded separately");
    }

    private static String describe(RecoveryOutcome outcome) {
        if (outcome instanceof RecoveryOutcome.Completed completed) {
            return "completed " + completed.uid() + " "
                    + completed.result().successor().orElseThrow();
        }
        return outcome instanceof RecoveryOutcome.NotAttempted notAttempted
                ? "refused: " + notAttempted.reason()
                : outcome.uid();
    }

    private static <T> T awaitResult(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    private void awaitStart() {
        await().atMost(Duration.ofSeconds(60)).until(() -> startCount.get() > 0);
    }

    /** Registers the recovery, as the node that runs it does. */
    private void recordRecoveryStart(String uid) {
        FailureSummary failure = new FailureSummary(
                DB1, "DeadMaster", "does not answer", List.of(), "db1:3306", "", "", true, false, List.of(DB2), "");
        log.propose(new RecoveryChange.RegisterRecovery(
                uid, RecoveryKind.PRIMARY, failure, "n1", 7, 1, false, NOW, Duration.ofHours(1)));
    }

    private void recordRecoveryEnd(String uid) {
        RecoveryRecord.Result result = new RecoveryRecord.Result(
                true, Optional.of(DB2), "", "", BinlogCoordinates.NONE, List.of(), List.of(), List.of());
        log.propose(new RecoveryChange.ResolveRecovery(uid, result, NOW));
    }

    @Test
    void aRepeatedRequestWaitsForTheRunningOne() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletionStage<String> firstResult = submit(firstNode, REQUEST, work);
        CompletionStage<String> secondResult = submit(firstNode, REQUEST, work);
        awaitStart();
        assertThat(secondResult).isNotDone();
        work.complete("u1");
        assertThat(awaitResult(firstResult)).isEqualTo("u1");
        assertThat(awaitResult(secondResult)).isEqualTo("u1");
        assertThat(startCount.get()).isOne();
    }

    @Test
    void anotherLeaderAnswersACompletedRequestFromItsRecoveryRecord() {
        recordRecoveryStart("u1");
        recordRecoveryEnd("u1");
        awaitResult(submit(firstNode, REQUEST, CompletableFuture.completedFuture("u1")));
        assertThat(awaitResult(submit(secondNode, REQUEST, CompletableFuture.completedFuture("u2"))))
                .isEqualTo("completed u1 db2:3306");
        assertThat(startCount.get()).isOne();
    }

    @Test
    void aRefusedRequestMayBeRepeated() {
        assertThat(awaitResult(submit(firstNode, REQUEST, CompletableFuture.completedFuture("refused: locked"))))
                .isEqualTo("refused: locked");
        assertThat(awaitResult(submit(firstNode, REQUEST, CompletableFuture.completedFuture("u1"))))
                .isEqualTo("u1");
        assertThat(startCount.get()).isEqualTo(2);
    }

    @Test
    void doesNotRepeatARequestThatAnotherNodeLeftUnfinished() {
        submit(firstNode, REQUEST, new CompletableFuture<>());
        awaitStart();
        assertThatThrownBy(() -> submit(secondNode, REQUEST, CompletableFuture.completedFuture("u2"))
                        .toCompletableFuture()
                        .join())
                .hasCauseInstanceOf(OutcomeUnknown.class)
                .hasMessageContaining("n1 began to recover db1:3306 under request id r1")
                .hasMessageContaining("see the recoveries since then");
        assertThat(startCount.get()).isOne();
    }

    @Test
    void repeatingAnInterruptedRequestFailsWithTheUidOfItsRecovery() {
        recordRecoveryStart("u1");
        awaitResult(submit(firstNode, REQUEST, CompletableFuture.completedFuture("u1")));
        assertThatThrownBy(() -> submit(secondNode, REQUEST, CompletableFuture.completedFuture("u2"))
                        .toCompletableFuture()
                        .join())
                .hasCauseInstanceOf(OutcomeUnknown.class)
                .hasMessageContaining("see recovery u1");
    }

    @Test
    void refusesARequestIdThatWasUsedForAnotherRequest() {
        Request requestWithSameId = Request.of("r1", "recover db9:3306", "/api/recover/db9/3306?");
        CompletableFuture<String> work = new CompletableFuture<>();
        submit(firstNode, REQUEST, work);
        awaitStart();
        String refusal = "refused: request id r1 was already used to recover db1:3306; use a new id for each request";
        assertThat(awaitResult(submit(firstNode, requestWithSameId, work))).isEqualTo(refusal);
        assertThat(awaitResult(submit(secondNode, requestWithSameId, work))).isEqualTo(refusal);
    }

    @Test
    void aRequestThatCannotBeStoredIsNotStarted() {
        log.loseQuorum();
        assertThat(submit(firstNode, REQUEST, CompletableFuture.completedFuture("u1")))
                .failsWithin(Duration.ofSeconds(60))
                .withThrowableOfType(ExecutionException.class);
        assertThat(startCount.get()).isZero();
    }
}
