package io.quorate.app.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.app.cluster.NodeSoak.PassedRound;
import io.quorate.app.cluster.NodeSoak.SoakOptions;
import io.quorate.app.soak.NodeSoakServers;
import io.quorate.demo.sandbox.TestServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A few fixed rounds of the node soak test; {@code bin/bench node-soak} runs more, with a shorter timeout.
 *
 * <p>Each string describes one round: the number of nodes, then the faults, joined by "+". The number after a
 * {@link NodeFault} selects the node: 0 is the leader at the start of the round, and 1 is the next node.
 * {@code KILL_LEADER} kills the leader together with the primary.
 */
class NodeSoakIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @BeforeAll
    static void requireFaultInjection() {
        NodeSoakCluster.unavailabilityReason().ifPresent(Assumptions::abort);
    }

    @Test
    void threeNodesRecoverFromFaultsAndThenFailOver() {
        runRounds(
                "3+MOVE@1+CLOCK_BACK@0",
                "3+ROLLBACK@1+CLOCK_FORWARD@0",
                "3+HUNG_DISK@0+ONE_WAY_IN@1+KILL_LEADER",
                "3+FULL_DISK@1+RESETS@0");
    }

    private static void runRounds(String... scripts) {
        List<PassedRound> rounds = new ArrayList<>();
        NodeSoak.run(
                TestServers.sandbox(NodeSoakServers.DISTRIBUTION),
                new SoakOptions(1, 1, scripts.length, TIMEOUT, false, List.of(scripts)),
                round -> {
                    System.out.println("[node soak] " + round);
                    rounds.add(round);
                },
                System.out::println);
        assertThat(rounds).hasSize(scripts.length);
    }
}
