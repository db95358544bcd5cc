package io.quorate.control.act.operations.plan.server;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PasswordStep;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Topologies;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetReplicationPasswordTest {

    private static PlanningResult plan(String topology, boolean allowsPause) {
        return new SetReplicationPassword(key("db2"), Optional.empty(), allowsPause)
                .plan(new PlanContext(
                        Topologies.parse(topology.replace(" / ", "\n")), OperationPolicy.DEFAULTS, Topologies.NOW));
    }

    private static List<Step> steps(String topology) {
        return ((PlanningResult.Ready) plan(topology, false))
                .plan()
                .stages()
                .get(0)
                .stepsPerServer()
                .get(0)
                .steps();
    }

    private static Optional<RefusalCode> refusal(PlanningResult result) {
        return result.fold(ready -> Optional.empty(), refusal -> Optional.of(refusal.code()));
    }

    @Test
    void recordsTheStopFirstAndLeavesMySqlsApplierRunning() {
        assertThat(steps("db1 / + db2"))
                .startsWith(
                        new PasswordStep.Begin(key("db2"), "", key("db1")),
                        new Step.StopReplication(key("db2"), "", Step.Threads.IO),
                        new PasswordStep.Store(key("db2"), "", false),
                        new Step.StartReplication(key("db2"), "", Step.Threads.IO),
                        new PasswordStep.End(key("db2")));
    }

    @Test
    void mariaDbAppliesItsRelayLogsBeforeTheChange() {
        List<Step> steps = steps("db1 mariadb / + db2 mariadb");

        assertThat(steps.get(2)).isInstanceOf(Step.AwaitRelayLogsApplied.class);
        assertThat(steps.get(3)).isEqualTo(new PasswordStep.Store(key("db2"), "", true));
    }

    @ParameterizedTest
    @CsvSource({
        "db1 / + db2 stopped, WRONG_STATE",
        "db1 mariadb / + db2 mariadb delay=1h, WRONG_STATE",
        "db1 / + db2 delay=1h,",
        "db1 unreachable / + db2, UNREACHABLE"
    })
    void refusesWhatCouldLoseRelayLogsEvenIfForced(String topology, RefusalCode code) {
        assertThat(refusal(plan(topology, true))).isEqualTo(Optional.ofNullable(code));
    }

    @ParameterizedTest
    @CsvSource({
        "wait=1 / + db2 semi-sync-replica / + db3 semi-sync-replica, false",
        "wait=1 / + db2 / + db3 semi-sync-replica, false",
        "wait=1 / + db2 semi-sync-replica, true",
        "wait=1 / + db2 semi-sync-replica / + db3, true",
        "wait=1 / + db2 semi-sync-replica / + db3 semi-sync-replica stopped, true",
        "wait=1 / + db2 semi-sync-replica / + db3 semi-sync-replica unreachable, true",
        "wait=2 / + db2 semi-sync-replica / + db3 semi-sync-replica, true"
    })
    void keepsEnoughAcknowledgersUnlessForced(String rest, boolean isRefused) {
        String topology = "db1 semi-sync-active " + rest;

        assertThat(refusal(plan(topology, false)))
                .isEqualTo(Optional.of(RefusalCode.NO_SUITABLE_SERVER).filter(code -> isRefused));
        assertThat(refusal(plan(topology, true))).isEmpty();
    }
}
