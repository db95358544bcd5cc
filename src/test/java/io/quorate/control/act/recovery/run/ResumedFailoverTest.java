package io.quorate.control.act.recovery.run;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.acceptingLoss;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.hooks.HookPoint;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryChange.AbandonRecovery;
import io.quorate.control.act.operations.run.FakeServer;
import io.quorate.control.act.recovery.run.control.InterruptedRecoveries;
import io.quorate.model.InstanceKey;
import io.quorate.model.ProbeFailure;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.gtid.GtidSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader dies at some step of a failover, and the next leader resumes it. */
class ResumedFailoverTest {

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

    private final Incident fixture = new Incident(EXECUTOR, TOPOLOGY);

    @ParameterizedTest(name = "the leader dies before {1} on {0}")
    @CsvSource({
        "db2, stop",
        "db3, stop",
        "db4, stop",
        "db2, reset",
        "db2, setReadOnly",
        "db3, changeSource",
        "db4, changeSource",
        "db3, start",
        "db4, start",
    })
    void theNextLeaderCompletesTheFailover(String server, String call) {
        killLeaderBefore(server, call);
        RecoveryOutcome outcome = resume();

        RecoveryRecord.Result result = Incident.result(outcome);
        String timeline =
                String.join("\n", fixture.timeline()) + "\n--\n" + String.join("\n", fixture.log.steps("uid-2"));
        assertThat(result.successor()).as(timeline).contains(key("db2"));
        assertThat(result.lostReplicas()).as(timeline).isEmpty();
        assertThat(fixture.servers.countWritableReachableServers()).as(timeline).isEqualTo(1);
        assertThat(fixture.servers.server("db2").isWritable()).as(timeline).isTrue();
        for (String replica : List.of("db3", "db4")) {
            FakeServer replicaServer = fixture.servers.server(replica);
            assertThat(replicaServer.source()).as(timeline).contains(key("db2"));
            assertThat(replicaServer.isReplicating()).as(timeline).isTrue();
        }
        assertThat(successfulRecoveries()).as(timeline).hasSize(1);
    }

    /**
     * The next leader has not yet seen that the replicas were repointed. The leader probes the successor, a client
     * writes, and only then does the leader read a replica's status. The replica therefore seems to be ahead.
     */
    @Test
    void aRepointedReplicaIsNotLostIfItHasNewWritesFromTheSuccessor() {
        killLeaderBefore("db4", "start");
        FakeServer successor = fixture.servers.server("db2");
        FakeServer replica = fixture.servers.server("db3");
        GtidSet newerGtids = GtidSet.parse("00000000-0000-0000-0000-000000000001:906-912");
        successor.beforeCall("probe", () -> replica.beforeCall("readStatus", () -> successor.commit(newerGtids)));
        RecoveryRecord.Result result =
                Incident.result(resume(fixture.automaticRequest().topology()));
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.lostReplicas()).isEmpty();
        assertThat(replica.source()).contains(key("db2"));
        assertThat(replica.isReplicating()).isTrue();
    }

    /** Commits that wait for semi-sync block only the first probe, as {@code WaitingCommitsProbeIT} shows. */
    @Test
    void aPromotedCandidateIsProbedAgainIfItStillAnswersPings() {
        killLeaderBefore("db4", "start");
        Topology topology = fixture.servers.observedTopology("db1:3306", Topologies.NOW);
        FakeServer successor = fixture.servers.server("db2");
        successor.failOn("probe", ProbeFailure.Kind.TIMEOUT);
        successor.beforeCall("probe", () -> successor.beforeCall("probe", () -> successor.stopFailing("probe")));

        RecoveryRecord.Result result = Incident.result(resume(topology));

        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.lostReplicas()).isEmpty();
        assertThat(fixture.servers.server("db4").isReplicating()).isTrue();
    }

    @Test
    void theInterruptedRecoveryIsEndedAndAcknowledged() {
        killLeaderBefore("db3", "stop");
        resume();
        RecoveryRecord interruptedRecovery = fixture.record();
        assertThat(interruptedRecovery.isRunning()).isFalse();
        assertThat(interruptedRecovery.result().orElseThrow().isSuccessful()).isFalse();
        assertThat(interruptedRecovery.acknowledgement()).isPresent();
        assertThat(fixture.log.steps("uid-2")).first().asString().contains("interrupted on n1");
    }

    @Test
    void anotherReplicaIsPromotedIfTheCandidateDiedWithTheLeader() {
        fixture.policy = acceptingLoss(fixture.policy);
        killLeaderBefore("db2", "setReadOnly");
        fixture.servers.server("db2").makeUnreachable();
        RecoveryRecord.Result result = Incident.result(resume());
        assertThat(result.successor()).contains(key("db4"));
        assertThat(result.lostReplicas()).containsExactly(key("db2"));
        assertThat(fixture.servers.server("db3").source()).contains(key("db4"));
        assertThat(fixture.servers.countWritableReachableServers()).isEqualTo(1);
        assertThat(fixture.log.steps("uid-2")).contains(FenceExecutor.candidateFenceMessage(Topologies.key("db2")));
    }

    /** Clients may already use the candidate, and a newly promoted primary is not replaced automatically. */
    @Test
    void noOtherReplicaIsPromotedIfTheDeadCandidateWasAlreadyThePrimary() {
        killLeaderBefore("db4", "start");
        fixture.servers.server("db2").makeUnreachable();
        RecoveryRecord.Result result = Incident.result(resume());
        assertThat(result.isSuccessful()).isFalse();
        assertThat(result.successor()).contains(key("db2"));
        assertThat(result.errors()).first().asString().endsWith("acknowledge this recovery to allow another failover");
        assertThat(fixture.servers.countWritableReachableServers()).isZero();
        RecoveryRecord record =
                fixture.log.state().recoveries().recovery("uid-2").orElseThrow();
        assertThat(record.isActiveAt(record.ended().orElseThrow().plus(Duration.ofMinutes(50))))
                .as("the recovery blocks another failover")
                .isTrue();
    }

    @Test
    void stoppedIoThreadsAreRestartedIfThePrimaryIsBack() {
        killLeaderBefore("db4", "stop");
        fixture.servers.server("db1").makeReachable();
        RecoveryRecord.Result result = Incident.result(resume());
        assertThat(result.successor()).isEmpty();
        for (String replica : List.of("db2", "db3", "db4")) {
            assertThat(fixture.servers.server(replica).isIoThreadRunning()).isTrue();
            assertThat(fixture.servers.server(replica).source()).contains(key("db1"));
        }
    }

    /** The unreachable candidate may be writable, so the recovery must list it as a server that it changed. */
    @Test
    void anUnreachableCandidateRemainsAParticipantIfThePrimaryIsBack() {
        killLeaderBefore("db2", "setReadOnly");
        fixture.servers.server("db2").makeUnreachable();
        Topology topology = fixture.servers.observedTopology("db1:3306", Topologies.NOW);
        fixture.servers.server("db1").makeReachable();
        RecoveryRecord.Result result = Incident.result(resume(topology));
        assertThat(result.successor()).isEmpty();
        assertThat(result.participants()).contains(key("db2"));
        assertThat(fixture.servers.server("db3").isIoThreadRunning()).isTrue();
        assertThat(fixture.servers.server("db4").isIoThreadRunning()).isTrue();
    }

    @Test
    void aDeposedLeaderPromotesNoReplicaBecauseTheRaftLogRefusesItsPromotionIntent() {
        fixture.servers.server("db3").beforeCall("stop", () -> {
            // Another leader has abandoned the recovery, and this node does not know yet.
            fixture.log.propose(new AbandonRecovery(Incident.UID, "taken over", Instant.EPOCH));
        });
        RecoveryOutcome outcome = fixture.recover();
        assertThat(outcome).isInstanceOf(RecoveryOutcome.Interrupted.class);
        assertThat(fixture.servers.countWritableReachableServers()).isZero();
        assertThat(fixture.servers.server("db2").source()).contains(key("db1"));
    }

    @Test
    void theNextLeaderRunsHooksThatWereNotRecordedAsCompleted() throws Exception {
        fixture.hookPointActions.put(HookPoint.POST_PRIMARY_FAILOVER, fixture.log::loseQuorum);
        Incident.result(fixture.recover());
        assertThat(fixture.record().hasPendingHooks()).isTrue();
        fixture.hookPointActions.clear();
        fixture.hookPointsRun.clear();

        fixture.log.becomeLeader(9);
        assertThat(uidsWithPendingHooks()).containsExactly(Incident.UID);
        InterruptedRecoveries interruptedRecoveries =
                new InterruptedRecoveries(fixture.services(), fixture.runner(), recovery -> {}, node -> false);
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> {
            interruptedRecoveries.check(Map.of());
            return !fixture.record().hasPendingHooks();
        });
        fixture.runner().allEnded().toCompletableFuture().get(60, TimeUnit.SECONDS);

        assertThat(fixture.hookPointsRun)
                .containsExactly(HookPoint.POST_TAKE_PRIMARY, HookPoint.POST_PRIMARY_FAILOVER, HookPoint.POST_FAILOVER);
        assertThat(fixture.hookContexts.get(HookPoint.POST_FAILOVER)).asString().contains("db2", Incident.UID);
        assertThat(fixture.record().hasPendingHooks()).isFalse();
        assertThat(uidsWithPendingHooks()).isEmpty();
        assertThat(fixture.timeline()).anyMatch(step -> step.contains("some may run twice"));
    }

    @Test
    void aCompletedRecoveryHasNoPendingHooks() {
        Incident.result(fixture.recover());
        assertThat(fixture.record().hasPendingHooks()).isFalse();
    }

    @Test
    void anAbandonedRecoveryHasNoPendingHooks() {
        fixture.log.propose(new RecoveryChange.RegisterRecovery(
                "old", RecoveryKind.PRIMARY, fixture.failure(), "n0", 6, 0, false, Instant.now(), Duration.ofHours(1)));
        fixture.log.propose(new RecoveryChange.MarkHooksPending("old"));
        fixture.log.propose(new AbandonRecovery("old", "replaced", Instant.now()));
        assertThat(uidsWithPendingHooks()).isEmpty();
    }

    private void killLeaderBefore(String server, String call) {
        fixture.servers.server(server).beforeCall(call, fixture.log::loseQuorum);
        fixture.recover();
        assertThat(fixture.record().isRunning()).isTrue();
    }

    /** Resumes the recovery as the next leader's supervisor does. */
    private RecoveryOutcome resume() {
        return resume(fixture.servers.observedTopology("db1:3306", Topologies.NOW));
    }

    /** @param topology the next leader's view of the servers */
    private RecoveryOutcome resume(Topology topology) {
        fixture.log.becomeLeader(9);
        return fixture.recover(RecoveryRequest.resuming("uid-2", fixture.record(), topology));
    }

    private List<String> uidsWithPendingHooks() {
        return fixture.log.state().recoveries().recoveries().stream()
                .filter(recovery -> !recovery.isRunning() && recovery.hasPendingHooks())
                .map(RecoveryRecord::uid)
                .toList();
    }

    private List<RecoveryRecord> successfulRecoveries() {
        return fixture.log.state().recoveries().recoveries().stream()
                .filter(r -> r.result().map(RecoveryRecord.Result::isSuccessful).orElse(false))
                .toList();
    }

    private static InstanceKey key(String name) {
        return Topologies.key(name);
    }
}
