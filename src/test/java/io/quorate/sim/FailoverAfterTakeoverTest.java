package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerLocation;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimClient;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The target of a takeover dies before it is probed again, so its last probe lacks the old primary's last commits. The
 * third server lags, and its move has discarded its relay logs. Only the old primary still has those commits.
 */
class FailoverAfterTakeoverTest {

    enum Variant {
        PLAIN,
        ASYNCHRONOUS,
        LEADER_CRASHES,
        OLD_PRIMARY_MAY_NOT_BE_PROMOTED,
        OLD_PRIMARY_IS_STOPPED
    }

    static Stream<Arguments> cases() {
        return Stream.of(Flavor.values())
                .flatMap(flavor -> Stream.of(Variant.values()).map(variant -> Arguments.of(flavor, variant)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theOldPrimarysLastCommitsAreNotErrant(Flavor flavor, Variant variant) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            if (variant != Variant.ASYNCHRONOUS) {
                RecommendedConfiguration.applyTo(sim);
            }
            SimClient load = sim.addLoad(Duration.ofMillis(20));
            load.useServer(sim.server("db1"));
            sim.start();
            if (variant == Variant.OLD_PRIMARY_MAY_NOT_BE_PROMOTED) {
                sim.setPromotionRule("db1", PromotionRule.MUST_NOT);
            }
            sim.sleep(Duration.ofSeconds(15));
            sim.faults().slowApplier("db3", Duration.ofMillis(100));
            sim.sleep(Duration.ofMillis(500));
            sim.faults().beforeStatement(statement -> sim.server("db2").isWritable(), () -> {
                load.stop();
                sim.faults().kill("db2");
            });
            sim.faults()
                    .beforeStatement(
                            statement -> sim.server("db1").source().equals(Optional.of(sim.key("db2"))), () -> {
                                if (variant == Variant.LEADER_CRASHES) {
                                    sim.faults().crashLeader(Duration.ofSeconds(5));
                                } else if (variant == Variant.OLD_PRIMARY_IS_STOPPED) {
                                    sim.faults()
                                            .runAfter(
                                                    Duration.ofMillis(20),
                                                    () -> sim.faults().stopReplica("db1", ReplicationThreads.BOTH));
                                }
                            });

            var _ = sim.takeOver("db1", Optional.of("db2"));

            sim.await(
                    "the failover",
                    () -> sim.recoveries().stream()
                            .anyMatch(recovery -> recovery.kind() == RecoveryKind.PRIMARY && !recovery.isRunning()));
            assertNoCommitIsLost(sim);
        });
    }

    /** The old primary is in the target's data center, so it is not among the target's acknowledging replicas. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aLosslessFailoverWaitsForAnOldPrimaryThatHasFailedToo(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3", "db4");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.DURABILITY, "lossless-cross-dc");
            List.of("db1", "db2").forEach(host -> sim.server(host).setLocation(new ServerLocation("east", "", "")));
            List.of("db3", "db4").forEach(host -> sim.server(host).setLocation(new ServerLocation("west", "", "")));
            SimClient load = sim.addLoad(Duration.ofMillis(20));
            load.useServer(sim.server("db1"));
            sim.start();
            sim.sleep(Duration.ofSeconds(15));
            List.of("db3", "db4").forEach(replica -> sim.faults().slowApplier(replica, Duration.ofMillis(100)));
            sim.sleep(Duration.ofMillis(500));
            sim.faults().beforeStatement(statement -> sim.server("db2").isWritable(), () -> {
                load.stop();
                sim.faults().kill("db2");
            });
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server() == sim.server("db1")
                                    && statement.kind() == Statement.Kind.START_REPLICATION,
                            () -> sim.faults().kill("db1"));

            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofSeconds(40));

            assertThat(LosslessChecks.recordOf(sim, sim.key("db2")).servers()).doesNotContain(sim.key("db1"));
            assertThat(sim.servers()).noneMatch(SimServer::isWritable);
            sim.faults().restart("db1", /* isWritable= */ false, 0);
            sim.await("a new primary", () -> sim.servers().stream().anyMatch(SimServer::isWritable));
            assertNoCommitIsLost(sim);
        });
    }

    /** The target's record still lists the old primary's acknowledger, which is in the target's data center. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatThePolicyExcludesDoesNotAcknowledgeAnUnreachableTarget(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.configure(DurabilityKeys.DURABILITY, "lossless-cross-dc");
            sim.server("db1").setLocation(new ServerLocation("east", "", ""));
            List.of("db2", "db3").forEach(host -> sim.server(host).setLocation(new ServerLocation("west", "", "")));
            sim.start();
            sim.sleep(Duration.ofSeconds(15));
            SimServer acknowledger = sim.server(LosslessChecks.recordOf(sim, sim.key("db1"))
                    .servers()
                    .first()
                    .host());
            SimServer target = sim.server(acknowledger.name().equals("db2") ? "db3" : "db2");
            sim.faults()
                    .beforeStatement(
                            _ -> target.isWritable(),
                            () -> sim.faults().beginOutage(target.name(), Faults.Outage.CUT_FROM_NODES));
            sim.faults()
                    .onStatement(
                            statement -> statement.server() == acknowledger
                                    && statement.kind() == Statement.Kind.CHANGE_SOURCE,
                            StatementOutcome.FAIL);

            var _ = sim.takeOver("db1", Optional.of(target.name()));
            sim.await(
                    "the move",
                    () -> acknowledger.source().equals(Optional.of(target.key())) && acknowledger.isReplicating());

            assertThat(acknowledger.instance().semiSync().replicaEnabled()).isFalse();
        });
    }

    /** The target's record lists db3, which has never connected to it. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aReplicaThatMissedItsMoveDoesNotPreventTheFailover(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            sim.sleep(Duration.ofSeconds(15));
            sim.faults()
                    .beforeStatement(
                            statement -> sim.server("db2").isWritable(),
                            () -> List.of("db2", "db3").forEach(sim.faults()::kill));
            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofSeconds(20));
            assertThat(sim.servers()).noneMatch(SimServer::isWritable);

            sim.faults().restart("db3", /* isWritable= */ false, 0);

            sim.await("a new primary", sim.server("db1")::isWritable);
            Write write = sim.network().addClient("tester").write(sim.server("db1"));
            sim.await("a commit", write::isAcknowledged);
            assertNoCommitIsLost(sim);
        });
    }

    /** A MariaDB replica cannot be stopped before its attempt to connect has timed out. */
    @ParameterizedTest
    @EnumSource(names = {"STOP_REPLICATION", "START_REPLICATION"})
    void aTargetThatHangsAfterTheSwitchIsReplacedInLessThanAMinute(Statement.Kind step) {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.addCluster("db1", "db2", "db3");
            RecommendedConfiguration.applyTo(sim);
            sim.start();
            sim.sleep(Duration.ofSeconds(15));
            sim.faults()
                    .beforeStatement(
                            statement -> sim.server("db2").isWritable() && statement.kind() == step,
                            () -> sim.faults().beginOutage("db2", Faults.Outage.HANG));

            var _ = sim.takeOver("db1", Optional.of("db2"));
            sim.sleep(Duration.ofSeconds(30));

            assertThat(sim.recoveries())
                    .anyMatch(recovery -> recovery.kind() == RecoveryKind.PRIMARY
                            && recovery.successor().isPresent());
        });
    }

    /** The restarted nodes know the target only from its stored record, which was first written during the takeover. */
    @ParameterizedTest
    @EnumSource(Flavor.class)
    void restartedNodesDoNotWaitForThePrimaryOfAnOldTakeover(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.addCluster("db1", "db2", "db3", "db4");
            RecommendedConfiguration.applyTo(sim);
            sim.start();
            sim.sleep(Duration.ofSeconds(15));
            sim.faults()
                    .beforeStatement(
                            statement -> statement.server() == sim.server("db1")
                                    && statement.kind() == Statement.Kind.START_REPLICATION,
                            () -> sim.faults().beginOutage("db1", Faults.Outage.POWER_OFF));
            var _ = sim.takeOver("db1", Optional.of("db4"));
            RecoveryRecord takeover = sim.awaitRecovery();
            sim.sleep(Duration.ofMinutes(2));

            sim.nodeNames().forEach(node -> sim.faults().crash(node, Duration.ofSeconds(5)));
            sim.faults().kill("db4");

            sim.await("a new primary", () -> sim.servers().stream().anyMatch(SimServer::isWritable));
            assertThat(sim.state().fleet().lastKnown().get(sim.key("db4")).seenAt())
                    .isAfter(takeover.ended().orElseThrow());
        });
    }

    private static void assertNoCommitIsLost(Simulation sim) {
        List<SimServer> writable =
                sim.servers().stream().filter(SimServer::isWritable).toList();
        assertThat(writable).hasSize(1);
        assertThat(sim.network().writes().stream()
                        .filter(Write::isAcknowledged)
                        .filter(write -> !writable.get(0).hasRowOf(write)))
                .as("lost commits")
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void anOldPrimaryIsStillWatchedAfterAFailoverHasGivenItUpAsCandidate(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            sim.addCluster("db1", "db2");
            script.start();
            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            sim.hooks().set(HookPoint.FENCING, Duration.ofSeconds(4), values -> true);
            sim.faults().beginOutage("db2", Faults.Outage.ISOLATE);
            sim.await(
                    "the candidate",
                    () -> sim.recoveries().stream()
                            .filter(RecoveryRecord::isRunning)
                            .anyMatch(failover -> failover.intent()
                                    .flatMap(RecoveryRecord.RecoveryIntent::successor)
                                    .isPresent()));
            sim.faults().endOutage("db2");
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);
            script.awaitCluster("db2", "db1");
            // For ten minutes, any candidate that was given up is watched.
            sim.sleep(Duration.ofMinutes(11));

            script.restart("db1", /* isWritable= */ true, 0);
            sim.sleep(Duration.ofSeconds(8));

            assertThat(sim.server("db1").isReadOnly()).isTrue();
        });
    }
}
