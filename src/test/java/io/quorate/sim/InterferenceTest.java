package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.JobRef;
import io.quorate.model.PrimaryRole;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry.ReconnectIntent;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.findings.Finding;
import io.quorate.model.findings.FindingSeverity;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** One mechanism, or a second fault, meets another mechanism halfway through its work. */
class InterferenceTest {

    private static void startLossless(Simulation sim, String... replicas) {
        sim.configure(DurabilityKeys.DURABILITY, "lossless");
        sim.addCluster("db1", replicas);
        sim.addLoad(Duration.ofMillis(100));
        sim.start();
        sim.await(
                "the guarantee",
                () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
        sim.sleep(Duration.ofSeconds(12));
    }

    private static Set<InstanceKey> acknowledgers(Simulation sim) {
        return LosslessChecks.recordOf(sim, sim.key("db1")).servers();
    }

    private static Predicate<Statement> on(String host, Statement.Kind kind) {
        return statement -> statement.server().name().equals(host) && statement.kind() == kind;
    }

    private static void awaitCommit(Simulation sim, String host) {
        sim.await(host + " is writable", sim.server(host)::isWritable);
        Write write = sim.network().addClient("tester").write(sim.server(host));
        sim.await("a commit on " + host, write::isAcknowledged);
    }

    @Test
    void aReplicaThatAForcedFailoverCannotStopIsNotAttachedWithExtraTransactions() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.addLoad(Duration.ofMillis(5));
            sim.start();
            sim.hooks().set(HookPoint.FENCING, Duration.ofMillis(500), values -> true);
            sim.setPromotionRule("db3", PromotionRule.MUST_NOT);
            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);
            sim.faults().onStatement(on("db3", Statement.Kind.STOP_REPLICATION), StatementOutcome.FAIL);

            sim.await(sim.forceFailover("db1", Optional.empty()));
            sim.sleep(Duration.ofSeconds(5));

            assertThat(sim.server("db2").isWritable()).isTrue();
            assertThat(sim.server("db3").source()).contains(sim.key("db1"));
        });
    }

    @ParameterizedTest
    @CsvSource({"durability, async", "acknowledgements, 1"})
    void aRestartedPrimaryIsNotHeldToStricterSettingsThanThoseDeclaredSince(String setting, String value) {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, 2);
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            startLossless(sim, "db2", "db3");
            sim.faults().kill("db1");
            sim.commit(new ClusterChange.SetPolicy(
                    sim.checkedClusters().get(0).entry().orElseThrow().id(),
                    /* replacesAll= */ false,
                    new TreeMap<>(Map.of(setting, value))));
            sim.sleep(Duration.ofSeconds(3));
            sim.faults().endOutage("db1");
            sim.sleep(Duration.ofSeconds(15));

            sim.await(sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(OperationRequest.of(new SwitchReadOnly(sim.key("db1"), false), "operator"))
                    .toCompletableFuture());

            awaitCommit(sim, "db1");
            sim.sleep(Duration.ofSeconds(20));
            assertThat(sim.state().tagsOf(sim.key("db1"))).doesNotContainKey(PrimaryRole.TAG);
        });
    }

    @Test
    void commitsThatConnectedReplicasNeverAcknowledgeAreReportedDuringTheMaintenanceOfThePrimary() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            startLossless(sim, "db2");
            sim.commit(new MetadataChange.BeginMaintenance(
                    sim.key("db1"), "dba", "patch", sim.clock().instant(), Optional.empty()));
            sim.sleep(Duration.ofSeconds(12));
            assertThat(criticalFindings(sim)).isEmpty();

            sim.faults().kill("db2");
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().endOutage("db2");
            sim.sleep(Duration.ofSeconds(30));

            assertThat(sim.server("db1").waitingCommits()).isPositive();
            assertThat(criticalFindings(sim)).containsExactly("durability_degraded");
        });
    }

    private static List<String> criticalFindings(Simulation sim) {
        return sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster("db1")).stream()
                .filter(finding -> finding.severity() == FindingSeverity.CRITICAL)
                .map(Finding::code)
                .toList();
    }

    @Test
    void oneFailedStatementDoesNotCostALosslessPrimaryItsOnlyReplica() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().onStatement(on("db3", Statement.Kind.SET_SEMI_SYNC), StatementOutcome.FAIL);

            sim.faults().kill("db1");

            awaitCommit(sim, "db2");
            sim.settle();
        });
    }

    @Test
    void aTakeoverLeavesAcknowledgingReplicasWithThePrimaryUntilTheSwitch() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.servers().forEach(SimServer::enableSemiSyncReplica);
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.start();
            AtomicBoolean wasPromotedFirst = new AtomicBoolean();
            sim.faults()
                    .beforeStatement(
                            on("db3", Statement.Kind.CHANGE_SOURCE),
                            () -> wasPromotedFirst.set(sim.server("db2").isWritable()));

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            // An earlier move would discard commits that only db3 has acknowledged.
            assertThat(wasPromotedFirst).isTrue();
            awaitCommit(sim, "db2");
        });
    }

    @Test
    void aReplicaThatFreezesWhileItIsMadeToAcknowledgeDoesNotBlockALaterFailover() {
        Simulation.run(sim -> {
            startLossless(sim, "db2");
            SimServer late = sim.addReplica("db3", "db1");
            sim.faults()
                    .beforeStatement(
                            on("db3", Statement.Kind.SET_NET_TIMEOUT)
                                    .and(statement -> late.instance().semiSync().replicaActive()),
                            () -> sim.faults().beginOutage("db3", Outage.HANG));
            sim.await("the freeze", late::isHung);
            sim.sleep(RecoveryCheck.LONG_OUTAGE);

            assertThat(acknowledgers(sim)).containsExactly(sim.key("db2"));
        });
    }

    @Test
    void aFencedServerThatRestartsTwiceInASecondIsNotMistakenForASwitchover() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.faults().kill("db1");
            RecoveryRecord failover = sim.awaitRecovery();
            sim.network().server(failover.successor().orElseThrow()).setReadOnly(true);
            sim.faults().endOutage("db1");
            sim.sleep(Duration.ofMillis(500));
            sim.faults().kill("db1");
            sim.sleep(Duration.ofMillis(300));

            sim.faults().restart("db1", /* isWritable= */ true, 0);

            sim.await("the fence", sim.server("db1")::isReadOnly);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverDoesNotMistakeAForcedReconnectForAnOperatorsStop(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.commit(new MetadataChange.PutTag(
                    sim.key("db3"),
                    ReconnectIntent.TAG,
                    TagText.format(new ReconnectIntent(sim.key("db1"), 60, /* wasSqlThreadStopped= */ false))));
            sim.server("db3").stopReplication(ReplicationThreads.IO);
            sim.clock().after(Duration.ofMillis(300), () -> {
                if (sim.server("db3").source().equals(Optional.of(sim.key("db1")))) {
                    sim.server("db3").startReplication(ReplicationThreads.IO);
                }
            });

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.server("db3").source()).contains(sim.key("db2"));
            sim.await("replication on db3", sim.server("db3")::isReplicating);
        });
    }

    @Test
    void aCandidateThatLosesTransactionsWhileTheLeaseIsSuspendedIsNotOpened() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3", "db4");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().beforeStatement(on("db2", Statement.Kind.RESET_REPLICATION), () -> {
                sim.faults().suspendLease(Duration.ofSeconds(1));
                sim.clock().after(Duration.ofMillis(50), () -> sim.faults().kill("db2"));
                sim.clock()
                        .after(Duration.ofMillis(400), () -> sim.faults().restart("db2", /* isWritable= */ false, 2));
            });

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isNotEqualTo(Optional.of(sim.key("db2")));
        });
    }

    @Test
    void aResumedFailoverDoesNotOpenACandidateThatHasLostTransactionsMeanwhile() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3", "db4");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().beforeStatement(on("db2", Statement.Kind.SET_SEMI_SYNC), () -> {
                sim.faults().crashLeader(Duration.ofSeconds(10));
                sim.faults().beforeStatement(on("db2", Statement.Kind.SET_SEMI_SYNC), () -> {
                    sim.faults().suspendLease(Duration.ofSeconds(1));
                    sim.clock().after(Duration.ofMillis(50), () -> sim.faults().kill("db2"));
                    sim.clock()
                            .after(
                                    Duration.ofMillis(400),
                                    () -> sim.faults().restart("db2", /* isWritable= */ false, 2));
                });
            });

            sim.faults().kill("db1");

            sim.awaitRecovery();
            assertThat(sim.server("db2").isWritable()).isFalse();
        });
    }

    @Test
    void aLostStopDoesNotMakeATakeoverLeaveARing() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.faults()
                    .onStatement(
                            on("db2", Statement.Kind.STOP_REPLICATION)
                                    .and(statement -> statement.server().isWritable()),
                            StatementOutcome.FAIL);

            sim.await(sim.takeOver("db1", Optional.of("db2")));

            assertThat(sim.server("db2").source()).isEmpty();
            assertThat(sim.server("db1").source()).contains(sim.key("db2"));
        });
    }

    @Test
    void aRefusedFailoverKeepsTheRelayLogsOfAMariaDbReplica() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.addCluster("db1", "db2");
            sim.start();
            sim.faults().stopReplica("db2", ReplicationThreads.SQL);
            sim.server("db2").setLockWaitTimeouts(1);
            Write write = sim.network().addClient("tester").write(sim.server("db1"));
            sim.sleep(Duration.ofSeconds(1));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            assertThat(sim.server("db2").heldWrites()).contains(write.id());
        });
    }

    @Test
    void aReplicaThatFreezesAgainIsDisconnectedAgain() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            for (int round = 0; round < 2; round++) {
                sim.await("the record of db2", () -> acknowledgers(sim).contains(sim.key("db2")));
                sim.sleep(Duration.ofSeconds(6));
                sim.faults().beginOutage("db2", Outage.HANG);
                sim.sleep(RecoveryCheck.LONG_OUTAGE);
                assertThat(acknowledgers(sim)).containsExactly(sim.key("db3"));
                sim.faults().endOutage("db2");
            }
        });
    }

    @Test
    void clientsThatKeepRetryingDoNotHideBlockedCommits() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_LOCKED_SEMI_SYNC_MASTER, true);
            sim.addCluster("db1", "db2", "db3");
            sim.servers().forEach(server -> server.setSemiSyncPriority(1));
            sim.server("db1").enableSemiSyncSource(Duration.ofDays(1));
            sim.server("db2").enableSemiSyncReplica();
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.clock()
                    .every(
                            Duration.ofSeconds(1),
                            () -> sim.network()
                                    .addClient("retry" + sim.network().writes().size())
                                    .write(sim.server("db1")));

            sim.faults().kill("db2");

            sim.await(
                    "semi-sync on db3",
                    () -> sim.server("db3").instance().semiSync().replicaActive());
        });
    }

    @Test
    void aJobsDowntimeDoesNotKeepAReplicasApplierBlocked() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            var now = sim.clock().instant();
            sim.commit(new MetadataChange.BeginDowntime(Downtime.ofJob(
                    sim.key("db3"),
                    new JobRef(1, "db"),
                    "job 1 (rolling-restart) on db",
                    now,
                    now.plus(Duration.ofHours(1)))));
            sim.server("db3").enableSemiSyncSource(Duration.ofDays(1));

            Write write = sim.network().addClient("tester").write(sim.server("db1"));

            sim.await("the row on db3", () -> sim.server("db3").hasRowOf(write));
        });
    }

    /** db3 is connecting when its position is read, and then receives commits from the primary that is being replaced. */
    @Test
    void aReplicaThatConnectsAfterTheFreezeOfAForcedFailoverIsNotRepointedBlindly() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.addLoad(Duration.ofMillis(100)).useServer(sim.server("db1"));
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(1), values -> true);
            sim.start();
            sim.faults().beforeStatement(statement -> statement.server() == sim.server("db3"), () -> {
                sim.faults().beginOutage("db3", Faults.Outage.POWER_OFF);
                sim.faults()
                        .runAfter(Duration.ofSeconds(4), () -> sim.faults().restart("db3", /* isWritable= */ false, 0));
            });
            sim.faults().beginOutage("db1", Faults.Outage.CUT_FROM_NODES);

            var _ = sim.forceFailover("db1", Optional.of("db2"));

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
            sim.sleep(Duration.ofSeconds(5));
            assertThat(sim.server("db3").source()).contains(sim.key("db1"));
            assertThat(sim.state()
                            .recoveries()
                            .serverStatuses()
                            .of(sim.key("db3"))
                            .map(ServerStatus::state))
                    .contains(ServerStatus.State.LOST);
        });
    }
}
