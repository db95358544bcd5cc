package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.model.PromotionRule;
import io.quorate.model.ReplicationChannel.Positioning;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The primary fails while its last commit is only in the relay logs of db3, whose threads are both stopped. */
class StoppedRelayLogsTest {

    private static Write leaveCommitInRelayLogs(RoleChangeScript script) {
        Simulation sim = script.sim();
        sim.addCluster("db1", "db2", "db3");
        script.start();
        sim.setPromotionRule("db3", PromotionRule.MUST_NOT);
        sim.server("db3").stopReplication(ReplicationThreads.SQL);
        sim.faults().delayReceiver("db2", Duration.ofSeconds(1));
        Write write = script.commit("db1");
        sim.await("the commit in the relay logs of db3", () -> sim.server("db3").hasReceived(write));
        sim.faults().stopReplica("db3");
        return write;
    }

    private static void assertSuccessorHas(Simulation sim, Write write) {
        sim.await("the promotion", sim.server("db2")::isWritable);
        assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        sim.await("the move of db3", () -> sim.server("db3").source().equals(Optional.of(sim.key("db2"))));
        assertThat(sim.server("db3").instance().channel().orElseThrow().gtidMode())
                .isNotEqualTo(Positioning.FILE_AND_POSITION);
        assertThat(sim.server("db3").isReplicating()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, async", "MARIADB, async", "MARIADB, lossless"})
    void theSuccessorGetsTheCommit(Flavor flavor, String durability) {
        RoleChangeScript.run(flavor, script -> {
            script.sim().configure(DurabilityKeys.DURABILITY, durability);
            Write write = leaveCommitInRelayLogs(script);

            script.sim().faults().kill("db1");

            assertSuccessorHas(script.sim(), write);
        });
    }

    @Test
    void theSuccessorGetsTheCommitAlthoughApplyingItOutlastsTheStatement() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Write write = leaveCommitInRelayLogs(script);
            script.sim().faults().slowApplier("db3", Duration.ofSeconds(25));

            script.sim().faults().kill("db1");

            assertSuccessorHas(script.sim(), write);
        });
    }

    @Test
    void theSuccessorGetsTheCommitAlthoughTheLeaderDiesWhileItIsApplied() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Faults faults = script.sim().faults();
            Write write = leaveCommitInRelayLogs(script);
            faults.slowApplier("db3", Duration.ofSeconds(5));
            faults.beforeStatement(
                    RoleChangeScript.on("db3", Kind.START_REPLICATION),
                    () -> faults.runAfter(Duration.ofSeconds(1), script::crashLeader));

            faults.kill("db1");

            assertSuccessorHas(script.sim(), write);
        });
    }

    @Test
    void aNamedSuccessorWithSeveralSourcesAppliesItsRelayLogs() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            sim.addCluster("db1", "db2");
            sim.server("db2").setSecondSource(Optional.of(sim.key("elsewhere")));
            script.start();
            sim.server("db2").stopReplication(ReplicationThreads.SQL);
            Write write = script.commit("db1");
            sim.await("the commit in the relay logs", () -> sim.server("db2").hasReceived(write));
            sim.faults().stopReplica("db2");
            sim.faults().kill("db1");

            sim.await(sim.forceFailover("db1", Optional.of("db2")));

            assertThat(sim.server("db2").hasRowOf(write)).isTrue();
        });
    }
}
