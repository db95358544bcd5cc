package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.model.Blockage;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The primary returns, or an operator changes a replica, during a failover. */
class ReturnedPrimaryTest {

    private static final String TOPOLOGY = """
            db1 primary refused gtid=1-905
            + db2 io-error gtid=1-905
            + db3 io-error gtid=1-900
            + db4 io-error gtid=1-903
            """;

    private static final String TOPOLOGY_WITH_BACKLOG = """
            db1 primary refused gtid=1-905
            + db2 io-error gtid=1-900 retrieved=1-905
            + db3 io-error gtid=1-900 %s
            """;

    private static final String MUST_NOT_RULE = "rule=must_not";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final Incident incident = new Incident(EXECUTOR, TOPOLOGY);
    private final FakeServer oldPrimary = incident.servers.server("db1");
    private final FakeServer candidate = incident.servers.server("db2");

    @Test
    void aPrimaryThatReturnsWithOldDataIsSetReadOnlyAndReplaced() {
        Incident restoredIncident = new Incident(EXECUTOR, TOPOLOGY.replace("refused gtid=1-905", "refused gtid=1-10"));
        restoredIncident.hookPointActions.put(
                HookPoint.PRE_FAILOVER, restoredIncident.servers.server("db1")::makeReachable);

        RecoveryRecord.Result result = result(restoredIncident.recover(incident.automaticRequest()));

        assertThat(result.successor()).contains(Topologies.key("db2"));
        assertThat(restoredIncident.servers.server("db1").isWritable()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"TOO_MANY_CONNECTIONS", "ACCESS_DENIED"})
    void aPrimaryThatReturnsAndRefusesTheLoginIsNotTakenForDead(ProbeFailure.Kind refusal) {
        incident.hookPointActions.put(HookPoint.FENCING, () -> {
            List.of("ping", "probe", "setReadOnly").forEach(call -> oldPrimary.failOn(call, refusal));
            oldPrimary.makeReachable();
        });

        assertThat(result(incident.recover()).successor()).isEmpty();
        assertThat(candidate.isWritable()).isFalse();
    }

    @Test
    void thePrimaryIsNotReplacedIfItAnswersAfterTheHooks() {
        incident.hookPointActions.put(HookPoint.PRE_FAILOVER, oldPrimary::makeReachable);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.participants()).isEmpty();
        assertThat(result.errors())
                .singleElement()
                .asString()
                .startsWith("the primary came back before anything was done: db")
                .endsWith("; nothing was changed");
        assertThat(incident.timeline()).containsAll(result.errors());
        assertNothingWasTouched();
        assertThat(incident.hookPointsRun).endsWith(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
    }

    @Test
    void thePrimaryIsNotReplacedIfOnlyTheReplicasReachIt() {
        oldPrimary.failOn("ping", ProbeFailure.Kind.TIMEOUT);
        incident.hookPointActions.put(HookPoint.PRE_FAILOVER, oldPrimary::makeReachable);
        assertThat(result(incident.recover()).errors())
                .singleElement()
                .asString()
                .contains("db2:3306 is connected to db1:3306 again");
        assertNothingWasTouched();
    }

    @Test
    void thePrimaryIsNotReplacedIfItAnswersBeforeTheReplicasReconnect() {
        Incident withStoppedReplica = new Incident(EXECUTOR, TOPOLOGY.replace("+ db3 io-error", "+ db3 stopped"));
        List.of("db2", "db4")
                .forEach(name -> withStoppedReplica.servers.server(name).stayDisconnected());
        withStoppedReplica.hookPointActions.put(
                HookPoint.PRE_FAILOVER, withStoppedReplica.servers.server("db1")::makeReachable);
        assertThat(result(withStoppedReplica.recover()).errors())
                .singleElement()
                .asString()
                .contains("db1:3306 is reachable again");
    }

    @Test
    void aReplicaStartedAfterTheDiagnosisReplicatesFromTheNewPrimary() {
        Incident withStoppedReplica = new Incident(EXECUTOR, TOPOLOGY.replace("+ db3 io-error", "+ db3 stopped"));
        FakeServer startedReplica = withStoppedReplica.servers.server("db3");
        withStoppedReplica.hookPointActions.put(HookPoint.PRE_FAILOVER, startedReplica::startReplicating);
        assertThat(result(withStoppedReplica.recover()).successor()).contains(Topologies.key("db2"));
        assertThat(startedReplica.source()).contains(Topologies.key("db2"));
        assertThat(startedReplica.isReplicating()).isTrue();
    }

    @Test
    void aStoppedReplicaStaysStoppedBelowTheNewPrimary() {
        Incident withStoppedReplica = new Incident(EXECUTOR, TOPOLOGY.replace("+ db3 io-error", "+ db3 stopped"));
        assertThat(result(withStoppedReplica.recover()).successor()).contains(Topologies.key("db2"));
        assertThat(withStoppedReplica.servers.server("db3").source()).contains(Topologies.key("db2"));
        assertThat(withStoppedReplica.servers.server("db3").isReplicating()).isFalse();
    }

    @Test
    void aCandidateIsRepointedBackIfThePrimaryReturnsAfterTheCatchUp() {
        Incident withPreferredReplica = new Incident(EXECUTOR, TOPOLOGY.replace("+ db3", "+ db3 rule=prefer"));
        FakeServer preferredReplica = withPreferredReplica.servers.server("db3");
        withPreferredReplica.hookPointActions.put(HookPoint.FENCING, () -> {
            if (preferredReplica.source().equals(Optional.of(Topologies.key("db2")))) {
                withPreferredReplica.servers.server("db1").makeReachable();
            }
        });

        RecoveryRecord.Result result = result(withPreferredReplica.recover());

        assertThat(result.successor()).isEmpty();
        assertThat(result.participants()).isEmpty();
        assertThat(preferredReplica.source()).contains(Topologies.key("db1"));
        assertThat(preferredReplica.isReplicating()).isTrue();
    }

    @Test
    void ioThreadsAreRestartedIfThePrimaryReturnsAfterTheyWereStopped() {
        incident.servers.server("db4").beforeCall("stop", oldPrimary::makeReachable);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(result.participants()).isEmpty();
        assertThat(result.errors())
                .singleElement()
                .asString()
                .isEqualTo("the primary came back while the replicas' I/O threads were stopped: db1:3306 is"
                        + " reachable again; restarting the I/O threads; no replica is promoted");
        for (String replica : List.of("db2", "db3", "db4")) {
            assertThat(incident.servers.server(replica).isReplicating()).isTrue();
            assertThat(incident.servers.server(replica).source()).contains(Topologies.key("db1"));
        }
        assertThat(incident.servers.countWritableReachableServers()).isEqualTo(1);
    }

    @Test
    void stopsWaitingForABlockedCandidateIfThePrimaryReturns() {
        Incident blockedFailover = withBlockedRelayLog(MUST_NOT_RULE);
        blockedFailover
                .servers
                .server("db2")
                .beforeCall("awaitApplied", blockedFailover.servers.server("db1")::makeReachable);

        assertFailoverWasUndone(blockedFailover, result(blockedFailover.recover()));
    }

    @Test
    void stopsCatchingUpFromABlockedReplicaIfThePrimaryReturns() {
        Incident blockedFailover = withBlockedRelayLog("");
        FakeServer unblockedReplica = blockedFailover.servers.server("db3");
        unblockedReplica.beforeCall("awaitExecuted", blockedFailover.servers.server("db1")::makeReachable);

        assertFailoverWasUndone(blockedFailover, result(blockedFailover.recover()));
        assertThat(unblockedReplica.calls()).containsSubsequence("changeSource db2:3306", "changeSource db1:3306");
    }

    @Test
    void stopsWaitingForSeveralBlockedCandidatesIfThePrimaryReturns() {
        Incident blockedFailover = new Incident(EXECUTOR, """
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-900 retrieved=1-905
                + db3 io-error gtid=1-900 retrieved=1-905
                """);
        blockedFailover.servers.server("db2").blockSqlThread(Blockage.APPLIER_WAITING);
        blockedFailover.servers.server("db3").blockSqlThread(Blockage.APPLIER_WAITING);
        blockedFailover.start(blockedFailover.automaticRequest());
        await().atMost(TIMEOUT)
                .until(() -> blockedFailover.servers.server("db3").blockageCheckCount() > 2);

        blockedFailover.servers.server("db1").makeReachable();

        assertFailoverWasUndone(blockedFailover, result(blockedFailover.await()));
    }

    @Test
    void keepsWaitingForTheCandidateIfThePrimaryReturnsWithOldData() {
        Incident blockedFailover = new Incident(
                EXECUTOR, TOPOLOGY_WITH_BACKLOG.formatted(MUST_NOT_RULE).replace("gtid=1-905", "gtid=1-10"));
        FakeServer restoredPrimary = blockedFailover.servers.server("db1");
        FakeServer blockedCandidate = blockedFailover.servers.server("db2");
        blockedCandidate.blockSqlThread(Blockage.APPLIER_WAITING);
        blockedCandidate.waitInRealTime();
        blockedCandidate.beforeCall("awaitApplied", restoredPrimary::makeReachable);
        blockedFailover.start(withBlockedRelayLog(MUST_NOT_RULE).automaticRequest());
        await().atMost(TIMEOUT).until(() -> Collections.frequency(restoredPrimary.calls(), "probe") > 1);

        blockedCandidate.unblockSqlThread();

        assertThat(result(blockedFailover.await()).successor()).contains(Topologies.key("db2"));
        assertThat(restoredPrimary.isWritable()).isFalse();
        assertThat(blockedFailover.timeline())
                .filteredOn(step -> step.contains("lacks the failed primary's data"))
                .hasSize(1);
    }

    /** Only db2 has received the last transactions, and it cannot apply them from its relay log. */
    private static Incident withBlockedRelayLog(String ruleOfDb3) {
        Incident blockedFailover = new Incident(EXECUTOR, TOPOLOGY_WITH_BACKLOG.formatted(ruleOfDb3));
        blockedFailover.servers.server("db2").blockSqlThread(Blockage.APPLIER_WAITING);
        List.of("db2", "db3")
                .forEach(name -> blockedFailover.servers.server(name).waitInRealTime());
        return blockedFailover;
    }

    /** Also asserts that there are no participants: a recovery without any blocks the next failover only briefly. */
    private static void assertFailoverWasUndone(Incident blockedFailover, RecoveryRecord.Result result) {
        assertThat(result.successor()).isEmpty();
        assertThat(result.participants()).as("%s", blockedFailover.timeline()).isEmpty();
        for (String replica : List.of("db2", "db3")) {
            assertThat(blockedFailover.servers.server(replica).isReplicating()).isTrue();
            assertThat(blockedFailover.servers.server(replica).source()).contains(Topologies.key("db1"));
        }
        assertThat(blockedFailover.servers.server("db1").isWritable()).isTrue();
        assertThat(blockedFailover.servers.countWritableReachableServers()).isEqualTo(1);
    }

    @Test
    void aPrimaryThatReturnsTooLateIsSetReadOnlyBeforeTheSuccessorIsWritable() {
        List<String> callOrder = new ArrayList<>();
        candidate.beforeCall("reset", oldPrimary::makeReachable);
        oldPrimary.beforeCall("setReadOnly", () -> callOrder.add("old primary set read-only"));
        candidate.beforeCall("setReadOnly", () -> callOrder.add("new primary made writable"));
        assertThat(result(incident.recover()).successor()).contains(Topologies.key("db2"));
        assertThat(callOrder).containsExactly("old primary set read-only", "new primary made writable");
        assertThat(incident.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(incident.timeline()).contains("the primary came back too late: db1:3306 is reachable again");
    }

    @Test
    void theCandidateStaysReadOnlyIfTheReturnedPrimaryCannotBeSetReadOnly() {
        candidate.beforeCall("reset", oldPrimary::makeReachable);
        oldPrimary.failOn("setReadOnly", ProbeFailure.Kind.SERVER_ERROR);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.successor()).isEmpty();
        assertThat(candidate.isWritable()).isFalse();
        assertThat(incident.log.state().clusterIntents().unfinishedServers()).containsExactly(Topologies.key("db2"));
    }

    private void assertNothingWasTouched() {
        for (String name : List.of("db2", "db3", "db4")) {
            assertThat(incident.servers.server(name).calls()).allMatch(call -> call.equals("readStatus"));
        }
        assertThat(oldPrimary.calls()).allMatch(call -> call.equals("ping") || call.equals("probe"));
    }
}
