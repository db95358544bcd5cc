package io.quorate.control.act.operations.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.model.InstanceKey;
import io.quorate.model.ReplicationChannel.Positioning;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PlanTest {

    private static final InstanceKey DB2 = new InstanceKey("db2", 3306);
    private static final InstanceKey DB3 = new InstanceKey("db3", 3306);

    @Test
    void toStringListsTheStagesAndTheirSteps() {
        Plan plan = Plan.of(Stage.of(
                        "Promote db2:3306",
                        ServerSteps.of(
                                DB2,
                                FailurePolicy.ABORT,
                                new Step.StopReplication(DB2, "", Step.Threads.BOTH),
                                new Step.ResetReplication(DB2, ""),
                                new Step.SetReadOnly(DB2, false, false, Step.STATEMENT_TIMEOUT))))
                .then(Plan.of(Stage.of(
                        "Repoint the other replicas",
                        ServerSteps.of(
                                DB3,
                                FailurePolicy.MARK_LOST,
                                Step.ChangeSource.byGtid(DB3, "orders", DB2, Positioning.ORACLE_GTID),
                                new Step.AwaitReplicating(DB3, "orders", Duration.ofMillis(1500))))));
        assertThat(plan).hasToString("""
                1. Promote db2:3306
                   db2:3306: stop replication
                   db2:3306: reset replication
                   db2:3306: make it writable
                2. Repoint the other replicas
                   db3:3306: replicate from db2:3306 on channel 'orders', by GTID
                   db3:3306: verify replication on channel 'orders' (at most 1500 ms)
                """);
        assertThat(plan.servers()).containsExactly(DB2, DB3);
    }

    @Test
    void serverStepsRejectAStepForAnotherServer() {
        assertThatThrownBy(() -> ServerSteps.of(DB2, FailurePolicy.REPORT_ONLY, new Step.ReadPositions(DB3)))
                .hasMessage("the steps for db2:3306 include a step for db3:3306");
    }

    @Test
    void waitAndReadStepsDoNotChangeTheServer() {
        assertThat(new Step.ReadPositions(DB2).changesServer()).isFalse();
        assertThat(new Step.AwaitRelayLogsApplied(DB2, "", Duration.ofSeconds(1)).changesServer())
                .isFalse();
        assertThat(new Step.StopReplication(DB2, "", Step.Threads.IO).changesServer())
                .isTrue();
    }
}
