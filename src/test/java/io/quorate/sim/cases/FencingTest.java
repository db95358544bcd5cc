package io.quorate.sim.cases;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.DiscoveryKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.observe.readmodel.ClusterView;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.SimServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests fencing and the cluster alias when servers come back after a failover, or when an operator rearranges
 * them with SQL statements.
 */
class FencingTest {

    private static final String ALIAS = "shop";

    /** Which parts of the manually restored topology the leader has probed when the primary dies again. */
    private enum ObservedChanges {
        EVERYTHING,
        ONLY_THE_SUCCESSOR,
        ONLY_THE_OTHER_REPLICA,
        ONLY_THE_PRIMARY_AS_REPLICA,
        NOTHING
    }

    private static SimCluster start(Simulation sim) {
        SimCluster cluster = new SimCluster(sim, "replica1", "replica2");
        sim.servers().forEach(server -> server.setClusterAlias(ALIAS));
        sim.configure(RecoveryKeys.MASTER_FAILOVER_LOST_INSTANCES_DOWNTIME_MINUTES, 0);
        sim.start();
        cluster.stopLoad();
        awaitPrimary(sim, cluster, "primary");
        return cluster;
    }

    /** The simulation has no {@code PrimaryPublisher}, so only a failover writes {@code mysql/master/<alias>}. */
    private static boolean isPrimary(Simulation sim, SimCluster cluster, String name) {
        Optional<String> key = Optional.of(sim.key(name).toString());
        return cluster.view().clusterByAlias(ALIAS).map(ClusterView::name).equals(key)
                && (name.equals("primary")
                        || sim.state().keyValues().get("mysql/master/" + ALIAS).equals(key));
    }

    private static void awaitPrimary(Simulation sim, SimCluster cluster, String name) {
        cluster.await(name + " as the primary of " + ALIAS, () -> isPrimary(sim, cluster, name));
    }

    private static List<String> fencedServers(Simulation sim) {
        return sim.servers().stream()
                .filter(server -> sim.state().recoveries().serverStatuses().isFenced(server.key()))
                .map(SimServer::name)
                .toList();
    }

    @Test
    void theOldPrimaryStaysFencedAndWithoutTheAliasUntilReleased() {
        Simulation.run(sim -> {
            sim.configure(DiscoveryKeys.INSTANCE_POLL_SECONDS, 2);
            SimCluster cluster = start(sim);
            SimServer oldPrimary = sim.server("primary");
            sim.faults().kill("replica2");
            cluster.awaitFailingFor("replica2", Duration.ZERO);
            sim.faults().kill("primary");
            RecoveryRecord recovery = cluster.awaitRecovery();
            cluster.acknowledgeAll();

            sim.faults().restart("primary", /* isWritable= */ true, /* lostTransactions= */ 0);
            sim.faults().endOutage("replica2");
            cluster.awaitHealthy("primary", 1);
            cluster.await("the old primary to be fenced", oldPrimary::isReadOnly);
            assertThat(sim.waitUntil(() -> !isPrimary(sim, cluster, "replica1"), Duration.ofSeconds(6)))
                    .as("whether the alias moved")
                    .isFalse();

            sim.faults().kill("primary");
            cluster.awaitFailingFor("primary", Duration.ofSeconds(4));
            assertThat(sim.recoveries())
                    .as("recoveries; the old primary's second failure must not start a failover")
                    .hasSize(1);

            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofMillis(100)));
            sim.awaitLeader();
            sim.faults().restart("primary", /* isWritable= */ true, /* lostTransactions= */ 0);
            cluster.await("the old primary to be fenced after the restarts", oldPrimary::isReadOnly);
            oldPrimary.setReadOnly(false);
            cluster.await("the old primary to be fenced again", oldPrimary::isReadOnly);
            sim.sleep(Duration.ofSeconds(1));
            assertThat(fencedServers(sim)).containsExactly("primary");

            sim.commit(new RecoveryChange.SetServerStatus(
                    recovery.uid(),
                    oldPrimary.key(),
                    ServerStatus.Event.RELEASED,
                    sim.clock().instant(),
                    "released"));
            oldPrimary.setReadOnly(false);
            // Sleeping much longer with two writable servers would violate Invariant.FENCE.
            sim.sleep(Duration.ofSeconds(6));
            assertThat(oldPrimary.isReadOnly()).isFalse();
            assertThat(fencedServers(sim)).isEmpty();
            assertThat(isPrimary(sim, cluster, "replica1")).isTrue();
        });
    }

    @Test
    void aTopologyRestoredBySqlFailsOverToThePreferredReplica() {
        Simulation.run(sim -> {
            SimCluster cluster = start(sim);
            sim.setPromotionRule("replica1", PromotionRule.PREFER);
            sim.faults().kill("primary");
            RecoveryRecord recovery = cluster.awaitRecovery();
            sim.setPromotionRule("replica1", PromotionRule.NEUTRAL);
            sim.setPromotionRule("replica2", PromotionRule.PREFER);

            for (ObservedChanges observedChanges : ObservedChanges.values()) {
                restartOldPrimary(sim, cluster, recovery);
                restoreOriginalTopology(sim, cluster, observedChanges);

                sim.faults().kill("primary");

                recovery = cluster.awaitRecovery();
                assertThat(recovery.successor())
                        .as("successor when the leader has probed %s", observedChanges)
                        .contains(sim.key("replica2"));
                assertThat(recovery.kind()).isEqualTo(RecoveryKind.PRIMARY);
                awaitPrimary(sim, cluster, "replica2");
                assertThat(sim.server("replica1").source())
                        .as("source of replica1 when the leader has probed %s", observedChanges)
                        .contains(sim.key("replica2"));
            }
        });
    }

    private static void restartOldPrimary(Simulation sim, SimCluster cluster, RecoveryRecord recovery) {
        sim.faults().restart("primary", /* isWritable= */ true, /* lostTransactions= */ 0);
        cluster.await(
                "the old primary to be fenced",
                () -> sim.timeline(recovery).contains(sim.key("primary") + ": disconnect"));
        refresh(sim, "primary");
    }

    private static void restoreOriginalTopology(Simulation sim, SimCluster cluster, ObservedChanges observedChanges) {
        SimServer primary = sim.server("primary");
        if (observedChanges == ObservedChanges.ONLY_THE_PRIMARY_AS_REPLICA) {
            primary.replicateFrom(sim.server("replica2"));
            refresh(sim, "primary");
            cluster.awaitHealthy("replica2", 2);
            primary.stopReplication(ReplicationThreads.BOTH);
            primary.resetReplication();
        }

        List<SimServer> replicas = List.of(sim.server("replica1"), sim.server("replica2"));
        replicas.forEach(replica -> replica.setReadOnly(true));
        primary.setReadOnly(false);
        replicas.forEach(replica -> replica.replicateFrom(primary));
        cluster.acknowledgeAll();

        switch (observedChanges) {
            case ObservedChanges.ONLY_THE_SUCCESSOR -> refresh(sim, "replica2");
            case ObservedChanges.ONLY_THE_OTHER_REPLICA -> refresh(sim, "replica1");
            case ObservedChanges.EVERYTHING -> {
                awaitPrimary(sim, cluster, "primary");
                assertThat(cluster.writableServers()).containsExactly("primary");
            }
            default -> {}
        }
    }

    private static void refresh(Simulation sim, String name) {
        sim.await(sim.awaitLeader()
                .controlPlane()
                .supervisors()
                .discover(sim.key(name))
                .toCompletableFuture());
    }
}
