package io.quorate.control.act.operations.plan;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.health.SemiSyncCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SemiSyncRuleTest {

    /** {@code ACK} stands for a replica with semi-sync, and {@code P2} for the priority 2. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            EXACT    | wait=2 clients=3           | a ACK P1; b P1; c ACK P1; d P1; e ACK           | a b
            EXACT    | wait=1 clients=2           | a; b ACK; c ACK                                 | b
            EXACT    | wait=1 clients=1           | a ACK P1; b P1; c P1                            | a
            EXACT    | wait=3 clients=0           | a P1 rule=prefer; b P3 rule=must_not; c P2      | b c a
            EXACT    | wait=3 clients=0           | b P5; a P5; c P5 rule=prefer                    | c a b
            AT_LEAST | wait=1 clients=3           | a ACK P1; b ACK P1; c ACK                       | a b c
            AT_LEAST | wait=2 clients=1           | a P1; b ACK P1; c P1                            | b a
            AT_LEAST | wait=2 clients=1           | a; b ACK P1                                     | b
            AT_LEAST | wait=1 clients=1           | a P1; b P1                                      |
            AT_LEAST | wait=2 clients=2           | a P1; b ACK P1                                  | b
            AT_LEAST | wait=2 clients=2 waiting=3 | a P1; b ACK P1                                  | b a
            AT_LEAST | wait=2 clients=1 waiting=3 | a ACK P1; b ACK P1; c P1                        | a b c
            """)
    void choosesByPriorityThenPromotionRuleThenName(
            SemiSyncRule rule, String primary, String replicas, @Nullable String chosen) {
        Topology topology = Topologies.parse(("db1 semi-sync-active " + primary + "; " + replicas)
                .replace("; ", "\n+ ")
                .replace("ACK", "semi-sync-replica")
                .replace("P", "priority="));
        SemiSync source = SemiSyncCluster.semiSync(topology.primary().orElseThrow());

        assertThat(rule.choose(topology.replicasOf(key("db1")), source))
                .extracting(InstanceKey::host)
                .containsExactly(chosen == null ? new String[0] : chosen.split(" "));
    }
}
