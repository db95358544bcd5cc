package io.quorate.control.act.operations.run;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.executor.ManualTasks;
import io.quorate.control.act.operations.executor.ServerConnections;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DataChecksTest {

    private static final Operation MOVE = new Relocate(key("db3"), key("db2"));

    private static Optional<Refusal> refusal(String replicaKeywords) {
        Topology topology = Topologies.parse("""
                * mariadb
                db1 primary server-id=1 gtid=0-3-35,0-1-40,1-3-2
                + db2 server-id=2 gtid=0-3-35,0-1-40,1-3-2
                + db3 stopped\
                """ + " " + replicaKeywords);
        PlanningResult.Ready ready =
                (PlanningResult.Ready) MOVE.plan(new PlanContext(topology, OperationPolicy.DEFAULTS, Topologies.NOW));
        try (ServerConnections connections = new ServerConnections(FakeServers.of(topology))) {
            return new DataChecks(topology, connections, new ManualTasks()).refusal(ready.plan());
        }
    }

    @Test
    void refusesAMoveIfTheReplicaWouldSkipEventsWithItsOwnServerId() {
        assertThat(refusal("server-id=3 gtid=0-3-5,1-3-2")).hasValueSatisfying(refusal -> {
            assertThat(refusal.code()).isEqualTo(RefusalCode.CANNOT_REPLICATE);
            assertThat(refusal.reason()).endsWith(": 0-3-35");
        });
    }

    @Test
    void refusesAMoveIfTheSkippedEventsAreInADomainThatTheReplicaLacks() {
        assertThat(refusal("server-id=3 gtid=0-3-35"))
                .map(Refusal::reason)
                .get()
                .asString()
                .endsWith(": 1-3-2");
    }

    @Test
    void allowsTheMoveIfTheReplicaHasANewServerId() {
        assertThat(refusal("server-id=9 gtid=0-3-5")).isEmpty();
    }

    @Test
    void allowsTheMoveIfTheReplicaIsPastAllEventsWithItsOwnServerId() {
        assertThat(refusal("server-id=3 gtid=0-1-38,1-3-2")).isEmpty();
    }
}
