package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.LastResortFixtures.withFilteredReplicasAllowed;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIntermediateSourceFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.run.Incident.result;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.SourceChange;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.tags.TestTags;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.reconcile.Reconciler;
import io.quorate.control.act.reconcile.Reconcilers;
import io.quorate.control.act.recovery.plan.LastResort;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.converge.ConvergenceFixture;
import io.quorate.control.act.recovery.plan.converge.NextAction;
import io.quorate.model.Blockage;
import io.quorate.model.ClusterFilter;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecordEntry.PendingSemiSync;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.State;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.intent.ServerIntent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests recoveries in which a replica is stuck, and the later retries to repoint it. Uses in-memory fake servers. */
class StuckReplicaTest {

    private static final String TOPOLOGY = """
            db1 primary refused gtid=1-905
            + db2 io-error gtid=1-905
            + db3 io-error gtid=1-900
            + db4 io-error gtid=1-903
            """;

    private static final String TWO_REPLICAS_WITH_BACKLOG = """
            db1 primary refused gtid=1-905
            + db2 io-error gtid=1-900 retrieved=1-905
            + db3 io-error gtid=1-900 retrieved=1-905
            """;

    private static final String DEAD_INTERMEDIATE_SOURCE = """
            db1 primary
            + db2 refused
              + db3 io-error gtid=1-905
              + db4 io-error gtid=1-903
              + db5 io-error gtid=1-900
            """;

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    private Incident incident = incident(TOPOLOGY);

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STOP_PENDING")
    void aBlockedMySqlReplicaIsRepointedWithoutStoppingItsSqlThread(Blockage cause) {
        server("db3").blockSqlThread(cause);

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.errors()).isEmpty();
        assertReplicatesFrom("db3", "db2");
        assertThat(server("db3").calls()).doesNotContain("stop BOTH");
    }

    @Test
    void hooksAndPublishingDoNotWaitForAHungStopReplicaStatement() {
        CompletableFuture<Boolean> stopMayFinish = new CompletableFuture<>();
        server("db2").beforeCall("reset", () -> server("db3").beforeCall("stop", stopMayFinish::join));

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.isSuccessful()).isTrue();
        assertThat(result.lostReplicas()).isEmpty();
        assertThat(incident.hookPointsRun).contains(HookPoint.POST_FAILOVER);
        assertThat(incident.log.state().keyValues().pairs()).containsEntry("mysql/master/orders", "db2:3306");
        assertReplicatesFrom("db4", "db2");
        stopMayFinish.complete(true);
        retryUntil("db3", State.REJOINED);
        assertReplicatesFrom("db3", "db2");
    }

    @Test
    void aRejectedStopReplicaIsRetriedByTheNextLeader() {
        server("db2").beforeCall("reset", () -> server("db3").blockSqlThread(Blockage.BACKUP_LOCK));
        assertThat(result(incident.recover()).lostReplicas()).isEmpty();
        incident.log.loseLeadership();
        runOneRetry("db3");
        assertThat(server("db3").source()).contains(key("db1"));

        incident.log.becomeLeader(9);

        retryUntil("db3", State.REJOINED);
        assertReplicatesFrom("db3", "db2");
    }

    @Test
    void noStatementIsSentWhileStopReplicaIsStillRunning() {
        failOverWithDb3RepointPending();
        server("db3").blockSqlThread(Blockage.STOP_PENDING);
        int earlierCallCount = server("db3").calls().size();

        runOneRetry("db3");

        assertThat(server("db3").calls().stream().skip(earlierCallCount)).containsOnly("probe");
        assertThat(status("db3").state()).isEqualTo(State.REPOINT_PENDING);
    }

    @Test
    void aPendingRepointIsSkippedWhileTheReplicaIsInMaintenance() {
        failOverWithDb3RepointPending();
        incident.log.propose(
                new MetadataChange.BeginMaintenance(key("db3"), "dba", "restore", Instant.now(), Optional.empty()));

        runOneRetry("db3");

        assertThat(server("db3").source()).contains(key("db1"));
    }

    @Test
    void aPendingRepointDoesNotOverrideASourceSetByAnOperator() throws ServerException {
        failOverWithDb3RepointPending();
        try (ServerWriter gateway = incident.servers.forChanges(key("db3"), TestClaims.CLAIM)) {
            gateway.stopReplication("", ReplicationThreads.BOTH);
            gateway.changeSource(
                    "", new SourceChange(key("db4"), SourceChange.Positioning.ORACLE_GTID, Optional.empty()));
            gateway.startReplication("", ReplicationThreads.BOTH);
        }

        retryUntil("db3", State.REJOINED);

        assertReplicatesFrom("db3", "db4");
    }

    @Test
    void aPendingRepointDoesNotStartAReplicaThatAnOperatorStopped() {
        incident = incident(TOPOLOGY.replace("db3 io-error", "db3 stopped"));
        failOverWithDb3RepointPending();

        retryUntil("db3", State.REJOINED);

        assertThat(server("db3").source()).contains(key("db2"));
        assertThat(server("db3").isIoThreadRunning()).isFalse();
    }

    /** In the topology text, dbN has server ID N. A commit that waits on db2 is not among db2's executed GTIDs yet. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0-1-905,7-3-1 | 0 | true
            0-1-905,0-3-906 | 0 | true
            0-1-906,7-3-1 | 0 | false
            0-2-906 | 1 | true
            0-2-906 | 0 | false
            0-1-906 | 1 | false
            """)
    void aPendingRepointOnMariaDbAllowsErrantTransactionsButNotExtraOnesFromTheOldPrimary(
            String executed, int waitingCommits, boolean isRepointed) {
        failOverWithDb3RepointPending();
        RecoveryRecord recovery = incident.log
                .state()
                .recoveries()
                .recovery(status("db3").recoveryUid())
                .orElseThrow();
        Topology currentTopology = Topologies.parse("""
                * mariadb
                db1 primary refused gtid=0-1-906
                + db2 gtid=0-1-905 waiting=%d
                + db3 io-error gtid=%s
                """.formatted(waitingCommits, executed));
        ServerIntent entry = ServerIntent.derived(
                        recovery.uid(), recovery.kind(), Optional.of(key("db1")), ServerIntent.Threads.BOTH)
                .withWantedSource(Optional.of(key("db2")));
        assertThat(new ConvergenceFixture(currentTopology).next("db3", entry))
                .isInstanceOf(isRepointed ? NextAction.Run.class : NextAction.NeedsOperator.class);
    }

    @Test
    void aHungReplicaIsNotRepointedIfItResumesAheadOfTheNewPrimary() {
        incident.policy = acceptingLoss(incident.policy);
        server("db2").failOn("readStatus", ProbeFailure.Kind.TIMEOUT);
        assertThat(result(incident.recover()).successor()).contains(key("db4"));
        server("db2").stopFailing("readStatus");

        retryUntil("db2", State.LOST);

        assertThat(server("db2").calls()).containsOnly("readStatus", "probe");
    }

    @ParameterizedTest
    @EnumSource(names = {"TIMEOUT", "SERVER_ERROR"})
    void theSuccessorCatchesUpFromACandidateThatCannotBeStopped(ProbeFailure.Kind failure) {
        incident.hookPointActions.put(HookPoint.FENCING, () -> server("db2").failOn("stop", failure));

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.successor()).contains(key("db4"));
        assertThat(server("db4").executed()).isEqualTo(server("db2").executed());
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"STOP_PENDING", "TABLE_LOCK"})
    void prefersAReplicaThatIsSlowToStopOverABlockedReplica(Blockage cause) {
        incident = incident(TWO_REPLICAS_WITH_BACKLOG);
        server("db2").blockSqlThread(cause);
        failFirstStop(server("db3"));

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.successor()).contains(key("db3"));
        assertThat(server("db2").calls()).noneMatch(call -> call.equals("awaitApplied") || call.equals("stop BOTH"));
    }

    @ParameterizedTest
    @CsvSource({"APPLIER_WAITING, db2", "APPLIER_WAITING, db3", "GLOBAL_READ_LOCK, db3", "BACKUP_LOCK, db3"})
    void promotesTheFirstReplicaToUnblockIfAllAreBlocked(Blockage cause, String unblockedReplica) {
        incident = incident(TWO_REPLICAS_WITH_BACKLOG);
        server("db2").blockSqlThread(cause);
        server("db3").blockSqlThread(cause);
        var _ = CompletableFuture.runAsync(
                () -> {
                    Awaitility.await().until(() -> server(unblockedReplica).blockageCheckCount() > 2);
                    server(unblockedReplica).unblockSqlThread();
                },
                EXECUTOR);

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.successor()).contains(key(unblockedReplica));
        assertThat(result.isSuccessful()).isTrue();
    }

    @Test
    void prefersAReplicaThatIsSlowToStopOverAFilteredReplica() {
        incident = incident("db1 primary refused\n+ db2 io-error filtered\n+ db3 io-error");
        incident.policy = incident.policy.with(
                incident.policy.constraints().with(withFilteredReplicasAllowed(LastResort.DEFAULT, true)));
        failFirstStop(server("db3"));

        assertThat(result(incident.recover()).successor()).contains(key("db3"));
    }

    @Test
    void stopsWaitingForBlockedReplicasWhenTheLeadershipIsLost() {
        incident = incident(TWO_REPLICAS_WITH_BACKLOG);
        server("db2").blockSqlThread(Blockage.APPLIER_WAITING);
        server("db3").blockSqlThread(Blockage.APPLIER_WAITING);
        var _ = CompletableFuture.runAsync(
                () -> {
                    Awaitility.await().until(() -> server("db3").blockageCheckCount() > 2);
                    incident.log.loseLeadership();
                },
                EXECUTOR);

        incident.recover();

        assertThat(server("db3").blockageCheckCount()).isGreaterThan(2);
        assertThat(incident.servers.countWritableReachableServers()).isZero();
    }

    @Test
    void noReplicaIsPromotedIfOnlyABlockedReplicaReceivedTheLastTransactions() {
        incident = incident(TOPOLOGY.replace("db2 io-error gtid=1-905", "db2 io-error gtid=1-900 retrieved=1-905"));
        server("db2").blockSqlThread(Blockage.APPLIER_WAITING);

        assertThat(result(incident.recover()).successor()).isEmpty();

        assertThat(incident.servers.countWritableReachableServers()).isZero();
        assertThat(server("db2").calls()).noneMatch(call -> call.startsWith("changeSource") || call.equals("reset"));
    }

    @ParameterizedTest
    @CsvSource({
        "semi-sync-timeout=1h clients=0, false",
        "semi-sync-timeout=1h clients=1, true",
        "semi-sync-timeout=1h clients=1 wait=2, false",
        "semi-sync-timeout=1h clients=0 no-wait-without-replicas, true",
        "semi-sync-timeout=10s clients=0, true"
    })
    void aFailoverIsUnsuccessfulIfSemiSyncWouldBlockTheNewPrimarysCommits(String semiSync, boolean isSuccessful) {
        incident = incident("db1 primary refused\n+ db2 io-error semi-sync-active " + semiSync);

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.isSuccessful()).isEqualTo(isSuccessful);
        assertThat(result.successor()).contains(key("db2"));
        assertThat(incident.hookPointsRun).contains(HookPoint.POST_PRIMARY_FAILOVER);
        assertThat(server("db2").calls()).doesNotContain("setSemiSyncSource false");
    }

    @Test
    void semiSyncIsNotEnabledForAReplicaThatWillNotAcknowledge() {
        incident = incident("""
                db1 primary refused semi-sync-active gtid=1-905
                + db2 io-error semi-sync-replica gtid=1-905
                + db3 stopped semi-sync-replica gtid=1-900
                """);

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.errors()).anyMatch(error -> error.contains(PendingSemiSync.TAG));
        assertThat(server("db2").calls()).doesNotContain("setSemiSyncSource true");
        assertThat(TestTags.of(incident.log.state()).get(key("db2"))).containsKey(PendingSemiSync.TAG);
    }

    @Test
    void theTagWithPendingSemiSyncSettingsMovesToTheNewPrimary() {
        incident = incident("db1 primary refused\n+ db2 io-error semi-sync-replica");
        String settings = "3600000ms/1/wait_no_replica/AFTER_SYNC";
        incident.log.propose(new MetadataChange.PutTag(key("db1"), PendingSemiSync.TAG, settings));

        result(incident.recover());

        assertThat(TestTags.of(incident.log.state()))
                .containsOnlyKeys(key("db2"))
                .containsValue(new TreeMap<>(Map.of(PendingSemiSync.TAG, settings)));
    }

    @Test
    void delaysThePromotionIfASemiSyncReplicaCannotBeStopped() {
        String topologyText = """
                db1 primary unreachable failing=7s semi-sync-active semi-sync-timeout=1h gtid=1-905
                + db2 io-error semi-sync-replica gtid=1-905
                + db3 io-error semi-sync-replica gtid=1-900
                """;
        incident = incident(topologyText);
        server("db3").failOn("stop", ProbeFailure.Kind.TIMEOUT);
        CompletableFuture<Instant> promotedAt = new CompletableFuture<>();
        server("db2").beforeCall("reset", () -> promotedAt.complete(Instant.now()));
        Instant startedAt = Instant.now();

        incident.recover(RecoveryRequest.automatic(
                Incident.UID,
                incident.failure(),
                Optional.of(RecoveryKind.PRIMARY),
                Topologies.parse(topologyText, startedAt)));

        assertThat(promotedAt.getNow(Instant.MIN)).isAfterOrEqualTo(startedAt.plusSeconds(1));
    }

    @Test
    void aCatchUpEndsAsSoonAsTheSqlThreadFails() {
        server("db3").failOnNextTransaction();

        assertThat(result(incident.recover(incident.forcedRequest(Optional.of("db3"))))
                        .successor())
                .isEmpty();

        assertThat(server("db3").calls())
                .filteredOn(call -> call.startsWith("awaitExecuted"))
                .hasSize(1);
    }

    @Test
    void aFailoverIsUnsuccessfulIfTheSuccessorHasAGlobalReadLock() {
        incident = incident("db1 primary refused\n+ db2 io-error");
        server("db2").blockSqlThread(Blockage.GLOBAL_READ_LOCK);

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.isSuccessful()).isFalse();
    }

    @Test
    void aBlockedReplicaDoesNotReplaceAnIntermediateSource() {
        useIntermediateFailure(DEAD_INTERMEDIATE_SOURCE);
        server("db3").blockSqlThread(Blockage.APPLIER_WAITING);

        assertThat(result(incident.recover()).errors()).isEmpty();

        for (String replica : List.of("db3", "db4", "db5")) {
            assertThat(server(replica).source().orElseThrow()).isNotIn(key("db2"), key("db3"));
        }
    }

    @Test
    void aStuckReplicaOfAnIntermediateSourceIsRepointedLater() {
        useIntermediateFailure(DEAD_INTERMEDIATE_SOURCE + "+ db6\n");
        CompletableFuture<Boolean> stopMayFinish = new CompletableFuture<>();
        server("db3").beforeCall("stop", stopMayFinish::join);

        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.lostReplicas()).isEmpty();
        assertThat(incident.hookPointsRun).contains(HookPoint.POST_INTERMEDIATE_FAILOVER);
        assertReplicatesFrom("db4", "db6");
        stopMayFinish.complete(true);
        retryUntil("db3", State.REJOINED);
        assertReplicatesFrom("db3", "db6");
    }

    private static Incident incident(String topologyText) {
        Incident incident = new Incident(EXECUTOR, topologyText);
        incident.log.propose(new FleetChange.Discover(new TreeSet<>(List.of(key("db2"), key("db3")))));
        return incident;
    }

    private void useIntermediateFailure(String topologyText) {
        incident =
                incident(topologyText).withFailure(RecoveryKind.INTERMEDIATE_SOURCE, "DeadIntermediateMaster", "db2");
        incident.policy = withScope(
                RecoveryPolicy.DEFAULT, withIntermediateSourceFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
    }

    private static void failFirstStop(FakeServer replica) {
        replica.beforeCall("stop", () -> {
            replica.failOn("stop", ProbeFailure.Kind.TIMEOUT);
            replica.beforeCall("readStatus", () -> replica.stopFailing("stop"));
        });
    }

    private void failOverWithDb3RepointPending() {
        server("db3").blockSqlThread(Blockage.STOP_PENDING);
        incident.recover();
        server("db3").unblockSqlThread();
        assertThat(status("db3").state()).isEqualTo(State.REPOINT_PENDING);
    }

    private void runOneRetry(String replica) {
        assertThat(status(replica).state()).isEqualTo(State.REPOINT_PENDING);
        Reconciler reconciler = reconciler();
        reconciler.tick();
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(reconciler::isIdle);
    }

    private Reconciler reconciler() {
        return Reconcilers.of(incident.services(), key -> Optional.empty());
    }

    private void retryUntil(String replica, State expectedState) {
        assertThat(status(replica).state()).isEqualTo(State.REPOINT_PENDING);
        Reconciler reconciler = reconciler();
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            reconciler.tick();
            assertThat(status(replica).state()).as("%s", incident.timeline()).isEqualTo(expectedState);
        });
    }

    private ServerStatus status(String name) {
        return incident.log.state().recoveries().serverStatuses().of(key(name)).orElseThrow();
    }

    private FakeServer server(String name) {
        return incident.servers.server(name);
    }

    private void assertReplicatesFrom(String replica, String source) {
        assertThat(server(replica).source()).as("%s", incident.timeline()).contains(key(source));
        assertThat(server(replica).isReplicating()).isTrue();
    }
}
