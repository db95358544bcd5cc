package io.quorate.control.act.operations.run;

import static io.quorate.control.act.operations.run.OperationRequestFixtures.withRequestId;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.executor.ManualTasks;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.plan.move.Relocate;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class OperationsTest {

    private static final OperationRequest RELOCATE =
            withRequestId(OperationRequest.of(new Relocate(key("db2"), key("db3")), "ann"), "r1");

    private final Topology topology = Topologies.parse("""
            db1 primary gtid=1-900
            + db2 gtid=1-900
            + db3 gtid=1-900
            """);
    private final FakeServers servers = FakeServers.of(topology);
    private final FakeServer replica = servers.server("db2");
    private final FakeLog log = new FakeLog();
    private final ManualTasks tasks = new ManualTasks();
    private final CompletableFuture<Void> serverRefreshed = new CompletableFuture<>();
    private final Operations operations = new Operations(TestOperationServices.of(
            "node1",
            log,
            servers,
            key -> topology.member(key).map(member -> topology),
            key -> CompletableFuture.completedFuture(serverRefreshed.complete(null)),
            () -> OperationPolicy.DEFAULTS,
            tasks));

    private OperationReport run(OperationRequest request) {
        return tasks.await(operations.run(request));
    }

    @Test
    void renewsTheLocksOnlyWhileTheOperationRuns() {
        replica.beforeCall("stop", () -> tasks.sleep(ServerLocks.LEASE.plusSeconds(1)));

        assertThat(((OperationReport.FinishedRun) run(RELOCATE)).errors()).isEmpty();

        int proposalCount = log.proposedChanges().size();
        tasks.sleep(ServerLocks.LEASE);
        assertThat(log.proposedChanges()).hasSize(proposalCount);
        assertThat(log.state().metadata().maintenances()).isEmpty();
    }

    @Test
    void repeatingARunningRequestReturnsTheSameReport() {
        List<CompletionStage<OperationReport>> concurrentReports = new ArrayList<>();
        OperationRequest requestWithSameId =
                withRequestId(OperationRequest.of(new Relocate(key("db3"), key("db2")), "ann"), "r1");
        replica.beforeCall(
                "changeSource",
                () -> concurrentReports.addAll(List.of(operations.run(RELOCATE), operations.run(requestWithSameId))));

        OperationReport report = run(RELOCATE);

        assertThat(tasks.await(concurrentReports.get(0)))
                .isSameAs(report)
                .isInstanceOf(OperationReport.FinishedRun.class);
        assertThat(((OperationReport.Refused) tasks.await(concurrentReports.get(1)))
                        .refusal()
                        .code())
                .isEqualTo(RefusalCode.BAD_ARGUMENT);
        assertThat(operations.progress("r1")).isNotEmpty();
        assertThat(run(RELOCATE)).isInstanceOf(OperationReport.EarlierRun.class);
    }

    @Test
    void shutdownFailsARunningOperationAtOnceAndPreventsFurtherChanges() {
        CompletableFuture<Void> stopCallStarted = new CompletableFuture<>();
        CompletableFuture<Void> stopCallReleased = new CompletableFuture<>();
        replica.beforeCall("stop", () -> {
            stopCallStarted.complete(null);
            stopCallReleased.join();
        });
        CompletionStage<OperationReport> pendingReport = operations.run(RELOCATE);
        tasks.await(stopCallStarted);

        operations.close();

        assertThat(tasks.await(pendingReport)).isInstanceOf(OperationReport.InterruptedRun.class);
        assertThat(((OperationReport.Refused) run(RELOCATE)).refusal().code()).isEqualTo(RefusalCode.NOT_LEADER);
        stopCallReleased.complete(null);
        tasks.await(serverRefreshed);
        assertThat(replica.source()).contains(key("db1"));
        assertThat(replica.calls()).noneMatch(call -> call.startsWith("changeSource") || call.startsWith("start"));
    }
}
