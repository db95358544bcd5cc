package io.quorate.control.act.recovery.run.takeover;

import static io.quorate.control.act.recovery.run.takeover.TakeoverFixture.result;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A dry run is refused if the Raft log would not admit the real run. */
class RefusedDryRunTest {

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final TakeoverFixture fixture = new TakeoverFixture(executor, """
            db1 primary gtid=1-905
            + db2 gtid=1-905
            + db3 gtid=1-905
            """);

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void aFencedPrimaryIsNotFailedOver() {
        result(forceFailover(/* isDryRun= */ false));

        RecoveryOutcome realRun = forceFailover(/* isDryRun= */ false);

        assertThat(codesOf(realRun)).containsExactly(RefusalCode.WRONG_STATE);
        assertThat(forceFailover(/* isDryRun= */ true)).isEqualTo(realRun);
    }

    @Test
    void aRunningTakeoverBlocksAnotherOneButNoFailover() {
        TakeoverRequest request = new TakeoverRequest(
                Optional.of(key("db3")), /* mayChooseTarget= */ false, /* startsOldPrimary= */ true);
        List<RecoveryOutcome> outcomes = new CopyOnWriteArrayList<>();
        fixture.actionsBeforeHook.put(HookPoint.PRE_GRACEFUL_TAKEOVER, () -> {
            outcomes.add(fixture.runTakeover(request, /* isDryRun= */ false));
            outcomes.add(fixture.runTakeover(request, /* isDryRun= */ true));
            outcomes.add(forceFailover(/* isDryRun= */ true));
        });

        result(fixture.switchTo("db2"));

        assertThat(outcomes)
                .map(RefusedDryRunTest::codesOf)
                .containsExactly(
                        List.of(RefusalCode.RECOVERY_RUNNING), List.of(RefusalCode.RECOVERY_RUNNING), List.of());
    }

    private RecoveryOutcome forceFailover(boolean isDryRun) {
        return fixture.forceFailover("force-master-failover", Optional.empty(), isDryRun);
    }

    private static List<RefusalCode> codesOf(RecoveryOutcome outcome) {
        return outcome instanceof RecoveryOutcome.Refused refused
                ? refused.refusals().stream().map(Refusal::code).toList()
                : List.of();
    }
}
