package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.ClusterChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.model.Acknowledgers;
import io.quorate.model.AuditRecord;
import io.quorate.model.ClusterDowntime;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.SemiSync;
import io.quorate.model.ServerLocation;
import io.quorate.model.health.SemiSyncVerdict;
import io.quorate.sim.Faults.Outage;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SemiSyncPlugins;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.StatementOutcome;
import io.quorate.sim.server.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The reconciler keeps a cluster's semi-sync settings, and its record of acknowledging replicas, as declared. */
class DurabilityTest {

    private static final Duration SEVERAL_PROBES = Duration.ofSeconds(20);

    private static void start(Simulation sim, String... replicas) {
        sim.addCluster("db1", replicas);
        sim.servers().stream()
                .filter(server -> !server.instance().version().isMariaDb())
                .forEach(SemiSyncPlugins::uninstall);
        sim.addLoad(Duration.ofMillis(100));
        sim.start();
    }

    private static String clusterId(Simulation sim) {
        return sim.state().clusters().findByMember(sim.key("db2")).orElseThrow().id();
    }

    private static void setPolicy(Simulation sim, String name, String value) {
        sim.commit(new ClusterChange.SetPolicy(clusterId(sim), false, new TreeMap<>(Map.of(name, value))));
    }

    private static Acknowledgers record(Simulation sim, String primary) {
        return Optional.ofNullable(TestTags.of(sim.state()).get(sim.key(primary)))
                .flatMap(tags -> TestTags.entryIn(tags, Acknowledgers.class))
                .orElse(Acknowledgers.NONE);
    }

    private static void awaitRecord(Simulation sim, String primary, int count, String... replicas) {
        sim.await(
                count + " of " + List.of(replicas),
                () -> record(sim, primary).count() == count
                        && record(sim, primary).servers().stream()
                                .map(InstanceKey::host)
                                .toList()
                                .equals(List.of(replicas)));
    }

    private static SemiSync semiSync(Simulation sim, String host) {
        return sim.server(host).instance().semiSync();
    }

    private static void startLossless(Simulation sim, String... replicas) {
        start(sim, replicas);
        setPolicy(sim, "durability", "lossless");
        awaitRecord(sim, "db1", 1, "db2", "db3");
    }

    private static Write write(Simulation sim) {
        return sim.network().addClient("single" + sim.network().writes().size()).write(sim.server("db1"));
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aSpareReplacesAFailedAcknowledgerAndNoCommitWaitsLong(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.configure(RecoveryKeys.ENFORCE_EXACT_SEMI_SYNC_REPLICAS, true);
            startLossless(sim, "db3", "db2", "db4");
            assertThat(semiSync(sim, "db4").replicaEnabled()).isFalse();

            sim.faults().kill("db2");
            awaitRecord(sim, "db1", 1, "db3", "db4");

            assertThat(sim.recoveries()).isEmpty();
            assertThat(sim.network().writes())
                    .filteredOn(Write::isAcknowledged)
                    .isNotEmpty()
                    .allMatch(write -> write.acknowledgedAtNanos() - write.loggedAtNanos() < 1_000_000_000L);
        });
    }

    @Test
    void semiSyncIsEnabledOnlyOnceALaggingReplicaHasCaughtUp() {
        Simulation.run(sim -> {
            sim.setFlavor(Flavor.MARIADB);
            start(sim, "db2");
            sim.server("db2").enableSemiSyncReplica();
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().delayReceiver("db2", SEVERAL_PROBES.plusSeconds(5));
            setPolicy(sim, "durability", "lossless");
            sim.sleep(SEVERAL_PROBES);
            assertThat(semiSync(sim, "db1").sourceEnabled()).isFalse();

            awaitRecord(sim, "db1", 1, "db2");
        });
    }

    @Test
    void aCommitThatAReplicaReceivedWithoutSemiSyncIsReleased() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.start();
            setPolicy(sim, "durability", "lossless");
            awaitRecord(sim, "db1", 1, "db2");
            sim.faults().kill("db2");
            Write write = write(sim);
            sim.faults().endOutage("db2");

            sim.await("the commit", write::isAcknowledged);
            assertThat(record(sim, "db1").count()).isOne();
        });
    }

    @Test
    void eachChangeOfTheGuaranteeIsAuditedAndASteadyClusterIsNot() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "continue");
            startLossless(sim, "db2", "db3");
            sim.sleep(SEVERAL_PROBES);
            List<AuditRecord> afterSetup = audits(sim);
            assertThat(afterSetup)
                    .map(audit -> audit.key().orElseThrow().host())
                    .contains("db1", "db2", "db3");
            sim.sleep(SEVERAL_PROBES);
            assertThat(audits(sim)).isEqualTo(afterSetup);

            sim.faults().kill("db2");
            sim.faults().kill("db3");
            sim.sleep(SEVERAL_PROBES);
            assertThat(record(sim, "db1").isGuaranteed()).isFalse();
            assertThat(audits(sim))
                    .as("one entry for the record, and one for the primary's variable")
                    .hasSize(afterSetup.size() + 2);
        });
    }

    private static List<AuditRecord> audits(Simulation sim) {
        return sim.state().audits().records().stream()
                .filter(audit -> audit.type().equals("durability"))
                .toList();
    }

    @Test
    void aPrimaryThatRestartsReadOnlyKeepsItsGuarantee() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            startLossless(sim, "db2", "db3");
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ false, 0);

            assertThat(sim.waitUntil(() -> !record(sim, "db1").isGuaranteed(), SEVERAL_PROBES))
                    .isFalse();
            assertThat(SemiSyncVerdict.of(sim.server("db1").instance()).guaranteedCount())
                    .isOne();
        });
    }

    @Test
    void semiSyncIsNotEnabledWithoutARunningReplica() {
        Simulation.run(sim -> {
            start(sim, "db2");
            sim.faults().stopReplica("db2");
            setPolicy(sim, "durability", "lossless");
            sim.sleep(SEVERAL_PROBES);

            assertThat(semiSync(sim, "db1").sourceEnabled()).isFalse();
            assertThat(record(sim, "db1").count()).isZero();
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL", "HANG"})
    void withoutReplicasCommitsWaitUntilThePolicyLetsThemContinue(Outage outage) {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.faults().beginOutage("db2", outage);
            sim.faults().beginOutage("db3", outage);
            sim.sleep(Duration.ofSeconds(1));
            Write write = write(sim);
            sim.sleep(SEVERAL_PROBES);
            assertThat(write.isAcknowledged()).isFalse();

            setPolicy(sim, "onTooFewReplicas", "continue");
            sim.await("the commit", write::isAcknowledged);
            assertThat(record(sim, "db1").count()).isZero();

            sim.faults().endOutage("db3");
            sim.await("the guarantee", () -> record(sim, "db1").isGuaranteed());
        });
    }

    @Test
    void replicasThatOnlyQuorateCannotReachKeepTheGuarantee() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "continue");
            startLossless(sim, "db2", "db3");
            Acknowledgers before = record(sim, "db1");
            sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);
            sim.faults().beginOutage("db3", Outage.CUT_FROM_NODES);
            sim.sleep(SEVERAL_PROBES);

            assertThat(record(sim, "db1")).isEqualTo(before);
            assertThat(sim.server("db1").isSemiSyncActive()).isTrue();
        });
    }

    @Test
    void onlyReplicasInAnotherDataCenterAcknowledge() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2", "db3", "db4");
            sim.servers()
                    .forEach(server -> server.setLocation(
                            new ServerLocation(server.name().equals("db4") ? "west" : "east", "", "")));
            sim.addLoad(Duration.ofMillis(100));
            sim.start();
            setPolicy(sim, "preferRemote", "false");
            setPolicy(sim, "durability", "lossless");
            awaitRecord(sim, "db1", 1, "db2", "db3");

            setPolicy(sim, "durability", "lossless-cross-dc");
            awaitRecord(sim, "db1", 1, "db4");
            assertThat(semiSync(sim, "db1").sourceClients()).isOne();
        });
    }

    @Test
    void asyncDisablesSemiSyncAndUnmanagedOnlyDropsTheRecord() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            setPolicy(sim, "durability", "unmanaged");
            awaitRecord(sim, "db1", 0);
            assertThat(sim.server("db1").isSemiSyncActive()).isTrue();

            setPolicy(sim, "durability", "async");
            sim.sleep(SEVERAL_PROBES);
            assertThat(sim.servers())
                    .map(server -> server.instance().semiSync())
                    .noneMatch(semiSync -> semiSync.sourceEnabled() || semiSync.replicaActive());
        });
    }

    /** The ways in which an operator keeps Quorate from changing roles. */
    enum Restraint {
        CLUSTER_DOWNTIME,
        SERVER_DOWNTIMES,
        DISABLED_RECOVERIES,
        PRIMARY_IN_MAINTENANCE;

        void begin(Simulation sim) {
            Instant now = sim.clock().instant();
            Instant end = now.plus(Duration.ofHours(1));
            switch (this) {
                case CLUSTER_DOWNTIME ->
                    sim.commit(new ClusterChange.SetDowntime(
                            clusterId(sim), Optional.of(new ClusterDowntime("tester", "patch", now, end))));
                case SERVER_DOWNTIMES ->
                    sim.servers()
                            .forEach(server -> sim.commit(new MetadataChange.BeginDowntime(
                                    new Downtime(sim.key(server.name()), "tester", "patch", now, end))));
                case DISABLED_RECOVERIES -> sim.commit(new RecoveryChange.SetRecoveriesDisabled(true));
                case PRIMARY_IN_MAINTENANCE -> beginMaintenance(sim, "db1");
            }
        }
    }

    private static void beginMaintenance(Simulation sim, String host) {
        sim.commit(new MetadataChange.BeginMaintenance(
                sim.key(host), "tester", "patch", sim.clock().instant(), Optional.empty()));
    }

    private static void restart(Simulation sim, String host) {
        sim.faults().kill(host);
        sim.faults().endOutage(host);
        sim.sleep(SEVERAL_PROBES);
    }

    @ParameterizedTest
    @EnumSource(Restraint.class)
    void commitsContinueWhileAnOperatorRestartsTheReplicas(Restraint restraint) {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            restraint.begin(sim);
            restart(sim, "db2");
            restart(sim, "db3");

            sim.await("the commit", write(sim)::isAcknowledged);
            awaitRecord(sim, "db1", 1, "db2", "db3");
        });
    }

    @ParameterizedTest
    @EnumSource(names = "PRIMARY_IN_MAINTENANCE", mode = EnumSource.Mode.EXCLUDE)
    void continueReleasesCommitsWhileRolesMustNotChange(Restraint restraint) {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            restraint.begin(sim);
            sim.faults().kill("db2");
            sim.faults().kill("db3");
            Write write = write(sim);
            setPolicy(sim, "onTooFewReplicas", "continue");

            sim.await("the commit", write::isAcknowledged);
        });
    }

    @ParameterizedTest
    @EnumSource(names = "PRIMARY_IN_MAINTENANCE", mode = EnumSource.Mode.EXCLUDE)
    void commitsResumeSoonAfterAnOperatorRestartsThePrimary(Restraint restraint) {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.servers().forEach(server -> server.setConnectRetry(Duration.ofMinutes(1)));
            restraint.begin(sim);
            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(2));
            sim.faults().restart("db1", /* isWritable= */ true, 0);
            sim.sleep(SEVERAL_PROBES);

            assertThat(sim.waitUntil(write(sim)::isAcknowledged, Duration.ofSeconds(1)))
                    .isTrue();
            awaitRecord(sim, "db1", 1, "db2", "db3");
        });
    }

    @Test
    void maintenanceStopsTheChangesOfThatServerButNotTheRecord() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3", "db4");
            beginMaintenance(sim, "db4");
            sim.server("db4").enableSemiSyncReplica();
            awaitRecord(sim, "db1", 1, "db2", "db3", "db4");
            sim.sleep(SEVERAL_PROBES);
            assertThat(semiSync(sim, "db4").replicaEnabled()).isTrue();
        });
    }

    @ParameterizedTest
    @CsvSource({"continue, 0", "block, 1"})
    void theLastAcknowledgerIsReleasedBeforeItsRestartOnlyIfWritesMayContinue(String onTooFewReplicas, int count) {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, onTooFewReplicas);
            start(sim, "db2");
            setPolicy(sim, "durability", "lossless");
            awaitRecord(sim, "db1", 1, "db2");

            sim.commit(new MetadataChange.PutTag(sim.key("db2"), "restart-pending", "job"));
            sim.sleep(SEVERAL_PROBES);
            assertThat(SemiSyncVerdict.of(semiSync(sim, "db1")).neededCount()).isEqualTo(count);
            sim.await("the commit", write(sim)::isAcknowledged);

            sim.commit(new MetadataChange.DeleteTag(sim.key("db2"), "restart-pending"));
            awaitRecord(sim, "db1", 1, "db2");
        });
    }

    @Test
    void aRestartedPrimaryGetsItsSettingsBack() {
        Simulation.run(sim -> {
            sim.configure(RecoveryKeys.RECOVER_MASTER_CLUSTER_FILTERS, List.of());
            startLossless(sim, "db2", "db3");
            sim.faults().kill("db1");
            sim.faults().restart("db1", /* isWritable= */ true, 0);

            sim.await("the loss of the guarantee", () -> !record(sim, "db1").isGuaranteed());
            awaitRecord(sim, "db1", 1, "db2", "db3");
            assertThat(SemiSyncVerdict.of(sim.server("db1").instance()).guaranteedCount())
                    .isOne();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void theGuaranteeReturnsAfterAFailoverAndATakeover(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "attach");
            startLossless(sim, "db2", "db3");

            sim.await(sim.takeOver("db1", Optional.of("db2")));
            sim.awaitRecovery();
            awaitRecord(sim, "db2", 1, "db1", "db3");
            awaitRecord(sim, "db1", 0);

            sim.await(sim.forceFailover("db2", Optional.of("db3")));
            sim.await("the guarantee", () -> record(sim, "db3").isGuaranteed());
            assertThat(SemiSyncVerdict.of(sim.server("db3").instance()).guaranteedCount())
                    .isOne();
            sim.settle();
        });
    }

    @Test
    void theRecordChangesBeforeTheServers() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, "continue");
            startLossless(sim, "db2", "db3", "db4");
            List<Acknowledgers> falseRecords = new ArrayList<>();
            collectFalseRecords(sim, falseRecords);

            sim.faults().kill("db2");
            sim.await("the spare", () -> semiSync(sim, "db4").replicaActive());
            sim.faults().kill("db3");
            sim.faults().kill("db4");
            sim.await("commits continue", () -> !semiSync(sim, "db1").sourceEnabled());

            assertThat(falseRecords).isEmpty();
        });
    }

    /** Checks often enough to see the state between a commit in the log and the next statement. */
    private static void collectFalseRecords(Simulation sim, List<Acknowledgers> falseRecords) {
        if (!isRecordEnforced(sim)) {
            falseRecords.add(record(sim, "db1"));
        }
        sim.faults().runAfter(Duration.ofNanos(500_000), () -> collectFalseRecords(sim, falseRecords));
    }

    @Test
    void aDeadReplicaStaysRecordedUntilAnotherHasItsCommits() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.faults().delayReceiver("db3", SEVERAL_PROBES.plusSeconds(5));
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().kill("db2");

            assertThat(sim.waitUntil(() -> !isRecordTrue(sim), SEVERAL_PROBES)).isFalse();
            awaitRecord(sim, "db1", 1, "db3");
            assertThat(isRecordTrue(sim)).isTrue();
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFrozenAcknowledgerIsReplacedInTimeForAFailover(Flavor flavor) {
        Simulation.run(sim -> {
            sim.setFlavor(flavor);
            startLossless(sim, "db2", "db3", "db4");
            sim.faults().beginOutage("db2", Outage.HANG);
            sim.sleep(SEVERAL_PROBES.multipliedBy(2));
            sim.faults().kill("db1");

            InstanceKey successor = sim.awaitRecovery().successor().orElseThrow();
            Write write = sim.network().addClient("later").write(sim.network().server(successor));
            sim.await("the commit", write::isAcknowledged);
        });
    }

    @Test
    void anAcknowledgerThatOnlyQuorateCannotReachReconnectsAndStaysRecorded() {
        Simulation.run(sim -> {
            startLossless(sim, "db2", "db3");
            sim.faults().beginOutage("db2", Outage.CUT_FROM_NODES);

            assertThat(sim.waitUntil(() -> !isRecordTrue(sim), Duration.ofMinutes(1)))
                    .isFalse();
            assertThat(semiSync(sim, "db1").sourceClients()).isEqualTo(2);
        });
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("durability.seeds", 20));
    }

    /** Replicas, statements and nodes fail at random, while the operator changes the policy. */
    @ParameterizedTest
    @MethodSource("seeds")
    void everyAcknowledgedCommitIsOnEnoughRecordedReplicas(long seed) {
        Simulation.run(seed, sim -> {
            SplittableRandom random = new SplittableRandom(seed);
            sim.setFlavor(random.nextInt(3) == 0 ? Flavor.MARIADB : Flavor.MYSQL);
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            sim.configure(DurabilityKeys.ON_TOO_FEW_REPLICAS, random.nextBoolean() ? "block" : "continue");
            start(sim, "db2", "db3", "db4", "db5");
            for (int i = 0; i < 8; i++) {
                injectFault(sim, random);
                sim.waitUntil(() -> !isRecordTrue(sim), Duration.ofMillis(random.nextInt(100, 9_000)));
                assertThat(isRecordTrue(sim)).as("%s", record(sim, "db1")).isTrue();
            }
            sim.servers().forEach(server -> sim.faults().endOutage(server.name()));
            sim.await(
                    "the guarantee",
                    () -> record(sim, "db1").isGuaranteed() && sim.server("db1").waitingCommits() == 0);
            assertThat(isRecordTrue(sim)).isTrue();
        });
    }

    private static void injectFault(Simulation sim, SplittableRandom random) {
        Faults faults = sim.faults();
        String replica = "db" + random.nextInt(2, 6);
        Duration duration = Duration.ofMillis(random.nextInt(500, 25_000));
        switch (random.nextInt(8)) {
            case 0 -> faults.atStep(random.nextInt(1, 10), () -> faults.crashLeader(Duration.ofSeconds(2)));
            case 1 -> faults.onStatement(statement -> true, StatementOutcome.FAIL);
            case 2 -> {
                if (sim.waitUntil(() -> sim.leader().isPresent(), Duration.ZERO)) {
                    faults.cancelPendingFaults();
                    setPolicy(sim, "acknowledgements", Integer.toString(random.nextInt(1, 3)));
                }
            }
            case 3 -> faults.delayReceiver(replica, Duration.ofSeconds(2));
            default -> {
                faults.beginOutage(
                        replica, List.of(Outage.KILL, Outage.CUT_FROM_NODES).get(random.nextInt(2)));
                faults.runAfter(duration, () -> faults.endOutage(replica));
            }
        }
    }

    private static boolean isRecordTrue(Simulation sim) {
        return isRecordEnforced(sim) && isNewestCommitOnRecordedReplicas(sim);
    }

    /** Whether the next commit will satisfy the record, whichever replicas acknowledge it. */
    private static boolean isRecordEnforced(Simulation sim) {
        Acknowledgers record = record(sim, "db1");
        return !record.isGuaranteed()
                || (record.count()
                                <= SemiSyncVerdict.of(sim.server("db1").instance())
                                        .guaranteedCount()
                        && sim.servers().stream()
                                .filter(server -> server.isUp()
                                        && semiSync(sim, server.name()).replicaActive())
                                .allMatch(replica -> record.servers().contains(sim.key(replica.name()))));
    }

    /** A replica that has received the newest acknowledged commit has received all earlier commits. */
    private static boolean isNewestCommitOnRecordedReplicas(Simulation sim) {
        Acknowledgers record = record(sim, "db1");
        SimServer primary = sim.server("db1");
        return sim.network().writes().stream()
                .filter(write -> write.isAcknowledged() && write.server().equals(primary))
                .reduce((first, second) -> second)
                .filter(write -> record.servers().stream()
                                .filter(key -> sim.server(key.host()).hasReceived(write)
                                        || write.receivers().contains(key.host()))
                                .count()
                        < record.count())
                .isEmpty();
    }
}
