package io.quorate.sim;

import static io.quorate.sim.RoleChangeScript.SEVERAL_PROBES;
import static io.quorate.sim.RoleChangeScript.on;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.model.RecordEntry.OriginalNetTimeout;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryRecord;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement.Kind;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change that Quorate itself has begun never leaves a server for a person to repair. */
class LeftoverChangesTest {

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aPromotedServerGetsItsNetTimeoutBack(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().beforeStatement(on("db2", Kind.START_REPLICATION), script::crashLeader);

            sim.faults().beginOutage("db1", Outage.POWER_OFF);

            script.awaitCluster("db2");
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.server("db2").isNetTimeoutLowered()).isFalse();
            assertThat(sim.tags("db2")).doesNotContainKey(ReconnectIntent.TAG);
        });
    }

    @Test
    void aMaintenanceDoesNotHoldUpTheReconnectThatConfirmsAFailure() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.commit(new MetadataChange.BeginMaintenance(
                    sim.key("db2"), "dba", "patching", sim.clock().instant(), Optional.empty()));
            sim.faults().beforeStatement(on("db2", Kind.SET_NET_TIMEOUT), script::crashLeader);

            sim.faults().beginOutage("db1", Outage.POWER_OFF);

            script.awaitCluster("db2");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRejoinIsRepeatedAfterAFailedStatement(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            script.start();
            sim.faults().kill("db1");
            sim.awaitRecovery();
            sim.faults().onStatement(on("db1", Kind.START_REPLICATION), StatementOutcome.FAIL);

            sim.faults().endOutage("db1");

            script.awaitCluster("db2", "db1", "db3");
        });
    }

    @Test
    void aRestartedNodeDoesNotDoubtAReplicaForAnOldRestart() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            script.start();
            script.restart("db3", /* isWritable= */ false, 0);
            sim.sleep(SEVERAL_PROBES);
            sim.sleep(SEVERAL_PROBES);

            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(1)));
            sim.faults().kill("db1");

            script.awaitCluster("db2", "db3");
        });
    }

    @Test
    void aLostFenceIsRepeatedWithoutWaitingForItsTimeout() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.faults().kill("db1");
            script.awaitCluster("db2");
            sim.sleep(Duration.ofMinutes(2));
            sim.faults()
                    .beforeStatement(
                            on("db1", Kind.SET_READ_ONLY),
                            () -> sim.faults()
                                    .runAfter(
                                            Duration.ofSeconds(3),
                                            () -> assertThat(sim.server("db1").isReadOnly())
                                                    .isTrue()));
            sim.faults().onStatement(on("db1", Kind.SET_READ_ONLY), StatementOutcome.LOSE_REQUEST);

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            sim.await("the fence", sim.server("db1")::isReadOnly);
            sim.sleep(SEVERAL_PROBES);
        });
    }

    @Test
    void aLostRenameOfTheClusterIsRepeatedAtOnce() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            AtomicInteger publications = new AtomicInteger();
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof ClusterChange.RenameCluster && publications.getAndIncrement() == 0) {
                        sim.faults().loseNextProposalOutcome(/* isCommitted= */ false);
                    }
                }
            });

            sim.faults().kill("db1");
            sim.awaitRecovery();

            assertThat(sim.state().clusters().findByName("db2:3306")).isPresent();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20})
    void pendingHooksAreFinishedAfterAGapInTheNewLeadersLease(int gapSeconds) {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            AtomicInteger runs = new AtomicInteger();
            sim.hooks().set(HookPoint.POST_PRIMARY_FAILOVER, Duration.ofMillis(100), values -> {
                int run = runs.incrementAndGet();
                if (run == 1) {
                    script.crashLeader();
                } else if (run == 2) {
                    sim.faults().suspendLease(Duration.ofSeconds(gapSeconds));
                }
                return true;
            });
            script.start();

            sim.faults().kill("db1");

            sim.await("the second run", () -> runs.get() >= 2);
            sim.await("the hooks", () -> sim.recoveries().stream().noneMatch(RecoveryRecord::hasPendingHooks));
        });
    }

    @Test
    void theEndOfTheHooksIsRecordedAlthoughSeveralProposalsAreLost() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            script.start();
            AtomicInteger losses = new AtomicInteger();
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecoveryChange.CompleteHooks && losses.incrementAndGet() <= 3) {
                        sim.faults().loseNextProposalOutcome(/* isCommitted= */ false);
                    }
                }
            });

            sim.faults().kill("db1");
            sim.awaitRecovery();

            sim.await("the hooks", () -> sim.recoveries().stream().noneMatch(RecoveryRecord::hasPendingHooks));
            assertThat(losses).hasValue(4);
        });
    }

    @Test
    void aLoweredTimeoutIsRestoredAlthoughItsFirstRecordWasLost() {
        RoleChangeScript.run(Flavor.MARIADB, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.configure(RecoveryKeys.PRIMARY_STALL_SECONDS, 30);
            script.start();
            AtomicInteger records = new AtomicInteger();
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecordChange.PutEntry put
                            && put.entry() instanceof OriginalNetTimeout
                            && records.incrementAndGet() == 1) {
                        sim.faults().loseNextProposalOutcome(/* isCommitted= */ false);
                    }
                }
            });
            sim.faults()
                    .onStatement(
                            statement -> statement.kind() == Kind.START_REPLICATION, StatementOutcome.LOSE_REQUEST);

            sim.faults().kill("db1");
            sim.await("the lowered timeout", () -> sim.servers().stream().anyMatch(SimServer::isNetTimeoutLowered));
            script.crashLeader();
            sim.sleep(Duration.ofMinutes(1));

            assertThat(sim.servers()).noneMatch(SimServer::isNetTimeoutLowered);
        });
    }

    @Test
    void aLackOfSemiSyncReplicasDoesNotKeepARestartedPrimaryReadOnly() {
        RoleChangeScript.run(Flavor.MYSQL, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2", "db3");
            sim.server("db1").enableSemiSyncSource(Duration.ofSeconds(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            script.start();
            sim.faults().stopReplica("db2");

            script.restart("db1", /* isWritable= */ false, 0);

            script.awaitCluster("db1", "db3");
        });
    }
}
