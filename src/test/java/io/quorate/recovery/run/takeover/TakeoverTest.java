package io.quorate.recovery.run.takeover;

import static io.quorate.model.Topologies.key;
import static io.quorate.recovery.run.takeover.TakeoverFixture.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.concurrent.ThreadTasks;
import io.quorate.hooks.HookPoint;
import io.quorate.model.BusyClient;
import io.quorate.model.ClusterFilter;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.SemiSyncSettings;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.mysql.ServerGateway;
import io.quorate.mysql.sql.ServerException;
import io.quorate.operations.plan.OperationPolicy;
import io.quorate.operations.plan.RefusalCode;
import io.quorate.operations.plan.ReplicationCompatibility;
import io.quorate.operations.run.FakeServer;
import io.quorate.recovery.plan.RecoveryPolicy;
import io.quorate.recovery.plan.takeover.TakeoverRequest;
import io.quorate.recovery.run.RecoveryOutcome;
import io.quorate.recovery.run.RecoveryRequest;
import io.quorate.statemachine.Registrations;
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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TakeoverTest {

    private static final String DRAWING = """
            db1 primary gtid=1-905
            + db2 gtid=1-900
            + db3 gtid=1-905
            + db4 gtid=1-903
            """;

    private static final ExecutorService BLOCKING = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        BLOCKING.shutdownNow();
    }

    private final TakeoverFixture handover = fixture(DRAWING);

    private static TakeoverFixture fixture(String drawing) {
        TakeoverFixture fixture = new TakeoverFixture(BLOCKING, drawing);
        fixture.tasks = new ShortSleepTasks(fixture.tasks);
        return fixture;
    }

    @Test
    void thePrimaryAndTheTargetSwapRolesAndTheOtherReplicasFollow() {
        RecoveryRecord.Result result = result(handover.to("db2"));

        assertThat(result.errors()).isEmpty();
        assertThat(result.isSuccessful()).isTrue();
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.method()).isEqualTo("MasterRecoveryGTID");
        assertThat(handover.servers.writableAndUp()).isEqualTo(1);
        assertThat(handover.servers.server("db2").isWritable()).isTrue();
        assertThat(handover.sourceOf("db2")).isEmpty();
        for (String other : List.of("db1", "db3", "db4")) {
            assertThat(handover.sourceOf(other)).contains(key("db2"));
            assertThat(handover.servers.server(other).isReplicating()).isTrue();
        }
        assertThat(handover.servers.server("db2").executed())
                .isEqualTo(handover.servers.server("db1").executed());
        assertThat(handover.steps())
                .anyMatch(step -> step.matches("db2:3306 is writable; writes were unavailable for \\d+ ms"))
                .anyMatch(step -> step.startsWith("takeover finished, "));
    }

    @Test
    void theClusterDomainPointsToTheTarget() {
        handover.to("db2");
        assertThat(handover.log.state().registrations().hostAttributes().get(Registrations.NO_HOST))
                .hasEntrySatisfying(
                        TakeoverFixture.CLUSTER_DOMAIN,
                        attribute -> assertThat(attribute.value()).isEqualTo("db2:3306"));
    }

    @Test
    void itIsRecordedAsItsOwnKindBlocksNothingAfterwardsAndGivesNobodyADowntime() {
        handover.to("db2");
        RecoveryRecord record = handover.record();
        assertThat(record.kind()).isEqualTo(RecoveryKind.TAKEOVER);
        assertThat(record.failure().commandHint()).isEqualTo("graceful-master-takeover");
        assertThat(record.activeUntil()).isEqualTo(record.ended().orElseThrow());
        assertThat(record.owesHooks()).isFalse();
        assertThat(handover.log.state().recoveries().detections()).isEmpty();
        assertThat(handover.log.state().notes().downtimes()).isEmpty();
        assertThat(handover.log.state().keyValues().pairs()).containsEntry("mysql/master/orders", "db2:3306");
        assertThat(handover.log.kinds())
                .startsWith("PutTag", "DeleteTag", "RegisterRecovery", "RecordIntent")
                .endsWith("MarkHooksPending", "ResolveRecovery", "CompleteHooks");
    }

    @Test
    void hooksRunInTheirOrderAndNoFailureIsAnnounced() {
        handover.to("db2");
        assertThat(handover.points)
                .containsExactly(
                        HookPoint.PRE_GRACEFUL_TAKEOVER,
                        HookPoint.PRE_FAILOVER,
                        HookPoint.POST_TAKE_PRIMARY,
                        HookPoint.POST_PRIMARY_FAILOVER,
                        HookPoint.POST_FAILOVER,
                        HookPoint.POST_GRACEFUL_TAKEOVER);
        assertThat(handover.told)
                .hasEntrySatisfying(
                        HookPoint.PRE_GRACEFUL_TAKEOVER,
                        context -> assertThat(context.successor().map(s -> s.instance()))
                                .contains(key("db2")));
    }

    @ParameterizedTest
    @CsvSource({"PRE_GRACEFUL_TAKEOVER, false", "PRE_FAILOVER, true"})
    void aVetoByAPreHookChangesNothing(HookPoint point, boolean isTold) {
        handover.hook(point, "echo not tonight; exit 3");
        RecoveryRecord.Result result = result(handover.to("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors()).singleElement().asString().startsWith("vetoed by " + point.key());
        assertThat(result.participants()).isEmpty();
        assertThat(handover.servers.server("db1").calls()).noneMatch(call -> call.startsWith("setReadOnly"));
        assertThat(handover.sourceOf("db3")).contains(key("db1"));
        assertThat(handover.points.contains(HookPoint.POST_UNSUCCESSFUL_FAILOVER))
                .isEqualTo(isTold);
    }

    @Test
    void obstaclesAreAnsweredAndNothingIsRegistered() {
        handover.servers
                .server("db1")
                .busyWith(List.of(new BusyClient(12, "app@web", BusyClient.Activity.TABLE_LOCKS, Duration.ZERO)));
        assertThat(handover.to("db2"))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.obstacles())
                                .singleElement()
                                .satisfies(o -> assertThat(o.reason()).contains("holds table locks")));
        assertThat(handover.log.kinds()).isEmpty();
    }

    @Test
    void aDryRunShowsEachStatementAndChangesNothing() {
        RecoveryOutcome report = handover.run(new TakeoverRequest(Optional.empty(), true, true), true);
        assertThat(report).isInstanceOfSatisfying(RecoveryOutcome.Previewed.class, shown -> {
            assertThat(shown.preview().operation())
                    .startsWith("db2:3306 takes over from db1:3306 (db2:3306 is the best replica by ");
            assertThat(shown.preview().risks()).noneMatch(risk -> risk.contains("best replica"));
            assertThat(shown.preview().lines())
                    .anySatisfy(line -> assertThat(line.statements()).contains("SET GLOBAL super_read_only = 1"));
            assertThat(shown.preview().tree()).startsWith("db2:3306");
        });
        assertThat(handover.log.kinds()).isEmpty();
        assertThat(handover.servers.server("db3").calls()).doesNotContain("stop BOTH");
    }

    // Failures and rollbacks.

    @Test
    void aTargetThatDoesNotCatchUpCausesAFullRollback() {
        handover.servers
                .server("db1")
                .before(
                        "setReadOnly",
                        () -> handover.servers.server("db2").failOn("awaitExecuted", ProbeFailure.Kind.SERVER_ERROR));
        RecoveryRecord.Result result = result(handover.to("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors().get(0))
                .startsWith("the takeover was rolled back: db2:3306: wait until it has executed")
                .contains("db1:3306 is writable again after");
        assertRolledBack();
        assertThat(handover.points).endsWith(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
    }

    @Test
    void aTargetWhoseWaitEndsWithoutTheTransactionsIsNotMadeWritable() {
        handover.servers.server("db2").holdApplying();
        handover.servers.server("db2").endWaitsEarly();
        RecoveryRecord.Result result = result(handover.to("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors().get(0)).contains(":901-905");
        assertThat(handover.servers.server("db1").isWritable()).isTrue();
        assertThat(handover.servers.server("db2").isWritable()).isFalse();
    }

    @Test
    void aTargetThatHangsDuringTheWriteOutageCausesARollback() {
        FakeServer target = handover.servers.server("db2");
        CompletableFuture<Void> released = new CompletableFuture<>();
        Runnable hangAfterCatchUp =
                () -> target.before("awaitExecuted", () -> target.before("readStatus", released::join));
        handover.servers.server("db1").before("setReadOnly", hangAfterCatchUp);
        try {
            assertThat(result(handover.to("db2")).successor()).isEmpty();
        } finally {
            released.complete(null);
        }
        assertRolledBack();
    }

    @Test
    void aTargetThatCannotBeMadeWritableCausesARollback() {
        handover.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.SERVER_ERROR);
        assertThat(result(handover.to("db2")).isSuccessful()).isFalse();
        assertRolledBack();
    }

    @Test
    void aPrimaryThatCannotBeSetReadOnlyStaysWritable() {
        handover.servers
                .server("db1")
                .before(
                        "setReadOnly",
                        () -> handover.servers.server("db1").failOn("readStatus", ProbeFailure.Kind.SERVER_ERROR));
        assertThat(result(handover.to("db2")).isSuccessful()).isFalse();
        assertThat(handover.servers.server("db1").isWritable()).isTrue();
        assertThat(handover.servers.server("db2").isWritable()).isFalse();
    }

    @Test
    void aTargetThatMayBeWritableIsProbedBeforeAnythingIsUndone() {
        handover.servers
                .server("db2")
                .before(
                        "setReadOnly",
                        () -> handover.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT));
        RecoveryRecord.Result result = result(handover.to("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertRolledBack();
    }

    @Test
    void writesAreNotStoppedIfASiblingCannotBeMoved() {
        handover.servers
                .server("db4")
                .before(
                        "changeSource",
                        () -> handover.servers.server("db4").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR));
        RecoveryRecord.Result result = result(handover.to("db2"));
        assertThat(result.errors().get(0)).startsWith("not all replicas could be moved: db4:3306");
        assertThat(handover.servers.server("db1").calls()).noneMatch(call -> call.startsWith("setReadOnly"));
        assertThat(handover.sourceOf("db3")).contains(key("db1"));
    }

    @Test
    void aFailureAfterThePromotionIsReportedAndNothingIsUndone() {
        handover.servers.server("db1").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR);
        RecoveryRecord.Result result = result(handover.to("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.errors()).singleElement().asString().startsWith("db1:3306: replicate from db2:3306, by GTID");
        assertThat(handover.servers.writableAndUp()).isEqualTo(1);
    }

    /** Another takeover or an operator can set the primary read-only while a slow hook runs. */
    @Test
    void aPrimaryThatBecameReadOnlyMeanwhileEndsTheTakeover() {
        handover.meanwhile.put(HookPoint.PRE_FAILOVER, () -> {
            try (ServerGateway connection = handover.servers.forOperations(key("db1"))) {
                connection.setReadOnly(true, false);
            } catch (ServerException e) {
                throw new AssertionError(e);
            }
        });
        RecoveryRecord.Result result = result(handover.to("db2"));
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors()).anyMatch(error -> error.contains("db1:3306 became read-only meanwhile"));
        assertThat(handover.servers.server("db2").isWritable()).isFalse();
        assertThat(handover.sourceOf("db3")).contains(key("db1"));
    }

    private void assertRolledBack() {
        assertThat(handover.servers.server("db1").isWritable()).isTrue();
        assertThat(handover.servers.server("db2").isWritable()).isFalse();
        for (String replica : List.of("db2", "db3", "db4")) {
            assertThat(handover.sourceOf(replica)).contains(key("db1"));
            assertThat(handover.servers.server(replica).isReplicating()).isTrue();
        }
        assertThat(handover.record().isRunning()).isFalse();
        assertThat(handover.record().isActiveAt(handover.record().ended().orElseThrow()))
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
    void theNextLeaderRollsForwardOrBack(String server, String call, String primaryAtTheEnd) {
        handover.servers.server(server).before(call, handover.log::loseQuorum);
        RecoveryOutcome report = handover.to("db2");
        assertThat(report).isNotInstanceOf(RecoveryOutcome.Previewed.class);

        resume(handover, handover.topology);
        assertThat(handover.servers.writableAndUp()).isEqualTo(1);
        assertThat(handover.servers.server(primaryAtTheEnd).isWritable()).isTrue();
        for (String other : List.of("db1", "db2", "db3", "db4")) {
            if (!other.equals(primaryAtTheEnd)) {
                assertThat(handover.sourceOf(other)).as("source of " + other).contains(key(primaryAtTheEnd));
            }
        }
        assertThat(handover.log.state().recoveries().recoveries()).noneMatch(RecoveryRecord::isRunning);
    }

    /** With the default settings, the older replica could not move back. */
    @Test
    void aResumedTakeoverUsesTheConfiguredOperationSettings() {
        TakeoverFixture mixed = new TakeoverFixture(BLOCKING, """
                db1 primary gtid=1-9 version=8.4.0
                + db2 gtid=1-9 version=8.4.0
                + db3 gtid=1-9 version=8.0.31
                """);
        OperationPolicy defaults = OperationPolicy.DEFAULTS;
        mixed.operations = new OperationPolicy(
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
                defaults.movesEvents());
        mixed.servers.server("db1").before("setReadOnly", mixed.log::loseQuorum);
        mixed.to("db2");
        assertThat(mixed.sourceOf("db3")).contains(key("db2"));

        resume(mixed, mixed.topology);
        assertThat(mixed.sourceOf("db3")).contains(key("db1"));
    }

    @Test
    void aNodeThatStopsLeavesTheTakeoverToTheNextLeader() {
        handover.servers.server("db2").before("stop", handover.runner()::stop);
        assertThat(handover.to("db2")).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(handover.record().isRunning()).isTrue();
        assertThat(handover.servers.writableAndUp()).isEqualTo(1);
    }

    @Test
    void aTakeoverIsCompletedAfterAnInternalError() {
        AtomicBoolean mustFail = new AtomicBoolean();
        handover.tasks = new ThreadTasks(
                task -> {
                    if (mustFail.getAndSet(false)) {
                        throw new IllegalStateException("a bug");
                    }
                    BLOCKING.execute(task);
                },
                InstantSource.system());
        handover.servers.server("db2").before("setReadOnly", () -> mustFail.set(true));
        assertThat(TakeoverFixture.result(handover.to("db2")).successor()).contains(key("db2"));
        assertThat(handover.sourceOf("db1")).contains(key("db2"));
    }

    /** The lease returns after it has kept the failover from setting the running primary read-only. */
    @Test
    void aForcedFailoverDoesNotSkipReadOnlyWhileTheLeaseIsInDoubt() {
        handover.meanwhile.put(HookPoint.PRE_FAILOVER, () -> handover.log.elect(7));
        handover.servers.server("db1").before("readLogEnd", handover.log::confirm);
        assertThat(handover.force("force-master-failover", Optional.empty(), false))
                .isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(handover.servers.server("db2").isWritable()).isFalse();
        assertThat(handover.record().isRunning()).isTrue();
    }

    @Test
    void anExceptionDuringShutdownLeavesTheTakeoverToTheNextLeader() {
        AtomicBoolean isShutDown = new AtomicBoolean();
        handover.tasks = new ThreadTasks(
                task -> {
                    if (isShutDown.get()) {
                        throw new RejectedExecutionException("the node is stopping");
                    }
                    BLOCKING.execute(task);
                },
                InstantSource.system());
        handover.servers.server("db2").before("setReadOnly", () -> {
            handover.runner().stop();
            isShutDown.set(true);
        });
        assertThat(handover.to("db2")).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(handover.record().isRunning()).isTrue();
    }

    private static TakeoverFixture pair(String primary, String target) {
        return fixture("db1 primary gtid=1-9 " + primary + "\n+ db2 gtid=1-9 " + target + "\n");
    }

    @Test
    void aRollbackEnablesTheEventsAgain() {
        TakeoverFixture pair = pair("runs-event=job", "has-event=job");
        pair.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.SERVER_ERROR);
        assertThat(result(pair.to("db2")).successor()).isEmpty();
        assertThat(pair.servers.server("db1").calls())
                .containsSubsequence("disableEvents [app.job]", "enableEvents [app.job]");
        assertThat(pair.servers.server("db2").calls()).doesNotContain("enableEvents [app.job]");
    }

    @ParameterizedTest
    @CsvSource({"db1, setReadOnly, db1", "db2, reset, db2"})
    void theNextLeaderEnablesHandedOverEventsOnThePrimary(String server, String call, String primary) {
        TakeoverFixture pair = pair("handed-over-event=job has-event=retired", "has-event=job");
        pair.servers.server(server).before(call, pair.log::loseQuorum);
        pair.to("db2");
        resume(pair, pair.topology);
        assertThat(pair.servers.server(primary).calls()).contains("enableEvents [app.job]");
    }

    @ParameterizedTest
    @CsvSource({
        "runs-event=job, has-event=other",
        "runs-event=job, has-event=job event-access=READ",
        "semi-sync-active clients=1, read-only",
        "semi-sync-active clients=1, semi-sync-plugins semi-sync-timeout=3600s"
    })
    void whatCannotMoveIsRefusedBeforeTheFirstChange(String primary, String target) {
        TakeoverFixture pair = pair(primary, target);
        assertThat(pair.to("db2"))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.obstacles()).hasSize(1));
        assertThat(pair.log.kinds()).isEmpty();
    }

    @Test
    void aFailoverMovesEventsAndStricterSemiSyncSettings() {
        TakeoverFixture cluster = pair(
                "runs-event=job semi-sync-active clients=2 semi-sync-timeout=3600s",
                "has-event=job semi-sync-replica\n+ db3 gtid=1-9 semi-sync-replica");
        cluster.force("force-master-takeover", Optional.of("db2"), false);
        assertThat(cluster.servers.server("db2").calls())
                .contains(
                        "enableEvents [app.job]",
                        "configureSemiSync " + new SemiSyncSettings(Duration.ofHours(1), 1, true, true));
    }

    /** Resumes the takeover on a new leader that knows this topology of the old primary's cluster. */
    private static void resume(TakeoverFixture handover, Topology known) {
        handover.log.lead(9);
        List<RecoveryRecord> broken =
                handover.log.state().recoveries().running().stream().toList();
        assertThat(broken).hasSize(1);
        assertThat(handover.runner().start(RecoveryRequest.resuming("uid-2", broken.get(0), known)))
                .succeedsWithin(Duration.ofSeconds(60))
                .isInstanceOf(RecoveryOutcome.Completed.class);
    }

    /** After the reset, the target is the primary of a separate cluster. */
    @ParameterizedTest
    @ValueSource(strings = {DRAWING, "db1 primary gtid=1-905\n+ db2 gtid=1-900\n"})
    void theNextLeaderFindsATargetWhoseReplicationWasReset(String drawing) {
        TakeoverFixture two = fixture(drawing);
        two.servers.server("db2").before("reset", two.log::loseLeadership);
        two.to("db2");
        assertThat(two.sourceOf("db2")).isEmpty();
        resume(two, Topologies.parse("db1 primary gtid=1-905"));
        assertThat(two.servers.writableAndUp()).isEqualTo(1);
        assertThat(two.sourceOf("db1")).contains(key("db2"));
        assertThat(two.servers.server("db1").isReplicating()).isTrue();
    }

    @Test
    void theNextLeaderRetriesMakingThePrimaryWritable() {
        handover.servers.server("db2").before("awaitExecuted", handover.log::loseLeadership);
        handover.to("db2");
        FakeServer primary = handover.servers.server("db1");
        setReadOnly(primary);
        primary.failOn("setReadOnly", ProbeFailure.Kind.REFUSED);
        primary.before("setReadOnly", () -> primary.before("setReadOnly", () -> primary.mend("setReadOnly")));
        resume(handover, handover.topology);
        assertThat(primary.isWritable()).isTrue();
    }

    private void setReadOnly(FakeServer server) {
        try (ServerGateway connection = handover.servers.forOperations(key("db1"))) {
            connection.setReadOnly(true, false);
        } catch (ServerException e) {
            throw new AssertionError(e);
        }
        assertThat(server.isWritable()).isFalse();
    }

    /** If a lease only lapses for a moment, there is no new leader to attach the old primary. */
    @Test
    void aNodeWhoseLeaseReturnsFinishesTheTakeover() {
        handover.tasks = new ThreadTasks(BLOCKING, InstantSource.system());
        handover.servers.server("db2").before("stop", () -> {
            handover.log.loseLeadership();
            CompletableFuture.delayedExecutor(700, TimeUnit.MILLISECONDS).execute(() -> handover.log.lead(7));
        });
        handover.to("db2");
        assertThat(handover.record().isRunning()).isFalse();
        assertThat(handover.record().successor()).contains(key("db2"));
        assertThat(handover.sourceOf("db1")).as("%s", handover.steps()).contains(key("db2"));
        assertThat(handover.servers.server("db1").isReplicating()).isTrue();
    }

    @Test
    void aFormerLeaderMakesNoSecondServerWritable() {
        handover.servers.server("db1").before("setReadOnly", () -> {
            handover.log.loseLeadership();
            try (ServerGateway connection = handover.servers.forOperations(key("db2"))) {
                connection.setReadOnly(false, false);
            } catch (ServerException e) {
                throw new AssertionError(e);
            }
        });
        handover.to("db2");
        assertThat(handover.servers.writableAndUp()).isEqualTo(1);
        assertThat(handover.servers.server("db2").isWritable()).isTrue();
    }

    @Test
    void nothingElseBeginsWhileItRunsHoweverShortTheBlockPeriodIs() {
        handover.rules = RecoveryPolicy.DEFAULT.with(
                new RecoveryPolicy.Scope(ClusterFilter.NONE, ClusterFilter.NONE, Duration.ZERO, Duration.ZERO, false));
        List<Boolean> blocks = new ArrayList<>();
        handover.meanwhile.put(
                HookPoint.PRE_FAILOVER,
                () -> blocks.add(handover.record().mayBlockAt(Instant.now().plusSeconds(60))));
        handover.to("db2");
        assertThat(blocks).containsExactly(true);
        assertThat(handover.record().mayBlockAt(Instant.now())).isFalse();
    }

    @Test
    void aFormerLeaderStillMakesThePrimaryWritableAgain() {
        handover.servers.server("db1").before("setReadOnly", handover.log::loseLeadership);
        assertThat(handover.to("db2")).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(handover.servers.server("db1").isWritable()).isTrue();
        assertThat(handover.servers.server("db2").isWritable()).isFalse();
        assertThat(handover.record().isRunning()).isTrue();
    }

    // Forced failovers.

    @Test
    void aForcedTakeoverSetsAReachablePrimaryReadOnly() {
        RecoveryRecord.Result result = result(handover.force("force-master-takeover", Optional.of("db4"), false));
        assertThat(result.successor()).contains(key("db4"));
        assertThat(handover.servers.writableAndUp()).isEqualTo(1);
        assertThat(handover.servers.server("db4").isWritable()).isTrue();
        assertThat(handover.record().failure().commandHint()).isEqualTo("force-master-takeover");
        assertThat(handover.record().kind()).isEqualTo(RecoveryKind.PRIMARY);
    }

    /** The group would elect a new primary, which would accept writes at the same time as the promoted replica. */
    @Test
    void aPrimaryIsNotReplacedByForceWhileItsGroupLives() {
        TakeoverFixture group = new TakeoverFixture(BLOCKING, "db1 group=g\n+ db2 group=g\n+ db3\n");
        assertThat(group.force("force-master-failover", Optional.empty(), false))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.obstacles().get(0).reason())
                                .isEqualTo("db1:3306 is in a replication group with db2:3306, which elects its own"
                                        + " primary"));
        assertThat(group.servers.server("db1").isWritable()).isTrue();
    }

    @Test
    void aFailedForcedFailoverReportsThatThePrimaryStaysReadOnly() {
        for (String replica : List.of("db2", "db3", "db4")) {
            handover.servers.server(replica).failOn("stop", ProbeFailure.Kind.SERVER_ERROR);
        }
        RecoveryRecord.Result result = result(handover.force("force-master-failover", Optional.empty(), false));
        assertThat(result.successor()).isEmpty();
        assertThat(handover.servers.server("db1").isWritable()).isFalse();
        assertThat(result.errors()).last().asString().contains("db1:3306 was set read-only and stays read-only");
    }

    @Test
    void withoutANameTheRulesChooseAmongAll() {
        RecoveryRecord.Result result = result(handover.force("force-master-failover", Optional.empty(), false));
        assertThat(result.successor()).isPresent();
        assertThat(handover.servers.writableAndUp()).isEqualTo(1);
    }

    @Test
    void theDesignatedServerMustBeADirectReplica() {
        assertThat(handover.force("force-master-takeover", Optional.of("db9"), false))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused -> assertThat(refused.obstacles().get(0).reason())
                                .startsWith("Invalid designated instance: db9:3306"));
    }

    @Test
    void aPlanIdRunsOnlyAnUnchangedPlan() {
        RecoveryOutcome shown = handover.force("force-master-takeover", Optional.of("db4"), true);
        String planId = ((RecoveryOutcome.Previewed) shown).preview().planId();
        assertThat(handover.force("force-master-takeover", Optional.of("db3"), false, Optional.of(planId)))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.Refused.class,
                        refused ->
                                assertThat(refused.obstacles().get(0).code()).isEqualTo(RefusalCode.TOPOLOGY_CHANGED));
        assertThat(handover.log.kinds()).isEmpty();
        assertThat(result(handover.force("force-master-takeover", Optional.of("db4"), false, Optional.of(planId)))
                        .successor())
                .contains(key("db4"));
    }

    @Test
    void theFailoverOfAHealthyClusterCanBePreviewed() {
        assertThat(handover.force("recover", Optional.empty(), true))
                .isInstanceOfSatisfying(RecoveryOutcome.Previewed.class, shown -> {
                    assertThat(shown.preview().operation())
                            .startsWith("recover of db1:3306 would promote db")
                            .contains(" is chosen: ");
                    assertThat(shown.preview().risks()).noneMatch(risk -> risk.contains(" is chosen: "));
                    assertThat(shown.preview().lines())
                            .anySatisfy(line -> assertThat(line.description()).isEqualTo("make it writable"));
                });
        assertThat(handover.log.kinds()).isEmpty();
    }
}
