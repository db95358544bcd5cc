package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.Write;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clusters with unmanaged semi-sync, whose servers have semi-sync priorities. */
class SemiSyncPriorityTest {

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void theReplicasThatHaveAPriorityAcknowledgeTheSuccessor(Flavor flavor, boolean leaderCrashes) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3", "db4", "db5");
            sim.servers()
                    .forEach(server -> server.setSemiSyncPriority(server.name().equals("db5") ? 0 : 1));
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            script.start();
            sim.setPromotionRule("db4", PromotionRule.MUST_NOT);
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            SimNode leader = sim.awaitLeader();
            assertThat(leader.readiness(leader.view().clusterOf(sim.key("db1")).orElseThrow())
                            .state())
                    .isEqualTo(Readiness.State.READY);
            if (leaderCrashes) {
                sim.faults().beforeStatement(on("db2", Kind.MAKE_WRITABLE), script::crashLeader);
            }

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3", "db4", "db5");
            assertThat(script.commit("db2").wasAcknowledgedByReplicas()).isTrue();
            assertThat(sim.servers())
                    .filteredOn(server -> server.isReplicating()
                            && server.instance().semiSync().replicaEnabled())
                    .containsExactly(sim.server("db3"));
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void anInterruptedSemiSyncRecoveryLeavesNoReplicaStopped(Flavor flavor, boolean primaryDies) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.servers()
                    .forEach(server -> server.setSemiSyncPriority(server.name().equals("db3") ? 1 : 2));
            sim.server("db1").enableSemiSyncReplica();
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofSeconds(1));
            sim.configure(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS, true);
            script.start();
            sim.faults()
                    .beforeStatement(
                            on("db3", Kind.STOP_REPLICATION),
                            () -> sim.faults().runAfter(Duration.ofNanos(1), () -> {
                                script.crashLeader();
                                if (primaryDies) {
                                    sim.faults().kill("db1");
                                }
                            }));

            sim.server("db3").enableSemiSyncReplica();

            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.recoveries()).anyMatch(recovery -> recovery.kind() == RecoveryKind.SEMI_SYNC);
            script.awaitCluster(primaryDies ? "db2" : "db1", "db3");
        });
    }

    @Test
    void commitsAreReleasedWhileAFrozenReplicaStillCountsAsAClient() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.servers().forEach(server -> server.setSemiSyncPriority(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.configure(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS, true);
            script.start();
            sim.faults().beginOutage("db2", Faults.Outage.HANG);
            Write write = sim.network().addClient("tester").write(sim.server("db1"));
            sim.await("the commit on db3", () -> sim.server("db3").hasReceived(write));

            sim.server("db3").enableSemiSyncReplica();

            sim.await("the commit", write::isAcknowledged);
        });
    }
}
