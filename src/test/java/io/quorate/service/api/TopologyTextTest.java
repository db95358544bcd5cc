package io.quorate.service.api;

import static io.quorate.control.observe.readmodel.SampleServers.NOW;
import static io.quorate.control.observe.readmodel.SampleServers.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.observe.readmodel.SampleServers;
import io.quorate.model.Annotations;
import io.quorate.model.Thresholds;
import io.quorate.model.Topology;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TopologyTextTest {

    private static TopologyText renderer(Topology topology) {
        return new TopologyText(topology, Thresholds.DEFAULTS, NOW);
    }

    private static final Topology CHAIN = SampleServers.topology(
            "db1:3306",
            SampleServers.failedProbe(SampleServers.primary("db1", "", "db2")),
            SampleServers.successfulProbe(SampleServers.replica("db2", "db1", "longer-name3")),
            SampleServers.successfulProbe(SampleServers.brokenReplica("longer-name3", "db2")));

    @Test
    void indentsReplicasAndAlignsDescriptions() {
        assertThat(renderer(CHAIN).renderPlain()).isEqualTo("""
                        db1:3306              [unknown,invalid,8.0.31,rw,ROW,>>,GTID]
                        + db2:3306            [0s,ok,8.0.31,ro,ROW,>>,GTID]
                          - longer-name3:3306 [null,nonreplicating,8.0.31,ro,ROW,>>,GTID]""");
    }

    @Test
    void separatesTabulatedColumnsWithBars() {
        assertThat(renderer(CHAIN).renderTable()).isEqualTo("""
                        db1:3306             |unknown|invalid       |8.0.31|rw|ROW|>>,GTID
                        + db2:3306           |     0s|ok            |8.0.31|ro|ROW|>>,GTID
                          - longer-name3:3306|   null|nonreplicating|8.0.31|ro|ROW|>>,GTID""");
    }

    @Test
    void addsTagsAtTheEnd() {
        Annotations annotationsWithTags = TestTags.annotations(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new TreeMap<>(Map.of("role", "backup", "in_service", "")),
                "",
                Optional.empty());
        Topology topology = Topology.of(
                "db1:3306",
                List.of(
                        SampleServers.successfulProbe(SampleServers.primary("db1", "", "db2")),
                        SampleServers.successfulProbe(SampleServers.replica("db2", "db1"))),
                serverKey -> serverKey.equals(key("db2")) ? annotationsWithTags : Annotations.NONE);
        assertThat(renderer(topology).renderWithTags()).isEqualTo("""
                        db1:3306   [0s,ok,8.0.31,rw,ROW,>>,GTID] []
                        + db2:3306 [0s,ok,8.0.31,ro,ROW,>>,GTID] [in_service,role=backup]""");
    }

    @Test
    void drawsCoPrimariesAsSeparateBranches() {
        Topology coPrimaries = SampleServers.topology(
                "db1:3306",
                SampleServers.successfulProbe(SampleServers.replica("db1", "db2", "db2")),
                SampleServers.successfulProbe(SampleServers.replica("db2", "db1", "db1", "db3")),
                SampleServers.successfulProbe(SampleServers.replica("db3", "db2")));
        assertThat(renderer(coPrimaries).renderPlain()).isEqualTo("""
                        + db1:3306   [0s,ok,8.0.31,ro,ROW,>>,GTID]
                        + db2:3306   [0s,ok,8.0.31,ro,ROW,>>,GTID]
                          + db3:3306 [0s,ok,8.0.31,ro,ROW,>>,GTID]""");
    }
}
