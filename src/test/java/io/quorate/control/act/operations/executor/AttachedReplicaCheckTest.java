package io.quorate.control.act.operations.executor;

import static io.quorate.control.act.operations.executor.StepFailures.failureOf;
import static io.quorate.model.Topologies.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.adapters.mysql.sql.ServerException;
import io.quorate.control.act.operations.plan.ChannelStep;
import io.quorate.control.act.operations.run.FakeServers;
import io.quorate.model.Topologies;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AttachedReplicaCheckTest {

    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(5);

    private static FakeServers serversWithApplierPaused(String topologyText) {
        FakeServers servers = FakeServers.of(Topologies.parse(topologyText));
        servers.server("db2").pauseApplier();
        return servers;
    }

    private static Optional<String> runCompletenessCheck(FakeServers servers, Duration timeout) throws ServerException {
        return failureOf(() -> new AttachedReplicaCheck(
                        servers.forOperations(key("db2")), servers.forOperations(key("db1")), new ManualTasks())
                .run(new ChannelStep.CompareWithSource(key("db2"), "", key("db1"), timeout)));
    }

    @Test
    void aReplicaThatCatchesUpPasses() throws ServerException {
        assertThat(runCompletenessCheck(
                        FakeServers.of(Topologies.parse("db1 primary gtid=1-40\n+ db2 gtid=1-5")), LONG_TIMEOUT))
                .isEmpty();
    }

    @Test
    void failsIfTheReplicaReachedTheEndOfTheBinlogButLacksTransactions() throws ServerException {
        FakeServers servers = serversWithApplierPaused("""
                db1 primary gtid=1-40 binlog=bin.000002:900
                + db2 gtid=1-5 read=bin.000002:900 exec=bin.000002:900
                """);
        assertThat(runCompletenessCheck(servers, LONG_TIMEOUT)).get().asString().contains("skipped", ":6-40");
    }

    @Test
    void detectsSkippedMariaDbTransactionsDespiteEqualSequenceNumbers() throws ServerException {
        FakeServers servers = serversWithApplierPaused("""
                * mariadb
                db1 primary gtid=0-2-35,0-1-40 binlog=bin.000002:900
                + db2 gtid=0-2-5,0-1-40 read=bin.000002:4 exec=bin.000002:4
                """);
        assertThat(runCompletenessCheck(servers, LONG_TIMEOUT)).get().asString().contains("skipped", "0-2-35");
    }

    @Test
    void failsIfTheReplicaAppliesNothingBeforeTheTimeout() throws ServerException {
        FakeServers servers = serversWithApplierPaused("""
                db1 primary gtid=1-40 binlog=bin.000002:900
                + db2 gtid=1-5 read=bin.000002:4 exec=bin.000002:4
                """);
        assertThat(runCompletenessCheck(servers, Duration.ZERO))
                .get()
                .asString()
                .contains("applied nothing", ":6-40");
    }
}
