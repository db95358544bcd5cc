package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.DataCopy;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.config.hooks.HookDefinition;
import io.quorate.config.hooks.HookPoint;
import io.quorate.config.keys.DurabilityKeys;
import io.quorate.config.keys.HookKeys;
import io.quorate.config.keys.HttpSecurityKeys;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.provision.AddReplica;
import io.quorate.control.act.operations.plan.provision.Rebuild;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.model.IncompleteData;
import io.quorate.model.PromotionRule;
import io.quorate.model.RecordEntry.DataError;
import io.quorate.model.Secret;
import io.quorate.model.ServerStatus;
import io.quorate.model.copy.CopyOptions;
import io.quorate.model.copy.PendingCopy;
import io.quorate.model.copy.PendingCopy.Phase;
import io.quorate.model.users.Principal;
import io.quorate.sim.server.Flavor;
import io.quorate.sim.server.SimCloning;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.Statement;
import io.quorate.sim.server.StatementOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Adds and rebuilds replicas while leaders and servers fail. MySQL clones, and MariaDB uses a hook. */
class CopyTest {

    private static final CopyOptions EMPTY_ONLY = new CopyOptions(false, false, 0, Optional.empty(), false);
    private static final CopyOptions ERASE = new CopyOptions(true, false, 0, Optional.empty(), false);
    private static final CopyOptions DISCARD = new CopyOptions(true, true, 0, Optional.empty(), false);

    private static final Duration LONGER_THAN_ANY_RETRY = Duration.ofMinutes(2);

    @TempDir
    Path exports;

    /** Also starts the empty server db4. */
    private static void startWithEmptyServer(Simulation sim, Flavor flavor) {
        sim.network().addServer("db4", flavor).setReadOnly(true);
        start(sim, flavor);
    }

    /** Starts db1 with the replicas db2 and db3. */
    private static void start(Simulation sim, Flavor flavor) {
        sim.setFlavor(flavor);
        sim.addCluster("db1", "db2", "db3");
        sim.configure(HookKeys.COPY_PROCESSES, List.of(HookDefinition.ofPlainString("copy")));
        Set<String> finishedCopies = new HashSet<>();
        // Like the shipped hook, this one copies nothing if an earlier run has finished the same copy.
        sim.hooks().set(HookPoint.COPY, SimCloning.CLONE_TIME, values -> {
            DataCopy copy = (DataCopy) values;
            SimServer donor = sim.network().server(copy.donor());
            if (donor.isUp() && finishedCopies.add(copy.uid())) {
                SimCloning.restore(sim.network().server(copy.target()), donor);
            }
            return finishedCopies.contains(copy.uid());
        });
        sim.addLoad(Duration.ofMillis(200));
        sim.start();
        sim.sleep(Duration.ofSeconds(2));
    }

    private static CompletableFuture<OperationReport> begin(Simulation sim, Operation operation) {
        return sim.awaitLeader()
                .controlPlane()
                .operations()
                .run(OperationRequest.of(operation, "test"))
                .toCompletableFuture();
    }

    private static CompletableFuture<OperationReport> beginAdding(Simulation sim) {
        return begin(sim, new AddReplica(sim.key("db4"), sim.key("db1"), EMPTY_ONLY));
    }

    private static CompletableFuture<OperationReport> beginRebuild(Simulation sim, CopyOptions options) {
        sim.server("db3").stopReplication(ReplicationThreads.BOTH);
        sim.sleep(Duration.ofSeconds(1));
        return begin(sim, new Rebuild(sim.key("db3"), sim.key("db1"), options));
    }

    private static Map<String, String> tags(Simulation sim, String host) {
        return sim.state().tagsOf(sim.key(host));
    }

    private static Optional<Phase> phase(Simulation sim, String host) {
        return TestTags.entryIn(tags(sim, host), PendingCopy.class).map(PendingCopy::phase);
    }

    private static void awaitCopying(Simulation sim, String host) {
        sim.await("the copy", () -> phase(sim, host).isPresent());
        sim.sleep(Duration.ofSeconds(2));
    }

    private static void assertEndsAsReplica(Simulation sim, String host, String source) {
        sim.await("the end of the copy", () -> phase(sim, host).isEmpty());
        sim.settle();
        assertThat(tags(sim, host)).containsKey("last-copy");
        assertThat(sim.server(host).source()).contains(sim.key(source));
        assertThat(sim.server(host).isReplicating()).isTrue();
        assertThat(sim.server(host).isReadOnly()).isTrue();
        assertThat(sim.server(host).rows())
                .isNotEmpty()
                .isEqualTo(sim.server(source).rows());
    }

    private static RefusalCode refusalCode(OperationReport report) {
        assertThat(report).isInstanceOf(OperationReport.Refused.class);
        return ((OperationReport.Refused) report).refusal().code();
    }

    @Test
    void aCopyThatEndsWhileTheLeaseIsUnconfirmedIsFinishedByTheNextLeader() {
        Simulation.run(sim -> {
            startWithEmptyServer(sim, Flavor.MARIADB);

            var _ = beginAdding(sim);
            sim.await("the copy", () -> phase(sim, "db4").isPresent());
            sim.sleep(SimCloning.CLONE_TIME.minusMillis(400));
            sim.faults().suspendLease(Duration.ofMillis(800));
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.START_REPLICATION,
                            () -> sim.faults().isolateLeader(Duration.ofSeconds(10)));

            assertEndsAsReplica(sim, "db4", "db1");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,true", "MYSQL,false", "MARIADB,true", "MARIADB,false"})
    void aCopySurvivesTheLossOfTheLeaderAtEveryStep(Flavor flavor, boolean crashes) {
        AtomicBoolean isInjected = new AtomicBoolean(true);
        int steps = 0;
        while (isInjected.getAndSet(false)) {
            int step = ++steps;
            Simulation.run(step, sim -> {
                startWithEmptyServer(sim, flavor);
                sim.faults().atStep(step, () -> {
                    isInjected.set(true);
                    if (crashes) {
                        sim.faults().crashLeader(Duration.ofSeconds(10));
                    } else {
                        sim.faults().transferLeadership();
                    }
                });

                var _ = beginAdding(sim);
                sim.sleep(Duration.ofSeconds(15));
                sim.faults().cancelPendingFaults();

                if (phase(sim, "db4").isEmpty() && SimCloning.erasures(sim.server("db4")) == 0) {
                    // The request was lost. A setting that it has changed is restored once its lock has expired.
                    sim.sleep(Duration.ofSeconds(30));
                    assertThat(tags(sim, "db4")).isEmpty();
                } else {
                    assertEndsAsReplica(sim, "db4", "db1");
                    assertThat(SimCloning.erasures(sim.server("db4"))).isEqualTo(1);
                }
            });
        }
        assertThat(steps).isGreaterThan(10);
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCopyIsAttachedToTheSuccessorOfItsSource(Flavor flavor) {
        Simulation.run(sim -> {
            startWithEmptyServer(sim, flavor);
            var _ = beginAdding(sim);
            awaitCopying(sim, "db4");

            sim.faults().kill("db1");

            assertEndsAsReplica(
                    sim, "db4", sim.awaitRecovery().successor().orElseThrow().host());
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aServerIsNotPromotedWhileItIsBeingRebuilt(Flavor flavor) {
        Simulation.run(sim -> {
            start(sim, flavor);
            sim.setPromotionRule("db3", PromotionRule.PREFER);
            var _ = beginRebuild(sim, ERASE);
            awaitCopying(sim, "db3");

            sim.faults().kill("db1");

            assertThat(sim.awaitRecovery().successor()).contains(sim.key("db2"));
        });
    }

    /** The only replica that acknowledged the last commits is erased, and then the primary dies. */
    @Test
    void anErasedReplicaDoesNotProveThatNoCommitIsMissing() {
        Simulation.run(sim -> {
            sim.configure(DurabilityKeys.DURABILITY, "lossless");
            start(sim, Flavor.MYSQL);
            sim.sleep(Duration.ofSeconds(20));
            sim.network().cut("db1", "db2");
            sim.sleep(Duration.ofSeconds(1));
            var _ = beginRebuild(sim, ERASE);
            awaitCopying(sim, "db3");

            sim.faults().kill("db1");
            sim.network().healAll();
            sim.sleep(Duration.ofSeconds(20));

            assertThat(sim.recoveries()).isNotEmpty();
            assertThat(sim.servers()).noneMatch(SimServer::isWritable);
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aServerWithDataNeedsAConfirmationAndItsErrantTransactionsAnExportOrAnOverride(Flavor flavor) {
        Simulation.run(sim -> {
            start(sim, flavor);
            sim.server("db3").stopReplication(ReplicationThreads.BOTH);
            sim.sleep(Duration.ofSeconds(1));
            sim.faults().writeErrantTransaction("db3");

            assertThat(refusalCode(sim.await(beginRebuild(sim, EMPTY_ONLY)))).isEqualTo(RefusalCode.WRONG_STATE);
            assertThat(refusalCode(sim.await(beginRebuild(sim, ERASE)))).isEqualTo(RefusalCode.ERRANT_TRANSACTIONS);
            assertThat(SimCloning.erasures(sim.server("db3"))).isZero();
            assertThat(tags(sim, "db3")).isEmpty();

            sim.await(beginRebuild(sim, DISCARD));
            assertEndsAsReplica(sim, "db3", "db1");
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aFailedCopyWaitsForTheOperator(Flavor flavor) {
        Simulation.run(sim -> {
            start(sim, flavor);
            CompletableFuture<OperationReport> report = beginRebuild(sim, ERASE);
            awaitCopying(sim, "db3");
            sim.faults().kill("db2");
            sim.await(report);
            sim.faults().endOutage("db2");

            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(phase(sim, "db3")).contains(Phase.FAILED);
            assertThat(sim.server("db3").isReplicating()).isFalse();
            sim.await(beginRebuild(sim, ERASE));
            assertEndsAsReplica(sim, "db3", "db1");
        });
    }

    /** Interrupts a rebuild of db3 before anything is deleted, and lets an operator act before the next leader does. */
    private static void assertNotErasedAfter(Consumer<Simulation> operator) {
        Simulation.run(sim -> {
            start(sim, Flavor.MARIADB);
            var _ = beginRebuild(sim, ERASE);
            awaitCopying(sim, "db3");
            sim.faults().crashLeader(Duration.ofSeconds(10));
            operator.accept(sim);

            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(SimCloning.erasures(sim.server("db3"))).isZero();
            assertThat(tags(sim, "db3")).doesNotContainKey("last-copy");
        });
    }

    @Test
    void theNextLeaderDoesNotEraseAServerThatIsInUseAgain() {
        assertNotErasedAfter(sim -> sim.server("db3").startReplication(ReplicationThreads.BOTH));
        assertNotErasedAfter(sim -> sim.faults().writeErrantTransaction("db3"));
        assertNotErasedAfter(sim -> sim.server("db2").replicateFrom(sim.server("db3")));
    }

    @Test
    void theNextLeaderDoesNotResumeACopyThatWasGivenUp() {
        assertNotErasedAfter(sim -> sim.commit(new MetadataChange.DeleteTag(sim.key("db3"), PendingCopy.TAG)));
    }

    @ParameterizedTest
    @CsvSource({"alice,1", "bob,0"})
    void theNextLeaderErasesOnlyForAUserWhoStillHasTheRole(String configuredUser, int erasures) {
        Simulation.run(sim -> {
            sim.configure(HttpSecurityKeys.AUTHENTICATION_METHOD, "basic");
            sim.configure(HttpSecurityKeys.HTTP_AUTH_USER, configuredUser);
            sim.configure(HttpSecurityKeys.HTTP_AUTH_PASSWORD, Secret.of("password"));
            start(sim, Flavor.MARIADB);
            sim.server("db3").stopReplication(ReplicationThreads.BOTH);
            sim.sleep(Duration.ofSeconds(1));
            var _ = sim.awaitLeader()
                    .controlPlane()
                    .operations()
                    .run(new OperationRequest(
                            new Rebuild(sim.key("db3"), sim.key("db1"), ERASE),
                            "alice",
                            false,
                            Optional.empty(),
                            Optional.empty(),
                            new Principal.Name("alice").toText()));
            awaitCopying(sim, "db3");

            sim.faults().crashLeader(Duration.ofSeconds(10));
            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(SimCloning.erasures(sim.server("db3"))).isEqualTo(erasures);
            assertThat(phase(sim, "db3")).isEqualTo(erasures == 0 ? Optional.of(Phase.FAILED) : Optional.empty());
        });
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCopyInheritsADoubtThatArisesAboutItsDonor(Flavor flavor) {
        Simulation.run(sim -> {
            start(sim, flavor);
            CompletableFuture<OperationReport> report = beginRebuild(sim, ERASE);
            awaitCopying(sim, "db3");
            sim.commit(new MetadataChange.PutTag(sim.key("db2"), IncompleteData.TAG, "filtered"));

            sim.await(report);

            assertThat(tags(sim, "db3")).containsEntry(IncompleteData.TAG, "filtered");
        });
    }

    @ParameterizedTest
    @CsvSource({"MYSQL,true", "MYSQL,false", "MARIADB,true", "MARIADB,false"})
    void aRebuildReplacesADataErrorWithTheDonors(Flavor flavor, boolean hasDonorError) {
        Simulation.run(sim -> {
            start(sim, flavor);
            sim.commit(new MetadataChange.PutTag(sim.key("db3"), DataError.TAG, "1032"));
            CompletableFuture<OperationReport> report = beginRebuild(sim, ERASE);
            awaitCopying(sim, "db3");
            assertThat(tags(sim, "db3")).containsKey(DataError.TAG);
            if (hasDonorError) {
                sim.commit(new MetadataChange.PutTag(sim.key("db2"), DataError.TAG, "1062"));
            }

            sim.await(report);

            assertEndsAsReplica(sim, "db3", "db1");
            assertThat(tags(sim, "db3").get(DataError.TAG)).isEqualTo(hasDonorError ? "1062" : null);
        });
    }

    @Test
    void aCloneThatCannotStartLeavesNoRecord() {
        Simulation.run(sim -> {
            start(sim, Flavor.MYSQL);
            sim.faults()
                    .beforeStatement(
                            statement -> statement.kind() == Statement.Kind.CHANGE_HISTORY,
                            () -> sim.faults().kill("db2"));

            sim.await(beginRebuild(sim, ERASE));

            assertThat(SimCloning.erasures(sim.server("db3"))).isZero();
            assertThat(tags(sim, "db3")).isEmpty();
        });
    }

    /** Replaces the primary db1 of a lossless MariaDB cluster, and lets it return with an errant transaction. */
    private static String returnWithErrantTransaction(Simulation sim, String exportDirectory) {
        sim.configure(RecoveryKeys.AUTOMATIC_REJOIN, "rebuild");
        sim.configure(RecoveryKeys.ERRANT_TRANSACTIONS_DIRECTORY, exportDirectory);
        sim.configure(DurabilityKeys.DURABILITY, "lossless");
        start(sim, Flavor.MARIADB);
        sim.sleep(Duration.ofSeconds(20));
        sim.network().cut("db1", "db2");
        sim.network().cut("db1", "db3");
        sim.sleep(Duration.ofMillis(500));
        sim.faults().kill("db1");
        sim.network().healAll();
        String successor = sim.awaitRecovery().successor().orElseThrow().host();
        sim.faults().endOutage("db1");
        return successor;
    }

    @ParameterizedTest
    @EnumSource(Flavor.class)
    void aCopyIsNotAttachedToAPrimaryThatWasReplacedAndHasReturned(Flavor flavor) {
        Simulation.run(sim -> {
            startWithEmptyServer(sim, flavor);
            var _ = beginAdding(sim);
            sim.await("the copy", () -> phase(sim, "db4").isPresent());
            sim.sleep(Duration.ofMillis(200));
            // The donor gets none of the successor's transactions, so the old primary could serve the copy.
            sim.faults()
                    .stopReplica(TestTags.entryIn(tags(sim, "db4"), PendingCopy.class)
                            .orElseThrow()
                            .donor()
                            .host());

            sim.faults().kill("db1");
            String successor = sim.awaitRecovery().successor().orElseThrow().host();
            sim.faults().restart("db1", /* isWritable= */ false, 0);
            assertThat(phase(sim, "db4")).isPresent();

            assertEndsAsReplica(sim, "db4", successor);
        });
    }

    @Test
    void aCopyThatIsNotAttachedYetDoesNotTakeOverItsCluster() {
        Simulation.run(sim -> {
            sim.addCluster("db1", "db2");
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            sim.addLoad(Duration.ofMillis(200));
            sim.start();
            sim.sleep(Duration.ofSeconds(5));
            sim.server("db2").stopReplication(ReplicationThreads.BOTH);
            sim.sleep(Duration.ofSeconds(1));
            var _ = begin(sim, new Rebuild(sim.key("db2"), sim.key("db1"), ERASE));
            sim.await("the restart", () -> phase(sim, "db2").equals(Optional.of(Phase.RESTARTING)));

            sim.faults().kill("db1");
            sim.sleep(Duration.ofSeconds(20));
            sim.faults().restart("db1", /* isWritable= */ false, 0);

            sim.await("db1 to be writable", sim.server("db1")::isWritable);
            sim.await("db2 to replicate", sim.server("db2")::isReplicating);
        });
    }

    @Test
    void aFormerPrimaryIsRebuiltOnlyAfterTheExport() {
        Simulation.run(sim -> {
            String successor = returnWithErrantTransaction(sim, exports.toString());
            awaitCopying(sim, "db1");
            assertThat(exports).isNotEmptyDirectory();
            assertThat(SimCloning.erasures(sim.server("db1"))).isZero();

            sim.faults().crashLeader(Duration.ofSeconds(10));

            assertEndsAsReplica(sim, "db1", successor);
            assertThat(sim.state().recoveries().serverStatuses().of(sim.key("db1")))
                    .map(ServerStatus::state)
                    .contains(ServerStatus.State.REJOINED);
        });
    }

    @Test
    void aFormerPrimaryIsLeftAloneIfTheExportFails() throws IOException {
        Path file = Files.createFile(exports.resolve("not-a-directory"));
        Simulation.run(sim -> {
            returnWithErrantTransaction(sim, file.resolve("exports").toString());

            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(sim.state().recoveries().serverStatuses().of(sim.key("db1")))
                    .hasValueSatisfying(
                            status -> assertThat(status.flags()).contains(ServerStatus.Flag.REJOIN_REFUSED));
            assertThat(SimCloning.erasures(sim.server("db1"))).isZero();
        });
    }

    @Test
    void anAutomaticRebuildGivesUpAfterThreeAttempts() {
        Simulation.run(sim -> {
            returnWithErrantTransaction(sim, exports.toString());
            sim.hooks().fail(HookPoint.COPY);

            sim.sleep(LONGER_THAN_ANY_RETRY);

            assertThat(phase(sim, "db1")).contains(Phase.FAILED);
            assertThat(sim.hooks().runs())
                    .filteredOn(run -> run.point() == HookPoint.COPY)
                    .hasSize(PendingCopy.MAX_ATTEMPTS);
            assertThat(sim.server("db1").source()).isEmpty();
        });
    }

    /** The clone is so short that the server's last record still shows it writable. */
    @Test
    void aServerWithAnUnfinishedCopyIsNeverMadeWritable() {
        Simulation.run(sim -> {
            sim.network().setCloneTime(Duration.ofMillis(300));
            sim.configure(RecoveryKeys.RECOVER_NON_WRITEABLE_MASTER, true);
            start(sim, Flavor.MYSQL);
            sim.network().addServer("db4", Flavor.MYSQL);
            sim.commit(new FleetChange.Discover(new TreeSet<>(Set.of(sim.key("db4")))));
            sim.sleep(Duration.ofSeconds(2));
            for (int attempt = 0; attempt < 20; attempt++) {
                sim.faults()
                        .onStatement(
                                RoleChangeScript.on("db4", Statement.Kind.CHANGE_SOURCE)
                                        .or(RoleChangeScript.on("db4", Statement.Kind.CHANGE_CHANNEL)),
                                StatementOutcome.FAIL);
            }

            var _ = beginAdding(sim);
            sim.await("the start of the copy", sim.server("db4")::isReadOnly);

            assertThat(sim.waitUntil(sim.server("db4")::isWritable, LONGER_THAN_ANY_RETRY))
                    .isFalse();
        });
    }
}
