package io.quorate.control.act.operations.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.TestClaims;
import io.quorate.base.concurrent.ThreadTasks;
import io.quorate.control.act.operations.executor.PlanExecutor;
import io.quorate.control.act.operations.executor.ServerStepsReport;
import io.quorate.control.act.operations.executor.ServerWriters;
import io.quorate.control.act.operations.executor.StepGuard;
import io.quorate.control.act.operations.plan.BinlogStep;
import io.quorate.control.act.operations.plan.Plan;
import io.quorate.control.act.operations.plan.Position;
import io.quorate.control.act.operations.plan.ReturnToSource;
import io.quorate.control.act.operations.plan.ServerSteps;
import io.quorate.control.act.operations.plan.ServerSteps.FailurePolicy;
import io.quorate.control.act.operations.plan.Stage;
import io.quorate.control.act.operations.plan.Step;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.InstanceKey;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the rollback after a replica is moved by file and position and fails to replicate from its new source. */
class ReturnToSourceTest {

    private static final InstanceKey OLD_SOURCE = Topologies.key("db1");
    private static final InstanceKey NEW_SOURCE = Topologies.key("db2");
    private static final InstanceKey REPLICA = Topologies.key("db3");
    private static final BinlogCoordinates START_COORDINATES = BinlogCoordinates.binary("bin.000004", 700);

    private final FakeServers servers = FakeServers.of(Topologies.parse("""
            * no-gtid
            db1 primary
            + db2
            + db3 read=bin.000009:900
            """));
    private final FakeServer replica = servers.server("db3");
    private final ExecutorService blockingExecutor = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        blockingExecutor.shutdownNow();
    }

    @Test
    void replicaMovesBackIfItAppliedNothingFromTheNewSource() {
        replica.beforeCall("start", servers.server("db2")::makeUnreachable);
        ServerStepsReport report = move();
        assertThat(replica.source()).contains(OLD_SOURCE);
        assertThat(report.isRolledBack()).isTrue();
    }

    @Test
    void replicaKeepsTheNewSourceIfMovingBackWouldApplyEventsTwice() {
        replica.beforeCall("start", () -> {
            replica.setExecutedCoordinates(BinlogCoordinates.binary("bin.000004", 950));
            servers.server("db2").makeUnreachable();
        });
        ServerStepsReport report = move();
        assertThat(replica.source()).contains(NEW_SOURCE);
        assertThat(replica.isIoThreadRunning()).isTrue();
        assertThat(report.isRolledBack()).isFalse();
        assertThat(report.describeState())
                .contains("it has since applied the binary log of db2:3306 from bin.000004:700 to bin.000004:950")
                .contains("not moved back");
    }

    @Test
    void replicaIsNotMovedBackFromASourceThatThePlanHasNotGivenIt() {
        Step back = new ReturnToSource(REPLICA, "", NEW_SOURCE, new Position.Fixed(START_COORDINATES));

        assertThat(run(ServerSteps.of(
                                REPLICA,
                                FailurePolicy.ABORT,
                                new Step.StopReplication(REPLICA, "", Step.Threads.BOTH),
                                back))
                        .isSuccessful())
                .isFalse();
        assertThat(replica.source()).contains(OLD_SOURCE);
    }

    @Test
    void aChannelThatHasVanishedGivesNoGtidPosition() {
        Step position = new BinlogStep.SetSlavePosFromCoordinates(REPLICA, "removed", OLD_SOURCE);

        assertThat(run(ServerSteps.of(REPLICA, FailurePolicy.ABORT, position)).isSuccessful())
                .isFalse();
    }

    private ServerStepsReport move() {
        Step stop = new Step.StopReplication(REPLICA, "", Step.Threads.BOTH);
        Step start = new Step.StartReplication(REPLICA, "", Step.Threads.BOTH);
        ServerSteps serverSteps = new ServerSteps(
                REPLICA,
                FailurePolicy.ABORT,
                List.of(
                        stop,
                        new Step.ReadPositions(REPLICA),
                        Step.ChangeSource.at(REPLICA, "", NEW_SOURCE, new Position.Fixed(START_COORDINATES)),
                        start,
                        new Step.AwaitReplicating(REPLICA, "", Duration.ofMillis(50))),
                List.of(
                        stop,
                        new ReturnToSource(REPLICA, "", OLD_SOURCE, new Position.ExecutedBy(REPLICA, "")),
                        start));
        return run(serverSteps);
    }

    private ServerStepsReport run(ServerSteps serverSteps) {
        return new PlanExecutor(
                        new ServerWriters(
                                servers, new ThreadTasks(blockingExecutor, InstantSource.system()), TestClaims.CLAIM),
                        new ThreadTasks(blockingExecutor, InstantSource.system()))
                .run(Plan.of(Stage.of("Move the replica", serverSteps)), StepGuard.ALLOW_ALL, step -> {})
                .servers()
                .get(0);
    }
}
