package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.control.act.operations.plan.server.SkipQuery;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.recovery.plan.readiness.MaxLoss;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The preferred replica db2 has had a data error. */
class DataErrorTest {

    private static SimClient start(Simulation sim) {
        sim.addCluster("db1", "db2", "db3");
        SimClient client = sim.addLoad(Duration.ofMillis(200));
        sim.start();
        sim.setPromotionRule("db2", PromotionRule.PREFER);
        return client;
    }

    private static void startWithRecordedError(Simulation sim) {
        start(sim);
        sim.commit(new MetadataChange.PutTag(sim.key("db2"), DataError.TAG, "1032"));
        sim.sleep(Duration.ofSeconds(6));
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theNextLeaderKnowsOfAnErrorThatWasSkippedAtOnce(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            SimClient client = start(sim);
            client.write(
                    sim.server("db1"), sim.server("db2").insertUnloggedRow().row());
            sim.await("the error", sim.server("db2")::isApplierBroken);

            sim.await(sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(OperationRequest.of(new SkipQuery(sim.key("db2")), "test"))
                    .toCompletableFuture());
            sim.faults().crashLeader(Duration.ofSeconds(10));
            sim.sleep(Duration.ofSeconds(30));

            assertThat(sim.server("db2").isReplicating()).isTrue();
            assertThat(sim.tags("db2")).containsEntry(DataError.TAG, "1062");
            sim.faults().kill("db1");
            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
        });
    }

    @Test
    void ranksAfterAReplicaWithAMinorFlaw() {
        Simulation.run(sim -> {
            startWithRecordedError(sim);
            sim.server("db3").commitErrantTransaction();
            sim.sleep(Duration.ofSeconds(20));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db3"));
        });
    }

    @Test
    void isPromotedIfNoOtherReplicaMayBe() {
        Simulation.run(sim -> {
            startWithRecordedError(sim);
            sim.setPromotionRule("db3", PromotionRule.MUST_NOT);

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
        });
    }

    @Test
    void theSuccessorCatchesUpFromTheSoundReplica() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.addLoad(Duration.ofMillis(200));
            sim.start();
            sim.setPromotionRule("db3", PromotionRule.MUST_NOT);
            sim.commit(new MetadataChange.PutTag(sim.key("db2"), DataError.TAG, "1032"));
            sim.server("db4").stopReplication(ReplicationThreads.IO);
            sim.sleep(Duration.ofSeconds(6));
            Set<InstanceKey> sources = new HashSet<>();
            sim.watchStatements(statement -> sim.server("db4").source().ifPresent(sources::add));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db4"));
            assertThat(sources).containsOnly(sim.key("db1"), sim.key("db3"));
        });
    }

    @Test
    void aTakeoverChoosesTheSoundReplica() {
        Simulation.run(sim -> {
            startWithRecordedError(sim);

            sim.await(sim.takeOver("db1", Optional.empty()));

            assertThat(sim.server("db3").isWritable()).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCommitInFlightToAStoppedReplicaDoesNotSeemToBeOnlyOnABrokenOne(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db2").enableSemiSyncReplica();
            sim.server("db3").enableSemiSyncReplica();
            sim.server("db1").enableSemiSyncSource(Duration.ofSeconds(4));
            script.start();
            sim.server("db2").setLockWaitTimeouts(1_000);
            sim.server("db3").stopReplication(ReplicationThreads.SQL);

            script.commit("db1");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            assertThat(sim.server("db2").isApplierBroken()).isTrue();

            for (int i = 0; i < 200; i++) {
                if (i % 10 == 0) {
                    sim.faults().delayReceiver("db3", Duration.ofMillis(800));
                }
                script.commit("db1");
                sim.sleep(Duration.ofMillis(100));
                ReadinessSummary readiness = sim.readiness("db1");
                assertThat(readiness.successor()).contains("db3:3306");
                assertThat(readiness.maxLoss()).contains(MaxLoss.UNRECEIVED_BY_DONORS);
            }
        });
    }
}
