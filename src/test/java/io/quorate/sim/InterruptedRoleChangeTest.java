package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.findings.Finding;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader dies in the middle of a failover or takeover of a lossless cluster, and a second fault follows. */
class InterruptedRoleChangeTest {

    private static final Duration SEVERAL_PROBES = Duration.ofSeconds(12);
    private static final Duration LEADER_DOWNTIME = Duration.ofSeconds(1);

    private static LosslessChecks start(Simulation sim, Flavor flavor, String... replicas) {
        sim.setFlavor(flavor);
        sim.addCluster("db1", replicas);
        sim.addLoad(Duration.ofMillis(200));
        sim.start();
        sim.sleep(SEVERAL_PROBES);
        String id = sim.cluster("db1").id().orElseThrow();
        sim.commit(new ClusterChange.SetPolicy(id, false, new TreeMap<>(Map.of("durability", "lossless"))));
        sim.await(
                "the guarantee",
                () -> LosslessChecks.recordOf(sim, sim.key("db1")).isGuaranteed());
        sim.sleep(SEVERAL_PROBES);
        return new LosslessChecks(sim);
    }

    private static void assertCommitsResume(Simulation sim, LosslessChecks checks) {
        sim.await(
                "a new primary",
                () -> sim.servers().stream().anyMatch(SimServer::isWritable)
                        && sim.recoveries().stream().noneMatch(RecoveryRecord::isRunning));
        List<SimServer> writable =
                sim.servers().stream().filter(SimServer::isWritable).toList();
        assertThat(writable).hasSize(1);
        Write write = sim.network().addClient("tester").write(writable.get(0));
        sim.await("a commit", write::isAcknowledged);
        checks.check();
    }

    /** After its hang, db1 still lists its former replicas. */
    @Test
    void theOldPrimaryIsFencedIfItsSuccessorIsLostTogetherWithTheLeader() {
        Simulation.run(sim -> {
            LosslessChecks checks = start(sim, Flavor.MYSQL, "db2", "db3");
            String firstLeader = sim.raft().leader().orElseThrow();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().isolateLeader(SEVERAL_PROBES));
            sim.faults()
                    .beforeStatement(
                            statement -> sim.server("db3").source().equals(Optional.of(sim.key("db2"))), () -> {
                                sim.faults().beginOutage("db2", Faults.Outage.CUT_FROM_NODES);
                                sim.faults().crash(firstLeader, SEVERAL_PROBES);
                            });
            sim.faults().beginOutage("db1", Faults.Outage.HANG);
            sim.await(
                    "the end of the resumed failover",
                    () -> sim.recoveries().size() == 2
                            && !sim.recoveries().get(1).isRunning());
            assertThat(sim.recoveries())
                    .map(RecoveryRecord::successor)
                    .containsExactly(Optional.empty(), Optional.of(sim.key("db2")));
            sim.faults().endOutage("db1");
            sim.sleep(SEVERAL_PROBES);

            sim.faults().endOutage("db2");
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.servers()).filteredOn(SimServer::isWritable).containsExactly(sim.server("db2"));
            assertCommitsResume(sim, checks);
        });
    }

    /** The next leader's last probe of db2 shows a replica of db1. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSuccessorThatDiesWithTheLeaderIsReplacedOnceTheRecoveryIsAcknowledged(Flavor flavor) {
        Simulation.run(sim -> {
            LosslessChecks checks = start(sim, flavor, "db2", "db3", "db4");
            String firstLeader = sim.raft().leader().orElseThrow();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> sim.faults().isolateLeader(SEVERAL_PROBES));
            sim.faults()
                    .beforeStatement(
                            statement -> sim.server("db2").isWritable(),
                            () -> sim.faults().kill("db2"));
            sim.faults()
                    .beforeStatement(
                            statement -> Stream.of("db3", "db4")
                                    .allMatch(host -> sim.server(host).source().equals(Optional.of(sim.key("db2")))),
                            () -> sim.faults().crash(firstLeader, SEVERAL_PROBES));
            sim.faults().kill("db1");
            sim.sleep(SEVERAL_PROBES.multipliedBy(2));
            assertThat(sim.servers()).noneMatch(SimServer::isWritable);
            assertThat(sim.awaitLeader().services().ports().findings().ofCluster(sim.cluster("db2")))
                    .map(Finding::code)
                    .contains("failover_blocked");

            new SimOperator(sim, sim.checkedClusters().get(0)).acknowledgeRecoveries();

            assertCommitsResume(sim, checks);
        });
    }

    /** The preferred db2 copies transactions from db3 when the first leader dies. */
    @ParameterizedTest
    @CsvSource({"MYSQL, NEUTRAL", "MYSQL, MUST_NOT", "MARIADB, NEUTRAL"})
    void theNextLeaderDiesAtEveryStepOfAResumedCatchUp(Flavor flavor, PromotionRule ruleOfDonor) {
        for (int i = 1; i <= 15; i += 2) {
            int step = i;
            Simulation.run(step, sim -> {
                LosslessChecks checks = start(sim, flavor, "db2", "db3");
                sim.setPromotionRule("db2", PromotionRule.PREFER);
                sim.setPromotionRule("db3", ruleOfDonor);
                Faults faults = sim.faults();
                faults.delayReceiver("db2", Duration.ofSeconds(10));
                sim.sleep(Duration.ofMillis(700));
                Runnable crash = () -> faults.crashLeader(LEADER_DOWNTIME);
                faults.beforeStatement(
                        statement -> statement.kind() == Statement.Kind.CHANGE_SOURCE,
                        () -> faults.atStep(1, () -> {
                            crash.run();
                            faults.runAfter(Duration.ofMillis(10), () -> faults.atStep(step, crash));
                        }));

                faults.kill("db1");

                assertCommitsResume(sim, checks);
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"MYSQL, false", "MARIADB, false", "MYSQL, true"})
    void aTargetThatWasCutOffLosesItsSourceWhenItAnswersAgain(Flavor flavor, boolean leaderDies) {
        for (int step = 1; step <= 3; step++) {
            int faultStep = step;
            Simulation.run(step, sim -> {
                LosslessChecks checks = start(sim, flavor, "db2", "db3");
                SimServer target = sim.server("db2");
                AtomicBoolean isCutOff = new AtomicBoolean();
                sim.faults()
                        .atStep(
                                faultStep,
                                () -> sim.state()
                                                .clusters()
                                                .findByName("db2:3306")
                                                .isPresent()
                                        || (!leaderDies && target.isWritable()),
                                () -> {
                                    sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
                                    if (leaderDies) {
                                        sim.faults().crashLeader(LEADER_DOWNTIME);
                                    }
                                    isCutOff.set(true);
                                });
                var _ = sim.takeOver("db1", Optional.of("db2"));
                sim.await("the fault", isCutOff::get);
                assertCommitsResume(sim, checks);

                sim.faults().endOutage("db2");
                sim.sleep(SEVERAL_PROBES);

                assertThat(target.source()).isEmpty();
                assertThat(sim.server("db1").isReplicating()).isTrue();
                assertThat(sim.tags("db2")).doesNotContainKey("replaced-source");
                assertCommitsResume(sim, checks);
            });
        }
    }

    /** db2 and db3 acknowledge the commits of db1, and so move only after the switch. */
    @ParameterizedTest
    @CsvSource({"MYSQL, db2, KILL", "MARIADB, db4, KILL", "MARIADB, db2, KILL", "MYSQL, db4, CUT_FROM_NODES"})
    void thePublishedTargetIsLostTogetherWithTheLeader(Flavor flavor, String target, Outage outage) {
        for (int i = 1; i <= 13; i += 2) {
            int step = i;
            Simulation.run(step, sim -> {
                LosslessChecks checks = start(sim, flavor, "db2", "db3", "db4");
                AtomicBoolean isLost = new AtomicBoolean();
                sim.faults()
                        .atStep(
                                step,
                                () -> sim.state()
                                        .clusters()
                                        .findByName(target + ":3306")
                                        .isPresent(),
                                () -> {
                                    sim.faults().beginOutage(target, outage);
                                    sim.faults().crashLeader(LEADER_DOWNTIME);
                                    isLost.set(true);
                                });

                var _ = sim.takeOver("db1", Optional.of(target));

                sim.await("the fault", isLost::get);
                assertCommitsResume(sim, checks);
            });
        }
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void thePreferredCandidateIsPromotedAlthoughTheLeaderDiesAfterItsCatchUp(Flavor flavor) {
        Simulation.run(sim -> {
            LosslessChecks checks = start(sim, flavor, "db2", "db3", "db4");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(5), values -> true);
            sim.faults().delayReceiver("db2", Duration.ofMillis(900));
            sim.sleep(Duration.ofMillis(700));
            sim.faults().kill("db1");
            sim.await("the catch-up", () -> !sim.server("db2").source().equals(Optional.of(sim.key("db1"))));
            sim.sleep(Duration.ofSeconds(1));

            sim.faults().crashLeader(LEADER_DOWNTIME);

            assertCommitsResume(sim, checks);
            assertThat(sim.server("db2").isWritable()).isTrue();
        });
    }

    @Test
    void aResumedPromotionEnablesUnmanagedSemiSyncBeforeWrites() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3");
            sim.servers().forEach(server -> server.enableSemiSyncReplica());
            sim.server("db1").enableSemiSyncSource(Duration.ofHours(1));
            sim.start();
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.sleep(Duration.ofSeconds(12));
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.SET_SEMI_SYNC,
                            () -> sim.faults().crashLeader(Duration.ofSeconds(5)));
            List<Boolean> semiSyncWhenOpened = new ArrayList<>();
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE,
                            () -> semiSyncWhenOpened.add(sim.server("db2").isSemiSyncActive()));

            sim.faults().kill("db1");
            sim.await("the promotion", sim.server("db2")::isWritable);

            assertThat(semiSyncWhenOpened).containsExactly(true);
        });
    }
}
