package io.quorate.control.act.recovery.run.takeover;

import static io.quorate.control.act.recovery.run.takeover.TakeoverFixture.result;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.executor.ManualTasks;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.FailureSummary;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A forced failover starts while the recovery of an intermediate source is running. */
class RecoveryPreemptionTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final FailureSummary FAILURE = new FailureSummary(
            key("db3"),
            "DeadIntermediateMaster",
            "unreachable",
            List.of(),
            "db1:3306",
            "orders",
            "",
            false,
            false,
            List.of(key("db4")),
            "");

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final CompletableFuture<Void> testEnded = new CompletableFuture<>();
    private final TakeoverFixture fixture = new TakeoverFixture(executor, """
            db1 primary gtid=1-905
            + db2 gtid=1-905
            + db3 refused
              + db4 io-error gtid=1-900
            """);

    @AfterEach
    void stop() {
        testEnded.complete(null);
        executor.shutdownNow();
    }

    @Test
    void aForcedFailoverCancelsTheIntermediateRecovery() {
        CompletableFuture<Void> hookEntered = new CompletableFuture<>();
        fixture.actionsBeforeHook.put(HookPoint.PRE_FAILOVER, () -> {
            if (hookEntered.complete(null)) {
                testEnded.join();
            }
        });
        CompletionStage<RecoveryOutcome> intermediateRecovery = fixture.runner()
                .start(RecoveryRequest.forced(
                        "intermediate",
                        FAILURE,
                        RecoveryKind.INTERMEDIATE_SOURCE,
                        fixture.topology,
                        Optional.empty(),
                        false));
        assertThat(hookEntered).succeedsWithin(TIMEOUT);

        assertThat(result(forceFailover(/* isDryRun= */ false)).successor()).contains(key("db2"));
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(intermediateRecovery)
                .succeedsWithin(TIMEOUT)
                .satisfies(outcome -> assertThat(result(outcome).isSuccessful()).isFalse());
    }

    @Test
    void aDryRunCancelsNothing() {
        registerIntermediateRecovery(fixture.log.leadership().epoch());
        assertThat(forceFailover(/* isDryRun= */ true)).isInstanceOf(RecoveryOutcome.Previewed.class);
        assertThat(fixture.latestRecovery().isRunning()).isTrue();
    }

    @Test
    void theFailoverIsRefusedIfTheIntermediateRecoveryDoesNotEnd() {
        Tasks tasks = registerRecoveryOfEarlierLeader(() -> {});
        assertThat(forceFailover(/* isDryRun= */ false))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refusedOutcome -> assertThat(
                                        refusedOutcome.refusals().get(0).code())
                                .isEqualTo(RefusalCode.WRONG_STATE));
        assertThat(Duration.ofNanos(tasks.nanoTime())).isEqualTo(Duration.ofSeconds(30));
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
    }

    @Test
    void aPrimaryThatWasReplacedDuringTheWaitIsNotReplacedAgain() {
        registerRecoveryOfEarlierLeader(() -> {
            try (ServerWriter db2 = fixture.servers.forChanges(key("db2"), TestClaims.CLAIM)) {
                db2.stopReplication("", ReplicationThreads.BOTH);
                db2.resetReplication("");
                db2.makeWritable(TestPermits.WRITE);
            } catch (ServerException e) {
                throw new AssertionError(e);
            }
            fixture.log.propose(new RecoveryChange.AbandonRecovery("intermediate", "cancelled", Instant.now()));
        });
        assertThat(forceFailover(/* isDryRun= */ false)).isInstanceOf(RecoveryOutcome.Refused.class);
        assertThat(fixture.log.state().recoveries().recoveries())
                .extracting(RecoveryRecord::kind)
                .containsExactly(RecoveryKind.INTERMEDIATE_SOURCE);
    }

    private RecoveryOutcome forceFailover(boolean isDryRun) {
        return fixture.forceFailover("force-master-failover", Optional.empty(), isDryRun);
    }

    private void registerIntermediateRecovery(long epoch) {
        fixture.log.propose(new RecoveryChange.RegisterRecovery(
                "intermediate",
                RecoveryKind.INTERMEDIATE_SOURCE,
                FAILURE,
                "n2",
                epoch,
                0,
                true,
                Instant.now(),
                TIMEOUT));
    }

    /** Registers a recovery that this node cannot cancel, and returns tasks that run {@code onSleep} at each sleep. */
    private Tasks registerRecoveryOfEarlierLeader(Runnable onSleep) {
        long epoch = fixture.log.leadership().epoch();
        registerIntermediateRecovery(epoch);
        fixture.log.becomeLeader(epoch + 1);
        Tasks tasks = new ManualTasks(onSleep);
        fixture.tasks = tasks;
        return tasks;
    }
}
