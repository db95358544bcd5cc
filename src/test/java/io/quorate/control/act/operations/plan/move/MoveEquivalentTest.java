package io.quorate.control.act.operations.plan.move;

import static io.quorate.control.act.operations.plan.move.PlanFixtures.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.plan.EquivalentCoordinates;
import io.quorate.control.act.operations.plan.EquivalentCoordinates.ServerCoordinates;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.PlanningResult;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Instance;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveEquivalentTest {

    private static final String STOPPED_REPLICA_TOPOLOGY = """
            * no-gtid
            db1 primary binlog=bin.000009:900
            + db2 binlog=db2-bin.000003:700
            + db3 exec=bin.000009:500 read=bin.000009:500 stopped
            """;

    private final MoveEquivalent move = new MoveEquivalent(key("db3"), key("db2"));

    private String planTextOrRefusalCode(String topologyText, String uuidOverride) {
        Topology topology = Topologies.parse(topologyText);
        String recordedUuid = uuidOverride.isEmpty()
                ? topology.member(key("db2"))
                        .flatMap(member -> member.instance())
                        .map(Instance::serverUuid)
                        .orElseThrow()
                : uuidOverride;
        EquivalentCoordinates equivalents = (server, coordinates) ->
                server.equals(key("db1")) && coordinates.equals(BinlogCoordinates.binary("bin.000009", 500))
                        ? List.of(new ServerCoordinates(
                                key("db2"), recordedUuid, BinlogCoordinates.binary("db2-bin.000003", 600)))
                        : List.of();
        PlanningResult planningResult =
                move.plan(new PlanContext(topology, OperationPolicy.DEFAULTS, Topologies.NOW, equivalents));
        return planningResult.fold(
                ready -> ready.plan().toString(), refusal -> refusal.code().apiName());
    }

    @Test
    void aStoppedReplicaMovesToTheEquivalentCoordinates() {
        assertThat(planTextOrRefusalCode(STOPPED_REPLICA_TOPOLOGY, ""))
                .contains("db3:3306: replicate from db2:3306 starting at db2-bin.000003:600")
                .doesNotContain("start replication");
    }

    @Test
    void refusesAGtidReplica() {
        assertThat(PlanFixtures.refusal(move, "db1 primary\n+ db2\n+ db3 stopped"))
                .isEqualTo("wrong-state: db3:3306 replicates by GTID, which moving it by coordinates would disable");
    }

    @Test
    void ignoresCoordinatesOfAReplacedOrResetServer() {
        assertThat(planTextOrRefusalCode(STOPPED_REPLICA_TOPOLOGY, "11111111-2222-3333-4444-555555555555"))
                .isEqualTo("no-move-method");
        assertThat(planTextOrRefusalCode(
                        STOPPED_REPLICA_TOPOLOGY.replace("db2-bin.000003:700", "db2-bin.000001:200"), ""))
                .isEqualTo("no-move-method");
    }

    @Test
    void refusesTheCurrentSourceAsTarget() {
        assertThat(PlanFixtures.refusal(new MoveEquivalent(key("db3"), key("db1")), STOPPED_REPLICA_TOPOLOGY))
                .isEqualTo("wrong-state: db3:3306 replicates from db1:3306 already");
    }

    @Test
    void refusesARunningReplica() {
        assertThat(planTextOrRefusalCode(STOPPED_REPLICA_TOPOLOGY.replace(" stopped", ""), ""))
                .isEqualTo("wrong-state");
    }

    @Test
    void acceptsAReplicaThatAppliedEverythingFromAnUnreachableSource() {
        assertThat(planTextOrRefusalCode(STOPPED_REPLICA_TOPOLOGY.replace(" stopped", " io-connecting"), ""))
                .contains("start replication");
    }
}
