package io.quorate.model.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProbePlanTest {

    private static final List<InstanceKey> SERVERS = IntStream.range(0, 900)
            .mapToObj(i -> new InstanceKey("db" + i, 3306))
            .toList();
    private static final ProbePlan PLAN = new ProbePlan(
            Map.of("a", "east", "b", "east", "c", "west"), 2, 1, Map.of("south", List.of("north", "west", "east")));

    @Test
    void serversWithoutADataCenterAreSpreadEvenly() {
        Map<List<String>, Long> serverCountByOwners = SERVERS.stream()
                .collect(Collectors.groupingBy(
                        server -> PLAN.owners(server, "", /* isSource= */ false), Collectors.counting()));
        assertThat(serverCountByOwners.values()).hasSize(3).allMatch(count -> count > 250 && count < 350);
    }

    @Test
    void assignsAServerToTheNearestNodes() {
        for (InstanceKey server : SERVERS) {
            assertThat(PLAN.owners(server, "east", /* isSource= */ false))
                    .singleElement()
                    .isIn("a", "b");
            assertThat(PLAN.owners(server, "east", /* isSource= */ true))
                    .hasSize(2)
                    .endsWith("c");
            assertThat(PLAN.owners(server, "south", /* isSource= */ false)).containsExactly("c");
        }
    }

    @Test
    void reassignsOnlyTheServersOfALostNode() {
        ProbePlan planWithoutC = new ProbePlan(Map.of("a", "east", "b", "east"), 2, 1, Map.of());
        assertThat(SERVERS)
                .filteredOn(server -> !PLAN.isOwner("c", server, "", /* isSource= */ false))
                .isNotEmpty()
                .allMatch(server -> planWithoutC
                        .owners(server, "", /* isSource= */ false)
                        .equals(PLAN.owners(server, "", /* isSource= */ false)));
    }
}
