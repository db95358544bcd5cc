package io.quorate.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopologyUpdateTest {
    private static final List<Topology> TOPOLOGIES = Stream.of(
                    "db1",
                    "db1\n+ db2\n+ db3",
                    "db1 refused\n+ db2 io-error\n+ db3 lag=5s downtime",
                    "db1\n+ db2\n+ db4",
                    "db1\n+ db2\n  + db3",
                    "db2\n+ db1\n+ db3",
                    "db1 refused\ndb2\n+ db3",
                    "db1\ndb2 refused\n+ db3")
            .map(Topologies::parse)
            .toList();

    @Test
    void anUpdatedTopologyEqualsOneThatIsBuiltAnew() {
        for (Topology before : TOPOLOGIES) {
            for (Topology after : TOPOLOGIES) {
                List<Observation> all =
                        after.members().stream().map(Member::observation).toList();
                Function<InstanceKey, Annotations> annotations =
                        key -> after.member(key).orElseThrow().annotations();
                for (List<Observation> observations : List.of(all, all.subList(1, all.size()))) {
                    assertThat(contentOf(before.with(observations, annotations)))
                            .isEqualTo(contentOf(Topology.of(before.name(), observations, annotations)));
                }
            }
        }
    }

    private static List<Object> contentOf(Topology topology) {
        return List.of(
                topology.name(),
                topology.roots(),
                topology.members().stream()
                        .map(Member::key)
                        .map(key -> List.of(topology.member(key), topology.sourceOf(key), topology.replicasOf(key)))
                        .toList());
    }
}
