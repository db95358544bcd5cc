package io.quorate.control.act.recovery.run.takeover;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.run.takeover.TakeoverFixture.result;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.TestPermits;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.ReplicationCompatibility;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.takeover.TakeoverRequest;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.BusyClient;
import io.quorate.model.ClusterFilter;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.service.api.WriteOutage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TakeoverTest {

    private static final String TOPOLOGY = """
            db1 primary gtid=1-905
            + db2 gtid=1-900
            + db3 gtid=1-905
            + db4 gtid=1-903
            """;

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final TakeoverFixture fixture = newFixture(TOPOLOGY);

    private static TakeoverFixture newFixture(String topologyText) {
        TakeoverFixture fixture = new TakeoverFixture(EXECUTOR, topologyText);
        fixture.tasks = new ShortSleepTasks(fixture.tasks);
        return fixture;
    }

    @Test
    void thePrimaryAndTheTargetSwapRolesAndTheOtherReplicasFollow() {
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));

        assertThat(result.errors()).isEmpty();
        assertThat(result.isSuccessful()).isTrue();
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.method()).isEqualTo("MasterRecoveryGTID");
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(fixture.servers.server("db2").isWritable()).isTrue();
        assertThat(fixture.sourceOf("db2")).isEmpty();
        for (String host : List.of("db1", "db3", "db4")) {
            assertThat(fixture.sourceOf(host)).contains(key("db2"));
            assertThat(fixture.servers.server(host).isReplicating()).isTrue();
        }
        assertThat(fixture.servers.server("db2").executed())
                .isEqualTo(fixture.servers.server("db1").executed());
        assertThat(fixture.timeline())
                .anyMatch(step -> step.matches("db2:3306 is writable, after a read-only window of \\d+ ms"))
                .contains("takeover finished");
        RecoveryHistory history = fixture.log.state().recoveries();
        RecoveryRecord takeover = history.recoveries().get(0);
        assertThat(takeover.needsAcknowledgement()).isFalse();
        assertThat(WriteOutage.of(takeover, history.steps())).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"db1, listBusyClients", "db1, tryConnecting", "db2, hasReplicationPrivilege"})
    void aCheckThatCannotBeMadeRefusesTheTakeover(String host, String call) {
        fixture.servers.server(host).failOn(call, ProbeFailure.Kind.TIMEOUT);

        assertThat(fixture.switchTo("db2")).isNotInstanceOf(RecoveryOutcome.Completed.class);
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
    }

    @Test
    void aRunningPrimaryMustConfirmThatItIsStillReadOnly() {
        FakeServer primary = fixture.servers.server("db1");
        primary.beforeCall(
                "setReadOnly",
                () -> fixture.servers.server("db2").beforeCall("awaitExecuted", () -> {
                    primary.failOn("readStatus", ProbeFailure.Kind.TOO_MANY_CONNECTIONS);
                    Awaitility.await().until(fixture.tasks.deadline(Duration.ofMillis(150))::isExpired);
                }));

        assertThat(result(fixture.switchTo("db2")).successor()).isEmpty();
        assertThat(fixture.servers.server("db2").isWritable()).isFalse();
    }

    @Test
    void aRollbackWaitsUntilItCanRuleOutARestart() {
        FakeServer primary = fixture.servers.server("db1");
        fixture.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.SERVER_ERROR);
        List<Boolean> writableAtSecondAttempt = new ArrayList<>();
        fixture.servers.server("db2").beforeCall("setReadOnly", () -> {
            primary.failOn("probe", ProbeFailure.Kind.TIMEOUT);
            primary.beforeCall(
                    "probe",
                    () -> primary.beforeCall("probe", () -> {
                        writableAtSecondAttempt.add(primary.isWritable());
                        primary.stopFailing("probe");
                    }));
        });

        fixture.switchTo("db2");

        assertThat(writableAtSecondAttempt).containsExactly(false);
        assertThat(primary.isWritable()).isTrue();
    }

    @Test
    void theClusterDomainPointsToTheTarget() {
        fixture.switchTo("db2");
        assertThat(fixture.log.state().registrations().hostAttributes().get(Registrations.NO_HOST))
                .hasEntrySatisfying(
                        TakeoverFixture.CLUSTER_DOMAIN,
                        attribute -> assertThat(attribute.value()).isEqualTo("db2:3306"));
    }

    @Test
    void aTakeoverNeitherBlocksLaterRecoveriesNorDowntimesAServer() {
        fixture.switchTo("db2");
        RecoveryRecord record = fixture.latestRecovery();
        assertThat(record.kind()).isEqualTo(RecoveryKind.TAKEOVER);
        assertThat(record.failure().commandHint()).isEqualTo("graceful-master-takeover");
        assertThat(record.activeUntil()).isEqualTo(record.ended().orElseThrow());
        assertThat(record.hasPendingHooks()).isFalse();
        assertThat(fixture.log.state().recoveries().detections()).isEmpty();
        assertThat(fixture.log.state().metadata().downtimes()).isEmpty();
        assertThat(fixture.log.state().keyValues().pairs()).containsEntry("mysql/master/orders", "db2:3306");
        assertThat(fixture.log.changeTypes())
                .startsWith("PutEntry", "RemoveEntry", "RegisterRecovery", "RecordIntent")
                .endsWith("MarkHooksPending", "ResolveRecovery", "CompleteHooks");
    }

    @Test
    void hooksRunInOrderWithoutTheFailureDetectionHook() {
        fixture.switchTo("db2");
        assertThat(fixture.hookPointsRun)
                .containsExactly(
                        HookPoint.PRE_GRACEFUL_TAKEOVER,
                        HookPoint.PRE_FAILOVER,
                        HookPoint.POST_TAKE_PRIMARY,
                        HookPoint.POST_PRIMARY_FAILOVER,
                        HookPoint.POST_FAILOVER,
                        HookPoint.POST_GRACEFUL_TAKEOVER);
        assertThat(fixture.hookContexts)
                .hasEntrySatisfying(
                        HookPoint.PRE_GRACEFUL_TAKEOVER,
                        context -> assertThat(context.successor().map(successor -> successor.instance()))
                                .contains(key("db2")));
    }

    @ParameterizedTest
    @CsvSource({"PRE_GRACEFUL_TAKEOVER, false", "PRE_FAILOVER, true"})
    void aVetoByAPreHookChangesNothing(HookPoint point, boolean runsUnsuccessfulFailoverHook) {
        fixture.setHook(point, "echo not tonight; exit 3");
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors()).singleElement().asString().startsWith("vetoed by " + point.key());
        assertThat(result.participants()).isEmpty();
        assertThat(fixture.servers.server("db1").calls()).noneMatch(call -> call.startsWith("setReadOnly"));
        assertThat(fixture.sourceOf("db3")).contains(key("db1"));
        assertThat(fixture.hookPointsRun.contains(HookPoint.POST_UNSUCCESSFUL_FAILOVER))
                .isEqualTo(runsUnsuccessfulFailoverHook);
    }

    @Test
    void aRefusedTakeoverReturnsItsObstaclesAndRegistersNothing() {
        fixture.servers
                .server("db1")
                .setBusyClients(List.of(new BusyClient(12, "app@web", BusyClient.Activity.TABLE_LOCKS, Duration.ZERO)));
        assertThat(fixture.switchTo("db2"))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.refusals())
                                .singleElement()
                                .satisfies(obstacle ->
                                        assertThat(obstacle.reason()).contains("holds table locks")));
        assertThat(fixture.log.changeTypes()).isEmpty();
    }

    @Test
    void aDryRunShowsEachStatementAndChangesNothing() {
        RecoveryOutcome outcome = fixture.runTakeover(
                new TakeoverRequest(Optional.empty(), /* mayChooseTarget= */ true, /* startsOldPrimary= */ true),
                /* isDryRun= */ true);
        assertThat(outcome).isInstanceOfSatisfying(RecoveryOutcome.Previewed.class, previewed -> {
            assertThat(previewed.preview().operation())
                    .startsWith("db2:3306 takes over from db1:3306 (db2:3306 is the best replica by ");
            assertThat(previewed.preview().risks()).noneMatch(risk -> risk.contains("best replica"));
            assertThat(previewed.preview().lines())
                    .anySatisfy(line -> assertThat(line.statements()).contains("SET GLOBAL super_read_only = 1"));
            assertThat(previewed.preview().tree()).startsWith("db2:3306");
        });
        assertThat(fixture.log.changeTypes()).isEmpty();
        assertThat(fixture.servers.server("db3").calls()).doesNotContain("stop BOTH");
    }

    // Failures and rollbacks.

    @Test
    void aTargetThatDoesNotCatchUpCausesAFullRollback() {
        fixture.servers
                .server("db1")
                .beforeCall(
                        "setReadOnly",
                        () -> fixture.servers.server("db2").failOn("awaitExecuted", ProbeFailure.Kind.SERVER_ERROR));
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors().get(0))
                .startsWith("the takeover was rolled back: db2:3306: wait until it has executed")
                .contains("db1:3306 is writable again after");
        assertRolledBack();
        assertThat(fixture.hookPointsRun).endsWith(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
    }

    @Test
    void aTargetThatLacksTransactionsStaysReadOnlyEvenIfTheGtidWaitSucceeds() {
        fixture.servers.server("db2").pauseApplier();
        fixture.servers.server("db2").makeGtidWaitsAlwaysSucceed();
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors().get(0)).contains(":901-905");
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
        assertThat(fixture.servers.server("db2").isWritable()).isFalse();
    }

    @Test
    void aTargetThatHangsDuringTheWriteOutageCausesARollback() {
        FakeServer target = fixture.servers.server("db2");
        CompletableFuture<Void> hangReleased = new CompletableFuture<>();
        Runnable hangAfterCatchUp =
                () -> target.beforeCall("awaitExecuted", () -> target.beforeCall("readStatus", hangReleased::join));
        fixture.servers.server("db1").beforeCall("setReadOnly", hangAfterCatchUp);
        try {
            assertThat(result(fixture.switchTo("db2")).successor()).isEmpty();
        } finally {
            hangReleased.complete(null);
        }
        assertRolledBack();
    }

    @Test
    void aTargetThatCannotBeMadeWritableCausesARollback() {
        fixture.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.SERVER_ERROR);
        assertThat(result(fixture.switchTo("db2")).isSuccessful()).isFalse();
        assertRolledBack();
    }

    @Test
    void thePrimaryEndsUpWritableIfItsStatusQueryFailsAfterSetReadOnly() {
        fixture.servers
                .server("db1")
                .beforeCall(
                        "setReadOnly",
                        () -> fixture.servers.server("db1").failOn("readStatus", ProbeFailure.Kind.SERVER_ERROR));
        assertThat(result(fixture.switchTo("db2")).isSuccessful()).isFalse();
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
        assertThat(fixture.servers.server("db2").isWritable()).isFalse();
    }

    @Test
    void aTimeoutWhileMakingTheTargetWritableCausesARollback() {
        fixture.servers
                .server("db2")
                .beforeCall(
                        "setReadOnly",
                        () -> fixture.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT));
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertRolledBack();
    }

    @Test
    void writesAreNotStoppedIfASiblingCannotBeMoved() {
        fixture.servers
                .server("db4")
                .beforeCall(
                        "changeSource",
                        () -> fixture.servers.server("db4").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR));
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));
        assertThat(result.errors().get(0)).startsWith("not all replicas could be moved: db4:3306");
        assertThat(fixture.servers.server("db1").calls()).noneMatch(call -> call.startsWith("setReadOnly"));
        assertThat(fixture.sourceOf("db3")).contains(key("db1"));
    }

    @Test
    void aFailureAfterThePromotionIsReportedAndNothingIsUndone() {
        fixture.servers.server("db1").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR);
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.errors()).first().asString().startsWith("db1:3306: replicate from db2:3306, by GTID");
        assertThat(result.lostReplicas()).containsExactly(key("db1"));
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
    }

    /** Another takeover or an operator can set the primary read-only while a slow hook runs. */
    @Test
    void aTakeoverFailsIfThePrimaryBecomesReadOnlyDuringAHook() {
        fixture.actionsBeforeHook.put(HookPoint.PRE_FAILOVER, () -> {
            try (ServerWriter connection = fixture.servers.forChanges(key("db1"), TestClaims.CLAIM)) {
                connection.setReadOnly(/* withSuperReadOnly= */ false, Duration.ofSeconds(30));
            } catch (ServerException e) {
                throw new AssertionError(e);
            }
        });
        RecoveryRecord.Result result = result(fixture.switchTo("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors()).anyMatch(error -> error.contains("db1:3306 became read-only meanwhile"));
        assertThat(fixture.servers.server("db2").isWritable()).isFalse();
        assertThat(fixture.sourceOf("db3")).contains(key("db1"));
    }

    private void assertRolledBack() {
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
        assertThat(fixture.servers.server("db2").isWritable()).isFalse();
        for (String replica : List.of("db2", "db3", "db4")) {
            assertThat(fixture.sourceOf(replica)).contains(key("db1"));
            assertThat(fixture.servers.server(replica).isReplicating()).isTrue();
        }
        assertThat(fixture.latestRecovery().isRunning()).isFalse();
        assertThat(fixture.latestRecovery()
                        .isActiveAt(fixture.latestRecovery().ended().orElseThrow()))
                .isFalse();
    }

    // Leader changes.

    @ParameterizedTest(name = "the leader dies before {1} on {0}")
    @CsvSource({
        "db3, changeSource, db1",
        "db1, setReadOnly, db1",
        "db2, awaitExecuted, db1",
        "db2, stop, db2",
        "db2, reset, db2",
        "db1, changeSource, db2",
        "db1, start, db2",
    })
    void theNextLeaderRollsForwardOrBack(String server, String call, String expectedPrimary) {
        fixture.servers.server(server).beforeCall(call, fixture.log::loseQuorum);
        RecoveryOutcome outcome = fixture.switchTo("db2");
        assertThat(outcome).isNotInstanceOf(RecoveryOutcome.Previewed.class);

        resume(fixture, fixture.topology);
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(fixture.servers.server(expectedPrimary).isWritable()).isTrue();
        for (String host : List.of("db1", "db2", "db3", "db4")) {
            if (!host.equals(expectedPrimary)) {
                assertThat(fixture.sourceOf(host)).as("source of " + host).contains(key(expectedPrimary));
            }
        }
        assertThat(fixture.log.state().recoveries().recoveries()).noneMatch(RecoveryRecord::isRunning);
    }

    /** With the default settings, db3 could not be moved back below db1, which runs a newer version. */
    @Test
    void aResumedTakeoverUsesTheConfiguredOperationSettings() {
        TakeoverFixture mixedVersions = new TakeoverFixture(EXECUTOR, """
                db1 primary gtid=1-9 version=8.4.0
                + db2 gtid=1-9 version=8.4.0
                + db3 gtid=1-9 version=8.0.31
                """);
        OperationPolicy defaults = OperationPolicy.DEFAULTS;
        mixedVersions.operationPolicy = new OperationPolicy(
                new ReplicationCompatibility(false, Duration.ofSeconds(20), true),
                defaults.thresholds(),
                defaults.maxConcurrency(),
                defaults.replicaTimeout(),
                defaults.catchUpTimeout(),
                defaults.semiSync(),
                defaults.useSuperReadOnly(),
                defaults.isExcludedFromPromotion(),
                defaults.pseudoGtidSettings(),
                defaults.ranking(),
                defaults.movesScheduledEvents(),
                anyPrimary -> false);
        mixedVersions.servers.server("db1").beforeCall("setReadOnly", mixedVersions.log::loseQuorum);
        mixedVersions.switchTo("db2");
        assertThat(mixedVersions.sourceOf("db3")).contains(key("db2"));

        resume(mixedVersions, mixedVersions.topology);
        assertThat(mixedVersions.sourceOf("db3")).contains(key("db1"));
    }

    @Test
    void aNodeThatStopsLeavesTheTakeoverToTheNextLeader() {
        fixture.servers.server("db2").beforeCall("stop", fixture.runner()::stop);
        assertThat(fixture.switchTo("db2")).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(fixture.latestRecovery().isRunning()).isTrue();
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
    }

    @Test
    void aTakeoverIsCompletedAfterAnInternalError() {
        AtomicBoolean mustFail = new AtomicBoolean();
        fixture.tasks = new ThreadTasks(
                task -> {
                    if (mustFail.getAndSet(false)) {
                        throw new IllegalStateException("a bug");
                    }
                    EXECUTOR.execute(task);
                },
                InstantSource.system());
        fixture.servers.server("db2").beforeCall("setReadOnly", () -> mustFail.set(true));
        assertThat(TakeoverFixture.result(fixture.switchTo("db2")).successor()).contains(key("db2"));
        assertThat(fixture.sourceOf("db1")).contains(key("db2"));
    }

    /** The node regains its leader lease only after the step that sets the primary read-only was refused. */
    @Test
    void aForcedFailoverIsInterruptedIfTheLeaseIsLostBeforeThePrimaryIsSetReadOnly() {
        fixture.actionsBeforeHook.put(HookPoint.PRE_FAILOVER, () -> fixture.log.announceUnconfirmedLeadership(7));
        fixture.servers.server("db1").beforeCall("readBinlogEnd", fixture.log::confirmLeadership);
        assertThat(fixture.forceFailover("force-master-failover", Optional.empty(), /* isDryRun= */ false))
                .isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(fixture.servers.server("db2").isWritable()).isFalse();
        assertThat(fixture.latestRecovery().isRunning()).isTrue();
    }

    @Test
    void anExceptionDuringShutdownLeavesTheTakeoverToTheNextLeader() {
        AtomicBoolean isShutDown = new AtomicBoolean();
        fixture.tasks = new ThreadTasks(
                task -> {
                    if (isShutDown.get()) {
                        throw new RejectedExecutionException("the node is stopping");
                    }
                    EXECUTOR.execute(task);
                },
                InstantSource.system());
        fixture.servers.server("db2").beforeCall("setReadOnly", () -> {
            fixture.runner().stop();
            isShutDown.set(true);
        });
        assertThat(fixture.switchTo("db2")).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(fixture.latestRecovery().isRunning()).isTrue();
    }

    private static TakeoverFixture twoServers(String primaryKeywords, String targetKeywords) {
        return newFixture("db1 primary gtid=1-9 " + primaryKeywords + "\n+ db2 gtid=1-9 " + targetKeywords + "\n");
    }

    @Test
    void aRollbackReEnablesScheduledEventsOnThePrimary() {
        TakeoverFixture twoServers = twoServers("runs-event=job", "has-event=job");
        twoServers.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.SERVER_ERROR);
        assertThat(result(twoServers.switchTo("db2")).successor()).isEmpty();
        assertThat(twoServers.servers.server("db1").calls())
                .containsSubsequence("disableEvents [app.job]", "enableEvents [app.job]");
        assertThat(twoServers.servers.server("db2").calls()).doesNotContain("enableEvents [app.job]");
    }

    @ParameterizedTest
    @CsvSource({"db1, setReadOnly, db1", "db2, reset, db2"})
    void theNextLeaderEnablesTheScheduledEventsThatTheTakeoverWasMoving(String server, String call, String primary) {
        TakeoverFixture twoServers = twoServers("handed-over-event=job has-event=retired", "has-event=job");
        twoServers.servers.server(server).beforeCall(call, twoServers.log::loseQuorum);
        twoServers.switchTo("db2");
        resume(twoServers, twoServers.topology);
        assertThat(twoServers.servers.server(primary).calls()).contains("enableEvents [app.job]");
    }

    @ParameterizedTest
    @CsvSource({
        "runs-event=job, has-event=other",
        "runs-event=job, has-event=job event-access=READ",
        "semi-sync-active clients=1, read-only",
        "semi-sync-active clients=1, semi-sync-plugins semi-sync-timeout=3600s"
    })
    void aTakeoverIsRefusedIfEventsOrSemiSyncCannotMoveToTheTarget(String primaryKeywords, String targetKeywords) {
        TakeoverFixture twoServers = twoServers(primaryKeywords, targetKeywords);
        assertThat(twoServers.switchTo("db2"))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.refusals()).hasSize(1));
        assertThat(twoServers.log.changeTypes()).isEmpty();
    }

    @Test
    void aFailoverGivesTheSuccessorTheScheduledEventsAndTheStricterSemiSyncSettings() {
        TakeoverFixture cluster = twoServers(
                "runs-event=job semi-sync-active clients=2 semi-sync-timeout=3600s",
                "has-event=job semi-sync-replica\n+ db3 gtid=1-9 semi-sync-replica");
        cluster.forceFailover("force-master-takeover", Optional.of("db2"), /* isDryRun= */ false);
        assertThat(cluster.servers.server("db2").calls())
                .contains(
                        "enableEvents [app.job]",
                        "configureSemiSync " + new SemiSyncSettings(Duration.ofHours(1), 1, true, true));
    }

    /** Resumes the takeover on a new leader, which sees the old primary's cluster as {@code knownTopology}. */
    private static void resume(TakeoverFixture fixture, Topology knownTopology) {
        fixture.log.becomeLeader(9);
        List<RecoveryRecord> interrupted =
                fixture.log.state().recoveries().running().stream().toList();
        assertThat(interrupted).hasSize(1);
        assertThat(fixture.runner().start(RecoveryRequest.resuming("uid-2", interrupted.get(0), knownTopology)))
                .succeedsWithin(Duration.ofSeconds(60))
                .isInstanceOf(RecoveryOutcome.Completed.class);
    }

    /** Once its replication is reset, the target looks like the primary of a separate cluster. */
    @ParameterizedTest
    @ValueSource(strings = {TOPOLOGY, "db1 primary gtid=1-905\n+ db2 gtid=1-900\n"})
    void theNextLeaderFindsATargetWhoseReplicationWasReset(String topologyText) {
        TakeoverFixture resetTargetFixture = newFixture(topologyText);
        resetTargetFixture.servers.server("db2").beforeCall("reset", resetTargetFixture.log::loseLeadership);
        resetTargetFixture.switchTo("db2");
        assertThat(resetTargetFixture.sourceOf("db2")).isEmpty();
        resume(resetTargetFixture, Topologies.parse("db1 primary gtid=1-905"));
        assertThat(resetTargetFixture.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(resetTargetFixture.sourceOf("db1")).contains(key("db2"));
        assertThat(resetTargetFixture.servers.server("db1").isReplicating()).isTrue();
    }

    @Test
    void theNextLeaderRetriesMakingThePrimaryWritable() {
        fixture.servers.server("db2").beforeCall("awaitExecuted", fixture.log::loseLeadership);
        fixture.switchTo("db2");
        FakeServer primary = fixture.servers.server("db1");
        setPrimaryReadOnly(primary);
        primary.failOn("setReadOnly", ProbeFailure.Kind.REFUSED);
        primary.beforeCall(
                "setReadOnly", () -> primary.beforeCall("setReadOnly", () -> primary.stopFailing("setReadOnly")));
        resume(fixture, fixture.topology);
        assertThat(primary.isWritable()).isTrue();
    }

    private void setPrimaryReadOnly(FakeServer primary) {
        try (ServerWriter connection = fixture.servers.forChanges(key("db1"), TestClaims.CLAIM)) {
            connection.setReadOnly(/* withSuperReadOnly= */ false, Duration.ofSeconds(30));
        } catch (ServerException e) {
            throw new AssertionError(e);
        }
        assertThat(primary.isWritable()).isFalse();
    }

    /**
     * If the lease lapses only briefly, no new leader is elected, so this node must itself make the old primary a
     * replica.
     */
    @Test
    void aNodeThatRegainsItsLeaseFinishesTheTakeover() {
        fixture.tasks = new ThreadTasks(EXECUTOR, InstantSource.system());
        fixture.servers.server("db2").beforeCall("stop", () -> {
            fixture.log.loseLeadership();
            CompletableFuture.delayedExecutor(700, TimeUnit.MILLISECONDS).execute(() -> fixture.log.becomeLeader(7));
        });
        fixture.switchTo("db2");
        assertThat(fixture.latestRecovery().isRunning()).isFalse();
        assertThat(fixture.latestRecovery().successor()).contains(key("db2"));
        assertThat(fixture.sourceOf("db1")).as("%s", fixture.timeline()).contains(key("db2"));
        assertThat(fixture.servers.server("db1").isReplicating()).isTrue();
    }

    @Test
    void aFormerLeaderKeepsThePrimaryReadOnlyIfTheTargetIsAlreadyWritable() {
        fixture.servers.server("db1").beforeCall("setReadOnly", () -> {
            fixture.log.loseLeadership();
            try (ServerWriter connection = fixture.servers.forChanges(key("db2"), TestClaims.CLAIM)) {
                connection.makeWritable(TestPermits.WRITE);
            } catch (ServerException e) {
                throw new AssertionError(e);
            }
        });
        fixture.switchTo("db2");
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(fixture.servers.server("db2").isWritable()).isTrue();
    }

    @Test
    void aRunningTakeoverBlocksOtherRecoveriesEvenIfTheBlockPeriodIsZero() {
        fixture.recoveryPolicy = withScope(
                RecoveryPolicy.DEFAULT,
                new RecoveryPolicy.Scope(ClusterFilter.NONE, ClusterFilter.NONE, Duration.ZERO, Duration.ZERO, false));
        List<Boolean> blocksOtherRecoveries = new ArrayList<>();
        fixture.actionsBeforeHook.put(
                HookPoint.PRE_FAILOVER,
                () -> blocksOtherRecoveries.add(
                        fixture.latestRecovery().mayBlockAt(Instant.now().plusSeconds(60))));
        fixture.switchTo("db2");
        assertThat(blocksOtherRecoveries).containsExactly(true);
        assertThat(fixture.latestRecovery().mayBlockAt(Instant.now())).isFalse();
    }

    @Test
    void aFormerLeaderStillMakesThePrimaryWritableAgain() {
        fixture.servers.server("db1").beforeCall("setReadOnly", fixture.log::loseLeadership);
        assertThat(fixture.switchTo("db2")).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
        assertThat(fixture.servers.server("db2").isWritable()).isFalse();
        assertThat(fixture.latestRecovery().isRunning()).isTrue();
    }

    // Forced failovers.

    @Test
    void aForcedTakeoverSetsAReachablePrimaryReadOnly() {
        RecoveryRecord.Result result =
                result(fixture.forceFailover("force-master-takeover", Optional.of("db4"), /* isDryRun= */ false));
        assertThat(result.successor()).contains(key("db4"));
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(fixture.servers.server("db4").isWritable()).isTrue();
        assertThat(fixture.latestRecovery().failure().commandHint()).isEqualTo("force-master-takeover");
        assertThat(fixture.latestRecovery().kind()).isEqualTo(RecoveryKind.PRIMARY);
    }

    /**
     * The replication group would elect a new primary, which would accept writes at the same time as the promoted
     * replica.
     */
    @Test
    void aForcedFailoverIsRefusedIfThePrimaryIsInALiveReplicationGroup() {
        TakeoverFixture replicationGroup = new TakeoverFixture(EXECUTOR, "db1 group=g\n+ db2 group=g\n+ db3\n");
        assertThat(replicationGroup.forceFailover("force-master-failover", Optional.empty(), /* isDryRun= */ false))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.refusals().get(0).reason())
                                .isEqualTo(
                                        "db1:3306 is in a replication group with db2:3306, and the group elects its own"
                                                + " primary"));
        assertThat(replicationGroup.servers.server("db1").isWritable()).isTrue();
    }

    @Test
    void aFailedForcedFailoverMakesThePrimaryWritableAgain() {
        for (String replica : List.of("db2", "db3", "db4")) {
            fixture.servers.server(replica).failOn("stop", ProbeFailure.Kind.SERVER_ERROR);
        }
        RecoveryRecord.Result result =
                result(fixture.forceFailover("force-master-failover", Optional.empty(), /* isDryRun= */ false));
        assertThat(result.successor()).isEmpty();
        assertThat(fixture.servers.server("db1").isWritable()).isTrue();
    }

    @Test
    void aForcedFailoverChoosesASuccessorIfNoneIsDesignated() {
        RecoveryRecord.Result result =
                result(fixture.forceFailover("force-master-failover", Optional.empty(), /* isDryRun= */ false));
        assertThat(result.successor()).isPresent();
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
    }

    @Test
    void theDesignatedServerMustBeADirectReplica() {
        assertThat(fixture.forceFailover("force-master-takeover", Optional.of("db9"), /* isDryRun= */ false))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.refusals().get(0).reason())
                                .startsWith("Invalid designated instance: db9:3306"));
    }

    @Test
    void aRequestWithAPlanIdIsRefusedIfThePlanHasChanged() {
        RecoveryOutcome previewed =
                fixture.forceFailover("force-master-takeover", Optional.of("db4"), /* isDryRun= */ true);
        String planId = ((RecoveryOutcome.Previewed) previewed).preview().planId();
        assertThat(fixture.forceFailover(
                        "force-master-takeover", Optional.of("db3"), /* isDryRun= */ false, Optional.of(planId)))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused ->
                                assertThat(refused.refusals().get(0).code()).isEqualTo(RefusalCode.TOPOLOGY_CHANGED));
        assertThat(fixture.log.changeTypes()).isEmpty();
        assertThat(result(fixture.forceFailover(
                                "force-master-takeover",
                                Optional.of("db4"),
                                /* isDryRun= */ false,
                                Optional.of(planId)))
                        .successor())
                .contains(key("db4"));
    }

    @Test
    void theFailoverOfAHealthyClusterCanBePreviewed() {
        assertThat(fixture.forceFailover("recover", Optional.empty(), /* isDryRun= */ true))
                .isInstanceOfSatisfying(RecoveryOutcome.Previewed.class, previewed -> {
                    assertThat(previewed.preview().operation())
                            .startsWith("recover of db1:3306 would promote db")
                            .contains(" is chosen: ");
                    assertThat(previewed.preview().risks()).noneMatch(risk -> risk.contains(" is chosen: "));
                    assertThat(previewed.preview().lines())
                            .anySatisfy(line -> assertThat(line.description()).isEqualTo("make it writable"));
                });
        assertThat(fixture.log.changeTypes()).isEmpty();
    }
}
