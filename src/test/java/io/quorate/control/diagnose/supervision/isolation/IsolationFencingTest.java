package io.quorate.control.diagnose.supervision.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.keys.Key;
import io.quorate.config.keys.RecoveryKeys;
import io.quorate.config.keys.Values;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.UncommittedFences;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.reconcile.Reconcilers;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.analysis.AnalysisSettings;
import io.quorate.control.diagnose.policy.ClusterPolicy;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests, on in-memory servers, how a node in data center {@code east} fences an isolated primary, and how the leader
 * later releases the fence.
 */
class IsolationFencingTest {
    private static final String CLUSTER =
            "db1 primary dc=east semi-sync-active\n+ db2 dc=west\n+ db3 dc=north\n+ db4 dc=east";
    private static final InstanceKey PRIMARY = Topologies.key("db1");

    @TempDir
    private Path folder;

    private final FakeLog log = new FakeLog("n1", 7);
    private Topology topology = Topologies.parse(CLUSTER);
    private FakeServers servers = FakeServers.of(topology);
    private Instant now = Topologies.NOW;
    private boolean hasQuorum = true;
    private boolean fencesIsolatedPrimary = true;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "isolated, true, false, db2 db3, east, false",
        "policy off, false, false, db2 db3, east, true",
        "remote replicas answer, true, false, db4, east, true",
        "one remote replica answers, true, false, db2, east, true",
        "quorum is intact, true, true, db2 db3, east, true",
        "primary in another data center, true, false, db2 db3 db4, west, true"
    })
    void fencesOnlyAnIsolatedPrimaryInTheLocalDataCenter(
            String name,
            boolean isFencingEnabled,
            boolean keepsQuorum,
            String unreachableServers,
            String dataCenter,
            boolean staysWritable) {
        fencesIsolatedPrimary = isFencingEnabled;
        IsolationGuard guard = guard(dataCenter);
        guard.tick();
        hasQuorum = keepsQuorum;
        Stream.of(unreachableServers.split(" "))
                .forEach(server -> servers.server(server).makeUnreachable());

        guard.tick();

        assertThat(primary().isWritable()).isEqualTo(staysWritable);
    }

    @ParameterizedTest
    @CsvSource({
        "dc=east refused, true",
        "dc=west refused failing=10s, true",
        "dc=west unreachable failing=60s, true",
        "dc=west unreachable failing=10s, false"
    })
    void doesNotFenceIfTheReplicasWereAlreadyDown(String replicaFlags, boolean staysWritable) {
        topology = Topologies.parse("db1 primary dc=east\n+ db2 " + replicaFlags);
        servers = FakeServers.of(topology);
        IsolationGuard guard = guard("east");
        guard.tick();
        hasQuorum = false;

        guard.tick();

        assertThat(primary().isWritable()).isEqualTo(staysWritable);
    }

    @Test
    void doesNotFenceIfTheReplicasAnswerWithAccessDenied() {
        IsolationGuard guard = guard("east");
        guard.tick();
        hasQuorum = false;
        List.of("db2", "db3").forEach(name -> servers.server(name).failOn("ping", ProbeFailure.Kind.ACCESS_DENIED));

        guard.tick();

        assertThat(primary().isWritable()).isTrue();
    }

    @Test
    void aFailedFenceIsRetried() {
        primary().failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        IsolationGuard guard = isolatePrimary();
        primary().stopFailing("setReadOnly");
        now = now.plusSeconds(2);

        guard.tick();

        assertThat(primary().isWritable()).isFalse();
    }

    @Test
    void theLeaderRestoresSemiSyncAndMakesThePrimaryWritableEvenAfterTheNodeRestarted() {
        isolatePrimary();

        endPartitionAndRestartNode();

        assertThat(primary().calls())
                .containsSubsequence("setReadOnly true", "setSemiSyncSource true", "setReadOnly false");
        assertThat(TestTags.of(log.state())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restoresSemiSyncAsItWasAtTheFenceAndNotAtTheLastProbe(boolean isEnabled) {
        Topology withoutSemiSync = Topologies.parse(CLUSTER.replace(" semi-sync-active", ""));
        if (isEnabled) {
            topology = withoutSemiSync;
        } else {
            servers = FakeServers.of(withoutSemiSync);
        }

        isolatePrimary();
        endPartitionAndRestartNode();

        assertThat(primary().calls().contains("setSemiSyncSource true")).isEqualTo(isEnabled);
        assertThat(primary().isWritable()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"failover", "promotion by SQL", "not the leader", "already read-only", "damaged file"})
    void thePrimaryStaysReadOnlyIfReleasingTheFenceIsUnsafe(String cause) throws Exception {
        if (cause.equals("already read-only")) {
            servers.forChanges(PRIMARY, TestClaims.CLAIM)
                    .setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));
        }
        isolatePrimary();
        switch (cause) {
            case "failover" -> new PastRecoveries(log).addCompleted("db1", "db2");
            case "promotion by SQL" -> promoteBySql();
            case "not the leader" -> log.loseLeadership();
            case "damaged file" -> Files.writeString(fencesFile(), "db1\\:3306=\\uZZ");
            default -> {}
        }

        endPartitionAndRestartNode();

        assertThat(primary().isWritable()).isFalse();
    }

    @Test
    void dropsAFenceRecordIfThePrimaryHasWrittenSinceItWasFenced() throws ServerException {
        servers.forChanges(PRIMARY, TestClaims.CLAIM)
                .setReadOnly(/* withSuperReadOnly= */ true, Duration.ofSeconds(30));
        UncommittedFences.applied(fencesFile()).put(PRIMARY, new IsolationFence("older.000001:4", false));

        endPartitionAndRestartNode();

        assertThat(primary().isWritable()).isFalse();
        assertThat(TestTags.of(log.state())).isEmpty();
    }

    @Test
    void thePrimaryIsUnderAMaintenanceLockWhileItIsMadeWritable() {
        isolatePrimary();
        List<InstanceKey> lockedServers = new ArrayList<>();
        primary()
                .beforeCall(
                        "setReadOnly",
                        () -> lockedServers.addAll(
                                log.state().metadata().maintenances().keySet()));

        endPartitionAndRestartNode();

        assertThat(lockedServers).containsExactly(PRIMARY);
        assertThat(primary().isWritable()).isTrue();
        assertThat(log.state().metadata().maintenances()).isEmpty();
    }

    @Test
    void thePrimaryStaysReadOnlyIfAnOperationLocksItDuringTheReleaseCheck() {
        isolatePrimary();
        primary()
                .beforeCall(
                        "probe",
                        () -> log.propose(new MetadataChange.LockServers(
                                new TreeSet<>(List.of(PRIMARY)), "ann", "clone", now, now.plusSeconds(30))));

        endPartitionAndRestartNode();

        assertThat(primary().isWritable()).isFalse();
        assertThat(TestTags.of(log.state())).containsKey(PRIMARY);
    }

    private void promoteBySql() throws ServerException {
        servers.server("db2").makeReachable();
        ServerWriter replica = servers.forChanges(Topologies.key("db2"), TestClaims.CLAIM);
        replica.stopReplication("", ReplicationThreads.BOTH);
        replica.resetReplication("");
        replica.makeWritable(TestPermits.WRITE);
    }

    private IsolationGuard isolatePrimary() {
        IsolationGuard guard = guard("east");
        guard.tick();
        hasQuorum = false;
        List.of("db2", "db3").forEach(name -> servers.server(name).makeUnreachable());
        guard.tick();
        return guard;
    }

    private void endPartitionAndRestartNode() {
        hasQuorum = true;
        List.of("db2", "db3").forEach(name -> servers.server(name).makeReachable());
        guard("east").tick();
        Reconcilers.of(services(), key -> Optional.of(topology)).tick();
    }

    private IsolationGuard guard(String dataCenter) {
        return new IsolationGuard(
                services(),
                dataCenter,
                () -> List.of(topology),
                () -> Optional.of(Duration.ZERO).filter(age -> hasQuorum),
                fencesFile());
    }

    private Path fencesFile() {
        return folder.resolve("fences");
    }

    private FakeServer primary() {
        return servers.server("db1");
    }

    private RecoveryServices services() {
        Values values = new Values() {
            @Override
            @SuppressWarnings("unchecked") // the key is a flag
            public <T> T get(Key<T> key) {
                return key.equals(RecoveryKeys.FENCE_ISOLATED_PRIMARY)
                        ? (T) Boolean.valueOf(fencesIsolatedPrimary)
                        : Values.DEFAULTS.get(key);
            }
        };
        return new RecoveryServices(
                "n1",
                log,
                servers,
                (point, context, listener) -> HookResult.of(point, List.of()),
                PoliciesFixtures.uniform(
                        new ClusterPolicy(RecoveryPolicy.DEFAULT, AnalysisSettings.DEFAULT, "", "", values)),
                "",
                new ThreadTasks(Runnable::run, () -> now),
                Runnable::run,
                new RecoveryActivity((phase, duration) -> {}),
                failure -> Verdict.allowed(),
                Audit.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorsReadOnlyIsNotUndoneWithTheFence(boolean isFenceInterrupted) {
        if (isFenceInterrupted) {
            primary().failOn("readBinlogEnd", ProbeFailure.Kind.TIMEOUT);
        }
        isolatePrimary();
        primary().stopFailing("readBinlogEnd");
        primary().setReadOnlyByOperator();

        endPartitionAndRestartNode();

        assertThat(primary().isWritable()).isFalse();
        assertThat(TestTags.of(log.state())).doesNotContainKey(PRIMARY);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "16, false"})
    void aFenceThatACrashOfTheNodeHasInterruptedIsReleasedUnlessItIsOld(int minutesLater, boolean isReleased) {
        primary().failOn("readBinlogEnd", ProbeFailure.Kind.TIMEOUT);
        isolatePrimary();
        assertThat(primary().isWritable()).isFalse();
        primary().stopFailing("readBinlogEnd");
        now = now.plus(Duration.ofMinutes(minutesLater));

        endPartitionAndRestartNode();

        assertThat(primary().isWritable()).isEqualTo(isReleased);
        assertThat(primary().calls().contains("setSemiSyncSource true")).isEqualTo(isReleased);
    }
}
