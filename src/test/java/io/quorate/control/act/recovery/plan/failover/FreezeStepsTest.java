package io.quorate.control.act.recovery.plan.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.recovery.plan.Freeze;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreezeStepsTest {

    private final Freeze freeze = new FreezeSteps(
                    Duration.ofSeconds(30), /* waitsForAllReplicas= */ true, /* managesAcknowledgers= */ false)
            .freeze(Plans.candidates(
                    "* mariadb\ndb1 unreachable\n+ db2 io-error sql-stopped gtid=0-1-900 retrieved=0-1-1000"));

    private static List<Step> steps(Plan plan) {
        return plan.stages().get(0).stepsPerServer().get(0).steps();
    }

    @Test
    void startsMariaDbsStoppedSqlThreadFirstAndWaitsForIt() {
        assertThat(steps(freeze.plan()))
                .hasExactlyElementsOfTypes(
                        Step.StartReplication.class,
                        Step.StopReplication.class,
                        Step.AwaitRelayLogsApplied.class,
                        Step.ReadPositions.class);
    }

    /** The statement would queue behind the first freeze's pending {@code STOP REPLICA}, and time out. */
    @Test
    void doesNotStartTheThreadAgainWhileItWaitsForTheIoThread() {
        assertThat(steps(freeze.blockingPlan())).doesNotHaveAnyElementsOfTypes(Step.StartReplication.class);
    }
}
