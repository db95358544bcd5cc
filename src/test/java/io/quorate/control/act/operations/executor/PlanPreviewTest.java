package io.quorate.control.act.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Annotations;
import io.quorate.model.InstanceKey;
import io.quorate.model.Member;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlanPreviewTest {

    private static final InstanceKey DB1 = Topologies.key("db1");
    private static final InstanceKey DB2 = Topologies.key("db2");

    private final Topology topology = Topologies.parse("""
            db1 primary
            + db2
            """);

    private static String changeSourceSql(Topology topology) {
        Step move = Step.ChangeSource.byGtid(DB2, "", DB1, Positioning.ORACLE_GTID);
        Plan plan = Plan.of(Stage.of("Move", ServerSteps.of(DB2, FailurePolicy.ABORT, move)));
        return PlanPreview.lines(plan, topology).get(0).statements().get(0);
    }

    @Test
    void showsTheAdvertisedHostNameOfTheSource() {
        Annotations advertisedHostAnnotations = TestTags.annotations(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new TreeMap<>(),
                "db1.vip",
                Optional.empty());
        Topology topologyWithAdvertisedHost = Topology.of(
                topology.name(),
                topology.members().stream().map(Member::observation).toList(),
                key -> key.equals(DB1) ? advertisedHostAnnotations : Annotations.NONE);
        assertThat(changeSourceSql(topology)).contains("'db1'");
        assertThat(changeSourceSql(topologyWithAdvertisedHost))
                .contains("'db1.vip'")
                .doesNotContain("'db1'");
    }
}
