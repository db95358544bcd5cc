package io.quorate.control.act.reconcile;

import static io.quorate.model.Topologies.NOW;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.ServerGateways;
import io.quorate.adapters.mysql.ServerWriter;
import io.quorate.adapters.mysql.WriteClaim;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.FleetChange;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryChange.Acknowledge;
import io.quorate.consensus.statemachine.RecoveryChange.RecordSteps;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.operations.run.StatusWriter;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Downtime;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.ServerStatus;
import io.quorate.model.ServerStatus.Event;
import io.quorate.model.ServerStatus.State;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import io.quorate.model.health.ReleasedCommits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FenceRepairTest {

    private static final List<String> FENCE_CALLS = List.of("setReadOnly true");
    private static final String DB1_WRITABLE = "db2 primary\ndb1";
    private static final String DB1_READ_ONLY = "db2 primary\ndb1 read-only";

    private final FakeLog log = new FakeLog();
    private final PastRecoveries pastRecoveries = new PastRecoveries(log);
    private final StatusWriter writer = new StatusWriter(log, new ThreadTasks(Runnable::run, () -> NOW));
    private Instant now = NOW;
    private FakeServers servers = FakeServers.of(Topologies.parse(DB1_WRITABLE));
    private Set<InstanceKey> reportedFencedServers = Set.of();
    private Reconciler reconciler = newReconciler(Duration.ofHours(24));

    FenceRepairTest() {
        log.propose(new FleetChange.Discover(new TreeSet<>(Set.of(key("db1"), key("db2"), key("db3")))));
    }

    private Reconciler newReconciler(Duration fenceEnforcementPeriod) {
        ServerGateways currentServers = new ServerGateways() {
            @Override
            public ReleasedCommits releasedCommits() {
                return servers.releasedCommits();
            }

            @Override
            public ServerGateway forProbing(InstanceKey key) {
                return servers.forProbing(key);
            }

            @Override
            public ServerGateway forOperations(InstanceKey key) {
                return servers.forOperations(key);
            }

            @Override
            public ServerWriter forChanges(InstanceKey key, WriteClaim claim) {
                return servers.forChanges(key, claim);
            }

            @Override
            public ServerGateway withTimeout(InstanceKey key, Duration timeout) {
                return servers.withTimeout(key, timeout);
            }
        };
        RecoveryServices services = new RecoveryServices(
                "n1",
                log,
                currentServers,
                (point, values, listener) -> HookResult.of(point, List.of()),
                PoliciesFixtures.uniform(RecoveryPolicy.DEFAULT),
                "",
                new ThreadTasks(Runnable::run, () -> now),
                Runnable::run,
                new RecoveryActivity((phase, duration) -> {}),
                failure -> Verdict.allowed(),
                Audit.NONE);
        return new Reconciler(
                services,
                new Reconciler.Settings(fenceEnforcementPeriod, /* isObserveOnly= */ false, Integer.MAX_VALUE),
                server -> Optional.empty(),
                request -> CompletableFuture.completedFuture(Reconcilers.refusedReport(request)),
                recovery -> {},
                keys -> reportedFencedServers = keys,
                keys -> {});
    }

    /** Advances the clock by five seconds and probes the server. Returns the calls that the reconciler made on it. */
    private List<String> probe(String server, String topologyText) {
        now = now.plusSeconds(5);
        Topology topology = Topologies.parse(topologyText, now);
        servers = FakeServers.of(topology);
        reconciler.observe(topology.member(key(server)).orElseThrow().observation());
        return servers.server(server).calls().stream()
                .filter(call -> !call.equals("probe"))
                .toList();
    }

    private State state(String server) {
        return log.state()
                .recoveries()
                .serverStatuses()
                .of(key(server))
                .orElseThrow()
                .state();
    }

    @Test
    void theFenceSurvivesAcknowledgementLongDelayAndLeaderChange() {
        pastRecoveries.addCompleted("db1", "db2");
        assertThat(probe("db1", DB1_WRITABLE)).isEqualTo(FENCE_CALLS);
        assertThat(probe("db1", DB1_READ_ONLY)).isEmpty();
        log.propose(new Acknowledge(new Acknowledge.Scope(Acknowledge.Scope.Kind.ALL, ""), "ann", "seen", now));
        now = now.plus(Duration.ofDays(400));

        log.setLeadership(new Leadership(false, 2, Optional.of("n2")));
        assertThat(probe("db1", DB1_WRITABLE)).as("a follower does not act").isEmpty();
        log.setLeadership(new Leadership(true, 3, Optional.of("n1")));
        reconciler = newReconciler(Duration.ofHours(24));

        assertThat(probe("db1", DB1_WRITABLE)).isEqualTo(FENCE_CALLS);
        assertThat(state("db1")).isEqualTo(State.FENCED);
        assertThat(reportedFencedServers).containsExactly(key("db1"));
    }

    @Test
    void aServerThatReturnsAfterDaysIsFenced() {
        pastRecoveries.addCompleted("db1", "db2");
        probe("db1", "db2 primary\ndb1 refused");
        now = now.plus(Duration.ofDays(3));
        assertThat(probe("db1", DB1_WRITABLE)).isEqualTo(FENCE_CALLS);
    }

    @Test
    void aReleasedServerIsLeftWritable() {
        pastRecoveries.addCompleted("db1", "db2");
        probe("db1", DB1_READ_ONLY);
        log.propose(
                StatusWriter.fenceReleaseChange(log, key("db1"), Topologies.NOW).orElseThrow());
        assertThat(probe("db1", DB1_WRITABLE)).isEmpty();
        assertThat(reportedFencedServers).isEmpty();
    }

    @Test
    void aPartlyPromotedCandidateIsFencedButALostReplicaIsNot() {
        String uid = pastRecoveries.addRunning(RecoveryKind.PRIMARY, "db1");
        log.propose(writer.statusChange(uid, key("db3"), Event.FENCE, "any message"));
        pastRecoveries.complete(uid, "db2", "db3", "db4");
        assertThat(probe("db3", "db2 primary\ndb3")).isEqualTo(FENCE_CALLS);
        assertThat(probe("db4", "db2 primary\ndb4")).isEmpty();
    }

    @Test
    void offlineModeIsDisabledOnlyWhenTheServerHasRejoined() {
        String uid = pastRecoveries.addRunning(RecoveryKind.CO_PRIMARY, "db1");
        log.propose(writer.statusChange(uid, key("db1"), Event.OFFLINE_MODE, ""));
        pastRecoveries.complete(uid, "db2");
        assertThat(probe("db1", "db2 primary\n+ db1 writable")).isEqualTo(FENCE_CALLS);
        assertThat(probe("db1", "db2 primary\n+ db1 read-only")).containsExactly("setOfflineMode false");
        assertThat(state("db1")).isEqualTo(State.REJOINED);
    }

    @Test
    void aReplicaOfTheFencedServerHasNotRejoined() {
        pastRecoveries.addCompleted("db1", "db2", "db3");
        probe("db1", DB1_READ_ONLY + "\n+ db3");
        probe("db3", DB1_READ_ONLY + "\n+ db3");
        assertThat(state("db3")).isEqualTo(State.LOST);
        assertThat(state("db1")).isEqualTo(State.FENCED);
    }

    @Test
    void endsTheFenceAndDowntimeIfAnOperatorReinstatesTheOldPrimary() {
        pastRecoveries.addCompleted("db1", "db2");
        log.propose(new MetadataChange.BeginDowntime(
                Downtime.lostInRecovery(key("db1"), "quorate", NOW, NOW.plusSeconds(3600))));
        probe("db2", DB1_READ_ONLY);
        assertThat(probe("db1", "db1 primary\n+ db2")).isEmpty();
        assertThat(state("db1")).isEqualTo(State.RELEASED);
        assertThat(log.state().metadata().downtimes()).isEmpty();
    }

    @Test
    void anOldPrimaryThatDiedAfterBecomingTheSourceAgainIsReleased() {
        pastRecoveries.addCompleted("db1", "db2");
        probe("db2", "db1 primary refused\n+ db2 io-connecting");
        assertThat(state("db1")).isEqualTo(State.RELEASED);
    }

    @Test
    void anOldCoPrimaryStaysFencedThoughItsSuccessorStillReplicatesFromIt() {
        pastRecoveries.addCompleted(RecoveryKind.CO_PRIMARY, "db1", "db2");
        assertThat(probe("db1", "db1 primary\n+ db2 writable")).isEqualTo(FENCE_CALLS);
    }

    @Test
    void skipsTheFenceDuringAManualSwitchoverButNotAfterARestart() {
        pastRecoveries.addCompleted("db1", "db2");
        probe("db1", "db2 primary\ndb1 read-only uptime=60s");
        assertThat(probe("db1", "db2 read-only\ndb1 uptime=65s")).isEmpty();
        assertThat(probe("db1", "db2 primary\ndb1 uptime=70s")).isEqualTo(FENCE_CALLS);
        assertThat(probe("db1", "db2 read-only\ndb1 uptime=1s")).isEqualTo(FENCE_CALLS);
    }

    @Test
    void aRolledBackFailoverFencesNothing() {
        String uid = pastRecoveries.addRunning(RecoveryKind.PRIMARY, "db1");
        probe("db1", "db1 primary\n+ db2");
        log.propose(new RecoveryChange.RecordIntent(
                uid, 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(key("db2")))));
        assertThat(probe("db1", "db1 primary\n+ db2")).isEmpty();
        pastRecoveries.complete(uid, "");
        assertThat(probe("db1", "db1 primary\n+ db2")).isEmpty();
        assertThat(log.state().recoveries().serverStatuses().all()).noneMatch(ServerStatus::isUnresolved);
    }

    @Test
    void theOldPrimaryIsFencedEvenIfThePromotionResultWasNeverCommitted() {
        String uid = pastRecoveries.addRunning(RecoveryKind.PRIMARY, "db1");
        log.propose(new RecoveryChange.RecordIntent(
                uid, 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(key("db2")))));
        probe("db2", DB1_WRITABLE);
        log.propose(new RecoveryChange.AbandonRecovery(uid, "the leader died", now));
        probe("db1", DB1_WRITABLE);
        assertThat(probe("db1", DB1_WRITABLE)).isEqualTo(FENCE_CALLS);
    }

    @Test
    void anUpgradeDoesNotFenceServersThatWereBackInUse() {
        addReturnUnderFirstRelease();
        pastRecoveries.addCompleted("db5", "db6");
        assertThat(probe("db1", DB1_WRITABLE)).isEmpty();
        now = now.plus(Duration.ofDays(2));
        assertThat(probe("db5", "db6 primary\ndb5")).isEmpty();
        assertThat(List.of(state("db1"), state("db5"))).containsOnly(State.RELEASED);
    }

    @Test
    void anUpgradeFencesAReturnedServerThatIsUnused() {
        addReturnUnderFirstRelease();
        probe("db1", DB1_READ_ONLY);
        assertThat(state("db1")).isEqualTo(State.FENCED);
        assertThat(probe("db1", "db2 primary\ndb1 uptime=1s")).isEqualTo(FENCE_CALLS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"db1 refused", "db1 read-only\n+ db7"})
    void anUpgradeReportsAReturnedServerThatMayBeInUseAndLeavesItAlone(String returnedServer) {
        addReturnUnderFirstRelease();
        probe("db1", "db2 primary\n" + returnedServer);
        probe("db1", "db2 primary\n" + returnedServer);
        assertThat(probe("db1", DB1_WRITABLE)).isEmpty();
        ServerStatus status =
                log.state().recoveries().serverStatuses().of(key("db1")).orElseThrow();
        assertThat(status.state()).isEqualTo(State.LOST);
        assertThat(status.flags()).containsExactly(ServerStatus.Flag.REJOIN_REFUSED);
        assertThat(status.isLeftBehind()).isTrue();
    }

    private void addReturnUnderFirstRelease() {
        String uid = pastRecoveries.addCompleted("db1", "db2");
        log.propose(new RecordSteps(uid, List.of(new RecordSteps.Step(NOW, "db1:3306 came back read-only"))));
        assertThat(state("db1")).isEqualTo(State.UNVERIFIED);
    }

    @Test
    void thePrimaryOfAnotherClusterAtTheSameAddressIsNotFenced() {
        pastRecoveries.addCompleted("db1", "db2");
        String uuid = "00000000-0000-0000-0000-00000000000";
        String successorLine = "db2 primary gtid=" + uuid + "1:1-9," + uuid + "2:1-5\n";
        assertThat(probe("db1", successorLine + "db1 gtid=" + uuid + "1:1-12\n+ db7"))
                .isEqualTo(FENCE_CALLS);
        assertThat(probe("db1", successorLine + "db1 gtid=" + uuid + "7:1-12\n+ db7"))
                .isEmpty();
    }
}
