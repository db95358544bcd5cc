package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withIntermediateSourceFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withPrimaryFilter;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withScope;
import static io.quorate.control.act.recovery.run.Incident.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.model.ClusterFilter;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The recovery of a dead intermediate source, from its preconditions to the last hook, on in-memory servers. */
class RelocationTest {

    private static final String TOPOLOGY = """
            db1 primary
            + db2 refused
              + db4 io-error gtid=1-900
              + db5 io-error gtid=1-905
              + db6 io-error gtid=1-903
            + db3
            """;

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    private final Incident incident = incident(TOPOLOGY);

    private static Incident incident(String topologyText) {
        Incident incident = new Incident(EXECUTOR, topologyText)
                .withFailure(RecoveryKind.INTERMEDIATE_SOURCE, "DeadIntermediateMaster", "db2");
        incident.policy = withScope(
                RecoveryPolicy.DEFAULT, withIntermediateSourceFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
        return incident;
    }

    private FakeServer server(String name) {
        return incident.servers.server(name);
    }

    private void assertReplicatesFrom(Incident incident, String replica, String source) {
        FakeServer server = incident.servers.server(replica);
        assertThat(server.source()).as("%s", incident.timeline()).contains(key(source));
        assertThat(server.isReplicating()).as("%s", incident.timeline()).isTrue();
    }

    @Test
    void movesAllReplicasBelowTheSiblingWithoutChangingThePrimary() {
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.isSuccessful()).isTrue();
        assertThat(result.successor()).contains(key("db3"));
        assertThat(result.errors()).isEmpty();
        assertThat(result.lostReplicas()).isEmpty();
        assertThat(result.participants()).containsExactly(key("db4"), key("db5"), key("db6"));
        for (String replica : new String[] {"db4", "db5", "db6"}) {
            assertReplicatesFrom(incident, replica, "db3");
        }
        assertThat(server("db1").calls()).containsOnly("probe", "readStatus");
        assertThat(incident.timeline())
                .contains(
                        "db4:3306, db5:3306, db6:3306 move below db3:3306: a sibling of db2:3306 in the same data center")
                .contains("3 of 3 replicas of db2:3306 have a new source");
        assertThat(incident.log.changeTypes())
                .containsExactly(
                        "RegisterDetection",
                        "RegisterRecovery",
                        "RecordIntent",
                        "MarkHooksPending",
                        "ResolveRecovery",
                        "CompleteHooks");
    }

    @Test
    void theIntermediateSourceHooksRunAndReceiveTheSuccessor() {
        incident.recover();
        assertThat(incident.hookPointsRun)
                .containsExactly(
                        HookPoint.ON_FAILURE_DETECTION,
                        HookPoint.PRE_FAILOVER,
                        HookPoint.POST_INTERMEDIATE_FAILOVER,
                        HookPoint.POST_FAILOVER);
        assertThat(incident.hookContexts)
                .hasEntrySatisfying(
                        HookPoint.POST_FAILOVER,
                        context -> assertThat(context.successor().map(s -> s.instance()))
                                .contains(key("db3")));
    }

    @Test
    void theIntermediateSourceFilterAppliesAndNotThePrimaryFilter() {
        incident.policy =
                withScope(RecoveryPolicy.DEFAULT, withPrimaryFilter(RecoveryPolicy.Scope.DEFAULT, ClusterFilter.ALL));
        assertThat(incident.recover())
                .isEqualTo(new RecoveryOutcome.NotAttempted(
                        Incident.UID,
                        "no filter for automatic recovery covers the cluster db1:3306, alias 'orders'"
                                + " (RecoverIntermediateMasterClusterFilters)"));
        assertReplicatesFrom(incident, "db4", "db2");
    }

    @Test
    void noServerIsChangedIfAHookVetoesTheRecovery() {
        incident.withHook(HookPoint.PRE_FAILOVER, "exit 3", Duration.ofSeconds(10));
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.isSuccessful()).isFalse();
        assertReplicatesFrom(incident, "db4", "db2");
        assertThat(incident.hookPointsRun).endsWith(HookPoint.POST_UNSUCCESSFUL_FAILOVER);
    }

    @Test
    void movesNoReplicaIfTheFailedServerIsReachableAgain() {
        incident.hookPointActions.put(
                HookPoint.PRE_FAILOVER, () -> server("db2").makeReachable());
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.participants()).isEmpty();
        assertThat(result.errors()).anyMatch(e -> e.startsWith("the server came back before anything was done"));
        assertReplicatesFrom(incident, "db4", "db2");
    }

    @Test
    void aReplicaThatCannotBeMovedDoesNotStopTheOthers() {
        server("db5").failOn("changeSource", ProbeFailure.Kind.SERVER_ERROR);
        RecoveryRecord.Result result = result(incident.recover());
        assertThat(result.isSuccessful()).isTrue();
        assertThat(result.lostReplicas()).containsExactly(key("db5"));
        assertThat(result.errors()).anyMatch(e -> e.contains("db5:3306"));
        assertReplicatesFrom(incident, "db4", "db3");
        assertReplicatesFrom(incident, "db6", "db3");
    }

    @Test
    void withoutASiblingAReplicaReplacesTheFailedServer() {
        Incident withoutSibling = incident("""
                db1 primary
                + db2 refused
                  + db4 io-error gtid=1-900
                  + db5 io-error gtid=1-905
                  + db6 io-error gtid=1-903
                """);
        RecoveryRecord.Result result = result(withoutSibling.recover());
        assertThat(result.successor()).contains(key("db5"));
        assertReplicatesFrom(withoutSibling, "db5", "db1");
        assertReplicatesFrom(withoutSibling, "db4", "db5");
        assertReplicatesFrom(withoutSibling, "db6", "db5");
    }

    @Test
    void aRefusedRelocationChangesNoServerAndReportsTheReason() {
        Incident withoutSibling = incident("""
                db1 primary refused
                + db2 refused
                  + db4 io-error
                """);
        RecoveryRecord.Result result = result(withoutSibling.recover());
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.errors())
                .contains("no replica of db2:3306 can be moved")
                .anyMatch(e -> e.contains("the source of db2:3306 is unreachable"));
        assertThat(withoutSibling.servers.server("db4").calls()).doesNotContain("stop BOTH");
        assertThat(withoutSibling.hookPointsRun).doesNotContain(HookPoint.PRE_FAILOVER);
    }

    @Test
    void theNextLeaderCompletesInterruptedMoves() {
        for (String call : new String[] {"stop", "changeSource", "start"}) {
            Incident interruptedIncident = incident(TOPOLOGY);
            // "start" is the last statement. Losing only leadership there would still let the recovery finish, so the
            // test loses the quorum instead.
            interruptedIncident
                    .servers
                    .server("db5")
                    .beforeCall(
                            call,
                            call.equals("start")
                                    ? interruptedIncident.log::loseQuorum
                                    : interruptedIncident.log::loseLeadership);
            interruptedIncident.recover();
            interruptedIncident.log.becomeLeader(9);
            Topology currentTopology = interruptedIncident.servers.observedTopology("db1:3306", Topologies.NOW);
            RecoveryRecord.Result result = result(interruptedIncident.recover(
                    RecoveryRequest.resuming("uid-2", interruptedIncident.record(), currentTopology)));
            assertThat(result.isSuccessful()).as(call).isTrue();
            for (String replica : new String[] {"db4", "db5", "db6"}) {
                assertReplicatesFrom(interruptedIncident, replica, "db3");
            }
        }
    }

    /** A failover cancels the relocation, and needs running replicas to compare their positions. */
    @Test
    void aCancelledRelocationLeavesNoReplicaStopped() {
        for (String call : new String[] {"stop", "changeSource"}) {
            Incident interruptedIncident = incident(TOPOLOGY);
            interruptedIncident.hookPointActions.put(
                    HookPoint.PRE_FAILOVER,
                    () -> interruptedIncident.servers.server("db5").beforeCall(call, () -> {
                        interruptedIncident.runner().cancel(Incident.UID, "the failure of db1:3306 takes priority");
                        interruptedIncident.log.awaitStep(
                                Incident.UID, "cancelled: the failure of db1:3306 takes priority");
                    }));
            interruptedIncident.start(interruptedIncident.automaticRequest());
            assertThat(result(interruptedIncident.await()).isSuccessful()).isFalse();
            for (String replica : new String[] {"db4", "db5", "db6"}) {
                assertThat(interruptedIncident.servers.server(replica).isIoThreadRunning())
                        .as("%s at %s: %s", replica, call, interruptedIncident.timeline())
                        .isTrue();
            }
        }
    }

    @Test
    void aCompletedRelocationBlocksOnlyRecoveriesOfItsKind() {
        incident.recover();
        RecoveryRecord recovery = incident.record();
        assertThat(recovery.blocks(RecoveryKind.PRIMARY, key("db1"), "db1:3306"))
                .isFalse();
        assertThat(recovery.blocks(RecoveryKind.PRIMARY, key("db3"), "db1:3306"))
                .isFalse();
        assertThat(recovery.blocks(RecoveryKind.INTERMEDIATE_SOURCE, key("db2"), "db1:3306"))
                .isTrue();
        assertThat(recovery.blocks(RecoveryKind.INTERMEDIATE_SOURCE, key("db3"), "db1:3306"))
                .isTrue();
        assertThat(recovery.blocks(RecoveryKind.INTERMEDIATE_SOURCE, key("db7"), "db1:3306"))
                .isFalse();
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }

    @Test
    void startsAnIoThreadThatAForcedReconnectStoppedButNotOneThatAnOperatorStopped() {
        Incident afterLeaderChange = incident("""
                db1 primary
                + db2 refused
                  + db4 io-stopped gtid=1-900 tag=forced-reconnect
                  + db5 io-stopped gtid=1-900
                  + db6 io-error gtid=1-900
                + db3
                """);

        assertThat(result(afterLeaderChange.recover()).isSuccessful()).isTrue();

        assertReplicatesFrom(afterLeaderChange, "db4", "db3");
        assertThat(afterLeaderChange.servers.server("db5").isIoThreadRunning()).isFalse();
    }
}
