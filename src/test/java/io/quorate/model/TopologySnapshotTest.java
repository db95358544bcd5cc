package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.TopologySnapshot.Placement;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TopologySnapshotTest {

    private static final InstanceKey DB1 = Topologies.key("db1");
    private static final InstanceKey DB2 = Topologies.key("db2");
    private static final InstanceKey DB3 = Topologies.key("db3");

    private final TopologySnapshot snapshot = new TopologySnapshot(
            Instant.parse("2026-05-01T10:00:00Z"),
            List.of(
                    new Placement(DB1, Optional.empty(), "db1:3306"),
                    new Placement(DB2, Optional.of(DB1), "db1:3306"),
                    new Placement(DB3, Optional.of(DB1), "db1:3306"),
                    new Placement(Topologies.key("other"), Optional.empty(), "other:3306")));

    @Test
    void findsAClusterThatAFailoverRenamed() {
        Topology topologyAfterFailover = Topologies.parse("""
                db2 primary
                + db3 replica
                """);
        assertThat(snapshot.cluster(topologyAfterFailover))
                .extracting(Placement::key)
                .containsExactly(DB1, DB2, DB3);
    }

    @Test
    void aClusterWithOnlyNewServersIsNotFound() {
        assertThat(snapshot.cluster(Topologies.parse("new primary\n"))).isEmpty();
    }
}
