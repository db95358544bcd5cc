package io.quorate.control.act.recovery.run.control;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withFailOnHookFailure;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withRefuseKnownDataLoss;
import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.KeyValueChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryHistory;
import io.quorate.consensus.statemachine.Registrations;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.FenceExecutor;
import io.quorate.control.act.recovery.run.Incident;
import io.quorate.control.act.recovery.run.RecoveryOutcome;
import io.quorate.control.act.recovery.run.RecoveryRequest;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class RecoveryLifecycleTest {

    private static final String TOPOLOGY = """
            db1 primary refused gtid=1-905
            + db2 io-error gtid=1-905
            + db3 io-error gtid=1-900
            + db4 io-error gtid=1-903
            """;

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final Incident incident = new Incident(EXECUTOR, TOPOLOGY);

    @Test
    void promotesTheBestReplicaRepointsTheOthersAndRecordsTheResult() {
        RecoveryRecord.Result result = result(incident.recover());

        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.isSuccessful()).isTrue();
        assertThat(result.method()).isEqualTo("MasterRecoveryGTID");
        assertThat(result.errors()).isEmpty();
        assertThat(result.participants()).containsExactly(key("db2"), key("db3"), key("db4"));
        assertThat(result.successorCoordinates().toString()).isEqualTo("bin.000001:1000");
        assertThat(incident.servers.server("db2").isWritable()).isTrue();
        assertThat(incident.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(incident.servers.server("db3").executed())
                .isEqualTo(incident.servers.server("db2").executed());
        assertThat(incident.record().result()).contains(result);
        assertThat(incident.timeline())
                .startsWith("detected DeadMaster of db1:3306: the primary does not answer")
                .anyMatch(step -> step.matches("db2:3306: make it writable: \\d+ ms"))
                .contains("db2:3306 is promoted")
                .anyMatch(step -> step.startsWith("db3:3306 is not promoted: it has received 5 transactions fewer"));
        assertThat(incident.timeline().get(incident.timeline().size() - 1)).isEqualTo("recovery finished");
    }

    @Test
    void theTimelineNamesTheRecoveryByNumberAndOmitsEmptyHookLists() {
        incident.recover();
        assertThat(incident.hookPointsRun).contains(HookPoint.PRE_FAILOVER, HookPoint.POST_FAILOVER);
        assertThat(incident.timeline())
                .noneMatch(step -> incident.hookPointsRun.stream().anyMatch(point -> step.startsWith(point.key())))
                .noneMatch(step -> step.contains(incident.record().uid()))
                .anyMatch(
                        step -> step.startsWith("recovery " + incident.record().id() + " "));
    }

    @Test
    void aRecoveryIsFoundByItsNumberOrItsUid() {
        incident.recover();
        RecoveryRecord recovery = incident.record();
        RecoveryHistory history = incident.log.state().recoveries();
        assertThat(history.byUidOrNumber(Long.toString(recovery.id()))).contains(recovery);
        assertThat(history.byUidOrNumber(recovery.uid())).contains(recovery);
        assertThat(history.byUidOrNumber(Long.toString(recovery.id() + 1))).isEmpty();
    }

    @Test
    void aLossIsDescribedWithAMillisecondTimestamp() {
        Instant lossTime = Instant.parse("2026-01-01T12:00:00.123456789Z");
        assertThat(new RecoveryRecord.Loss("a:1", Optional.of(1L), lossTime).describe(key("db1")))
                .contains("12:00:00.123Z");
    }

    @Test
    void reportsReplicasThatStayStopped() {
        Incident withStoppedReplica = new Incident(EXECUTOR, TOPOLOGY.replace("db4 io-error", "db4 stopped"));
        assertThat(result(withStoppedReplica.recover()).successor()).contains(key("db2"));
        assertThat(withStoppedReplica.timeline().stream().filter(step -> step.contains("stays stopped")))
                .containsExactly("db4:3306 was stopped before the recovery and stays stopped; run start-replica to"
                        + " replicate from db2:3306");
    }

    @Test
    void reportsTransactionsOfThePrimaryThatNoReplicaReceived() {
        Incident withLostTransactions =
                new Incident(EXECUTOR, TOPOLOGY.replace("gtid=1-905\n+ db2", "gtid=1-908\n+ db2"));
        withLostTransactions.policy = acceptingLoss(withLostTransactions.policy);
        RecoveryRecord.Result result = result(withLostTransactions.recover());
        assertThat(result.successor()).contains(key("db2"));
        RecoveryRecord.Loss loss = result.loss().orElseThrow();
        assertThat(loss.transactions()).isEqualTo("00000000-0000-0000-0000-000000000001:906-908");
        assertThat(loss.count()).contains(3L);
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors()).contains(loss.describe(key("db1")));
        assertThat(withLostTransactions.timeline()).contains(loss.describe(key("db1")));
    }

    @Test
    void promotesNoReplicaIfThePolicyForbidsAKnownLoss() {
        Incident withLostTransactions =
                new Incident(EXECUTOR, TOPOLOGY.replace("gtid=1-905\n+ db2", "gtid=1-908\n+ db2"));
        withLostTransactions.policy =
                withLostTransactions.policy.with(withRefuseKnownDataLoss(RecoveryPolicy.Constraints.NONE, true));
        RecoveryRecord.Result result = result(withLostTransactions.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors()).first().asString().startsWith("3 transactions that db1:3306 had written by ");
        assertThat(withLostTransactions.servers.server("db3").isIoThreadRunning())
                .isTrue();
    }

    @Test
    void publishesTheSuccessorAndDowntimesTheFailedPrimary() {
        incident.recover();
        assertThat(incident.log.changeTypes())
                .filteredOn(kind -> kind.endsWith("Entry"))
                .as("an entry temporarily stores the original replica_net_timeout of each repointed replica")
                .containsExactlyInAnyOrder("PutEntry", "RemoveEntry", "PutEntry", "RemoveEntry");
        assertThat(incident.log.changeTypes())
                .filteredOn(kind -> !kind.endsWith("Entry"))
                .containsExactly(
                        "RegisterDetection",
                        "RegisterRecovery",
                        "RecordIntent",
                        "RecordIntent",
                        "PublishSuccessor",
                        "RenameCluster",
                        "EndDowntime",
                        "BeginDowntime",
                        "MarkHooksPending",
                        "ResolveRecovery",
                        "CompleteHooks");
        assertThat(incident.log.state().keyValues().pairs())
                .containsEntry("mysql/master/orders", "db2:3306")
                .containsEntry("mysql/master/orders/hostname", "db2")
                .containsEntry("mysql/master/orders/port", "3306");
        assertThat(incident.log.state().metadata().aliasOverrides()).containsEntry("db2:3306", "orders");
        Downtime downtime = incident.log.state().metadata().downtimes().get(key("db1"));
        assertThat(downtime)
                .isNotNull()
                .satisfies(d -> assertThat(d.isLostInRecovery()).isTrue());
    }

    @Test
    void pointsTheKeysOfAFormerClusterAliasToTheSuccessor() {
        incident.log.propose(new KeyValueChange.PutKeyValues(
                new TreeMap<>(Map.of("mysql/master/sales", "db1:3306", "mysql/master/sales/ipv4", "10.0.0.1"))));
        incident.recover();
        assertThat(incident.log.state().keyValues().pairs())
                .containsEntry("mysql/master/orders", "db2:3306")
                .containsEntry("mysql/master/sales", "db2:3306")
                .containsEntry("mysql/master/sales/hostname", "db2")
                .doesNotContainKey("mysql/master/sales/ipv4");
    }

    @Test
    void pointsTheClusterDomainToTheSuccessor() {
        incident.clusterDomain = "orders.example";
        incident.recover();
        assertThat(incident.log.state().registrations().hostAttributes().get(Registrations.NO_HOST))
                .hasEntrySatisfying(
                        "orders.example",
                        attribute -> assertThat(attribute.value()).isEqualTo("db2:3306"));
    }

    @Test
    void hooksRunInOrderAndPostHooksReceiveTheSuccessor() {
        incident.recover();
        assertThat(incident.hookPointsRun)
                .containsExactly(
                        HookPoint.ON_FAILURE_DETECTION,
                        HookPoint.PRE_FAILOVER,
                        HookPoint.FENCING,
                        HookPoint.POST_TAKE_PRIMARY,
                        HookPoint.POST_PRIMARY_FAILOVER,
                        HookPoint.POST_FAILOVER);
        assertThat(incident.hookContexts.values())
                .allMatch(context -> context.recoveryUid().equals(Incident.UID));
        assertThat(incident.hookContexts)
                .hasEntrySatisfying(
                        HookPoint.PRE_FAILOVER,
                        context -> assertThat(context.successor()).isEmpty());
        assertThat(incident.hookContexts)
                .hasEntrySatisfying(
                        HookPoint.POST_FAILOVER,
                        context -> assertThat(context.successor().map(s -> s.instance()))
                                .contains(key("db2")));
    }

    @Test
    void aFailingPreFailoverHookVetoesTheFailover() {
        incident.withHook(HookPoint.PRE_FAILOVER, "echo not tonight; exit 3", Duration.ofSeconds(10));
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors())
                .singleElement()
                .asString()
                .startsWith("vetoed by PreFailoverProcesses: hook 1 exited with status 3")
                .endsWith("last output: not tonight");
        assertNothingWasTouched();
        assertThat(incident.hookPointsRun).endsWith(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
        assertThat(incident.record().isRunning()).isFalse();
    }

    @Test
    void promotesNoReplicaIfTheFencingHookFails() {
        incident.withHook(HookPoint.FENCING, "echo no power switch; exit 1", Duration.ofSeconds(10));
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.errors())
                .singleElement()
                .asString()
                .startsWith("db1:3306 is not fenced and may accept writes: vetoed by FencingProcesses: hook 1 exited")
                .contains("last output: no power switch");
        assertThat(incident.servers.countWritableReachableServers()).isZero();
        for (String replica : List.of("db2", "db3", "db4")) {
            assertThat(incident.servers.server(replica).source()).contains(key("db1"));
            assertThat(incident.servers.server(replica).isIoThreadRunning())
                    .as(replica)
                    .isTrue();
        }
        assertThat(incident.hookContexts)
                .hasEntrySatisfying(
                        HookPoint.FENCING,
                        context -> assertThat(context.successor().map(s -> s.instance()))
                                .contains(key("db2")));
        assertThat(blockPeriod(incident.record()))
                .as("further recoveries are blocked only briefly, so that the failover is retried")
                .isEqualTo(RecoveryRecord.SHORT_BLOCK_PERIOD);
    }

    private static Duration blockPeriod(RecoveryRecord recovery) {
        return Duration.between(recovery.ended().orElseThrow(), recovery.activeUntil());
    }

    @Test
    void aHookThatHangsIsKilledAndCountsAsAVeto() {
        incident.withHook(HookPoint.PRE_FAILOVER, "sleep 60", Duration.ofMillis(200));
        assertThat(result(incident.recover()).errors())
                .singleElement()
                .asString()
                .contains("was killed for exceeding its timeout");
        assertNothingWasTouched();
    }

    @Test
    void aFailingDetectionHookStopsOnlyTheFirstAttempt() {
        incident.withHook(HookPoint.ON_FAILURE_DETECTION, "exit 1", Duration.ofSeconds(10));
        assertThat(incident.recover())
                .isInstanceOfSatisfying(
                        RecoveryOutcome.NotAttempted.class,
                        outcome -> assertThat(outcome.reason()).startsWith("vetoed by OnFailureDetectionProcesses"));
        assertNothingWasTouched();
        assertThat(result(incident.recover()).successor()).contains(key("db2"));
    }

    @Test
    void aFailingPostHookDoesNotFailTheRecoveryByDefault() {
        incident.withHook(HookPoint.POST_PRIMARY_FAILOVER, "exit 1", Duration.ofSeconds(10));
        assertThat(result(incident.recover()).isSuccessful()).isTrue();
        assertThat(incident.hookPointsRun)
                .endsWith(HookPoint.POST_TAKE_PRIMARY, HookPoint.POST_PRIMARY_FAILOVER, HookPoint.POST_FAILOVER);
    }

    @Test
    void aFailingPostHookFailsTheRecoveryIfThePolicySaysSo() {
        incident.withHook(HookPoint.POST_PRIMARY_FAILOVER, "exit 7", Duration.ofSeconds(10));
        incident.policy = withFailOnHookFailure(incident.policy, true);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.errors()).singleElement().asString().contains("PostMasterFailoverProcesses", "7");
        assertThat(incident.hookPointsRun).endsWith(HookPoint.POST_FAILOVER);
        assertThat(incident.record().result()).contains(result);
        assertThat(incident.record().hasPendingHooks()).isFalse();
        assertThat(incident.servers.server("db2").isWritable()).isTrue();
    }

    @Test
    void thePostTakePrimaryHookReceivesTheNewAndTheOldPrimary() {
        incident.withHook(HookPoint.POST_TAKE_PRIMARY, "echo \"$1 in place of $2\"", Duration.ofSeconds(10));
        incident.recover();
        assertThat(incident.timeline()).anyMatch(step -> step.contains("db2:3306 in place of db1:3306"));
    }

    @Test
    void aVetoedRecoveryBlocksFurtherRecoveriesForOnly30Seconds() {
        incident.withHook(HookPoint.PRE_FAILOVER, "exit 3", Duration.ofSeconds(10));
        incident.recover();
        RecoveryRecord vetoedRecovery = incident.record();
        assertThat(vetoedRecovery.activeUntil())
                .isEqualTo(vetoedRecovery.ended().orElseThrow().plusSeconds(30));
    }

    @Test
    void allEndedCompletesOnlyAfterTheLastRecoveryStep() throws Exception {
        CompletableFuture<Boolean> wasEndedDuringHook = new CompletableFuture<>();
        incident.hookPointActions.put(
                HookPoint.POST_FAILOVER,
                () -> wasEndedDuringHook.complete(
                        incident.runner().allEnded().toCompletableFuture().isDone()));
        assertThat(Incident.runnerOf(incident.services()).allEnded().toCompletableFuture())
                .isDone();
        incident.recover();
        incident.runner().allEnded().toCompletableFuture().get(60, TimeUnit.SECONDS);
        assertThat(wasEndedDuringHook.join()).isFalse();
        assertThat(incident.timeline().get(incident.timeline().size() - 1)).startsWith("recovery finished");
    }

    @Test
    void aRecoveryBlocksFurtherRecoveriesForOneHour() {
        incident.recover();
        assertThat(incident.record().activeUntil())
                .isEqualTo(incident.record().startedAt().plus(Duration.ofHours(1)));
    }

    @Test
    void aSecondAutomaticRecoveryIsBlocked() {
        incident.recover();
        incident.log.propose(
                StatusWriter.fenceReleaseChange(incident.log, incident.failure().key(), Topologies.NOW)
                        .orElseThrow());
        RecoveryRequest secondRequest = new RecoveryRequest(
                "uid-2",
                incident.failure(),
                Optional.of(RecoveryKind.PRIMARY),
                incident.automaticRequest().topology(),
                false,
                Optional.empty(),
                false,
                Optional.empty());
        assertThat(incident.recover(secondRequest))
                .isInstanceOfSatisfying(
                        RecoveryOutcome.NotAttempted.class,
                        outcome -> assertThat(outcome.reason()).contains("blocks further recoveries until"));
    }

    @Test
    void aFailureWithoutARecoveryKindRunsOnlyTheDetectionHook() {
        RecoveryRequest detectionOnlyRequest = RecoveryRequest.automatic(
                Incident.UID,
                incident.failure(),
                Optional.empty(),
                incident.automaticRequest().topology());
        assertThat(incident.recover(detectionOnlyRequest)).isInstanceOf(RecoveryOutcome.NotAttempted.class);
        assertThat(incident.hookPointsRun).containsExactly(HookPoint.ON_FAILURE_DETECTION);
        assertThat(incident.log.changeTypes()).containsExactly("RegisterDetection");
    }

    @Test
    void aDesignatedReplicaIsPromotedEvenIfItMustCatchUp() {
        RecoveryRecord.Result result = result(incident.recover(incident.forcedRequest(Optional.of("db3"))));
        assertThat(result.successor()).contains(key("db3"));
        assertThat(incident.servers
                        .server("db3")
                        .executed()
                        .contains(incident.servers.server("db2").executed()))
                .isTrue();
        assertThat(incident.servers.server("db2").source()).contains(key("db3"));
    }

    @Test
    void theNextCandidateIsPromotedIfTheFirstDiesDuringItsPromotion() {
        incident.policy = acceptingLoss(incident.policy);
        incident.servers
                .server("db2")
                .beforeCall("reset", () -> incident.servers.server("db2").makeUnreachable());
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(key("db4"));
        assertThat(result.lostReplicas()).containsExactly(key("db2"));
        assertThat(result.errors()).first().asString().startsWith("db2:3306: reset replication: failed after");
        assertThat(incident.servers.server("db2").calls()).contains("stop BOTH");
        assertThat(incident.servers.countWritableReachableServers()).isEqualTo(1);
    }

    /** db2 has the last rows, so db4 copies them from db2 before its promotion. */
    @Test
    void aReplicaWhoseIoThreadCannotBeStoppedIsNotPromotedButRepointedLater() {
        FakeServer connectingReplica = incident.servers.server("db2");
        connectingReplica.failOn("stop", ProbeFailure.Kind.TIMEOUT);
        incident.servers.server("db4").beforeCall("setReadOnly", () -> connectingReplica.stopFailing("stop"));
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(key("db4"));
        assertThat(result.lostReplicas()).isEmpty();
        assertThat(incident.servers.server("db4").executed().contains(connectingReplica.executed()))
                .isTrue();
        Awaitility.await()
                .untilAsserted(() -> assertThat(connectingReplica.source()).contains(key("db4")));
    }

    @Test
    void waitsForTheOnlyReplicaUntilItsIoThreadStops() {
        Incident singleReplica = new Incident(EXECUTOR, "db1 primary refused gtid=1-900\n+ db2 io-error gtid=1-900");
        FakeServer connectingReplica = singleReplica.servers.server("db2");
        connectingReplica.beforeCall("stop", () -> {
            connectingReplica.failOn("stop", ProbeFailure.Kind.TIMEOUT);
            connectingReplica.beforeCall("readStatus", () -> connectingReplica.stopFailing("stop"));
        });
        RecoveryRecord.Result result = result(singleReplica.recover());
        assertThat(result.successor()).contains(key("db2"));
        assertThat(singleReplica.timeline())
                .contains(
                        "the I/O thread of db2:3306 has not stopped. If it is waiting for a response from db1:3306, STOP REPLICA takes up to a minute; no other replica may be promoted");
    }

    @Test
    void fencesTheCandidateAndPromotesAnotherIfMakingItWritableTimesOut() {
        incident.policy = acceptingLoss(incident.policy);
        incident.servers.server("db2").failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(key("db4"));
        assertThat(result.lostReplicas()).containsExactly(key("db2"));
        assertThat(incident.timeline()).contains(FenceExecutor.candidateFenceMessage(Topologies.key("db2")));
        assertThat(incident.servers.server("db2").calls()).contains("setReadOnly false", "setReadOnly true");
        assertThat(incident.servers.server("db3").source()).contains(key("db4"));
    }

    @Test
    void aReplicaIsLostIfItsPositionCannotBeRead() {
        incident.servers.server("db3").failOn("readStatus", ProbeFailure.Kind.TIMEOUT);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.lostReplicas()).containsExactly(key("db3"));
        assertThat(incident.log.state().metadata().downtimes()).containsKey(key("db3"));
    }

    @Test
    void aReplicaThatCannotBeMovedIsLostAndDetached() {
        incident.servers
                .server("db3")
                .beforeCall(
                        "changeSource",
                        () -> incident.servers.server("db3").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR));
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.lostReplicas()).containsExactly(key("db3"));
        assertThat(incident.servers.server("db3").calls()).contains("changeSource //db1:3306");
    }

    @Test
    void aRepointedReplicaIsNotLostIfOnlyItsVerificationFails() {
        incident.servers
                .server("db3")
                .beforeCall(
                        "start",
                        () -> incident.servers.server("db3").failOn("readStatus", ProbeFailure.Kind.SERVER_ERROR));
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.lostReplicas()).isEmpty();
        assertThat(result.errors())
                .singleElement()
                .asString()
                .startsWith("db3:3306: verify replication (at most 10 s): failed");
    }

    @Test
    void aRefusedFailoverStopsNoIoThreadAndReportsTheReason() {
        Incident sameDataCenterOnly = new Incident(EXECUTOR, TOPOLOGY.replace("io-error", "io-error dc=other"));
        sameDataCenterOnly.policy =
                sameDataCenterOnly.policy.with(RecoveryPolicy.Constraints.NONE.withSameDataCenter(true));
        RecoveryRecord.Result result = result(sameDataCenterOnly.recover());
        assertThat(result.errors())
                .contains("no replica of db1:3306 may be promoted", "no replica is promoted")
                .anyMatch(e -> e.startsWith("db2:3306 is not promoted: it is in data center 'other'"));
        assertThat(sameDataCenterOnly.servers.server("db2").calls()).doesNotContain("stop IO");
        assertThat(sameDataCenterOnly.hookPointsRun).endsWith(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
    }

    @Test
    void restartsStoppedIoThreadsIfTheFailoverIsRefused() {
        incident.policy = incident.policy.with(
                RecoveryPolicy.Constraints.NONE.withRelayLogPolicy(RecoveryPolicy.RelayLogPolicy.REFUSE));
        Incident withBacklog = new Incident(EXECUTOR, "db1 primary refused\n+ db2 io-error gtid=1-900 retrieved=1-905");
        withBacklog.policy = incident.policy;
        withBacklog.servers.server("db2").pauseApplier();
        RecoveryRecord.Result result = result(withBacklog.recover());
        assertThat(result.isSuccessful()).isFalse();
        assertThat(withBacklog.servers.server("db2").isIoThreadRunning()).isTrue();
    }

    @Test
    void stopsBeforeTheNextChangeIfTheLeadershipIsLost() {
        incident.servers.server("db2").beforeCall("reset", incident.log::loseLeadership);
        assertThat(incident.recover())
                .isEqualTo(
                        new RecoveryOutcome.Interrupted(Incident.UID, "leadership has changed, n2 is now the leader"));
        assertThat(incident.servers.server("db2").isWritable()).isFalse();
        assertThat(incident.servers.server("db4").calls()).doesNotContain("stop BOTH");
    }

    @Test
    void isInterruptedIfTheSameNodeIsReelectedInANewEpoch() {
        incident.servers.server("db2").beforeCall("reset", () -> incident.log.becomeLeader(9));
        assertThat(incident.recover()).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(incident.servers.server("db2").isWritable()).isFalse();
        assertThat(incident.log.state().recoveries().running())
                .as("the recovery stays unfinished, for the new epoch's leader to resume")
                .containsExactly(incident.record());
    }

    @Test
    void aCancelledRecoveryStopsBeforeTheNextChange() {
        Incident cancelledIncident = new Incident(EXECUTOR, TOPOLOGY);
        cancelledIncident.servers.server("db2").beforeCall("reset", () -> {
            cancelledIncident.runner().cancel(Incident.UID, "an operator stopped it");
            cancelledIncident.log.awaitStep(Incident.UID, "cancelled: an operator stopped it");
        });
        cancelledIncident.start(cancelledIncident.automaticRequest());
        assertThat(result(cancelledIncident.await()).errors()).contains("interrupted: an operator stopped it");
        assertThat(cancelledIncident.hookPointsRun).endsWith(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
        assertThat(cancelledIncident.servers.server("db2").isWritable()).isFalse();
        assertThat(cancelledIncident.record().isRunning()).isFalse();
    }

    @Test
    void aFollowerStartsNoRecovery() {
        incident.log.loseLeadership();
        assertThat(incident.recover())
                .isEqualTo(
                        new RecoveryOutcome.NotAttempted(Incident.UID, "leadership has changed, n2 is now the leader"));
    }

    @Test
    void aRecoveryOfAnEarlierEpochBlocksOthersOnlyUntilItIsAbandoned() {
        incident.log.propose(new RecoveryChange.RegisterRecovery(
                "old",
                RecoveryKind.PRIMARY,
                incident.failure(),
                "n0",
                6,
                0,
                false,
                Instant.now(),
                Duration.ofHours(1)));
        assertThat(incident.recover()).isInstanceOf(RecoveryOutcome.NotAttempted.class);
        List<RecoveryRecord> runningRecoveries =
                incident.log.state().recoveries().running();
        runningRecoveries.forEach(recovery -> incident.log.propose(Abandonment.of(recovery, Instant.now())));
        assertThat(runningRecoveries).extracting(RecoveryRecord::uid).containsExactly("old");
        assertThat(result(incident.recover()).successor()).contains(key("db2"));
    }

    @Test
    void triesToSetTheOldPrimaryReadOnlyIfItReturns() throws InterruptedException {
        CountDownLatch setReadOnlyAttempted = new CountDownLatch(1);
        incident.servers.server("db1").beforeCall("setReadOnly", setReadOnlyAttempted::countDown);
        incident.servers
                .server("db2")
                .beforeCall("setReadOnly", () -> incident.servers.server("db1").makeReachable());
        assertThat(result(incident.recover()).isSuccessful()).isTrue();
        assertThat(setReadOnlyAttempted.await(60, TimeUnit.SECONDS)).isTrue();
    }

    private void assertNothingWasTouched() {
        for (String name : List.of("db2", "db3", "db4")) {
            assertThat(incident.servers.server(name).calls()).allMatch(call -> call.equals("readStatus"));
        }
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
