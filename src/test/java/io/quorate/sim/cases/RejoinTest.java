package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.RecommendedConfiguration;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A former primary returns after a failover. */
class RejoinTest {

    /** The replica receives these commits through the old primary, and they wait for its own acknowledgement. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLostReplicaRejoinsAlthoughItHasCommitsThatStillWait(Flavor flavor) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "best", "lost");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, 2);
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "block");
            sim.start();
            sim.sleep(SimCluster.OBSERVATION_PERIOD);
            cluster.stopLoad();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().kill("lost"));
            var _ = sim.forceFailover("primary", Optional.of("best"));
            sim.awaitRecovery();
            Write write = sim.network().addClient("tester").write(sim.server("best"));
            sim.sleep(SimCluster.OBSERVATION_PERIOD);

            sim.faults().restart("lost", /* isWritable= */ false, 0);

            cluster.await("the commit", write::isAcknowledged);
            cluster.awaitHealthy("best", 2);
        });
    }

    @Test
    void automaticRejoinAttachesTheFormerPrimaryAndALostReplica() {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, "replica1", "replica2", "replica3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            sim.start();
            cluster.awaitMoreRows(1);
            cluster.stopLoad();
            sim.faults().kill("replica3");
            sim.faults().kill("primary");
            RecoveryRecord recovery = cluster.awaitRecovery();
            SimServer newPrimary = cluster.successorOf(recovery);

            sim.faults().endOutage("replica3");
            sim.faults().restart("primary", /* isWritable= */ true, /* lostTransactions= */ 0);

            cluster.awaitHealthy(newPrimary.name(), 3);
            for (String name : List.of("primary", "replica3")) {
                String expectedStepMessage = sim.key(name) + " rejoined: it replicates from " + newPrimary.key();
                cluster.await(expectedStepMessage, () -> sim.timeline(recovery).contains(expectedStepMessage));
                assertThat(cluster.isDowntimed(name))
                        .as("whether %s is downtimed", name)
                        .isFalse();
            }
            cluster.assertReplicasFollowSuccessor(recovery, "primary", "replica1", "replica2", "replica3");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aRejoinThatEndsBeforeTheStartOfALostReplicaIsFinished(Flavor flavor, boolean leaderDies) {
        Simulation.run(sim -> {
            SimCluster cluster = new SimCluster(sim, flavor, "best", "other", "lost");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            sim.start();
            cluster.awaitMoreRows(1);
            cluster.stopLoad();
            sim.faults().kill("lost");
            sim.faults().kill("primary");
            SimServer successor = cluster.successorOf(cluster.awaitRecovery());
            Predicate<Statement> start = statement -> statement.kind() == Statement.Kind.START_REPLICATION
                    && statement.server().name().equals("lost");
            if (leaderDies) {
                sim.faults().beforeStatement(start, () -> sim.faults().crashLeader(Duration.ofSeconds(5)));
            }
            sim.faults().onStatement(start, leaderDies ? StatementOutcome.LOSE_REQUEST : StatementOutcome.FAIL);

            sim.faults().endOutage("lost");

            assertThat(sim.waitUntil(sim.server("lost")::isReplicating, Duration.ofMinutes(2)))
                    .isTrue();
            assertThat(sim.server("lost").source()).contains(successor.key());
        });
    }
}
