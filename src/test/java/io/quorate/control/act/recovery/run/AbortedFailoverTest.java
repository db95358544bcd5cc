package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static io.quorate.control.act.recovery.run.Incident.result;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failover that cannot continue either undoes its changes or stays unfinished, to be resumed later. */
class AbortedFailoverTest {

    private static final ExecutorService EXECUTOR = Executors.newCachedThreadPool();

    private Incident incident = new Incident(EXECUTOR, """
            db1 primary refused gtid=1-905
            + db2 io-error gtid=1-905
            + db3 io-error gtid=1-900
            """);

    @AfterAll
    static void stop() {
        EXECUTOR.shutdownNow();
    }

    @Test
    void aShutdownBeforeTheUndoLeavesTheRecoveryUnfinished() {
        incident.hookPointActions.put(HookPoint.FENCING, () -> {
            server("db1").makeReachable();
            incident.runner().stop();
        });

        assertThat(incident.recover()).isInstanceOf(RecoveryOutcome.Interrupted.class);

        assertThat(server("db2").isReplicating()).isFalse();
        assertThat(incident.record().isRunning()).isTrue();
    }

    /** This node must record no result, because the next leader would accept it and skip the undo. */
    @Test
    void theNextLeaderFinishesAnUndoThatWasInterruptedByALeaderChange() {
        incident.withHook(HookPoint.FENCING, "exit 1", Duration.ofSeconds(10));
        incident.hookPointActions.put(HookPoint.FENCING, incident.log::loseLeadership);
        assertThat(incident.recover()).isInstanceOf(RecoveryOutcome.Interrupted.class);
        incident.hookPointActions.clear();
        int earlierCallCount = server("db3").calls().size();

        assertThat(result(resume()).successor()).isEmpty();

        assertThat(server("db3").calls().stream().skip(earlierCallCount)).anyMatch(call -> call.startsWith("start"));
    }

    @Test
    void theFailoverIsUndoneAfterAnInternalErrorBeforeThePromotion() {
        useUnwritablePrimary();
        incident.hookPointActions.put(HookPoint.FENCING, AbortedFailoverTest::throwInternalError);

        assertThat(result(incident.recover()).isSuccessful()).isFalse();

        assertThat(server("db1").isWritable()).isTrue();
        assertThat(server("db2").isReplicating()).isTrue();
        assertThat(server("db3").isReplicating()).isTrue();
    }

    @Test
    void anInternalErrorAfterThePromotionLeavesTheFailoverToBeResumed() {
        server("db2").beforeCall("readBinlogEnd", AbortedFailoverTest::throwInternalError);

        assertThat(incident.recover()).isInstanceOf(RecoveryOutcome.Interrupted.class);

        assertThat(result(resume()).successor()).contains(key("db2"));
    }

    @Test
    void offlineModeIsNotEnabledIfTheStatusChangeIsRejected() {
        useUnwritablePrimary();
        server("db1").beforeCall("setReadOnly", () -> {
            setStatus(ServerStatus.Event.FENCE);
            setStatus(ServerStatus.Event.RELEASED);
        });
        server("db1").failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);

        assertThat(result(incident.recover()).successor()).isEmpty();

        assertThat(server("db1").calls()).doesNotContain("setOfflineMode true");
    }

    @Test
    void aFailureToRecordOfflineModeLeavesTheRecoveryUnfinished() {
        useUnwritablePrimary();
        server("db1").beforeCall("setReadOnly", incident.log::loseQuorum);
        server("db1").failOn("setReadOnly", ProbeFailure.Kind.TIMEOUT);

        assertThat(incident.recover()).isInstanceOf(RecoveryOutcome.Interrupted.class);

        assertThat(server("db1").calls()).doesNotContain("setOfflineMode true");
    }

    /** The successor was already published as the new primary, so clients may have written to it. */
    @Test
    void aFencedPrimaryIsNotMadeWritableAgain() {
        useUnwritablePrimary();
        incident.log.propose(new RecoveryChange.MigrateServerStatuses(Topologies.NOW));
        server("db3").beforeCall("changeSource", incident.log::loseQuorum);
        incident.recover();
        server("db2").makeUnreachable();
        server("db3").makeUnreachable();

        assertThat(result(resume(incident.automaticRequest().topology())).successor())
                .contains(key("db2"));

        assertThat(server("db1").isWritable()).isFalse();
    }

    @Test
    void aHalfPromotedCandidateStaysAParticipantAfterTheUndo() {
        server("db2").beforeCall("setReadOnly", incident.log::loseQuorum);
        incident.recover();
        server("db2").makeUnreachable();
        incident.withHook(HookPoint.FENCING, "exit 1", Duration.ofSeconds(10));

        RecoveryRecord.Result result = result(resume());

        assertThat(result.successor()).isEmpty();
        assertThat(result.participants()).contains(key("db2"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResumedFailoverThatIsRefusedRestartsTheReplicas(boolean isPrimaryBack) {
        incident = new Incident(EXECUTOR, """
                db1 primary refused gtid=1-905
                + db2 io-error gtid=1-905
                + db3 io-error gtid=1-905 rule=must_not
                """);
        incident.hookPointActions.put(HookPoint.FENCING, incident.log::loseQuorum);
        incident.recover();
        server("db2").makeUnreachable();
        if (isPrimaryBack) {
            server("db1").makeReachable();
        }
        Topology withoutCandidate = Topologies.parse("""
                db1 primary refused gtid=1-905
                + db2 refused gtid=1-905
                + db3 io-error gtid=1-905 rule=must_not
                """);
        int earlierCallCount = server("db3").calls().size();

        assertThat(result(resume(withoutCandidate)).successor()).isEmpty();

        assertThat(server("db3").calls().stream().skip(earlierCallCount)).anyMatch(call -> call.startsWith("start"));
    }

    @Test
    void anotherReplicaIsPromotedIfAResumedPromotionGetsNoReply() {
        incident.policy = acceptingLoss(incident.policy);
        interruptAfterReplicationReset();
        server("db2").beforeCall("setReadOnly", server("db2")::makeUnreachable);

        RecoveryRecord.Result result = result(resume());

        assertThat(result.successor()).contains(key("db3"));
        assertThat(result.lostReplicas()).containsExactly(key("db2"));
    }

    @Test
    void anotherReplicaIsPromotedIfAResumedPromotionIsRejected() {
        incident.policy = acceptingLoss(incident.policy);
        interruptAfterReplicationReset();
        server("db2").failOn("setReadOnly", ProbeFailure.Kind.ACCESS_DENIED);

        RecoveryRecord.Result result = result(resume());

        assertThat(result.successor()).contains(key("db3"));
        assertThat(incident.servers.countWritableReachableServers()).isEqualTo(1);
    }

    private void interruptAfterReplicationReset() {
        server("db2").beforeCall("reset", incident.log::loseQuorum);
        incident.recover();
        assertThat(server("db2").source()).isEmpty();
    }

    private static void throwInternalError() {
        throw new IllegalStateException("a bug");
    }

    private void useUnwritablePrimary() {
        incident = new Incident(EXECUTOR, """
                db1 primary gtid=1-905
                + db2 gtid=1-905
                + db3 gtid=1-900
                """).withFailure(RecoveryKind.PRIMARY, "MasterCannotWrite", "db1");
    }

    private void setStatus(ServerStatus.Event event) {
        incident.log.propose(new RecoveryChange.SetServerStatus(Incident.UID, key("db1"), event, Topologies.NOW, ""));
    }

    private RecoveryOutcome resume() {
        return resume(incident.servers.observedTopology("db1:3306", Topologies.NOW));
    }

    private RecoveryOutcome resume(Topology topology) {
        incident.log.becomeLeader(9);
        return incident.recover(RecoveryRequest.resuming("uid-2", incident.record(), topology));
    }

    private FakeServer server(String name) {
        return incident.servers.server(name);
    }
}
