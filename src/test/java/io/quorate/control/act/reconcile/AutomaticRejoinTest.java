package io.quorate.control.act.reconcile;

import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withLostServers;
import static io.quorate.control.act.recovery.plan.RecoveryPolicyFixtures.withRejoinMode;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.hooks.HookResult;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.consensus.audit.Audit;
import io.quorate.consensus.log.Leadership;
import io.quorate.consensus.statemachine.MetadataChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.RecoveryChange.SetRecoveriesDisabled;
import io.quorate.control.act.operations.executor.PlanReport;
import io.quorate.control.act.operations.plan.PlanningResult.Refusal;
import io.quorate.control.act.operations.plan.Prediction;
import io.quorate.control.act.operations.plan.Preview;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.operations.run.OperationReport;
import io.quorate.control.act.operations.run.OperationRequest;
import io.quorate.control.act.recovery.plan.RecoveryPolicy;
import io.quorate.control.act.recovery.plan.RecoveryPolicy.RejoinMode;
import io.quorate.control.act.recovery.run.RecoveryActivity;
import io.quorate.control.act.recovery.run.RecoveryServices;
import io.quorate.control.diagnose.policy.PoliciesFixtures;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.control.observe.readmodel.PastRecoveries;
import io.quorate.model.Downtime;
import io.quorate.model.Member;
import io.quorate.model.RecoveryStep;
import io.quorate.model.ServerStatus;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import io.quorate.model.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests which servers rejoin automatically. {@code RejoinTest} covers what the operation does to them. */
class AutomaticRejoinTest {

    private static final String OLD_PRIMARY_RETURNED = """
            db2 primary gtid=1-905
            + db4 gtid=1-905
            db1 gtid=1-900 read-only
            """;

    private final FakeLog log = new FakeLog();
    private final String uid = new PastRecoveries(log).addCompleted("db1", "db2", "db3");
    private final List<String> requestedOperations = new ArrayList<>();
    private Function<OperationRequest, OperationReport> operationResult = AutomaticRejoinTest::successReport;
    private Function<OperationRequest, OperationReport> dryRunResult = request -> new OperationReport.Previewed(
            request.operation(), new Preview("id", "", List.of(), "", Map.of(), List.of()), Optional.empty());
    private Instant now = Topologies.NOW.plusSeconds(60);
    private Topology topology = Topologies.parse(OLD_PRIMARY_RETURNED, now);
    private final Reconciler reconciler = newReconciler(RejoinMode.ATTACH);

    private static OperationReport successReport(OperationRequest request) {
        return new OperationReport.FinishedRun(
                request.operation(), Prediction.UNCHANGED, new PlanReport(List.of(), Map.of()));
    }

    private Reconciler newReconciler(RejoinMode rejoinMode) {
        RecoveryServices services = new RecoveryServices(
                "n1",
                log,
                FakeServers.of(topology),
                (point, values, listener) -> HookResult.of(point, List.of()),
                PoliciesFixtures.uniform(withLostServers(
                        RecoveryPolicy.DEFAULT, withRejoinMode(RecoveryPolicy.LostServers.DEFAULT, rejoinMode))),
                "",
                new ThreadTasks(Runnable::run, () -> now),
                Runnable::run,
                new RecoveryActivity((phase, duration) -> {}),
                failure -> Verdict.allowed(),
                Audit.NONE);
        return Reconcilers.of(services, key -> Optional.of(topology), request -> {
            if (request.isDryRun()) {
                return CompletableFuture.completedFuture(dryRunResult.apply(request));
            }
            requestedOperations.add(request.operation().describe());
            return CompletableFuture.completedFuture(operationResult.apply(request));
        });
    }

    private void observe(String server) {
        observe(reconciler, server);
    }

    private void observe(Reconciler targetReconciler, String server) {
        targetReconciler.observe(
                topology.member(Topologies.key(server)).map(Member::observation).orElseThrow());
    }

    private void setTopology(String topologyText) {
        topology = Topologies.parse(topologyText, now);
    }

    /** The messages in the recovery's timeline, except those about fencing. */
    private List<String> timeline() {
        return log.state().recoveries().stepsOf(uid).stream()
                .map(RecoveryStep::message)
                .filter(step -> !step.contains("it stays fenced"))
                .toList();
    }

    @Test
    void anOldPrimaryRejoinsOnceAndTheTimelineRecordsIt() {
        observe("db1");
        observe("db1");
        assertThat(requestedOperations).containsExactly("let db1:3306 rejoin below db2:3306");
        assertThat(timeline()).containsExactly("db1:3306 rejoined: it replicates from db2:3306");
        observe(newReconciler(RejoinMode.ATTACH), "db1");
        assertThat(requestedOperations).hasSize(1);
    }

    @Test
    void noServerRejoinsAfterTheTimeLimitEvenIfTheRecoveryHistoryIsUnchanged() {
        observe("db2");
        now = now.plus(Duration.ofHours(25));
        setTopology(OLD_PRIMARY_RETURNED);
        observe("db1");
        assertThat(requestedOperations).isEmpty();
    }

    @Test
    void noCloneBeginsAfterTheTimeLimit() {
        operationResult = request -> {
            now = now.plus(Duration.ofHours(25));
            return new OperationReport.Refused(request.operation(), Refusal.of(RefusalCode.PURGED, "purged"));
        };
        observe(newReconciler(RejoinMode.REBUILD), "db1");
        assertThat(requestedOperations).containsExactly("let db1:3306 rejoin below db2:3306");
    }

    @Test
    void aRejoinInterruptedByAShutdownIsRepeatedAfterTheRestart() {
        operationResult = request -> {
            reconciler.stop();
            return new OperationReport.InterruptedRun(request.operation(), "interrupted");
        };
        observe("db1");
        assertThat(timeline()).isEmpty();

        operationResult = AutomaticRejoinTest::successReport;
        observe(newReconciler(RejoinMode.ATTACH), "db1");
        assertThat(requestedOperations).hasSize(2);
    }

    @Test
    void aLostReplicaRejoins() {
        setTopology("""
                db2 primary
                db1 timeout
                + db3 io-error read-only
                """);
        observe("db3");
        assertThat(requestedOperations).containsExactly("let db3:3306 rejoin below db2:3306");
    }

    @Test
    void aLostReplicaThatReconnectsJustAfterItsProbeIsTriedAgain() {
        String reconnected = "db2 primary\ndb1 read-only\n+ db3 read-only";
        setTopology(reconnected);
        Reconciler reconciler = newReconciler(RejoinMode.ATTACH);
        operationResult = request ->
                new OperationReport.Refused(request.operation(), Refusal.of(RefusalCode.WRONG_STATE, "it replicates"));
        setTopology(reconnected + " io-error");
        observe(reconciler, "db3");

        now = now.plusSeconds(6);
        setTopology(reconnected);
        observe(reconciler, "db3");

        assertThat(timeline()).isEmpty();
        assertThat(requestedOperations).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aLostReplicaIsStoppedFirstIfItReconnectedToTheOldPrimary() {
        setTopology("""
                db2 primary
                db1 read-only
                + db3 read-only
                """);
        observe("db3");
        setTopology("""
                db2 primary
                db1 read-only
                + db3 stopped read-only
                """);
        observe("db3");
        assertThat(requestedOperations).hasSize(2).last().isEqualTo("let db3:3306 rejoin below db2:3306");
        assertThat(requestedOperations.get(0)).contains("stop");
    }

    @Test
    void noServerRejoinsIfThePolicyIsNever() {
        observe(newReconciler(RejoinMode.NEVER), "db1");
        assertThat(requestedOperations).isEmpty();
    }

    @Test
    void aFollowerStartsNoRejoin() {
        log.setLeadership(new Leadership(false, 2, Optional.of("n2")));
        observe("db1");
        assertThat(requestedOperations).isEmpty();
    }

    @Test
    void noServerRejoinsWhileRecoveriesAreDisabled() {
        log.propose(new SetRecoveriesDisabled(true));
        observe("db1");
        assertThat(requestedOperations).isEmpty();
    }

    @Test
    void aServerThatAnOperatorMadeWritableOrDowntimedIsLeftAlone() {
        setTopology(OLD_PRIMARY_RETURNED.replace(" read-only", ""));
        observe("db1");
        setTopology(OLD_PRIMARY_RETURNED);
        log.propose(new MetadataChange.BeginDowntime(
                new Downtime(Topologies.key("db1"), "ann", "new disk", now, now.plusSeconds(60))));
        observe("db1");
        assertThat(requestedOperations).isEmpty();
        assertThat(timeline()).isEmpty();
        log.propose(new MetadataChange.BeginDowntime(
                Downtime.lostInRecovery(Topologies.key("db1"), "quorate", now, now.plusSeconds(60))));
        observe("db1");
        assertThat(requestedOperations).hasSize(1);
    }

    @Test
    void noServerRejoinsAClusterThatIsDowntimed() {
        setTopology("* cluster-downtime=10m\n" + OLD_PRIMARY_RETURNED);
        observe("db1");
        assertThat(requestedOperations).isEmpty();
        assertThat(timeline()).isEmpty();
    }

    @Test
    void aLostReplicaWhoseReplicationWasResetIsLeftAlone() {
        setTopology("""
                db2 primary
                db3 read-only
                """);
        observe("db3");
        assertThat(requestedOperations).isEmpty();
    }

    @Test
    void noServerRejoinsBelowAReadOnlyPrimary() {
        setTopology(OLD_PRIMARY_RETURNED.replace("db2 primary", "db2 read-only"));
        observe("db1");
        assertThat(requestedOperations).isEmpty();
    }

    @Test
    void aServerThatReplicatesOrHasRejoinedIsLeftAlone() {
        setTopology("""
                db2 primary
                + db1 read-only
                """);
        observe("db1");
        log.propose(
                new RecoveryChange.SetServerStatus(uid, Topologies.key("db1"), ServerStatus.Event.REJOINED, now, ""));
        setTopology(OLD_PRIMARY_RETURNED);
        observe("db1");
        assertThat(requestedOperations).isEmpty();
    }

    @Test
    void aRejoinRefusedForErrantTransactionsIsNotRetried() {
        operationResult = request -> new OperationReport.Refused(
                request.operation(), Refusal.of(RefusalCode.ERRANT_TRANSACTIONS, "it has errant transactions"));
        observe("db1");
        now = now.plusSeconds(60);
        observe("db1");
        assertThat(requestedOperations).hasSize(1);
        assertThat(timeline()).containsExactly("db1:3306 was not rejoined automatically: it has errant transactions");
    }

    @Test
    void aCloneIsAnnouncedInTheTimelineBeforeItStarts() {
        operationResult = request -> request.operation().describe().contains("ALL ITS DATA")
                ? successReport(request)
                : new OperationReport.Refused(
                        request.operation(), Refusal.of(RefusalCode.ERRANT_TRANSACTIONS, "it has errant GTIDs"));
        observe(newReconciler(RejoinMode.REBUILD), "db1");
        assertThat(requestedOperations)
                .containsExactly(
                        "let db1:3306 rejoin below db2:3306",
                        "rebuild db1:3306 as a replica of db2:3306, erasing ALL ITS DATA");
        assertThat(timeline()).hasSize(2).first().asString().contains("db1:3306 will be erased", "it has errant GTIDs");
        assertThat(timeline()).last().isEqualTo("db1:3306 rejoined: it replicates from db2:3306");
    }

    @Test
    void aCloneThatTheGateRefusesIsNeitherAnnouncedNorStarted() {
        operationResult = request -> new OperationReport.Refused(
                request.operation(), Refusal.of(RefusalCode.ERRANT_TRANSACTIONS, "it has errant GTIDs"));
        dryRunResult = request ->
                new OperationReport.Refused(request.operation(), Refusal.of(RefusalCode.WRONG_STATE, "doubt"));
        observe(newReconciler(RejoinMode.REBUILD), "db1");
        assertThat(requestedOperations).hasSize(1);
        assertThat(timeline()).singleElement().asString().endsWith("doubt");
    }

    @Test
    void aRefusedCloneIsNotRetried() {
        operationResult = request -> new OperationReport.Refused(
                request.operation(), Refusal.of(RefusalCode.ERRANT_TRANSACTIONS, "it has errant GTIDs"));
        observe(newReconciler(RejoinMode.REBUILD), "db1");
        assertThat(requestedOperations).hasSize(2);
        assertThat(timeline()).last().isEqualTo("db1:3306 was not rejoined automatically: it has errant GTIDs");
    }

    @Test
    void aTemporaryRefusalIsRetried() {
        operationResult = request -> new OperationReport.Refused(
                request.operation(), Refusal.of(RefusalCode.LOCKED, "db1:3306 is already in maintenance by ann"));
        observe("db1");
        observe("db1");
        assertThat(requestedOperations).hasSize(1);
        assertThat(timeline()).isEmpty();
        operationResult = AutomaticRejoinTest::successReport;
        now = now.plusSeconds(6);
        observe("db1");
        assertThat(requestedOperations).hasSize(2);
        assertThat(timeline()).hasSize(1);
    }

    @Test
    void aNewlyStartedNodeRetriesIfNoReplicationAccountIsKnownYet() {
        operationResult = request -> new OperationReport.Refused(
                request.operation(), Refusal.of(RefusalCode.NO_SUITABLE_SERVER, "no account is known"));
        Reconciler reconciler = newReconciler(RejoinMode.ATTACH);
        observe(reconciler, "db1");
        assertThat(timeline()).isEmpty();
        now = now.plusSeconds(31);
        observe(reconciler, "db1");
        assertThat(timeline()).containsExactly("db1:3306 was not rejoined automatically: no account is known");
    }
}
