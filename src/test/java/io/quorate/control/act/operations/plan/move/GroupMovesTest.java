package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.readyPlan;
import static io.quorate.control.act.operations.plan.move.PlanFixtures.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.Operation;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests moving the asynchronous replicas of a Group Replication group whose members are db1 and db2. */
class GroupMovesTest {

    private static final String GROUP_TOPOLOGY = """
            db1 group=g
            + db2 group=g
              + db3
            + db4
            """;

    private static Map<?, ?> predictedSources(Operation operation) {
        return readyPlan(operation, GROUP_TOPOLOGY).prediction().sources();
    }

    @Test
    void refusesToMoveAGroupSecondary() {
        String expectedRefusal = "group-member: db2:3306 is a secondary of a replication group and follows its primary";
        assertThat(refusal(new Relocate(key("db2"), key("db4")), GROUP_TOPOLOGY))
                .isEqualTo(expectedRefusal);
        assertThat(refusal(new TakeSource(key("db3")), GROUP_TOPOLOGY)).isEqualTo(expectedRefusal);
        assertThat(refusal(new MakeCoPrimary(key("db3")), GROUP_TOPOLOGY)).isEqualTo(expectedRefusal);
    }

    @Test
    void movingUpFromASecondaryTargetsTheGroupPrimary() {
        Map<?, ?> expectedSources = Map.of(key("db3"), Optional.of(key("db1")));
        assertThat(predictedSources(new MoveUp(key("db3")))).isEqualTo(expectedSources);
        assertThat(predictedSources(new MoveReplicasUp(key("db2"), ""))).isEqualTo(expectedSources);
        assertThat(predictedSources(new RelocateReplicas(key("db2"), key("db1"), "")))
                .isEqualTo(expectedSources);
    }

    @Test
    void bulkMovesExcludeGroupMembers() {
        assertThat(predictedSources(new RelocateReplicas(key("db1"), key("db3"), "")))
                .isEqualTo(Map.of(key("db4"), Optional.of(key("db3"))));
        assertThat(readyPlan(new RelocateReplicas(key("db1"), key("db3"), ""), GROUP_TOPOLOGY)
                        .prediction()
                        .skipped())
                .isEmpty();
        assertThat(readyPlan(new Regroup(key("db1")), GROUP_TOPOLOGY)
                        .prediction()
                        .skipped())
                .isEmpty();
    }
}
