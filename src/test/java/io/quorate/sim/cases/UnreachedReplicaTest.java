package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.Simulation;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A recovery runs on the leader, so a leader that cannot reach a replica gives way to a node that can. */
class UnreachedReplicaTest {

    private static String startWithOutageOfReplica(Simulation sim, Outage outage) {
        sim.configure(RecoveryKeys.FAILURE_AGREEMENT, "quorum");
        sim.addCluster("db1", "db2");
        sim.addSeparateCluster("other1", "other2", "other3");
        sim.start();
        sim.faults().beginOutage("db2", outage);
        return sim.awaitLeader().name();
    }

    private static void assertStaysLeader(Simulation sim, String node) {
        assertThat(sim.waitUntil(() -> !sim.awaitLeader().name().equals(node), Duration.ofMinutes(1)))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL", "HANG"})
    void aReplicaThatOnlyFollowersReachIsPromoted(Outage ofPrimary) {
        Simulation.run(sim -> {
            startWithOutageOfReplica(sim, Outage.CUT_FROM_LEADER);

            sim.faults().beginOutage("db1", ofPrimary);

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(20)))
                    .isTrue();
        });
    }

    @Test
    void aFailoverRepointsAReplicaThatTheLeaderLostEarlier() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.FAILURE_AGREEMENT, "quorum");
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.faults().beginOutage("db2", Outage.CUT_FROM_LEADER);
            sim.sleep(Duration.ofSeconds(40));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isPresent();
            assertThat(sim.waitUntil(
                            () -> !sim.server("db2").source().equals(Optional.of(sim.key("db1"))),
                            Duration.ofSeconds(1)))
                    .isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT_FROM_LEADER", "CUT_FROM_NODES"})
    void theLeaderGivesWayToNodesThatReachAWorkingPrimary(Outage outage) {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.FAILURE_AGREEMENT, "quorum");
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            String leader = sim.awaitLeader().name();

            sim.faults().beginOutage("db1", outage);

            assertThat(sim.waitUntil(() -> !sim.awaitLeader().name().equals(leader), Duration.ofSeconds(30)))
                    .isEqualTo(outage == Outage.CUT_FROM_LEADER);
            assertThat(sim.recoveries()).isEmpty();
        });
    }

    @Test
    void theLeaderStaysIfNoNodeReachesTheReplica() {
        Simulation.run(sim -> {
            String leader = startWithOutageOfReplica(sim, Outage.CUT_FROM_NODES);

            sim.faults().kill("db1");

            assertStaysLeader(sim, leader);
        });
    }

    @Test
    void theLeaderStaysIfTheOtherNodesReachThePrimary() {
        Simulation.run(sim -> {
            String leader = startWithOutageOfReplica(sim, Outage.CUT_FROM_LEADER);

            sim.faults().beginOutage("db1", Outage.CUT_FROM_LEADER);

            assertStaysLeader(sim, leader);
        });
    }
}
