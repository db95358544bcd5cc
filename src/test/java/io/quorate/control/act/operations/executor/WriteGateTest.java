package io.quorate.control.act.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.base.concurrent.Tasks;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.Formats;
import io.quorate.consensus.statemachine.HousekeepingChange;
import io.quorate.consensus.statemachine.RecordChange;
import io.quorate.consensus.statemachine.RecoveryChange;
import io.quorate.consensus.statemachine.ReplicatedState;
import io.quorate.consensus.statemachine.Transition;
import io.quorate.control.act.gate.Readings;
import io.quorate.control.act.gate.WriteGate;
import io.quorate.control.act.gate.WriteGate.Cause;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.Annotations;
import io.quorate.model.FailureSummary;
import io.quorate.model.InstanceKey;
import io.quorate.model.Observation;
import io.quorate.model.RecordEntry;
import io.quorate.model.RecordEntry.IsolationFence;
import io.quorate.model.RecoveryKind;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.Topology;
import io.quorate.model.intent.WritesToRestore;
import io.quorate.sim.Faults;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.SimGateways;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** db2 is to become writable, and something has changed since it was checked. */
class WriteGateTest {

    private static final String UID = "uid";

    /** db1 is read-only, and db2 has all its transactions and no source. */
    private static final class Cluster {
        final Simulation sim;
        final InstanceKey db1;
        final InstanceKey db2;
        final Readings readings;
        ReplicatedState state = ReplicatedState.EMPTY;

        Cluster(Simulation sim) {
            this.sim = sim;
            sim.addCluster("db1", "db2");
            // No node runs, so the checks of leases and claims do not apply.
            sim.network().onStatement(_ -> StatementOutcome.EXECUTE);
            sim.server("db1").commitErrantTransaction();
            sim.sleep(Duration.ofSeconds(5));
            sim.server("db1").setReadOnly(true);
            sim.server("db2").stopReplication(ReplicationThreads.BOTH);
            sim.server("db2").resetReplication();
            db1 = sim.key("db1");
            db2 = sim.key("db2");
            readings = Readings.ofProbes(Topology.of(
                    "db1",
                    Stream.of("db1", "db2")
                            .map(name -> Observation.unprobed(sim.key(name))
                                    .withInstance(sim.server(name).instance()))
                            .toList(),
                    _ -> Annotations.NONE));
            apply(new HousekeepingChange.ActivateFormat(Formats.CURRENT));
            apply(new RecoveryChange.MigrateServerStatuses(now()));
        }

        void apply(Change change) {
            Transition transition = change.applyTo(state);
            assertThat(transition.outcome().isDone()).isTrue();
            state = transition.state();
        }

        /** Registers a recovery in which db2 is to replace db1. */
        WriteGate beginRecovery(RecoveryKind kind) {
            FailureSummary failure = new FailureSummary(
                    db1, "DeadMaster", "", List.of(), "db1", "db1", "", true, false, List.of(db2), "");
            apply(new RecoveryChange.RegisterRecovery(UID, kind, failure, "node", 1, 0, true, now(), Duration.ZERO));
            apply(new RecoveryChange.RecordIntent(
                    UID, 1, new RecoveryRecord.RecoveryIntent(List.of(), Optional.of(db2))));
            return WriteGate.ofRecovery(() -> state, UID, /* isForced= */ false);
        }

        WriteGate withEntry(InstanceKey server, RecordEntry entry) {
            apply(RecordChange.put(server, state.recordOf(server), entry));
            return WriteGate.of(() -> state, readings);
        }

        Instant now() {
            return sim.clock().instant();
        }

        WriteGate open(InstanceKey key, WriteGate gate) {
            Step step =
                    new Step.SetReadOnly(key, /* readOnly= */ false, /* superReadOnly= */ false, Duration.ofSeconds(5));
            Tasks tasks = sim.newProcess("tester");
            SimGateways gateways = sim.network().gateways("tester", tasks);
            gateways.followLeadership(() -> OptionalLong.of(1));
            try (ServerWriters writers = new ServerWriters(gateways, tasks, TestClaims.CLAIM)) {
                PlanReport report = new PlanExecutor(writers, tasks)
                        .run(planOf(step), StepGuard.ALLOW_ALL, _ -> {}, Eraser.NONE, gate);
                assertThat(report.ranToCompletion())
                        .isEqualTo(gate.obstacle().isEmpty())
                        .isEqualTo(sim.server(key.equals(db1) ? "db1" : "db2").isWritable());
            }
            return gate;
        }
    }

    private static Plan planOf(Step step) {
        return Plan.of(Stage.of("Change", ServerSteps.of(step.key(), ServerSteps.FailurePolicy.ABORT, step)));
    }

    @ParameterizedTest
    @EnumSource
    void eachRequirementIsChecked(Cause cause) {
        Simulation.run(sim -> {
            Cluster cluster = new Cluster(sim);
            WriteGate gate = switch (cause) {
                case NOT_RECORDED -> WriteGate.of(() -> cluster.state, cluster.readings);
                case RESTARTED -> cluster.withEntry(cluster.db2, new WritesToRestore(1, cluster.now(), false));
                case CHANGED_SINCE_FENCE ->
                    cluster.withEntry(
                            cluster.db2,
                            new IsolationFence(
                                    sim.server("db2")
                                            .instance()
                                            .binaryLog()
                                            .coordinates()
                                            .toString(),
                                    false));
                default -> cluster.beginRecovery(RecoveryKind.PRIMARY).after(cluster.readings);
            };
            if (cause == Cause.NO_SEMI_SYNC) {
                gate.expect(planOf(new Step.SetSemiSync(cluster.db2, Step.SetSemiSync.Side.SOURCE, true)));
            }
            sim.sleep(Duration.ofSeconds(5));
            switch (cause) {
                case ANOTHER_SERVER ->
                    sim.faults().reuseAddress("db2", /* keepsServerId= */ false).setReadOnly(true);
                case OTHER_WRITER -> sim.server("db1").setReadOnly(false);
                default -> {
                    sim.faults().kill("db2");
                    sim.faults().restart("db2", /* isWritable= */ false, cause == Cause.MISSING_TRANSACTIONS ? 1 : 0);
                }
            }

            assertThat(cluster.open(cluster.db2, gate).refusedFor(cause))
                    .contains(cause == Cause.OTHER_WRITER ? cluster.db1 : cluster.db2);
            assertThat(cluster.open(cluster.db2, WriteGate.onOperatorsOrder()).obstacle())
                    .isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"db1, true", "db2, false"})
    void onlyTheReplacedPrimaryMayBeSilentAtAPromotion(String hungServer, boolean isAllowed) {
        Simulation.run(sim -> {
            Cluster cluster = new Cluster(sim);
            WriteGate gate = cluster.beginRecovery(RecoveryKind.PRIMARY).after(cluster.readings);
            sim.faults().beginOutage(hungServer, Faults.Outage.HANG);

            assertThat(cluster.open(cluster.db2, gate).obstacle())
                    .isEqualTo(isAllowed ? Optional.empty() : Optional.of(sim.key(hungServer)));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackNeedsTheAnswerOfATargetThatTheGateHasOpened(boolean wasOpened) {
        Simulation.run(sim -> {
            Cluster cluster = new Cluster(sim);
            WriteGate gate = cluster.beginRecovery(RecoveryKind.TAKEOVER);
            if (wasOpened) {
                cluster.open(cluster.db2, gate.after(cluster.readings));
                sim.server("db2").setReadOnly(true);
            }
            sim.faults().beginOutage("db2", Faults.Outage.HANG);

            assertThat(cluster.open(cluster.db1, gate.after(cluster.readings)).obstacle())
                    .isEqualTo(Optional.of(cluster.db2).filter(_ -> wasOpened));
        });
    }

    @Test
    void theReconcilerNeedsTheAnswerOfTheCandidateThatTheRecordNames() {
        Simulation.run(sim -> {
            Cluster cluster = new Cluster(sim);
            cluster.beginRecovery(RecoveryKind.TAKEOVER);
            WriteGate gate = cluster.withEntry(cluster.db1, new WritesToRestore(1, cluster.now(), false));
            cluster.apply(new RecoveryChange.AbandonRecovery(UID, "its node has died", cluster.now()));
            sim.faults().kill("db2");

            assertThat(cluster.open(cluster.db1, gate).obstacle()).contains(cluster.db2);
            sim.faults().restart("db2", /* isWritable= */ false, 0);
            assertThat(cluster.open(cluster.db1, gate).obstacle()).isEmpty();
        });
    }

    @Test
    void aPrimaryWhoseSuccessorIsPublishedIsNotReopened() {
        Simulation.run(sim -> {
            Cluster cluster = new Cluster(sim);
            WriteGate ofRecovery = cluster.beginRecovery(RecoveryKind.PRIMARY).after(cluster.readings);
            WriteGate ofReconciler = cluster.withEntry(cluster.db1, new WritesToRestore(1, cluster.now(), false));
            cluster.apply(new RecoveryChange.PublishSuccessor(UID, new TreeMap<>(), new TreeSet<>()));

            for (WriteGate gate : List.of(ofRecovery, ofReconciler)) {
                assertThat(cluster.open(cluster.db1, gate).refusedFor(Cause.NOT_RECORDED))
                        .contains(cluster.db1);
            }
        });
    }

    @Test
    void aPlanThatRestsOnNoReadingsOpensNothing() {
        Simulation.run(sim -> {
            Cluster cluster = new Cluster(sim);
            WriteGate gate = cluster.beginRecovery(RecoveryKind.PRIMARY);

            assertThat(cluster.open(cluster.db2, WriteGate.closed()).obstacle()).isPresent();
            assertThat(cluster.open(cluster.db2, gate).obstacle()).isPresent();
            assertThat(cluster.open(cluster.db2, gate.after(cluster.readings)).obstacle())
                    .isEmpty();
        });
    }
}
