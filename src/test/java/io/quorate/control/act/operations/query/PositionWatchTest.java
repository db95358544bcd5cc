package io.quorate.control.act.operations.query;

import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.control.act.operations.executor.ManualTasks;
import io.quorate.control.act.operations.plan.Checked;
import io.quorate.control.act.operations.plan.OperationPolicy;
import io.quorate.control.act.operations.plan.RefusalCode;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.control.act.operations.run.OperationServices;
import io.quorate.control.act.operations.run.TestOperationServices;
import io.quorate.control.observe.readmodel.FakeLog;
import io.quorate.model.BinlogCoordinates;
import io.quorate.model.Topologies;
import io.quorate.model.Topology;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PositionWatchTest {

    private static final BinlogCoordinates EXECUTED_COORDINATES = BinlogCoordinates.binary("bin.000002", 900);

    private final ManualTasks tasks = new ManualTasks();

    private CompletionStage<Checked<BinlogCoordinates>> awaitPosition(String channel, String server, long position) {
        Topology topology = Topologies.parse("db1 primary\n+ db2 read=bin.000002:900 exec=bin.000002:900");
        FakeServers servers = FakeServers.of(topology);
        servers.server("db2").setChannelName(channel);
        OperationServices services = TestOperationServices.of(
                "node1",
                new FakeLog(),
                servers,
                key -> topology.member(key).map(member -> topology),
                key -> CompletableFuture.completedFuture(null),
                () -> OperationPolicy.DEFAULTS,
                tasks);
        return new LiveServerQueries(services, Runnable::run)
                .awaitPosition(key(server), BinlogCoordinates.binary("bin.000002", position), Duration.ofSeconds(5));
    }

    @Test
    void returnsThePositionOfTheDefaultChannel() {
        assertThat(tasks.await(awaitPosition("", "db2", 4)).value()).contains(EXECUTED_COORDINATES);
    }

    @Test
    void returnsThePositionOfANamedChannel() {
        assertThat(tasks.await(awaitPosition("eu", "db2", 4)).value()).contains(EXECUTED_COORDINATES);
    }

    @Test
    void refusesAPrimary() {
        assertThat(tasks.await(awaitPosition("", "db1", 4))
                        .refusal()
                        .orElseThrow()
                        .code())
                .isEqualTo(RefusalCode.NOT_A_REPLICA);
    }

    @Test
    void pollsUntilTheTimeout() {
        CompletionStage<Checked<BinlogCoordinates>> result = awaitPosition("", "db2", 901);

        tasks.sleep(Duration.ofSeconds(4));
        assertThat(result).isNotDone();
        tasks.sleep(Duration.ofSeconds(1));
        assertThat(tasks.await(result).refusal().orElseThrow().code()).isEqualTo(RefusalCode.REPLICATION_LAG);
    }
}
