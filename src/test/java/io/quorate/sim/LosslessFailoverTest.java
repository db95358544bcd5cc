package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.tags.TagText;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.recovery.plan.gate.Gate;
import io.quorate.control.act.recovery.plan.readiness.Readiness;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.model.Acknowledgers;
import io.quorate.model.InstanceKey;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerLocation;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.service.api.v2.ReadinessDocument.ReadinessSummary;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Failovers and takeovers of clusters with a managed durability. */
class LosslessFailoverTest {

    private static final Duration SEVERAL_PROBES = Duration.ofSeconds(12);

    /** Starts the primary db1 with these replicas, and waits until the guarantee is in force. */
    private static LosslessChecks startLossless(Simulation sim, String... replicas) {
        sim.addCluster("db1", replicas);
        return start(sim, "lossless");
    }

    private static LosslessChecks start(Simulation sim, String durability) {
        sim.addLoad(Duration.ofMillis(50));
        sim.start();
        // Once all replicas are known, Quorate chooses those with the first names.
        sim.sleep(SEVERAL_PROBES);
        String id = sim.state()
                .clusters()
                .findByMember(sim.key("db1"))
                .orElseThrow()
                .id();
        sim.commit(new ClusterChange.SetPolicy(id, false, new TreeMap<>(Map.of("durability", durability))));
        sim.await("the guarantee", () -> record(sim, "db1").isGuaranteed());
        sim.sleep(SEVERAL_PROBES);
        return new LosslessChecks(sim);
    }

    private static Acknowledgers record(Simulation sim, String host) {
        return LosslessChecks.recordOf(sim, sim.key(host));
    }

    private static Write write(Simulation sim, String host) {
        Write write = sim.network()
                .addClient("single" + sim.network().writes().size())
                .write(sim.server(host));
        sim.sleep(Duration.ofMillis(300));
        return write;
    }

    /** Returns an acknowledged write that exists only on db1 and in the relay log of db2. */
    private static Write writeOnlyToRelayLogOfDb2(Simulation sim) {
        sim.server("db2").setRelayLogRecovery(true);
        sim.faults().slowApplier("db2", Duration.ofSeconds(2));
        sim.faults().delayReceiver("db3", Duration.ofSeconds(1));
        sim.faults().delayReceiver("db4", Duration.ofSeconds(1));
        Write write = write(sim, "db1");
        assertThat(write.receivers()).containsExactly("db2");
        return write;
    }

    private static List<String> acknowledging(Simulation sim) {
        return sim.servers().stream()
                .filter(server -> server.isUp() && server.instance().semiSync().replicaActive())
                .map(SimServer::name)
                .toList();
    }

    private static boolean isSuccessful(RecoveryRecord recovery) {
        return recovery.result().orElseThrow().isSuccessful();
    }

    private static void assertRefused(Simulation sim, String replicaInDoubt) {
        RecoveryRecord recovery = sim.awaitRecovery();
        assertThat(recovery.successor()).isEmpty();
        assertThat(recovery.result().orElseThrow().errors()).anyMatch(error -> error.contains(replicaInDoubt));
        sim.sleep(SEVERAL_PROBES);
        ReadinessSummary readiness = sim.readiness("db3");
        assertThat(readiness.obstacle()).contains(Gate.SUCCESSOR);
        assertThat(readiness.description()).contains(replicaInDoubt);
        assertThat(readiness.remedy().orElseThrow()).contains("quorate-client recover -i db1:3306 -d ");
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theSuccessorHasItsRecordAndSettingsBeforeItIsWritable(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            LosslessChecks checks = startLossless(sim, "db2", "db3", "db4", "db5");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            CompletableFuture<Acknowledgers> recordBefore = new CompletableFuture<>();
            CompletableFuture<Integer> countBefore = new CompletableFuture<>();
            // The reconciler may add a replica right after the failover, while its view still lacks one.
            CompletableFuture<List<String>> acknowledgingAtEnd = new CompletableFuture<>();
            sim.raft().listen(new SimRaft.Listener() {
                @Override
                public void proposed(String node, Change change) {
                    if (change instanceof RecoveryChange.ResolveRecovery) {
                        acknowledgingAtEnd.complete(acknowledging(sim));
                    }
                }
            });
            sim.faults().beforeStatement(statement -> statement.kind() == Statement.Kind.MAKE_WRITABLE, () -> {
                recordBefore.complete(record(sim, "db2"));
                countBefore.complete(
                        SemiSyncVerdict.of(sim.server("db2").instance()).guaranteedCount());
            });

            sim.faults().kill("db1");
            RecoveryRecord recovery = sim.awaitRecovery();

            assertThat(isSuccessful(recovery)).isTrue();
            assertThat(recovery.result().orElseThrow().errors()).isEmpty();
            assertThat(recordBefore).isCompletedWithValue(Acknowledgers.of(List.of(sim.key("db3"), sim.key("db4")), 1));
            assertThat(countBefore).isCompletedWithValue(1);
            assertThat(acknowledgingAtEnd).isCompletedWithValue(List.of("db3", "db4"));
            assertThat(write(sim, "db2").wasAcknowledgedByReplicas()).isTrue();
            checks.check();
        });
    }

    static IntStream steps() {
        return IntStream.rangeClosed(1, 20).map(i -> 2 * i);
    }

    @ParameterizedTest
    @MethodSource("steps")
    void theNextLeaderCompletesTheFailoverWithTheGuarantee(int step) {
        Simulation.run(sim -> {
            LosslessChecks checks = startLossless(sim, "db2", "db3", "db4");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.faults().atStep(step, () -> sim.faults().crashLeader(Duration.ofSeconds(5)));

            sim.faults().kill("db1");
            sim.await("the promotion", sim.server("db2")::isWritable);
            assertThat(record(sim, "db2").count()).isOne();
            sim.sleep(SEVERAL_PROBES);

            assertThat(write(sim, "db2").wasAcknowledgedByReplicas()).isTrue();
            assertThat(record(sim, "db2").servers()).containsExactly(sim.key("db3"), sim.key("db4"));
            checks.check();
        });
    }

    @Test
    void aLastReplicaIsPromotedButBlocksWrites() {
        Simulation.run(sim -> {
            startLossless(sim, "db2");
            assertThat(sim.readiness("db1").obstacle()).contains(Gate.SUCCESSOR);

            sim.faults().kill("db1");

            assertThat(isSuccessful(sim.awaitRecovery())).isFalse();
            assertThat(write(sim, "db2").state()).isEqualTo(Write.State.PENDING);
        });
    }

    @Test
    void aLastReplicaTakesWritesIfThePolicyContinues() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "continue");
            startLossless(sim, "db2");

            sim.faults().kill("db1");
            RecoveryRecord recovery = sim.awaitRecovery();

            assertThat(isSuccessful(recovery)).isTrue();
            assertThat(recovery.result().orElseThrow().errors()).hasSize(1);
            assertThat(record(sim, "db2").count()).isZero();
            assertThat(write(sim, "db2").isAcknowledged()).isTrue();
        });
    }

    @Test
    void theSuccessorOfAnAsyncClusterInheritsNoSemiSync() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.DURABILITY, "async");
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.sleep(SEVERAL_PROBES);

            sim.faults().kill("db1");
            InstanceKey successor = sim.awaitRecovery().successor().orElseThrow();

            assertThat(sim.server(successor.host()).isSemiSyncActive()).isFalse();
            assertThat(Optional.<Map<String, String>>ofNullable(
                                    TestTags.of(sim.state()).get(successor))
                            .orElse(Map.of()))
                    .doesNotContainKeys(Acknowledgers.TAG, PendingSemiSync.TAG);
        });
    }

    @Test
    void theFailoverWaitsForAnUnreachableAcknowledger() {
        Simulation.run(sim -> {
            LosslessChecks checks = startLossless(sim, "db2", "db3", "db4");
            Write write = writeOnlyToRelayLogOfDb2(sim);
            sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
            sim.faults().kill("db1");
            assertRefused(sim, "db2");

            sim.faults().cancelPendingFaults();
            sim.faults().endOutage("db2");

            sim.await(
                    "the failover",
                    () -> sim.servers().stream().anyMatch(server -> server.isWritable() && server.hasRowOf(write)));
            assertThat(isSuccessful(sim.awaitRecovery())).isTrue();
            checks.check();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aRestartOfTheOnlyReplicaWithACommitNeedsAnOperator(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            startLossless(sim, "db2", "db3", "db4");
            Write write = writeOnlyToRelayLogOfDb2(sim);
            sim.faults().kill("db1");
            sim.faults().kill("db2");
            sim.faults().endOutage("db2");
            assertRefused(sim, "db2");
            assertThat(sim.server("db2").hasReceived(write)).isFalse();

            sim.faults().cancelPendingFaults();
            RecoveryOutcome outcome = sim.await(sim.recover("db1", Optional.of("db3")));

            assertThat(outcome).isInstanceOfSatisfying(RecoveryOutcome.Completed.class, completed -> {
                assertThat(completed.result().successor()).contains(sim.key("db3"));
                assertThat(completed.result().isSuccessful()).isFalse();
            });
        });
    }

    @Test
    void aRestartAfterTheDiagnosisIsNoticed() {
        Simulation.run(sim -> {
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofSeconds(1), values -> true);
            startLossless(sim, "db2", "db3", "db4");
            writeOnlyToRelayLogOfDb2(sim);
            sim.faults().kill("db1");
            sim.await("the recovery", () -> !sim.recoveries().isEmpty());
            sim.faults().kill("db2");
            sim.faults().endOutage("db2");

            assertRefused(sim, "db2");
        });
    }

    @Test
    void withTwoAcknowledgementsOneReplicaMayBeUnreachable() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, 2);
            LosslessChecks checks = startLossless(sim, "db2", "db3", "db4", "db5");
            sim.faults().kill("db2");
            sim.faults().kill("db1");

            InstanceKey successor = sim.awaitRecovery().successor().orElseThrow();

            assertThat(record(sim, successor.host()).count()).isEqualTo(2);
            assertThat(write(sim, successor.host()).receivers()).hasSize(2);
            checks.check();
        });
    }

    @Test
    void anUnreachableReplicaThatDoesNotAcknowledgeIsNoObstacle() {
        Simulation.run(sim -> {
            LosslessChecks checks = startLossless(sim, "db2", "db3", "db4");
            sim.faults().kill("db4");
            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).isPresent();
            checks.check();
        });
    }

    @Test
    void aReplicaThatIsBeingRebuiltIsNotPromoted() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3", "db4");
            sim.setPromotionRule("db4", PromotionRule.PREFER);
            sim.commit(new MetadataChange.PutTag(sim.key("db4"), PendingCopy.TAG, "phase:failed"));

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor().orElseThrow()).isIn(sim.key("db2"), sim.key("db3"));
        });
    }

    @Test
    void anAcknowledgerThatIsBeingRebuiltIsInDoubt() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.commit(new MetadataChange.PutTag(sim.key("db2"), PendingCopy.TAG, "phase:failed"));

            sim.faults().kill("db1");

            assertRefused(sim, "db2");
        });
    }

    @Test
    void readinessFailsUntilADeadAcknowledgerIsReplaced() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3", "db4");
            assertThat(sim.readiness("db1").state()).isEqualTo(Readiness.State.READY);

            sim.faults().kill("db2");
            sim.sleep(Duration.ofSeconds(7));
            assertThat(sim.readiness("db1").obstacle()).contains(Gate.SUCCESSOR);

            sim.await("the replacement", () -> !record(sim, "db1").servers().contains(sim.key("db2")));
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.readiness("db1").state()).isEqualTo(Readiness.State.READY);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aClusterThatIsReadyAfterAReplicaRestartFailsOver(int secondsIntoPollInterval) {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.server("db2").setRelayLogRecovery(true);
            sim.sleep(Duration.ofSeconds(secondsIntoPollInterval));
            sim.faults().kill("db2");
            sim.faults().endOutage("db2");
            sim.await(
                    "semi-sync on the restarted replica",
                    () -> acknowledging(sim).contains("db2"));
            sim.sleep(Duration.ofMillis(100));
            sim.await("readiness", () -> sim.readiness("db1").state() == Readiness.State.READY);

            sim.server("db2").understateUptime(Duration.ofSeconds(2));
            sim.faults().kill("db1");

            assertThat(isSuccessful(sim.awaitRecovery())).isTrue();
        });
    }

    /** The restart ends just before a probe, so that the uptime cannot tell it from a later one. */
    private static void restartDb2AndAwaitItsSemiSync(Simulation sim) {
        Supplier<Optional<Instant>> lastSeen = () -> sim.cluster("db1")
                .topology()
                .member(sim.key("db2"))
                .flatMap(member -> member.observation().lastSeen());
        Optional<Instant> earlier = lastSeen.get();
        sim.await("a probe of db2", () -> !lastSeen.get().equals(earlier));
        sim.sleep(Duration.ofMillis(4_700));
        sim.server("db2").setRelayLogRecovery(true);
        sim.faults().kill("db2");
        sim.faults().endOutage("db2");
        sim.await("semi-sync on db2", () -> acknowledging(sim).contains("db2"));
        sim.sleep(Duration.ofMillis(100));
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailoverNeedsNoOperatorOnceARestartedAcknowledgerHasBeenProbed(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            LosslessChecks checks = startLossless(sim, "db2", "db3");
            restartDb2AndAwaitItsSemiSync(sim);

            sim.faults().kill("db1");

            assertThat(isSuccessful(sim.awaitRecovery())).isTrue();
            checks.check();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSecondRestartWithinTheResolutionOfTheUptimeIsNoticed(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            startLossless(sim, "db2", "db3", "db4");
            restartDb2AndAwaitItsSemiSync(sim);
            writeOnlyToRelayLogOfDb2(sim);

            sim.faults().kill("db1");
            sim.faults().kill("db2");
            sim.faults().endOutage("db2");

            assertRefused(sim, "db2");
        });
    }

    @Test
    void mariaDbReplicasResumeIfThePrimaryReturnsBeforeTheFailover() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.hooks().set(HookPoint.PRE_FAILOVER, Duration.ofMillis(500), values -> true);
            LosslessChecks checks = startLossless(sim, "db2", "db3");
            sim.faults().beginOutage("db1", Outage.HANG);
            sim.await("the recovery", () -> !sim.recoveries().isEmpty());

            sim.faults().endOutage("db1");

            assertThat(sim.awaitRecovery().successor()).isEmpty();
            sim.sleep(Duration.ofSeconds(3));
            assertThat(acknowledging(sim)).containsExactly("db2", "db3");
            assertThat(write(sim, "db1").wasAcknowledgedByReplicas()).isTrue();
            checks.check();
        });
    }

    @Test
    void aMariaDbPrimaryThatOnlyQuorateCannotReachIsKept() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.addCluster("db1", "db2", "db3");
            sim.start();
            sim.await("the guarantee", () -> record(sim, "db1").isGuaranteed());
            sim.sleep(SEVERAL_PROBES);

            sim.faults().beginOutage("db1", Outage.CUT_FROM_NODES);
            sim.sleep(Duration.ofMinutes(1));

            assertThat(sim.recoveries()).isEmpty();
            assertThat(acknowledging(sim)).containsExactly("db2", "db3");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,HANG", "MYSQL,ISOLATE", "MYSQL,POWER_OFF", "MARIADB,HANG", "MARIADB,ISOLATE", "MARIADB,POWER_OFF"
    })
    void anUnresponsivePrimaryIsReplacedWithoutTheStallWait(Flavor flavor, Outage outage) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            LosslessChecks checks = startLossless(sim, "db2", "db3");
            sim.setPromotionRule("db2", PromotionRule.PREFER);

            sim.faults().beginOutage("db1", outage);

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofMillis(2_500)))
                    .isTrue();
            sim.faults().endOutage("db1");
            sim.settle();
            checks.check();
        });
    }

    @Test
    void aWithdrawnGuaranteeBringsTheStallWaitBack() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.setPromotionRule("db2", PromotionRule.PREFER);

            sim.faults().beginOutage("db1", Outage.HANG);
            sim.commit(new MetadataChange.PutTag(
                    sim.key("db1"),
                    Acknowledgers.TAG,
                    TagText.format(record(sim, "db1").withCountAtMost(0))));

            assertThat(sim.waitUntil(sim.server("db2")::isWritable, Duration.ofSeconds(7)))
                    .isFalse();
            assertThat(sim.recoveries()).isEmpty();
            assertThat(sim.awaitRecovery().successor()).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aShortPartitionDoesNotPromoteTheOnlyRemoteReplica(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            startAcrossDataCenters(sim, List.of("db3"), List.of("db2"));

            List.of("db1", "db3").forEach(host -> sim.faults().beginOutage(host, Outage.ISOLATE));
            sim.sleep(Duration.ofSeconds(7));
            List.of("db1", "db3").forEach(host -> sim.faults().endOutage(host));
            sim.sleep(RoleChangeScript.SEVERAL_PROBES);

            new RoleChangeScript(sim).awaitCluster("db1", "db2", "db3");
        });
    }

    private static LosslessChecks startAcrossDataCenters(Simulation sim, List<String> east, List<String> west) {
        sim.addCluster("db1");
        east.forEach(host -> sim.addReplica(host, "db1"));
        west.forEach(host -> sim.addReplica(host, "db1"));
        sim.servers()
                .forEach(server ->
                        server.setLocation(new ServerLocation(west.contains(server.name()) ? "west" : "east", "", "")));
        return start(sim, "lossless-cross-dc");
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aTakeoverToAnotherDataCenterSwapsTheAcknowledgers(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            LosslessChecks checks = startAcrossDataCenters(sim, List.of("db2"), List.of("db3", "db4"));

            sim.await(sim.takeOver("db1", Optional.of("db3")));

            assertThat(acknowledging(sim)).containsExactly("db1", "db2");
            assertThat(record(sim, "db3").servers()).contains(sim.key("db1"), sim.key("db2"));
            assertThat(isSuccessful(sim.awaitRecovery())).isTrue();
            assertThat(write(sim, "db3").wasAcknowledgedByReplicas()).isTrue();
            checks.check();
        });
    }

    @Test
    void aTakeoverThatWouldLeaveTooFewAcknowledgersIsRefused() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ACKNOWLEDGEMENTS, 2);
            startAcrossDataCenters(sim, List.of(), List.of("db2", "db3"));

            assertThat(sim.await(sim.takeOver("db1", Optional.of("db2")))).isInstanceOf(RecoveryOutcome.Refused.class);
            assertThat(sim.server("db1").isWritable()).isTrue();
        });
    }

    @ParameterizedTest
    @MethodSource("steps")
    void anInterruptedTakeoverKeepsTheGuarantee(int step) {
        Simulation.run(sim -> {
            LosslessChecks checks = startAcrossDataCenters(sim, List.of("db2"), List.of("db3", "db4"));
            sim.faults().atStep(step, () -> sim.faults().crashLeader(Duration.ofSeconds(5)));

            var _ = sim.takeOver("db1", Optional.of("db3"));
            sim.sleep(Duration.ofSeconds(40));

            boolean isSwitched = sim.server("db3").isWritable();
            assertThat(acknowledging(sim)).isEqualTo(isSwitched ? List.of("db1", "db2") : List.of("db3", "db4"));
            assertThat(write(sim, isSwitched ? "db3" : "db1").wasAcknowledgedByReplicas())
                    .isTrue();
            checks.check();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void noReplicaIsPromotedIfTheDonorLosesTheOnlyCopyOfACommitInARestart(Flavor flavor) {
        RoleChangeScript.run(flavor, script -> {
            Simulation sim = script.sim();
            startLossless(sim, "db2", "db3");
            sim.setPromotionRule("db2", PromotionRule.PREFER);
            sim.sleep(SEVERAL_PROBES);
            sim.faults()
                    .beforeStatement(
                            RoleChangeScript.on("db2", Statement.Kind.CHANGE_SOURCE),
                            () -> script.restart("db3", /* isWritable= */ false, 5));

            Write lost = script.killPrimaryAheadOf("db2");
            sim.sleep(Duration.ofMinutes(2));

            assertThat(sim.server("db3").hasRowOf(lost)).isFalse();
            assertThat(sim.servers()).noneMatch(server -> server.isUp() && server.isWritable());
            assertThat(sim.awaitRecovery().successor()).isEmpty();
        });
    }
}
