package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.control.act.recovery.plan.readiness.Warning;
import io.quorate.model.IncompleteData;
import io.quorate.model.RelaxedSyncing;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessWarning;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The failover of a cluster whose replicas would each need about 20 s for their backlog. */
class FastCatchUpTest {

    private static void run(Flavor flavor, boolean isEnabled, Consumer<RoleChangeScript> steps) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(RecoveryKeys.RELAX_SYNCING_DURING_CATCH_UP, isEnabled);
            script.start();
            List.of("db2", "db3").forEach(replica -> sim.server(replica).setApplyTime(Duration.ofMillis(25)));
            for (int i = 0; i < 1000; i++) {
                sim.network().addClient("burst" + i).write(sim.server("db1"));
            }
            sim.sleep(Duration.ofSeconds(2));
            steps.accept(script);
        });
    }

    private static void killPrimaryAndAwaitRelaxation(Simulation sim) {
        sim.faults().kill("db1");
        sim.await("the relaxation", sim.server("db2")::isSyncingRelaxed);
    }

    private static void assertEveryServerSyncs(Simulation sim) {
        sim.sleep(SEVERAL_PROBES);
        assertThat(sim.servers()).noneMatch(SimServer::isSyncingRelaxed);
        assertThat(sim.tags("db2")).doesNotContainKey(RelaxedSyncing.TAG);
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, true", "MARIADB, true", "MYSQL, false"})
    void aLongBacklogIsAppliedFasterIfThePolicyAllowsIt(Flavor flavor, boolean isEnabled) {
        run(flavor, isEnabled, script -> {
            Simulation sim = script.sim();

            sim.faults().kill("db1");

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(8)))
                    .isEqualTo(isEnabled);
            script.awaitCluster("db2", "db3");
            assertEveryServerSyncs(sim);
        });
    }

    @Test
    void readinessWarnsOfTheBacklog() {
        run(Flavor.MYSQL, true, script -> {
            script.sim().sleep(Duration.ofSeconds(8));

            assertThat(script.sim().readiness("db1").warnings())
                    .extracting(ReadinessWarning::kind)
                    .contains(Warning.Kind.SLOW_PROMOTION);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theOnlyHolderOfACommitKeepsSyncing(Flavor flavor) {
        run(flavor, true, script -> {
            Simulation sim = script.sim();
            sim.watchStatements(statement -> assertThat(statement.kind()).isNotEqualTo(Kind.SET_SYNCING));
            sim.faults().stopReplica("db3", ReplicationThreads.IO);

            script.commit("db1");
            sim.faults().kill("db1");

            script.awaitCluster("db2");
        });
    }

    @Test
    void syncingResumesWhenTheOtherReplicaFails() {
        run(Flavor.MYSQL, true, script -> {
            Simulation sim = script.sim();
            killPrimaryAndAwaitRelaxation(sim);

            sim.faults().kill("db3");
            sim.sleep(Duration.ofMillis(1500));

            assertThat(sim.server("db2").isSyncingRelaxed()).isFalse();
            assertThat(sim.server("db2").isWritable()).isFalse();
            sim.await("the promotion", sim.server("db2")::isWritable);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theNextLeaderRestoresSyncingBeforeThePromotion(Flavor flavor) {
        run(flavor, true, script -> {
            killPrimaryAndAwaitRelaxation(script.sim());

            script.crashLeader();

            script.awaitCluster("db2", "db3");
            assertEveryServerSyncs(script.sim());
        });
    }

    @ParameterizedTest
    @CsvSource({
        "LOSE_REQUEST, 0",
        "LOSE_REPLY, 0",
        "DELAY, 0",
        "FAIL, 0",
        "LOSE_REQUEST, 1",
        "LOSE_REPLY, 1",
        "DELAY, 1",
        "FAIL, 1"
    })
    void aFailedStatementLeavesNoServerWithoutSyncing(StatementOutcome outcome, int index) {
        run(Flavor.MYSQL, true, script -> {
            Simulation sim = script.sim();
            int[] count = {0};
            sim.faults().onStatement(statement -> statement.kind() == Kind.SET_SYNCING && count[0]++ == index, outcome);

            sim.faults().kill("db1");

            sim.await(
                    "a primary",
                    () -> sim.server("db2").isWritable() || sim.server("db3").isWritable());
            assertEveryServerSyncs(sim);
        });
    }

    @Test
    void aPrimaryThatReturnsLeavesNoServerWithoutSyncing() {
        run(Flavor.MYSQL, true, script -> {
            killPrimaryAndAwaitRelaxation(script.sim());

            script.sim().faults().restart("db1", /* isWritable= */ false, 0);

            script.awaitCluster("db1", "db2", "db3");
            assertEveryServerSyncs(script.sim());
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MYSQL, true", "MARIADB, false", "MARIADB, true"})
    void aCandidateThatRestartsMeanwhileIsMarkedAndNotPromoted(Flavor flavor, boolean losesLeader) {
        run(flavor, true, script -> {
            Simulation sim = script.sim();
            killPrimaryAndAwaitRelaxation(sim);

            if (losesLeader) {
                script.crashLeader();
            }
            script.restart("db2", /* isWritable= */ false, 0);
            sim.sleep(SEVERAL_PROBES.multipliedBy(3));

            assertThat(sim.server("db2").isWritable()).isFalse();
            assertThat(sim.tags("db2")).containsEntry(IncompleteData.TAG, "unsynced");
            assertEveryServerSyncs(sim);
        });
    }

    @Test
    void aMySqlReplicaKeepsItsBacklogWhenItIsRepointed() {
        run(Flavor.MYSQL, true, script -> {
            Simulation sim = script.sim();
            List<Statement> stops = new ArrayList<>();
            sim.watchStatements(statement -> {
                if (RoleChangeScript.on("db3", Kind.STOP_REPLICATION).test(statement)) {
                    stops.add(statement);
                }
            });

            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
            assertThat(stops).isNotEmpty().allMatch(stop -> stop.text().contains("IO"));
        });
    }
}
