package io.quorate.control.act.operations.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.ReplicationThreads;
import io.quorate.adapters.mysql.ServerGateway;
import io.quorate.adapters.mysql.SuperReadOnlyPermit;
import io.quorate.adapters.mysql.TestClaims;
import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.base.concurrent.Tasks;
import io.quorate.control.act.operations.executor.WriteGate.Cause;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.control.act.operations.plan.WriteRequirements;
import io.quorate.control.act.operations.plan.WriteRequirements.Proof;
import io.quorate.model.InstanceKey;
import io.quorate.model.ServerIdentity;
import io.quorate.model.Verdict;
import io.quorate.sim.Faults;
import io.quorate.sim.Simulation;
import io.quorate.sim.server.SimGateways;
import io.quorate.sim.server.SimServer;
import io.quorate.sim.server.StatementOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** db2 is to become writable, and something has changed since it was checked. */
class WriteGateTest {

    private static WriteGate open(Simulation sim, WriteGate gate) {
        InstanceKey key = sim.key("db2");
        List<Step> steps = List.of(
                new Step.SetReadOnly(key, /* readOnly= */ false, /* superReadOnly= */ false, Duration.ofSeconds(5)));
        Tasks tasks = sim.newProcess("tester");
        SimGateways gateways = sim.network().gateways("tester", tasks);
        gateways.followLeadership(() -> OptionalLong.of(1));
        try (ServerWriters writers = new ServerWriters(gateways, tasks, TestClaims.CLAIM)) {
            PlanReport report = new PlanExecutor(writers, tasks)
                    .run(
                            Plan.of(Stage.of("Open", new ServerSteps(key, ServerSteps.FailurePolicy.ABORT, steps))),
                            StepGuard.ALLOW_ALL,
                            step -> {},
                            Eraser.NONE,
                            gate);
            assertThat(report.ranToCompletion())
                    .isEqualTo(gate.obstacle().isEmpty())
                    .isEqualTo(sim.server("db2").isWritable());
        }
        return gate;
    }

    private static WriteRequirements start(Simulation sim, Proof proof) {
        sim.addCluster("db1", "db2");
        // No node runs, so the checks of leases and claims do not apply.
        sim.network().onStatement(statement -> StatementOutcome.EXECUTE);
        sim.server("db1").commitErrantTransaction();
        sim.sleep(Duration.ofSeconds(1));
        sim.server("db1").setReadOnly(true);
        SimServer server = sim.server("db2");
        server.stopReplication(ReplicationThreads.BOTH);
        server.resetReplication();
        return new WriteRequirements(
                Optional.of(ServerIdentity.of(server.instance()).id()),
                Optional.of(server.executed()),
                /* needsSemiSync= */ false,
                Optional.empty(),
                new TreeMap<>(Map.of(sim.key("db1"), proof)));
    }

    @ParameterizedTest
    @EnumSource
    void eachRequirementIsChecked(Cause cause) {
        Simulation.run(sim -> {
            WriteRequirements checked = start(sim, Proof.READ_ONLY_OR_UNREACHABLE);
            Instant checkedAt = sim.clock().instant();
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
            WriteRequirements required = new WriteRequirements(
                    checked.serverId(),
                    checked.transactions(),
                    cause == Cause.NO_SEMI_SYNC,
                    Optional.of(checkedAt).filter(time -> cause == Cause.RESTARTED),
                    checked.otherWriters());

            assertThat(open(sim, WriteGate.requiring(() -> required)).refusedFor(cause))
                    .contains(sim.key(cause == Cause.OTHER_WRITER ? "db1" : "db2"));
            assertThat(open(sim, WriteGate.onOperatorsOrder()).obstacle()).isEmpty();
        });
    }

    @ParameterizedTest
    @CsvSource({"db1, READ_ONLY, false", "db1, READ_ONLY_OR_UNREACHABLE, true", "db2, READ_ONLY_OR_UNREACHABLE, false"})
    void silenceIsNoProof(String hungServer, Proof proof, boolean isAllowed) {
        Simulation.run(sim -> {
            WriteRequirements required = start(sim, proof);
            sim.faults().beginOutage(hungServer, Faults.Outage.HANG);

            assertThat(open(sim, WriteGate.requiring(() -> required)).obstacle())
                    .isEqualTo(isAllowed ? Optional.empty() : Optional.of(sim.key(hungServer)));
        });
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "false, true, false", "true, false, false"})
    void superReadOnlyMayBeClearedOnlyOnceThatIsStoredAndReadOnlyIsStillSet(
            boolean isStored, boolean staysReadOnly, boolean isAllowed) {
        Simulation.run(sim -> {
            start(sim, Proof.READ_ONLY);
            WriteGate.Journal journal = _ -> {
                sim.server("db2").setReadOnly(staysReadOnly);
                return isStored ? Verdict.allowed() : Verdict.unknown("no quorum");
            };
            try (ServerGateway server = sim.network()
                            .gateways("tester", sim.newProcess("tester"))
                            .forOperations(sim.key("db2"));
                    SuperReadOnlyPermit permit =
                            WriteGate.permitClearingSuperReadOnly(server, journal, Verdict::allowed)) {
                assertThat(permit.mayClear().isAllowed()).isEqualTo(isAllowed);
            } catch (ServerException e) {
                throw new AssertionError(e);
            }
        });
    }

    @Test
    void aPlanWithoutRequirementsOpensNothing() {
        Simulation.run(sim -> {
            WriteRequirements required = start(sim, Proof.READ_ONLY);

            assertThat(open(sim, WriteGate.closed()).obstacle()).isPresent();
            assertThat(open(sim, WriteGate.requiring(() -> required)).obstacle())
                    .isEmpty();
        });
    }
}
