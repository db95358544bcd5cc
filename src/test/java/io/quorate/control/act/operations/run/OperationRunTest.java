package io.quorate.control.act.operations.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.OperationChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.plan.Operation;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Detach;
import io.quorate.control.act.operations.plan.move.MoveReplicasByGtid;
import io.quorate.control.act.operations.plan.move.Reattach;
import io.quorate.control.act.operations.plan.move.Rejoin;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.act.operations.plan.server.StopReplica;
import io.quorate.control.act.operations.plan.server.SwitchReadOnly;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperationRunTest {

    private static final Instant NOW = Topologies.NOW;

    private final Topology topology = Topologies.parse("""
            db1 primary gtid=1-900
            + db2 gtid=1-900
            + db3 gtid=1-900
            + db4 gtid=1-900
            """);
    private final FakeServers servers = FakeServers.of(topology);
    private final FakeLog log = new FakeLog();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<InstanceKey> refreshedServers = new ArrayList<>();

    private final Operation relocation = new Relocate(key("db2"), key("db3"));

    private final OperationServices services = TestOperationServices.of(
            "node1",
            log,
            servers,
            key -> topology.member(key).map(member -> topology),
            key -> {
                refreshedServers.add(key);
                return CompletableFuture.completedFuture(null);
            },
            () -> OperationPolicy.DEFAULTS,
            new ThreadTasks(threads, InstantSource.fixed(NOW)));

    private final Operations operations = new Operations(services);

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }

    private OperationReport run(OperationRequest request) {
        return operations.run(request).toCompletableFuture().join();
    }

    private OperationReport run(Operation operation) {
        return run(OperationRequest.of(operation, "ann"));
    }

    private OperationReport.FinishedRun runToCompletion(Operation operation) {
        return (OperationReport.FinishedRun) run(operation);
    }

    private String refusal(OperationRequest request) {
        return ((OperationReport.Refused) run(request)).refusal().message();
    }

    private Set<InstanceKey> lockedServers() {
        return log.state().metadata().maintenances().keySet();
    }

    @Test
    void locksTheServerWhileThePlanRunsAndProbesItAfterwards() {
        List<Set<InstanceKey>> locksDuringChange = new ArrayList<>();
        servers.server("db2").beforeCall("changeSource", () -> locksDuringChange.add(Set.copyOf(lockedServers())));
        OperationReport.FinishedRun report = runToCompletion(relocation);
        assertThat(report.isDone()).isTrue();
        assertThat(report.moved()).containsExactly(key("db2"));
        assertThat(servers.server("db2").source()).contains(key("db3"));
        assertThat(locksDuringChange).containsExactly(Set.of(key("db2")));
        assertThat(lockedServers()).isEmpty();
        assertThat(refreshedServers).containsExactly(key("db2"));
    }

    @Test
    void refusesAMoveIfTheSourcesPurgedGtidsCannotBeRead() {
        Topology cluster = Topologies.parse("* mariadb\ndb1 primary gtid=0-1-40\n+ db2 gtid=0-1-40\n+ db3 gtid=0-1-40");
        FakeServers fakes = FakeServers.of(cluster);
        fakes.server("db3").failOn("listBinaryLogs", ProbeFailure.Kind.TIMEOUT);

        OperationReport report = new Operations(TestOperationServices.of(
                        "node1",
                        log,
                        fakes,
                        key -> Optional.of(cluster),
                        key -> CompletableFuture.completedFuture(null),
                        () -> OperationPolicy.DEFAULTS,
                        services.tasks()))
                .run(OperationRequest.of(relocation, "ann"))
                .toCompletableFuture()
                .join();

        assertThat(report)
                .isInstanceOfSatisfying(
                        OperationReport.Refused.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(RefusalCode.UNREACHABLE));
        assertThat(fakes.server("db2").source()).contains(key("db1"));
    }

    @Test
    void rejoinEndsALostInRecoveryDowntime() {
        log.propose(new MetadataChange.BeginDowntime(
                Downtime.lostInRecovery(key("db2"), "quorate", NOW, NOW.plusSeconds(60))));
        servers.server("db2").setThreadsRunning(true, true, /* running= */ false);
        assertThat(runToCompletion(new Rejoin(key("db2"), key("db1"))).errors()).isEmpty();
        assertThat(log.state().metadata().downtimes()).isEmpty();
    }

    private List<String> previewStatements(Operation operation) {
        Preview preview = ((OperationReport.Previewed)
                        run(new OperationRequest(operation, "ann", /* isDryRun= */ true, Optional.empty())))
                .preview();
        return preview.lines().stream()
                .flatMap(line -> line.statements().stream())
                .toList();
    }

    /** An operator may have enabled {@code offline_mode} for another reason. */
    @Test
    void aRejoinDisablesOfflineModeOnlyIfARecoveryEnabledIt() {
        FakeServer formerPrimary = servers.server("db2");
        formerPrimary.setThreadsRunning(true, true, /* running= */ false);
        Operation rejoin = new Rejoin(key("db2"), key("db1"));
        PastRecoveries pastRecoveries = new PastRecoveries(log);
        String recoveryUid = pastRecoveries.addCompleted("db2", "db1");
        assertThat(previewStatements(rejoin)).noneMatch(line -> line.contains("offline_mode"));

        log.propose(new RecoveryChange.RecordSteps(
                recoveryUid,
                List.of(new RecoveryChange.RecordSteps.Step(
                        NOW, "db2:3306: turn away all clients but administrators: 3 ms"))));
        assertThat(previewStatements(rejoin)).last().asString().contains("SET GLOBAL offline_mode = 0");
        assertThat(runToCompletion(rejoin).errors()).isEmpty();
        assertThat(formerPrimary.calls())
                .containsSubsequence("setReadOnly true", "changeSource db1:3306", "start BOTH", "setOfflineMode false");

        formerPrimary.setThreadsRunning(true, true, /* running= */ false);
        pastRecoveries.addCompleted("db2", "db1");
        assertThat(previewStatements(rejoin)).noneMatch(line -> line.contains("offline_mode"));
    }

    @Test
    void refusesTheOperationIfAnyAffectedServerIsLocked() {
        log.propose(new MetadataChange.BeginMaintenance(
                key("db4"), "bob", "disk check", NOW, Optional.of(NOW.plusSeconds(60))));
        OperationRequest moveAllReplicas =
                OperationRequest.of(new MoveReplicasByGtid(key("db1"), key("db3"), ""), "ann");
        assertThat(refusal(moveAllReplicas)).startsWith("db4:3306 is already in maintenance by bob: disk check");
        assertThat(lockedServers()).containsExactly(key("db4"));
        assertThat(servers.server("db2").calls()).isEmpty();
    }

    @Test
    void ignoresAnExpiredLock() {
        log.propose(new MetadataChange.BeginMaintenance(
                key("db2"), "bob", "disk check", NOW.minusSeconds(60), Optional.of(NOW.minusSeconds(1))));
        assertThat(runToCompletion(relocation).isDone()).isTrue();
    }

    @Test
    void stopsBeforeTheNextStatementIfTheLockIsReleasedManually() {
        servers.server("db2")
                .beforeCall(
                        "stop",
                        () -> log.state().metadata().maintenances().values().stream()
                                .map(lock -> new MetadataChange.EndMaintenance(lock.id()))
                                .toList()
                                .forEach(log::propose));
        OperationReport.FinishedRun report = runToCompletion(relocation);
        assertThat(report.isDone()).isFalse();
        assertThat(report.errors())
                .singleElement()
                .asString()
                .contains("the lock on db2:3306 was released")
                .contains("done before: stop replication")
                .contains("not done: start replication");
        assertThat(servers.server("db2").source()).contains(key("db1"));
    }

    @Test
    void restartsReplicationFromTheOldSourceIfTheMoveFails() {
        servers.server("db2").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR);
        OperationReport.FinishedRun report = runToCompletion(relocation);
        assertThat(report.isDone()).isFalse();
        assertThat(report.moved()).isEmpty();
        assertThat(report.errors())
                .singleElement()
                .asString()
                .contains("replicate from db3:3306, by GTID: failed after")
                .contains("rollback: stop replication, start replication");
        assertThat(servers.server("db2").isReplicating()).isTrue();
        assertThat(servers.server("db2").source()).contains(key("db1"));
    }

    @Test
    void movesAReplicaBackIfTheFirstTransactionFromTheNewSourceFails() {
        servers.server("db3").commit(GtidSet.parse("33333333-3333-3333-3333-333333333333:1"));
        servers.server("db2").failOnNextTransaction();
        servers.server("db2").receiveAfterStatusQueries(6);
        OperationReport.FinishedRun report = runToCompletion(relocation);
        assertThat(report.moved()).isEmpty();
        assertThat(report.errors())
                .singleElement()
                .asString()
                .contains("its SQL thread stopped with error 1062: Duplicate entry")
                .contains("replicate from db1:3306");
        assertThat(servers.server("db2").source()).contains(key("db1"));
        assertThat(servers.server("db2").isReplicating()).isTrue();
    }

    @Test
    void oneFailedReplicaDoesNotStopTheOthers() {
        servers.server("db4").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR);
        OperationReport.FinishedRun report = runToCompletion(new MoveReplicasByGtid(key("db1"), key("db3"), ""));
        assertThat(report.moved()).containsExactly(key("db2"));
        assertThat(report.failed()).containsOnlyKeys(key("db4"));
    }

    @Test
    void aPreviewedPlanRunsOnlyOnAnUnchangedTopology() {
        Preview preview = ((OperationReport.Previewed)
                        run(new OperationRequest(relocation, "ann", /* isDryRun= */ true, Optional.empty())))
                .preview();
        assertThat(servers.server("db2").calls()).allMatch(call -> call.equals("probe"));
        assertThat(lockedServers()).isEmpty();
        assertThat(preview.tree()).isEqualTo("""
                db1:3306
                + db3:3306
                  + db2:3306   (moved)
                + db4:3306
                """);
        assertThat(preview.lines().get(1).statements())
                .containsExactly("CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'db3', SOURCE_PORT = 3306,"
                        + " SOURCE_AUTO_POSITION = 1 FOR CHANNEL ''");

        servers.server("db2").setThreadsRunning(true, true, /* running= */ false);
        OperationRequest applyRequest =
                new OperationRequest(relocation, "ann", /* isDryRun= */ false, Optional.of(preview.planId()));
        assertThat(refusal(applyRequest))
                .startsWith("the topology has changed since plan " + preview.planId() + " was shown: previously: ")
                .contains("threads STOPPED and STOPPED");
        servers.server("db2").setThreadsRunning(true, true, /* running= */ true);
        assertThat(((OperationReport.FinishedRun) run(applyRequest)).isDone()).isTrue();
    }

    @Test
    void refusesAPlanIdFromADifferentOperation() {
        Preview preview = ((OperationReport.Previewed)
                        run(new OperationRequest(relocation, "ann", /* isDryRun= */ true, Optional.empty())))
                .preview();
        Operation otherOperation = new Relocate(key("db2"), key("db4"));
        assertThat(refusal(new OperationRequest(
                        otherOperation, "ann", /* isDryRun= */ false, Optional.of(preview.planId()))))
                .startsWith(
                        "plan " + preview.planId() + " is for a different operation: relocate db2:3306 below db3:3306");
    }

    @Test
    void aDryRunIsRefusedByAConflictingLock() {
        log.propose(new MetadataChange.BeginMaintenance(
                key("db2"), "bob", "disk check", NOW, Optional.of(NOW.plusSeconds(60))));

        assertThat(run(new OperationRequest(relocation, "ann", /* isDryRun= */ true, Optional.empty())))
                .isInstanceOfSatisfying(
                        OperationReport.Refused.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(RefusalCode.LOCKED));
    }

    @Test
    void refusesAnOperationWhileARecoveryRuns() {
        FailureSummary failure = new FailureSummary(
                key("db1"), "DeadMaster", "", List.of(), "db1:3306", "", "", true, false, List.of(), "");
        log.propose(new RecoveryChange.RegisterRecovery(
                "u1", RecoveryKind.PRIMARY, failure, "node1", 1, 1, false, NOW, Duration.ofHours(1)));
        assertThat(refusal(OperationRequest.of(relocation, "ann"))).startsWith("recovery 1 of db1:3306 is running");
    }

    @Test
    void reattachTransfersTheAliasOfTheServerToAClusterWithoutAnAlias() {
        assertThat(runToCompletion(new Detach(key("db2"))).isDone()).isTrue();
        log.propose(new MetadataChange.SetAliasOverride("db2:3306", "shop"));
        assertThat(runToCompletion(new Reattach(key("db2"))).isDone()).isTrue();
        assertThat(log.state().metadata().aliasOverrides()).isEqualTo(Map.of("db1:3306", "shop"));
        assertThat(runToCompletion(new Detach(key("db2"))).isDone()).isTrue();
        log.propose(new MetadataChange.SetAliasOverride("db2:3306", "other"));
        assertThat(runToCompletion(new Reattach(key("db2"))).isDone()).isTrue();
        assertThat(log.state().metadata().aliasOverrides().get("db1:3306")).isEqualTo("shop");
    }

    // ---- repeated requests

    private OperationRequest withRequestId(Operation operation) {
        return OperationRequestFixtures.withRequestId(OperationRequest.of(operation, "ann"), "r1");
    }

    private long changeSourceCount(String server) {
        return servers.server(server).calls().stream()
                .filter(call -> call.startsWith("changeSource"))
                .count();
    }

    @Test
    void aRepeatedRequestRunsOnce() {
        OperationReport.RunResult firstReport = (OperationReport.RunResult) run(withRequestId(relocation));
        OperationReport.RunResult secondReport = (OperationReport.RunResult) run(withRequestId(relocation));
        assertThat(secondReport).isInstanceOf(OperationReport.EarlierRun.class);
        assertThat(secondReport.isDone()).isTrue();
        assertThat(secondReport.moved()).isEqualTo(firstReport.moved()).containsExactly(key("db2"));
        assertThat(changeSourceCount("db2")).isEqualTo(1);
        assertThat(run(relocation)).isInstanceOf(OperationReport.FinishedRun.class);
    }

    @Test
    void repeatingAFailedRequestReturnsTheSameErrors() {
        servers.server("db2").failOn("changeSource", ProbeFailure.Kind.TIMEOUT);
        OperationReport.RunResult firstReport = (OperationReport.RunResult) run(withRequestId(relocation));
        OperationReport.RunResult secondReport = (OperationReport.RunResult) run(withRequestId(relocation));
        assertThat(firstReport.isDone()).isFalse();
        assertThat(secondReport.errors()).isEqualTo(firstReport.errors()).isNotEmpty();
        assertThat(secondReport.moved()).isEmpty();
    }

    @Test
    void refusesARequestIdThatWasUsedForAnotherOperation() {
        run(withRequestId(relocation));
        assertThat(refusal(withRequestId(new Relocate(key("db4"), key("db3")))))
                .startsWith("request id r1 was already used to relocate db2:3306");
        assertThat(changeSourceCount("db4")).isZero();
    }

    @Test
    void refusesARequestWhoseIdCannotBeRegistered() {
        log.rejectNext(OperationChange.BeginOperation.class);
        OperationReport.Refused report = (OperationReport.Refused) run(withRequestId(relocation));
        assertThat(report.refusal().code()).isEqualTo(RefusalCode.NOT_LEADER);
        assertThat(report.refusal().message())
                .startsWith("request id r1 cannot be registered: too many proposals are pending");
        assertThat(changeSourceCount("db2")).isZero();
    }

    @Test
    void refusesARequestWhoseRegistrationHasAnUnknownOutcome() {
        log.makeOutcomesUnknown();
        OperationReport.Refused report = (OperationReport.Refused) run(withRequestId(relocation));
        assertThat(report.refusal().code()).isEqualTo(RefusalCode.NOT_LEADER);
        assertThat(report.refusal().message())
                .startsWith("it is not known whether request id r1 was registered")
                .doesNotContain("lock");
        assertThat(changeSourceCount("db2")).isZero();
    }

    @Test
    void aRefusedRequestCanBeRetriedWithTheSameId() {
        log.propose(new MetadataChange.BeginMaintenance(
                key("db2"), "bob", "disk check", NOW, Optional.of(NOW.plusSeconds(60))));
        assertThat(refusal(withRequestId(relocation))).contains("disk check");
        log.propose(new MetadataChange.EndMaintenance(1));
        assertThat(((OperationReport.RunResult) run(withRequestId(relocation))).isDone())
                .isTrue();
    }

    @Test
    void aRequestThatAnotherNodeLeftUnfinishedIsNotRunAgain() {
        log.propose(new OperationChange.BeginOperation(
                "r1",
                relocation.describe(),
                RequestDeduplicator.toRequest("r1", withRequestId(relocation)).digest(),
                "node0",
                NOW));
        OperationReport.Refused refused = (OperationReport.Refused) run(withRequestId(relocation));
        assertThat(refused.refusal().code()).isEqualTo(RefusalCode.OUTCOME_UNKNOWN);
        assertThat(refused.refusal().message())
                .startsWith("node0 started the operation under request id r1 at ")
                .contains("retry with a new id");
        assertThat(servers.server("db2").calls()).isEmpty();
        assertThat(lockedServers()).isEmpty();
    }

    @Test
    void aDryRunDoesNotUseUpItsRequestId() {
        run(new OperationRequest(relocation, "ann", /* isDryRun= */ true, Optional.empty(), Optional.of("r1")));
        assertThat(((OperationReport.RunResult) run(withRequestId(relocation))).isDone())
                .isTrue();
    }

    @Test
    void maintenanceAllowsSingleServerOperationsOneAtATimeAndStaysActive() {
        log.propose(new MetadataChange.BeginMaintenance(
                key("db2"), "bob", "disk check", NOW, Optional.of(NOW.plusSeconds(600))));
        List<OperationReport> concurrentReports = new ArrayList<>();
        servers.server("db2")
                .beforeCall("stop", () -> concurrentReports.add(run(new SwitchReadOnly(key("db2"), true))));

        assertThat(runToCompletion(new StopReplica(key("db2"))).isDone()).isTrue();
        assertThat(concurrentReports).isNotEmpty().hasOnlyElementsOfType(OperationReport.Refused.class);
        assertThat(runToCompletion(new SwitchReadOnly(key("db2"), true)).isDone())
                .isTrue();
        assertThat(run(relocation)).isInstanceOf(OperationReport.Refused.class);
        assertThat(lockedServers()).containsExactly(key("db2"));
    }

    @Test
    void refusesASingleServerOperationWhileAnotherOperationHoldsTheLock() {
        List<OperationReport> concurrentReports = new ArrayList<>();
        servers.server("db2").beforeCall("changeSource", () -> concurrentReports.add(run(new StopReplica(key("db2")))));

        assertThat(runToCompletion(relocation).isDone()).isTrue();
        assertThat(concurrentReports).singleElement().isInstanceOf(OperationReport.Refused.class);
    }
}
